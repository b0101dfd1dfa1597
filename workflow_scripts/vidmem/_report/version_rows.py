"""The training files that show one memorized picture or shot: the rows of tables/versions.csv."""

from __future__ import annotations

import pandas as pd

from .._audit.decide.results import Results
from .._audit.pipeline.decide import findings_of
from .._records.outputs.findings import VERSIONS
from .match_rows import training_file

COLUMNS = VERSIONS.names
VERSION, UNTESTED, OVERLAP = "version", "untested version", "overlap"


def versions_table(run: Results) -> pd.DataFrame:
    """A row for each file of a memorized training item that has versions or overlaps. The most often memorized come first."""
    rows = []
    for model, about in run.models.items():
        findings = findings_of(run, f"generated-{model}")
        versions = run.matched_sources(model).versions
        repeated = [name for name, group in versions.items() if len(group.tested) > 1 or group.overlaps]
        pairs = findings[
            (findings["kind"] == "content") & findings["memorized"] & findings["listed"] & findings["source"].isin(repeated)
        ]
        named = {name for source in set(pairs["source"]) for name in versions[source].with_overlaps}
        provenance = run.clip_shards(f"corpus-{about['corpus']}").rows(named).set_index("clip_id")["provenance"]
        for first, of_group in pairs.groupby(pairs["source"].map({name: versions[name].tested[0] for name in pairs["source"]})):
            best = of_group.loc[of_group["score"].idxmax()]
            group = versions[first]
            shared = model, best["training_source"], best["source"], of_group["sample"].nunique()
            relations = {name: relation for relation, names in zip((VERSION, UNTESTED, OVERLAP), group) for name in names}
            for name in dict.fromkeys([best["source"], *relations]):
                rows.append((*shared, training_file(provenance[name])[0] or name, name, relations[name]))
    return pd.DataFrame(rows, columns=COLUMNS).sort_values("samples", ascending=False, kind="stable", ignore_index=True)
