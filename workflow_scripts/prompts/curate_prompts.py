"""Write the curated prompts of a corpus with their signals, one-step scores and combined rank, as Parquet with a card."""

import json
from pathlib import Path

from vidmem._audit.pipeline.curation.signals import curated_parts
from vidmem._base.code_location import code_commit
from vidmem._base.hashes import hash_file
from vidmem._base.logs import start_logging
from vidmem._base.store import load_table, save_table_parts, save_text
from vidmem._base.table_parts import StoredParts
from vidmem._models.prompts.prompt_lists import load_named_lists
from vidmem._report.exhibits.prompt_card import COUNTED, prompt_card


def curate_prompts(inputs, corpus: str, curation: dict, output) -> None:
    scores = {Path(path).name.split(".")[0]: load_table(path) for path in inputs.scores}
    lists = load_named_lists(curation["lists"])
    parts = curated_parts(StoredParts(inputs.signals), scores, lists, f"corpus-{corpus}", curation["licence"], output.prompts)
    save_table_parts(output.prompts, parts)
    listed = [entry["path"] for entry in curation["lists"]]
    provenance = {
        "corpus": corpus,
        "curation": curation,
        "index": json.loads(Path(inputs.about).read_text(encoding="utf-8")),
        "commit": code_commit(Path(__file__).parent),
        "sha256": {Path(path).name: hash_file(path) for path in [inputs.signals, *inputs.scores, *listed, output.prompts]},
    }
    save_text(output.card, prompt_card(corpus, Path(output.prompts).name, StoredParts(output.prompts, COUNTED), provenance))


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    curate_prompts(snakemake.input, snakemake.wildcards.corpus, snakemake.params.curation, snakemake.output)
