"""With `motion.search: pairs`, only paired videos get flow, no corpus is scanned by motion, and the answer says so."""

import contextlib
import json
import re

import numpy as np
import pandas as pd
import pytest
import yaml

from command_calls import snakemake_call
from long_videos import seconds, write
from printed_tables import with_printed_tables

pytestmark = pytest.mark.slow
TRAINING = {
    "astronaut": ("space", "one", 0),
    "rocket": ("space", "one", 9),
    "coffee": ("a cup", "one", 3),
    "cells": ("cells", "one", 12),
    **{f"{film}-{start}": (f"spare {film} {start}", film, start) for film in ("two", "other") for start in (0, 1.5, 3, 4.5)},
}
SAMPLES = {
    "copy": ("space", "one", 9.25),
    "moving": ("cells", "one", 12.25),
    "of-another-prompt": ("a cup", "one", 12.25),
    "dead": ("lost", "one", 6),
}
CONFIG = {
    "run": "pairs",
    "preset": "paper-video",
    "coverage": "whole",
    "shards": 3,
    "sample_shards": 2,
    "slices": 2,
    "corpora": {"films": {"size": [96, 96], "sources": [{"name": "films", "kind": "list", "path": "training.csv"}]}},
    "models": {"mine": {"kind": "files", "label": "My model", "corpus": "films", "path": "samples.csv"}},
    "descriptors": {"preset": "sscd-128"},
    "flow": {"estimator": "dis", "side": 128},
    "motion": {"search": "pairs"},
    "calibration": {"negatives": 2},
    "controls": {"clips": 3, "twins": 1, "camera": 11},
    "interval": {"draws": 100},
}


def footage(film, start, length):
    """Where the camera stands, three bands drift apart, so that the whole frame moves, and not as in a pan."""
    frames = seconds(film, start, start + length).copy()
    for step, frame in enumerate(frames if start >= 12 else [], round(16 * start)):
        for band, shift, axis in zip(np.split(frame, 3), (step, -step, step), (1, 1, 0)):
            band[:] = np.roll(band, shift, axis)
    return frames


def audit(run, folder, *targets, **keys):
    (folder / "pairs.yaml").write_text(yaml.safe_dump(CONFIG | keys))
    return run(folder, "--configfile", "pairs.yaml", "--cores", "2", *targets).text


@pytest.fixture(scope="module")
def folder(project, run):
    folder = project()
    for side, videos, length in (("training", TRAINING, 1.5), ("samples", SAMPLES, 1)):
        for name, (_, film, start) in videos.items():
            write(folder / side / f"{name}.mp4", footage(film, start, length))
    rows = [(f"training/{name}.mp4", caption) for name, (caption, *_) in (TRAINING | {"gone": ["lost"]}).items()]
    pd.DataFrame(rows, columns=["path", "caption"]).to_csv(folder / "training.csv", index=False)
    rows = [(f"samples/{name}.mp4", prompt) for name, (prompt, *_) in SAMPLES.items()]
    pd.DataFrame(rows, columns=["path", "prompt"]).to_csv(folder / "samples.csv", index=False)
    (folder / "printed.txt").write_text(audit(run, folder))
    return folder


def parts(folder, pattern):
    return pd.concat(map(pd.read_parquet, (folder / "results/pairs").glob(pattern)))


def pairs_by_prompt(folder):
    return pd.read_csv(folder / "results/pairs/paper/pairs.csv").query("pair == 'matched'").set_index("prompt")


def test_table_2_counts_the_samples_that_copy_the_video_of_their_prompt(folder):
    names = pairs_by_prompt(folder)["training_file"].dropna().str.extract(r"(\w+)\.mp4")[0]
    assert names.to_dict() == {"space": "rocket", "cells": "cells", "a cup": "coffee"}
    paired, dead = pd.read_csv(folder / "results/pairs/paper/table2.csv").to_dict("records")
    rates = [paired[f"{name}_percent"] for name in ("content", "motion", "content_searched")]
    assert rates == pytest.approx([200 / 3, 200 / 3, 100], abs=0.01)
    assert paired["content_method"].endswith("all frames")
    assert (dead["reason"], dead["n_samples"], dead["content_n"]) == ("training item missing or unreadable", 1, 0)


def test_the_answer_compares_the_same_pairs_and_says_so(folder):
    pairs = pairs_by_prompt(folder).dropna(subset="match").set_index("clip_id")
    matches = parts(folder, "work/matches/generated-mine/*.motion.parquet").query(
        "metric == 'ofs_k_unfiltered' and reference != ''"
    )
    assert sorted(zip(matches["query"], matches["reference"])) == sorted(pairs["match"].items())
    assert matches["score"].tolist() == pytest.approx(pairs.loc[matches["query"], "ofs_unfiltered"].tolist(), abs=1e-4)
    for name in ("printed.txt", "results/pairs/statement.md", "results/pairs/report.html"):
        assert "Nothing else was searched by motion" in " ".join((folder / name).read_text().split()), name
    tables = with_printed_tables(folder / "results/pairs") / "tables"
    assert "only with its best match by content" in (tables / "calibration.md").read_text()
    verdict = json.loads((folder / "results/pairs/verdict.json").read_text())["models"]["mine"]
    assert verdict["training"]["n_compared"] == len(TRAINING)
    assert "n_without_motion" not in verdict["coverage"]["training"]
    assert len(pd.read_csv(folder / "results/pairs/tables/clips.csv")) == len(TRAINING) + 1
    assert parts(folder, "work/data/corpus-films/*.clips.parquet")["clip_id"].is_unique
    assert "scan motion:" not in (folder / "results/pairs/work/logs/jobs.log").read_text()


def test_table_1_has_pans_without_any_training_image(folder):
    table = pd.read_csv(folder / "results/pairs/paper/table1.csv")
    assert table["k"].dropna().tolist() == [1, 1, 2, 2, 3, 3, 4, 4]
    assert set(table["n_camera_moves"]) == {2}
    unfiltered, filtered = table.loc[table["k"] == 3, "auc"]
    assert filtered > unfiltered
    assert "pan-right over two different images" in (folder / "results/pairs/paper/figure_pans.svg").read_text()


def test_labels_give_table_1_and_only_their_new_video_gets_flow(folder, run):
    present = parts(folder, "work/data/corpus-films/*.clips.parquet").query("status == 'ok'")
    spare = min(set(present["clip_id"]) - set(parts(folder, "work/data/corpus-films/*.flows.parquet")["clip_id"]))
    sample, source = pairs_by_prompt(folder).loc["cells", ["clip_id", "match"]]
    (folder / "labels.csv").write_text(f"first,second,label\n{sample},{source},1\n{sample},{spare},0\n")
    audit(run, folder, "paper", labels={"file": "labels.csv"})
    table = pd.read_csv(folder / "results/pairs/paper/table1.csv")
    assert table[["truth", "n_positive", "n_negative", "auc"]].drop_duplicates().to_numpy().tolist() == [["labels", 1, 1, 1]]
    logs = "".join(path.read_text() for path in (folder / "results/pairs/work/logs").rglob("*.log"))
    assert sum(map(int, re.findall(r"[1-9] items are taken from earlier jobs, and (\d+) are", logs))) == 1


def test_an_audit_of_two_folders_plans_the_tables_only_on_request(folder, run):
    words = ["audit", "--training", "training", "--generated", "samples", "--dry-run"]
    with contextlib.chdir(folder):
        assert "show_paper" not in run(folder, *snakemake_call(words)).text
        assert "show_paper" in run(folder, *snakemake_call([*words, "--", "paper"])).text
