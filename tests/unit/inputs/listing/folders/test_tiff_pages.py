"""Every page of a TIFF is an item, and what is not read is named."""

import hashlib
import io
import shutil
import struct

import numpy as np
import pandas as pd
import pyarrow
import pyarrow.parquet
import pytest
import tifffile
from PIL import Image

from packed_footage import read, source_of
from trainer_folders import animated, encoded, fill, footage, listed, pan, read_all, view
from vidmem._inputs.datasets.contents import glimpses
from vidmem._inputs.datasets.items.item import UNREAD
from vidmem._inputs.listing.corpus import list_source
from vidmem._inputs.listing.samples.listing import list_made
from vidmem._inputs.listing.source_names import File, named_sources
from vidmem._inputs.listing.whole_file import file_items
from vidmem._inputs.video.decode import read_image
from vidmem._inputs.video.images import scaled
from vidmem._inputs.video.tiff_extraction import page_file
from vidmem._inputs.video.tiff_headers import read_span
from vidmem._inputs.video.tiff_pages import stack_of
from vidmem._report.coverage import unread_rows
from vidmem.errors import ClipError

COLOUR = np.stack([view(number, 40, 56) for number in range(6)])
GREY = COLOUR[..., 1]
WRITTEN = {
    "pages": (GREY, {}),
    "big": (GREY, {"bigtiff": True, "rowsperstrip": 7}),
    "tiles": (GREY, {"tile": (16, 32)}),
    "colour": (COLOUR, {"photometric": "rgb"}),
    "planar colour": (COLOUR.transpose(0, 3, 1, 2), {"photometric": "rgb", "planarconfig": "separate"}),
    "planar bands": (GREY, {"planarconfig": "separate", "rowsperstrip": 7}),
    "interleaved bands": (GREY.transpose(1, 2, 0), {"planarconfig": "contig", "rowsperstrip": 7}),
    "volume": (GREY, {"volumetric": True}),
    "volume of tiles": (GREY, {"volumetric": True, "tile": (4, 16, 32)}),
    "volume of colour": (COLOUR, {"photometric": "rgb", "volumetric": True, "tile": (4, 16, 32)}),
}


def tiff(values=GREY, **options):
    tifffile.imwrite(file := io.BytesIO(), values, **{"photometric": "minisblack"} | options)
    return file.getvalue()


def pixels(path, **keys):
    return [glimpses(item.place)[0] for item in footage(path, **keys).values()]


def unread(path, **keys):
    rows = pd.DataFrame([row | {"name": name} for name, (row, _) in read_all(path, **keys).items()])
    return unread_rows(rows)["name"].tolist()


@pytest.mark.parametrize("dtype", ["u1", "u2", "i2", "u4", "i8", "f2", "f4", "f8"])
@pytest.mark.parametrize("form", WRITTEN)
def test_a_page_has_the_pixels_of_its_values_and_of_its_own_file(form, dtype):
    values, options = WRITTEN[form]
    factor = 1 if dtype == "u1" else 9
    pages = (COLOUR if "colour" in form else GREY).astype(dtype) * factor
    expected = [page if dtype == "u1" else scaled(page.astype(float), "auto")[0] for page in map(np.atleast_3d, pages)]
    alone = tiff(pages[4], photometric=options.get("photometric", "minisblack"))
    assert (read_image(alone).frames[0] == expected[4]).all()
    for order in "<>":
        for encoding in ({}, {"compression": "zlib", "predictor": dtype in ("u1", "u2", "i2", "u4")}):
            file = tiff(values.astype(dtype) * factor, byteorder=order, **options, **encoding)
            stack = stack_of(file)
            assert not stack.fault
            for page, wanted in zip(stack.pages, expected, strict=True):
                assert (read_image(page_file(file, page)).frames[0] == wanted).all(), (order, encoding, page)


@pytest.mark.parametrize("options", [{"imagej": True}, {"imagej": True, "truncate": True}, {"truncate": True}, {"ome": True}])
def test_the_stacks_of_microscopes(options, tmp_path):
    fill(tmp_path, {"a.tif": tiff(GREY.reshape(3, 2, 40, 56), **options)})
    assert [*listed(tmp_path)] == [f"a.tif#{number}" for number in range(6)]
    np.testing.assert_array_equal(np.stack(pixels(tmp_path))[..., 0], GREY)


@pytest.mark.parametrize(("mode", "compression"), [("RGB", "jpeg"), ("P", "tiff_lzw"), ("1", "group4"), ("CMYK", "packbits")])
def test_pages_of_several_sizes_are_what_pillow_reads(mode, compression, tmp_path):
    first, *others = (Image.fromarray(view(side, side, side)).convert(mode) for side in (64, 32, 80))
    first.save(tmp_path / "a.tif", save_all=True, append_images=others, compression=compression)
    with Image.open(tmp_path / "a.tif") as image:
        for number, page in zip(range(3), pixels(tmp_path), strict=True):
            image.seek(number)
            np.testing.assert_array_equal(page, image.convert("RGB"))


def test_the_predictor_of_floating_point_numbers(monkeypatch):
    file = encoded(GREY[0] / np.float32(7), "tiff", compression="tiff_lzw", tiffinfo={317: 3})
    by_pillow = read_image(file).frames
    monkeypatch.setattr("vidmem._inputs.video.tiff_extraction._is_unusual", lambda planes: True)
    np.testing.assert_array_equal(read_image(file).frames, by_pillow)


def test_thumbnails_pyramids_and_masks_are_no_pages(tmp_path):
    with tifffile.TiffWriter(tmp_path / "a.tif") as writer:
        writer.write(COLOUR[0, ::2, ::2], subfiletype=1)
        writer.write(COLOUR[0], subifds=2)
        writer.write(COLOUR[0, ::2, ::2], subfiletype=1)
        writer.write(COLOUR[0, ::4, ::4], subfiletype=1)
        writer.write(GREY[0] > 99, subfiletype=4, photometric="mask")
    assert [*listed(tmp_path)] == ["a.tif"]
    assert not unread(tmp_path)
    np.testing.assert_array_equal(pixels(tmp_path), COLOUR[:1])


@pytest.mark.parametrize("place", ["set", "set/a.tif", "set.zip", "set.tar.gz", "list.csv"])
def test_pages_are_read_wherever_their_file_lies(place, tmp_path):
    fill(tmp_path, {"set/a.tif": tiff(), "list.csv": "path\nset/a.tif\n"})
    for form in ("zip", "gztar"):
        shutil.make_archive(tmp_path / "set", form, tmp_path / "set")
    found = pixels(tmp_path / place) if place != "list.csv" else [glimpses(one.place)[0] for one in of_list(tmp_path)]
    np.testing.assert_array_equal(np.stack(found)[..., 0], GREY)
    made = list_made("m", {"path": str(tmp_path / place), "captions": "none", "grid": "none"})
    assert len({one.item.clip_id for one in made}) == 6
    assert made[5].file.endswith("a.tif#5")


def of_list(folder):
    return list_source(source_of("list", folder / "list.csv"))


def test_a_listed_hash_is_that_of_the_whole_stack(tmp_path):
    right = hashlib.md5(tiff()).hexdigest()
    fill(tmp_path, {"a.tif": tiff(), "b.tif": tiff(GREY[::-1]), "list.csv": f"path,md5\na.tif,{right}\nb.tif,{right}\n"})
    assert [read(item).status for item in of_list(tmp_path)] == ["ok"] * 6 + ["mismatch"] * 6


def test_the_first_page_keeps_the_clip_id_of_its_file(tmp_path):
    before = listed(fill(tmp_path, {"a.tif": tiff(GREY[0])}))["a.tif"]
    assert listed(fill(tmp_path, {"a.tif": tiff()}))["a.tif#0"].clip_id == before.clip_id


@pytest.mark.parametrize("setting", ["auto", "files", r"(a)\.tif$"])
def test_the_pages_of_a_file_are_one_source(setting, tmp_path):
    items = footage(fill(tmp_path, {"a.tif": tiff(), "b.tif": tiff()})).values()
    sources = named_sources([File(one.clip_id, one.name, "s", one.scene) for one in items], setting, [{"name": "s"}])
    names = [sources[item.clip_id].name for item in items]
    assert names == [names[0]] * 6 + [names[6]] * 6
    assert names[0] != names[6]


def test_numbered_stacks_are_no_frames(tmp_path):
    fill(tmp_path, {f"t{number}.tif": animated([frame, view(number)], "tiff") for number, frame in enumerate(pan(0, 12))})
    assert len(footage(tmp_path)) == len(footage(tmp_path, sequences="always")) == 24


def test_find_searches_every_page(tmp_path):
    items = file_items(fill(tmp_path, {"a.tif": tiff()}) / "a.tif", {"sources": [{"fps": 8, "fit": "crop"}]})
    np.testing.assert_array_equal([glimpses(item.place)[0][..., 0] for _, item in items], GREY)


@pytest.mark.parametrize("options", [{}, {"compression": "zlib"}, {"imagej": True, "truncate": True}, {"volumetric": True}])
def test_a_truncated_stack_is_named(options, tmp_path):
    file = tiff(**options)
    for size in range(20, len(file) - 100, 997):
        assert unread(fill(tmp_path, {"a.tif": file[:size]})), size


def test_a_circle_and_a_damaged_page_are_named(tmp_path):
    file = bytearray(tiff(compression="zlib"))
    with tifffile.TiffFile(io.BytesIO(file)) as opened:
        pages = [*opened.pages]
    struct.pack_into("<I", file, pages[3].offset + 2 + 12 * len(pages[3].tags), pages[1].offset)
    struct.pack_into("<Q", file, pages[2].dataoffsets[0], 0)
    assert unread(fill(tmp_path, {"a.tif": bytes(file)})) == ["a.tif#2", "a.tif"]
    assert len(footage(tmp_path)) == 4


def test_a_long_circle_is_named():
    file = bytearray(tiff(np.zeros((150, 16, 16), np.uint8)))
    with tifffile.TiffFile(io.BytesIO(file)) as opened:
        struct.pack_into("<I", file, opened.pages.next_page_offset, opened.pages[120].offset)
    stack = stack_of(bytes(file))
    assert len(stack.pages) == 150
    assert "circle" in stack.fault


@pytest.mark.parametrize(("tag", "is_needed"), [("SampleFormat", True), ("XResolution", False)])
def test_a_lost_tag_is_named_if_the_pixels_depend_on_it(tag, is_needed, caplog):
    file = bytearray(tiff(COLOUR[0].astype(np.int16), photometric="rgb"))
    with tifffile.TiffFile(io.BytesIO(file)) as opened:
        struct.pack_into("<I", file, opened.pages.first.tags[tag].offset + 8, len(file))
    assert bool(stack_of(bytes(file)).fault) == is_needed
    assert not caplog.records
    tifffile.TiffFile(io.BytesIO(file))
    assert caplog.records


def test_a_huge_tag_is_refused(monkeypatch):
    monkeypatch.setattr("vidmem._inputs.video.tiff_headers.MAX_TAG_BYTES", 1000)
    assert not stack_of(tiff(description="a" * 900)).fault
    assert "a tag has more than" in stack_of(tiff(description="a" * 1100)).fault


def test_the_bytes_of_a_page_stay_because_stored_audits_have_their_fingerprint():
    file = tiff(np.arange(2 * 4 * 20, dtype=np.uint16).reshape(2, 4, 20), byteorder="<", rowsperstrip=2)
    assert hashlib.md5(page_file(file, stack_of(file).pages[1])).hexdigest() == "925345519a6c43159372446ac5c4f8d0"


def test_an_image_whose_rows_became_pages_is_named(tmp_path):
    assert listed(fill(tmp_path, {"a.tif": tiff(GREY.transpose(1, 2, 0))}))["a.tif"].problem.startswith(UNREAD)


@pytest.mark.parametrize("form", WRITTEN)
def test_damaged_headers_raise_only_clip_errors(form, monkeypatch):
    monkeypatch.setattr("vidmem._inputs.video.tiff_pages.MAX_PAGES", 100_000)  # a damaged count may ask for a list of a million
    values, options = WRITTEN[form]
    whole = np.frombuffer(tiff(values, **options), np.uint8)
    random = np.random.default_rng(0)
    n_refused = 0
    for _ in range(100):
        file = whole.copy()
        file[random.integers(4, 260, 3)] = random.integers(0, 256, 3)
        stack = stack_of(file.tobytes())
        n_refused += bool(stack.fault)
        try:
            assert all(page_file(file.tobytes(), page) for page in stack.pages[:2])
        except ClipError:
            n_refused += 1
    assert n_refused


@pytest.mark.parametrize("options", [{}, {"volumetric": True}, {"volumetric": True, "tile": (100, 32, 32)}])
def test_reading_all_pages_reads_their_pixels_once(options, monkeypatch):
    file = tiff(np.zeros((200, 32, 32), np.uint8), **options)
    sizes = []

    def counted(opened, offset, size):
        sizes.append(size)
        return read_span(opened, offset, size)

    monkeypatch.setattr("vidmem._inputs.video.tiff_extraction.read_span", counted)
    assert len([page_file(file, page) for page in stack_of(file).pages]) == 200
    assert sum(sizes) == 200 * 32 * 32


def test_further_images_that_are_not_read_are_named(tmp_path):
    files = {"misnamed.png": tiff(), "stereo.jpg": animated(COLOUR[:2], "mpo"), "burst.heic": animated(COLOUR[:2], "heif")}
    harmless = {"preview.jpg": [COLOUR[0], COLOUR[0, ::2, ::2]], "gain.jpg": [COLOUR[0], GREY[0]]}
    fill(tmp_path, files | {name: animated(images, "mpo") for name, images in harmless.items()})
    fill(tmp_path, {"phone.heic": encoded(COLOUR[0], "heif", thumbnails=[16])})
    assert unread(tmp_path) == sorted(files)


def test_a_stack_in_a_table_is_named(tmp_path):
    cells = [{"bytes": content, "path": "a.tif"} for content in (tiff(), tiff(GREY[0]))]
    pyarrow.parquet.write_table(pyarrow.table({"image": cells}), tmp_path / "a.parquet")
    assert unread(tmp_path) == [*footage(tmp_path)][:1]
