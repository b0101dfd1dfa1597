"""Metrics from outside the library, through the public API alone: a copy of COFS, and the examples of extend.md."""

import json
import os
import re
import runpy
import shlex
import subprocess
import sys
import tomllib
from functools import partial
from types import ModuleType

import pandas as pd
import pytest

import vidmem
from long_videos import EDITS, seconds, write
from plugin_packages import write_plugin
from rough_flow import rough_flow
from vidmem._audit.decide.recall import Recall
from vidmem._report.answer_words import AMONG_FEW
from vidmem.extend import register_metric, unregister
from workflow_helpers import ROOT

FAST = "sscd-128"
LIBRARY = ROOT / "workflow_scripts/vidmem"


def examples(language):
    return re.findall(rf"^```{language}\n(.*?)```", (ROOT / "docs/how-to/extend.md").read_text(), re.M | re.S)


@pytest.fixture
def folder(weights, tmp_path, monkeypatch):
    """Six training videos whose subjects move alike, a copy, a mirrored copy, and an unrelated sample."""
    (tmp_path / "results").mkdir()
    (tmp_path / "results/weights").symlink_to(weights)
    shots = {"ant": ("one", 0), "bee": ("one", 3), "cat": ("one", 6), "dog": ("two", 0), "elk": ("two", 3), "fox": ("other", 0)}
    for name, (film, start) in shots.items():
        write(tmp_path / f"clips/{name}.mp4", seconds(film, start, start + 2))
    write(tmp_path / "samples/copy.mp4", seconds("one", 3, 5))
    write(tmp_path / "samples/mirrored.mp4", EDITS["mirrored"](seconds("two", 0, 2)))
    write(tmp_path / "samples/new.mp4", seconds("other", 6, 8))
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.fixture
def twin(tmp_path):
    """The source of COFS outside the package, under other names, and with every import taken from vidmem.extend."""
    source = (LIBRARY / "_metrics/cofs.py").read_text()
    source = re.sub(r"from \.\S* import", "from vidmem.extend import", source)
    source = source.replace("cofs", "twin").replace("COFS", "TWIN").replace("compensated", "steadied")
    (tmp_path / "twin.py").write_text(source)
    record = runpy.run_path(str(tmp_path / "twin.py"))["TWIN"]
    register_metric(record)
    yield
    unregister(record)


@pytest.mark.slow
def test_a_copy_of_cofs_gives_the_same_scores_thresholds_and_findings(folder, twin):
    options = {"descriptor": FAST, "progress": False, "cache": folder / "cache"}
    original = vidmem.scan("clips", "samples", **options)
    copied = vidmem.scan("clips", "samples", motion_metric="twin", **options)

    assert not original.matches.query("kind == 'motion' and flagged").empty
    pd.testing.assert_frame_equal(copied.matches.replace("twin", "cofs"), original.matches, check_exact=True)
    findings = [pd.read_parquet(result.path / "work/findings.parquet").replace("twin", "cofs") for result in (copied, original)]
    pd.testing.assert_frame_equal(*findings, check_exact=True)

    thresholds = [json.loads((result.path / "work/thresholds.json").read_text())["training"] for result in (copied, original)]
    assert thresholds[0]["twin"] == thresholds[1]["cofs"]
    assert "raised" in thresholds[0]["twin"]
    answers = [result.verdict["models"]["generated"]["motion"] for result in (copied, original)]
    assert [answer["definition"].pop("metric") for answer in answers] == ["twin", "cofs"]
    if not Recall.stated_in(answers[1]).is_low:  # our benchmark vouches for no plugin, nor after a failed self-test
        answers[0]["text"] += f" {AMONG_FEW}"
        answers[0]["recall"]["text"] += f" {AMONG_FEW}"
    assert answers[0] == answers[1]


def test_only_the_registry_imports_cofs():
    files = [*LIBRARY.parent.rglob("*.py"), *ROOT.glob("rules/**/*.smk")]
    importing = [file for file in files if re.search(r"^ *(from|import) .*\bcofs\b", file.read_text(), re.M | re.I)]
    assert importing == [LIBRARY / "_metrics/registry.py"]


@pytest.mark.parametrize("name", ["nothing", "gsscd"])
def test_a_scan_names_the_metrics_that_it_takes(name):
    with pytest.raises(vidmem.VidmemError, match="(?s)one of ofs_k, wofs_k, cofs.*motion_metric"):
        vidmem.scan([], [], motion_metric=name)


def python(folder, *words):
    """Output of a Python that has the library and the packages in <folder>/site."""
    environment = os.environ | {"PYTHONPATH": os.pathsep.join([str(LIBRARY.parent), str(folder / "site")])}
    ended = subprocess.run([sys.executable, *words], cwd=folder, env=environment, capture_output=True, text=True)
    assert ended.returncode == 0, ended.stdout[-2000:] + ended.stderr[-3000:]
    return ended.stdout + ended.stderr


@rough_flow()
def test_the_first_example_finds_its_copy(monkeypatch, capsys):
    """Its copy is exact, so any network and any flow give it the same scores."""
    module, program, *_ = examples("python")
    metrics = ModuleType("my_metrics")
    exec(module, vars(metrics))
    monkeypatch.setitem(sys.modules, "my_metrics", metrics)
    monkeypatch.setattr(vidmem, "scan", partial(vidmem.scan, descriptor=FAST))
    try:
        exec(program, {})
    finally:
        unregister(metrics.MEAN)
        unregister(metrics.SPEED)
    rows = re.findall(r"(content|motion) +training-1.npy +([\d.]+)", capsys.readouterr().out)
    assert {kind: float(score) for kind, score in rows} == pytest.approx({"content": 1, "motion": 1}, abs=1e-3)


@pytest.mark.slow
def test_an_audit_uses_the_installed_plugin_and_follows_its_edits(folder):
    code = examples("python")[0]
    entry_points = tomllib.loads(examples("toml")[0])["project"]["entry-points"]
    command = ["-m", *shlex.split(examples("bash")[0].splitlines()[1]), f"descriptors={{preset: {FAST}}}", "--cores", "2"]

    def scores_of_copy():
        matches = vidmem.load_results("results/samples").matches
        return matches.query("generated_file == 'copy.mp4'").groupby("kind")["score"].max().to_dict()

    def dates_of_features():
        data = folder / "results/samples/work/data"
        files = [*data.glob("corpus-*/*.npy"), *data.glob("generated-*/*.npy")]
        return {file: file.stat().st_mtime_ns for file in files}

    write_plugin(folder / "site", "my_metrics", code, entry_points)
    python(folder, *command)
    assert scores_of_copy() == pytest.approx({"content": 1, "motion": 1}, abs=1e-3)
    dates = dates_of_features()

    halved = code.replace("return vectors /", "return 0.5 * vectors /")
    write_plugin(folder / "site", "my_metrics", halved, entry_points)
    python(folder, *command)
    assert scores_of_copy() == pytest.approx({"content": 0.25, "motion": 0.25}, abs=1e-3)
    assert dates_of_features() == dates != {}
