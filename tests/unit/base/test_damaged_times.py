"""No rule makes the times of a generation, so a damaged file must not stop the tables."""

from vidmem._base.step_times import StepTimes, load_times, save_times, times_file


def test_the_times_of_a_damaged_shard_are_left_out(tmp_path):
    shards = [tmp_path / f"work/data/generated-mine/{number}.guidance.parquet" for number in (0, 1)]
    for shard, name in zip(shards, "ab"):
        save_times(times_file(shard), {name: StepTimes([0.5], "CPU")})
    times_file(shards[0]).write_bytes(b"PAR1")
    assert load_times(shards)["clip_id"].tolist() == ["b"]
