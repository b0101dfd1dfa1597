"""An audit times the steps of its samples."""

from vidmem._base.step_times import load_times
from vidmem._base.store import load_tables

GUIDANCE = "results/smoke/work/data/generated-tiny-text/*.guidance.parquet"


def test_every_recorded_step_has_a_time(smoke):
    files = sorted(smoke[0].glob(GUIDANCE))
    times = load_times(files).set_index(["clip_id", "step"])
    assert set(times.index) == set(load_tables(files).set_index(["clip_id", "step"]).index)
    assert times["seconds"].min() > 0
