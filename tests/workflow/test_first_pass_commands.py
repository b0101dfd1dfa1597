"""The commands with a first pass, against the same ones without."""

import contextlib
import json

import pandas as pd
import pytest

import vidmem
from command_calls import snakemake_call
from long_videos import EDITS, seconds, write

pytestmark = pytest.mark.slow
FOLDERS = ["--training", "training", "--generated", "made", "--held-out", "held", "--cores", "2"]


@pytest.fixture(scope="module")
def command(run, weights, tmp_path_factory):
    def call(*words):
        with contextlib.chdir(folder):
            return " ".join(run(folder, *snakemake_call(words)).text.split())

    folder = call.folder = tmp_path_factory.mktemp("first-pass")
    (folder / "results").mkdir()
    (folder / "results/weights").symlink_to(weights)
    write(folder / "training/one.mp4", seconds("one", 9, 15))
    write(folder / "training/two.mp4", seconds("two", 0, 6))
    write(folder / "training/cut.mp4", seconds("two", 0, 2))
    write(folder / "held/other.mp4", seconds("other", 6, 9))
    write(folder / "made/mirrored.mp4", EDITS["mirrored"](seconds("one", 12.5, 14.5)))
    write(folder / "made/portrait.mp4", EDITS["portrait"](seconds("two", 3.5, 5.5)))
    write(folder / "made/new.mp4", seconds("other", 0, 2))
    call.small = call("audit", *FOLDERS, "--name", "small", "--first-pass", "--config", "shards=2")
    call.exact = call("audit", *FOLDERS, "--name", "exact")
    return call


def matches_of(command, name):
    return pd.read_csv(command.folder / "results" / name / "tables/matches.csv")


def test_the_same_copies_are_found_and_the_answer_says_what_may_be_lost(command):
    small, exact = (matches_of(command, name).query("flagged").reset_index() for name in ("small", "exact"))
    columns = ["kind", "generated_file", "training_file", "verified", "memorized"]
    same_footage = {"cut.mp4": "two.mp4"}  # their scores by motion tie, but for the noise of the encoder
    pd.testing.assert_frame_equal(small[columns].replace(same_footage), exact[columns].replace(same_footage))
    assert set(small.loc[small["verified"], "generated_file"]) == {"mirrored.mp4", "portrait.mp4"}
    assert small["score"].to_numpy() == pytest.approx(exact["score"].to_numpy(), abs=0.03)
    told = json.loads((command.folder / "results/small/verdict.json").read_text())["models"]["made"]["coverage"]["first_pass"]
    assert "flagged {found} of {n} by content".format(**told["content"]) in command.small
    assert "first pass" not in command.exact


def test_one_process_gives_the_scores_of_two_shards(command):
    result = vidmem.scan(*(command.folder / name for name in ("training", "made", "held")), first_pass=True, cache=False)
    assert result.matches["score"].to_numpy() == pytest.approx(matches_of(command, "small")["score"], abs=1e-4, nan_ok=True)


def test_the_gate_compares_both_and_names_the_difference(command):
    assert "only one audit had a first pass" in command("gate", "results/small/verdict.json", "results/exact/audit.yaml")


def test_duplicates_have_the_same_groups(command):
    assert "--no-first-pass" in command("duplicates", "training", "--first-pass", "--name", "twice")
    items = pd.read_csv(command.folder / "results/twice/duplicates.csv")
    assert list(items.loc[~items["keep"], "file"]) == ["cut.mp4"]
