"""Tools to draw with. Figures are safe for colour-blind readers, readable in print, and have equal bytes on every run."""

from __future__ import annotations

import base64
import io
import re
import zlib
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

import cv2
import matplotlib

matplotlib.use("Agg")

import matplotlib.pyplot as plt
import numpy as np
import pandas as pd
from matplotlib.colors import to_rgb
from matplotlib.text import Text

from ..._base.store import writing
from .fonts import drawable, installed_families, split_line

PALETTE = [to_rgb(f"#{colour}") for colour in (
    "0173b2", "de8f05", "029e73", "d55e00", "cc78bc", "ca9161", "fbafe4", "949494", "ece133", "56b4e9")]  # fmt: skip
"""Ten colours that colour-blind readers tell apart: the palette `colorblind` of seaborn, which takes half a second to load."""
MEMBER, HELDOUT, UNRELATED, IMAGE = PALETTE[0], PALETTE[1], PALETTE[7], PALETTE[2]
DPI = 200
PRINT_DPI = 300
"""Pixels an inch of the photographs in a PDF or an SVG. Publishers ask for so many, and more only take time to compress."""
POINTS = 8
"""Size of the type: that of a paper's footnotes."""
PICTURE = "picture"
"""Id of the images of panel_figure."""
_BLACK_PICTURE = re.compile(rb'base64,[^"]*(?="[^>]* id="picture(\d+)")')
STYLE = {
    "font.family": list(installed_families()), "font.size": POINTS, "axes.titlesize": POINTS, "axes.titlepad": 4,
    "legend.frameon": False, "legend.borderpad": 0, "legend.labelspacing": 0.25, "legend.handlelength": 1.8,
    "legend.handletextpad": 0.5, "legend.columnspacing": 1, "lines.markersize": 4,
    "figure.dpi": 100, "savefig.dpi": DPI, "svg.hashsalt": "vidmem", "svg.fonttype": "none", "axes.grid": True,
    "grid.alpha": 0.3, "axes.spines.top": False, "axes.spines.right": False,
    "text.hinting": "no_hinting",  # so that words are as wide in the PNG as in the PDF
    "pdf.fonttype": 42,  # TrueType, because publishers refuse Matplotlib's usual fonts of Type 3
}  # fmt: skip


def save_figure(figure: plt.Figure, path: Path | str, about: str = "") -> None:
    """Save as PNG, SVG and PDF, at the figure's size. The files hold no date, so that equal data give equal bytes.

    Args:
        about: what the PNG says of itself in its metadata; '' for nothing.
    """
    stem = str(path).removesuffix(".png")
    for text in figure.findobj(Text):  # names of models are the user's, too
        text.set_text(drawable(text.get_text()))
    # The style is set again, because its hash salt makes the ids in an SVG equal on every run.
    with plt.rc_context(STYLE):
        # Each file would else lay the figure out again, which takes longer than drawing it.
        figure.set_dpi(plt.rcParams["savefig.dpi"])
        _settle_layout(figure)
        png = io.BytesIO()
        # Photographs hardly shrink by the usual method, which takes five times as long.
        has_photos = any(axis.images for axis in figure.axes)
        options = {"compress_type": zlib.Z_RLE} if has_photos else {"compress_level": 3}
        metadata = {"Software": None, **({"Description": about} if about else {})}
        figure.savefig(png, format="png", metadata=metadata, pil_kwargs=options)
        files = {"png": png.getvalue(), "pdf": _as_pdf(figure), "svg": _as_svg(figure)}
    for suffix, content in files.items():
        with writing(f"{stem}.{suffix}") as file:
            file.write(content)
    plt.close(figure)


def _settle_layout(figure: plt.Figure) -> None:
    """Place the panels for good. Their positions are rounded, because a PDF would show the solver's varying last digits."""
    if engine := figure.get_layout_engine():
        engine.execute(figure)
        for axis in figure.axes:
            axis.set_position(tuple(np.round(axis.get_position(original=True).bounds, 7)))
    figure.set_layout_engine(None)


def _as_pdf(figure: plt.Figure) -> bytes:
    pdf = io.BytesIO()
    figure.savefig(pdf, format="pdf", metadata={"CreationDate": None, "Creator": None, "Producer": None})
    return pdf.getvalue()


def _as_svg(figure: plt.Figure) -> bytes:
    """Matplotlib has no setting for the slow compression of embedded images. So it gets black ones, which are replaced."""
    pictures = {}
    for number, image in enumerate(image for axis in figure.axes for image in axis.images if image.get_gid() == PICTURE):
        pixels = np.asarray(image.get_array())
        image.set(data=np.zeros_like(pixels), gid=f"{PICTURE}{number}")
        pictures[number] = base64.b64encode(cv2.imencode(".png", cv2.cvtColor(pixels, cv2.COLOR_RGB2BGR))[1].tobytes())
    svg = io.BytesIO()
    figure.savefig(svg, format="svg", metadata={"Date": None})
    content, count = _BLACK_PICTURE.subn(lambda found: b"base64," + pictures[int(found[1])], stable_ids(svg.getvalue()))
    if count != len(pictures):
        raise RuntimeError(f"Expected {len(pictures)} images in an SVG of Matplotlib {matplotlib.__version__}, got {count}")
    return content


def stable_ids(svg: bytes) -> bytes:
    """An SVG whose clip paths are numbered. Matplotlib names them by positions, of which the last digit varies from run to run.

    >>> stable_ids(b'<g clip-path="url(#p0123456789)"/><clipPath id="p0123456789">')
    b'<g clip-path="url(#clip0)"/><clipPath id="clip0">'
    """
    names: dict[bytes, bytes] = {}
    return re.sub(rb'(?<=[#"])p[0-9a-f]{10}(?=[")])', lambda found: names.setdefault(found[0], b"clip%d" % len(names)), svg)


def plain_text(text: str, width: int = 34, lines: int = 2) -> str:
    """Make untrusted text safe for a figure: without control characters and TeX, wrapped and cut.

    Args:
        width: letters of ordinary width that a line has room for; see fonts.cells.

    >>> plain_text("a $x$ " + chr(10) + "b"), plain_text("one top three", 8, 1)
    ('a \\\\$x\\\\$ b', 'one top…')
    """
    clean = " ".join(drawable("".join(letter if letter.isprintable() else " " for letter in text)).split())
    wrapped: list[str] = []
    rest = clean
    while rest and len(wrapped) < lines:
        line, rest = split_line(rest, width)
        wrapped.append(line)
    if rest:
        wrapped[-1] = split_line(wrapped[-1], width - 1)[0] + "…"
    return "\n".join(wrapped or [""]).replace("$", r"\$")


def strip(frames: np.ndarray, count: int, marked: int = -1, border: int = 2, gap: int = 0) -> np.ndarray:
    """Put evenly chosen frames beside each other. The marked frame is always among them and has a border.

    Args:
        frames: uint8 [T, H, W, 3].
        count: number of frames that are shown; the rest is white if the clip is shorter.
        marked: index of the frame with an orange border; -1 for none.
        border: width of the border, pixels; gap: width of the white space between frames.

    Returns:
        uint8 [H, count * W + (count - 1) * gap, 3].
    """
    chosen = np.unique(np.round(np.linspace(0, len(frames) - 1, min(count, len(frames)))).astype(int))
    if marked >= 0 and marked not in chosen:
        chosen[np.argmin(np.abs(chosen - marked))] = marked
        chosen = np.sort(chosen)
    tiles = np.full((count, *frames.shape[1:]), 255, np.uint8)
    tiles[: len(chosen)] = frames[chosen]
    if marked >= 0:
        place = int(np.flatnonzero(chosen == marked)[0])
        framed = np.full_like(tiles[place], np.round(np.array(HELDOUT) * 255).astype(np.uint8))
        framed[border:-border, border:-border] = tiles[place][border:-border, border:-border]
        tiles[place] = framed
    return np.hstack(list(np.pad(tiles, ((0, 0), (0, 0), (gap, 0), (0, 0)), constant_values=255)))[:, gap:]


def at_most(picture: np.ndarray, width: int) -> np.ndarray:
    """A picture without the pixels that its figure has no room for. Compressing them for the SVG would take seconds."""
    if picture.shape[1] <= width:
        return picture
    return cv2.resize(picture, (width, max(1, round(len(picture) * width / picture.shape[1]))), interpolation=cv2.INTER_AREA)


def with_scores(names: Mapping[str, str], scores: pd.DataFrame) -> dict[str, str]:
    """Those metrics with their names that have a value in a table; all if none has. Images need no panel for motion."""
    scored = set(scores.loc[scores["value"].notna(), "metric"])
    return {metric: name for metric, name in names.items() if metric in scored} or dict(names)


def points(
    axis: plt.Axes, places: Sequence[float] | np.ndarray, values: np.ndarray, counts: np.ndarray,
    error: np.ndarray | None = None, **style: Any,
) -> None:  # fmt: skip
    """Points with a line through those that rest on more than one observation. The others are hollow and stand alone.

    Args:
        places, values, counts: x, y and number of observations of each point; NaN values are left out.
        error: distance to the lower and upper end of each interval, [2, n]; None for no intervals.
        style: color, marker and label.
    """
    at, values, counts = (np.asarray(own, float) for own in (places, values, counts))
    error, label = np.zeros((2, len(at))) if error is None else error, style.pop("label", None)
    drawn = ((counts > 1, style), (counts <= 1, {**style, "mfc": "white", "linestyle": ""}))
    for chosen, look in drawn:
        chosen = chosen & np.isfinite(values)
        if chosen.any():
            axis.errorbar(at[chosen], values[chosen], error[:, chosen], capsize=2, linewidth=1.2, label=label, **look)
            label = None


def hollow_note(counts: Iterable[float]) -> str:
    """Words for an axis with points that rest on one observation; '' if there are none.

    >>> hollow_note([4, 1]), hollow_note([4])
    (' (hollow: n = 1)', '')
    """
    return " (hollow: n = 1)" if any(count <= 1 for count in counts) else ""
