"""Was a collection of the user's clips in the training data of the models of an audit?"""

import os
from pathlib import Path

from vidmem._workflow.estimate.fitted_models import claim_for_models


def collection(inputs, params, config: dict, device, threads: int, destination: Path) -> int:
    """Write the answer as JSON, text and page. Return the exit status that tells it."""
    import torch

    from vidmem._base.store import save_json, save_text
    from vidmem._tools.collection.dataset_inference import exit_status
    from vidmem._tools.collection.inquiry import Inquiry
    from vidmem._tools.collection.page import collection_page, evidence_plot

    torch.set_num_threads(threads)
    page = destination.with_suffix(".html")
    for old in (destination, page, destination.with_suffix(".txt")):  # a failure must not leave the answer about other clips
        old.unlink(missing_ok=True)
    answers = Inquiry(inputs, config, device, threads, destination.with_suffix(""), str(params.code), evidence_plot).answers()
    save_json(destination, {"collection": config["collection"], "models": {one["name"]: one["told"] for one in answers}})
    save_text(page, collection_page(Path(config["collection"]).name, config["run"], answers))
    lines = [line for one in answers for line in one["lines"]]
    save_text(destination.with_suffix(".txt"), "\n".join([*lines, f"The page: {page}"]) + "\n")
    return exit_status(answers)


if "snakemake" in globals():
    from vidmem._base.logs import save_status, start_logging

    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    os.environ.setdefault("HF_HUB_OFFLINE", "1")
    config = snakemake.config
    claimed = claim_for_models(snakemake)
    target = Path("results", config["run"], "collection.json")
    status = collection(snakemake.input, snakemake.params, config, claimed, snakemake.threads, target)
    save_status(snakemake.log[0], status)
