"""Read the items of a shard. Each gets a row of the clip table, even if it cannot be read.

The frames are stored unless the set is read again for each use. Features that are asked for come from the same decoding.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from ..._base.clip_shards import ClipShards
from ..._base.clip_table import is_usable
from ..._base.identity import shard_of
from ..._base.logs import LOGGER
from ..._base.store import load_tables
from ..._base.text import on_one_line
from ..._config.schema import Config
from ..._inputs.datasets.items.item import Item
from ..._inputs.datasets.side_rows import is_clip
from ..._inputs.listing.kept_listing import KeptListing
from ..._inputs.listing.samples.listing import Made, list_searched, stray_files
from ..._inputs.listing.samples.reading import with_targets
from ..._run import paths
from ..._run.opened import OpenRun
from ...errors import VidmemError
from ..pipeline.files import extract_shard
from ..pipeline.listed_videos import sample_videos, training_videos
from ..pipeline.records import Settings, Video
from ..pipeline.resumed_shard import ResumedShard, ShardJob, item_keys
from .extract import feature_files
from .opening import settings_for

MAX_NAMED_FILES = 100
"""So many files that are no samples are named in the log."""

Listed = list[tuple[dict, Item]]
"""Items of a corpus, each with the keys of its source."""


def read_corpus(run: OpenRun, corpus: str, shard: str, kinds: Collection[str] = ()) -> None:
    """Read one shard of a corpus, and extract some kinds of features: 'content', 'motion', both or none."""
    clips = f"corpus-{corpus}"
    settings = settings_for(run, clips, kinds)
    files = _shard_files(run, clips, shard, kinds)
    job = None if "frames" in files else ShardJob.of(run, corpus, shard)  # a piece holds features, but no frames
    read_listed(run.audit.footage(corpus), corpus, _listed_items(run, corpus, shard), settings, files, job)


def read_listed(
    footage: Config, corpus: str, listed: Listed, settings: Settings, files: dict[str, str], job: ShardJob | None = None
) -> None:
    """Read some items of a corpus into the files of a shard. A `job` does so in pieces, from which it goes on after a kill."""
    threads = 1 if settings.device == "cpu" else settings.threads  # on a CPU, the networks fill the cores

    def videos_of(clip_ids: Collection[str]) -> Iterator[Video]:
        chosen = [(source, item) for source, item in listed if item.clip_id in clip_ids]
        return training_videos(footage, corpus, chosen, settings.whole, threads)

    if job:
        ResumedShard(job, item_keys(footage, listed), settings, files).extract(videos_of)
    else:
        extract_shard(training_videos(footage, corpus, listed, settings.whole, threads), settings, files, footage["size"])


def read_training_frames(run: OpenRun, corpus: str, shard: str) -> None:
    """Store the first window of each video for the training of a reference model, where the audit itself stores no frames."""
    settings = replace(settings_for(run, f"corpus-{corpus}"), whole=False)
    files = {
        "clips": run.audit.path(paths.TRAINING_CLIPS, corpus=corpus, shard=shard),
        "frames": run.audit.path(paths.TRAINING_FRAMES, corpus=corpus, shard=shard),
    }
    read_listed(run.audit.footage(corpus), corpus, _listed_items(run, corpus, shard), settings, files)


def check_training(run: OpenRun, corpus: str) -> None:
    """Raise VidmemError if no training item of a corpus could be read."""
    clips = load_tables(run.audit.listed_shards(f"corpus-{corpus}", "clips")["clips"])
    training = clips[is_clip(clips) & (clips["split"] != "heldout")]
    if is_usable(training).any():
        return
    got = "no image or video"
    for first in training[:1].itertuples():
        got = on_one_line(f"none of {len(training):,}; {json.loads(first.provenance).get('file')}: {first.reason}", 400)
    source = run.config["corpora"][corpus]["sources"][0]
    raise VidmemError("a training item that can be read", got, source["path"], "check the paths and the files")


def read_samples(run: OpenRun, model: str, shard: str, kinds: Collection[str], samples: Sequence[Made] | None = None) -> None:
    """Read one shard of the samples that were generated elsewhere, and extract some kinds of features.

    Args:
        samples: the listed samples of all shards; by default those in the model's folder or list.
    """
    clips, keys = f"generated-{model}", run.config["models"][model]
    settings = settings_for(run, clips, kinds)
    if samples is None:
        samples = _listed_samples(run, model)
    corpus = f"corpus-{keys['corpus']}"
    targets = ClipShards.listed(run.audit.shard_list("clips", corpus)).rows(sample.target for sample in samples)
    targeted = with_targets(samples, targets.set_index("clip_id"), run.path(paths.SET, set=corpus))
    of_shard = [sample for sample in targeted if shard_of(sample[0].prompt_id, run.config["sample_shards"]) == int(shard)]
    files = _shard_files(run, clips, shard, kinds) | {"guidance": run.audit.path(paths.GUIDANCE, set=clips, shard=shard)}
    extract_shard(sample_videos(model, keys, of_shard, settings.whole), settings, files, keys["size"])


def _listed_items(run: OpenRun, corpus: str, shard: str) -> Listed:
    sources = run.config["corpora"][corpus]["sources"]
    return KeptListing(run.path(paths.KEPT_LISTS) / corpus, sources, run.audit.shard_count(corpus)).items(int(shard))


def _listed_samples(run: OpenRun, model: str) -> list[Made]:
    keys = run.config["models"][model]
    samples = list_searched(model, keys)
    if stray := stray_files(model, keys):
        names = ", ".join(stray[:MAX_NAMED_FILES])
        if len(stray) > MAX_NAMED_FILES:
            names += f" and {len(stray) - MAX_NAMED_FILES} more"
        LOGGER.warning("%d files are no clips. They are left out and not counted: %s", len(stray), names)
    return samples


def _shard_files(run: OpenRun, clips: str, shard: str, kinds: Collection[str]) -> dict[str, str]:
    """Group of LISTED_SHARDS -> the file that reading a shard writes."""
    files = {"clips": run.audit.clip_table(clips, shard)} | feature_files(run, clips, shard, kinds)
    if clips not in run.audit.unstored:
        files["frames"] = run.audit.path(paths.FRAMES, set=clips, shard=shard)
    return files
