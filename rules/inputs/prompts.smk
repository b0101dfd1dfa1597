"""Input functions of prompts.smk. A small corpus has no blocks, and is curated by one job through its index."""

from vidmem._config.other_scale import curation_in_force

CURATION = curation_in_force(config)
_RANKS_BY_SIGNALS = ("curated", "duplicates")
_IS_CURATED = any(model.get("prompts", {}).get("rank") in _RANKS_BY_SIGNALS for model in config["models"].values())
CURATION_PRIORITY = FOR_CONTENT if _IS_CURATED else 0
CLUSTERED_SHARDS = audit.corpus_list(audit.clustered_kind, "{corpus}")


def given_prompts(wildcards):
    """File with the prompts of a model, if the user gives one and it exists."""
    return user_inputs(audit.prompt_files(wildcards.model))


def digest_prompts(wildcards):
    """Digest of the file with the prompts of a model."""
    return digest_prompt_files(audit.prompt_files(wildcards.model), prompt_keys(wildcards).get("columns"))


def prompt_keys(wildcards):
    """Keys of a model that choose its prompts."""
    return config["models"][wildcards.model].get("prompts", {})


def unconditional_samples(wildcards):
    """Number of clips of a model that takes no prompts; 0 for other models."""
    return config["models"][wildcards.model].get("unconditional", 0)


def ranked_captions(wildcards):
    """File with the static signals of the corpus, if the configuration ranks the prompts of a model by them."""
    curated = prompt_keys(wildcards).get("rank") in _RANKS_BY_SIGNALS
    return audit.each(paths.CAPTION_SIGNALS, corpus=config["models"][wildcards.model]["corpus"]) if curated else []


def curation_blocks(wildcards):
    """Number of the blocks in which a corpus is curated."""
    return audit.blocks_of(wildcards.corpus)


def curation_keys(*keys):
    """Some keys of the section `curation`."""
    return {key: CURATION[key] for key in keys}


def pooled_blocks(wildcards):
    """Paths of the pooled descriptors of a tile's two blocks, or of its one."""
    pooled = paths.POOLED_BLOCK(corpus=wildcards.corpus)
    blocks = dict.fromkeys(wildcards.tile.split("-"))
    return {
        "vectors": audit.each(pooled, block=blocks, ending="npy"),
        "segments": audit.each(pooled, block=blocks, ending="parquet"),
    }


def index_or_tiles(wildcards):
    """Paths of what the clusters and the near captions of a corpus are made from."""
    corpus = wildcards.corpus
    if not curation_blocks(wildcards):
        return {
            "index": audit.path(paths.INDEX, corpus=corpus, kind=audit.clustered_kind),
            "lists": audit.path(paths.INDEX_LISTS, corpus=corpus, kind=audit.clustered_kind),
        }
    tiles = audit.tiles_of(corpus)
    return {
        "targets": audit.path(paths.CAPTION_TARGETS, corpus=corpus),
        "links": audit.each(paths.LINKED_TILE, corpus=corpus, tile=tiles),
        "captions": audit.each(paths.CAPTION_TILE, corpus=corpus, tile=tiles),
    }


def how_clustered(wildcards):
    """Path of the record that the card of the curated prompts quotes."""
    if curation_blocks(wildcards):
        return audit.path(paths.CURATION_SAMPLE, corpus=wildcards.corpus, ending="json")
    return audit.path(paths.INDEX_RECORD, corpus=wildcards.corpus, kind="content")
