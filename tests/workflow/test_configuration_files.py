"""Files of a configuration that says a thing twice: nothing is planned, whatever was asked for."""

import json
import subprocess
import sys

import pytest

from workflow_helpers import SMOKE


@pytest.mark.parametrize(
    ("file", "text", "arguments", "told"),
    [
        ("more.yaml", "shards: 1\nseed: 0\nshards: 2\n", ("-n", *SMOKE, "more.yaml"), "shards in lines 1 and 3"),
        ("more.json", '{"run": "a",\n "run": "b"}', ("estimate", *SMOKE, "more.json"), "run in lines 1 and 2"),
        ("config.yaml", "\nmotion:\n  k: 2\n  k: 3\n", ("preflight",), "motion.k in lines 3 and 4"),
        ("profiles/default/profile.yaml", "retries: 1\nretries: 2\n", ("-n", *SMOKE), "retries in lines 1 and 2"),
    ],
)
def test_a_key_that_stands_twice_stops_before_any_plan(project, run, file, text, arguments, told):
    folder = project()
    (folder / file).write_text(text)
    result = run(folder, "--cores", "1", *arguments, check=False)
    assert result.returncode != 0
    assert "The configuration does not hold.\nExpected each key once" in result.text
    assert f"Got {told}\n" in result.text
    assert f"/{file}" in result.text or f"Where: {file}" in result.text
    assert "Building DAG" not in result.text


def test_a_tab_is_named_with_its_file_and_line(project):
    """Snakemake itself reads the file before the workflow, and says neither."""
    folder = project()
    (folder / "more.yaml").write_text("run: a\ncorpora:\n\tb: 1\n")
    command = [sys.executable, "-m", "snakemake", "-n", "--cores", "1", "--configfile", "more.yaml"]
    ended = subprocess.run(command, cwd=folder, capture_output=True, text=True)
    assert ended.returncode != 0
    assert "Got a tab\nWhere: more.yaml, line 3\n" in ended.stderr


def test_the_same_key_in_two_files_is_an_override(project, run):
    folder = project()
    (folder / "more.json").write_text(json.dumps({"run": "other"}))
    text = run(folder, "-n", "--cores", "1", "--quiet", "host", *SMOKE, "more.json").text
    assert "results/other/verdict.json" in text


def test_the_default_audit_works_in_another_folder(project, run, tmp_path):
    """From the checkout and from elsewhere; the paths of config.yaml hold from the folder that it lies in."""
    folder, record = project(), "results/default/work/models/pixels.json"
    for start, words in ((folder, ()), (tmp_path, ("--snakefile", f"{folder}/Snakefile"))):
        other = tmp_path / f"of-{start.name}"
        run(start, *words, "--directory", str(other), "--cores", "1", "--", record)
        assert (other / json.loads((other / record).read_text())["path"]).samefile(
            folder / "reference_models/unconditional-image"
        )


def test_all_mistakes_in_lists_are_told_before_the_first_job(project, run):
    folder = project()
    (folder / "clips.csv").write_text("path,copies,split\na.mp4,many,member\nb.mp4,1,train\n")
    (folder / "made.csv").write_text("path,seed\na.mp4,none of them\n")
    source = {"name": "c", "kind": "list", "path": "clips.csv"}
    models = {"made": {"kind": "files", "corpus": "mine", "path": "made.csv"}}
    config = {"run": "wrong", "corpora": {"mine": {"frames": 8, "sources": [source]}}, "models": models}
    (folder / "wrong.json").write_text(json.dumps(config))
    ended = run(folder, "--cores", "1", "--configfile", "wrong.json", check=False)
    assert ended.returncode != 0
    assert all(word in ended.text for word in ("line 2: 'many'", "line 3: 'train'", "'none of them'")), ended.text[-2000:]
    assert not list((folder / "results/wrong").rglob("*.parquet"))
