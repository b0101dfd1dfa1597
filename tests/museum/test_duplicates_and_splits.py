"""A search for duplicates and a split that a release made go on with the same command, and keep their answers."""

import contextlib
import shutil

import pandas as pd
import pytest

import vidmem
from museum.make import DUPLICATES, MUSEUM, SPLIT, releases_in, unpack, write_photograph
from vidmem.command import snakemake_call

FAST = {"descriptors": "sscd-distilled-160", "progress": False}
RESULTS = "results/footage-duplicates"


@pytest.fixture
def opened(weights, tmp_path):
    """Unpacks an exhibit, and gives its folder."""

    def open_exhibit(kind, release):
        unpack(MUSEUM / f"{kind}/{release}.tar.xz", tmp_path)
        (tmp_path / "results/weights").symlink_to(weights)
        return tmp_path

    return open_exhibit


def call(folder, *words):
    with contextlib.chdir(folder):
        return snakemake_call(words)


def sides_in(split):
    return pd.read_csv(split / "split.csv").set_index("file")["side"].to_dict()


@pytest.mark.parametrize("release", releases_in("duplicates"))
def test_a_search_for_duplicates_reads_no_video_again(release, opened, run):
    folder = opened("duplicates", release)
    planned = run(folder, *call(folder, *DUPLICATES, "-n", "--quiet", "host")).text
    assert "rule write_duplicates:" in planned  # the exhibit has no page
    assert "rule read_videos:" not in planned
    forced = run(folder, *call(folder, *DUPLICATES, "-n", "--quiet", "host", "--forcerun", "read_videos")).text
    assert "rule read_videos:" in forced


@pytest.mark.slow
@pytest.mark.parametrize("release", releases_in("duplicates"))
def test_a_search_for_duplicates_keeps_its_answers(release, opened, run):
    folder = opened("duplicates", release)
    before = shutil.copytree(folder / RESULTS, folder / "before")
    run(folder, *call(folder, *DUPLICATES, "--forcerun", "search_duplicates"))
    after = folder / RESULTS
    assert (after / "duplicates.html").is_file()
    assert (after / "keep.txt").read_text() == (before / "keep.txt").read_text()
    assert {*pd.read_csv(before / "pairs.csv")["relation"]} >= {"duplicate", "overlap"}
    for name in ("duplicates.csv", "pairs.csv"):
        released = pd.read_csv(before / name)
        pd.testing.assert_frame_equal(pd.read_csv(after / name)[list(released)], released, atol=0.01)


@pytest.mark.slow
@pytest.mark.parametrize("release", releases_in("splits"))
def test_a_split_goes_on_with_added_files(release, opened, run):
    folder = opened("splits", release)
    before = sides_in(folder / "data")
    write_photograph("hubble_deep_field", folder / "footage/stars.jpg")
    shutil.copy(folder / "footage/other.mp4", folder / "footage/again.mp4")
    run(folder, *call(folder, *SPLIT))
    after = sides_in(folder / "data")
    assert {name: after[name] for name in before} == before
    assert after["again.mp4"] == "left out"
    assert after["stars.jpg"] in ("training", "held-out")
    for side in ("training", "held-out"):
        linked = {path.name for path in (folder / "data" / side).iterdir() if path.is_file() and path.suffix != ".txt"}
        assert linked == {name for name in after if after[name] == side}


@pytest.mark.slow
@pytest.mark.parametrize("release", releases_in("splits"))
def test_the_sides_of_a_split_hold_against_another_rate(release, opened):
    folder = opened("splits", release)
    before = sides_in(folder / "data")
    for out in ("data", "new"):
        vidmem.split(folder / "footage", folder / out, held_out=0.8, seed=1, **FAST)
    assert sides_in(folder / "data") == before
    assert sides_in(folder / "new") != before
