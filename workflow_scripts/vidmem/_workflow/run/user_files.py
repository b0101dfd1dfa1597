"""The user's files as inputs and parameters of rules. An audit can be planned without them; `check_needs` stops its run."""

from __future__ import annotations

import os
import re
import threading
from collections.abc import Iterable, Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING

from ..._base.code_digest import PLANNED, digest_files
from ..._config.sharding import MINIATURE
from ..._inputs.listing.corpus import LISTED_FILES
from ..._models.prompts.sample_prompts import n_changed
from ..._run.paths import KEPT_LISTS
from ...errors import VidmemError
from .configuration import tell
from .context import Run

if TYPE_CHECKING:
    from ..._base.job_recipes import LaterText
    from ..._inputs.listing.kept_listing import KeptListing

_LISTING_LOCK = threading.Lock()


def existing(paths: Iterable[str]) -> list[str]:
    """Those of the paths that exist."""
    return [path for path in paths if Path(path).exists()]


def user_inputs(paths: Iterable[str]) -> list[str]:
    """The user's files as inputs of a rule, which has their digest among its parameters.

    A path is left out if Snakemake would read a part of it as a wildcard or a variable, or could not record it.
    """
    return [path for path in existing(paths) if path.isprintable() and not re.search(r"[{}]|<\w+>", path)]


def digest_prompt_files(paths: Sequence[str], columns: Mapping[str, str] | None = None) -> str:
    """Digest of lists of prompts. It marks those of which comments or options are left out."""
    return digest_files(*paths) + "-options" * any(n_changed(path, columns) for path in paths)


def listing_of(run: Run, corpus: str) -> KeptListing:
    """The items of a corpus, by shard."""
    from ..._inputs.listing.kept_listing import KeptListing

    sources = run.config["corpora"][corpus]["sources"]
    return KeptListing(KEPT_LISTS.below(run.audit.root) / corpus, sources, run.audit.shard_count(corpus))


@cache
def digest_corpus(run: Run, corpus: str) -> tuple[list[str], VidmemError | None]:
    """Digest of each shard of a corpus, and what is wrong with its lists, or None. They are read once for all shards."""
    try:
        listing = listing_of(run, corpus)
        if (items := run.audit.size_of(corpus).items) > LISTED_FILES and not listing.folder.is_dir():
            tell([f"Listing the corpus {corpus} once: about {items:,} items, at 1 to 4 minutes a million."])
        return listing.digests(), None
    except VidmemError as error:
        return [str(error)] * run.audit.shard_count(corpus), error


def shard_digest(run: Run, corpus: str, shard: int) -> LaterText | str:
    """Digest of the items of one shard, so that a new clip changes only its own shard.

    Only the main process computes it, when it compares finished results or starts a job. So a new audit is planned at once.
    """
    from ..._base.job_recipes import LaterText

    def find() -> str:
        with _LISTING_LOCK:  # jobs start in threads
            return digest_corpus(run, corpus)[0][shard]

    return LaterText(find) if run.invocation.is_main_process and not os.environ.get(MINIATURE) else PLANNED
