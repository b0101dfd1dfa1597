"""Corpora of earlier releases are known by the digests of what they list, whichever layout it has."""

import os

import pytest

from vidmem._listing.corpus import digest_shards

COMMON = {"root": None, "recover": None, "repository": None, "revision": None, "fetch": [], "split": "member", "fps": 8,
          "windows": 1, "fit": "crop", "captions": "sidecar"}  # fmt: skip
LISTS = {
    "list.csv": "path,caption,copies\nclips/a.mp4,a dog runs,3\ngone.mp4,a cat,1\n",
    "webvid.csv": "videoid,contentUrl,duration,page_dir,name\n1,http://a/1.mp4,PT00H00M02S,p,a square\n",
    "openvid.csv": "video,caption,fps,seconds\na.mp4,a dog runs,24,2.0\n",
    "kinetics.csv": "label,youtube_id,time_start,time_end,split\nrunning,abcdefghijk,1,11,train\n",
}
FILES = ("clips/a.mp4", "clips/a.txt", "p/1.mp4", "a.mp4", "abcdefghijk_000001_000011.mp4", "running/b.mp4")
DIGESTS = {
    ("list", "list.csv"): ["e3b0c44298fc", "1572a9469e0a"],
    ("folder", "clips"): ["4d9200a723fb", "e3b0c44298fc"],
    ("images", "clips"): ["22edca95c6e5", "0d92babca3ab"],
    ("webvid", "webvid.csv"): ["e3b0c44298fc", "513a3e2263c2"],
    ("openvid", "openvid.csv"): ["1338adc5baef", "e3b0c44298fc"],
    ("kinetics", "kinetics.csv"): ["e3b0c44298fc", "0baf0e0ab6cf"],
}
"""Kind of a source, its path -> digests of two shards by c2f3d33."""


@pytest.mark.parametrize(("kind", "path"), DIGESTS)
def test_what_a_source_lists_has_the_digests_of_the_first_release(kind, path, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name, text in [*LISTS.items(), *((name, "a dog") for name in FILES)]:
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
        os.utime(tmp_path / name, (1_700_000_000, 1_700_000_000))
    assert digest_shards([{"name": "a", "kind": kind, "path": path} | COMMON], 2, endings=False) == DIGESTS[kind, path]
