"""List the prompts of a model, and the negative prompts of its detectors."""

from __future__ import annotations

from pathlib import Path

import pandas as pd

from ..._base.clip_shards import ClipShards
from ..._base.logs import LOGGER
from ..._base.store import load_table, save_table
from ..._base.table_parts import StoredParts
from ..._run import paths
from ..._run.opened import OpenRun
from ..prompts.audit_prompts import CLIP_COLUMNS, prompts_of_file, prompts_of_shards, unprompted
from ..prompts.caption_ranks import REPEAT_COLUMNS, curated_ranks, ranks_by_duplicates, ranks_by_repeats
from ..prompts.heldout_negatives import heldout_negatives
from ..prompts.negatives import negative_prompts, prompts_of_grammar
from ..prompts.prompt_lists import load_prompt_list


def list_prompts(run: OpenRun, model: str) -> None:
    """List captions of the model's corpus, the prompts of a user's file, or no text for an unconditional model."""
    prompts = run.parameters["prompts"]
    corpus = _corpus_of(run, model)
    if count := run.parameters["unconditional"]:
        table = unprompted(count)
    elif prompts["file"]:
        table = prompts_of_file(prompts["file"], corpus, prompts["limit"], prompts["columns"])
    else:
        signals = run.path(paths.CAPTION_SIGNALS, corpus=run.audit.model(model)["corpus"])
        ranks = _ranks(prompts.get("rank"), corpus, signals)
        table = prompts_of_shards(corpus.each(*CLIP_COLUMNS, "status"), prompts["splits"], prompts["limit"], ranks)
    LOGGER.info("%d prompts: %s", len(table), table["status"].value_counts().to_dict())
    save_table(run.path(paths.PROMPTS, model=model), table)


def list_negatives(run: OpenRun, model: str) -> None:
    """List prompts of no training video, from a list or a grammar. A model that starts from a frame gets held-out videos."""
    negatives = run.parameters["negatives"]
    seed = run.config["seed"]
    texts, faults = _negative_texts(negatives["file"], negatives["count"], seed)
    corpus = _corpus_of(run, model)
    captions = (caption for part in corpus.each("caption") for caption in part["caption"].tolist())
    table = negative_prompts(texts, captions, faults)
    if run.audit.model(model)["first_frame"]:
        audited = set(load_table(run.path(paths.PROMPTS, model=model)).query("status == 'ok'")["target"])
        sentences = list(table.query("status == 'ok'")["prompt"]) if negatives["prompted"] else None
        table = heldout_negatives(corpus.held_out, audited, sentences, negatives["count"], seed)
    LOGGER.info("%d negative prompts: %s", len(table), table["status"].value_counts().to_dict())
    save_table(run.path(paths.NEGATIVE_PROMPTS, model=model), table)


def _corpus_of(run: OpenRun, model: str) -> ClipShards:
    return ClipShards.listed(run.audit.corpus_list("clips", run.audit.model(model)["corpus"]))


def _ranks(rank: str | None, corpus: ClipShards, signals: Path) -> pd.Series | None:
    if rank == "captions":
        return ranks_by_repeats(corpus.each(*REPEAT_COLUMNS))
    if rank == "duplicates":
        return ranks_by_duplicates(StoredParts(signals))
    if rank == "curated":
        return curated_ranks(StoredParts(signals, ["prompt", "rank"]))
    return None


def _negative_texts(file: str | None, count: int, seed: int) -> tuple[list[str], list[str]]:
    """The texts of a grammar or a list. For a list, also why each row cannot be used; '' if it can."""
    if not file:
        return [], []
    if Path(file).suffix in (".yaml", ".yml"):
        return prompts_of_grammar(file, count, seed), []
    listed = load_prompt_list(file).table[: count or None]
    return list(listed["prompt"]), list(listed["reason"].where(listed["status"] != "ok", ""))
