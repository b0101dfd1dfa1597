"""Score negatives, which have no true match in the corpus, and controls, which have one. Their scores give the thresholds."""

from __future__ import annotations

from dataclasses import replace

import pandas as pd

from ..._base.store import load_tables, save_json, save_table
from ..._config.audit import FEATURES
from ..._metrics.registry import KINDS
from ..._run import paths
from ..._run.opened import OpenRun
from ..._run.paths import RunPath
from ..extract.clip_features import ClipFeatures, listed_features, open_features
from ..pipeline import calibrate as step
from ..pipeline import controls as control_step
from ..pipeline.records import Negatives, Queries
from .opening import (
    comparison_of,
    corpus_by_content,
    corpus_with_motion,
    footage_of,
    footage_of_shard,
    references_of,
    settings_for,
    sources_of,
)
from .scans import scans_of


def calibrate(run: OpenRun, corpus: str) -> None:
    """Save the scores of the negatives and the controls of a corpus, and the thresholds that they support."""
    audit, clips = run.audit, f"corpus-{corpus}"
    settings = settings_for(run, clips)
    real = replace(
        corpus_by_content(run, corpus),
        references={kind: references_of(run, corpus, kind) for kind in audit.kinds},
        comparison=comparison_of(run, corpus),
        regions_with_regions=run.config["regions"]["use"] == "both",
        sources=sources_of(run, corpus),
    )
    of_controls = _all_parts(run, paths.CONTROL_MATCHES(corpus=corpus)) if audit.is_large(corpus) else None
    with scans_of(run, clips):
        baseline = step.calibrate(real, _negatives(run, corpus), _controls(run, corpus), settings, of_controls)
    save_table(run.path(paths.CALIBRATION_SCORES, corpus=corpus), baseline.scores)
    save_json(run.path(paths.CALIBRATED_THRESHOLDS, corpus=corpus), baseline.thresholds)


def search_controls(run: OpenRun, corpus: str, part: int) -> None:
    """Search one shard of the controls of a large corpus, which the calibration alone would not finish."""
    clips, shard = f"controls-{corpus}", str(part)
    settings = settings_for(run, clips)
    table = run.audit.clip_table(clips, shard)
    features: dict[str, ClipFeatures] = {}
    for kind in KINDS:
        array, rows = (run.audit.path(path, set=clips, shard=shard) for path in FEATURES[kind])
        features[kind] = open_features(table, array, rows)
    controls = Queries(features, footage_of_shard(run, clips, shard))
    with scans_of(run, clips, by_motion=True):
        matches = control_step.search_controls(corpus_with_motion(run, corpus), controls, settings)
        save_table(run.path(paths.CONTROL_MATCHES, corpus=corpus, part=part), matches)


def _controls(run: OpenRun, corpus: str) -> Queries:
    clips = f"controls-{corpus}"
    stored_as = {kind: "content" if kind == "regions" else kind for kind in run.audit.kinds}
    features = {kind: listed_features(run.audit.shard_list(kind, clips), stored) for kind, stored in stored_as.items()}
    return Queries(features, footage_of(run, clips)) if run.audit.whole else Queries(features)


def _negatives(run: OpenRun, corpus: str) -> Negatives:
    """What earlier stages found for the real items. Windows are only verified before the calibration."""
    verification = _all_parts(run, paths.VERIFIED(set=f"corpus-{corpus}"))
    if not run.audit.whole:
        return Negatives(excerpts=None, content=None, verification=verification)
    return Negatives(
        excerpts=load_tables(run.each(paths.EXCERPTS, corpus=corpus)),
        content=_all_parts(run, paths.NEGATIVES(corpus=corpus)),
        verification=verification,
        motion=_all_parts(run, paths.MOTION_NEGATIVES(corpus=corpus)),
    )


def _all_parts(run: OpenRun, table: RunPath) -> pd.DataFrame:
    return load_tables(run.each(table, part=run.audit.sample_shards))
