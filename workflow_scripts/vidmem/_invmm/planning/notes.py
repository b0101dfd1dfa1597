"""What a finished run says of its inversions: the items that ordinary samples copy, and the scores that are in doubt."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from ..._workflow.run.context import Run


def inversion_notes(run: Run) -> Iterator[str]:
    """What the checks of each stored inversion have found, a line for each finding."""
    for name in run.config["inversions"]:
        import pandas as pd

        from ..check_words import check_lines, probed_sampler, sampler_lines

        with suppress(OSError, ValueError, KeyError):  # it has not run, or the run names the damaged file
            images = pd.read_csv(Path(run.audit.root, "tables/invmm_images.csv"), dtype={"model": str, "image_id": str})
            rows = images[images["model"] == name]
            names = rows["image_id"].mask(rows["split"] == "heldout", rows["image_id"] + " (held out)")
            sampler = probed_sampler(rows)
            lines = [*check_lines(rows, names), *(line for line in sampler_lines(sampler) if not sampler["is_alike"])]
            yield from (f"Inversion {name}: {line}" for line in lines)
