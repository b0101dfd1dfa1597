"""The line that a user's copy of an earlier profile of Snakemake lacks."""

from __future__ import annotations

from collections.abc import Iterable

TRIGGERS = "rerun-triggers"


def lacking_line(profiles: Iterable[str], unset: Iterable[str]) -> str:
    """Message with the line to add to a profile, as it has to stand there; '' if there is nothing to add.

    Args:
        profiles: files of the profiles in use.
        unset: options, with two dashes, that neither a profile nor the command line gives.

    >>> print(lacking_line(["mine.yaml"], ["--rerun-triggers", "--quiet"]))
    mine.yaml lacks a line of the present profiles. This run behaves as if it were there. Add it:
    rerun-triggers: [input, mtime, params]
    """
    file = next(iter(profiles), "")
    told = f"{file} lacks a line of the present profiles. This run behaves as if it were there. Add it:"
    return f"{told}\n{TRIGGERS}: [input, mtime, params]" if file and f"--{TRIGGERS}" in unset else ""
