"""The training sources before the first job: a wrong setting is refused, and what was recognized is named."""

from __future__ import annotations

from itertools import islice

from ..._base.text import on_one_line, short_name, some
from ..._config.schema import Config
from ..listing.corpus import LISTED_FILES, listed_items
from ..listing.source_names import AUTO, File, named_sources, setting_of, ways_in_words


def source_lines(config: Config, corpus: str) -> list[str]:
    """A line on the sources of a corpus, if some have several files or the user has stated them.

    Raises:
        VidmemError: see named_sources.
    """
    setting = setting_of(config)
    datasets = [dataset for dataset in config["corpora"][corpus]["sources"] if not dataset["repository"]]
    items = (item for dataset in datasets for item in islice(listed_items(dataset), LISTED_FILES))
    files = [
        File(item.clip_id, item.name, item.source, item.scene) for item in items if not item.problem and item.split != "heldout"
    ]
    named = named_sources(files, setting, datasets)
    names = {source.name for source in named.values()}
    if not named or (setting == AUTO and len(names) == len(named)):
        return []
    ways = on_one_line(ways_in_words(source.found_by for source in named.values()))
    line = f"Training sources: {some(len(named), 'file')} of {some(len(names), 'source')}, by {ways}"
    line += f", such as {short_name(min(names), 40)}"
    if others := len(files) - len(named):
        line += f"; {some(others, 'other file')} as one source each"
    if len(files) >= LISTED_FILES:
        line += f", among the first {LISTED_FILES:,} of each data set"
    return [f"{line} (--sources)"]
