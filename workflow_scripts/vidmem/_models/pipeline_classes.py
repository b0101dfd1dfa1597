"""Find the class of a saved pipeline among those of diffusers and of our model families."""

from __future__ import annotations

import difflib
import importlib
import importlib.util
import sys
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from .._compat.saved_names import import_former_modules
from ..errors import VidmemError
from .families.deprecated import DEPRECATED, removed_pipeline
from .families.records import FAMILIES
from .generation_spec import GenerationSpec
from .modular.declarations import is_modular
from .networks.strict_loading import AGAIN, OWN_CODE, load_whole

if TYPE_CHECKING:
    import diffusers


def class_of(spec: GenerationSpec, folder: Path) -> type[diffusers.DiffusionPipeline]:
    """Class of a saved pipeline: a class of diffusers or of our model families, or a class of the repository.

    Code of the repository is read only if the specification allows it. model_index.json names the class of a repository
    together with the file that defines it. If it names a class alone that is not known here, the class is in pipeline.py.

    Raises:
        VidmemError: an unknown class, another class than the saved one, or code that is missing or not allowed.
    """
    import diffusers
    from diffusers.utils.dynamic_modules_utils import get_class_from_dynamic_module

    if is_modular(spec.pipeline):
        return pipeline_class(spec.pipeline)
    index = load_whole(diffusers.DiffusionPipeline.load_config, folder, f"a saved {spec.pipeline}", spec.path)
    import_families(index)
    file, name = saved_class(index)
    if file is None:
        if not spec.trust_remote_code or name != spec.pipeline or _known_class(name):
            return pipeline_class(spec.pipeline)
        file = "pipeline"
    if not spec.trust_remote_code:
        raise VidmemError("a pipeline class of diffusers", f"{name} in {file}.py of the repository", spec.path, OWN_CODE)
    if name != spec.pipeline:
        raise VidmemError(f"{name}, as model_index.json of {spec.path} says", spec.pipeline, "models.pipeline")
    if not (folder / f"{file}.py").is_file():
        raise VidmemError(f"{file}.py, which has the class {name}", "none", spec.path, AGAIN)
    load = partial(get_class_from_dynamic_module, module_file=f"{file}.py", class_name=name, trust_remote_code=True)
    return load_whole(load, folder, f"a class {name} in {file}.py", spec.path)


def import_families(index: Mapping[str, object]) -> None:
    """Import the modules of our model families that a saved pipeline needs.

    diffusers finds the classes of other modules only if these are already imported.

    Args:
        index: content of model_index.json.
    """
    named = {entry[0] for entry in index.values() if isinstance(entry, list) and entry}
    import_former_modules()
    for family in FAMILIES.values():
        for name, module in family.modules().items():
            if name in named:
                sys.modules.setdefault(name, importlib.import_module(module))


def saved_class(index: dict) -> tuple[str | None, str | None]:
    """File and class of a saved pipeline, as its model_index.json names them. The file is None for a class without a file."""
    saved = index.get("_class_name")
    return tuple(saved) if isinstance(saved, list) else (None, saved)


def pipeline_class(name: str) -> type[diffusers.DiffusionPipeline]:
    """Pipeline class by name: a class of diffusers or of our model families.

    Raises:
        VidmemError: no class has this name.
    """
    import diffusers

    if kind := _known_class(name):
        return kind
    if name in DEPRECATED:
        raise removed_pipeline(name)
    known = [known for known in dir(diffusers) if known.endswith("Pipeline")]
    raise VidmemError("a pipeline class of diffusers", name, "models.pipeline", spelling_hint(name, known))


def _known_class(name: str) -> type[diffusers.DiffusionPipeline] | None:
    import diffusers

    own = next((family.module for family in FAMILIES.values() if family.pipeline == name), None)
    base = diffusers.ModularPipeline if is_modular(name) else diffusers.DiffusionPipeline
    for module in (diffusers, importlib.import_module(own) if own else None):
        kind = getattr(module, name, None)
        if isinstance(kind, type) and issubclass(kind, base):
            return kind
    return None


def spelling_hint(name: str, known: list[str]) -> str:
    near = difflib.get_close_matches(name, known, n=1, cutoff=0.75)
    return f"did you mean {near[0]!r}?" if near else ""
