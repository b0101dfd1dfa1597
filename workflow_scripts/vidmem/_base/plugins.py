"""Plugins: records that other installed packages name in their entry points, and the digests of their code.

Each kind of record has its own group, so that a job imports only the plugins of the registries that it reads.
Standard library only: the workflow computes the digests while it plans, and imports no plugin for that.
"""

from __future__ import annotations

import hashlib
from functools import cache
from importlib.machinery import EXTENSION_SUFFIXES, SOURCE_SUFFIXES
from importlib.util import find_spec
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ..errors import VidmemError
from .machine.faults import raise_if_machine_fault

if TYPE_CHECKING:
    from importlib.metadata import EntryPoint

METRIC_GROUP = "vidmem.metrics"
DETECTOR_GROUP = "vidmem.detectors"
FAMILY_GROUP = "vidmem.families"
LAYOUT_GROUP = "vidmem.layouts"
GROUPS = (METRIC_GROUP, DETECTOR_GROUP, FAMILY_GROUP, LAYOUT_GROUP)
CODE_SUFFIXES = (*SOURCE_SUFFIXES, *EXTENSION_SUFFIXES)


@cache
def installed_plugins() -> tuple[EntryPoint, ...]:
    """The entry points of all GROUPS. They are sorted, so that every machine lists their records in one order."""
    from importlib.metadata import entry_points  # it is slow to import, and `vidmem --help` does not need it

    installed = entry_points()
    plugins = [plugin for group in GROUPS for plugin in installed.select(group=group)]
    return tuple(sorted(plugins, key=lambda plugin: (plugin.group, plugin.name)))


def load_record(plugin: EntryPoint, record_type: type) -> Any:
    """Import the record that an entry point names.

    Raises:
        VidmemError: the import fails, or gives something else than a record with the name of the entry point.
    """
    try:
        record: Any = plugin.load()
    except Exception as error:
        raise_if_machine_fault(error)
        raise plugin_error(plugin, "a plugin that can be imported", f"{type(error).__name__}: {error}") from error
    name = getattr(record, "name", None)
    if not isinstance(record, record_type):
        raise plugin_error(plugin, f"a vidmem.extend.{record_type.__name__}", f"a {type(record).__name__}")
    if name != plugin.name:
        raise plugin_error(plugin, f"a record named {plugin.name}, as its entry point is", name)
    _digest_code(plugin)  # the digest must be that of the code that runs, even if the files are edited later
    return record


def plugin_error(plugin: EntryPoint, expected: str, got: object) -> VidmemError:
    """An error that names the entry point, and the package to which it belongs."""
    package = plugin.dist.name if plugin.dist else plugin.module
    where = f"entry point {plugin.name} = {plugin.value} in the group {plugin.group}"
    return VidmemError(expected, got, where, f"repair or uninstall the package {package}")


def digest_plugin(group: str, name: str) -> str:
    """Digest of the code behind the record of a name; '' if no plugin provides it."""
    return "".join(_digest_code(plugin) for plugin in installed_plugins() if (plugin.group, plugin.name) == (group, name))


def digest_all_plugins() -> str:
    """Digests of the code of all plugins, joined; '' if there is none."""
    return "".join(map(_digest_code, installed_plugins()))


@cache
def _digest_code(plugin: EntryPoint) -> str:
    """Digest of the plugin's version and of all code in its top-level package, wherever that is installed."""
    spec = find_spec(plugin.module.partition(".")[0])
    if spec is None:
        raise plugin_error(plugin, "a plugin that can be imported", f"no module {plugin.module}")
    folders = spec.submodule_search_locations
    files = [file for folder in folders for file in Path(folder).rglob("*")] if folders else [Path(spec.origin or "")]
    version = plugin.dist.version if plugin.dist else ""
    digest = hashlib.sha256(f"{plugin.value} {version}".encode())
    for file in sorted(files):
        if file.name.endswith(CODE_SUFFIXES) and file.is_file():
            digest.update(file.read_bytes())
    return digest.hexdigest()[:12]
