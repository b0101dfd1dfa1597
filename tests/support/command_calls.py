"""What the command `vidmem` prepares for some words, without the run of Snakemake that follows."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from vidmem._cli.arguments import parse
from vidmem._cli.command import snakemake_arguments
from vidmem._cli.start import Start
from vidmem._inputs.setup.folder_audit import run_of, write_configuration
from vidmem._inputs.setup.folder_options import Parser, add_options
from vidmem._inputs.setup.path_words import with_joined_paths


def snakemake_call(words: Sequence[str]) -> list[str]:
    """Arguments of Snakemake for the words after `vidmem`.

    Raises:
        VidmemError: an unknown command, or a file that is missing or is none.
    """
    given = parse(words)
    with Start(given) as start:
        call = snakemake_arguments(given, start)
        start.keep_settings()
    return call


def write_audit(words: Sequence[str]) -> tuple[Path, list[str]]:
    """Write results/<name>/audit.yaml for the words after `vidmem audit`. Return that file, and the options for Snakemake.

    Raises:
        VidmemError: no such folder, or the results of this name are of other folders.
    """
    parser = Parser("vidmem audit", allow_abbrev=False, add_help=False)
    add_options(parser)
    given, others = parser.parse_known_args(with_joined_paths(words))
    with run_of(given) as folder:
        return write_configuration(given, others, folder), others
