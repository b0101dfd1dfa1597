"""What the tables of an audit show, each in a sentence or two: the words beside the figures of the report page."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from typing import Any

import pandas as pd

from ..._base.text import percent, some, threshold_text
from ..._invmm.check_words import check_lines, probed_sampler, sampler_lines
from ..._invmm.method.outcome import PROBED
from ..._metrics.registry import KINDS, metric_of
from ..._records.match import score_text
from ..corpus_counts import CorpusCounts
from ..exhibits.calibration import CONFIGURED
from ..exhibits.detection import detector_name, steps_read
from ..exhibits.table_words import CHANCE_AUC, below_chance_note
from ..rate_tables import HELD_OUT
from ..statement import duplication_words, prompts_asked
from .page_rows import place_of


def findings(
    tables: Mapping[str, pd.DataFrame],
    training: pd.DataFrame,
    models: Mapping[str, Mapping[str, Any]],
    metrics: Mapping[str, str],
    inversions: Mapping[str, str],
    counts: Sequence[CorpusCounts] = (),
) -> dict[str, Any]:
    """Sentences by the part of the page that they stand in; 'held_out' and 'prompted' have those of each model.

    Args:
        tables: shares (table 2), calibration, copies, detection (table 3); where made, mitigation and inversion (its images).
        training: the rows of training_rows that the page shows.
        models: model -> its label, and whether it takes a prompt.
        metrics: kind -> metric of the verdict; without motion for an audit of images.
        inversions: inversion -> its name for people.
        counts: those of all corpora.
    """
    labels = {name: about["label"] for name, about in models.items()}
    return {
        "held_out": {name: held_out_prompts(tables["shares"], name) for name in models},
        "prompted": {name: prompts_asked(tables["shares"], name) for name, about in models.items() if about["prompted"]},
        "repeated": duplication_words(sum((one.copies for one in counts), Counter())),
        "copied": copied_most(training),
        "calibration": calibrated(tables["calibration"], tables["shares"], metrics),
        "copies": copies_found(tables["copies"], labels),
        "detection": detected(tables["detection"], labels) + later_steps_below_chance(tables["detection"], labels),
        "mitigation": mitigated(tables["mitigation"], labels) if "mitigation" in tables else [],
        "inversion": inverted(tables["inversion"], inversions) if "inversion" in tables else [],
        "lacking": not_measured(tables, models, [*metrics]),
    }


def not_measured(
    tables: Mapping[str, pd.DataFrame],
    models: Mapping[str, Mapping[str, Any]],
    kinds: Sequence[str] = KINDS,
) -> list[str]:
    """What the audit has no number for, though a part of it was done: scores, detectors and mitigations.

    Args: see findings.
    """
    said, done = [], set(tables["mitigation"]["model"]) if "mitigation" in tables else set()
    for name, about in models.items():
        shares = tables["shares"][(tables["shares"]["model"] == name) & (tables["shares"]["kind"] == "all")]
        parts = [
            *_unscored(shares, "prompts" if about["prompted"] else "samples", kinds),
            *_undefined(tables["detection"], name),
        ]
        parts += [] if name in done or not about["prompted"] else ["No mitigation was configured."]
        said += [f"{about['label']}: {part}" for part in parts]
    return said


def _unscored(shares: pd.DataFrame, things: str, kinds: Sequence[str]) -> list[str]:
    """How many prompts or clips of a model have no score, by kind."""
    return [
        f"There is no {kind} score for {count} of {int(row['n_prompts'])} {things}, which counts as not flagged."
        for row in shares.to_dict("records")
        for kind in kinds
        if (count := int(row["n_prompts"] - row[f"{kind}_scored"]))
    ]


def _undefined(detection: pd.DataFrame, model: str) -> list[str]:
    """Detectors of a model that are not defined, in all cases or in some, with the reason."""
    own = detection[(detection["model"] == model) & (detection["detector"] != "all")]
    lacking, said = own[own["status"] != "ok"], []
    for reason, rows in lacking.groupby("reason", sort=False):
        known = set(own.loc[own["status"] == "ok", "detector"])
        for where, names in (("", set(rows["detector"]) - known), (" in some cases", set(rows["detector"]) & known)):
            if names:
                said.append(f"Detectors that are not defined{where}: {', '.join(sorted(names))}. Reason: {reason}.")
    return said


def held_out_prompts(shares: pd.DataFrame, model: str) -> list[str]:
    """What the prompts of clips that the model never saw bring back.

    Args:
        shares: table 2.
        model: name of the model.
    """
    rows = shares[(shares["model"] == model) & (shares["kind"] == "heldout")]
    if rows.empty or not rows.iloc[0]["n_prompts"]:
        return []
    row = rows.iloc[0]
    total = int(row["n_prompts"])
    counts = {kind: round(row[f"{kind}_share"] * total) for kind in KINDS if pd.notna(row[f"{kind}_share"])}
    said = ", ".join(f"{count} of {total} by {kind}" for kind, count in counts.items())
    comment = " A prompt can reproduce a training item without describing it." if any(counts.values()) else ""
    return [f"Held-out captions that are flagged: {said}.{comment}"] if counts else []


def copied_most(training: pd.DataFrame) -> list[str]:
    """The training clips that are replayed most often and most closely by content.

    Args:
        training: table of training_rows.
    """
    times = "content_verified" if training.get("content_verified", pd.Series(dtype=int)).any() else "content_times"
    often = training.sort_values([times, "content_score", "clip_id"], ascending=[False, False, True])
    close = training[training["content_verdict"].astype(bool)].sort_values(
        ["content_score", "clip_id"], ascending=[False, True]
    )
    if close.empty:
        return ["No training item was flagged for content memorization."]
    most, first = often.iloc[0], close.iloc[0]
    generated = named(first["content_generated"], first["content_generated_file"])
    score = f"sample {generated} scores {score_text(first['content_score'])} of 1"
    verbs = ["Copied" if one.get("content_verified", 1) else "Matched" for one in (first, most)]
    said = [f"{verbs[0]} most closely: training item {named(first['clip_id'], place_of(first), first['caption'])}; {score}."]
    if most[times] > 1:
        item = named(most["clip_id"], place_of(most), most["caption"])
        said.append(f"{verbs[1]} most often: training item {item}; {most[times]} samples match its content.")
    return said


def named(clip: str, *about: str) -> str:
    """A clip by its file, or by its id without one, with its caption.

    >>> named("a", "films/a.mp4", ""), named("a", "", "")
    ('films/a.mp4', 'a')
    """
    name, *rest = about[0] or clip if about else clip, *filter(None, about[1:])
    return f"{name} ({'; '.join(rest)})" if rest else name


def calibrated(table: pd.DataFrame, shares: pd.DataFrame, metrics: Mapping[str, str]) -> list[str]:
    """How many real clips reach the threshold by chance, as the answer counts them, and how many edited copies do.

    Args:
        table: table of calibration_table.
        shares: table 2, which has the real clips.
        metrics: kind -> metric of the verdict.
    """
    real = shares[shares["model"] == HELD_OUT].set_index("corpus")
    rows = table[(table["normalisation"] == "raw") & (table["chosen_on"] == CONFIGURED) & (table["negatives"] == "together")]
    said = []
    for row in rows.to_dict("records"):
        for kind in (kind for kind, metric in metrics.items() if metric == row["metric"]):
            chance = real.loc[row["corpus"]] if row["corpus"] in real.index else pd.Series({f"{kind}_share": None})
            corpus = f", corpus “{row['corpus']}”" * (rows["corpus"].nunique() > 1)
            said.append(f"{kind.capitalize()}{corpus}: {_calibrated(row, kind, chance)}")
    moves = rows.loc[rows["metric"] == metrics.get("motion"), "recall"].notna().any()
    return said + (_on_transfers(rows, metrics["motion"]) if moves else [])


def _on_transfers(rows: pd.DataFrame, metric: str) -> list[str]:
    """What a motion metric finds of real copies of motion, and what the metric beside it finds of the edited ones."""
    said = [metric_of(metric).caveat]
    beside = rows[(rows["metric"] == metric_of(metric).companion) & rows["recall"].notna()]
    for name, recall, corpus in beside[["metric", "recall", "corpus"]].to_numpy():
        label = metric_of(name).label.format(k="k")
        said.append(f"{label}, not used for the verdict, finds {percent(recall)} of the edited copies in corpus “{corpus}”.")
    return [" ".join(said)]


def _calibrated(row: Mapping[str, Any], kind: str, chance: pd.Series) -> str:
    if pd.isna(row["threshold"]):
        return "the calibration supports no threshold."
    total, said = chance.get("n_prompts"), [f"the threshold is {threshold_text(row['threshold'])}."]
    if pd.notna(chance[f"{kind}_share"]):
        reached = f"{round(chance[f'{kind}_share'] * total)} of {total} real items are false positives"
        said.append(f"{reached}{_ends(chance, kind, percent)}.")
        if (n_scored := chance.get(f"{kind}_scored", total)) < total:
            said.append(f"The answer counts only the {n_scored:.0f} that have a score.")
    if pd.notna(row["recall"]):
        said.append(f"Recall is {percent(row['recall'])} on {int(row['n_positive'])} edited copies.")
    return " ".join(said)


def copies_found(table: pd.DataFrame, labels: Mapping[str, str]) -> list[str]:
    """How often a prompt brings back its own clip, by the copies of that clip in training.

    Args:
        table: table of copies_rows.
        labels: model -> its name for people.
    """
    said = []
    for (model, data), rows in table.groupby(["model", "data"], sort=False):
        counts = " ".join(
            f"{_times(int(row.copies))}: {round(row.content_share * row.n)} of {row.n}." for row in rows.itertuples()
        )
        what = "flagged captions, by the repeats of their items in training"
        said.append(f"{labels.get(model, model)}, {data}s: {what}. {counts}")
    return said


def _times(copies: int) -> str:
    return some(copies, "time") if copies else "Held-out"


def detected(table: pd.DataFrame, labels: Mapping[str, str]) -> list[str]:
    """How well the best detectors of the first step tell prompts of clips with many copies from harmless prompts.

    Args:
        table: table 3.
        labels: model -> its name for people.
    """
    rows = table[(table["status"] == "ok") & (table["truth"] == "planted") & table["auc"].notna()]
    rows = rows[(rows["generations"] == 1) & (rows["steps"].astype(str) == "1")]
    rows = rows[(rows["data"] == "video") & rows["copies"].astype(str).str.endswith("+")]
    rows = rows[rows["detector"].map(steps_read) == 1]  # another step says more, and costs more
    return [f"{labels.get(model, model)}: {_detector_words(own)}" for model, own in rows.groupby("model", sort=False)]


def later_steps_below_chance(table: pd.DataFrame, labels: Mapping[str, str]) -> list[str]:
    """The models whose content magnitude is worse than chance over several steps in the printed table, and its note."""
    rows = table[(table["status"] == "ok") & (table["detector"] == "content") & (table["generations"] == 1)]
    rows = rows[rows["copies"] == rows.groupby(["model", "truth", "data"])["copies"].transform("first")]
    is_later = rows["steps"].astype(str) != "1"
    lowest = rows[is_later & (rows["auc"] < CHANCE_AUC)].groupby("model", sort=False)["auc"].min()
    said = [
        f"{labels.get(model, model)}: averaged over several steps, the content magnitude has an AUC as low as {area:.2f}."
        for model, area in lowest.items()
    ]
    return [" ".join([*said, below_chance_note(rows["auc"], is_later)])] if said else []


def _detector_words(rows: pd.DataFrame) -> str:
    """What the best of some detectors find: by AUC, and at 1 % false alarms."""
    best = rows.sort_values(["auc", "detector"], ascending=[False, True]).iloc[0]
    found = rows[rows["tpr_at_1_fpr"].notna()].sort_values(["tpr_at_1_fpr", "detector"], ascending=[False, True])
    copied = f"{int(best['n_positive'])} captions of items that are in training {best['copies'].rstrip('+')} times or more"
    others = f"{int(best['n_negative'])} non-memorized prompts"
    said = [f"{len(rows)} first-step detectors were evaluated on {copied} and {others}."]
    area = f"{best['auc']:.2f}{_ends(best, 'auc', '{:.2f}'.format)}"
    said.append(f"The best by AUC is “{detector_name(best['detector'])}”, with {area}; 0.5 is chance level, 1 is perfect.")
    for row in found.head(1).to_dict("records"):
        share = f"{percent(row['tpr_at_1_fpr'])}{_ends(row, 'tpr', percent)}"
        name = detector_name(row["detector"])
        said.append(f"At a 1 % false-positive rate the best is “{name}”, with a true-positive rate of {share}.")
    if len(rows) > 1:
        said.append("The best detector is selected and scored on the same prompts, so these figures are optimistic.")
    return " ".join(said)


def mitigated(table: pd.DataFrame, labels: Mapping[str, str]) -> list[str]:
    """How many prompts replay before and after every mitigation, with intervals.

    Args:
        table: table of the mitigations, with the columns of mitigation_row.
        labels: model -> its name for people.
    """
    said = []
    for row in table.to_dict("records"):
        parts = [part for kind in KINDS for part in _removed(row, kind)]
        head = f"“{row['name']}” on {labels.get(row['model'], row['model'])}, with {int(row['n_prompts'])} prompts."
        likeness = f"Samples before and after have a similarity of {row['clip_similarity']:.2f} (1 is identical)."
        said.append(" ".join([head, *parts, likeness]))
    return said


def _removed(row: Mapping[str, Any], kind: str) -> list[str]:
    """What a mitigation does to one kind of replay. The same prompts are compared, by McNemar's test."""
    total, counts = int(row["n_prompts"]), []
    for side in ("before", "after"):
        share, low, high = (row[f"{kind}_{part}_{side}"] for part in ("share", "low", "high"))
        if pd.isna(share):
            return []
        counts.append(f"{round(share * total)} of {total} {side} ({percent(low)} to {percent(high)})")
    judged = "a significant change" if row[f"{kind}_p"] < 0.05 else "not significant with this many prompts"
    return [f"{kind.capitalize()}: {counts[0]}, and {counts[1]}; {judged}."]


def inverted(images: pd.DataFrame, names: Mapping[str, str]) -> list[str]:
    """How many images every inverted model paints again from a found noise.

    Args:
        images: table of the inverted images, one row an image.
        names: inversion -> its name for people.
    """
    said = []
    for model, rows in images.groupby("model", sort=False):
        seen = rows["split"] != "heldout"
        counts = [(int((part["n_replicated"] > 0).sum()), len(part)) for part in (rows[seen], rows[~seen])]
        training, held_out = (f"{found} of {total}" for found, total in counts)
        said.append(f"{names.get(model, model)}: inversion replicates {training} training items and {held_out} held-out items.")
        if findings := [*check_lines(rows, None)]:  # the report names a real item only in a pair that it shows
            said += [*findings, "tables/invmm_images.csv names these items."]
        probed = rows.reindex(columns=PROBED)[rows["n_replicated"] > 0].dropna(subset="n_ordinary")
        if len(probed):
            unseen, drawn = int((probed["n_shown"] == 0).sum()), int(probed["n_ordinary"].max())
            said.append(f"{unseen} of the replicated items appear in none of {drawn} ordinary samples.")
        said += sampler_lines(probed_sampler(rows))
    return said


def _ends(row: Mapping[str, Any] | pd.Series, name: str, write: Callable[[float], str]) -> str:
    low, high = row[f"{name}_low"], row[f"{name}_high"]
    return "" if pd.isna(low) else f" ({write(low)} to {write(high)})"
