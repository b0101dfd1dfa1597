"""Small training sets in the layouts of real trainers. Their images are noise, so nothing needs a network."""

import io
import json
import tarfile
import zipfile
import zlib
from types import SimpleNamespace

import numpy as np
import pandas as pd
from PIL import Image

from vidmem._audit.keeping.tables import Tables
from vidmem._inputs.listing.corpus import list_source
from vidmem._inputs.listing.examples.assembly import Examples
from vidmem._tools.split.choice import split_table
from vidmem._tools.split.folder import SplitFolder
from vidmem._tools.split.side_names import SIDES
from vidmem._tools.split.sides import Sides


def content_of(name):
    """Bytes that fit the ending of a file, and that differ from name to name."""
    if not name.endswith((".png", ".jpg")):
        return json.dumps({"about": zlib.crc32(name.encode())}).encode()
    pixels = np.random.default_rng(zlib.crc32(name.encode())).integers(0, 256, (32, 32, 3), np.uint8)
    if "mask" in name or "Annotations" in name:
        pixels = (pixels[..., 0] > 128).astype(np.uint8) * 255
    buffer = io.BytesIO()
    Image.fromarray(pixels).save(buffer, "PNG" if name.endswith(".png") else "JPEG")
    return buffer.getvalue()


def write_set(folder, names, texts=None):
    """Write files, and name -> text or bytes. A name such as a.tar/1.png is a member of an archive."""
    for name, given in ({name: content_of(name) for name in names} | (texts or {})).items():
        content = given.encode() if isinstance(given, str) else given
        first, _, member = name.partition("/")
        folder.mkdir(parents=True, exist_ok=True)
        if member and first.endswith(".tar"):
            with tarfile.open(folder / first, "a") as tar:
                info = tarfile.TarInfo(member)
                info.size = len(content)
                tar.addfile(info, io.BytesIO(content))
        elif member and first.endswith(".zip"):
            with zipfile.ZipFile(folder / first, "a") as archive:
                archive.writestr(member, content)
        else:
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_bytes(content)
    return folder


def json_lines(rows):
    return "".join(json.dumps(row) + "\n" for row in rows)


def examples_in(path, **keys):
    source = {"name": "training", "kind": "folder", "path": str(path), "split": "member", "captions": "sidecar"} | keys
    return Examples(source, list_source(source))


def tables_of(rows, pairs=()):
    """What a search would give for rows with an `id`, and for pairs of ids that overlap."""
    usual = {"set": "training", "keep": True, "group": "", "reason": "", "leak": False, "seconds": np.nan, "status": "ok"}
    items = pd.DataFrame([usual | {"file": row["id"], "example": row["id"], "label": ""} | row for row in rows])
    pairs = pd.DataFrame(pairs, columns=["id", "other_id"]).assign(relation="overlap", other_set="training", score=1.0)
    return Tables(items, pairs, None)


def split_set(path, out, held=None, dropped=(), seed=0, copy=None, **keys):
    """Split without a search. `held` names the held-out examples, or else a third is chosen. `dropped` names duplicates."""
    examples = examples_in(path, **keys)
    items = examples.files.items
    rows = [
        {"id": one, "file": items[one].name, "example": part.example, "label": part.label}
        | ({"keep": False, "reason": "a duplicate"} if part.example in dropped else {})
        for one, part in examples.parts.items()
        if items[one].split != "heldout"
    ]
    earlier = {row["id"]: SIDES[row["example"] in held] for row in rows if "keep" not in row} if held else {}
    aside = {one: part.set_aside for one, part in examples.parts.items() if part.set_aside}
    table = split_table(tables_of(rows), earlier, 1 / 3, seed, False, None, aside)
    placed = {side: [items[one] for one in table.loc[table["side"] == side, "id"]] for side in SIDES}
    sides = Sides(examples, placed, dict(zip(table["id"], table["reason"])))
    folder = SplitFolder(out, path)
    sides.fill(folder, copy)
    return SimpleNamespace(table=table, sides=sides, folder=folder, warnings=list(sides.warnings()))


def contents(folder):
    """Name -> bytes of the files below a folder, and of the members of its archives as a split names them."""
    found = {}
    for path in filter(lambda path: path.is_file(), folder.rglob("*")):
        name = path.relative_to(folder).as_posix()
        if name.endswith(".tar"):
            with tarfile.open(path) as tar:
                found |= {f"{name}/{member.name}": tar.extractfile(member).read() for member in tar}
        elif name.endswith(".zip"):
            with zipfile.ZipFile(path) as archive:
                found |= {f"{name}/{member}": archive.read(member) for member in archive.namelist()}
        else:
            found[name.replace("_zip/", ".zip/")] = path.read_bytes()
    return found


LAYOUTS = {
    "sidecars": "{}.jpg {}.txt {}.jpg.json {}.xml {}_mask.png {}_0512x0512_sdxl.npz {}_te_outputs.npz",
    "videos": "{}.mp4 {}.png {}.en.srt {}.info.json {}.wav {}_caption.txt",
    "parallel": "images/{}.jpg masks/{}.png captions/{}.txt annotations/{}.json depth_maps/{}.png",
    "yolo": "images/train/{}.jpg labels/train/{}.txt",
    "voc": "JPEGImages/{}.jpg Annotations/{}.xml SegmentationClass/{}.png",
    "carvana": "train/{}.jpg train_masks/{}_mask.png",
    "cityscapes": "leftImg8bit/ulm/{}_leftImg8bit.png gtFine/ulm/{}_gtFine_labelIds.png gtFine/ulm/{}_gtFine_polygons.json",
    "edit": "controls/{}.png targets/{}.png targets/{}.txt",
    "source": "source/{}.png target/{}.jpg",
    "input": "input_images/{}.png output_images/{}.png prompts/{}.txt",
    "any name beside source": "source/{}.png ghibli/{}.png",
    "edited": "images/{}.png edited/{}.png",
    "pix2pix": "A/train/{}.png B/train/{}.png",
    "joined": "trainA/{}.png trainB/{}.png",
    "restoration": "lq/{}.png hq/{}.png",
    "colorization": "gray/{}.png color/{}.png",
    "div2k": "DIV2K_train_HR/{}0.png DIV2K_train_LR_bicubic/X2/{}0x2.png",
    "sd-scripts": "img/10_sks/{}.png img/10_sks/{}.txt conditioning_images/{}.png",
    "musubi": "dogs/{}.png dogs/{}.txt control/{}_0.png control/{}_1.png cache/{}_0960x0544_qi.safetensors",
    "ai-toolkit": "t/{}.png t/_controls/{}.depth.jpg t/_latent_cache/{}_Ab-9_x.safetensors control_1/{}.png control_2/{}.png",
    "onetrainer": "{}.png {}-condlabel.png {}-masklabel.png {}.txt",
    "start and end": "{}_start.png {}_end.png {}.txt",
    "stereo": "{}_left.png {}_right.png {}_depth.png",
    "prefixes": "input_{}.png target_{}.png",
    "first frames": "videos/{}.mp4 images/{}.png videos/{}.txt masks/{}/0.png",
    "cameras": "cam_high/{}.mp4 cam_left_wrist/{}.mp4 actions/{}.csv",
    "a folder each": "{}/source.png {}/target.png {}/prompt.txt {}/notes.json",
    "cameras in a folder each": "{}/cam0.mp4 {}/cam1.mp4 {}/calibration.json {}/state.h5",
    "webdataset": "0.tar/{}.jpg 0.tar/{}.sepia.png 0.tar/{}.json 0.tar/{}.txt",
    "zip": "all.zip/images/{}.jpg all.zip/masks/{}.png all.zip/images/{}.txt",
}
"""The files of one example, whose name stands in the braces."""


def files_of_example(layout, name):
    return [pattern.format(name) for pattern in LAYOUTS[layout].split()]
