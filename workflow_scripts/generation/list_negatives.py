"""List negative prompts, for which no clip was planted. They come from a list or are drawn from a grammar.

The negatives of a model that starts from a frame are held-out videos.
"""

from pathlib import Path

from vidmem._base.clip_shards import ClipShards
from vidmem._base.logs import LOGGER, start_logging
from vidmem._base.store import load_table, save_table
from vidmem._models.prompts.heldout_negatives import heldout_negatives
from vidmem._models.prompts.negatives import negative_prompts, prompts_of_grammar
from vidmem._models.prompts.prompt_lists import load_prompt_list


def list_negatives(clips: str, negatives: dict, seed: int, destination: Path, prompts: str | None = None) -> None:
    file, count = negatives["file"], negatives["count"]
    texts, faults = [], []
    if Path(file or "").suffix in (".yaml", ".yml"):
        texts = prompts_of_grammar(file, count, seed)
    elif file:
        listed = load_prompt_list(file).table[: count or None]
        texts, faults = list(listed["prompt"]), list(listed["reason"].where(listed["status"] != "ok", ""))
    corpus = ClipShards.listed(clips)
    captions = (caption for part in corpus.each("caption") for caption in part["caption"].tolist())
    table = negative_prompts(texts, captions, faults)
    if prompts:
        audited = set(load_table(prompts).query("status == 'ok'")["target"])
        sentences = list(table.query("status == 'ok'")["prompt"]) if negatives["prompted"] else None
        table = heldout_negatives(corpus.held_out, audited, sentences, count, seed)
    LOGGER.info("%d negative prompts: %s", len(table), table["status"].value_counts().to_dict())
    save_table(destination, table)


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    inputs, params = snakemake.input, snakemake.params
    list_negatives(inputs.clips, params.negatives, params.seed, Path(snakemake.output[0]), next(iter(inputs.prompts), None))
