"""Packages that single pipelines need, and that diffusers misses only after it has loaded all weights."""

from __future__ import annotations

from collections.abc import Iterator
from importlib.util import find_spec
from pathlib import Path

from ..._base.json_objects import read_object
from ..._base.machine.installed import add_package, install_command
from ..._base.needs import Need, in_words
from ..._models.families.deprecated import DEPRECATED, removed_pipeline
from ..._models.saved_index import index_file, listed_components
from ..._models.signatures import call_of, is_guarded

GUARDRAIL = "cosmos_guardrail"
FETCH_GUARDRAIL = f'python -c "import {GUARDRAIL}; {GUARDRAIL}.CosmosSafetyChecker()"'
WITH_TORCHVISION = ("PixtralProcessor",)
"""Classes that transformers only has with torchvision. This one is the tokenizer of Flux 2."""


def pipeline_package_needs(key: str, pipeline: str, folder: Path | None) -> Iterator[Need]:
    """Needs of a model for a diffusers that has its pipeline, for the safety checker of Cosmos and for torchvision.

    Args:
        key: config key of the model; pipeline: its class name.
        folder: folder of the saved pipeline; None if it is not here.
    """
    if pipeline in DEPRECATED and find_spec("diffusers") and call_of(pipeline) is None:
        error = removed_pipeline(pipeline)
        yield Need("Models", f"{key}.pipeline", "missing", in_words(error, False), error.hint)
    index = read_object(index_file(folder)) if folder else {}
    if is_guarded(pipeline) and index.get("enable_safety_checker", True):
        yield _guardrail_need(f"{key}.pipeline", pipeline)
    for name, listed in listed_components(index).items():
        if listed.kind in WITH_TORCHVISION and find_spec("torchvision") is None:
            found = f"its {name}, a {listed.kind}, needs torchvision, which is not installed"
            yield Need("Models", f"{key}.path", "missing", found, add_package("torchvision"))


def _guardrail_need(key: str, pipeline: str) -> Need:
    weights = f"# accept the licence at https://huggingface.co/nvidia/Cosmos-1.0-Guardrail\nhf auth login && {FETCH_GUARDRAIL}"
    if find_spec(GUARDRAIL) is None:
        found = f"{pipeline} runs only with NVIDIA's safety checker, and {GUARDRAIL} is not installed"
        return Need("Models", key, "missing", found, f"{install_command(GUARDRAIL)}\n{weights}")
    return Need(
        "Models", key, "unknown", "its safety checker downloads weights of its own, unless it has done so before", weights
    )
