"""Without a configuration, the command runs the example that `snakemake` would run in the same folder."""

import json
from pathlib import Path

import pytest

from command_calls import snakemake_call
from vidmem._cli import command
from vidmem.errors import VidmemError

MODEL = "reference_models/text-to-video"


@pytest.fixture
def clone(tmp_path, monkeypatch):
    """The working folder, which is a clone."""
    for name in ("config.yaml", "Snakefile", "workflow_scripts/vidmem/__init__.py"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text("")
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.fixture
def installed(clone, monkeypatch):
    """The workflow of a package that is installed inside the clone, as the README does it."""
    folder = Path(".venv/site-packages/vidmem/workflow")
    folder.mkdir(parents=True)
    (folder / "config.yaml").write_text("run: default")
    monkeypatch.setattr(command, "workflow_folder", lambda: clone / folder)
    return folder


def store_run(model, root="results/default"):
    Path(root, "work/models").mkdir(parents=True)
    Path(root, "work/models/reference-text.json").write_text(json.dumps({"path": str(model)}))
    Path(root, "verdict.json").write_text("{}")


def configuration_of(*words):
    call = snakemake_call(words)
    return Path(call[call.index("--configfile") + 1])


def test_a_new_run_in_a_clone_reads_the_file_that_snakemake_reads(installed):
    assert configuration_of() == Path("config.yaml")


@pytest.mark.parametrize("words", [(), ("tables",), ("literature",)])
@pytest.mark.parametrize("is_of_package", [False, True])
def test_a_stored_run_keeps_the_copy_that_has_its_models(installed, words, is_of_package):
    home = installed if is_of_package else Path()
    store_run(home / MODEL)
    assert configuration_of(*words) == home / "config.yaml"


@pytest.mark.parametrize(
    ("options", "root", "clone_from_there"),
    [(("--config", "run=second"), "results/second", "."), (("--directory", "out"), "out/results/default", "..")],
)
def test_only_the_run_that_the_options_name_decides(installed, options, root, clone_from_there):
    store_run(clone_from_there / installed / MODEL, root)
    assert configuration_of(*options) == installed / "config.yaml"
    assert configuration_of() == Path("config.yaml")


def test_a_configuration_that_names_another_run_is_not_that_of_the_finished_example(installed):
    store_run(MODEL)
    Path("config.yaml").write_text("run: mine")
    with pytest.raises(VidmemError, match="none that is finished"):
        configuration_of("literature")


def test_the_configuration_of_another_workflow_is_not_taken_for_the_example(clone, installed):
    (clone / "workflow_scripts").rename(clone / "scripts")
    assert configuration_of() == installed / "config.yaml"
