"""Only a shard whose alpha track a release ignored is read again."""

import json

import pytest

from alpha_videos import cut_outs, write_alpha
from trainer_folders import folder_source, read_all
from vidmem._base.clip_table import clip_table
from vidmem._base.store import save_table
from vidmem._listing.corpus import list_corpus
from vidmem._video import reader
from vidmem._workflow.reread import corpus_files, has_other_pixels, suspects_of


def is_read_again(folder, whole, **keys):
    ((row, _),) = read_all(folder / "clips", **keys).values()
    row["provenance"] = json.dumps(json.loads(row["provenance"]) | ({"recording": {}} if whole else {}))
    save_table(table := folder / "0.clips.parquet", clip_table([row]))
    corpus, work = (
        {"frames": 16, "size": (64, 64), "min_information": 0},
        list_corpus([folder_source(folder / "clips", **keys)]),
    )
    return lambda: has_other_pixels(suspects_of(str(table)), corpus_files(corpus, work))


@pytest.mark.parametrize(
    ("opaque", "whole", "transparency", "again"),
    [(0, False, "white", True), (0, True, "stored", False), (24, False, "white", False), (24, True, "white", True),
     (32, True, "white", False)],
)  # fmt: skip
def test_a_video_is_read_again_if_its_alpha_changes_what_was_compared(
    tmp_path, monkeypatch, opaque, whole, transparency, again
):
    write_alpha(tmp_path / "clips/a.webm", cut_outs(32, opaque), key_frames=8)
    with monkeypatch.context() as released:
        released.setattr(reader, "has_alpha_track", lambda stream: False)
        check = is_read_again(tmp_path, whole, transparency=transparency)
    assert check() == again
    assert not is_read_again(tmp_path, whole, transparency=transparency)()
