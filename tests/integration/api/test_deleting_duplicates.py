"""Only exact copies and marked pairs may be deleted. A clean copy leaves out more, but keeps both sides of a conflict."""

import pytest
from PIL import ExifTags, Image
from skimage import data

import vidmem
from long_videos import seconds, write
from photographs import photograph
from sounding_videos import melody, with_tracks

FAST = {"descriptor": "sscd-128", "progress": False, "cache": False}
PHOTOGRAPH = Image.fromarray(data.coffee()).resize((240, 160), Image.LANCZOS)
SMALL = PHOTOGRAPH.resize((96, 64))
CLEAR = PHOTOGRAPH.copy()
CLEAR.putalpha(Image.linear_gradient("L").resize(PHOTOGRAPH.size))
TWINS = {"a.png": PHOTOGRAPH, "b.png": PHOTOGRAPH}


def filled(folder, files):
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        if isinstance(content, str):
            (folder / name).write_text(content)
        else:
            content.save(folder / name, lossless=True, exact=True)
    return folder


def lists_of(found):
    """The files that a clean copy lacks, and those of delete.txt."""
    files = found.files
    return " ".join(files.loc[~files["keep"], "file"]), " ".join(files.loc[files["delete"], "file"])


def listed(columns, first, second):
    return TWINS | {"metadata.csv": f"file_name,{columns}\na.png,{first}\nb.png,{second}\n"}


SETS = {
    "equal captions": (TWINS | {"a.txt": "a cup", "b.txt": "a cup\n"}, "b.png b.txt", "b.png b.txt"),
    "equal pixels": ({"a.png": PHOTOGRAPH, "b.bmp": PHOTOGRAPH}, "b.bmp", "b.bmp"),
    "equal alpha": ({"a.png": CLEAR, "b.webp": CLEAR}, "b.webp", "b.webp"),
    "equal masks": (TWINS | {"masks/a.png": SMALL.convert("1"), "masks/b.png": SMALL.convert("1")}, *["b.png masks/b.png"] * 2),
    "other ids": (listed("text,id", "a cup,1", "a cup,2"), "b.png", "b.png"),
    "a smaller version": ({"a.png": PHOTOGRAPH, "b.png": SMALL}, "b.png", ""),
    "one caption": (TWINS | {"b.txt": "a cup"}, "a.png", ""),
    "a second caption": (TWINS | {"a.txt": "a cup", "b.txt": "a cup", "b.caption": "coffee"}, "b.caption b.png b.txt", ""),
    "other json": (TWINS | {"a.json": '{"is_hot": 1}', "b.json": '{"is_hot": 0}'}, "b.json b.png", ""),
    "an unknown column": (listed("text,drink", "a cup,tea", "a cup,coffee"), "b.png", ""),
    "numbered folders": ({"00001/a.png": PHOTOGRAPH, "00002/a.png": PHOTOGRAPH}, "00002/a.png", ""),
    "other class folders": ({"tea/a.png": PHOTOGRAPH, "coffee/b.png": PHOTOGRAPH}, "", ""),
    "other listed labels": (listed("text,label", "a cup,tea", "a cup,coffee"), "", ""),
    "other listed captions": (listed("text", "tea", "coffee"), "", ""),
    "other captions in a folder": (TWINS | {"captions/a.txt": "tea", "captions/b.txt": "coffee"}, "", ""),
    "a smaller version with its own caption": (TWINS | {"b.png": SMALL, "a.txt": "tea", "b.txt": "coffee"}, "", ""),
}
"""Name -> the files of a set, those that a clean copy lacks, and those that may be deleted."""


@pytest.mark.parametrize("name", SETS)
def test_what_is_left_out_and_what_may_be_deleted(name, tmp_path):
    files, left_out, deleted = SETS[name]
    found = vidmem.duplicates(filled(tmp_path, files), **FAST)
    assert lists_of(found) == (left_out, deleted)
    assert bool(found.answer["conflicts"]) == (not left_out)
    assert ("Not in delete.txt" in repr(found)) == (left_out != deleted)


def test_metadata_of_its_own_is_never_deleted(tmp_path):
    for name in "ab":
        exif = Image.Exif()
        exif[ExifTags.Base.Artist] = name
        PHOTOGRAPH.save(tmp_path / f"{name}.jpg", exif=exif)
    assert lists_of(vidmem.duplicates(tmp_path, **FAST)) == ("b.jpg", "")


def test_a_video_may_be_deleted_only_for_its_very_tracks(tmp_path):
    mute = write(tmp_path / "mute.mp4", seconds("one", 3, 5))
    (folder := tmp_path / "set").mkdir()
    with_tracks(folder / "a.mkv", mute, melody(0), codec="pcm_s16le")
    with_tracks(folder / "remuxed.mov", mute, melody(0), codec="pcm_s16le")
    with_tracks(folder / "quieter.mkv", mute, melody(0) * 0.5, codec="pcm_s16le")
    assert lists_of(vidmem.duplicates(folder, **FAST)) == ("quieter.mkv remuxed.mov", "remuxed.mov")


def test_a_leak_may_be_deleted_only_if_the_other_set_has_all_of_it(tmp_path):
    training = filled(tmp_path / "train", TWINS | {"b.txt": "a cup", "small.png": SMALL})
    found = vidmem.duplicates(training, filled(tmp_path / "test", {"t.png": PHOTOGRAPH}), **FAST)
    assert lists_of(found) == ("a.png b.png b.txt small.png", "a.png")
    assert "2 leaks" in repr(found).partition("Not in delete.txt")[2]


def test_the_target_of_a_link_that_remains_is_not_deleted(tmp_path):
    filled(tmp_path, TWINS | {name: "a cup" for name in ("a.txt", "b.txt")})
    (tmp_path / "link.png").symlink_to("b.png")
    assert lists_of(vidmem.duplicates(tmp_path, **FAST)) == ("b.png b.txt link.png", "b.txt")


def test_a_marked_version_may_be_deleted(tmp_path, monkeypatch):
    def marked(_, clips, __):
        return {("content", *clips["clip_id"]): "copy"}

    monkeypatch.setattr("vidmem._tools.duplicates.files.decided_pairs", marked)
    found = vidmem.duplicates(filled(tmp_path, {"a.png": PHOTOGRAPH, "b.png": SMALL}), **FAST)
    assert lists_of(found) == ("b.png", "b.png")
    assert len(found.answer["changed_pairs"]) == 1


def test_a_split_has_both_sides_of_a_conflict_on_one_side(tmp_path):
    others = {f"tea/{name}.png": Image.fromarray(getattr(data, name)()).resize((96, 96)) for name in ("chelsea", "rocket")}
    folder = filled(tmp_path / "set", {"tea/a.png": PHOTOGRAPH, "coffee/a.png": PHOTOGRAPH} | others)
    found = vidmem.split(folder, tmp_path / "out", 0.3, **FAST)
    sides = found.items.set_index("file")["side"]
    assert sides["tea/a.png"] == sides["coffee/a.png"] != "left out"


def test_a_class_in_the_name_of_a_file_is_not_deleted(tmp_path):
    names = ("cat.1", "cat.2", "dog.1", "dog.2")
    files = {f"{name}.png": Image.fromarray(photograph(number)) for number, name in enumerate(names)}
    files |= {"dog.3.png": files["cat.1.png"], "dog.4.png": files["dog.2.png"]}
    assert lists_of(vidmem.duplicates(filled(tmp_path, files), **FAST)) == ("dog.3.png dog.4.png", "dog.4.png")
