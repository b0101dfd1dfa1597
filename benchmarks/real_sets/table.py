"""The first table of docs/reference/accuracy.md, in Markdown, from the outcomes of the samples."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import pandas as pd

from .scoring import TESTS


@dataclass(frozen=True)
class Row:
    """One row of the table.

    Attributes:
        traits: the copies that it counts; all copies of its kind if empty.
        has_negatives: false if another row already counts the set's false positives.
        audit: the trait of its audit, in a set that has one for each.
    """

    set_name: str
    title: str
    kind: str = "content"
    traits: tuple[str, ...] = ()
    has_negatives: bool = True
    audit: str = ""


ROWS = (
    Row("ucf", "published samples of Latte and GLOBER that reproduce UCF-101"),
    Row("ucf-duplicated", "the same samples, with each copied file 12 times in training"),
    Row("ucf-large", "the same samples, among 1,054 training files", audit="published"),
    Row("ucf-renamed", "the same samples, among those files under hashed names"),
    Row("ucf-large", "no model: unseen real clips, among those files", audit="unseen"),
    Row("echo", "echocardiograms that reproduce a training patient"),
    Row("sd-images", "images that Stable Diffusion memorized"),
    Row("subjects", "near-copies by DreamBooth and LoRA", traits=("near-copy",)),
    Row("subjects", "their copies of only a composition or pose", traits=("composition", "pose"), has_negatives=False),
    Row("images-once", "the images of Stable Diffusion, DreamBooth and LoRA in one audit"),
    Row("images-duplicated", "the same images, with each copied file 12 times in training"),
    Row("sprites", "near-copies by a DDPM of icons that exist in several colours", traits=("near-copy",)),
    Row("sprites", "its books with a garbled emblem", traits=("book",), has_negatives=False),
    Row("regenerated", "videos that real models redrew"),
    Row("robots", "episodes of one robot, redrawn by a world model"),
    Row("look-alikes", "other takes, people and moments in a training scene"),
    Row("stills", "single frames of other takes before a fixed camera"),
    Row("webvid-watermark", "samples that show only a training watermark"),
    Row("motion-transfer", "motion, transferred to another subject", "motion"),
    Row("ucf-large", "the same motion, among 1,073 training files", "motion", audit="transfers"),
    Row("ucf-large", "no model: motion of the unseen real clips", "motion", audit="unseen"),
    Row("regenerated", "motion, kept under another subject or setting", "motion"),
    Row("look-alikes", "motion of similar actions and camera moves", "motion"),
    Row("webvid-watermark", "motion of the samples with a watermark", "motion"),
)
ON_REQUEST = ("ucf-large", "ucf-renamed")
"""Sets that have a thousand videos, and are audited only if they are named."""
COLUMNS = TESTS["content"]
HEADER = ("real data", "set", *(f"{samples} {test}" for samples in ("copies", "others") for test in COLUMNS))


def count(outcomes: pd.Series, outcome: str) -> str:
    if outcomes.isna().all():
        return "–"
    if outcomes.eq("unknown").any():
        return "unknown"
    text = f"{outcomes.eq(outcome).sum()} of {len(outcomes)}"
    if wrong := outcomes.eq("wrong source").sum():
        text += f" ({wrong} more with a wrong source)"
    if unscored := outcomes.eq("unscored").sum():
        text += f" ({unscored} without a score)"
    return text


def cells_of(row: Row, outcomes: pd.DataFrame | None) -> list[str]:
    if outcomes is None:
        return ["not measured"] * (2 * len(COLUMNS))
    samples = outcomes[outcomes["kind"] == row.kind]
    if row.audit:
        samples = samples[samples["trait"] == row.audit]
    copies = samples[samples["label"] == row.kind]
    if row.traits:
        copies = copies[copies["trait"].isin(row.traits)]
    negatives = samples[(samples["label"] == "none") & row.has_negatives]
    return [count(copies[test], "found") for test in COLUMNS] + [count(negatives[test], "false positive") for test in COLUMNS]


def set_cell(name: str, missing: Mapping[str, int]) -> str:
    return f"`{name}` **(files missing: {missing[name]})**" if missing.get(name) else f"`{name}`"


def markdown(header: Sequence[str], rows: Sequence[Sequence[str]]) -> str:
    """A table, or '' if it has no rows."""
    lines = [header, ["---"] * len(header), *rows] if rows else []
    return "\n".join(f"| {' | '.join(cells)} |" for cells in lines)


def markdown_table(names: Sequence[str], outcomes: Mapping[str, pd.DataFrame], missing: Mapping[str, int]) -> str:
    """The rows of the named sets, from each set's outcomes, if it has any, and its number of missing files."""
    named = [row for row in ROWS if row.set_name in names]
    rows = [[row.title, set_cell(row.set_name, missing), *cells_of(row, outcomes.get(row.set_name))] for row in named]
    return markdown(HEADER, rows)
