"""Digests of code and of users' files: a stage runs again when its digest changes.

This module uses the standard library only, because the workflow computes the digests while it plans.
"""

from __future__ import annotations

import hashlib
import itertools
import os
import posixpath
import re
import sys
from collections.abc import Iterable
from functools import cache
from pathlib import Path

from .code_location import library_of
from .plugins import digest_all_plugins

DIGITS = 12  # hexadecimal digits of a digest
RELATIVE = re.compile(r"^[ \t]*from (\.+)([\w.]*) import (\([^)]*\)|.+)", re.M)
"""A relative import: its dots, its module and what it names. Every start of the workflow reads all modules for theirs, and to
parse them whole took longer than the rest of the plan."""
ABSOLUTE = re.compile(r"^[ \t]*from vidmem\.([\w.]+) import (\([^)]*\)|.+)", re.M)
"""An import of a script from the library: its module and what it names."""
PACKAGE = re.compile(r"^ *(?:import (\w+)[\w.]*(?: as \w+)?(?:  #.*)?$|from (\w+)[\w.]* import )", re.M)
"""An import by a full name: its top-level package. A test compares all three patterns with Python's parser."""
PLANNED = "as planned"
"""Stands for a digest in the process of a job on a cluster: only the main process computes digests."""


def script_files(scripts: Path) -> list[Path]:
    """The scripts of all rules. They lie in one folder for each stage of the Snakefile, which is no package."""
    return sorted(path for path in scripts.glob("*/*.py") if not path.with_name("__init__.py").exists())


def script_file(scripts: Path, name: str) -> Path:
    """The script of a name, such as 'decide'. Raises LookupError unless exactly one stage has it."""
    found = [path for path in scripts.glob(f"*/{name}.py") if path.parent.name != "vidmem"]
    if len(found) != 1:
        raise LookupError(f"Expected one script {name}.py in a folder of {scripts}. Got {len(found)}")
    return found[0]


def digest_script(scripts: Path, name: str, *modules: str) -> str:
    """Digest of a script of the workflow, of all library modules that it imports, directly or not, and of the plugins.

    Args:
        scripts: folder of the scripts; see library_of.
        name: name of the script, without .py.
        modules: modules that it imports by their names, such as '_report/exhibits/corpus'.

    Returns:
        The first twelve hexadecimal digits of a SHA-256.
    """
    digest, library = hashlib.sha256(script_file(scripts, name).read_bytes()), library_of(scripts)
    for module in sorted({*script_modules(scripts, name), *imported_modules(library, modules)}):
        digest.update(_source_digest(f"{library}/{module}.py"))
    digest.update(digest_all_plugins().encode())
    return digest.hexdigest()[:DIGITS]


@cache
def _source_digest(path: str) -> bytes:
    """Digest of a module, which is in the digests of many scripts."""
    return hashlib.sha256(_source(path)).digest()


@cache
def _source(path: str) -> bytes:
    return Path(path).read_bytes()


def digest_modules(library: Path, modules: Iterable[str]) -> str:
    """Digest of library modules.

    Args:
        library: folder of the package.
        modules: names such as '_video_paper/method/content'.

    Returns:
        The first twelve hexadecimal digits of the SHA-256 of their sources.
    """
    digest = hashlib.sha256()
    for module in modules:
        digest.update((library / f"{module}.py").read_bytes())
    return digest.hexdigest()[:DIGITS]


def digest_files(*paths: str) -> str:
    """Digest of the paths and contents of files that a user writes. Dates do not show a change: clocks and copies alter them.

    A file that does not exist counts as an empty file.
    """
    digest = hashlib.sha256()
    for path in paths:
        digest.update(f"{path}\n".encode() + (Path(path).read_bytes() if Path(path).is_file() else b""))
    return digest.hexdigest()[:DIGITS]


@cache
def digest_packages(*packages: str) -> str:
    """Digest of all modules in some packages of this library, such as '_metrics', and in the packages below them.

    It does not depend on where the library lies.
    """
    library = Path(__file__).parents[1]
    files = [path for package in packages for path in sorted((library / package).rglob("*.py"))]
    return digest_modules(library, (str(path.relative_to(library).with_suffix("")) for path in files))


def script_modules(scripts: Path, name: str) -> list[str]:
    """Library modules that a script imports, directly or not: sorted names such as '_video_paper/method/content'."""
    library, text = library_of(scripts), script_file(scripts, name).read_text(encoding="utf-8")
    named = [_named(library, base.replace(".", "/"), listed) for base, listed in ABSOLUTE.findall(text)]
    return imported_modules(library, itertools.chain(*named))


def imported_modules(library: Path, modules: Iterable[str]) -> list[str]:
    """The given modules and all modules of the package that they import, directly or not: sorted names."""
    found: set[str] = set()
    waiting = list(modules)
    while waiting:
        module = waiting.pop()
        if module not in found:
            found.add(module)
            waiting += relative_imports(library, module)
    return sorted(found)


@cache
def relative_imports(library: Path, module: str) -> tuple[str, ...]:
    """Modules of the package that a module names in its relative imports, also inside functions."""
    imported: dict[str, None] = {}
    for dots, named, listed in RELATIVE.findall(_source(f"{library}/{module}.py").decode()):
        base = posixpath.normpath(posixpath.join(posixpath.dirname(module), *[".."] * (len(dots) - 1), *named.split(".")))
        imported |= dict.fromkeys(_named(library, base, listed))
    return tuple(imported)


def _named(library: Path, base: str, listed: str) -> list[str]:
    """Modules that one import names: `base` itself, or names in it."""
    names = re.findall(r"\w+", listed) if os.path.isdir(f"{library}/{base}") else []
    candidates = [base, *(f"{base}/{name}" for name in names)]
    return [posixpath.normpath(path) for path in candidates if os.path.isfile(f"{library}/{path}.py")]


def imported_packages(scripts: Path) -> set[str]:
    """Packages that the rules' scripts and the library import anywhere, without the standard library.

    Args:
        scripts: folder of the scripts.
    """
    files = [*script_files(scripts), *library_of(scripts).glob("**/*.py")]
    named = {name for path in files for name in packages_named_in(path)}
    return named - {"vidmem", "snakemake_logger_plugin_vidmem"} - set(sys.stdlib_module_names)


def packages_named_in(path: Path) -> set[str]:
    """Top-level packages that a file of this project imports by their full name, also inside functions."""
    return {plain or origin for plain, origin in PACKAGE.findall(path.read_text(encoding="utf-8"))}
