"""What a finished run says of inversions whose scores are in doubt."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from ..._workflow.run.context import Run


def inversion_notes(run: Run) -> Iterator[str]:
    """A line for each stored inversion whose sampler draws unlike the model's own."""
    root = Path(run.audit.root)
    for name in run.config["inversions"]:
        import pandas as pd

        from ..summary import probed_sampler, sampler_lines

        with suppress(OSError, ValueError):  # it has not run, or the run names the damaged file
            sampler = probed_sampler(pd.read_parquet(root / "inversion" / name / "membership.parquet"))
            yield from (f"Inversion {name}: {line}" for line in sampler_lines(sampler) if not sampler["is_alike"])
