"""Choose the shards, slices and blocks of each corpus. A stated number wins, then that of the stored run, then the size.

Special cases:
    * A corpus gets at least 2 shards, and one for each GPU that extracts its features. The `shards: 1` that the command writes
      for a small corpus is only a minimum.
    * Samples, controls and searches get as many shards as the largest corpus, up to 16, or more if a model on GPUs needs them.
      The key `sample_shards` replaces that number.
    * The motion of a large corpus of whole videos is scanned in *slices*, and its captions are curated in *blocks*. The keys
      `slices` and `curation.blocks` replace their numbers.
    * A run keeps these numbers in `results/<run>/work/sharding.json`. Another `fraction` of a source may give it more shards.
      A line says if stated or stored shards leave GPUs idle.
    * While a source is missing, `estimate.clips` and `estimate.video_s` stand in for its size.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..._config.audit import Audit
from ..._config.completion import MOST_SAMPLE_SHARDS
from ..._config.first_pass import has_first_pass
from ..._config.schema import Config
from ..._config.sharding import SHARDING, CorpusSize, Sharding
from ..._run import paths
from ..._run.record import MAX_SHARDS, has_stored_work, read_record, shards_of_files, update_record
from .costs import LONGEST_CPU_JOB_S, CostModel
from .gpus import NO_GPUS, Gpus
from .model_shards import shards_for_models
from .quantities import pooled_descriptors, size_of_files
from .table import cost_table

SHARD_VIDEOS = 12_500
"""Most videos in a shard."""
SHARD_IMAGES = 50_000
"""Most images in a shard."""
SHARD_PAIRS = 1_500_000
"""Most frame pairs in a shard of whole videos. That is about 10,000 videos of WebVid."""
SHARD_MEGAPIXELS = 2_000_000
"""Most decoded megapixels in a shard of whole videos."""
UNSLICED_PAIRS = 4_500_000
"""Frame pairs of a corpus up to which the jobs that search its motion scan it themselves: 30,000 videos of WebVid."""
BLOCK_DESCRIPTORS = 300_000
"""Descriptors in a block of the curation. One job curates a corpus with no more keyframes than that."""
SLICE_S = 3600
"""The time in which a core scans a slice for the largest set of queries."""
REGROWTH = 2
"""A corpus gets new slices and blocks when it has grown by this factor. Their jobs must then run again anyway."""


def shard_audit(
    config: Config,
    stated: Mapping[str, Any],
    gpus: int = 0,
    is_job: bool = False,
    available: Gpus = NO_GPUS,
    is_minimum: bool = False,
) -> None:
    """Set the keys `sharding`, `shards` (the most of any corpus) and `sample_shards`.

    Args:
        config: a completed configuration; changed in place.
        stated: the same before its defaults were filled in.
        gpus: number of GPUs that should each get a shard, by `gpus: all`.
        is_job: whether this is the process of a job. It takes what the start of its run has recorded.
        available: the GPUs of this run. They decide the shards that are neither stated nor stored.
        is_minimum: whether it was the command that stated `shards`, for a small corpus. A model may then get more.
    """
    record = read_record(config)
    recorded = {name: Sharding.from_keys(keys) for name, keys in record.get("corpora", {}).items()}
    if is_job and recorded.keys() == config["corpora"].keys():
        _set_keys(config, recorded, record["sample_shards"])
        return
    audit = Audit(config)
    fewest = max(config["shards"], gpus)
    readers = available.number if audit.descriptor_gpus or audit.flow_weights else 0
    corpora = {
        name: _shard_corpus(audit, name, fewest, readers, "shards" in stated, recorded.get(name)) for name in config["corpora"]
    }
    usual = max(min(max(corpus.shards for corpus in corpora.values()), MOST_SAMPLE_SHARDS), gpus)
    _set_keys(config, corpora, usual)
    if stated.get("sample_shards"):
        sample_shards = stated["sample_shards"]
    elif "shards" in stated and not (is_minimum and audit.loaded):
        sample_shards = usual
    else:
        likely = (record.get("sample_shards") or fewest) if is_minimum else fewest
        stored = _stored_sample_shards(audit, record, corpora, likely)
        sample_shards = stored or max(usual, shards_for_models(Audit(config), available))
    _set_keys(config, corpora, sample_shards)
    audit = Audit(config)
    corpora |= {name: _cut_scans(audit, name, corpora[name], recorded.get(name)) for name in audit.audited}
    _set_keys(config, corpora, sample_shards)


def keep_sharding(config: Config, gpus: int = 0) -> None:
    """Record the sharding for the jobs of this run, and for later runs. `gpus` is recorded unless it is 0."""
    keys = {"corpora": config[SHARDING], "sample_shards": config["sample_shards"]}
    update_record(config, keys | ({"gpus": gpus} if gpus else {}))


def shards_by_size(audit: Audit, corpus: str, size: CorpusSize) -> int:
    """The number of shards that a corpus of some size needs; 0 if it is empty."""
    loads = [size.videos / SHARD_VIDEOS + size.images / SHARD_IMAGES]
    if corpus in audit.whole:
        read = size_of_files(audit, corpus, size)
        loads += [read.pairs / SHARD_PAIRS, read.megapixels / SHARD_MEGAPIXELS]
    return min(math.ceil(max(loads)), size.items, MAX_SHARDS)


def _set_keys(config: Config, corpora: Mapping[str, Sharding], sample_shards: int) -> None:
    config[SHARDING] = {name: corpus.as_keys() for name, corpus in corpora.items()}
    config["shards"] = max(corpus.shards for corpus in corpora.values())
    config["sample_shards"] = sample_shards


def _shard_corpus(audit: Audit, name: str, fewest: int, readers: int, is_stated: bool, recorded: Sharding | None) -> Sharding:
    """`readers` is the number of GPUs that can extract features of a new corpus at once."""
    from .measuring import measure_corpus, measure_samples  # a job does without the readers of lists

    size = measure_corpus(audit.config, name)
    if size.origin == "unknown" and recorded:  # its features outlive its files
        size = recorded.size
    fractions = [source["fraction"] for source in audit.config["corpora"][name]["sources"] if "fraction" in source]
    samples = {model: measure_samples(audit.config, model, size) for model in audit.models_of(name, audit.models)}
    corpus = Sharding(fewest, size=size, fractions=fractions, samples=samples)
    if is_stated:
        return corpus
    needed = max(fewest, shards_by_size(audit, name, size))
    stored = _stored_shards(paths.SET.below(audit.root, set=f"corpus-{name}"), recorded, fewest)
    if not stored:
        return corpus._replace(shards=max(needed, readers), origin="size")
    if recorded and recorded.fractions != fractions:
        # Another part reuses the features of the last. With a multiple of its shards, each job finds them in one file.
        stored *= min(math.ceil(needed / stored), MAX_SHARDS // stored)
    return corpus._replace(shards=stored, origin="stored")


def _stored_shards(folder: Path, recorded: Sharding | None, usual: int) -> int | None:
    """The shards of a corpus in the stored run; None if nothing of it has been read."""
    if not any(folder.glob("*")):
        return None
    if recorded and recorded.origin != "stated":
        return recorded.shards
    return shards_of_files([folder], "clip_id", usual)  # a start that stated a number may have read nothing with it


def _stored_sample_shards(audit: Audit, record: Config, corpora: Mapping[str, Sharding], fewest: int) -> int | None:
    """The sample shards of the stored run; None if it has stored nothing that depends on them."""
    root = Path(audit.root)
    if not has_stored_work(root):
        return None
    if any(keys["origin"] != "stated" for keys in record.get("corpora", {}).values()):
        return record["sample_shards"]
    stored = [min(corpus.shards, MOST_SAMPLE_SHARDS) for corpus in corpora.values() if corpus.origin == "stored"]
    usual = max(*stored, record.get("gpus", 0)) if stored else fewest
    generated = [paths.SET.below(root, set=f"generated-{model}") for model in audit.prompted]
    return shards_of_files(generated, "prompt_id", usual) or usual


def _cut_scans(audit: Audit, name: str, corpus: Sharding, recorded: Sharding | None) -> Sharding:
    """The sharding of an audited corpus, with its slices and blocks."""
    root = Path(audit.root)
    if recorded and _still_fits(recorded, corpus) and (paths.SET / "*").find(root, set=f"corpus-{name}"):
        corpus = corpus._replace(slices=recorded.slices, blocks=recorded.blocks, planned_items=recorded.planned_items)
    else:
        slices, blocks = _slices_by_size(audit, name), _blocks_by_size(audit, name)
        corpus = corpus._replace(slices=slices, blocks=blocks, planned_items=corpus.size.items)
    slices = audit.config.get("slices", corpus.slices) if name in audit.whole else 1
    return corpus._replace(slices=min(slices, corpus.shards))


def _still_fits(recorded: Sharding, corpus: Sharding) -> bool:
    is_same = (recorded.shards, recorded.fractions) == (corpus.shards, corpus.fractions)
    return is_same and corpus.size.items <= REGROWTH * recorded.planned_items


def _blocks_by_size(audit: Audit, name: str) -> int:
    read = size_of_files(audit, name, audit.size_of(name))
    return 0 if read.keyframes <= BLOCK_DESCRIPTORS else math.ceil(pooled_descriptors(read) / BLOCK_DESCRIPTORS)


def _slices_by_size(audit: Audit, name: str) -> int:
    """`audit` must have one slice for this corpus, so that the cost of a job is that of a whole scan."""
    if size_of_files(audit, name, audit.size_of(name)).pairs <= UNSLICED_PAIRS:
        return 1
    # The number is recorded, and must also serve if an audit of pairs is later told to scan.
    model = CostModel(Audit(audit.config | {"motion": audit.config["motion"] | {"search": "corpus"}}))
    samples = [f"generated-{one}" for one in audit.models_of(name, audit.models)]
    scans_s = {one: model.job("scan_motion", {"set": one}).cpu_s for one in (f"corpus-{name}", f"controls-{name}", *samples)}
    # Without slices, one job searches all controls, and the other sets are searched in parts.
    unsliced_s = max(scans_s[f"controls-{name}"], max(scans_s.values()) / len(audit.sample_shards))
    if has_first_pass(audit.config) and unsliced_s * cost_table()["margins"]["cpu"] <= LONGEST_CPU_JOB_S:
        return 1
    return max(2, math.ceil(max(scans_s.values()) / SLICE_S))
