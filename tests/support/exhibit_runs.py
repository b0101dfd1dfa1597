"""A finished audit as its tables and figures see it. Importing this loads matplotlib."""

from pathlib import Path

from vidmem._config.audit import PLAYED
from vidmem._report.exhibits.catalogue import FIGURES, TABLES
from vidmem._report.exhibits.run import Run


def run_of(root: Path, settings: dict, made: Path) -> Run:
    """All files of a run as its exhibits see them. What they make goes to another folder."""
    names = [f"tables/{name}.csv" for name in TABLES] + [f"figures/{name}.png" for name in FIGURES]
    names += [f"clips/{model}{end}" for model in settings.get("models", ())
              for end in (".csv", *(f"-{rank + 1}.mp4" for rank in range(PLAYED)))]  # fmt: skip
    run = Run(root, sorted(path for path in root.rglob("*") if path.is_file()), [], settings)
    run.outputs = {name: str(made / name) for name in names}
    return run
