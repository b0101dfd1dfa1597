"""benchmarks/repeat_figures.py, on a tiny git repository that stands for GitHub."""

import io
import shutil
import subprocess
from dataclasses import asdict, replace
from pathlib import Path

import av
import numpy as np
import pandas as pd
import pytest
from PIL import Image

import repeat_figures
from real_sets import auditing
from real_sets.building import build_set
from real_sets.cutting import cut_file
from real_sets.manifest import MANIFESTS, Entry, read_manifest
from real_sets.repositories import LFS_POINTER, Repositories, find_clones, has_object
from real_sets.scoring import score_samples
from real_sets.table import SETS, markdown_table
from vidmem.errors import VidmemError

FIGURE = "a figure (1); $x.png"
TRAINING = Entry("training/a.jpg", "owner/name", "a" * 40, FIGURE, "crop=16:8:0:0", "jpeg:95", "training", "", "", "MIT")
SAMPLE = replace(TRAINING, file="generated/b.jpg", path="b.png", label="content", source="a.jpg")


def git(folder: Path, *arguments: str) -> str:
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"]
    return subprocess.check_output(["git", *identity, *arguments], cwd=folder, text=True).strip()


def save_manifest(path: Path, entries: list[Entry]) -> Path:
    pd.DataFrame(map(asdict, entries)).to_csv(path, index=False)
    return path


@pytest.fixture
def entries(tmp_path) -> list[Entry]:
    """Two files of server/owner/name, at a commit that is not the newest."""
    folder = tmp_path / "server/owner/name"
    folder.mkdir(parents=True)
    for name, colour in {FIGURE: "red", "b.png": "blue", "unused.png": "green"}.items():
        Image.new("RGB", (32, 32), colour).save(folder / name)
    (folder / "large.png").write_bytes(LFS_POINTER)
    (folder / "damaged.png").write_text("no image")
    git(folder, "init", "-q")
    git(folder, "config", "uploadpack.allowFilter", "true")
    git(folder, "add", ".")
    git(folder, "commit", "-qm", "Add")
    commit = git(folder, "rev-parse", "HEAD")
    git(folder, "rm", "-q", "b.png")
    git(folder, "commit", "-qm", "Remove")
    return [replace(entry, commit=commit) for entry in (TRAINING, SAMPLE)]


@pytest.fixture
def online(tmp_path) -> Repositories:
    return Repositories(tmp_path / "downloads", [], (tmp_path / "server").as_uri())


def test_every_set_has_a_valid_manifest_and_its_caveats():
    assert {path.stem for path in MANIFESTS.iterdir()} == set(SETS)
    for name in SETS:
        listed = read_manifest(MANIFESTS / f"{name}.csv")
        audits = auditing.audits_of(name, listed)
        assert len(audits) == {"subjects": 8, "ucf-large": 3}.get(name, 1)
        assert sum(map(len, audits.values())) == len(listed) + 2 * 1054 * (name == "ucf-large")
        assert f"\n## {name}\n" in (MANIFESTS.parent / "README.md").read_text()


@pytest.mark.parametrize(
    "change",
    [{"file": "generated/../b"}, {"commit": "main"}, {"label": "copy"}, {"source": "c.jpg"}, {"encoding": "unchanged"}],
)
def test_an_invalid_row_is_named(tmp_path, change):
    with pytest.raises(VidmemError, match="line 3"):
        read_manifest(save_manifest(tmp_path / "set.csv", [TRAINING, replace(SAMPLE, **change)]))


def test_only_needed_files_are_downloaded_and_a_build_resumes(tmp_path, entries, online):
    folder = tmp_path / "set"
    assert build_set(entries[:1], folder, online) == {}
    written = (folder / TRAINING.file).stat().st_mtime_ns
    assert build_set(entries, folder, online) == {}
    assert (folder / TRAINING.file).stat().st_mtime_ns == written
    store = online.downloads / "owner/name.git"
    assert has_object(store, f"{entries[0].commit}:b.png")
    assert not has_object(store, f"{entries[0].commit}:unused.png")


def test_a_changed_manifest_is_followed_without_another_download(tmp_path, entries, online):
    folder = tmp_path / "set"
    build_set(entries, folder, online)
    shutil.rmtree(tmp_path / "server")
    assert build_set([replace(entries[0], cut="shrink=8")], folder, online) == {}
    assert Image.open(folder / TRAINING.file).size == (8, 8)
    assert not (folder / SAMPLE.file).exists()


@pytest.mark.parametrize("options", [[], ["--bare"]])
def test_a_clone_of_any_name_replaces_the_server(tmp_path, entries, options):
    git(tmp_path, "clone", "-q", *options, "server/owner/name", "clones/other")
    offline = Repositories(tmp_path / "downloads", list(find_clones(tmp_path / "clones")), None)
    assert build_set(entries, tmp_path / "set", offline) == {}
    assert Image.open(tmp_path / "set" / SAMPLE.file).size == (16, 8)
    assert not offline.downloads.exists()


@pytest.mark.parametrize(
    ("change", "reason"),
    [
        ({"path": "absent.png"}, "no such file"),
        ({"path": "large.png"}, "Git LFS"),
        ({"path": "damaged.png"}, "cannot be cut"),
        ({"repository": "owner/deleted"}, "owner/deleted"),
        ({"commit": "b" * 40}, "b" * 40),
        ({"cut": "movie=x", "encoding": "mjpeg:3"}, "one of the steps"),
        ({"cut": "trim=start=9", "encoding": "h264:20:8"}, "at least one frame"),
    ],
)
def test_a_file_that_cannot_be_had_is_named_and_the_others_are_made(tmp_path, entries, online, change, reason):
    failures = build_set([replace(entries[1], **change), entries[0]], tmp_path / "set", online)
    assert list(failures) == [SAMPLE.file]
    assert reason in failures[SAMPLE.file]
    assert (tmp_path / "set" / TRAINING.file).is_file()


def test_a_video_is_cut_in_time_and_space():
    frames = np.zeros((10, 16, 64), np.uint8)
    frames[:, :, 32:] = 20 * np.arange(10)[:, None, None]
    first, *others = map(Image.fromarray, frames)
    gif = io.BytesIO()
    first.save(gif, "GIF", save_all=True, append_images=others, duration=100)
    entry = replace(SAMPLE, cut="trim=start=0.2:duration=0.3,crop=iw/2:ih:iw/2:0,format=yuv420p", encoding="h264:10:25/3")
    with av.open(io.BytesIO(cut_file(gif.getvalue(), entry))) as video:
        assert str(video.streams.video[0].average_rate) == "25/3"
        decoded = [frame.to_ndarray(format="rgb24")[..., 0].astype(int) for frame in video.decode(video=0)]
    np.testing.assert_allclose(decoded, frames[2:5, :, 32:], atol=3)


def test_the_table_counts_samples_by_their_sources():
    copies = [replace(SAMPLE, file=f"generated/{name}", source="v_A_g01_c01.mp4") for name in ("take", "wrong")]
    samples = [*copies, replace(SAMPLE, file="generated/new", label="none", source="")]
    rows = [
        ("take", "content", "v_A_g02_c01.mp4", 0.6, True, False, False),
        ("take", "content", "v_A_g01_c03.mp4", 0.9, True, True, True),
        ("wrong", "content", "v_A_g02_c01.mp4", 0.9, True, False, False),
        ("wrong", "motion", "v_A_g01_c01.mp4", 1.0, True, None, False),
        ("new", "content", "v_A_g01_c01.mp4", 0.7, True, True, False),
    ]
    matches = pd.DataFrame(
        rows, columns=["generated_file", "kind", "training_file", "score", "flagged", "memorized", "verified"]
    )
    table = markdown_table(["ucf"], {"ucf": score_samples(samples, matches)}, {})
    assert table.endswith("| 1 of 2 (1 more with a wrong source) | 1 of 2 | 1 of 2 | 1 of 1 | 1 of 1 | 0 of 1 |")
    table = markdown_table(["ucf"], {"ucf": score_samples(samples, matches[:-1])}, {})
    assert table.endswith("| 0 of 1 (1 without a score) |")


def test_the_command_audits_anew_and_marks_what_is_incomplete(tmp_path, entries, online, monkeypatch, capsys):
    absent = replace(entries[0], file="training/c.jpg", path="absent.png")
    save_manifest(tmp_path / "echo.csv", [*entries, absent, replace(entries[1], file="generated/d.jpg", source="c.jpg")])
    monkeypatch.setattr(repeat_figures, "MANIFESTS", tmp_path)
    monkeypatch.setattr(auditing, "LIBRARY", tmp_path)
    (tmp_path / "tables").mkdir()
    matches = "generated_file,kind,training_file,score,flagged,verified\nb.jpg,content,a.jpg,1,True,False\n"
    (tmp_path / "tables/matches.csv").write_text(matches)
    # This stand-in for the audit fails if earlier results are in its way.
    (tmp_path / "vidmem.py").write_text("import shutil\nshutil.copytree('../tables', 'results/echo/tables')")
    words = ["echo", "--data", str(tmp_path / "sets"), "--work", str(tmp_path / "work"), "--server", online.server]
    for step in ([], ["--only-audit"], ["--only-count"]):
        assert repeat_figures.main([*words, *step]) == 1
        printed = capsys.readouterr()
        assert "**(files missing: 2)** | 1 of 1 | unknown | 0 of 1 |" in printed.out
        assert "MISSING echo/training/c.jpg" in printed.err
        assert "MISSING echo/generated/d.jpg" in printed.err
    save_manifest(tmp_path / "echo.csv", entries)
    assert repeat_figures.main(words) == 0
    (tmp_path / "vidmem.py").write_text("raise SystemExit(2)")
    assert repeat_figures.main(words) == 1
    assert "not measured" in capsys.readouterr().out
