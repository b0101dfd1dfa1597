"""The video paper on a random part of a tiny WebVid: its tables and its answer, a larger part, and a second model."""

import json
import re

import pandas as pd
import pytest
import yaml

from printed_tables import with_printed_tables
from small_data import CAPTIONS, laion, write_clip, write_rows
from vidmem._workflow.estimate.dry_run import parse_job_stats
from workflow_helpers import ROOT, config_in

TABLES = ("metric_validation", "memorization_rates", "content_detectors", "motion_detectors")
LISTED = {"train": range(400), "val": range(400, 440)}


def extracted(root, pattern):
    """How many items some jobs have taken from earlier ones, and how many they have decoded, by their logs."""
    logs = "".join(path.read_text() for path in root.glob(f"work/logs/{pattern}.*.log"))
    taken, decoded = zip(*re.findall(r"(\d+) items are taken from earlier jobs, and (\d+) are extracted", logs))
    return sum(map(int, taken)), sum(map(int, decoded))


def check_answer(root, printed, n_searched):
    model = json.loads((root / "verdict.json").read_text())["models"]["modelscope"]
    assert model["coverage"]["part"]["share"] == n_searched / 400
    assert model["content"]["answer"] != "no evidence"
    assert model["content"]["rule"] == "unsearched_seconds" or model["content"]["text"].startswith("In the searched part alone")
    with_printed_tables(root)
    texts = [(root / name).read_text() for name in ("content.txt", "statement.md", "report.html", f"tables/{TABLES[1]}.md")]
    for text in (printed, model["content"]["reason"], *texts):
        assert f"of the training data ({n_searched} of 400 items) was searched" in " ".join(text.split())
    assert all(len(pd.read_csv(root / f"tables/{name}.csv")) for name in TABLES)


@pytest.mark.slow
def test_a_part_gives_the_tables_and_grows_without_decoding_a_video_again(project, run):
    folder = project()
    root = folder / "results/paper-video-part"
    config = config_in(ROOT, "tests/config/paper-video-part.yaml") | {"cache": {"use": False}}
    laion(folder / "data")
    for split, numbers in LISTED.items():
        rows = [{"videoid": one, "page_dir": "0001", "name": f"{CAPTIONS[one % len(CAPTIONS)]} {one}"} for one in numbers]
        write_rows(folder / f"data/webvid/data/{split}/partitions/0000.csv", rows)

    def start(*words):
        (folder / "part.yaml").write_text(yaml.safe_dump(config))
        return run(folder, "--configfile", "part.yaml", "--cores", "1", *words).text

    def obtain_videos():
        assert "of 400 items" in start("part")
        missing = pd.read_csv(root / "part.csv").query("not present")
        for path, number in zip(missing["path"], missing["name"]):
            write_clip(folder / path, number)
        return missing

    def with_flow():
        return set(pd.concat(map(pd.read_parquet, root.glob("work/data/corpus-webvid/*.flows.parquet")))["clip_id"])

    first = obtain_videos()
    n_first = (first["split"] == "member").sum()
    check_answer(root, start(), n_first)
    paired_before = with_flow()

    config["corpora"]["webvid"]["sources"][0]["fraction"] *= 2
    config["shards"] = 2
    further = obtain_videos()
    assert len(further)
    check_answer(root, start("--forcerun", "generate_clips"), n_first + len(further))  # the prompts change
    assert extracted(root, "read_videos/webvid") == (len(first), len(further))
    paired = with_flow()
    assert extracted(root, "flow_videos/corpus-webvid") == (len(paired & paired_before), len(paired - paired_before))

    config["models"]["second"] = config["models"]["modelscope"] | {"label": "Second", "steps": 3}
    jobs = parse_job_stats(start("--quiet", "host", "--dry-run"))
    assert "read_videos" not in jobs
    assert (jobs["generate_clips"], jobs["flow_videos"]) == (1, 3)  # the new samples, their paired videos, and the controls
