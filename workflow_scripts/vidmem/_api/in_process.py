"""Run the steps of an audit in the user's process: its device, its weights, its cache and its progress bars."""

from __future__ import annotations

import os
import warnings
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from importlib.util import find_spec
from pathlib import Path

import cv2
from tqdm import tqdm

from .._audit.decide.results import Results
from .._audit.extract.encoder_sources import encoder_network
from .._base.cache import chosen_cache, using
from .._base.logs import BAR
from .._base.machine.devices import Device, torch_device
from .._base.machine.faults import naming_machine_faults
from .._base.machine.gpu_driver import visible_gpus
from .._base.store import save_csv, save_table
from .._config.audit import Audit
from .._config.other_scale import check_scale
from .._inputs.listing.samples.listing import Made, list_searched
from .._inputs.listing.samples.skipped_stages import not_done_for_files
from .._report.match_rows import matches_table
from .._report.statement import save_verdict
from .._run import paths
from .._run.opened import OpenRun
from .._weights.choice import choose_networks, network_of
from .._weights.fetch import local_weights
from .._weights.pinned import Network
from ..errors import VidmemError
from .results import Result, load_results


def has_gpu(device: str) -> bool:
    """Whether a call takes a GPU. Unlike a job, it leaves the other GPUs visible: the process is the user's."""
    if device not in ("auto", "cpu", "cuda"):
        raise VidmemError("auto, cpu or cuda", device, "the argument device", "CUDA_VISIBLE_DEVICES chooses among GPUs")
    is_usable = device != "cpu" and bool(visible_gpus()) and find_spec("torch") is not None
    if is_usable and torch_device(Device("cuda")) == "cuda":
        import torch  # it takes seconds, so only where there is a GPU

        is_usable = torch.cuda.is_available()
    if device == "cuda" and not is_usable:
        raise VidmemError("a GPU that torch can use", "none", "the argument device", 'device="auto"')
    return is_usable


@contextmanager
def working(progress: bool, cache: Path | str | bool | None) -> Iterator[None]:
    """Give the steps inside a block their cache and their progress bars. Afterwards the process is as it was."""
    active = chosen_cache(cache)
    threads, bar = cv2.getNumThreads(), BAR.set(partial(tqdm, leave=False) if progress else None)
    cv2.setNumThreads(1)  # its threads would spin while the network needs the cores
    try:
        # Threads that read images may restore each other's filters of warnings.
        with using(active), warnings.catch_warnings(), naming_machine_faults():
            yield
    finally:
        cv2.setNumThreads(threads)
        BAR.reset(bar)


def choose_descriptor(audit: Audit, weights: Path | str | None, kept: Sequence[Network] = ()) -> None:
    """Put the network of an audit into its configuration. For `kept` and the errors, see choose_networks."""
    if audit.descriptor_gpus:
        from .._base.machine.installed import require

        require("the argument descriptor", ("torch",))
    if weights:
        audit.config["weights"]["descriptors"] = {"path": str(weights)}
    choose_networks(audit.config, kept, Path(audit.root), partial(encoder_network, kept=kept))
    check_scale(audit.config)


def open_in_process(audit: Audit, on_gpu: bool) -> OpenRun:
    """The run of an audit for the stages of this process. Call choose_descriptor first."""
    weights = local_weights(network_of(audit.config, audit.descriptor_weights), Path(audit.root))
    device = torch_device(Device("cuda" if on_gpu else "cpu"))
    return OpenRun(audit, weights, threads=os.process_cpu_count() or 1, given_device=device)


def listed_samples(audit: Audit) -> list[Made]:
    """The samples of an audit's only model, and the files that are set aside.

    Raises:
        VidmemError: there are none, or they start from frames of training videos.
    """
    ((name, model),) = audit.config["models"].items()
    listed = list_searched(name, model)
    if any(made.target and made.needs_target for made in listed):
        got = "stored samples that start from frames of training videos"
        raise VidmemError("samples that need no target", got, model["path"], "audit them with the command vidmem audit")
    return [replace(made, target="") for made in listed]


def saved_result(run: OpenRun) -> Result:
    """Write the verdict and the table of matches of a finished audit, and open them."""
    # judge_detectors would write the same, but it imports the detectors, which a scan has no use for.
    save_table(run.path(paths.DETECTION_TABLE, name="not_done"), not_done_for_files(run.config["models"]))
    results = Results.of(run)
    save_verdict(results)
    save_csv(run.path(paths.TABLE, name="matches"), matches_table(results))
    return load_results(run.audit.root)
