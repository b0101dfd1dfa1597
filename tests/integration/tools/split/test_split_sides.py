"""The sides of a split are what the trainer read before, and nothing that is done to them reaches the source."""

import json
import os
import random

import numpy as np
import pandas as pd
import pytest

from long_videos import write
from trainer_folders import fill, pan
from training_sets import LAYOUTS, contents, examples_in, files_of_example, json_lines, split_set, write_set
from vidmem._tools.duplicates.deletable import verdicts
from vidmem._tools.split.side_names import SIDES
from vidmem.errors import VidmemError

NAMES = ["cat", "cat_2", "cat_21", "a dog", "é", "7", "007", "IMG_0420", "-x", "b&1", "sunset (1)"]
STRAYS = ["README.md", "dataset.toml", ".git/config", "last.safetensors", "labels.cache", "docs/LICENSE"]
IMAGES = ["img/a.png", "img/b.png", "img/c.png"]


@pytest.mark.parametrize(("seed", "copy"), [(0, None), (1, None), (1, False)])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_no_example_is_torn_no_file_vanishes_and_the_source_is_safe(tmp_path, layout, seed, copy):
    stream = random.Random(f"{layout} {seed}")
    classes = [""] if layout in ("zip", "webdataset") else stream.choice([[""], ["birds/", "cars/"]])
    names = [(folder, name) for folder in classes for name in stream.sample(NAMES, 4)]
    wanted = [[folder + file for file in files_of_example(layout, name)] for folder, name in names]
    rows = [{"file_name": files[0], "text": f"number {number}"} for number, files in enumerate(wanted)]
    lists = {"metadata.jsonl": json_lines(rows)} if seed and layout != "zip" else {}
    source = write_set(tmp_path / "set", [*(file for files in wanted for file in files), *stream.sample(STRAYS, 3)], lists)
    before = contents(source)
    examples = examples_in(source)
    duplicate = stream.choice(wanted)
    dropped = examples.example_of(duplicate[0])

    made = split_set(source, tmp_path / "out", dropped=[dropped], seed=seed, copy=copy)
    sides = {side: contents(tmp_path / "out" / side) for side in SIDES}
    for files in wanted:
        counts = sorted(len(own.keys() & files) for own in sides.values())
        assert counts == [0, 0 if files is duplicate else len(files)]
    for own in sides.values():
        assert any(files[0] in own for files in wanted)
        filtered = {name: json_lines(row for row in rows if row["file_name"] in own).encode() for name in lists}
        assert filtered.items() <= own.items() <= (before | filtered).items()
    for name in before:
        destination = made.sides.destinations[name]
        assert destination.sides == {side for side in SIDES if name in sides[side]}
        assert destination.sides or destination.reason

    gone = {one: "a duplicate" for one, part in examples.parts.items() if part.example == dropped}
    deletable = {name for name, verdict in verdicts(examples, gone).items() if not verdict.keep}
    assert deletable == {file for file in duplicate if (source / file).exists()}

    for path in (tmp_path / "out").glob("*/**/*"):
        name = path.relative_to(tmp_path).as_posix().lower()
        may_be_link = path.suffix in (".png", ".jpg", ".mp4") and "mask" not in name and "segmentation" not in name
        if path.is_file() and (copy is None or not may_be_link):
            path.write_text("rewritten")
    assert contents(source) == before


def test_the_preview_of_a_duplicate_is_kept_because_nobody_has_compared_it(tmp_path):
    write(tmp_path / "a.mp4", pan(0, 4))
    examples = examples_in(fill(tmp_path, {"a.png": pan(0, 4)[0]}))
    found = verdicts(examples, dict.fromkeys(examples.parts, "a duplicate"))
    assert {name: verdict.keep for name, verdict in found.items()} == {"a.mp4": False, "a.png": True}


def coco(names):
    return {
        "info": {"year": 2017},
        "images": [{"id": ord(name), "file_name": f"{name}.png"} for name in names],
        "annotations": [{"id": 10 * ord(name) + n, "image_id": ord(name), "bbox": [1.0, 2]} for name in names for n in (0, 1)],
        "categories": [{"id": 97, "name": "a"}],
    }


def lines(pattern, header="", encoding="utf-8"):
    return lambda names: (header + "".join(pattern.replace("@", name) for name in names)).encode(encoding)


def as_json(make, **options):
    return lambda names: json.dumps(make(names), **options).encode()


LISTS = {
    "metadata.csv": lines('img/@.png,"two\r\n""lines""",007\r\n', "\ufefffile_name,text,n\r\n"),
    "img/metadata.jsonl": lines('{"file_name":"@.png",  "text": "\\u00e9 é", "x": 1.10}\n'),
    "excel.csv": lines("img\\@.png;café, noir\r\n", "My title\r\nimage;note\r\n", "cp1252"),
    "unicode.tsv": lines("@.png\tü\r\n", "file\tcaption\r\n", "utf-16"),
    "headless.csv": lines("img/@.png,3\n"),
    "converted.csv": lines("img/@.webp,x\n", "file_name,text\n"),
    "capitals.txt": lines("IMG/@.PNG\n"),
    "addresses.jsonl": lines('{"url": "https://example.org/@.png"}\n'),
    "misnamed.csv": lines("imgs/@.png,x\n", "file_name,text\n"),
    "kaggle.csv": lines("@,tabby\n", "id,breed\n"),
    "train.txt": lines("./img/@.png 4\n", "# a comment\n"),
    "ImageSets/Main/cat_train.txt": lines("@ -1\n"),
    "captions.txt": lines("@.png#0\tone\n@.png#1\ttwo\n"),
    "prompt.json": lines('{"target": "img/@.png", "prompt": "x"}\n'),
    "captions.json": as_json(lambda names: {f"{name}.png": "a text" for name in names}, indent=4),
    "meta_lat.json": as_json(lambda names: {f"/pod/img/{name}": {"tags": "x", "train_resolution": [8, 8]} for name in names}),
    "array.json": as_json(lambda names: [{"media_path": f"img/{name}.png"} for name in names], indent="\t"),
    "pandas.json": as_json(lambda names: {"file": {ord(n): f"{n}.png" for n in names}, "n": {ord(n): 1 for n in names}}),
    "dataset.json": as_json(lambda names: {"labels": [[f"img/{name}.png", 1] for name in names]}),
    "transforms.json": as_json(lambda names: {"angle": 1, "frames": [{"file_path": f"./img/{name}"} for name in names]}),
    "annotations/instances.json": as_json(coco, indent=1),
}


@pytest.mark.parametrize("name", LISTS)
def test_a_list_keeps_its_bytes(tmp_path, name):
    split_set(write_set(tmp_path / "set", IMAGES, {name: LISTS[name]("abc")}), tmp_path / "out", held=["img/b.png"])
    assert (tmp_path / "out/training" / name).read_bytes() == LISTS[name]("ac")
    assert (tmp_path / "out/held-out" / name).read_bytes() == LISTS[name]("b")


@pytest.mark.parametrize(("ending", "kind"), [("parquet", "parquet"), ("xlsx", "excel")])
def test_a_table_keeps_its_types(tmp_path, ending, kind):
    table = pd.DataFrame({"file_name": IMAGES, "text": list("xyz"), "n": [1, 2, 3]})
    getattr(table, f"to_{kind}")(write_set(tmp_path / "set", IMAGES) / f"list.{ending}", index=False)
    split_set(tmp_path / "set", tmp_path / "out", held=["img/c.png"])
    pd.testing.assert_frame_equal(getattr(pd, f"read_{kind}")(tmp_path / f"out/training/list.{ending}"), table[:2])


@pytest.mark.parametrize(("subject", "listed"), [("set", b"img/b.png\n"), ("set/img", b"b.png\n")])
def test_two_lists_stay_in_step(tmp_path, subject, listed):
    write_set(tmp_path / "set", IMAGES, {"images.txt": "\n".join(IMAGES), "prompts.txt": "one\ntwo  words\nthree\n"})
    split_set(tmp_path / subject, tmp_path / "out", held=["img/b.png", "b.png"])
    found = contents(tmp_path / "out/held-out")
    assert (found["images.txt"], found["prompts.txt"]) == (listed, b"two  words\n")


@pytest.mark.parametrize("start", ["", "../"])
def test_a_list_as_the_subject_brings_what_its_rows_name(tmp_path, start):
    name = "lists/train.csv" if start else "train.csv"
    text = lines(f"{start}img/@.png,{start}other/@@.png,x\n", "path,conditioning_image,caption\n")("ab")
    source = write_set(tmp_path / "set", [*IMAGES, "other/aa.png", "other/bb.png", "img/b.xml", "diary.txt"], {name: text})
    split_set(source / name, tmp_path / "out", held=[f"{start}img/b.png"], kind="list")
    found = contents(tmp_path / "out/held-out")
    (row,) = pd.read_csv(tmp_path / "out/held-out/train.csv").itertuples()
    assert found.keys() == {"train.csv", row.path, row.conditioning_image, row.path.replace(".png", ".xml")}
    assert found[row.conditioning_image] == (source / "other/bb.png").read_bytes()


def test_a_wrong_path_that_fits_both_sides_is_on_neither(tmp_path):
    source = write_set(tmp_path / "set", ["cat/1.png", "dog/1.png"], {"train.txt": "cats/1.png\ndog/1.png\n"})
    made = split_set(source, tmp_path / "out", held=["cat/1.png"])
    assert (tmp_path / "out/training/train.txt").read_text() == "dog/1.png\n"
    assert made.warnings == ["train.txt: rows that name files of both sides are on neither (1)."]


def test_segments_of_one_file_are_told_by_their_rows(tmp_path):
    header = "file_name,start,end,text\n"
    rows = ['a.mp4,0,2,"one\nmore"\n', "a.mp4,2,4,two\n"]
    source = write_set(tmp_path / "set", [], {"metadata.csv": header + "".join(rows)})
    write(source / "a.mp4", np.zeros((128, 32, 32, 3), np.uint8))
    split_set(source, tmp_path / "out", held=["a.mp4 (2 to 4 s)"])
    for side, row in zip(SIDES, rows):
        assert (tmp_path / "out" / side / "metadata.csv").read_text() == header + row
        assert (tmp_path / "out" / side / "a.mp4").read_bytes() == (source / "a.mp4").read_bytes()
    examples = examples_in(source)
    assert verdicts(examples, {min(examples.parts): "a duplicate"})["a.mp4"].keep


def test_regularization_images_stay_and_samples_and_old_paths_are_named(tmp_path):
    own = [f"img/10_sks/{name}.png" for name in "abc"]
    prior = [f"reg/1_dog/{name}.png" for name in "abcdef"]
    texts = {"dataset.toml": f"image_dir = '{tmp_path}/set/img/10_sks'", "good.toml": "image_dir = 'img/10_sks'"}
    made = split_set(write_set(tmp_path / "set", [*own, *prior, "model/sample/a.png"], texts), tmp_path / "out")
    (held,) = contents(tmp_path / "out/held-out").keys() - texts.keys()
    assert held in own
    assert contents(tmp_path / "out/training").keys() == {*own, *prior, *texts} - {held}
    assert made.sides.destinations["model/sample/a.png"].reason == "a sample of a trainer"
    (warning,) = made.warnings
    assert (warning.startswith("dataset.toml:"), "unsplit source" in warning) == (True, True)


def test_excluded_footage_takes_its_sidecars_along_and_an_excluded_control_follows(tmp_path):
    source = write_set(tmp_path / "set", "a.png b.png c.mp4 c.txt control/a.png control/b.png".split())
    split_set(source, tmp_path / "out", held=["b.png"], exclude=["*.mp4", "control"])
    assert contents(tmp_path / "out/training").keys() == {"a.png", "control/a.png"}


def test_a_stack_is_unpacked_and_a_single_array_is_copied(tmp_path):
    source = write_set(tmp_path / "set", [], {"stack.txt": "noise"})
    pixels = np.random.default_rng(0).integers(0, 256, (3, 32, 32, 3), np.uint8)
    np.save(source / "stack.npy", pixels[:2])
    np.save(source / "one.npy", pixels[2])
    split_set(source, tmp_path / "out", held=["stack.npy#1"])
    assert contents(tmp_path / "out/training").keys() == {"one.npy", "stack.txt", "stack_npy_0.png", "stack_npy_0.txt"}


def test_a_repeated_split_follows_the_source_and_keeps_edits_and_last_copies(tmp_path):
    source = write_set(tmp_path / "set", [f"{name}.{ending}" for name in "abcd" for ending in ("png", "txt")])
    side = tmp_path / "out/training"
    split_set(source, tmp_path / "out", held=["d.png"])
    write_set(side, [], {"a.txt": "mine", "new.npz": "a cache"})
    write_set(source, [], {"a.txt": "newer", "b.txt": "newer"})
    for name in ("c.png", "c.txt"):
        (source / name).unlink()
    folder = split_set(source, tmp_path / "out", held=["d.png"]).folder
    assert [(side / name).read_text() for name in ("a.txt", "b.txt", "new.npz")] == ["mine", "newer", "a cache"]
    assert (folder.edited, folder.removed, folder.orphans) == (["training/a.txt"], [], ["training/c.png", "training/c.txt"])


def test_nothing_is_written_through_a_linked_folder(tmp_path):
    source = write_set(tmp_path / "set", IMAGES)
    split_set(source, tmp_path / "out", held=["img/a.png"])
    write_set(source, ["masks/a.png", "masks/b.png"])
    (tmp_path / "out/training/masks").symlink_to(source / "masks")
    with pytest.raises(VidmemError, match="remove the link"):
        split_set(source, tmp_path / "out", held=["img/a.png"])


def test_odd_files_are_placed_or_named(tmp_path):
    odd = os.fsdecode(b"caf\xe9")
    source = write_set(tmp_path / "set", IMAGES, {f"{odd}.md": "x", "broken.json": "{", "empty.csv": ""})
    os.mkfifo(source / "img/a.json")
    (source / "img/lost.png").symlink_to("nowhere")
    made = split_set(source, tmp_path / "out", held=["img/c.png"])
    assert [line.partition(":")[0] for line in made.sides.failed] == ["img/a.json", "img/lost.png"]
    assert contents(tmp_path / "out/held-out").keys() == {"img/c.png", f"{odd}.md", "broken.json", "empty.csv"}


def test_what_a_kept_file_needs_is_not_deletable(tmp_path):
    source = write_set(
        tmp_path, "a.png a.jpg a.txt b.png b.cr2 b-000010.safetensors 0.tar/x.png 0.tar/y.png 1.tar/x.png 1.tar/x.txt".split()
    )
    (source / "step.png").symlink_to("b.png")
    (source / "link.png").symlink_to("step.png")
    examples = examples_in(source)
    dropped = examples.items_of("a.png b.png step.png 0.tar/x.png 1.tar/x.png".split())
    found = verdicts(examples, dict.fromkeys(dropped, "a duplicate"))
    assert found.keys() == {path.name for path in source.iterdir()}
    assert [name for name, verdict in found.items() if not verdict.keep] == ["1.tar", "a.png"]


def test_a_leak_to_which_the_other_set_links_is_neither_kept_nor_deleted(tmp_path):
    examples = examples_in(write_set(tmp_path / "train", ["a.png", "b.png", "c.png"]))
    (tmp_path / "test.png").symlink_to("train/a.png")
    found = verdicts(examples, dict.fromkeys(examples.items_of(["a.png", "b.png"]), "a leak"), [str(tmp_path / "test.png")])
    assert {name: (one.keep, one.is_of_other_set) for name, one in found.items()} == {
        "a.png": (False, True),
        "b.png": (False, False),
        "c.png": (True, False),
    }
