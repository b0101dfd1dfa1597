"""The global settings of torch belong to the user's program. Some cannot be set back, so each test has its own process."""

import importlib
from concurrent.futures import ProcessPoolExecutor

import numpy as np
import pytest
import torch

from forked_snakemake import forks

BACKENDS = torch.backends
OPERATIONS = (BACKENDS.cuda.matmul, BACKENDS.cudnn.conv, BACKENDS.mkldnn.matmul)
PROGRAMS = {
    "default": lambda: None,
    "general": lambda: setattr(BACKENDS, "fp32_precision", "tf32"),
    "one operation": lambda: setattr(BACKENDS.cuda.matmul, "fp32_precision", "tf32"),
    "older flag": lambda: setattr(BACKENDS.cuda.matmul, "allow_tf32", True),
    "medium": lambda: torch.set_float32_matmul_precision("medium"),
}


def settings():
    """What the program can read, and what it would read after a change of the general setting."""
    general = BACKENDS.fp32_precision
    found = [general, BACKENDS.cuda.matmul.allow_bf16_reduced_precision_reduction]
    for value in ("ieee", "tf32", general):
        BACKENDS.fp32_precision = value
        found += [operation.fp32_precision for operation in OPERATIONS]
    for backend in (BACKENDS.cuda.matmul, BACKENDS.cudnn):
        try:
            found.append(backend.allow_tf32)
        except RuntimeError:
            found.append("mixed with the newer setting")
    return found


def search_in(program):
    """The settings before the import of the search, those during its products, and those after it."""
    PROGRAMS[program]()
    before, during = settings(), set()
    search = importlib.import_module("vidmem._audit.search.exact_gpu")
    pair_scores = search.pair_scores

    def noted(*clips, half):
        during.update(operation.fp32_precision for operation in OPERATIONS)
        during.add(BACKENDS.cuda.matmul.allow_bf16_reduced_precision_reduction)
        return pair_scores(*clips, half=half)

    search.pair_scores = noted
    vectors, counts = np.eye(2, dtype=np.float32), np.ones(2, int)
    search.search_clips_gpu(vectors, counts, [(vectors, counts)], 1, "cpu")
    return before, during, settings()


@pytest.mark.parametrize("program", PROGRAMS)
def test_products_are_exact_and_the_settings_stay(program):
    with ProcessPoolExecutor(1, forks()) as process:
        before, during, after = process.submit(search_in, program).result()
    assert during == {"ieee", False}
    assert after == before
