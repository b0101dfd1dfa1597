"""Copies of a part of a picture: what whole frames and regions find of them. The rows of their figure."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd

from ..._audit.calibrate.calibration import NEGATIVES
from ..._audit.calibrate.region_controls import REGION_CONTROLS
from ..._audit.search.sharpen import aligned_regions
from ..._base.statistics import IntervalRule
from ..._inputs.video.regions import Box, box_of, cut_region, overlap_of
from ..._metrics.registry import GSSCD, REGIONS, metric_of
from ..._records.match import Match
from ..._records.outputs import validation
from ..._run import paths
from ..region_places import with_region
from .best_matches import best_pairs, pairs_to_send, run_row
from .column_figures import WIDTH, Panel, page_figure, words_figure
from .figures import HELDOUT
from .pair_panels import BELOW_IMAGES, in_a_row, match_lines
from .run import Run

COLUMNS = validation.REGIONS.names


MOST = 8
"""Matches that the figure shows."""
TALLEST = 1.6
"""Most inches of a frame in the figure."""


def make(run: Run) -> None:
    """Make the table of a run. Where regions are not looked up, the table is empty."""
    looked_up = run.corpora if REGIONS in run.kinds else []
    tables = [pd.DataFrame(columns=COLUMNS), *(table for corpus in looked_up for table in found_parts(run, corpus))]
    run.save_table("regions", pd.concat(tables[1:] or tables, ignore_index=True))


def found_parts(run: Run, corpus: str) -> tuple[pd.DataFrame, pd.DataFrame]:
    """Copies of a part that are found, and strangers that are taken for one; see region_rows and stranger_rows."""
    metric, controls = run.settings[REGIONS]["metric"], f"controls-{corpus}"
    known = run.clips(controls), run.scores(controls), run.parts(paths.MATCHED_REGIONS(set=controls))
    scores = run.scores(f"calibration-{corpus}")
    asked = scores[(scores["metric"] == metric) & (scores["kind"] != "positive") & scores["value"].notna()]
    strangers = scores, BestFrames(run, corpus, asked).align, run.thresholds(corpus)
    return region_rows(corpus, *known, metric, run.interval), stranger_rows(corpus, *strangers, metric, run.interval)


class BestFrames:
    """The frames of two clips of a corpus whose regions match best, as the search finds them.

    Args:
        pairs: table of the clips, with the columns clip_id and match.
    """

    def __init__(self, run: Run, corpus: str, pairs: pd.DataFrame):
        ids, self.name, section = {*pairs["clip_id"], *pairs["match"]} - {""}, f"corpus-{corpus}", run.settings[REGIONS]
        self.looked_up = run.features(self.name, REGIONS, ids)
        self.compared = self.looked_up if section["use"] == "both" else run.features(self.name, "content", ids)
        self.frames, self.pair = run.frames, metric_of(section["metric"]).pair
        self.frames.read(self.name, ids)

    def align(self, clip: str, match: str) -> bool:
        """Whether the frames of two clips whose regions match best align."""
        found = self.pair(self.looked_up.of(clip), self.compared.of(match))
        sides = (self.looked_up, clip, found.first), (self.compared, match, found.second)
        one, other = (self.frames.of(self.name, name)[features.seen(name, place)[0]] for features, name, place in sides)
        return aligned_regions(one, other)[0] is not None


def panel_rows(run: Run, model: str) -> list[dict]:
    """Rows of region_panel for the best matches of a model."""
    about, metric, rows = run.models[model], run.settings[REGIONS]["metric"], []
    regions = run.parts(paths.MATCHED_REGIONS(set=f"generated-{model}")).set_index("query")
    made = run.clips(f"generated-{model}").set_index("clip_id")
    count = max(2, MOST // len(run.models))
    pairs = best_pairs(model, run.scores(f"generated-{model}"), run.frames, about["corpus"], metric, count)
    for pair in pairs_to_send(run, pairs):
        region = regions.loc[pair.generated]
        training = run.clip_shards(f"corpus-{about['corpus']}").rows([pair.training]).set_index("clip_id")
        row = run_row(run, pair, run.metric_label(metric))
        match = with_region(Match(), region, training.loc[pair.training], made.loc[pair.generated])
        row |= {
            "image": row["training"][pair.training_frame],
            "seconds": seconds_and_points(match),
            "found": region["query_first"] >= 0,
        }
        rows.append(row | {"image_box": Box(*match.source_box or ()), "frame_box": Box(*match.sample_box or ())})
    return rows


def seconds_and_points(match: Match) -> str:
    """The seconds of both videos that match by a region, and how many points of the two frames do."""
    spans = {"training": match.source_span_s, "generated": match.sample_span_s}
    seconds = [f"{name} video s {span[0]:.1f} to {span[1]:.1f}" for name, span in spans.items() if span]
    return ", ".join([*seconds, f"{match.inliers} matching points"])


def region_rows(
    corpus: str, controls: pd.DataFrame, scores: pd.DataFrame, sharpened: pd.DataFrame, metric: str, interval: IntervalRule
) -> pd.DataFrame:
    """A row for every control of which a part is a copy.

    A copy counts as found if the search names the clip that was copied, and the verdict calls it a match.

    Args:
        controls: clip table of the controls of the corpus, with what each was made of.
        scores: their table of scores.
        sharpened: their matching regions, as sharpen_regions writes them.
        metric: metric of the regions.

    Returns:
        Table of COLUMNS. The last three are medians over the copies that were found. `overlap` is the intersection over union
        of the region found with the part that was copied, and `overlap_of_grid` that of the region of the search.
    """
    made = controls[controls["control"].isin(REGION_CONTROLS)].set_index("clip_id")
    by_frame, by_region = (
        scores[scores["metric"] == name].set_index("clip_id").reindex(made.index) for name in (GSSCD, metric)
    )
    exact = sharpened.set_index("query").reindex(made.index)
    rows = []
    for control in REGION_CONTROLS:
        own = made["control"] == control
        if not own.any():
            continue
        row: dict = {"corpus": corpus, "control": control, "n": int(own.sum())}
        for name, table in (("whole_", by_frame), ("", by_region)):
            right = (table["match"] == made["origin"]) & table["verdict"].eq(True)
            share = interval.share(int(right[own].sum()), int(own.sum()))
            row |= {f"{name}threshold": table["threshold"].max(), f"{name}found": share.value}
            row |= {f"{name}low": share.low, f"{name}high": share.high}
        hits = own & right
        row |= {"overlap_of_grid": _fit(made[hits], exact.loc[hits, "grid_box"])}
        row |= {"overlap": _fit(made[hits], exact.loc[hits, "query_box"])}
        rows.append(row | {"inliers": float(exact.loc[hits, "inliers"].median())})
    return pd.DataFrame(rows, columns=COLUMNS)


def stranger_rows(
    corpus: str, scores: pd.DataFrame, align: Callable[[str, str], bool], thresholds: Mapping[str, float], metric: str,
    interval: IntervalRule,
) -> pd.DataFrame:  # fmt: skip
    """Rows of false alarms: real clips whose true match is known to be absent, by the kinds of NEGATIVES.

    Args:
        scores: scores of the calibration.
        align: function that says whether the best frames of a clip and of its closest reference align, as the verdict does.
        thresholds: metric -> threshold.
        metric: metric of the regions.

    Returns:
        Table of COLUMNS, in which the shares that are found are those that are wrongly called a match.
    """
    rows = []
    for kind in NEGATIVES:
        own = scores[(scores["kind"] == kind) & (scores["normalisation"] == "raw")]
        row: dict = {"corpus": corpus, "control": kind}
        for name, used in (("whole_", GSSCD), ("", metric)):
            known = own[(own["metric"] == used) & own["value"].notna()]
            fired = (known["value"] >= thresholds[used]).to_numpy()
            if used == metric:
                aligned = [
                    bool(match) and align(clip, match) for clip, match in zip(known["clip_id"], known["match"], strict=True)
                ]
                fired = fired | np.array(aligned, bool)
            share = interval.share(int(fired.sum()), len(known))
            row |= {"n": len(known), f"{name}threshold": thresholds[used], f"{name}found": share.value}
            row |= {f"{name}low": share.low, f"{name}high": share.high}
        rows.append(row)
    return pd.DataFrame(rows, columns=COLUMNS)


def _fit(planted: pd.DataFrame, found: pd.Series) -> float:
    """Median overlap of regions that were found with those that were copied; NaN without any."""
    overlaps = [overlap_of(box_of(one), box_of(other)) for one, other in zip(planted["box"], found, strict=True)]
    return float(np.median(overlaps)) if overlaps else np.nan


def region_panel(rows: Sequence[dict]) -> plt.Figure:
    """Figure of copied parts: a training frame beside a generated frame, each with its matching region outlined.

    Args:
        rows: dictionaries with image, frame (uint8 [H, W, 3]), image_box, frame_box, seconds (words on when both match), score,
            threshold, found (whether they match), metric, caption, copies, label, prompt, and file if the clip was generated
            elsewhere.
    """
    if not rows:
        return words_figure("No sample of these models could be scored.")
    panels = []
    for row in rows:
        # Frames that align are a match whatever their score.
        facts = ["flagged" if row["found"] else "not flagged", *row["seconds"].split(", ")]
        sides = [outlined(row[name], row[f"{name}_box"]) for name in ("image", "frame")]
        panels.append(Panel(match_lines(row, rows, WIDTH, facts), in_a_row(sides)))
    return page_figure(panels, 1, TALLEST, headings=BELOW_IMAGES)


def outlined(picture: np.ndarray, box: Box) -> np.ndarray:
    """A copy of a picture with an orange line around a region; uint8 [H, W, 3]."""
    drawn = picture.copy()
    region, width = cut_region(drawn, box), max(1, len(picture) // 64)
    for edge in (region[:width], region[-width:], region[:, :width], region[:, -width:]):
        edge[:] = np.round(np.array(HELDOUT) * 255).astype(np.uint8)
    return drawn
