"""The split of any release keeps its sides, and the last release's search for duplicates goes on."""

import contextlib
import shutil

import pandas as pd
import pytest

import vidmem
from command_calls import snakemake_call
from museum.make import DUPLICATES, LAST_RELEASE, MUSEUM, SPLIT, link_weights, releases_in, unpack, write_photograph
from training_sets import contents

FAST = {"descriptor": "sscd-128", "progress": False}
RESULTS = "results/footage-duplicates"


@pytest.fixture
def opened(weights, tmp_path):
    """Unpacks an exhibit, and gives its folder."""

    def open_exhibit(kind, release):
        unpack(MUSEUM / f"{kind}/{release}.tar.xz", tmp_path)
        return link_weights(tmp_path, weights)

    return open_exhibit


def call(folder, *words):
    with contextlib.chdir(folder):
        return snakemake_call(words)


def sides_in(split):
    return pd.read_csv(split / "split.csv").set_index("file")["side"].to_dict()


def test_a_search_for_duplicates_reads_no_video_again(opened, run):
    folder = opened("duplicates", LAST_RELEASE)
    planned = run(folder, *call(folder, *DUPLICATES, "-n", "--quiet", "host")).text
    assert "rule write_duplicates:" in planned  # the exhibit has no page
    assert "rule read_videos:" not in planned
    forced = run(folder, *call(folder, *DUPLICATES, "-n", "--quiet", "host", "--forcerun", "read_videos")).text
    assert "rule read_videos:" in forced


@pytest.mark.slow
@pytest.mark.parametrize("release", releases_in("duplicates"))
def test_a_new_search_for_duplicates_gives_the_stored_answers(release, opened, run):
    folder = opened("duplicates", release)
    before = folder / RESULTS
    run(folder, *call(folder, *DUPLICATES, "--name", "again"))
    after = folder / "results/again"
    assert (after / "duplicates.html").is_file()
    assert (after / "keep.txt").read_text() == (before / "keep.txt").read_text()
    assert {*pd.read_csv(before / "pairs.csv")["relation"]} >= {"duplicate", "overlap"}
    # These are the seconds at which the footage was cut. The releases made the overlap three frames too long.
    cut = {"start_s": [0, 2], "end_s": [2, 4], "other_start_s": [0.5, 0], "other_end_s": [2.5, 2]}
    # The earlier releases scored with a descriptor that has been removed.
    unpack(MUSEUM / f"duplicates/{LAST_RELEASE}.tar.xz", folder / "last")
    scores = {"score": pd.read_csv(folder / "last" / RESULTS / "pairs.csv")["score"]}
    for name, corrected in (("duplicates.csv", {}), ("pairs.csv", cut | scores)):
        released = pd.read_csv(before / name).assign(**corrected)
        pd.testing.assert_frame_equal(pd.read_csv(after / name)[list(released)], released, atol=0.01)


@pytest.mark.slow
@pytest.mark.parametrize("release", releases_in("splits"))
def test_a_split_goes_on_with_added_files(release, opened, run):
    folder = opened("splits", release)
    before = sides_in(folder / "data")
    write_photograph("hubble_deep_field", folder / "footage/stars.jpg")
    shutil.copy(folder / "footage/other.mp4", folder / "footage/again.mp4")
    run(folder, *call(folder, *SPLIT, *["--name", "again"] * (release != LAST_RELEASE)))
    after = sides_in(folder / "data")
    assert {name: after[name] for name in before} == before
    assert after["again.mp4"] == "left out"
    assert not (folder / "data/training/other.txt").is_symlink()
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


@pytest.mark.slow
@pytest.mark.parametrize("release", releases_in("splits"))
def test_the_segments_of_a_placed_file_keep_its_side(release, opened):
    folder = opened("splits", release)
    side = sides_in(folder / "data")["other.mp4"]
    (folder / "footage/metadata.csv").write_text("file_name,start,end,text\nother.mp4,0,1,a\nother.mp4,1,2,b\n")
    vidmem.split(folder / "footage", folder / "data", held_out=0.8, **FAST)
    assert [own for name, own in sides_in(folder / "data").items() if name.startswith("other.mp4 (")] == [side, side]


@pytest.mark.parametrize("release", sorted({*releases_in("examples")} - {"22ea0ed"}))
def test_a_split_with_examples_stays_as_it_is(release, opened):
    folder = opened("examples", release)
    data = folder / "data"
    before = sides_in(data), contents(data / "training"), contents(data / "held-out")
    assert all(before)
    answer = vidmem.split(folder / "set", data, 0.4, seed=1, **FAST).answer
    assert (answer["removed"], answer["links_replaced"], answer["edited"]) == ([], [], [])
    assert (sides_in(data), contents(data / "training"), contents(data / "held-out")) == before


def test_a_split_of_22ea0ed_is_mended(opened):
    folder = opened("examples", "22ea0ed")
    data = folder / "data"
    before = {name: side for name, side in sides_in(data).items() if side != "left out"}
    source = contents(folder / "set")
    cat, cup, man, coins = (before[f"{name}.jpg"] for name in ("images/cat", "images/cup", "images/man", "0.tar/coins"))
    (data / cup / "images/cup.txt").write_text("edited")

    found = vidmem.split(folder / "set", data, 0.4, **FAST)
    after = sides_in(data)
    assert before.items() < after.items()
    assert after["controls/rocket.jpg"] == after["targets/rocket.jpg"] != "left out"
    added = {f"{cat}/images/cat.txt", f"{coins}/0_tar/coins.jpg", f"{coins}/0_tar/coins.txt"}
    assert {*found.answer["removed"]} == added | {"held-out/metadata.csv"}  # that list had no row
    assert found.answer["links_replaced"] == [f"{man}/images/man.txt", f"{man}/images/man_mask.png"]
    assert found.answer["edited"] == [f"{cup}/images/cup.txt"]
    assert (data / cat / "masks/cat.png").is_file()
    assert b"images/cat.jpg,a cat\r\n" in (data / cat / "metadata.csv").read_bytes()
    placed = contents(data / "training") | contents(data / "held-out")
    assert placed == source | {"images/cup.txt": b"edited", "metadata.csv": placed["metadata.csv"]}
    assert {*found.files["file"]} == {*source, "0.tar"}
    assert contents(folder / "set") == source

    again = vidmem.split(folder / "set", data, 0.4, **FAST).answer
    assert (again["removed"], again["links_replaced"], sides_in(data)) == ([], [], after)
