"""The report page of a run, put together from its verdict, tables and figures."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from functools import partial
from pathlib import Path

import pandas as pd
import yaml

from ...._base.clip_shards import rows_with
from ...._base.store import save_text, write_atomic
from ...._metrics.registry import KINDS
from ...pipeline.decide import findings_of
from ..corpus_counts import counts_of
from ..exhibits.catalogue import PAGE_FIGURES, PAGE_TABLES
from ..exhibits.contact_sheet import contact_sheet
from ..exhibits.run import Run
from ..exhibits.sample_names import match_with_name, sample_names, training_with_names, verdict_with_names, with_names
from ..match_rows import listed_matches
from ..phrases import is_of_images
from ..summary import chance_of
from . import page_rows, rendering
from .checkpoint_section import checkpoint_parts
from .closest_pairs import closest_pair_parts
from .page_matches import add_files, add_wofs, in_review_order, shown_pairs, sources_of, timelines
from .previews import ROOM, previews
from .table_summaries import findings
from .version_section import version_parts

LEAST = 1_000_000
"""Bytes of previews that even a page keeps which is too large without them."""


def beside(folder: str, name: str, content: bytes) -> str:
    """Address of a file that is written beside the page."""
    write_atomic(Path(folder, name), lambda file: file.write(content))
    return f"{Path(folder).name}/{name}"


def _one_version_each(run: Run, to_fix: pd.DataFrame) -> pd.DataFrame:
    """The advice with one row for each picture or shot."""
    firsts = {name: group.tested[0] for model in run.models for name, group in run.matched_sources(model).versions.items()}
    return to_fix[~to_fix.assign(first=[firsts.get(name, name) for name in to_fix["clip_id"]]).duplicated(["corpus", "first"])]


def _room_beside(parts: Mapping[str, object]) -> int:
    """Bytes that a page of these parts has left for thumbnails and previews."""
    return max(LEAST, ROOM - len(rendering.render_page({**parts, "videos": {}}).encode()))


def write_report(run: Run, page: str, folder: str, threads: int) -> None:
    """The settings of the run are its whole configuration. Without a folder, all is in the page."""
    config = run.settings
    address: Callable[[str, bytes], str] = partial(beside, folder) if folder else rendering.data_address
    metrics: dict[str, str] = {kind: config[kind]["metric"] for kind in KINDS}
    made = [f"generated-{name}" for name in run.models]
    names = sample_names(run)
    matches = [match_with_name(match, names) for model in run.models for match in listed_matches(run, model)]
    rows = page_rows.rows_of_samples(dict(zip(run.models, map(run.clips, made))), matches, names)
    counts = [counts_of(run, corpus) for corpus in run.corpora]
    is_listed = all(count.is_listed for count in counts)
    matched = None if is_listed else {source for name in made for source in findings_of(run, name)["source"].tolist()}
    training = run.table("clips", clip_ids=matched, na_values={f"{kind}_score": "" for kind in KINDS})
    training = training_with_names(training, names)
    verdict = verdict_with_names(json.loads(Path(run.file("verdict.json")).read_text(encoding="utf-8")), names)
    to_fix = with_names(run.table("training_to_fix"), names, "model", "generated", "generated_file")
    to_fix = _one_version_each(run, to_fix)
    known = {what: name for what, name in PAGE_TABLES.items() if run.files(f"tables/{name}.csv")}
    tables = {what: run.table(name, keep_default_na=True) for what, name in known.items()}
    pictures = {what: path for what, name in PAGE_FIGURES.items() for path in run.files(f"figures/{name}.png")}
    inversions = config["inversions"].items()
    inverted = {name: f"{about.get('label', name)} ({about['pipeline']}, {about['path']})" for name, about in inversions}
    add_wofs(run, rows)
    clips = page_rows.rows_of_items(training if is_listed else rows_with(training, sources_of(rows)))
    add_files(run, rows, clips, Path(page))
    pairs = in_review_order(rows)[: config["report"]["pairs"]]
    sheets = {name: contact_sheet(run, name) for name in run.models}
    shown_metrics = {"content": metrics["content"]} if all(map(is_of_images, verdict["models"].values())) else metrics
    row_data = [row.to_page() for row in rows]
    parts = {
        "verdict": verdict, "models": run.models, "rows": row_data, "beside": bool(folder),
        "timelines": timelines(run, matches), "counts": page_rows.clips_of_models(row_data, verdict), "training": clips,
        "labels": page_rows.labels_for_viewer(config["labels"]["file"]),
        "to_fix": page_rows.rows_to_fix(to_fix.to_dict("records")), "chance": list(chance_of(list(verdict["models"].values()))),
        "findings": findings(tables, training, run.models, shown_metrics, inverted, None if is_listed else counts),
        "has_all_items": is_listed, "corpora": config["corpora"],
        "supplied": [name for name, model in config["models"].items() if model["kind"] == "files"],
        "status": run.table("corpus_status").to_dict("records"), "level": config["interval"]["level"],
        "configuration": yaml.safe_dump(dict(config), sort_keys=False, allow_unicode=True),
        "sheets": {name: sheet and address(f"sheet-{name}.jpg", sheet) for name, sheet in sheets.items()},
        "pictures": {what: address(f"{what}.png", Path(path).read_bytes()) for what, path in pictures.items()},
    }  # fmt: skip
    parts["versions"] = version_parts(run, address, threads)
    parts["closest_pairs"] = closest_pair_parts(run, verdict, address, threads)
    room = _room_beside(parts)
    if by_checkpoint := checkpoint_parts(run, verdict, rows, address, room // 2, threads):
        parts |= by_checkpoint
        room = _room_beside(parts)
    videos = dict(previews(shown_pairs(run, pairs), len(pairs), address, room, threads))
    if not is_listed:  # the viewer also names the next training item of each pair that it plays
        others = {pair.other[0] for _, pair in pairs if pair.other} - {clip["clip_id"] for clip in clips}
        clips += page_rows.rows_of_items(rows_with(training, others)) if others else []
    lost = {f"{video.file}: {why}" for key, why in run.frames.lost.items() if (video := run.frames.recording(*key))}
    lost |= {why for why in videos.values() if isinstance(why, str)}
    parts["rows"] = [row.to_page() for row in rows]  # the pairs with previews now know their next training items
    save_text(page, rendering.render_page(parts | {"videos": videos, "lost": sorted(lost)}))
