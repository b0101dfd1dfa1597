"""The best SSCD score of each sample and real item, as other papers take it: without a verdict, and with all duplicates.

Special cases:
    * The row `training` has up to `calibration.negatives` items. Somepalli et al. call it the background.
    * A training item is scored with its versions by the stored descriptors, without refinement. A real video takes part with
      an excerpt of up to a sample's length.
    * Your decisions on pairs change no number.
"""

from __future__ import annotations

import pandas as pd

from ..._audit.calibrate.negatives import MATCHES_PER_EXCERPT
from ..._audit.decide.results import Results
from ..._audit.pipeline.real_items import excerpts_of
from ..._audit.pipeline.settings import settings_of
from ..._audit.search.content_search import exact_matches
from ..._audit.sources.table import Sources
from ..._audit.verify.grades import LEFT_OUT
from ..._base.store import stacked
from ..._config.audit import Audit
from ..._inputs.datasets.side_rows import is_clip
from ..._metrics.registry import GSSCD, metric_of
from ..._run import paths

SAMPLES = "samples"
HELD_OUT = "held-out"
TRAINING = "training"


def stated_sources(run: Results, corpus: str) -> Sources:
    """The training sources without their versions, which the papers count as matches."""
    return run.sources(corpus).as_stated()


def sample_scores(run: Results, model: str) -> pd.Series:
    """Clip id -> best score, only of the samples that were compared."""
    return _best(run.parts(paths.MATCHES(set=f"generated-{model}", kind="content")))


def real_scores(run: Results, corpus: str) -> dict[str, pd.Series]:
    """The same for the held-out items, and the training items of the baseline, each among the other sources; NaN for none."""
    sources = run.sources(corpus)
    if not run.files(paths.NEGATIVES(corpus=corpus)):
        items, matches = _search_stored(run, corpus)
    else:
        items = run.parts(paths.EXCERPTS(corpus=corpus))
        matches = run.parts(paths.NEGATIVES(corpus=corpus))
        if sources.repeated:  # the audit has left versions out of both tables
            items, rough = _search_stored(run, corpus)
            is_version = rough["query"].map(sources.of) == rough["reference"].map(sources.of)
            matches = stacked([matches, rough[is_version | ~rough["query"].isin(matches["query"])]])
    held_out = run.clip_shards(f"corpus-{corpus}").held_out
    sets = {HELD_OUT: held_out[is_clip(held_out)], TRAINING: items[items["kind"] == LEFT_OUT]}
    return {name: _best(matches).reindex(of_set["clip_id"]) for name, of_set in sets.items() if len(of_set)}


def _search_stored(run: Results, corpus: str) -> tuple[pd.DataFrame, pd.DataFrame]:
    """The real items and their matches. An audit stores only their scores outside their versions."""
    name = f"corpus-{corpus}"
    settings = settings_of(Audit(dict(run.settings)), name)
    sources = stated_sources(run, corpus)
    items = excerpts_of(run.clip_shards(name), sources, [], settings)
    queries = run.features(name, "content", items["clip_id"])
    matches = stacked(
        [
            exact_matches(metric_of(GSSCD), queries, ids, others, MATCHES_PER_EXCERPT, settings.search.block, "")
            for ids, others in sources.searches(list(items["clip_id"]), run.descriptors(name))
        ]
    )
    is_own = matches["query"].map(sources.of) == matches["reference"].map(sources.of)
    return items, matches[~is_own]


def _best(matches: pd.DataFrame) -> pd.Series:
    return matches[matches["metric"] == GSSCD].groupby("query")["score"].max().astype(float).clip(upper=1)
