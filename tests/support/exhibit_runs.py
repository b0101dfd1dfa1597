"""A finished audit as its tables and figures see it. Importing this loads matplotlib."""

import json
from pathlib import Path

from vidmem._base.store import save_csv
from vidmem._config.audit import PLAYED
from vidmem._report.exhibits.catalogue import FIGURES, TABLES
from vidmem._report.exhibits.run import Run
from vidmem._report.exhibits.table_files import Exhibit, first_rows, save_printed
from vidmem._run import paths


def save_exhibit(stem, table, exhibit=None):
    """Save a table in all its forms, as an audit and then `vidmem tables` do."""
    csv = Path(stem).with_suffix(".csv")
    save_csv(csv, table)
    print_as_stored(csv, exhibit or first_rows(table, csv.stem))


def print_as_stored(csv, exhibit):
    save_printed(csv, Exhibit.from_json(json.loads(json.dumps(exhibit.to_json()))))


class PrintingRun(Run):
    """Writes each table in Markdown and LaTeX at once."""

    def save_table(self, name, *arguments, **options):
        super().save_table(name, *arguments, **options)
        print_as_stored(Path(self.made(paths.TABLE(name=name))), self.printed[name])


def run_of(root: Path, settings: dict, made: Path) -> Run:
    """All files of a run as its exhibits see them. What they make goes to another folder."""
    names = [f"tables/{name}.csv" for name in TABLES] + [f"figures/{name}.png" for name in FIGURES]
    names += [f"clips/{model}{end}" for model in settings.get("models", ())
              for end in (".csv", *(f"-{rank + 1}.mp4" for rank in range(PLAYED)))]  # fmt: skip
    run = PrintingRun(root, sorted(path for path in root.rglob("*") if path.is_file()), [], settings)
    run.outputs = {name: str(made / name) for name in names}
    return run
