"""What the shipped configurations run on a GPU, and the cards that docs/reference/gpus.md names for it."""

from __future__ import annotations

from functools import cache
from typing import Any

import yaml

from sized_audits import ROOT
from vidmem._audit.extract.descriptors import PRESETS
from vidmem._config.completion import complete_config
from vidmem._config.schema import load_schema

Config = dict[str, Any]
PATTERNS = ("video-dit.yaml", "paper-*.yaml", "ddpm-cifar10*.yaml")
CARD_GB = 24
LARGER_CARDS_GB = {"video-dit/hunyuan": 40, "video-dit/mochi": 40}
USABLE = 0.9
"""Fraction of a card that tensors may take. The rest is for CUDA's context, cuDNN's workspaces and fragmentation."""
WITHOUT_EFFECT = ("label", "corpus", "prompts", "unconditional", "study", "groups", "plan")
"""Keys of a model that change no tensor's size, and the plan, of which only the weight changes none."""


def usable_bytes(name: str = "") -> float:
    """Bytes that the tensors of a job may take, for a name of `entries`."""
    return USABLE * LARGER_CARDS_GB.get(name, CARD_GB) * 1e9


@cache
def configurations() -> dict[str, Config]:
    """The configurations of published models by name, with their defaults."""
    schema = load_schema(ROOT / "rules/schemas/config.schema.yaml")
    files = [file for pattern in PATTERNS for file in sorted((ROOT / "configs").glob(pattern), key=lambda file: file.stem)]
    return {file.stem: complete_config(yaml.safe_load(file.read_text()), schema) for file in files}


def entries(section: str) -> dict[str, tuple[Config, Config]]:
    """'configuration/name' -> the entry of a section, 'models' or 'inversions', and its configuration. Repeats are left out."""
    found = {}
    seen = []
    for file, config in configurations().items():
        for name, entry in config[section].items():
            plan = entry.get("plan", {}) | {"fixed_weight": None}
            settings = entry | dict.fromkeys(WITHOUT_EFFECT), plan, config["detection"]
            if settings not in seen:
                seen.append(settings)
                found[f"{file}/{name}"] = entry, config
    return found


def flow_jobs() -> list[tuple[str, tuple[int, ...], int, int]]:
    """Estimator, size, frames and flow.side of the videos that RAFT gets. Full HD and 4K stand for a user's own samples."""
    jobs = {("raft-large", (1080, 1920), 3, 256), ("raft-large", (2160, 3840), 3, 256)}
    for config in configurations().values():
        flow = config["flow"]
        if flow["estimator"].startswith("raft"):
            whole_videos = [corpus | {"frames": 65} for corpus in config["corpora"].values()]  # two full batches
            for one in (*config["models"].values(), *whole_videos):
                jobs.add((flow["estimator"], tuple(one["size"]), one["frames"], flow["side"]))
    return sorted(job for job in jobs if job[2] > 1)


def descriptor_jobs() -> list[tuple[str, int]]:
    """Preset and batch of the descriptors that Meta's network computes. The other presets of these files run on CPUs."""
    stated = {(config["descriptors"]["preset"], config["descriptors"]["batch"]) for config in configurations().values()}
    return sorted(job for job in stated if PRESETS[job[0]].backend == "torchscript")
