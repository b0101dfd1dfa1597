"""benchmarks/repeat_figures.py, on a tiny git repository that stands for GitHub."""

import io
import json
import re
import shutil
import subprocess
from dataclasses import asdict, replace
from fractions import Fraction
from pathlib import Path

import av
import numpy as np
import pandas as pd
import pytest
from PIL import Image

import repeat_figures
from real_sets import auditing
from real_sets.building import build_set
from real_sets.cutting import cut_file, encode_video
from real_sets.deriving import DERIVED, derivation_of, inputs_of, needed_files
from real_sets.domains import DOMAINS
from real_sets.manifest import MANIFESTS, Entry, read_manifest
from real_sets.repositories import LFS_POINTER, Repositories, find_clones, has_object
from real_sets.reposting import EDITS, repost
from real_sets.scoring import score_samples
from real_sets.table import markdown_table
from repeat_figures import SETS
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
    assert {path.stem for path in MANIFESTS.iterdir()} == set(SETS) - set(DERIVED)
    for name in set(SETS) - set(DERIVED):
        listed = read_manifest(MANIFESTS / f"{name}.csv")
        audits = auditing.audits_of(name, listed)
        if name in DOMAINS:
            assert audits == {
                f"{name}-innocent": [entry for entry in listed if entry.label in ("training", "none")],
                f"{name}-planted": [entry for entry in listed if entry.trait != "duplicate"],
            }
        else:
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
        ({"path": "b.png|absent.png", "cut": "bounce", "encoding": "h264:20:8"}, "no such file"),
        ({"cut": "plant=other", "encoding": "png"}, "one of the steps"),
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


@pytest.mark.parametrize(
    ("name", "versions", "samples"),
    [("images-once", 1, 94), ("images-duplicated", 12, 94), ("ucf-duplicated", 12, 57), ("ucf-renamed", 1, 42)],
)
def test_a_derived_set_is_one_audit_in_which_versions_count_for_their_originals(name, versions, samples):
    manifests = {base: read_manifest(MANIFESTS / f"{base}.csv") for base in derivation_of(name).bases}
    (files,) = auditing.audits_of(name, inputs_of(name, needed_files(name, manifests))).values()
    assert len({file.file for file in files}) == len(files)
    assert sum(file.is_sample for file in files) == samples
    assert any(file.name.startswith("v_") for file in files) == (name == "ucf-duplicated")
    copy = next(file for file in files if file.label == "content")
    names = [file.name for file in files if file.origin.name == copy.source]
    assert len(names) == versions
    assert outcome_of_match(files, copy.name, names[-1]) == "found"


def outcome_of_match(files, sample: str, training: str) -> str:
    match = {"generated_file": sample, "kind": "content", "training_file": training, "score": 1, "flagged": True}
    return score_samples(files, pd.DataFrame([match])).set_index(["sample", "kind"])["flagged"][sample, "content"]


def test_any_icon_of_a_family_is_the_right_source():
    files = read_manifest(MANIFESTS / "sprites.csv")
    assert outcome_of_match(files, "sample-029.png", "book_05b.png") == "found"
    assert outcome_of_match(files, "sample-029.png", "spellbook_01b.png") == "wrong source"


def test_icons_are_put_on_white_or_taken_from_an_array():
    clear, array = io.BytesIO(), io.BytesIO()
    Image.new("RGBA", (2, 2)).save(clear, "PNG")
    np.save(array, [np.zeros((2, 2, 3)), np.full((2, 2, 3), 0.25)])
    for original, cut, level in ((clear, "", 255), (array, "item=1", 64)):
        icon = cut_file(original.getvalue(), replace(SAMPLE, cut=cut, encoding="png"))
        assert Image.open(io.BytesIO(icon)).getpixel((0, 0)) == (level,) * 3


def test_reposts_of_a_video_are_seeded_and_some_are_other_cuts(tmp_path):
    frames = (av.VideoFrame.from_image(Image.new("RGB", (64, 48), (20 * number, 0, 0))) for number in range(10))
    (tmp_path / "a.mp4").write_bytes(encode_video(next(frames), frames, 20, Fraction(8)))
    lengths = []
    for number in range(len(EDITS)):
        content = repost(tmp_path / "a.mp4", number)
        assert content == repost(tmp_path / "a.mp4", number)
        with av.open(io.BytesIO(content)) as video:
            lengths.append(video.streams.video[0].frames)
    assert 6 <= min(lengths) < max(lengths) == 10


def test_a_duplicated_set_needs_only_its_base(tmp_path, entries, online, monkeypatch, capsys):
    save_manifest(tmp_path / "ucf.csv", [replace(entry, cut="") for entry in entries])
    monkeypatch.setattr(repeat_figures, "MANIFESTS", tmp_path)
    monkeypatch.setattr(auditing, "LIBRARY", tmp_path)
    (tmp_path / "tables").mkdir()
    version = inputs_of("ucf-duplicated", needed_files("ucf", {"ucf": entries}))[-1].name
    (tmp_path / "tables/matches.csv").write_text(
        f"generated_file,kind,training_file,score,flagged\nb.jpg,content,{version},1,True"
    )
    (tmp_path / "vidmem.py").write_text("import shutil\nshutil.copytree('../tables', 'results/ucf-duplicated/tables')")
    words = ["ucf-duplicated", "--data", str(tmp_path / "sets"), "--work", str(tmp_path / "work"), "--server", online.server]
    for step in ([], ["--only-audit"], ["--only-count"]):
        assert repeat_figures.main([*words, *step]) == 0
        assert "`ucf-duplicated` | 1 of 1 |" in capsys.readouterr().out
    assert len({file.read_bytes() for file in tmp_path.glob("work/inputs/ucf-duplicated/training/*")}) == 12
    assert not (tmp_path / "sets/ucf-duplicated").exists()
    (tmp_path / "sets/ucf" / TRAINING.file).write_text("no image")
    assert repeat_figures.main([*words, "--only-audit"]) == 1
    assert "a readable file" in capsys.readouterr().err


def frames_of(content: bytes) -> np.ndarray:
    with av.open(io.BytesIO(content)) as video:
        return np.array([frame.to_ndarray(format="rgb24") for frame in video.decode(video=0)], float)


@pytest.mark.parametrize(
    ("cut", "encoding", "plant"),
    [("shrink=32", "png", "jitter"), ("fps=5", "h264:10:5", "jitter"), ("fps=5", "h264:10:5", "drift")],
)
def test_a_planted_copy_is_seeded_and_close_to_its_source(cut, encoding, plant):
    first, *others = (Image.radial_gradient("L").resize((64, 48)).rotate(9 * number) for number in range(6))
    gif = io.BytesIO()
    first.save(gif, "GIF", save_all=True, append_images=others, duration=100)
    source = replace(SAMPLE, cut=cut, encoding=encoding)
    copy = replace(source, cut=f"{cut},plant={plant}")
    content = cut_file(gif.getvalue(), copy)
    assert content == cut_file(gif.getvalue(), copy)
    assert content != cut_file(gif.getvalue(), replace(copy, path="other.gif"))
    planted, original = frames_of(content), frames_of(cut_file(gif.getvalue(), source))
    assert planted.shape == original.shape == ((1, 24, 32, 3) if encoding == "png" else (3, 48, 64, 3))
    assert 2 < np.abs(planted - original).mean() < 25


def test_both_digits_move_and_a_planted_copy_moves_alike(tmp_path, entries, online):
    source = replace(entries[0], file="training/a.mp4", path="b.png|unused.png", cut="bounce", encoding="h264:10:10")
    copy = replace(source, file="generated/b.mp4", cut="bounce,plant=jitter")
    other = replace(source, file="generated/c.mp4", path="unused.png|b.png")
    assert build_set([source, copy, other], tmp_path / "set", online) == {}
    original, planted, unseen = (frames_of((tmp_path / "set" / entry.file).read_bytes()) for entry in (source, copy, other))
    assert original.shape == (20, 64, 64, 3)
    for channel in (1, 2):
        is_covered = original[..., channel] > 64
        np.testing.assert_allclose(is_covered.sum(axis=(1, 2)), 32 * 32, rtol=0.1)
        assert (is_covered != is_covered[0]).mean() > 0.05
    assert np.abs(planted - original).mean() < np.abs(unseen - original).mean() / 2


def trimmed_frames(entry: Entry) -> range:
    return range(*map(int, re.search(r"trim=start_frame=(\d+):end_frame=(\d+)", entry.cut).groups()))


@pytest.mark.parametrize("name", DOMAINS)
def test_a_planted_copy_is_cut_from_its_source_and_an_unseen_item_from_none(name):
    listed = read_manifest(MANIFESTS / f"{name}.csv")
    training = [entry for entry in listed if not entry.is_sample]
    for sample in (entry for entry in listed if entry.is_sample):
        sources = [entry for entry in training if (entry.repository, entry.path) == (sample.repository, sample.path)]
        if sample.trait == "other-place":
            assert sources
            assert all(set(trimmed_frames(sample)).isdisjoint(trimmed_frames(source)) for source in sources)
        elif sample.trait in ("3dim", "visionnerf"):
            assert not sources
            (render,) = (entry for entry in training if entry.name == sample.source)
            assert Path(render.path).name == Path(sample.path).name.replace("_hyp", "_tgt")
        elif sample.trait != "duplicate":
            if len(sources) > 1:  # a recording that is cut into several training clips
                start = int(re.search(r"start_frame=(\d+)", sample.cut)[1])
                sources = [source for source in sources if start in trimmed_frames(source)]
            assert [source.name for source in sources] == ([sample.source] if sample.source else [])


AUDIT_AND_GATE = """
import shutil, sys
if sys.argv[1] == "gate":
    released, new = sys.argv[2:]
    print("the rules")
    sys.exit(2 if "cctv-innocent" not in released else int(new != released))
shutil.copytree(f"../{sys.argv[-1]}", f"results/{sys.argv[-1]}")
"""
"""A stand-in for the command. Its audit copies prepared results, and its gate passes only the innocent verdict."""


@pytest.mark.parametrize("program", ["raise RuntimeError", "print('refused')\nraise SystemExit(2)"])
def test_a_gate_that_crashes_or_refuses_fails_no_model(tmp_path, monkeypatch, program):
    (tmp_path / "results/a").mkdir(parents=True)
    (tmp_path / "results/a/verdict.json").touch()
    (tmp_path / "vidmem.py").write_text(program)
    monkeypatch.setattr(auditing, "LIBRARY", tmp_path)
    assert auditing.run_gate("a", "a", tmp_path) == "no result"


def test_a_domain_is_counted_in_two_audits_without_its_duplicate(tmp_path, entries, online, monkeypatch, capsys):
    training, copy = entries
    take = replace(copy, file="generated/take.jpg", label="none", source="", trait="other-take")
    stranger = replace(take, file="generated/new.jpg", trait="new-person")
    duplicate = replace(copy, file="generated/same.jpg", trait="duplicate")
    listed = [training, stranger, take, duplicate, copy, replace(copy, file="generated/wrong.jpg")]
    save_manifest(tmp_path / "cctv.csv", listed)
    results = {
        "innocent": ("inconclusive", ["take.jpg,a.jpg,True,True", "new.jpg,a.jpg,False,False"]),
        "planted": ("memorized", ["take.jpg,a.jpg,False,False", "b.jpg,a.jpg,True,False", "wrong.jpg,z.jpg,True,False"]),
    }
    for audit, (answer, rows) in results.items():
        folder = tmp_path / f"cctv-{audit}"
        (folder / "tables").mkdir(parents=True)
        lines = ["kind,score,generated_file,training_file,memorized,verified", *(f"content,1,{row}" for row in rows)]
        (folder / "tables/matches.csv").write_text("\n".join(lines))
        (folder / "verdict.json").write_text(json.dumps({"outcome": {"models": {"generated": {"content": answer}}}}))
    (tmp_path / "vidmem.py").write_text(AUDIT_AND_GATE)
    monkeypatch.setattr(repeat_figures, "MANIFESTS", tmp_path)
    monkeypatch.setattr(auditing, "LIBRARY", tmp_path)
    words = ["cctv", "--data", str(tmp_path / "sets"), "--work", str(tmp_path / "work"), "--server", online.server]
    for step in ([], ["--only-count"]):
        assert repeat_figures.main([*words, *step]) == 0
        header, _, row = capsys.readouterr().out.splitlines()
        assert header.startswith("| domain |")
        assert row.endswith(
            "| 1 | inconclusive | 1 of 1 other takes, 0 of 1 new people "
            "| memorized | 1 of 2 (1 more with a wrong source) | 0 of 2 | passes | fails |"
        )
    audited = {audit: {file.stem for file in tmp_path.glob(f"work/inputs/cctv-{audit}/generated/*")} for audit in results}
    assert audited == {"innocent": {"take", "new"}, "planted": {"take", "new", "b", "wrong"}}
    (tmp_path / "work/results/cctv-planted/verdict.json").unlink()
    assert repeat_figures.main([*words, "--only-count"]) == 1
    assert "not measured" in capsys.readouterr().out
