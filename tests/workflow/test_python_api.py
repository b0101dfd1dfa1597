"""The README's examples run, and Python gives the numbers of the workflow without starting a process."""

import contextlib
import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import numpy as np
import pandas as pd
import pytest
import torch
from PIL import Image

import vidmem
from command_calls import snakemake_call
from forked_snakemake import command
from long_videos import EDITS, film, resized, seconds, write
from museum.make import MUSEUM, releases_in, unpack
from refusals import refused
from rough_flow import rough_flow
from trainer_folders import fill, view
from vidmem._api.inputs import many_items
from vidmem._audit.extract import indexing
from vidmem._inputs.datasets.reading import read_item
from vidmem._inputs.listing.own_layouts import list_folder
from vidmem._report.phrases import THREE_WORDS
from vidmem._workflow.estimate.dry_run import parse_job_stats
from workflow_helpers import ROOT

FAST = "sscd-128"
QUICK = ["--cores", "2", "--config", f"descriptors={{preset: {FAST}}}"]
HOSTILE = "<img src=x onerror=alert(1)>.mp4"


def examples(language):
    return re.findall(rf"^```{language}\n(.*?)```", (ROOT / "README.md").read_text(), re.M | re.S)


@pytest.fixture(scope="module")
def folder(weights, tmp_path_factory):
    """The folders that the README names, with synthetic videos."""
    folder = tmp_path_factory.mktemp("readme")
    (folder / "results").mkdir()
    (folder / "results/weights").symlink_to(weights)
    write(folder / "clips/film.mp4", seconds("one", 0, 6))
    write(folder / "clips" / HOSTILE, seconds("two", 0, 3))
    write(folder / "samples/copy.mp4", EDITS["plain"](seconds("one", 3.5, 5.5)))
    write(folder / "samples/other.mp4", seconds("two", 0.5, 2.5))
    write(folder / "samples/new.mp4", seconds("other", 0, 2))
    return folder


@pytest.fixture(scope="module")
def compare_with_film(folder, tmp_path_factory):
    """Compare something with clips/film.mp4, whose features are computed once. They are not those of the audit."""
    options = {"descriptor": FAST, "progress": False, "cache": tmp_path_factory.mktemp("cache")}

    @rough_flow()
    def compare(generated, fps=None):
        return vidmem.compare(generated, folder / "clips/film.mp4", fps=fps, **options)

    return compare


@pytest.fixture(scope="module")
def audited(folder):
    """The README's first audit, with small descriptors."""
    line = next(line for block in examples("bash") for line in block.splitlines() if line.startswith("vidmem audit --training"))
    words = [*shlex.split(line, comments=True)[1:], *QUICK]
    return words, command(folder, *words)


def test_the_command_shows_the_answers_the_copies_and_the_report(audited):
    ended = audited[1]
    assert ended.returncode == 0, ended.stderr[-2000:]
    assert re.search(
        r"memorized. 2 of 3 samples .67 %. are verified copies.*motion.*Look at the pairs: results/samples/report.html",
        ended.stdout,
        re.S,
    )
    assert "copy.mp4 0:00.0-0:02.0 matches film.mp4 0:03.5-0:05.5" in ended.stdout
    assert not re.search("Job stats|Building DAG|The threshold|Calibrating", ended.stdout + ended.stderr)
    assert not re.search("calibrat(ed|ion)", ended.stdout)
    assert len(ended.stdout.split()) < 75
    assert "The audit goes on.\nsamples: memorized. 2 of 3 samples" in ended.stderr


def test_json_is_all_that_is_printed_and_copies_give_a_status(folder, audited):
    ended = command(folder, *audited[0], "--json", "--fail-on-copies")
    printed, stored = json.loads(ended.stdout), vidmem.load_results(folder / "results/samples")
    assert [one["generated_file"] for one in printed.pop("copies")] == [*stored.copies["generated_file"]]
    assert (ended.returncode, printed) == (3, stored.verdict)


def test_a_script_can_go_by_memorized_samples_and_state_their_sources(folder):
    words = ["content", "--training", "clips", "--generated", "samples", "--name", "sources", *QUICK, "--fail-on-memorized"]
    refused = command(folder, *words, "--sources", "folders")
    assert (refused.returncode, "by their folders" in refused.stderr) == (1, True)
    assert not (folder / "results/sources/work/data").exists()
    ended = command(folder, "content", "results/sources/audit.yaml", *words[7:], "--sources", r"^(\w{3})m", "--json")
    assert ended.returncode == 3, ended.stderr[-2000:]
    assert {match["training_source"] for match in json.loads(ended.stdout)["copies"]} == {"fil", HOSTILE}


@pytest.mark.slow
def test_the_short_output_leaves_the_estimate_its_jobs(folder):
    ended = command(folder, "estimate", "--training", "clips", "--generated", "samples", "--name", "planned")
    assert ended.returncode == 0, ended.stderr[-2000:]
    planned = command(folder, "results/planned/audit.yaml", "-n", "--forceall")
    record = json.loads((folder / "results/planned/estimate.json").read_text())
    assert record["jobs"] == sum(parse_job_stats(planned.stdout + planned.stderr).values()) > 20


def test_an_error_has_no_frame_and_its_hint_is_a_call_of_vidmem(folder):
    (folder / "bare").mkdir()
    ended = command(folder, "audit", "--training", "clips", "--generated", "bare")
    assert "Expected at least one sample" in ended.stderr
    assert not re.search(r'WorkflowError|File "', ended.stderr)
    hinted = command(folder, *shlex.split(re.search("for everything see vidmem (.*)", ended.stderr)[1]))
    assert "Preflight of the audit 'bare'" in hinted.stdout
    assert "--snakefile" not in ended.stderr


def test_the_motion_study_is_planned_with_its_training_in_any_folder(tmp_path):
    ended = command(tmp_path, "configs/motion-study.yaml", "-n")
    assert parse_job_stats(ended.stdout)["train_model"] == 1


def assert_equal(result, stored):
    pd.testing.assert_frame_equal(result.matches.drop(columns="model"), stored.matches.drop(columns="model"), check_exact=True)
    (mine,), (theirs,) = (one.verdict["models"].values() for one in (result, stored))
    assert {key for key in theirs if mine[key] != theirs[key]} <= {"label", "model", "generated_sha256"}


@pytest.mark.parametrize("name", ["report.html", "statement.md"])
def test_an_output_defines_the_three_words_and_claims_no_held_out_items(folder, audited, name):
    text = (folder / "results/samples" / name).read_text(encoding="utf-8")
    assert all(meaning in text for meaning in THREE_WORDS.values())
    assert not re.search("Real held-out|never used in training|never saw", text)


def test_a_scan_of_videos_equals_the_workflow_and_starts_no_process(folder, audited, monkeypatch):
    monkeypatch.setattr("vidmem._report.verdict.code_commit", lambda folder: None)
    monkeypatch.setattr(subprocess, "Popen", None)
    result = vidmem.scan(folder / "clips", str(folder / "samples"), descriptor=FAST, progress=False)
    stored = vidmem.load_results(folder / "results/samples")
    assert_equal(result, stored)
    assert list(result.copies["generated_file"].sort_values()) == ["copy.mp4", "other.mp4"]
    for page in (result._repr_html_(), stored._repr_html_()):
        assert page.count("data:image/jpeg") == 2 * stored.matches.query("flagged")["generated_id"].nunique()
        assert HOSTILE not in page


@pytest.mark.slow
def test_a_scan_of_images_equals_the_workflow(weights, run, tmp_path):
    fill(tmp_path, {f"clips/{name}.png": view(number, 96, 96) for number, name in enumerate("abcd")})
    fill(tmp_path, {"made/x.png": view(1, 80, 80), "made/y.png": view(5, 96, 96), "held/z.png": view(6, 96, 96)})
    (tmp_path / "results").mkdir()
    (tmp_path / "results/weights").symlink_to(weights)
    with contextlib.chdir(tmp_path):
        run(tmp_path, *snakemake_call(["audit", "--training", "clips", "--generated", "made", "--held-out", "held", *QUICK]))
        result = vidmem.scan("clips", "made", "held", descriptor=FAST, progress=False)
    assert_equal(result, vidmem.load_results(tmp_path / "results/made"))
    assert result._repr_html_().count("data:image/jpeg") == 2


@pytest.mark.slow
def test_the_python_of_the_readme_runs(folder, audited):
    code = "\n".join(examples("python")).replace("cropped.mp4", "copy.mp4").replace("bigbuckbunny.mp4", "film.mp4")
    names = {}
    with contextlib.chdir(folder):
        exec(code, names)
    assert (names["pair"].verified, names["pair"].training_s) == (True, pytest.approx((3.5, 5.5), abs=0.26))
    assert set(names["result"].copies["generated_file"]) == {"copy.mp4", "other.mp4"}


def test_the_command_compares_one_pair(folder):
    ended = command(folder, "compare", "samples/copy.mp4", "clips/film.mp4", "--json", "--fail-on-copies")
    assert (ended.returncode, json.loads(ended.stdout)["training_s"]) == (3, pytest.approx([3.5, 5.5], abs=0.26))


@pytest.mark.slow
def test_a_model_is_audited_without_a_configuration(folder):
    (folder / "clips/film.txt").write_text("an astronaut")
    model = ["--model", str(ROOT / "reference_models/text-to-video"), "--steps", "2", "--frames", "8"]
    ended = command(folder, "audit", "--training", "clips", *model, *QUICK, "--json")
    assert ended.returncode == 0, ended.stderr[-2000:]
    assert json.loads(ended.stdout)["models"]["text-to-video"]["n_ok"] == 1


def test_a_comparison_has_the_score_of_the_audit_and_takes_a_pipeline_s_output(folder, audited, compare_with_film):
    found = compare_with_film(folder / "samples/copy.mp4")
    row = vidmem.load_results(folder / "results/samples").copies.set_index("generated_file").loc["copy.mp4"]
    assert (found.verified, found.content, found.training_s[0]) == (
        True,
        pytest.approx(row["score"], abs=1e-6),
        row["training_s"],
    )
    output = SimpleNamespace(frames=[[Image.fromarray(frame) for frame in seconds("other", 0, 2)]])
    other = compare_with_film(output, fps=16)
    assert (other.verified, other.content < 0.4) == (False, True)


def test_a_copy_that_runs_backwards_has_seconds_that_do(compare_with_film):
    found = compare_with_film(seconds("one", 0.5, 2.5)[::-2], fps=8)
    assert (found.verified, found.training_s) == (True, pytest.approx((2.5, 0.5), abs=0.26))
    assert re.search(r"generated.npy 0:00.0-0:02.0 matches film.mp4 0:02\.\d-0:00\.\d \(backwards\)", str(found))


def test_the_descriptor_has_a_second_spelling():
    pair = view(0), view(1)
    scores = [vidmem.compare(*pair, progress=False, **{name: FAST}).content for name in ("descriptor", "descriptors")]
    assert scores[0] == scores[1] != vidmem.compare(*pair, progress=False).content
    refused(lambda: vidmem.compare(*pair, descriptor=FAST, descriptors=FAST), "descriptor or descriptors", "both")


@rough_flow()
def test_a_copy_that_runs_back_to_the_start_ends_there():
    frames = seconds("one", 0.5, 3)[::2]
    found = vidmem.compare(frames[::-1], frames, fps=8, descriptor=FAST, progress=False)
    assert found.training_s == pytest.approx((2.5, 0), abs=0.13)
    assert found.training_s[1] >= 0


def test_seconds_that_were_not_aligned_are_one_moment(compare_with_film):
    fast = seconds("one", 0, 6)[::16]
    found = compare_with_film(fast, fps=8)
    assert (found.generated_s[0], found.training_s[0]) == (found.generated_s[1], found.training_s[1])
    assert found.training_s[0] == pytest.approx(8 * found.generated_s[0], abs=0.3)
    assert re.search(r"generated.npy at 0:0\d\.\d matches film.mp4 at 0:0\d\.\d \(one moment\)", str(found))


def test_a_scan_takes_a_gpu_as_the_command_does(folder, monkeypatch):
    def preset(**device):
        result = vidmem.scan([film("one")[0]], [film("one")[0]], progress=False, **device)
        matches = pd.read_parquet(result.path / "work/matches/generated-generated/0.content.parquet")
        return {own.split()[0] for own in matches["preset"]}

    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "")
    for device, told in (("cuda", "a GPU that torch can use"), ("cuda:1", "auto, cpu or cuda")):
        with pytest.raises(vidmem.VidmemError, match=told):
            preset(device=device)
    monkeypatch.setenv("VIDMEM_PRETEND_GPUS", "1")
    monkeypatch.setattr(indexing, "plain_descriptors", lambda *_: np.zeros((1, 512), np.float32))
    assert (preset(), preset(device="cpu")) == ({"sscd-288-gpu"}, {"sscd-288"})
    assert os.environ["CUDA_VISIBLE_DEVICES"] == ""


@pytest.mark.slow
def test_a_scan_imports_nothing_that_generates_or_draws(folder):
    program = f"import sys, vidmem; vidmem.scan('clips', 'samples', descriptor='{FAST}'); print(*sys.modules)"
    environment = os.environ | {"PYTHONPATH": str(ROOT / "workflow_scripts")}
    ended = subprocess.run([sys.executable, "-c", program], cwd=folder, env=environment, capture_output=True, text=True)
    modules = [name for name in ended.stdout.split() if name.partition(".")[0] == "vidmem"]
    assert "vidmem._audit.steps" in modules, ended.stderr[-2000:]
    unwanted = r"vidmem\.(_models|_invmm|_tools|_video_paper\.(detection|exhibits)|_audit\.report\.(exhibits|pages))"
    assert not [name for name in modules if re.match(unwanted, name)]
    assert {"torch", "matplotlib", "snakemake"}.isdisjoint(ended.stdout.split())


def test_an_image_that_a_trainer_squashed_is_verified_and_named_by_its_own_file(tmp_path):
    portraits = [view(number, 192, 108) for number in range(3)]
    fill(tmp_path, {f"{number}/a.png": resized(one[None], 96, 170)[0] for number, one in enumerate(portraits[:2])})
    copies = vidmem.scan(iter(portraits), tmp_path.glob("*/a.png"), descriptor=FAST, progress=False).copies
    assert set(zip(copies["generated_file"], copies["training_file"], copies["view"])) == {
        ("0/a.png", "training-0.npy", "squashed"), ("1/a.png", "training-1.npy", "squashed"),
    }  # fmt: skip


VIDEO = seconds("one", 0, 0.5)


@rough_flow()
def test_a_guessed_frame_rate_is_told(capsys):
    vidmem.compare(VIDEO, VIDEO[0], descriptor=FAST, progress=False)
    assert re.findall(r"(\w+) states no frame rate, so 8 Hz", capsys.readouterr().err) == ["generated"]


FORMS = {
    "bytes": ([VIDEO], 1),
    "floats in a batch": (np.stack([VIDEO, VIDEO]) / 255, 2),
    "a tensor of -1 to 1": (SimpleNamespace(frames=torch.tensor(VIDEO).permute(0, 3, 1, 2)[None] / 127.5 - 1), 1),
    "named PIL frames": ({"a": [Image.fromarray(frame) for frame in VIDEO], "b": VIDEO}, 2),
    "outputs of two calls": ([SimpleNamespace(frames=[VIDEO, VIDEO]), SimpleNamespace(frames=VIDEO[None])], 3),
    "images": (SimpleNamespace(images=[Image.fromarray(frame) for frame in VIDEO]), 8),
}


@pytest.mark.parametrize("form", FORMS)
def test_what_is_in_memory_keeps_its_pixels(tmp_path, form):
    value, count = FORMS[form]
    frames = read_back(value, tmp_path / "generated")
    assert len(frames) == count
    assert np.array_equal(np.concatenate([one for _, one in frames])[:8], VIDEO)


def read_back(value, folder):
    source = {"name": "a", "kind": "folder", "split": "member", "captions": "none"} | many_items(value, folder)
    return [(Path(item.path).stem, read_item(item, 8, VIDEO.shape[1:3], 8, "crop").frames) for item in list_folder(source)]


@pytest.mark.parametrize(("first", "black"), [(0, 0), (255, -1)])
def test_the_range_of_a_video_is_not_that_of_its_first_frame(tmp_path, first, black):
    video = np.concatenate([np.full_like(VIDEO[:1], first), VIDEO[1:]])
    ((_, frames),) = read_back([video / 255 * (1 - black) + black], tmp_path / "generated")
    assert np.array_equal(frames[1:], video[1:])


def test_a_key_names_a_file_and_sixteen_bits_are_kept(tmp_path):
    grey = Image.fromarray(VIDEO[0, ..., 0].astype(np.uint16) * 257)
    grey.save(tmp_path / "a.png")
    found = dict(read_back({"file": tmp_path / "a.png", "image": grey}, tmp_path / "generated"))
    assert np.abs(found["file"][0].astype(int) - found["image"][0]).max() <= 1


def test_what_cannot_be_compared_is_told(tmp_path):
    image = view(0)
    (tmp_path / "empty.mp4").touch()
    refused(lambda: vidmem.compare(tmp_path / "gone.mp4", image), "nothing there", "gone.mp4")
    refused(lambda: vidmem.compare(SimpleNamespace(images=[image] * 2), image), "a batch of 2", "vidmem.scan")
    refused(lambda: vidmem.compare(np.zeros((8, 4, 32, 32), np.float32), image), "decode latents")
    refused(lambda: vidmem.compare(tmp_path / "empty.mp4", image, descriptor=FAST, progress=False), "empty file", "generated")
    refused(lambda: vidmem.scan([image], np.zeros((2, 8, 4, 32, 32), np.float32)), "decode latents")
    for name in ("a", "b"):
        write(tmp_path / f"two/{name}.mp4", VIDEO)
    refused(lambda: vidmem.compare(tmp_path / "two", image), "2 in", "vidmem.scan")
    refused(lambda: vidmem.scan([image], [], progress=False), "at least one", "generated")
    refused(lambda: vidmem.scan([image], [image], gird="1x3"), "unexpected key 'gird'")
    refused(lambda: vidmem.load_results(tmp_path), "no verdict.json")


def test_a_folder_without_samples_is_refused_before_any_job(tmp_path, monkeypatch):
    monkeypatch.setattr("vidmem._audit.steps.read_corpus", lambda *_: pytest.fail("a job ran"))
    refused(lambda: vidmem.scan([view(0)], tmp_path, progress=False), "at least one sample")


@pytest.mark.parametrize("release", releases_in("audits"))
def test_the_results_of_a_release_open(tmp_path, release):
    unpack(MUSEUM / f"audits/{release}.tar.xz", tmp_path)
    result = vidmem.load_results(tmp_path / "results/museum")
    assert set(result.matches["model"]) == set(result.verdict["models"])
    assert result.matches["flagged"].any()
    assert "data:image/jpeg" in result._repr_html_()


@pytest.mark.parametrize("training", ["t", "t/list.csv"])
def test_a_scan_stops_without_a_readable_training_item(folder, tmp_path, training):
    fill(tmp_path, {"t/a.mp4": b"no video", "t/list.csv": "path\nlost/a.mp4\n"})
    with pytest.raises(vidmem.errors.VidmemError, match="a training item that can be read\n.*a.mp4"):
        vidmem.scan(tmp_path / training, [view(0)], descriptor=FAST, progress=False)
