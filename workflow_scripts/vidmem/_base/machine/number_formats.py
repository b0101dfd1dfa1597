"""Check that a device and a pipeline can compute in the configured number format. This module does not import torch."""

from __future__ import annotations

from ...errors import VidmemError

FLOAT32_ALONE = ("DDPMPipeline", "DDIMPipeline", "LDMPipeline")
"""Pipelines that compute in float32 only: they draw float32 noise, or pass images to NumPy, which has no bfloat16."""


def check_precision(pipeline: str, dtype: str, device: str) -> None:
    """Raise VidmemError for a number format in which the device ('cpu' or 'cuda') or the pipeline cannot compute."""
    where = "models.<name>.dtype"
    if device == "cpu" and dtype == "float16":
        raise VidmemError("bfloat16 or float32 on a CPU", dtype, where, "float16 needs a GPU, or dtype: bfloat16")
    if pipeline in FLOAT32_ALONE and dtype != "float32":
        raise VidmemError(f"float32, all that {pipeline} computes in", dtype, where, "dtype: float32")
