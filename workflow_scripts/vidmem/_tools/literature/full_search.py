"""Search a corpus again without the shortcuts of its audit, which miss the best of many weak matches.

The results lie in a temporary folder, so the audit keeps its own.

Special cases:
    * Images are compared as the papers do: each with each, once, without the crops that an audit of whole videos tries.
    * Videos are compared as by an audit without a first pass and without an index.
    * The real items are as many as the audit takes, which are fewer with a first pass.
"""

from __future__ import annotations

import shutil
import tempfile
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

from ..._audit.calibrate.negatives import seconds_of
from ..._audit.decide.results import Results
from ..._audit.extract.clip_features import listed_features
from ..._audit.pipeline.calibrate import search_negatives
from ..._audit.pipeline.files import extract_shard, listed_corpus
from ..._audit.pipeline.listed_videos import sample_videos, training_videos
from ..._audit.pipeline.real_items import excerpts_of
from ..._audit.pipeline.records import Corpus, GivenFrames, Queries, Settings, Video
from ..._audit.pipeline.search import search
from ..._base.clip_table import usable
from ..._base.shards import save_shards
from ..._base.store import save_table
from ..._config.audit import LISTED_SHARDS, Audit
from ..._config.first_pass import has_first_pass
from ..._config.schema import Config
from ..._inputs.listing.corpus import list_corpus
from ..._inputs.listing.samples.listing import list_made
from ..._inputs.listing.samples.reading import with_targets
from ..._run import paths

EXACT = "exact"

SettingsOf = Callable[[Audit, str], Settings]
"""Gives the settings of an audit for one of its sets, with the weights and the device of this job."""


def full_config(run: Results, corpus: str) -> Config:
    """The configuration of a run without its shortcuts; the same one if it has none."""
    config = dict(run.settings)
    if has_first_pass(config):
        config["first_pass"] = False
    sets = [f"corpus-{corpus}", *(f"generated-{model}" for model in run.models_on(corpus))]
    if Audit(config).whole and not any(run.clip_shards(name).has_videos for name in sets):
        config["coverage"] = "windows"
    return config | {"search": config["search"] | {"method": EXACT}}


@contextmanager
def fully_searched(run: Results, corpus: str, settings_of: SettingsOf) -> Iterator[Results]:
    """The matches of a corpus's samples and real items by full_config: those of the run itself, or new ones."""
    config = full_config(run, corpus)
    if config == dict(run.settings):
        yield run
        return
    audit = Audit(config)
    with tempfile.TemporaryDirectory(prefix="vidmem-", ignore_cleanup_errors=True) as folder:
        root = Path(folder)
        _search(run, audit, corpus, settings_of(audit, f"corpus-{corpus}"), root)
        yield Results(root, sorted(root.rglob("*")), config)


def _search(run: Results, audit: Audit, corpus: str, settings: Settings, root: Path) -> None:
    """Save in a folder what scores.py reads of a run."""
    name, footage = f"corpus-{corpus}", audit.footage(corpus)
    videos = training_videos(footage, corpus, list_corpus(footage["sources"]), settings.whole, settings.threads)
    stored = listed_corpus(_describe(videos, settings, root, name))
    real = Corpus(stored.references, stored.footage, sources=run.sources(corpus))
    shutil.copyfile(run.file(paths.SOURCES(corpus=corpus)), paths.SOURCES.below(root, corpus=corpus))
    lengths = []
    for model in run.models_on(corpus):
        clips = f"generated-{model}"
        listed = _describe(_samples(run, model, settings), settings, root, clips)
        frame_lists = [run.lists("frames")[one] for one in (clips, name)]
        given = GivenFrames(frame_lists, {corpus: run.settings["corpora"][corpus]})
        queries = Queries(
            {"content": listed_features(listed, "content", None)}, partial(run.frames.recordings, clips), given=given
        )
        matches = search(queries, real, settings).table("content")
        save_table(paths.MATCHES.below(root, set=clips, part=0, kind="content"), matches)
        lengths.append(seconds_of(queries.clips))
    if settings.whole:
        excerpts = excerpts_of(real.clip_shards, real.sources, lengths, settings)
        save_table(paths.EXCERPTS.below(root, corpus=corpus), excerpts)
        negatives = search_negatives(real, excerpts, settings).table("content")
        save_table(paths.NEGATIVES.below(root, corpus=corpus, part=0), negatives)


def _describe(videos: Iterable[Video], settings: Settings, root: Path, clips: str) -> str:
    """Save the descriptors of a set as one shard, and return the path of its list."""
    files = {group: path.at(root, set=clips, shard=0) for group, path in LISTED_SHARDS["content"].items()}
    extract_shard(videos, settings, files)
    listed = paths.SHARD_LIST.at(root, set=clips, kind="content")
    save_shards(listed, {group: [file] for group, file in files.items()})
    return listed


def _samples(run: Results, name: str, settings: Settings) -> Iterator[Video]:
    model, clips = run.settings["models"][name], f"generated-{name}"
    if model["kind"] == "files":
        listed = list(list_made(name, model))
        targets = run.clip_shards(f"corpus-{model['corpus']}").rows({made.target for made in listed if made.target})
        yield from sample_videos(name, model, with_targets(listed, targets.set_index("clip_id"), run.root), settings.whole)
        return
    rows = usable(run.clips(clips))
    for row, (_, frames) in zip(rows.to_dict("records"), run.frames.each(clips, list(rows["clip_id"])), strict=True):
        yield Video(row, frames)
