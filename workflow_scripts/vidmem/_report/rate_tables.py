"""The rates by score of the models and of the baseline, with their intervals, as in memorization_rates.csv.

The baseline is how real items score: held-out ones, or else each training item against the other sources.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from types import MappingProxyType

import numpy as np
import pandas as pd

from .._audit.decide.baseline import unseen_clips
from .._audit.decide.evidence import clustered_interval
from .._audit.decide.results import Results
from .._audit.search.scores import VerdictRule, is_defined, lacks_threshold, prompt_verdicts
from .._base.clip_table import usable
from .._base.statistics import IntervalRule, share_columns
from .._base.text import as_stated
from .._metrics.registry import GSSCD, OFS, OWN, UNFILTERED
from .calibrated_thresholds import Calibrated, judged_at, not_calibrated_on

HELD_OUT = "real held-out clips"
"""The stored `model` of the baseline's rows. Programs select by it, so it stays where nothing is held out.

The column `kind` says which items they are, and the printed table names the row after that.
"""


def shares(run: Results, thresholds: Mapping[str, Mapping[str, Calibrated]] = MappingProxyType({})) -> pd.DataFrame:
    """The rate of flagged prompts for each model, and for the baseline of each corpus.

    See memorization_rows and real_rows.

    Args:
        thresholds: corpus -> metric -> threshold that counts in place of the one in force.
    """
    return run.read_once(lambda: _shares(run, thresholds), ("shares", repr(thresholds), repr(run.settings))).copy()


def _shares(run: Results, thresholds: Mapping[str, Mapping[str, Calibrated]]) -> pd.DataFrame:
    rules = {kind: VerdictRule.of(run.settings[kind]) for kind in run.kinds}
    judged = {}
    flagged: dict[str, set[str]] = {corpus: set() for corpus in run.corpora}
    for model, about in run.models.items():
        corpus = about["corpus"]
        scores = run.reviewed(f"generated-{model}", judged_at(run.scores(f"generated-{model}"), thresholds.get(corpus, {})))
        judged[model] = scores
        flagged[corpus].update(scores.loc[scores["verdict"] & (scores["metric"] == rules["content"].metric), "match"])
    references = {corpus: run.clip_shards(f"corpus-{corpus}").rows(names) for corpus, names in flagged.items()}
    rows = []
    for model, about in run.models.items():
        corpus = about["corpus"]
        own = run.clips(f"generated-{model}"), judged[model], references[corpus]
        rows += memorization_rows(model, corpus, *own, rules, run.interval)
    for corpus in run.corpora:
        real = unseen_clips(run, corpus)
        real = not_calibrated_on(real, run.scores(f"calibration-{corpus}")) if thresholds else real
        scores = judged_at(real.scores, thresholds.get(corpus, {}))
        scores = scores.assign(own_source=scores.get("video", scores["clip_id"]).map(run.sources(corpus).of))
        rows += real_rows(corpus, real.clips, scores, rules, run.interval, real.kind)
    table = pd.DataFrame(rows)
    metric = rules["content"].metric
    waived = [name for name in run.corpora if run.in_force[name][metric].is_waived and metric not in thresholds.get(name, {})]
    table.loc[table["corpus"].isin(waived), table.columns.str.fullmatch("content_(share.*|low|high)")] = np.nan
    return as_stated(table)


def memorization_rows(
    model: str, corpus: str, clips: pd.DataFrame, scores: pd.DataFrame, references: pd.DataFrame,
    rules: Mapping[str, VerdictRule], interval: IntervalRule,
) -> list[dict]:  # fmt: skip
    """Rows of `shares` for one model: one for all prompts, and one for every split of the prompts' target clips.

    The denominator of every share is n_prompts. Prompts that failed or were skipped count as not memorised. So do prompts
    without a score; <kind>_scored counts those that have one. A match may be in another split than the target of the prompt.
    content_share_images counts matches with a training image.

    Args:
        clips: clip table of the model.
        scores: table that score_clips writes.
        references: clip table of the corpus, or its rows that are flagged by content.
        rules: kind ('content', 'motion', and 'regions' where they are looked up) -> rule of its verdict.
    """
    content, motion = rules["content"], rules["motion"]
    images = set(references[references["split"] == "image"]["clip_id"])
    matched = scores.assign(verdict=scores["verdict"] & scores["match"].isin(images))
    verdicts = {
        "gsscd": prompt_verdicts(clips, scores, GSSCD, content.samples),
        "ofs": prompt_verdicts(clips, scores, OFS, motion.samples),
        "images": prompt_verdicts(clips, matched, content.metric, content.samples),
        **{kind: prompt_verdicts(clips, scores, rule.metric, rule.samples) for kind, rule in rules.items()},
        "unfiltered": prompt_verdicts(clips, scores, motion.metric + UNFILTERED, motion.samples),
    }
    splits = verdicts["content"]["split"].replace({"": "all"})
    groups = ["all"] + sorted(set(splits) - {"all"})
    return [_memorization_row(model, corpus, split, list(rules), verdicts, splits, interval) for split in groups]


def _memorization_row(
    model: str, corpus: str, split: str, kinds: Sequence[str], verdicts: Mapping[str, pd.DataFrame], splits: pd.Series,
    interval: IntervalRule,
) -> dict:  # fmt: skip
    mask = np.ones(len(splits), bool) if split == "all" else (splits == split).to_numpy()
    own = {name: table[mask] for name, table in verdicts.items()}
    content, plain = own["content"], own["unfiltered"]
    total, usable = len(content), int((content["n_ok"] > 0).sum())
    row = {"model": model, "corpus": corpus, "kind": split, "n_prompts": total, "n_ok": usable, "n_failed": total - usable}
    for name, table in ((kind, own[kind]) for kind in kinds):
        scored = int(table["value"].notna().sum())
        defined = bool(table["defined"].any()) and scored > 0
        row |= share_columns(name, int(table["flagged"].sum()), total, defined, interval) | {f"{name}_scored": scored}
    row["motion_share_unfiltered"] = float(plain["flagged"].mean()) if plain["defined"].any() else np.nan
    row["content_share_images"] = float(own["images"]["flagged"].mean()) if content["defined"].any() else np.nan
    return row | {
        "mean_top_gsscd": float(own["gsscd"]["value"].mean()),
        "mean_top_ofs": float(own["ofs"]["value"].mean()),
        **{
            f"{kind}_share_samples": float(own[kind]["share"].mean()) if own[kind]["defined"].any() else np.nan
            for kind in kinds
        },
    }


def real_rows(
    corpus: str, clips: pd.DataFrame, scores: pd.DataFrame, rules: Mapping[str, VerdictRule], interval: IntervalRule,
    kind: str = "heldout",
) -> list[dict]:  # fmt: skip
    """Rows of `shares` for the real items of the baseline, matched against the members as if they were generated.

    Args:
        clips: clip table, of which the held-out clips count, or all with another `kind`; see Unseen.
        scores: with a column `own_source`, the intervals allow for the takes of a source being alike.
    """
    held = clips[clips["split"] == "heldout"] if kind == "heldout" else clips
    row = {"model": HELD_OUT, "corpus": corpus, "kind": kind, "n_prompts": len(held)}
    row |= {"n_ok": len(usable(held)), "n_failed": len(held) - len(usable(held))}
    for name, rule in rules.items():
        own = scores[scores["metric"] == rule.metric]
        scored = int(own["value"].notna().sum())
        defined = bool(is_defined(own["natural"]).any()) and scored > 0
        row |= share_columns(name, int(own["verdict"].sum()), len(held), defined, interval)
        if defined and "own_source" in own and own["own_source"].duplicated().any():
            items = own.set_index("clip_id").reindex(held["clip_id"]).reset_index()
            found = clustered_interval(items["verdict"].eq(True), items["own_source"].fillna(items["clip_id"]), interval)
            row |= {f"{name}_low": found.low, f"{name}_high": found.high}
        row |= {f"{name}_scored": scored, f"{name}_share_samples": row[f"{name}_share"]}
    plain = scores[scores["metric"] == rules["motion"].metric + UNFILTERED]
    defined = bool(is_defined(plain["natural"]).any())
    row["motion_share_unfiltered"] = float(plain["verdict"].sum() / len(held)) if defined else np.nan
    row["mean_top_gsscd"] = float(scores[scores["metric"] == GSSCD]["value"].mean())
    row["mean_top_ofs"] = float(scores[scores["metric"] == OFS]["value"].mean())
    return [row]


def copies_rows(
    model: str, clips: pd.DataFrame, scores: pd.DataFrame, content: VerdictRule, interval: IntervalRule
) -> list[dict]:
    """Share of prompts that replay their own clip, by number of copies in training. Held-out captions have 0 copies."""
    prompted = clips[clips["target"] != ""]
    if not len(prompted) or lacks_threshold(scores, content.metric):
        return []
    verdicts = prompt_verdicts(prompted, scores, content.metric + OWN, content.samples)
    verdicts["gsscd"] = prompt_verdicts(prompted, scores, GSSCD + OWN, content.samples)["value"]
    videos = verdicts[verdicts["split"] != "image"]
    rows = []
    for kind, table in (("video", videos), ("image", verdicts[verdicts["split"] == "image"])):
        for copies, group in table.groupby("copies", sort=True):
            found = int(group["flagged"].sum())
            share = interval.share(found, len(group))
            row = {"model": model, "data": kind, "copies": int(copies), "n": len(group)}
            row |= {"content_share": share.value, "low": share.low, "high": share.high}
            rows.append(row | {"mean_own_gsscd": float(group["gsscd"].mean())})
    return rows
