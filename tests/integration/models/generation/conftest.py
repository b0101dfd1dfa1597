"""Settings of small checkpoints."""

from __future__ import annotations

from dataclasses import replace
from functools import cache

import pytest

from checkpoints import SHAPES
from published_pipelines import STEPS
from vidmem._models.generation.adapter import GenerationSpec, PipelineAdapter
from vidmem._models.generation.limits import check_request


@pytest.fixture(scope="session")
def spec_of(saved):
    def build(name, **changes):
        frames, size = SHAPES[name]
        spec = GenerationSpec(name, str(saved(name)), steps=STEPS, guidance=3.0, frames=frames, size=size, batch=3)
        given = {"first_frame": "target", "drop_frames": 1} if name == "StableVideoDiffusionPipeline" else {}
        return replace(spec, **{**given, **changes})

    return build


@pytest.fixture(scope="session")
def shared_adapter(spec_of):
    """A new adapter around a pipeline that is loaded once. So changes may concern its calls only."""
    loaded = cache(lambda name: PipelineAdapter(spec_of(name), 0).pipeline)

    def adapter(name, **changes):
        spec = spec_of(name, **changes)
        check_request(loaded(name), spec)  # as loading would
        return PipelineAdapter(spec, 0, pipeline=loaded(name))

    return adapter
