"""Which weights a run takes, and where they lie among its results.

Other weights have one pinned hash. The default network has two origins, and the first of these decides between them:
the file or hash that the user names, what the stored run was made with, and what the gate's released verdict was made with.
Without any, the run takes what the user has, or what the download gives.

Special cases:
    * Without a named file, a stored run or a verdict for `vidmem gate`, a run takes the network in `results/weights/`, or
      else that in your cache. A stored run downloads its own weights again if they are gone.
    * To move a stored run from the wheel to Meta's file, name that file once with `--weights`.
    * To replace your network with a new conversion of Meta's file, delete `sscd_int8*` in your cache, and start in a folder
      without `results/`.
    * A named TorchScript file with an unknown hash is accepted if its conversion passes the check on the built-in photographs.
      The wheel's `sscd.onnx` is accepted, too. With another `descriptors.preset`, `--weights` names the weights of that preset.
    * Only `watch` downloads the default network to a named path that does not exist yet.
    * Jobs rerun when the hash of their weights changes, not the date. After a change of weights, finish the inversions before
      you copy results without their dates.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .._base.store import load_table
from .._config.audit import sscd_weights
from ..errors import VidmemError
from .fetch import cached_weights
from .pinned import DEFAULT, WEIGHTS, default_network_hash, downloadable_hashes, is_file_of_torch, named_file_hash, place_in


@dataclass(frozen=True)
class RunWeights:
    """The weights of one name that a run takes.

    Attributes:
        name: key of WEIGHTS.
        file: where the run's jobs read them.
        sha256: their hash. It is '' if none is published, and for a default network whose download will decide the origin.
        given: `path` and `sha256`, as far as the configuration states them.
        key: the key of the configuration that does, for messages.
    """

    name: str
    file: Path
    sha256: str
    given: Mapping[str, str]
    key: str

    @property
    def source(self) -> dict[str, str]:
        """The arguments `path` and `sha256` with which fetch_weights brings them."""
        return dict(self.given) if "path" in self.given else {"sha256": self.sha256}


def weights_of_run(config: Mapping[str, Any], name: str, results: Path = Path("results")) -> RunWeights:
    """The weights of a name for the run of a completed configuration. Nothing is downloaded or written."""
    if name not in WEIGHTS:
        raise VidmemError(f"weights of {sorted(WEIGHTS)}", name, str(results / "weights"))
    is_of_preset = name == sscd_weights(config["descriptors"]["preset"])
    key = "descriptors" if is_of_preset and "descriptors" in config["weights"] else name
    given = config["weights"].get(key, {})
    file = results / "weights" / name
    if name != DEFAULT:
        sha256 = given.get("sha256") or WEIGHTS[name].sha256
    elif "sha256" in given and not is_file_of_torch(Path(given.get("path", ""))):
        sha256 = _named_hash(given)  # the configuration replaces the pinned hash, and so the file with the plain name
    else:
        stated = _stated_hashes(results / config["run"], config.get("against"))
        sha256 = _named_hash(given) if given else _kept_hash(stated, results)
        reserved = "" if file.exists() else _reserved_hash(results)
        beside = file.with_name(f"{name}-{sha256[:8]}")
        # A stored run keeps its path, because another one would make Snakemake run its jobs again.
        file = beside if beside.name in _noted(results / config["run"]) else place_in(file.parent, name, sha256, reserved)
        sha256 = sha256 or default_network_hash(file) or reserved
    return RunWeights(name, file, sha256, given, f"weights.{key}")


def _named_hash(given: Mapping[str, str]) -> str:
    with suppress(OSError, VidmemError):  # the check before the first job says what is wrong with the file
        if "path" in given:
            return named_file_hash(DEFAULT, Path(given["path"]), given.get("sha256", ""))
    return given.get("sha256", "")


def _kept_hash(stated_hashes: Iterable[str], results: Path) -> str:
    """The hash of the default network of the stored run, or else of the gate's verdict; '' if neither can be had again."""
    for stated in stated_hashes:
        pinned = [sha256 for sha256 in downloadable_hashes() if sha256.startswith(stated)]
        if pinned:
            return pinned[0]
        for file in (
            results / "weights" / DEFAULT,
            results / "weights" / f"{DEFAULT}-{stated[:8]}",
            cached_weights(DEFAULT, stated),
        ):
            if file and (found := default_network_hash(file)).startswith(stated):
                return found
    return ""


def _stated_hashes(root: Path, verdict: str | None) -> Iterator[str]:
    """First digits of hashes: in the note of a run, in the first of its tables that has a row, and in a verdict."""
    if (root / "data").is_dir():  # a run that has only fetched has nothing to keep
        yield from _noted(root).values()
    for table in sorted(root.glob("data/*/*.descriptors.parquet")):
        with suppress(VidmemError, KeyError, ValueError):  # the check of the results names a damaged table
            if marks := load_table(table, ["computed_by"])["computed_by"][:1].tolist():
                yield from _hashes_in(marks)
                break
    with suppress(OSError, ValueError, KeyError, TypeError):  # the gate names a damaged verdict
        if verdict:
            yield from _hashes_in(_read_json(Path(verdict))["provenance"]["computed_by"])


def _hashes_in(computed_by: list[str]) -> list[str]:
    """The hashes of the default network among marks such as 'sscd-288 86386042eb852df1'."""
    marks = [mark.split() for mark in computed_by if mark.startswith("sscd-")]
    return [words[-1] for words in marks if sscd_weights(words[0]) == DEFAULT]


def _noted(root: Path) -> dict[str, str]:
    """File name -> hash of the default network, as a run has noted it in inputs.json."""
    with suppress(OSError, ValueError, KeyError, TypeError):
        notes = _read_json(root / "inputs.json")
        return {Path(path).name: notes[path]["content"] for path in notes if path.startswith(f"results/weights/{DEFAULT}")}
    return {}


def _reserved_hash(results: Path) -> str:
    """The hash of the network that stored runs expect under the plain name; '' if none does."""
    noted = {_noted(notes.parent).get(DEFAULT) for notes in results.glob("*/inputs.json")}
    return next((sha256 for sha256 in downloadable_hashes() if sha256 in noted), "")


def _read_json(path: Path) -> Any:
    return json.loads(path.read_bytes())
