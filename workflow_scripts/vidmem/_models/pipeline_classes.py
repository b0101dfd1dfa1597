"""Find the class of a saved pipeline among those of diffusers and of our model families.

Special cases:
    * Image models ignore `frames`. Videos are stored and compared at the configured `fps`, even if `arguments` gives the
      pipeline another rate.
    * Height and width must be multiples of 8 for the U-Nets, of 32 for LTX and Wan 2.2 5B, and of 16 for the other tested
      transformers. DiT, DDPM and LDM have a fixed size.
    * The number of frames is 8 n + 1 for LTX and Cosmos 1, and 6 n + 1 for Mochi. It is 4 n + 1 for CogVideoX, Wan,
      HunyuanVideo and later versions of Cosmos. Latte has a fixed length, and AnimateDiff a maximum.
    * DDPM and LDM run only in float32.
    * DiT takes a class number or label as its prompt. `unconditional: N` draws random classes.
    * Stable Video Diffusion takes no prompt.
    * Wan needs the package accelerate. Its autoencoder stays in float32, as in the official code.
    * Flux 2 dev needs torchvision for its processor, which the tests replace with a stand-in.
    * LTX-Video, CogVideoX, Mochi and Latte need sentencepiece and protobuf, unless they have a `tokenizer.json`.
    * A prompt that the safety checker of Cosmos refuses gives a `failed` sample. The small transformers in the tests of Cosmos
      take no padding mask.
    * If a model generates sound, as LTX-2 does, a note beside the answer says that it was not compared. Samples that were
      generated elsewhere get no such note.
    * Some models cannot be inverted. LTX-2 denoises sound, too, and Cosmos 3 has text and video in one sequence. Cosmos 1 and
      Predict 2 add noise and scale their latents in their own ways. `WanVideoToVideoPipeline` starts from a noised video.
"""

from __future__ import annotations

import difflib
import importlib
import importlib.util
import sys
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from .._upgrade.models import stored_modules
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
    known = {name: module for family in FAMILIES.values() for name, module in family.modules().items() if name in named}
    for name, module in (known | stored_modules(index)).items():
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
