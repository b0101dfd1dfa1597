"""The numbers of other papers, with a row for each model, for each of its checkpoints, and for the real items."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from contextlib import nullcontext
from pathlib import Path
from typing import Any, Literal

import pandas as pd

from ... import __version__
from ..._audit.decide.results import Results
from ..._base.clip_table import REFERENCE_SPLITS
from ..._base.reasons import REASON_COLUMNS, Code, Reason, joined, reason_columns
from ..._config.audit import Audit
from ..._inputs.datasets.sample_provenance import file_of
from ..._inputs.listing.samples.first_frames import folder_of_first_frames
from ..._inputs.listing.trainers.checkpoint_files import find_weights
from ..._inputs.listing.trainers.sample_names import names_setting, read_sample_names
from ..._metrics.literature import PIXEL_RULES, dataset_similarity
from ..._records.outputs.tools import LITERATURE
from ..._report.corpus_counts import counts_of
from ..._report.coverage import unread_keys, unsplit_sheets
from ..._report.phrases import sheets_in_words, unread_files
from ...errors import VidmemError
from .full_search import EXACT, SettingsOf, full_config, fully_searched
from .images import size_words
from .pixels import PixelSearch, Side, search_pixels
from .scores import HELD_OUT, SAMPLES, TRAINING, real_scores, sample_scores

SSCD_RATE = "sscd_above_half"
RATES = [*PIXEL_RULES, SSCD_RATE]
IMAGE_COUNTS = [*(f"{rule}_distinct" for rule in PIXEL_RULES), "n_images", "n_training_images"]
COLUMNS = LITERATURE.names
OPTIONAL_INTEGERS = ["step", "epoch", "n_resized", *(f"{rate}_count" for rate in RATES), *IMAGE_COUNTS]


def literature_table(run: Results, settings_of: SettingsOf) -> pd.DataFrame:
    """A table of COLUMNS and `reason_code`. A number that is not defined is missing, and `reason` says why.

    Raises:
        VidmemError: nothing was compared, and no unread file explains it; or an image cannot be read again.
    """
    rows = [row for corpus in run.corpora for row in _rows_of_corpus(run, corpus, settings_of)]
    table = pd.DataFrame(rows, columns=COLUMNS).astype(dict.fromkeys(OPTIONAL_INTEGERS, "Int64"))
    table = table.assign(**reason_columns([row["reason"] for row in rows]))
    samples = table[table["set"] == SAMPLES]
    if not samples["n"].any() and samples["not_read"].eq("").all():
        expected = "a sample that can be compared" if table["n_training"].any() else "a training item that can be read"
        raise VidmemError(expected, "none", str(run.root), "vidmem audit says why")
    return table


def _rows_of_corpus(run: Results, corpus: str, settings_of: SettingsOf) -> Iterator[dict[str, Any]]:
    about = _about_corpus(run, corpus)
    with fully_searched(run, corpus, settings_of) if about["n_training"] else nullcontext(run) as searched:
        scores = {
            Side(model, SAMPLES): sample_scores(searched, model).reindex(run.clips(f"generated-{model}")["clip_id"])
            for model in run.models_on(corpus)
        }
        if about["n_training"]:
            scores |= {Side("", name): of_set for name, of_set in real_scores(searched, corpus).items()}
    pixels = PixelSearch()
    if about["n_training"]:
        pixels = search_pixels(run, corpus, {side: list(of_side.dropna().index) for side, of_side in scores.items()})
    for side, of_side in scores.items():
        about_side = (
            about
            | side._asdict()
            | {"search": _search_of(run, corpus, side), "not_read": "; ".join(_not_read(run, corpus, side))}
        )
        row = about_side | _numbers(run, side, of_side, pixels)
        if side.model and not row["n"] and row["not_read"]:
            row["reason"] = joined(row["reason"], Reason(Code.UNREAD, row["not_read"]))
        yield row
        for checkpoint, clip_ids in _checkpoints(run, side.model):
            yield about_side | checkpoint | _numbers(run, side, of_side[clip_ids], pixels)


def _about_corpus(run: Results, corpus: str) -> dict[str, Any]:
    name = f"corpus-{corpus}"
    counts = counts_of(run, corpus)
    audit = Audit(dict(run.settings))
    return {
        "corpus": corpus,
        "run": "",
        "n_training": counts.n_training_read,
        "n_training_unread": sum(counts.training.values()) - counts.n_training_read,
        "preset": audit.preset_of(name),
        "version": __version__,
    }


def _not_read(run: Results, corpus: str, side: Side) -> Iterator[str]:
    """Yield the files that the numbers of a side leave out. Each may hold any number of images, so counts do not tell."""
    shards = run.clip_shards(f"corpus-{corpus}")
    real: dict[Literal["training", "held_out"], tuple[str, ...]] = {"training": REFERENCE_SPLITS}
    if side.set == HELD_OUT:
        real["held_out"] = ("heldout",)
    for name, splits in real.items():
        parts = shards.each("split", "provenance", *REASON_COLUMNS)
        if found := unread_keys(clips[clips["split"].isin(splits)] for clips in parts):
            yield unread_files(found, name)
    if side.model:
        samples = run.clips(f"generated-{side.model}")
        if found := unread_keys([samples]):
            yield unread_files(found, "generated")
        if sheets := sheets_in_words(unsplit_sheets(samples)):
            yield f"{sheets} (--grid states rows and columns)"


def _search_of(run: Results, corpus: str, side: Side) -> str:
    """How the search differs from a product of all frames' descriptors; EXACT if it does not."""
    audit = Audit(full_config(run, corpus))
    name = f"corpus-{corpus}"
    sets = [name, f"generated-{side.model}"] if side.model else [name]
    model = run.settings["models"].get(side.model, {})
    differences = {
        "refined": audit.whole,
        "windows": not audit.whole and any(run.clip_shards(one).has_videos for one in sets),
        "without given frames": folder_of_first_frames(model) or model.get("first_frame"),
    }
    return ", ".join(difference for difference, applies in differences.items() if applies) or EXACT


def _checkpoints(run: Results, model: str) -> Iterator[tuple[dict[str, Any], list[str]]]:
    """Yield each checkpoint that the names of a model's samples state, in the order of training, with their clip ids."""
    if not model or run.settings["models"][model]["kind"] != "files":
        return
    path = Path(run.settings["models"][model]["path"])
    files = run.clips(f"generated-{model}").set_index("clip_id")["provenance"].map(file_of)
    names = read_sample_names(sorted(filter(None, files)), names_setting(run.settings), path)
    abandoned = find_weights(path, names).abandoned if names else ()
    samples = defaultdict(list)
    for clip_id, file in files.items():
        if file in names and file not in abandoned:
            name = names[file]
            samples[name.run, name.step, name.epoch if name.step is None else None].append(clip_id)
    for key in sorted(samples, key=lambda key: (key[0], key[2] or 0, key[1] or 0)):
        yield dict(zip(("run", "step", "epoch"), key, strict=True)), samples[key]


def _numbers(run: Results, side: Side, scores: pd.Series, pixels: PixelSearch) -> dict[str, Any]:
    compared = scores.dropna()
    row: dict[str, Any] = {"n": len(compared), "n_not_compared": len(scores) - len(compared)}
    if compared.empty:
        hint = "; a training item needs another source, so try --sources files" if side.set == TRAINING else ""
        return row | {"reason": f"no item was compared{hint}"}
    similarity = dataset_similarity(compared)
    row |= {"sscd_p95": similarity.p95} | _rate_columns(run, SSCD_RATE, similarity.rate, len(compared))
    if side in pixels.reasons:
        return row | {"reason": pixels.reasons[side]}

    outcomes = pixels.outcomes_of(side, compared.index)
    reasons = []
    for name, rule in PIXEL_RULES.items():
        if outcomes[name].notna().all():
            row |= _rate_columns(run, name, outcomes[name].mean(), len(outcomes))
            row[f"{name}_distinct"] = outcomes.loc[outcomes[name], "nearest"].nunique()
        else:
            reasons.append(f"{name} needs {rule.last} training images to compare each item with")
    return row | {
        "pixels": size_words(pixels.size),
        "n_resized": pixels.n_resized,
        "n_images": len(outcomes),
        "n_training_images": pixels.n_training,
        "range": pixels.ranges.get(side, pixels.training_range),
        "training_range": pixels.training_range,
        "reason": "; ".join(reasons),
    }


def _rate_columns(run: Results, name: str, rate: float, total: int) -> dict[str, float]:
    count = round(rate * total)
    interval = run.interval.share(count, total)
    return {name: rate, f"{name}_count": count, f"{name}_low": interval.low, f"{name}_high": interval.high}
