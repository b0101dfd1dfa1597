"""What Windows and macOS do otherwise, imitated here. `.ci/audits.py light` runs on the systems themselves."""

import importlib.util
import ntpath
import os
import resource
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from refusals import refused
from vidmem._base import store
from vidmem._base.logs import allow_open_files
from vidmem._base.machine import file_locks, installed, system
from vidmem._base.machine.devices import claim_device
from vidmem._tools.split.copying import make_link


@pytest.fixture
def without_links(monkeypatch):
    def refuse(*_, **__):
        raise OSError(22, "A required privilege is not held by the client")

    monkeypatch.setattr(Path, "symlink_to", refuse)
    monkeypatch.setattr(os, "link", refuse)


def test_a_path_on_another_drive_is_absolute(monkeypatch):
    monkeypatch.setattr(system, "os", SimpleNamespace(path=ntpath, sep="\\"))
    assert system.relative(r"C:\my work\clips", r"C:\my work\results\a") == "../../clips"
    assert system.relative(r"D:\my clips", r"C:\my work") == "D:/my clips"


def test_without_links_a_folder_is_copied_but_a_split_says_so(tmp_path, without_links):
    (tmp_path / "clips/inner").mkdir(parents=True)
    (tmp_path / "clips/inner/a.txt").write_text("a")
    system.stand_in(tmp_path / "clips", tmp_path / "same")
    assert (tmp_path / "same/inner/a.txt").read_text() == "a"
    refused(lambda: make_link(tmp_path / "b.txt", tmp_path / "clips/inner/a.txt"), "links are allowed", "--copy")


def test_on_windows_a_file_is_closed_before_it_is_replaced_and_a_scanner_is_waited_for(tmp_path, monkeypatch):
    for module in (store, file_locks):
        monkeypatch.setattr(module, "WINDOWS", True)
    replace, closed = os.replace, []

    def busy_once(*paths):
        closed.append(file.closed)
        if len(closed) == 1:
            raise PermissionError
        replace(*paths)

    monkeypatch.setattr(os, "replace", busy_once)
    with store.writing(tmp_path / "a") as file:
        file.write(b"whole")
    assert (closed, (tmp_path / "a").read_bytes()) == ([True, True], b"whole")


def test_macos_gets_the_most_open_files_that_it_accepts(monkeypatch):
    accepted = []

    def set_limit(_, limits):
        if not 0 < limits[0] <= 24576:
            raise ValueError("current limit exceeds maximum limit")
        accepted.append(limits[0])

    monkeypatch.setattr(resource, "getrlimit", lambda _: (256, resource.RLIM_INFINITY))
    monkeypatch.setattr(resource, "setrlimit", set_limit)
    allow_open_files()
    assert accepted == [24576]


def test_the_python_calls_import_without_the_modules_of_unix(root):
    hidden = "import sys; sys.modules.update(fcntl=None, resource=None, torch=None)"
    code = f"{hidden}; import vidmem; vidmem.load_results, vidmem.scan, vidmem.split"
    subprocess.run([sys.executable, "-c", code], cwd=root / "workflow_scripts", check=True)


def test_only_generation_takes_the_gpu_of_a_mac(monkeypatch):
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "")
    assert claim_device("mps", 1).kind == "cpu"


@pytest.mark.parametrize("is_git", [False, True])
def test_what_needs_a_model_names_the_command_that_adds_it(root, monkeypatch, is_git):
    git = '{"url": "https://example.org/vidmem", "vcs_info": {"commit_id": "abc"}, "subdirectory": "light"}'
    origin = git if is_git else f'{{"url": "{(root / "light").as_uri()}"}}'
    monkeypatch.setattr(installed.metadata, "distribution", lambda _: SimpleNamespace(read_text=lambda _: origin))
    monkeypatch.setattr(installed, "find_spec", lambda name: None if name == "torch" else importlib.util.find_spec(name))
    wanted = "git+https://example.org/vidmem@abc" if is_git else str(root)
    refused(lambda: installed.require("--model"), "no torch", system.as_typed(["pip", "install", wanted]))


@pytest.mark.parametrize(
    ("marker", "has_pip", "adds_package", "adds_models"),
    [
        ("pyvenv.cfg", True, "pip install", "pip install"),
        ("pyvenv.cfg", False, "uv pip install --python PYTHON", "uv pip install --python PYTHON"),
        ("uv-receipt.toml", False, "uv pip install --python PYTHON", "uv tool install"),
        ("pipx_metadata.json", True, "pipx runpip vidmem install", "pipx install --force"),
        ("pipx_metadata.json", False, "pipx runpip vidmem install", "pipx install --force"),
    ],
)
def test_a_hint_names_the_installer_of_the_environment(tmp_path, monkeypatch, marker, has_pip, adds_package, adds_models):
    environment = tmp_path / "vidmem"
    environment.mkdir()
    (environment / marker).touch()
    origin = '{"url": "https://example.org/vidmem", "vcs_info": {"commit_id": "abc"}, "subdirectory": "light"}'
    monkeypatch.setattr(installed, "sys", SimpleNamespace(prefix=str(environment), executable="PYTHON"))
    monkeypatch.setattr(installed, "find_spec", lambda _: object() if has_pip else None)
    monkeypatch.setattr(installed.metadata, "distribution", lambda _: SimpleNamespace(read_text=lambda _: origin))
    assert installed.install_command("accelerate") == f"{adds_package} accelerate"
    assert installed.full_install() == f"{adds_models} git+https://example.org/vidmem@abc"
