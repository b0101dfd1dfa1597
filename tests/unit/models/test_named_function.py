"""What is read of a Python file that builds a model, and what is said if it fails."""

from pathlib import Path

import pytest

from refusals import refused
from vidmem._models.named_function import call_function, files_of, split_name
from vidmem._models.saved_files import digest_folder
from vidmem._models.trainer_outputs import place_trainings


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    texts = {
        "code/model.py": f"import os\nfrom nets import unet\ndef load():\n    return 'run/last.pt', 'data', '.', '{'x' * 300}'",
        "code/nets/__init__.py": "",
        "code/nets/unet.py": "from .layers import *\nVAE = 'vae'",
        "code/nets/layers.py": "from . import unet",
        "code/train.py": "",
        "code/vae/config.json": "{}",
        "run/last.pt": "1",
        "run/other.pt": "2",
        "data/image.png": "",
    }
    for name, text in texts.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)


def test_its_modules_and_the_files_that_they_name_decide_the_model():
    modules = [f"code/{name}.py" for name in ("model", "nets/__init__", "nets/layers", "nets/unet")]
    assert [file.as_posix() for file in files_of(Path("code/model.py"))] == [*modules, "code/vae/config.json", "run/last.pt"]
    before = digest_folder("code/model.py")
    Path("run/last.pt").write_text("longer")
    assert digest_folder("code/model.py") != before


@pytest.mark.parametrize(("keys", "told"), [
    ({}, "function: load"),
    ({"function": "build"}, "a function build"),
    ({"function": "load", "path": "absent.py"}, "none at absent.py"),
    ({"function": "load", "adapters": [{"path": "lora"}]}, "models.mine.adapters"),
    ({"function": "load", "dtype": "float16"}, "models.mine.dtype"),
])  # fmt: skip
def test_a_wrong_entry_is_refused_without_running_the_file(keys, told):
    refused(lambda: place_trainings({"models": {"mine": {"path": "code/model.py"} | keys}}), told)


def test_a_file_needs_its_function():
    refused(lambda: split_name("code/model.py"), "code/model.py:load")
    refused(lambda: split_name("code/model:load"), "FILE.py:FUNCTION")


@pytest.mark.parametrize(("code", "told"), [
    ("def load(:", "a Python file"),
    ("def load(path): pass", "missing 1 required"),
    ("def load(): open('lost.pt')", "lost.pt"),
    ("def load(): raise SystemExit(1)", "SystemExit"),
    ("def load(): return 3", "vidmem.wrap(...)"),
])  # fmt: skip
def test_a_failing_function_is_named(code, told):
    Path("bad.py").write_text(code)
    refused(lambda: call_function(Path("bad.py"), "load"), told, "bad.py")
