"""What follows from the folders before the first job: the sides of each file, the inventory, and the audit of the command."""

import shutil

import numpy as np
import pytest
import yaml

from command_calls import write_audit
from long_videos import write
from refusals import refused
from stated_facts import assert_states
from trainer_folders import POINTER, animated, fill, grid, pan, view
from vidmem._config.completion import complete_config
from vidmem._inputs.listing.corpus import list_source
from vidmem._inputs.listing.samples.listing import list_made
from vidmem._inputs.setup.folder_audit import audit_of, completed_config
from vidmem._inputs.setup.inventory import inventory
from vidmem._inputs.setup.sides import add_keys, settle


@pytest.fixture(autouse=True)
def here(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def configured(schema, training, made, held="", frames=16):
    sources = [{"name": "t", "kind": "list" if training.endswith(".csv") else "folder", "path": training}]
    sources += [{"name": "h", "kind": "folder", "path": held, "split": "heldout"}] if held else []
    models = {"m": {"kind": "files", "corpus": "c", "path": made}}
    return complete_config({"run": "a", "corpora": {"c": {"frames": frames, "sources": sources}}, "models": models}, schema)


def sides(config):
    """Names of the files of each side, and the notices."""
    added, notices = settle(config)
    add_keys(config, added)
    real = [[item.name for item in list_source(own) if not item.problem] for own in config["corpora"]["c"]["sources"]]
    return [*real, [one.file for one in list_made("m", config["models"]["m"])]], notices


def test_the_innermost_folder_keeps_its_files(tmp_path, schema):
    fill(tmp_path, {"p/img/a.png": view(0), "p/val/b.png": view(1), "p/out [1]/c.png": view(0), "p/out [1]/c.txt": "a cat"})
    (tmp_path / "alias").symlink_to("p/out [1]")
    found, notices = sides(configured(schema, "p", "alias", "p/img/../val"))
    assert found == [["img/a.png"], ["b.png"], ["c.png"]]
    assert "Left out of the training data (p): 'out [1]' and 1 more" in notices[0]
    assert sides(configured(schema, "p/img", "p"))[0] == [["a.png"], ["out [1]/c.png", "val/b.png"]]


def test_a_linked_file_is_on_one_side_and_equal_bytes_are_a_copy(tmp_path, schema):
    fill(tmp_path, {"t/a.png": view(0), "t/a.txt": "a cat", "pool/b.png": view(1), "m/copy.png": view(0)})
    for link, target in {
        "m/link.png": "t/a.png",
        "m/copy.txt": "t/a.txt",
        "t/b.png": "pool/b.png",
        "m/b.png": "pool/b.png",
    }.items():
        (tmp_path / link).symlink_to(tmp_path / target)
    config = configured(schema, "t", "m")
    assert sides(config)[0] == [["a.png", "b.png"], ["copy.png"]]
    assert list_made("m", config["models"]["m"])[0].item.caption == "a cat"


@pytest.mark.parametrize("held", ["h", "t/val"])
def test_a_held_out_file_that_the_training_folder_links_to_is_training_data(tmp_path, schema, held):
    fill(tmp_path, {"t/a.png": view(0), f"{held}/b.png": view(1), f"{held}/c.png": view(2), "m/d.png": view(1)})
    (tmp_path / "t/link.png").symlink_to(tmp_path / held / "b.png")
    found, notices = sides(configured(schema, "t", "m", held))
    assert found == [["a.png", "link.png"], ["c.png"], ["d.png"]]
    assert "Left out of the held-out data" in notices[-1]


def test_a_linked_folder_is_held_out_only_under_the_path_that_was_given(tmp_path, schema):
    fill(tmp_path, {"t/a.png": view(0), "h/more/b.png": view(1), "h/c.png": view(2), "m/d.png": view(1)})
    (tmp_path / "t/more").symlink_to(tmp_path / "h/more")
    assert sides(configured(schema, "t", "m", "h"))[0][:2] == [["a.png", "more/b.png"], ["c.png"]]
    assert sides(configured(schema, "t", "m", "t/more"))[0][:2] == [["a.png"], ["b.png"]]
    refused(lambda: settle(configured(schema, "t", "m", "h/more")), "held-out data with files of their own")


def test_lists_have_sides_too(tmp_path, schema):
    fill(tmp_path, {"p/a.png": view(0), "p/out/b.png": view(1), "p/out/made.csv": "path\nb.png\n"})
    assert sides(configured(schema, "p", "p/out/made.csv"))[0] == [["a.png"], ["b.png"]]
    fill(tmp_path, {"train.csv": "path\np/a.png\n"})
    assert sides(configured(schema, "train.csv", "p"))[0] == [["p/a.png"], ["out/b.png"]]
    fill(tmp_path, {"made.csv": "path\n./p/a.png\np/out/b.png\n"})
    for training in ("train.csv", "p"):
        (kept, made), notices = sides(configured(schema, training, "made.csv"))
        assert (len(kept), len(made)) == (1, 2)
        assert "They will match themselves" in notices[-1]


def test_one_folder_on_both_sides_is_refused_and_separate_ones_get_no_key(tmp_path, schema):
    fill(tmp_path, {"t/a.png": view(0), "t2/a.png": view(0)})
    refused(lambda: settle(configured(schema, "t", "./t/")), "samples with files of their own", "copy the files")
    assert settle(configured(schema, "t", "t2", frames=1)) == ({}, [])


def test_a_corpus_of_images_keeps_every_frame(tmp_path, schema):
    fill(tmp_path, {f"t/{number}.png": frame for number, frame in enumerate(pan(0, 6))} | {"m/a.png": view(0)})
    assert [len(sides(configured(schema, "t", "m", frames=frames))[0][0]) for frames in (1, 16)] == [6, 1]


def test_the_inventory_says_how_to_read_a_handful_of_images_as_a_video(tmp_path, schema):
    on_white = np.pad(pan(0, 4), ((0, 0), (32, 32), (32, 32), (0, 0)), constant_values=255)
    fill(tmp_path, {f"t/{number:02}.jpg": image for number, image in enumerate(on_white)} | {"m/a.png": view(0)})
    line = inventory(configured(schema, "t", "m"))[1]
    assert_states(line, "4 numbered images as photographs", "00.jpg", "--sequences always", 'sequences="always"')


def test_the_inventory_says_what_was_understood(tmp_path, schema):
    cut_out = np.dstack([view(1), np.zeros((64, 64), np.uint8)])
    fill(tmp_path / "t", {f"walk/{number}.png": frame for number, frame in enumerate(pan(0, 8))})
    fill(tmp_path / "t", {"10_cat/a.png": cut_out, "10_cat/a.caption": "a cat", "10_cat/a.safetensors": bytes(2000)})
    fill(tmp_path / "t", {"more\x1b[2J.7z": bytes(3000), "lost.mp4": POINTER, ".thumbnails/a.png": bytes(10)})
    write(tmp_path / "t/film.mp4", pan(1, 32))
    fill(tmp_path / "m", {"a.png": grid([*map(view, range(4))], 2, 2), "b.webp": animated(pan(0, 4), "webp", duration=250)})
    assert inventory(configured(schema, "t", "m"), in_full=True) == [
        "Training data t: 2 videos (3.0 s), 1 image, 1 caption",
        "  training item: 3, such as 10_cat/a.png: images and videos (--exclude)",
        "  other data: 1, such as .thumbnails/a.png: hidden (--include)",
        "  other data: 1 (2.0 kB), such as 10_cat/a.safetensors: no images or videos",
        "  NOT READ: 1 (130 bytes), such as lost.mp4: a Git LFS pointer and not the file itself: run git lfs pull (--exclude)",
        "  NOT READ: 1 (3.0 kB), such as more [2J.7z: a format that is not read: unpack it (--exclude)",
        "  read as: 1 video of single frames at 8 Hz, such as walk (sequences, frame_rate); 1 caption from .caption or .json "
        "files (caption_extension); repeats of 1 item from the names of folders, such as 10 for 10_cat/a.png (repeats); "
        "1 of 1 opened image on white (transparency)",
        "Samples m: 1 video (1.0 s), 4 images",
        "  sample: 5, such as a.png (row 1, column 1): images and videos (--exclude)",
        "  read as: 1 animated image as video; 4 tiles of 1 grid, such as a.png (grid)",
    ]


def test_the_copy_of_a_collage_stays_whole(tmp_path, schema):
    sheet, other = (grid([*map(view, range(first, first + 4))], 2, 2) for first in (0, 4))
    fill(tmp_path, {"t/sheet.png": sheet, "m/copy [1].png": sheet // 2 + 9, "m/grid.png": other})
    assert sides(configured(schema, "t", "m"))[0][1][:2] == ["copy [1].png", "grid.png (row 1, column 1)"]


def written(*options):
    return yaml.safe_load(write_audit(["--training", "t", "--generated", "m", *options])[0].read_text())


@pytest.mark.parametrize("kept", ["linked", "zip", "frames", "animated"])
def test_the_command_sees_the_videos_that_the_workflow_lists(tmp_path, kept):
    write(fill(tmp_path, {"m/a.png": view(0), "t/b.png": view(1)}) / "disk/a.mp4", pan(0, 8))
    assert (written()["corpora"]["training"]["frames"], "coverage" in written()) == (1, False)
    {
        "linked": lambda: (tmp_path / "t/part").symlink_to(tmp_path / "disk"),
        "zip": lambda: shutil.make_archive("t/part", "zip", "disk"),
        "frames": lambda: fill(tmp_path, {f"t/a/{number}.png": frame for number, frame in enumerate(pan(0, 6))}),
        "animated": lambda: fill(tmp_path, {"t/a.png": animated(pan(0, 4), "png")}),
    }[kept]()
    for found in (written(), written("--name", "new")):
        assert (found["corpora"]["training"]["frames"], found["coverage"], found["motion"]["metric"]) == (16, "whole", "cofs")


def test_options_become_keys_and_stay(tmp_path, schema):
    fill(tmp_path, {"m/a.png": view(0), "m/a.caption": "a cat", "t/b.png": view(1)})
    first = written("--grid", "1x3", "--levels", "0,4095", "--repeats", "false", "--exclude", "*.7z", "--exclude", "/val")
    config = complete_config(first, schema)
    (source,), model = config["corpora"]["training"]["sources"], config["models"]["m"]
    assert (source["levels"], source["repeats"], source["exclude"]) == ([0, 4095], False, ["*.7z", "/val"])
    assert (model["grid"], model["captions"], written()) == ("1x3", "sidecar", first)
    refused(lambda: complete_config(written("--levels", "9,1"), schema), "black before that of white")


def test_a_scan_is_configured_as_the_workflow_would_do_it(tmp_path, schema):
    fill(tmp_path, {"t/a.png": view(0), "m/b.png": view(1)})
    settings = audit_of({"training": {"path": "t"}, "generated": {"path": "m"}})
    assert completed_config(settings | {"shards": 2}) == complete_config(settings, schema)
    refused(lambda: completed_config(settings | {"descriptors": {"preset": "nothing"}}), "descriptors.preset")
