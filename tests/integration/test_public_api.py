"""The public API is what docs/reference/api.md lists, and it imports without torch."""

import inspect
import re
import subprocess
import sys

import pytest

import vidmem

MODULES = {module.__name__: module for module in (vidmem, vidmem.errors, vidmem.metrics, vidmem.extend)}
WITHOUT_TORCH = """
import pydoc, sys
sys.modules.update(torch=None, diffusers=None, transformers=None)
from vidmem.extend import DetectorRecord, Layout, ModelFamily, make_item
assert "numpy" not in sys.modules
from vidmem import *
from vidmem.errors import *
from vidmem.extend import *
from vidmem.metrics import *
pydoc.render_doc("vidmem")
try:
    Guard(None, None)
except VidmemError as error:
    print(error)
"""


def test_the_page_lists_exactly_the_public_names(root):
    page = (root / "docs/reference/api.md").read_text()
    sections = dict(re.findall(r"^## (vidmem\S*)\n(.*?)(?=^## )", page, re.M | re.S))
    listed = {"vidmem": set(re.findall(r"`vidmem\.(\w+)", sections.pop("vidmem")))}
    for name, text in sections.items():
        first_cells = re.findall(r"^\|(.*?)\|", text, re.M)
        listed[name] = set(re.findall(r"`(\w+)`", "".join(first_cells)))
    assert listed == {name: set(module.__all__) for name, module in MODULES.items()}


def test_every_other_module_is_private(root):
    files = (root / "workflow_scripts/vidmem").glob("[a-z]*.py")
    assert {"vidmem", *(f"vidmem.{file.stem}" for file in files)} == set(MODULES)


@pytest.mark.parametrize("module", MODULES.values(), ids=MODULES)
def test_docstrings_name_no_private_module(module):
    public = [getattr(module, name) for name in module.__all__]
    members = [member for one in filter(inspect.isclass, public) for name, member in vars(one).items() if name[0] != "_"]
    text = "\n".join(one.__doc__ or "" for one in (module, *public, *members))
    assert re.findall(r".*(?:vidmem\._|\w\.py\b).*", text) == []


def test_all_names_import_without_torch(root):
    ended = subprocess.run([sys.executable, "-c", WITHOUT_TORCH], cwd=root / "workflow_scripts", capture_output=True, text=True)
    assert "Expected the full install" in ended.stdout, ended.stderr
    assert "Where: vidmem.Guard" in ended.stdout
