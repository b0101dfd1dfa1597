"""What the light install lacks, and the commands that add packages to this environment. Standard library only."""

from __future__ import annotations

import json
import sys
from contextlib import suppress
from importlib import metadata
from importlib.util import find_spec
from pathlib import Path
from urllib.parse import urlsplit

from ...errors import VidmemError
from .system import as_typed

FOR_MODELS = ("torch", "diffusers", "transformers")


def _is_of_pipx() -> bool:
    return Path(sys.prefix, "pipx_metadata.json").is_file()


def _is_of_uv_tool() -> bool:
    return Path(sys.prefix, "uv-receipt.toml").is_file()


def install_command(arguments: str) -> str:
    """The command that installs packages into the environment in which vidmem runs.

    Environments of uv have no pip, and those of `uv tool` and pipx are never activated. There, a plain `pip install` would
    install into another environment.

    Args:
        arguments: what follows `pip install`, quoted for a shell.
    """
    if _is_of_pipx():
        installer = ["pipx", "runpip", Path(sys.prefix).name, "install"]
    elif _is_of_uv_tool() or find_spec("pip") is None:
        installer = ["uv", "pip", "install", "--python", sys.executable]
    else:
        installer = ["pip", "install"]
    return f"{as_typed(installer)} {arguments}"


def add_package(name: str) -> str:
    """The command that adds a package. The newest torchvision would replace torch, so the installed one is named with it."""
    with suppress(metadata.PackageNotFoundError):
        if name == "torchvision":
            return install_command(f"torchvision torch=={metadata.version('torch').partition('+')[0]}")
    return install_command(name)


def install_for_cuda_12(with_torchvision: bool = False) -> str:
    """The command that replaces torch by its build for CUDA 12.6, which has kernels for a V100 and takes older drivers."""
    packages = f"torch=={metadata.version('torch').partition('+')[0]}+cu126"
    if with_torchvision or find_spec("torchvision"):  # it refuses a torch for another CUDA
        packages = f"--upgrade torchvision {packages}"
    return install_command(f"{packages} --index-url https://download.pytorch.org/whl/cu126")


def full_install() -> str:
    """The command that installs everything from where vidmem was installed. Its name on an index may be a stranger's."""
    origin = _origin()
    arguments = as_typed([origin]) if origin else ". (in a clone of vidmem)"
    # These two record the source of a tool, and would return to the light install at their next upgrade.
    if _is_of_pipx():
        return f"pipx install --force {arguments}"
    if _is_of_uv_tool():
        return f"uv tool install {arguments}"
    return install_command(arguments)


def _origin() -> str:
    """The git URL or the clone from which vidmem was installed, without the subfolder `light`; '' if it is unknown."""
    from urllib.request import url2pathname

    with suppress(metadata.PackageNotFoundError, KeyError, ValueError):
        origin = json.loads(metadata.distribution("vidmem").read_text("direct_url.json") or "")
        if "vcs_info" in origin:
            return f"git+{origin['url']}@{origin['vcs_info']['commit_id']}"
        folder = Path(url2pathname(urlsplit(origin["url"]).path))
        folder = folder.parent if folder.name == "light" and (folder.parent / "Snakefile").is_file() else folder
        if (folder / "Snakefile").is_file():
            return str(folder)
    return ""


def require(what: str, modules: tuple[str, ...] = FOR_MODELS) -> None:
    """Raise VidmemError if some modules are not installed. `what` names the work that needs them."""
    if absent := [name for name in modules if find_spec(name) is None]:
        raise VidmemError(
            "the full install of vidmem", f"no {', '.join(absent)}, as in the light install", what, full_install()
        )
