"""Recipes: the digest of a job's parameters, which every file of the job states, and their check before a run.

Snakemake decides by its own records what to run. They do not notice a file that was copied in from a run with other
parameters, but the recipe inside the file shows it.

Special cases:
    * A folder of results resumes without `.snakemake` if the recipes of its files match. They are checked under
      `--rerun-triggers mtime`, too, but not in a dry run. `--forcerun RULE` repeats a stage in any case.
    * Scripts, and your lists of prompts, negatives, labels and external samples, are tracked by their content, not by their
      date.
    * Generation resumes from the finished batches in `work/data/<set>/parts/`, and regenerates a damaged one. The result is
      byte-identical to that of an uninterrupted run, unless a batch was halved or SSCD ran on a GPU.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path

from ..errors import FORCED, VidmemError
from .checksums import recipe_of
from .code_digest import PLANNED

CHECKED = {".npy", ".parquet", ".faiss", ".lists"}
SHOWN = 5
PLAN = "recipes.json"
"""File in the folder of a run's logs: the log of each job that the last start of the run planned -> recipe of the job."""


class LaterText(str):
    """A parameter that is computed when Snakemake stores or compares it, so that a plan does not wait for it.

    Args:
        compute: gives the text; it is called each time.
    """

    compute: Callable[[], str]

    def __new__(cls, compute: Callable[[], str]) -> LaterText:
        made = super().__new__(cls, "computed later")  # Snakemake takes other types of its own for no parameter
        made.compute = compute
        return made

    def __repr__(self) -> str:
        return repr(self.compute())

    def __reduce__(self) -> tuple[type[str], tuple[str]]:  # a script gets plain text
        return str, (self.compute(),)


def digest_parameters(parameters: Mapping) -> str:
    """Recipe of a job: sixteen hexadecimal digits of the SHA-256 of its named parameters.

    >>> digest_parameters({"seed": 0, "shards": 2}) == digest_parameters({"shards": 2, "seed": 0})
    True
    """
    known = {name: parameters[name] for name, _ in parameters.items()}
    known |= {name: value.compute() for name, value in known.items() if isinstance(value, LaterText)}
    text = json.dumps(known, sort_keys=True, default=str)
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def job_recipe(parameters: Mapping, log: Path) -> str:
    """Recipe of a running job.

    It is the digest of the job's parameters. If only the main process knows them all, the recipe is read from its plan.

    Args:
        parameters: snakemake.params.
        log: log file of the job; the plan lies in a folder above it.

    Raises:
        VidmemError: there is no plan, or the job is not in it.
    """
    if PLANNED not in [parameters[name] for name, _ in parameters.items()]:
        return digest_parameters(parameters)
    file = next((folder / PLAN for folder in log.parents if (folder / PLAN).is_file()), None)
    recipes = {} if file is None else json.loads(file.read_text(encoding="utf-8"))
    if str(log) not in recipes:
        hint = "start the run again: its main process writes the plan before the first job"
        raise VidmemError(f"a recipe for {log}", f"{len(recipes)} others", str(file or f"no {PLAN} above {log}"), hint)
    return recipes[str(log)]


def stated_recipes(paths: Iterable[str]) -> dict[str, str]:
    """Recipes that existing files state, by path. Files whose format states none are left out.

    Raises:
        VidmemError: a file is cut short.
    """
    return {path: recipe_of(path) for path in paths if Path(path).suffix in CHECKED and Path(path).exists()}


def check_recipes(expected: Mapping[str, tuple[str, str]], command: str) -> None:
    """Check that existing files were made with a recipe that would make the same now.

    Args:
        expected: path -> (rule, recipe). Files that do not exist, or whose format states no recipe, are not checked.
        command: command line of the workflow, to which options and targets may be added.

    Raises:
        VidmemError: some files have another recipe, or are cut short.
    """
    wrong = {}
    for path, (_, recipe) in expected.items():
        try:
            found = stated_recipes([path])
        except VidmemError as error:
            wrong[path] = str(error.got)
        else:
            if found and found[path] != recipe:
                wrong[path] = f"another recipe, {found[path] or 'unknown'}"
    if wrong:
        got = "; ".join(f"{path}: {what}" for path, what in list(wrong.items())[:SHOWN])
        more = f"; and {len(wrong) - SHOWN} more" if len(wrong) > SHOWN else ""
        hint = f"{command}{FORCED}{' '.join(wrong)}; then run again"
        if more:
            rules = " ".join(sorted({expected[path][0] for path in wrong}))
            hint = f"{command} --forcerun {rules}"
        where = "files that are damaged, copied here, or left from before .snakemake was deleted"
        raise VidmemError("files made with the parameters of this run", got + more, where, hint)
