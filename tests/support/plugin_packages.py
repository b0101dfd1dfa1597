"""A plugin as pip leaves it in a folder."""

from collections.abc import Mapping
from pathlib import Path


def write_plugin(folder: Path, module: str, code: str, entry_points: Mapping[str, Mapping[str, str]]) -> None:
    """Write a module, and the metadata of a package of that name. `entry_points` maps groups to names to 'module:RECORD'."""
    metadata = folder / f"{module}-0.1.dist-info"
    metadata.mkdir(parents=True, exist_ok=True)
    (metadata / "METADATA").write_text(f"Metadata-Version: 2.1\nName: {module}\nVersion: 0.1\n")
    lines = []
    for group, records in entry_points.items():
        lines += [f"[{group}]", *(f"{name} = {value}" for name, value in records.items())]
    (metadata / "entry_points.txt").write_text("\n".join(lines))
    (folder / f"{module}.py").write_text(code)
