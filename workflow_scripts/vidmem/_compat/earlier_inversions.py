"""Inversions that a release up to 0.7.0 began. They take hours, so they keep their test, and the user decides."""

from __future__ import annotations

from pathlib import Path

_FAULT = "they keep its test, which takes look-alikes for replicas and samples without the model's clipping"
EARLIER_SETTINGS = {"verify": False, "keep_clipping": False}
"""Settings that invmm.json did not state then."""


def earlier_test_note(checkpoints: Path) -> str:
    """What `vidmem invert` says of such checkpoints."""
    return f"These inversions were begun by an earlier version: {_FAULT}. To compute them again, delete {checkpoints}."


def earlier_test_line(root: Path, name: str, command: str) -> list[str]:
    """What an audit says of an inversion whose plan verifies, if its stored scores did not. `command` runs the audit."""
    import pyarrow.parquet

    try:
        tables = [pyarrow.parquet.read_table(file).to_pydict() for file in root.glob(f"inversion/{name}/[0-9]*.parquet")]
    except (OSError, ValueError):  # the run names a damaged file
        return []
    tests = [test for table in tables for test in table.get("test", ["similarity"] * len(table["image_id"]))]
    if "similarity" not in tests:
        return []
    mixed = " Its other scores have today's test, so the two do not compare." * (len({*tests}) > 1)
    again = f"{command} --forcerun invert_images probe_model"
    return [f"Scores of the inversion {name} were begun by an earlier version: {_FAULT}.{mixed} Compute them again: {again}"]
