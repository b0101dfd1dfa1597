"""`vidmem duplicates` and `vidmem split` on real footage, from the command and from Python."""

import json
import re
import zipfile
from unittest import mock

import numpy as np
import pandas as pd
import pytest
from PIL import Image
from skimage import data

import vidmem
from command_calls import snakemake_call
from forked_snakemake import command
from long_videos import seconds, write
from output_layouts import check_files, check_keys, undeclared
from vidmem._audit.decide.review import contents_of
from vidmem._base.seeding import seed_of
from vidmem._inputs.video.keyframes import keyframes
from vidmem._records.outputs import duplicates as layouts
from vidmem.errors import VidmemError

FAST = {"descriptor": "sscd-128", "progress": False, "cache": False}
QUICK = ["--cores", "1", "--config", "descriptors={preset: sscd-128}"]
HOSTILE = "<img src=x onerror=alert(1)>.mp4"


def contents(folder):
    return {path: (path.read_bytes(), path.stat().st_mtime_ns) for path in folder.rglob("*") if path.is_file()}


@pytest.fixture(scope="module")
def folder(weights, tmp_path_factory):
    folder = tmp_path_factory.mktemp("duplicates")
    (folder / "results").mkdir()
    (folder / "results/weights").symlink_to(weights)
    write(folder / "clips/early.mp4", seconds("one", 0, 4))
    write(folder / "clips/late.mp4", seconds("one", 2, 6))
    write(folder / "clips/10_whole/two.mp4", seconds("two", 0, 3))
    write(folder / "clips" / HOSTILE, seconds("two", 0.5, 2.5)[:, :, ::-1])
    write(folder / "clips/other.mp4", seconds("other", 0, 2))
    (folder / "clips/other.txt").write_text("a caption")
    (folder / "clips/junk.mp4").write_text("junk")
    return folder


@pytest.fixture(scope="module")
def split(folder):
    before = contents(folder / "clips")
    ended = command(folder, "split", "clips", "--out", "data", "--held-out", "0.4", "--json", "--fail-on-copies", *QUICK)
    assert ended.returncode == 3, ended.stderr
    assert contents(folder / "clips") == before
    return json.loads(ended.stdout)


def test_the_command_groups_an_excerpt_places_an_overlap_and_splits_without_a_leak(folder, split):
    found, results = split["duplicates"], folder / "results/clips-duplicates"
    assert [[one["file"] for one in group["files"]] for group in found["groups"]] == [["10_whole/two.mp4", HOSTILE]]
    (overlap,) = found["overlaps"]
    spans = [overlap[key] for key in ("start_s", "end_s", "other_start_s", "other_end_s")]
    assert overlap["file"] == "early.mp4"
    assert spans == pytest.approx([2, 4, 0, 2], abs=0.3)
    assert found["repeats"] == [{"folder": "10_whole", "repeats": 10, "items": 1}]
    assert (results / "keep.txt").read_text().split() == ["10_whole/two.mp4", "early.mp4", "junk.mp4", "late.mp4", "other.mp4"]
    page = (results / "duplicates.html").read_text()
    assert page.count('"data:video/mp4') >= 2
    assert "<img src=x" not in page
    assert "\\u003cimg src=x" in page

    sides = pd.read_csv(folder / "data/split.csv").set_index("file")["side"]
    assert sides["early.mp4"] == sides["late.mp4"]
    assert (sides[HOSTILE], sides["junk.mp4"]) == ("left out", "left out")
    assert split["n_held_out"] == 2
    assert (folder / "data" / sides["other.mp4"] / "other.txt").read_text() == "a caption"
    assert all((folder / "data" / side / name).is_file() for name, side in sides.drop([HOSTILE, "junk.mp4"]).items())
    assert not any(path.is_symlink() for path in (folder / "data").rglob("*"))
    assert split["audit"].startswith("vidmem audit --training data/training --held-out data/held-out")


def test_the_reference_has_every_file_column_and_key(folder, split):
    results = folder / "results/clips-duplicates"
    for place, layout in ((results, layouts.FILES), (folder / "data", layouts.SPLIT_FOLDER)):
        assert undeclared([path.name for path in place.iterdir() if path.is_file()], layout) == []
    tables = layouts.ITEMS, layouts.PAIRS, layouts.CAPTIONS, layouts.ALL_FILES, layouts.SPLIT_ITEMS, layouts.FILE_SIDES
    assert {path.name for path in results.glob("*.csv")} == {layout.path for layout in tables}
    check_files(results, *tables)
    check_keys(split["duplicates"], layouts.ANSWER)
    check_keys(split, layouts.SPLIT_ANSWER)


def test_shards_and_an_index_give_the_same_files(folder, split):
    more = ["shards=2", "search={method: index}"]
    ended = command(folder, "duplicates", "clips", "--name", "indexed", "--fail-on-leaks", *QUICK, *more)
    assert ended.returncode == 0, ended.stderr
    assert "index Flat: recall at 1 1 of 5" in ended.stdout
    for name in ("duplicates.csv", "keep.txt"):
        assert (folder / "results/indexed" / name).read_text() == (folder / "results/clips-duplicates" / name).read_text()


def test_an_intro_is_no_overlap_and_hides_no_leak(tmp_path):
    for name, film, start in (("a/one", "one", 0), ("a/two", "two", 0), ("b/test", "one", 1)):
        write(tmp_path / f"{name}.mp4", np.concatenate([seconds("other", 6, 7.5), seconds(film, start, start + 3)]))
    found = vidmem.duplicates(tmp_path / "a", tmp_path / "b", **FAST)
    relations = {(row.file, row.other_file): row.relation for row in found.pairs.itertuples()}
    assert relations["one.mp4", "two.mp4"] == "shared intro"
    assert found.keep == ["two.mp4"]
    assert {*found.leaks["other_file"]} == {"test.mp4"}


def test_images_keep_the_sharpest_and_their_sides_under_new_names(tmp_path):
    (source := tmp_path / "images").mkdir()
    images = {name: Image.fromarray(seconds(name, 0.5, 1)[0]) for name in ("one", "two", "other")}
    for name, image in images.items():
        image.save(source / f"{name}-sharp.png")
    images["one"].reduce(2).resize(images["one"].size).save(source / "a.bmp")
    with zipfile.ZipFile(source / "more.zip", "w") as archive:
        archive.write(source / "other-sharp.png", "inner.png")
    (source / "other-sharp.png").unlink()
    rows = [json.dumps({"file_name": f"{name}-sharp.png", "text": name, "extra": 1}) for name in ("one", "two")]
    (source / "metadata.jsonl").write_text("\n".join(rows))

    first = vidmem.split(source, out := tmp_path / "out", 0.3, copy=True, **FAST).items.set_index("file")
    assert (first["side"]["a.bmp"], first["reason"]["a.bmp"]) == ("left out", "less sharp than one-sharp.png")
    side = out / first["side"]["one-sharp.png"]
    assert rows[0] in (side / "metadata.jsonl").read_text()
    assert not (side / "one-sharp.txt").exists()
    assert not (side / "one-sharp.png").is_symlink()
    assert (out / first["side"]["more.zip/inner.png"] / "more_zip/inner.png").is_file()

    (source / "two-sharp.png").rename(source / "renamed.png")
    later = vidmem.split(source, out, 0.9, seed=1, copy=True, **FAST).items.set_index("file")["side"]
    assert later.rename({"renamed.png": "two-sharp.png"}).to_dict() == first["side"].to_dict()


@pytest.mark.parametrize(("out", "told"), [("full", "new or empty"), ("clips/inner", "outside")])
def test_a_folder_that_is_not_ours_is_refused(folder, out, told):
    (folder / "full").mkdir(exist_ok=True)
    (folder / "full/mine.txt").touch()
    with pytest.raises(vidmem.VidmemError, match=told):
        vidmem.split(folder / "clips", folder / out, **FAST)
    assert not (folder / out / "training").exists()


@pytest.mark.parametrize(
    ("words", "told"),
    [("split clips", "--out"), ("duplicates nowhere", "does not exist"), ("split clips --out x --held-out 10", "share"),
     ("duplicates clips results", "one folder"), ("duplicates a.yaml --against clips", "a folder with this option")],
)  # fmt: skip
def test_a_wrong_command_is_refused_before_the_workflow(folder, monkeypatch, words, told):
    monkeypatch.chdir(folder)
    with pytest.raises(vidmem.VidmemError, match=told):
        snakemake_call(words.split())


def test_swapped_names_move_no_footage_and_an_archive_is_no_side_file(tmp_path):
    (source := tmp_path / "images").mkdir()
    for name in ("one", "two", "other"):
        Image.fromarray(seconds(name, 0.5, 1)[0]).save(source / f"{name}.png")
    with zipfile.ZipFile(source / "one.zip", "w") as archive:
        archive.write(source / "other.png", "inner.png")
    (source / "other.png").rename(tmp_path / "spare.png")
    (source / "metadata.jsonl").write_text('{"x": 1}')

    def footage():
        vidmem.split(source, tmp_path / "out", 0.5, seed=seed, **FAST)
        return {(path.relative_to(tmp_path).parts[1], path.read_bytes()) for path in (tmp_path / "out").rglob("*.png")}

    seed = next(seed for seed in range(20) if (seed_of("split", seed, "one.png") > seed_of("split", seed, "one.zip/inner.png")
                                               > seed_of("split", seed, "two.png")))  # fmt: skip
    before = footage()
    assert [path.name for path in (tmp_path / "out/training").glob("one*")] == ["one.png"]
    for old, new in (("one", "x"), ("two", "one"), ("x", "two")):
        (source / f"{old}.png").rename(source / f"{new}.png")
    assert footage() == before


def test_a_split_leaves_out_what_another_set_has_and_names_what_it_placed_earlier(tmp_path):
    cached = FAST | {"cache": tmp_path / "cache"}  # the splits read the same videos
    for name in ("one", "two", "other"):
        write(tmp_path / f"clips/{name}.mp4", seconds(name, 0, 2))
    write(tmp_path / "test/other.mp4", seconds("two", 0, 2)[:, :, ::-1])
    found = vidmem.split(tmp_path / "clips", tmp_path / "clean", 0.5, against=tmp_path / "test", **cached)
    assert sorted(path.name for path in tmp_path.glob("clean/*/*")) == ["one.mp4", "other.mp4"]
    assert (found.answer["leaks"], found.answer["still_duplicates"]) == ([], [])
    with pytest.raises(VidmemError, match="add --against"):
        vidmem.split(tmp_path / "clips", tmp_path / "clean", 0.5, **cached)

    vidmem.split(tmp_path / "clips", tmp_path / "data", 0.5, **cached)
    write(tmp_path / "clips/longer.mp4", seconds("one", 0, 4))
    found = vidmem.split(tmp_path / "clips", tmp_path / "data", 0.5, against=tmp_path / "test", **cached)
    assert (found.answer["leaks"], found.answer["still_duplicates"]) == (["two.mp4"], ["longer.mp4", "one.mp4"])


def test_an_idle_video_is_a_duplicate_only_from_end_to_end(tmp_path):
    still = np.repeat(seconds("one", 1, 2)[:1], 64, axis=0)
    for name, frames in {"whole": still, "mirrored": still[:, :, ::-1], "shorter": still[:24]}.items():
        write(tmp_path / f"{name}.mp4", frames)
    assert {*vidmem.duplicates(tmp_path, **FAST).groups["file"]} == {"whole.mp4", "mirrored.mp4"}


def test_two_people_who_take_one_path_through_one_room_are_no_duplicates(tmp_path):
    room, paths = seconds("one", 1, 2)[0], np.clip(np.arange(96) * 6 - 260, -60, 90)
    for name, top in (("two", 10), ("other", 34)):
        frames, person = np.repeat(np.pad(room, ((0, 0), (60, 0), (0, 0)))[None], 96, axis=0), seconds(name, 0, 1)[0]
        for frame, left in zip(frames, paths + 60):
            frame[top:84, left : left + 30] = person[top:84, 100:130] // 2
        write(tmp_path / f"{name}.mp4", frames[:, :, 60:])
    write(tmp_path / "mirrored.mp4", frames[:, :, :59:-1])
    found = vidmem.duplicates(tmp_path, progress=False, cache=False)  # at a smaller size, both files stay as doubtful
    assert {*found.groups["file"]} == {"other.mp4", "mirrored.mp4"}


@pytest.mark.slow
def test_a_split_is_not_read_again_and_an_audit_names_the_groups(folder, split, tmp_path):
    write(tmp_path / "samples/copy.mp4", seconds("two", 0.5, 2.5))
    cache = FAST | {"cache": tmp_path / "cache"}
    vidmem.split(folder / "clips", tmp_path / "data", 0.4, **cache)
    with mock.patch("vidmem._audit.extract.indexing.keyframes", wraps=keyframes) as indexed:
        vidmem.duplicates(tmp_path / "data/training", tmp_path / "data/held-out", **cache)
    assert indexed.call_count == 0
    assert command(folder, "audit", "--training", "clips", "--generated", tmp_path / "samples", *QUICK).returncode == 0
    to_fix = pd.read_csv(folder / "results/samples/tables/training_to_fix.csv")
    assert {*to_fix["group"]} == {"10_whole/two.mp4"}
    copied = pd.read_csv(folder / "results/samples/tables/clips.csv").query("content_verified > 0")
    assert {*copied["file"]} == {"10_whole/two.mp4", HOSTILE}


def test_an_audit_of_images_has_the_groups_and_follows_the_decisions_of_duplicates(folder):
    images = {
        "coffee.png": data.coffee(),
        "a.jpg": np.asarray(Image.fromarray(data.coffee()).resize((300, 200))),
        "cat.png": data.chelsea(),
    }
    for name, own in (("images", images), ("drawn", {"copy.jpg": data.coffee()})):
        (folder / name).mkdir()
        for file, pixels in own.items():
            Image.fromarray(pixels).save(folder / name / file)
    assert command(folder, "duplicates", "images", *QUICK).returncode == 0
    assert (folder / "results/images-duplicates/keep.txt").read_text().split() == ["cat.png", "coffee.png"]
    clips = pd.read_parquet(folder / "results/images-duplicates/work/data/corpus-training/0.clips.parquet")
    first, second = contents_of(clips[~clips["provenance"].str.contains("cat.png")]).values()
    (folder / "apart.csv").write_text(f"first,second,label,kind\n{first},{second},same scene,content\n")
    audit, to_fix = ["audit", "--training", "images", "--generated", "drawn"], "results/drawn/tables/training_to_fix.csv"
    page, panel = "results/drawn/report.html", "results/drawn/figures/best_matches.png"
    for labels, targets, group in (("none", [to_fix], "coffee.png"), ("apart.csv", [page, panel], "")):
        ended = command(folder, *audit, *targets, "--labels", labels, *QUICK)
        assert ended.returncode == 0, ended.stderr
        assert {*pd.read_csv(folder / to_fix, keep_default_na=False)["group"]} == {group}
    assert {*pd.read_csv(folder / "results/drawn/tables/versions.csv")["training_file"]} == {"a.jpg", "coffee.png"}
    section = (folder / page).read_text().partition('id="versions"')[2].partition("</section>")[0]
    assert ("is in training 2 times" in section, "a.jpg" in section and "coffee.png" in section) == (True, False)
    assert re.search("(>|, )2x in training", (folder / panel).with_suffix(".svg").read_text())
    found = command(folder, "find", "drawn/copy.jpg", "results/drawn/audit.yaml", *QUICK)
    assert "which is in training 2 times" in " ".join(found.stdout.split()), found.stderr
