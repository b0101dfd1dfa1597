"""What the light install lacks, and the command that adds it. Standard library only."""

from __future__ import annotations

import json
from contextlib import suppress
from importlib import metadata
from importlib.util import find_spec
from pathlib import Path
from urllib.parse import urlsplit

from ..errors import VidmemError
from ._system import as_typed

FOR_MODELS = ("torch", "diffusers", "transformers")


def full_install() -> str:
    """The command that installs everything from where vidmem was installed. Its name on an index may be a stranger's."""
    from urllib.request import url2pathname

    with suppress(metadata.PackageNotFoundError, KeyError, ValueError):
        origin = json.loads(metadata.distribution("vidmem").read_text("direct_url.json") or "")
        if "vcs_info" in origin:
            return as_typed(["pip", "install", f"git+{origin['url']}@{origin['vcs_info']['commit_id']}"])
        folder = Path(url2pathname(urlsplit(origin["url"]).path))
        folder = folder.parent if folder.name == "light" and (folder.parent / "Snakefile").is_file() else folder
        if (folder / "Snakefile").is_file():
            return as_typed(["pip", "install", str(folder)])
    return "pip install . (in a clone of vidmem)"


def require(what: str, modules: tuple[str, ...] = FOR_MODELS) -> None:
    """Raise VidmemError if some modules are not installed. `what` names the work that needs them."""
    if absent := [name for name in modules if find_spec(name) is None]:
        raise VidmemError(
            "the full install of vidmem", f"no {', '.join(absent)}, as in the light install", what, full_install()
        )
