"""Find where a match of regions shows a part of a training clip, and for how long."""

from __future__ import annotations

from typing import Any

import pandas as pd

from ..._base.logs import progress
from ..._base.machine.threads import in_order
from ..._base.store import load_table, save_table
from ..._inputs.datasets.clip_frames import Frames
from ..._inputs.video.regions import box_of
from ..._run import paths
from ..._run.opened import OpenRun
from ..calibrate.thresholds import thresholds_of
from ..extract.descriptors import describer, preset_named
from ..search.sharpen import SPAN, sharpened_match

_ADDED_COLUMNS = {"query_box": str, "reference_box": str, "inliers": int, "aligned": bool, **dict.fromkeys(SPAN, int)}


def sharpen_regions(run: OpenRun, clips: str, part: int) -> None:
    """Save the best match of each clip in one part of a set, with exact boxes."""
    corpus = run.audit.corpus_of(clips)
    metric = run.parameters["metric"]
    describe = describer(preset_named(run.parameters["preset"]), run.weights, run.threads, run.device)
    threshold = thresholds_of(run.path(paths.THRESHOLDS), corpus, [metric])[metric]
    frames = Frames.listed(run.audit.lists("frames", [clips, f"corpus-{corpus}"]), run.parameters["corpora"])
    threads = 1 if run.device == "cpu" else run.threads  # on a CPU, the network fills the cores

    matches = load_table(run.path(paths.MATCHES, set=clips, part=part, kind="regions"))
    best = matches[(matches["rank"] == 1) & (matches["reference"] != "")].reset_index(drop=True)
    pairs = [((clips, row.query), (f"corpus-{corpus}", row.reference)) for row in best.itertuples()]
    with_frames = zip(best.itertuples(), frames.pairs(pairs, threads=threads), strict=True)

    def sharpened(match: tuple[Any, Any]) -> dict[str, Any]:
        row, (sample, source) = match
        frame_numbers = row.query_frame, row.reference_frame
        boxes = box_of(row.query_box), box_of(row.reference_box)
        return sharpened_match(sample, source, frame_numbers, boxes, row.score, threshold, describe)

    rows = list(progress(in_order(sharpened, with_frames, threads), "regions", len(best), "pair"))
    added = pd.DataFrame(rows, columns=list(_ADDED_COLUMNS)).astype(_ADDED_COLUMNS)
    kept = best.drop(columns="reference_box").rename(columns={"query_box": "grid_box"})
    save_table(run.path(paths.MATCHED_REGIONS, set=clips, part=part), pd.concat([kept, added], axis=1))
