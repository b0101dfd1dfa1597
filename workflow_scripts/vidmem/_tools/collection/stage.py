"""The stage of `vidmem collection`; see _run/opened.py."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from ..._base.machine.devices import Device
from ..._base.store import save_json, save_text
from ..._run import paths
from ..._run.opened import OpenRun


def collection(run: OpenRun, weights: Sequence[str], device: Device) -> int:
    """Test whether each model was trained on the user's collection. Write the answer, and return its exit status.

    Args:
        weights: the file of the descriptor for each model, in their order.
    """
    import torch  # not before the job has claimed its device

    from .dataset_inference import exit_status
    from .inquiry import Inquiry
    from .page import collection_page, evidence_plot

    torch.set_num_threads(run.threads)
    record = run.path(paths.COLLECTION, ending="json")
    page = run.path(paths.COLLECTION, ending="html")
    text = run.path(paths.COLLECTION, ending="txt")
    for earlier in (record, page, text):  # a failure must not leave the answer about other clips
        earlier.unlink(missing_ok=True)
    answers = Inquiry(run, weights, device, evidence_plot).answers()
    folder = run.config["collection"]
    save_json(record, {"collection": folder, "models": {answer["name"]: answer["told"] for answer in answers}})
    save_text(page, collection_page(Path(folder).name, run.audit.run, answers))
    lines = [line for answer in answers for line in answer["lines"]]
    save_text(text, "\n".join([*lines, f"The page: {page}"]) + "\n")
    return exit_status(answers)
