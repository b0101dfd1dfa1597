"""What a finished run says of inversions whose scores are in doubt."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from ..._compat.earlier_inversions import earlier_test_line
from ..._workflow.run.context import Run


def inversion_notes(run: Run) -> Iterator[str]:
    """A line for each stored inversion under an earlier test, and for each whose sampler draws unlike the model's own."""
    root = Path(run.audit.root)
    for name, inversion in run.config["inversions"].items():
        import pandas as pd

        from ..method.plans import configured_plan
        from ..summary import probed_sampler, sampler_lines

        if configured_plan(inversion).acceptance.verify:
            yield from earlier_test_line(root, name, run.command("all"))
        with suppress(OSError, ValueError):  # it has not run, or the run names the damaged file
            sampler = probed_sampler(pd.read_parquet(root / "inversion" / name / "membership.parquet"))
            yield from (f"Inversion {name}: {line}" for line in sampler_lines(sampler) if not sampler["is_alike"])
