"""The weights of a stored run: which networks it was made with, and where their files lie among the results.

Special cases:
    * A stored run gets its weights again if their file is gone: from the cache, the named file, or a download.
    * Jobs rerun when the hash of their weights changes, not the date. After a change of weights, finish the inversions before
      you copy results without their dates.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from .._base.json_objects import read_object
from .._config.descriptors import CHOSEN, INTERCHANGEABLE, descriptors_in, weights_name
from .._run import paths
from ..errors import VidmemError
from .choice import network_of
from .fetch import file_name, holds
from .pinned import Network


def file_of(config: Mapping[str, Any], name: str, results: Path = paths.RESULTS) -> Path:
    """Where the jobs of a run read the weights of a name. Nothing is downloaded or written."""
    network = network_of(config, name)
    folder = results / paths.WEIGHTS.name
    usual = folder / file_name(network)
    plain = folder / name
    if usual == plain:
        return usual
    # A stored run keeps the path that it has, because another one would make Snakemake run its jobs again.
    noted = _noted(results / config["run"])
    if usual.name in noted:
        return usual
    had_plain = name in noted and (noted[name].startswith(network.sha256) or network.sha256.startswith(noted[name]))
    return plain if holds(plain, network) or (had_plain and not plain.exists()) else usual


def networks_in(computed_by: Iterable[str]) -> list[Network]:
    """The networks that ONNX Runtime runs, among the marks with which results name their methods."""
    found = {weights_name(name): digest for name, digest in descriptors_in(computed_by).items()}
    return [Network(name, digest) for name, digest in found.items() if name in INTERCHANGEABLE]


def stored_networks(root: Path, record: Mapping[str, Any]) -> list[Network]:
    """The networks of a run that has results: by its record, or else by its note of its inputs, or by its first table."""
    if CHOSEN in record:
        return [Network(**fields) for fields in record[CHOSEN].values()]
    noted = [Network(file.partition("-")[0], sha256) for file, sha256 in _noted(root).items()]
    if networks := [network for network in noted if network.name in INTERCHANGEABLE]:
        return networks
    from .._base.store import load_table

    for table in paths.DESCRIPTOR_ROWS.find(root):
        with suppress(VidmemError, KeyError, ValueError):  # the check of the results names a damaged table
            if marks := load_table(table, ["computed_by"])["computed_by"][:1].tolist():
                return networks_in(marks)
    return []


def _noted(root: Path) -> dict[str, str]:
    """File name -> hash of the weights that a run has noted in inputs.json."""
    with suppress(KeyError, TypeError):
        notes = read_object(paths.INPUT_NOTES.below(root))
        return {Path(path).name: notes[path]["content"] for path in notes if Path(path).parent == paths.WEIGHTS}
    return {}
