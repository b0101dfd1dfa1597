"""What the server of forked_snakemake loads once, so that no run has to. Only that server imports this module."""

import gc
import os
from importlib import import_module
from pathlib import Path

import forked_snakemake
import parsed_once
from vidmem._base.code_digest import imported_modules, script_modules
from vidmem._config.schema import load_schema
from vidmem._workflow import script_forks

OF_RUNS = (
    "snakemake.cli", "snakemake.executors.local", "snakemake.report.html_reporter", "snakemake.storage", "jsonschema", "yte",
    "skimage.metrics", "onnxruntime", "smart_open", "pulp", "pillow_heif", "PIL.PdfImagePlugin", "nbformat",
)  # fmt: skip
"""What a run loads, besides the libraries of the scripts."""
ENTRIES = ("_cli/command", "_workflow/hooks/lifecycle", "_workflow/run/context")
"""Where the command and the Snakefile enter the library."""
ON_DEMAND = ("_models/families/", "_workflow/snakemake_internals/patches/")
"""These are loaded only where another module imports them: some change how diffusers or Snakemake behave."""


def own_modules(library: Path) -> list[str]:
    """The modules that some run may load. To find them also fills the caches behind the digests of the rules."""
    names = set(imported_modules(library, ENTRIES))
    for script in library.parent.glob("*.py"):
        names.update(script_modules(library.parent, script.stem))
    return [f"vidmem.{name.replace('/', '.')}" for name in sorted(names) if not name.startswith(ON_DEMAND)]


gc.disable()  # imports leave no garbage
for name in (*OF_RUNS, *script_forks.LIBRARIES, *script_forks.NETWORKS, *own_modules(forked_snakemake.LIBRARY)):
    import_module(name)
import_module("snakemake.cli").get_argument_parser()  # it looks for the plugins of Snakemake
parsed_once.reuse_rules(forked_snakemake.ROOT)
parsed_once.reuse_yaml()
load_schema(forked_snakemake.ROOT / "rules/schemas/config.schema.yaml")
os.fsync = os.fstat  # as in conftest.py
gc.freeze()  # as in script_forks.serve
gc.set_threshold(50_000)  # as in the command
gc.enable()
