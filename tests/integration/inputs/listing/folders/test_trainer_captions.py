"""Captions, repeats and masks where trainers keep them."""

import json

import numpy as np
import pytest
from PIL import Image
from PIL.PngImagePlugin import PngInfo

from trainer_folders import encoded, fill, footage, listed, view
from vidmem._inputs.listing.folders.tree import matcher
from vidmem._inputs.video.headers import embedded_prompt, is_animated

A, B = "A cat, asleep.", "Café 雪"
IMAGES = {"images/a.png": view(0), "images/b.png": view(1)}


def lines(*rows):
    return "\n".join(map(json.dumps, rows))


KEPT = {
    "kohya": {"images/a.caption": A, "images/b.CAPTION": B},
    "whole names": {"images/a.png.txt": A, "images/b.png.caption": B},
    "two lists": {"images.txt": "images/b.png\r\nimages/a.png\r\n", "prompts.txt": f"\ufeff{B}\r\n\r\n{A}"},
    "musubi-tuner": {"d.jsonl": lines({"image_path": "/set/a.png", "caption": A}, {"video_path": "D:\\b.png", "caption": B})},
    "diffusion-pipe": {"images/captions.json": json.dumps({"a.png": [A], "b.png": [B]})},
    "kohya's metadata": {"meta_cap.json": json.dumps({"a": {"caption": A, "tags": "cat"}, "b": {"tags": B}})},
    "LTX": {"set.json": json.dumps([{"media_path": "images/a.png", "caption": A}, {"media_path": "b.png", "caption": B}])},
    "Open-Sora-Plan": {"train.json": json.dumps([{"path": "images/a.png", "cap": [A]}, {"path": "images/b.png", "cap": [B]}])},
    "EasyAnimate": {"metadata.csv": f'file_path;text\nimages/a.png;{A}\nimages/b.png;{B}\n'},
    "WebVid": {"results.tsv": f"videoid\tname\na\t{A}\nb\t{B}\n"},
    "img2dataset": {"images/a.json": json.dumps({"caption": A}), "images/b.json": json.dumps({"url": "", "caption": B})},
}  # fmt: skip


@pytest.mark.parametrize("trainer", KEPT)
def test_captions_are_found_where_a_trainer_keeps_them(tmp_path, trainer):
    found = listed(fill(tmp_path, IMAGES | KEPT[trainer]))
    assert {name: item.caption for name, item in found.items()} == {"images/a.png": A, "images/b.png": B}
    assert [item.caption for item in footage(tmp_path, captions="none").values()] == ["", ""]


@pytest.mark.parametrize("seed", range(10))
def test_two_lists_belong_together_line_by_line(tmp_path, seed):
    rng = np.random.default_rng(seed)
    captions = {f"videos/{number}.mp4": f"#{number}, {'word ' * rng.integers(9)}end" for number in rng.permutation(9)}
    end = ["\n", "\r\n"][seed % 2]
    lists = {"videos.txt": end.join(captions) + end * rng.integers(3), "prompts.txt": end.join(captions.values())}
    fill(tmp_path, dict.fromkeys(captions, b"x") | lists)
    assert {name: item.caption for name, item in listed(tmp_path).items()} == captions
    assert {f"videos/{name}": item.caption for name, item in listed(tmp_path / "videos").items()} == captions


def test_lists_of_unequal_lengths_and_ambiguous_names_give_no_caption(tmp_path):
    files = {"x/a.png": view(0), "y/a.png": view(1), "list.csv": "video,caption\n/data/a.png,a cat\n"}
    found = footage(fill(tmp_path, files | {"images.txt": "x/a.png\ny/a.png", "prompts.txt": "a cat"}))
    fault = "no caption: images.txt and prompts.txt have 2 files and 1 prompts"
    assert [(item.caption, item.noticed) for item in found.values()] == [("", fault)] * 2


def test_other_lists_give_no_caption(tmp_path):
    files = {"checksums.json": '{"1.png": "9f86"}', "classes.csv": "id,description\n1,a class\n"}
    files |= {"val.csv": "image,caption\nval/1.png,another\n", "train/1.png": view(0)}
    fill(tmp_path, {"videos.txt": "/data/videos/1.png", "prompts.txt": "of the training"})
    assert [item.caption for item in footage(fill(tmp_path / "samples", files)).values()] == [""]


def test_keys_choose_the_text_and_its_lines(tmp_path):
    fill(tmp_path, {"a.png": view(0), "a.txt": "cat, asleep\r\n\r\nwindow\r\n", "a.caption": A})
    keys = ({}, {"caption_lines": "first"}, {"caption_extension": ".caption"})
    assert [footage(tmp_path, **own)["a.png"].caption for own in keys] == ["cat, asleep\n\nwindow", "cat, asleep", A]


def graph(text):
    return json.dumps({
        "7": {"class_type": "CLIPTextEncode", "inputs": {"text": "blurry"}},
        "3": {"class_type": "KSampler", "inputs": {"negative": ["7", 0], "positive": ["9", 0]}},
        "9": {"class_type": "FluxGuidance", "inputs": {"conditioning": ["6", 0]}},
        "6": {"class_type": "CLIPTextEncode", "inputs": {"text": text, "clip": ["4", 1]}},
    })  # fmt: skip


def with_text(key, value, packed=False):
    info = PngInfo()
    info.add_text(key, value, packed)
    return encoded(view(0), pnginfo=info)


def with_exif(text):
    exif = Image.Exif()
    exif[0x0110] = f"prompt:{graph(text)}"
    return encoded(view(0), "webp", exif=exif)


STORED = {
    "web UI": lambda text: with_text("parameters", f"{text}\nNegative prompt: blurry\nSteps: 20, Seed: 1"),
    "web UI, compressed": lambda text: with_text("parameters", f"{text}\nSteps: 20", True),
    "ComfyUI": lambda text: with_text("prompt", graph(text)),
    "ComfyUI's WebP": with_exif,
    "InvokeAI": lambda text: with_text("invokeai_metadata", json.dumps({"positive_prompt": text})),
    "SwarmUI": lambda text: with_text("parameters", json.dumps({"sui_image_params": {"prompt": text}})),
    "a script": lambda text: with_text("Prompt", text),
}


@pytest.mark.parametrize("program", STORED)
@pytest.mark.parametrize("text", [A, B, "two\nlines", "café"])
def test_a_prompt_in_metadata_is_that_of_the_image_or_of_its_video(tmp_path, program, text):
    content = STORED[program](text)
    found = footage(fill(tmp_path, {"a.png": content, "b.png": content, "b.mp4": b"x"}))
    assert {name: item.caption for name, item in found.items()} == {"a.png": text, "b.mp4": text, "b.png": text}


@pytest.mark.parametrize("program", STORED)
def test_damaged_metadata_raises_nothing(program):
    rng, content = np.random.default_rng(0), STORED[program](A)
    for _ in range(300):
        damaged = np.frombuffer(content, np.uint8).copy()
        damaged[rng.integers(0, 300, 3) * rng.choice([1, -1])] = rng.integers(0, 256, 3)
        data = damaged[: rng.choice([len(content), rng.integers(400)])].tobytes()
        assert isinstance(embedded_prompt(data), str)
        assert is_animated(data) in (True, False)
    assert embedded_prompt(with_text("prompt", json.dumps({"1": {"inputs": {"positive": ["1", 0]}}}))) == ""


@pytest.mark.parametrize(
    ("folders", "keys", "expected"),
    [
        (["10_sks dog", "1_dog"], {}, [(10, "sks dog"), (1, "dog")]),
        (["10_sks dog"], {"repeats": False}, [(1, "")]),
        (["10_sks dog"], {"split": "heldout"}, [(0, "sks dog")]),
        (["01_intro", "12_25_party", "2024_holiday", "12_March", "100_PANA", "512_crops"], {}, [(1, "")] * 6),
        (["1_cat", "2_dog", "3_owl"], {}, [(1, "")] * 3),
        (["1_cat", "2_dog", "3_owl"], {"repeats": True}, [(1, "cat"), (2, "dog"), (3, "owl")]),
    ],
)
def test_the_name_of_a_folder_states_repeats(tmp_path, folders, keys, expected):
    found = footage(fill(tmp_path, {f"{folder}/a.png": view(0) for folder in folders}), **keys)
    assert [(item.copies, item.caption) for item in found.values()] == expected


def test_masks_and_hidden_files_are_side_files_unless_they_are_included(tmp_path):
    mask = (view(0)[..., 0] > 128).astype(np.uint8) * 255
    side = dict.fromkeys(["a-masklabel.png", "a_mask.png", "a.mask.png", "masks/a.png", "Annotations/480p/a.png"], mask)
    side |= dict.fromkeys([".ipynb_checkpoints/a-checkpoint.png", "__MACOSX/a.png", ".a.png"], view(1))
    own = {"a.png": view(0), "face.png": view(1), "face_mask.png": view(2), "masks/venice.png": view(3), "logo_mask.png": mask}
    own |= {"no_mask/a.png": mask, "face-mask.png": view(5) // 12}
    assert footage(fill(tmp_path, side | own)).keys() == own.keys()
    assert footage(tmp_path, include=["*"]).keys() == side.keys() | own.keys()


@pytest.mark.parametrize("seed", range(20))
def test_a_pattern_matches_whole_parts_of_a_path(seed):
    rng = np.random.default_rng(seed)
    for _ in range(50):
        parts, pattern = ([*rng.choice(["a", "ab", "b.c"], rng.integers(1, most))] for most in (5, 3))
        starts = [first for first in range(len(parts)) if parts[first : first + len(pattern)] == pattern]
        assert matcher(["/".join(pattern)])("/".join(parts)) == bool(starts)
        assert matcher([f"/{'/'.join(pattern)}/"])("/".join(parts)) == (0 in starts)
