"""The full and the light install hold the same files, whether they are built from a clone or from a source distribution."""

import shutil
import subprocess
import sys
import tarfile
import zipfile
from email import message_from_bytes

import pytest

from sweeps import slow_except


def build(kind, project, destination):
    """Build an 'sdist' or a 'wheel' by the call that pip and uv make, with the setuptools of this environment."""
    code = f"import sys; from setuptools.build_meta import build_{kind}; build_{kind}(sys.argv[1])"
    ended = subprocess.run([sys.executable, "-c", code, destination], cwd=project, capture_output=True, text=True)
    assert ended.returncode == 0, ended.stderr[-2000:]
    (built,) = destination.iterdir()
    return built


def files_of(wheel):
    with zipfile.ZipFile(wheel) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def differing(first, second):
    return sorted(name for name in {*first, *second} if first.get(name) != second.get(name))


@pytest.fixture(scope="module")
def clone(root, tmp_path_factory):
    """A copy of the files that git knows or would add. A build writes into its project."""
    folder = tmp_path_factory.mktemp("clone")
    listed = subprocess.run(["git", "ls-files", "-zco", "--exclude-standard"], cwd=root, capture_output=True, text=True)
    if listed.returncode:
        pytest.skip("needs a clone of the repository")
    for name in listed.stdout.split("\0"):
        if (root / name).is_file() and not name.startswith(("tests/", "docs/")):
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(root / name, folder / name)
    for weights in folder.glob("reference_models/**/*.safetensors"):
        weights.write_text("weights")  # compressing the real ones would take most of the time
    return folder


@pytest.fixture(scope="module")
def wheels(clone, tmp_path_factory):
    """Folder of a project in the clone -> the files of its wheel."""
    stale = clone / "light/build/lib/vidmem/removed_since.py"
    stale.parent.mkdir(parents=True)
    stale.touch()
    return {project: files_of(build("wheel", clone / project, tmp_path_factory.mktemp("wheel"))) for project in (".", "light")}


@pytest.mark.parametrize("project", slow_except([".", "light"], "light"))
def test_a_source_distribution_gives_the_wheel_of_the_clone(clone, wheels, tmp_path, project):
    with tarfile.open(build("sdist", clone / project, tmp_path / "sdist")) as archive:
        archive.extractall(tmp_path / "unpacked", filter="data")
    (unpacked,) = (tmp_path / "unpacked").iterdir()
    assert differing(files_of(build("wheel", unpacked, tmp_path / "wheel")), wheels[project]) == []
    assert not (clone / "light/workflow_scripts").exists()


def test_the_light_wheel_has_the_same_package_and_needs_no_torch(wheels):
    full, light = wheels["."], wheels["light"]
    assert {"vidmem/_cli/command.py", "vidmem/_report/pages/page/viewer.js", "vidmem/workflow/Snakefile"} <= light.keys()
    assert "vidmem/workflow/workflow_scripts/snakemake_logger_plugin_vidmem/__init__.py" in light
    assert [name for name in differing(full, light) if name.startswith("vidmem/")] == []
    (metadata,) = [name for name in light if name.endswith(".dist-info/METADATA")]
    for files, has_torch in ((full, True), (light, False)):
        required = message_from_bytes(files[metadata]).get_all("Requires-Dist")
        assert any(line.startswith("torch>") for line in required) == has_torch
