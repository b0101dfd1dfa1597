"""The weights of the descriptors and of RAFT that an audit needs: whether they are here, or can be fetched."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

from ..._base.machine.system import as_typed
from ..._base.needs import Need
from ..._base.quantities import size_of
from ..._base.spans import Span
from ..._config.audit import Audit
from ..._config.descriptors import INTERCHANGEABLE
from ..._config.schema import Config
from ..._weights.choice import descriptor_file, network_of
from ..._weights.fetch import cached_weights, holds, remedy
from ..._weights.named_files import named_network
from ..._weights.of_run import file_of
from ..._weights.pinned import PUBLISHED, Network, weights_hash
from ...errors import VidmemError
from ..estimate.downloads import download_of


def weight_needs(config: Config, results: Path, command: str) -> list[Need]:
    """Weights are here (fetched, or the user's own file), still to be fetched, or missing.

    They are also missing if no hash is stated to check them against.
    """
    audit, needs = Audit(config), []
    for name in audit.all_weights:
        key = "descriptors" if name == audit.descriptor_weights and "descriptors" in config["weights"] else name
        given = descriptor_file(config["weights"], name) if key == "descriptors" else config["weights"].get(name, {})
        network, file = network_of(config, name), file_of(config, name, results)
        fetched = _fetched_weights(network, file, command)
        if "path" not in given:
            needs.append(fetched)
            continue
        needs.append(_named_weights(name, given, f"weights.{key}"))
        if network.sha256 and file.is_file() and fetched.state == "missing":
            needs.append(replace(fetched, name=str(file)))  # made from another file, for which it would be taken
    return needs


def _without_digest(name: str) -> Need:
    published = PUBLISHED[name]
    state = f"# then state weights: {{{name}: {{path: ..., sha256: ...}}}}"
    remedy = f"curl -fLO {published.url} && sha256sum {published.file}\n{state}"
    return Need("Weights", name, "missing", "no digest is published: state that of a copy you trust", remedy)


def _named_weights(name: str, given: Mapping[str, str], key: str) -> Need:
    """The need of a file that a key of the configuration names."""
    file = Path(given["path"])
    expected = given.get("sha256") or (PUBLISHED[name].sha256 if name in PUBLISHED else "")
    if not expected and name not in INTERCHANGEABLE:
        return _without_digest(name)
    if not file.is_file():
        return Need("Weights", name, "missing", f"no file at {file}", f"correct config key {key}.path")
    try:
        return Need("Weights", name, "here", f"{file} ({named_network(file, name, given.get('sha256', '')).sha256[:8]})")
    except VidmemError:
        found = f"{file} has the digest {weights_hash(file)[:8]}, not {expected[:8]}"
        return Need("Weights", name, "missing", found, f"correct config key {key}")


def _fetched_weights(network: Network, file: Path, command: str) -> Need:
    """The need of the file that the fetch stage writes."""
    name = network.name
    if not network.sha256:
        return _without_digest(name) if name in PUBLISHED else Need("Weights", name, "missing", "no file", remedy(network))
    if file.is_file() and not holds(file, network):
        found = f"{file} has the digest {weights_hash(file)[:8]}, not {network.sha256[:8]}"
        return Need("Weights", name, "missing", found, as_typed(["rm", str(file)]))
    if here := file if file.is_file() else cached_weights(network):
        return Need("Weights", name, "here", f"{here} ({weights_hash(here)[:8]}, as expected)")
    if source := network.encoder.get("function") or (Path(network.path).is_file() and network.path):
        return Need("Weights", name, "here", source)
    if (download := download_of(network)) is None:
        return Need("Weights", name, "missing", f"no file has the digest {network.sha256[:8]}", remedy(network))
    place, size = download
    return Need("Weights", name, "fetch", f"{place}, {size_of(Span.of(size))}" if size else place, f"{command} fetch")
