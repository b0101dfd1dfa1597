"""Files that fail: our own errors stop a run, and what failed is read again with another reader, without generating again."""

import json
import re
import shutil

import av
import pandas as pd
import pytest
import yaml

from small_data import write_clip

CALL = ("--configfile", "own.yaml", "--cores", "1")
DATA = "results/own/work/data"
TARGETS = (f"{DATA}/generated-text/0.clips.parquet", f"{DATA}/generated-made/0.clips.parquet",
           f"{DATA}/corpus-own/shards-content.json")  # fmt: skip
READER = "workflow_scripts/vidmem/_inputs/video/decode.py"
OPENING = "    with open_footage(file, look) as video:\n"
CONFIG = {
    "run": "own", "shards": 2, "sample_shards": 1, "descriptors": {"preset": "sscd-128"},
    "coverage": "windows", "content": {"threshold": 0.5}, "motion": {"metric": "wofs_k", "threshold": 0.5},
    "corpora": {"own": {"frames": 4, "size": [32, 32], "sources": [{"name": "clips", "kind": "folder", "path": "clips"}]}},
    "models": {
        "text": {"kind": "diffusers", "corpus": "own", "pipeline": "TextToVideoSDPipeline", "samples": 1, "steps": 1,
                 "path": "reference_models/text-to-video", "frames": 4, "size": [32, 32]},
        "made": {"kind": "files", "corpus": "own", "path": "made", "captions": "none"},
    },
}  # fmt: skip


def break_reader(folder, condition):
    """Let our reader fail on the files that meet a condition; returns its sound text."""
    sound = (folder / READER).read_text()
    assert OPENING in sound
    (folder / READER).write_text(sound.replace(OPENING, f"    if {condition}:\n        file.type\n{OPENING}"))
    return sound


def with_clips(folder):
    for number in range(6):
        write_clip(folder / f"clips/{number}.mp4", number)
        (folder / f"clips/{number}.txt").write_text(f"scene {number}")
    for number in range(3):
        write_clip(folder / f"made/sample-{number}.mp4", number)
    (folder / "clips/damaged.mp4").write_bytes(b"no video")
    (folder / "own.yaml").write_text(yaml.safe_dump(CONFIG))
    return folder


def planned(run, folder, *arguments):
    """Rules of the jobs that would run."""
    return sorted(re.findall(r"^(?:local)?rule (\w+):", run(folder, "-n", "--quiet", "host", *arguments).text, re.M))


def statuses(folder, name):
    return pd.concat(map(pd.read_parquet, (folder / DATA / name).glob("*.clips.parquet")))["status"].value_counts().to_dict()


@pytest.fixture(scope="module")
def odd(project, run):
    """A run whose reader failed on one training clip, and the sound text of the reader."""
    folder = with_clips(project())
    sound = break_reader(folder, "file.name == '1.mp4'")
    run(folder, *CALL, "--", *TARGETS)
    assert statuses(folder, "corpus-own") == {"ok": 5, "failed": 1, "undecodable": 1}
    return folder, sound


@pytest.fixture
def folder(odd, tmp_path):
    return shutil.copytree(odd[0], tmp_path / "project", symlinks=True)


def test_repeated_internal_errors_stop_the_run(project, run):
    folder = with_clips(project())
    break_reader(folder, "True")
    ended = run(folder, *CALL, check=False)
    assert ended.returncode == 1
    for words in ("Expected a reader that works", "has no attribute 'type'", f"PyAV {av.__version__}", "not of your files"):
        assert words in ended.text
    assert not (folder / "results/own/verdict.json").exists()


def test_files_that_fail_again_cost_no_job(folder, run):
    assert planned(run, folder, *CALL, "--", *TARGETS) == []
    (folder / READER).write_text((folder / READER).read_text() + "# another version\n")
    assert planned(run, folder, *CALL, "--", *TARGETS) == []


def test_a_mended_reader_reads_the_one_shard_again_and_generations_stay(odd, folder, run):
    (folder / READER).write_text(odd[1])
    assert planned(run, folder, *CALL, "--", *TARGETS) == ["describe_frames", "list_shards", "list_shards", "read_corpus"]
    made = (folder / TARGETS[0]).stat().st_mtime_ns
    assert "1 shard is read again" in run(folder, *CALL, "--", *TARGETS).text
    assert statuses(folder, "corpus-own") == {"ok": 6, "undecodable": 1}
    assert (folder / TARGETS[0]).stat().st_mtime_ns == made
    assert planned(run, folder, *CALL, "--", *TARGETS) == []
    copy = shutil.copytree(folder, folder.with_name("copy"), symlinks=True, ignore=shutil.ignore_patterns(".snakemake"))
    assert planned(run, copy, *CALL, "--", *TARGETS) == []


@pytest.mark.slow
def test_generations_stay_if_that_run_ends_halfway_and_not_if_a_caption_changes(odd, folder, run):
    (folder / READER).write_text(odd[1])
    run(folder, *CALL, "--", *(f"{DATA}/corpus-own/{shard}.clips.parquet" for shard in range(2)))
    assert planned(run, folder, *CALL, "--", *TARGETS) == ["describe_frames", "list_shards", "list_shards"]
    for number in (1, 2, 3, 4):
        (folder / f"clips/{number}.txt").write_text("another caption")
    assert {"list_prompts", "generate_clips"} <= {*planned(run, folder, *CALL, "--", *TARGETS)}


@pytest.mark.slow
def test_a_held_out_video_becomes_a_negative_once_it_can_be_read(project, run, saved):
    folder, pipeline = with_clips(project()), "StableVideoDiffusionPipeline"
    for number in (7, 8):
        write_clip(folder / f"unseen/{number}.mp4", number)
    unseen = {"name": "unseen", "kind": "folder", "path": "unseen", "split": "heldout", "captions": "none"}
    corpus = CONFIG["corpora"]["own"] | {"sources": [*CONFIG["corpora"]["own"]["sources"], unseen]}
    model = CONFIG["models"]["text"] | {"pipeline": pipeline, "path": str(saved(pipeline)), "first_frame": "target"}
    model |= {"frames": 5, "prompts": {"splits": ["member"]}}
    (folder / "own.yaml").write_text(yaml.safe_dump(CONFIG | {"corpora": {"own": corpus}, "models": {"framed": model}}))
    target, counts = "results/own/work/prompts/framed.negatives.parquet", []
    sound = break_reader(folder, "file.name == '7.mp4'")
    for _ in range(2):
        run(folder, *CALL, "--", target)
        counts.append(len(pd.read_parquet(folder / target)))
        (folder / READER).write_text(sound)
    assert counts == [1, 2]


@pytest.mark.slow
def test_another_decoder_reads_samples_again(project, run):
    """Our code stays as it is. A variable stands for a PyAV with which it fails on one sample."""
    folder = with_clips(project())
    break_reader(folder, "file.name == __import__('os').environ.get('REFUSED')")
    run(folder, *CALL, "--", TARGETS[1], REFUSED="sample-1.mp4")
    assert statuses(folder, "generated-made") == {"ok": 2, "failed": 1}
    assert planned(run, folder, *CALL, "--", TARGETS[1]) == []
    (folder / "workflow_scripts/av-99.dist-info").mkdir()
    (folder / "workflow_scripts/av-99.dist-info/METADATA").write_text("Name: av\nVersion: 99\n")
    assert planned(run, folder, *CALL, "--", TARGETS[1]) == ["read_generated"]


def test_a_run_that_fails_for_lack_of_clips_names_the_unreadable_files(project, run):
    folder = with_clips(project())
    for number in range(1, 6):
        (folder / f"clips/{number}.mp4").write_bytes(b"")
    (folder / "own.yaml").write_text(yaml.safe_dump(CONFIG | {"search": {"index": "IVF8,Flat"}}))
    ended = run(folder, *CALL, "--", "results/own/work/index/own/content.faiss", check=False)
    assert ended.returncode
    assert "corpus-own: 6 of 7 training items could not be compared, such as 1.mp4" in ended.text
    assert "the most common cause, in 5 of them: empty file" in ended.text


@pytest.mark.slow
def test_the_answer_names_the_most_common_cause(project, run):
    folder = with_clips(project())
    for number in range(8):
        (folder / f"clips/empty-{number}.mp4").touch()
    for number in range(3):  # copies would decide the answer, whatever is missing
        write_clip(folder / f"made/sample-{number}.mp4", 20 + number)
    (folder / "own.yaml").write_text(yaml.safe_dump(CONFIG | {"models": {"made": CONFIG["models"]["made"]}}))
    told = " ".join(run(folder, *CALL).stdout.split())
    assert "9 of 15 training items could not be compared, such as" in told
    assert "the most common cause, in 8 of them: empty file" in told
    model = json.loads((folder / "results/own/verdict.json").read_text())["models"]["made"]
    reason = model["content"]["reason"].partition("; only")[0]  # the seconds outside the windows follow
    assert reason == "9 of 15 training items could not be compared (most often undecodable: empty file)"
    assert model["unusable"]["training"]["file"] == "empty-0.mp4"
    for name in ("report.html", "statement.md"):
        assert "could not be compared (most often undecodable)" in (folder / "results/own" / name).read_text()
