"""Which files are one example, which only seem so, and what is no training example."""

import json
from collections import defaultdict

import pandas as pd
import pytest

from training_sets import LAYOUTS, content_of, examples_in, files_of_example, json_lines, split_set, write_set
from vidmem._inputs.datasets.items.roles import REGULARIZATION
from vidmem._inputs.listing.examples.trainer_folders import SAMPLE
from vidmem._tools.duplicates.set_summary import possible_pairs


def grouped(examples):
    found = defaultdict(set)
    for name in examples.files.places:
        for clip_id in examples.items_of([name]):
            found[examples.parts[clip_id].example].add(name)
    return sorted(map(sorted, found.values()))


def by_name(examples, field):
    return {examples.files.items[clip_id].name: getattr(part, field) for clip_id, part in examples.parts.items()}


@pytest.mark.parametrize("names", [("cat", "cat_2", "a dog"), ("1", "2", "10"), ("img_01", "img_02", "image1")])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_the_files_of_an_example_are_found(tmp_path, layout, names):
    wanted = [files_of_example(layout, name) for name in names]
    examples = examples_in(write_set(tmp_path, [file for files in wanted for file in files]))
    assert grouped(examples) == sorted(map(sorted, wanted))
    assert {part.label for part in examples.parts.values()} == {""}
    assert len({part.role for part in examples.parts.values()}) == len(examples.parts) // len(names)


@pytest.mark.parametrize(
    "patterns",
    [
        "cat/{}.jpg dog/{}.jpg",
        "{}.jpg exported/{}.png backup/{}.jpg",
        "images/{}.jpg images_backup/{}.jpg originals/{}.jpg photos/{}.jpg output/{}.jpg",
        "{}.png {}.jpg",
        "{}.jpg {}_small.jpg {}_edited.jpg {}_hq.jpg {}_1.jpg {}.copy.jpg",
        "A/{}.jpg B/{}.jpg C/{}.jpg",
        "left/{}.jpg right/{}.jpg forward/{}.jpg",
        "source/{}.jpg resized/{}.jpg",
        "normal/{}.jpg pneumonia/{}.jpg",
        "control/{}.jpg mild/{}.jpg severe/{}.jpg",
        "remote_control/{}.jpg phone/{}.jpg",
        "images/train/{}.jpg images/val/{}.jpg",
        "a.tar/cat.{}.jpg a.tar/dog.{}.jpg",
        "0.tar/{}.jpg 1.tar/{}.jpg",
        "pose_{}.jpg view_{}.jpg",
        "dogs/pose_{}.jpg dogs/camera_0{}00.jpg",
    ],
)
def test_equal_names_alone_make_no_example(tmp_path, patterns):
    files = [pattern.format(number) for pattern in patterns.split() for number in range(3)]
    assert grouped(examples_in(write_set(tmp_path, files))) == [[file] for file in sorted(files)]


def test_the_masks_of_frames_belong_to_their_video(tmp_path):
    patterns = ("JPEGImages/480p/{}/0000{}.jpg", "Annotations/480p/{}/0000{}.png")
    wanted = [sorted(one.format(name, frame) for one in patterns for frame in range(3)) for name in ("bear", "bus")]
    examples = examples_in(write_set(tmp_path, wanted[0] + wanted[1]), sequences="always")
    assert grouped(examples) == wanted
    assert [list(part.annotations) for part in examples.parts.values()] == [["mask"], ["mask"]]


def test_a_row_joins_its_files_and_a_report_of_duplicates_does_not(tmp_path):
    rows = [{"image": f"p{n}.png", "conditioning_image": f"q{n}.png", "audio": f"s{n}.wav", "label": n} for n in range(2)]
    texts = {"train.jsonl": json_lines(rows), "report.csv": "file,other_file,score\np0.png,p1.png,0.9\n"}
    examples = examples_in(write_set(tmp_path, "p0.png q0.png s0.wav p1.png q1.png s1.wav".split(), texts))
    assert grouped(examples) == [["p0.png", "q0.png", "s0.wav"], ["p1.png", "q1.png", "s1.wav"]]
    assert by_name(examples, "label") == {"p0.png": "0", "q0.png": "0", "p1.png": "1", "q1.png": "1"}
    assert by_name(examples, "role")["q1.png"] == "conditioning_image"


def test_concepts_are_labels_and_a_trainers_own_folders_are_set_aside(tmp_path):
    files = ["img/10_sks dog/a.png", "img/5_cat/a.png", "reg/1_dog/a.png", "model/sample/a.png"]
    examples = examples_in(write_set(tmp_path, files))
    assert by_name(examples, "label") == dict(zip(files, ["sks dog", "cat", "", ""]))
    assert by_name(examples, "set_aside") == dict(zip(files, ["", "", REGULARIZATION, SAMPLE]))


def test_a_folder_is_not_set_aside_for_being_called_samples(tmp_path):
    assert not any(by_name(examples_in(write_set(tmp_path, ["samples/a.png", "sweeps/b.png"])), "set_aside").values())


def test_the_settings_of_a_trainer_name_folders_of_any_name(tmp_path):
    settings = "[[datasets]]\ncontrol_directory = '/pod/day'\n[[datasets]]\nimage_dir = 'C:\\x\\dogs'\nis_reg = true\n"
    examples = examples_in(write_set(tmp_path, ["day/a.png", "night/a.png", "dogs/b.png"], {"dataset.toml": settings}))
    assert grouped(examples) == [["day/a.png", "night/a.png"], ["dogs/b.png"]]
    assert by_name(examples, "set_aside")["dogs/b.png"] == REGULARIZATION


def test_a_common_name_is_told_apart_by_its_folder(tmp_path, monkeypatch):
    monkeypatch.setattr("vidmem._inputs.listing.examples.namesakes.MAX_PARTS", 2)
    pairs = {f"all/notes/s{number}/one.json": f"all/shots/s{number}/one.png" for number in range(3)}
    examples = examples_in(write_set(tmp_path, [*pairs, *pairs.values()]))
    assert {name: examples.example_of(name) for name in pairs} == pairs


@pytest.mark.parametrize("file", ["coco.json", "llava.json", "boxes.csv", "train.parquet"])
def test_annotations_in_lists_are_told_apart_and_ids_are_not(tmp_path, file):
    boxes = [[1, 2], [1, 2], [1, 3], None]
    rows = [{"id": number, "image": f"p{number}.png"} for number in range(4)]
    annotations = [{"id": 9 + number, "image_id": number, "bbox": box} for number, box in enumerate(boxes[:3])]
    table = pd.DataFrame(rows).assign(bbox=boxes)
    lists = {
        "coco.json": json.dumps({"images": rows, "annotations": annotations}),
        "llava.json": json.dumps([row | {"conversations": box and [{"value": str(box)}]} for row, box in zip(rows, boxes)]),
        "boxes.csv": table.to_csv(index=False),
        "train.parquet": table.assign(image=table["image"].map(content_of)).to_parquet(),
    }
    write_set(tmp_path, [] if file == "train.parquet" else table["image"], {file: lists[file]})
    first, same, other, bare = by_name(examples_in(tmp_path), "annotations").values()
    assert first == same != other
    assert not bare


def test_an_empty_caption_is_no_annotation(tmp_path):
    write_set(tmp_path, ["a.png", "b.png"], {"a.txt": "", "b.txt": " \n"})
    assert by_name(examples_in(tmp_path), "annotations") == {"a.png": {}, "b.png": {}}


def test_a_written_caption_counts_more_than_the_words_of_a_folder(tmp_path):
    write_set(tmp_path / "10_sks", ["a.png", "b.png"], {"a.txt": "", "b.txt": "a dog"})
    assert [list(own) for own in by_name(examples_in(tmp_path), "annotations").values()] == [[], ["caption file"]]


def test_dropped_namesakes_may_be_pairs_and_the_advice_joins_them(tmp_path):
    items = pd.DataFrame({"file": ["small/1.jpg", "small/2.jpg"], "group": ["big/1.png", "big/2.png"]})
    assert "big/ and small/" in next(possible_pairs(items.assign(keep=False, leak=False)))
    assert not [*possible_pairs(items.assign(keep=False, leak=False, group="big/3.png"))]
    listed = items.to_csv(index=False, header=["file_name", "input_file_name"])
    assert len(grouped(examples_in(write_set(tmp_path, items.to_numpy().flat, {"metadata.csv": listed})))) == 2


def test_a_split_says_that_it_divides_a_test_folder(tmp_path):
    source = write_set(tmp_path / "set", ["images/train/a.png", "images/val/b.png", "images/valley/c.png"])
    (warning,) = split_set(source, tmp_path / "out").warnings
    assert warning.startswith("images/val: it was split")
