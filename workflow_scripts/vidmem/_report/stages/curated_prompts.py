"""Write the curated prompts of a corpus."""

from __future__ import annotations

import json
from pathlib import Path

from ..._audit.pipeline.curation.signals import curated_parts
from ..._base.code_location import code_commit
from ..._base.hashes import hash_file
from ..._base.store import load_table, save_table_parts, save_text
from ..._base.table_parts import StoredParts
from ..._models.prompts.prompt_lists import load_named_lists
from ..._run import paths
from ..._run.opened import OpenRun
from ..exhibits.prompt_card import COUNTED, prompt_card


def curate_prompts(run: OpenRun, corpus: str, how_clustered: Path) -> None:
    """Write the prompts with their signals, one-step scores and combined rank, as Parquet with a card.

    Args:
        how_clustered: the record of the index or of the pooled descriptors, which the card quotes.
    """
    audit = run.audit
    curation = run.config["curation"]
    signals = audit.path(paths.CAPTION_SIGNALS, corpus=corpus)
    score_files = {model: audit.path(paths.ONE_STEP_SCORES, model=model) for model in audit.models_of(corpus, audit.guided)}
    scores = {model: load_table(file) for model, file in score_files.items()}
    lists = load_named_lists(curation["lists"])
    prompts = audit.path(paths.CURATED_PROMPTS, corpus=corpus, ending="parquet")
    parts = curated_parts(StoredParts(signals), scores, lists, f"corpus-{corpus}", curation["licence"], prompts)
    save_table_parts(prompts, parts)

    provenance = {
        "corpus": corpus,
        "curation": curation,
        "index": json.loads(how_clustered.read_text(encoding="utf-8")),
        "commit": code_commit(Path(__file__).parent),
        "sha256": {Path(file).name: hash_file(file) for file in [signals, *score_files.values(), *audit.prompt_lists, prompts]},
    }
    card = prompt_card(corpus, Path(prompts).name, StoredParts(prompts, COUNTED), provenance)
    save_text(run.path(paths.CURATED_PROMPTS, corpus=corpus, ending="md"), card)
