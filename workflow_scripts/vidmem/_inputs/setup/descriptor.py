"""Choose the descriptor of a stored run, and let the run keep it. _weights/choice.py has the order of the sources."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

from ..._audit.extract.encoder_sources import encoder_network
from ..._base.json_objects import read_object, section
from ..._config.descriptors import (
    AUTO,
    CHOSEN,
    ENCODER,
    FULL_SIZE,
    INTERCHANGEABLE,
    OPEN,
    OWN_ONNX,
    SSCD,
    descriptors_in,
    for_first_pass,
    has_sscd_scale,
    size_of,
    weights_name,
)
from ..._config.schema import Config
from ..._run.paths import WEIGHTS
from ..._run.record import folder_of, has_stored_work, read_record, update_record
from ..._weights.choice import choose_networks
from ..._weights.fetch import cached_weights, find_in
from ..._weights.named_files import named_network, network_of_variable
from ..._weights.of_run import networks_in, stored_networks
from ..._weights.pinned import Network, pinned, published_file

STATED = "descriptor"
"""Key of the run's record: the descriptor that the user stated last."""
TAKEN = "descriptors"
"""Key of the run's record: the descriptors of the last start. '' stands for the audit's, and a name for an inversion's."""


def restate_descriptor(config: Config, is_job: bool = False) -> str | None:
    """Give a configuration that states no descriptor the one of its stored run, or else that of the gate's released verdict.

    Args:
        config: a configuration that the schema accepts; changed in place.
        is_job: whether this is the process of a job. It takes what the start of its run has recorded.

    Returns:
        What the run must record.
    """
    if config.get("preset", "standard") != "standard" or "preset" in config.get("descriptors", {}):
        return section(config, "descriptors").get("preset")
    stated = read_record(config).get(STATED) if is_job or _has_results(config) else _released_descriptor(config)
    if stated:
        config["descriptors"] = config.get("descriptors", {}) | {"preset": stated}
    return stated


def settle_networks(config: Config, stated: str | None, is_job: bool = False, may_download: bool = True) -> None:
    """Choose the networks of a run; see choose_networks.

    Args:
        config: a completed configuration; changed in place.
        stated: the result of restate_descriptor.
    """
    record = read_record(config)
    if is_job and CHOSEN in record:  # its node may lack the named file, the variable, and the internet
        config[CHOSEN] = record[CHOSEN]
        config["descriptors"]["preset"] = record[TAKEN][""]
        for name, inversion in config["inversions"].items():
            inversion["descriptor"] = record[TAKEN].get(name, inversion["descriptor"])
        return
    kept = _kept_networks(config, record)
    is_repeated = stated == record.get(STATED) and "descriptors" not in config["weights"]
    if stated and is_repeated and kept and kept[0].name == OWN_ONNX:
        config[OPEN].append("")  # the file that was named for this preset has replaced its network
    choose_networks(config, kept, WEIGHTS if may_download and not is_job else None, partial(encoder_network, kept=kept))


def keep_descriptor(config: Config, stated: str | None) -> None:
    """Record the results of restate_descriptor and settle_networks, for the jobs of this start and for later starts."""
    taken = {"": config["descriptors"]["preset"]} | {name: keys["descriptor"] for name, keys in config["inversions"].items()}
    update_record(config, {STATED: stated, TAKEN: taken, CHOSEN: config[CHOSEN]})


def changes_scale(config: Config, descriptor: str | None, weights: str | None) -> bool:
    """Whether --descriptor and --weights give a stored run scores on another scale than those that it has."""
    record = read_record(config)
    former = record.get(TAKEN, {}).get("", f"{AUTO}{FULL_SIZE}")
    if weights:
        named = named_network(weights, SSCD)
        if named.name == OWN_ONNX:
            return bool(named.sha256 != section(record, CHOSEN, OWN_ONNX).get("sha256"))
        return not has_sscd_scale(former)
    if descriptor is None or descriptor == record.get(STATED):
        return False
    return not (has_sscd_scale(descriptor) and has_sscd_scale(former))


def _has_results(config: Config) -> bool:
    return has_stored_work(folder_of(config))


def _kept_networks(config: Config, record: Mapping[str, Any]) -> list[Network]:
    """What a run was made with. One without results keeps only a named file, and takes the released verdict's networks."""
    if _has_results(config):
        return stored_networks(folder_of(config), record)
    named = [Network(**fields) for fields in record.get(CHOSEN, {}).values() if fields["is_named"]]
    return named + [_obtainable(network) for network in networks_in(_released_marks(config))]


def _obtainable(network: Network) -> Network:
    """The network of a released verdict; or, if its file is nowhere, the same network from the variable or from its maker."""
    if network.name == OWN_ONNX or published_file(network) or cached_weights(network) or find_in(WEIGHTS, network):
        return network
    variable = network_of_variable()
    return variable if variable and variable.name == network.name else pinned(network.name)


def _released_marks(config: Config) -> list[str]:
    with suppress(KeyError, TypeError):  # the gate names a damaged verdict
        if config.get("against"):
            return [str(mark) for mark in read_object(Path(config["against"]))["provenance"]["computed_by"]]
    return []


def _released_descriptor(config: Config) -> str | None:
    """The descriptor of the gate's released verdict, unless a run that states none can have it, too.

    A function is never taken, because a verdict must not decide which code runs.
    """
    names = descriptors_in(_released_marks(config))
    scanning = {for_first_pass(name) for name in names if for_first_pass(name) != name}
    name = next((name for name in names if name not in scanning and ":" not in name), None)
    if name is None or (weights_name(name) == ENCODER and "/" not in name):  # the gate names a preset that is gone
        return None
    if weights_name(name) not in INTERCHANGEABLE:
        return name
    return None if size_of(name) == FULL_SIZE else f"{AUTO}{size_of(name)}"
