"""The stage that brings the weights of a network; see _run/opened.py."""

from __future__ import annotations

from .._base.logs import LOGGER
from .._run import paths
from .._run.opened import OpenRun
from . import fetch
from .choice import network_of


def fetch_weights(run: OpenRun, file_name: str) -> None:
    """Bring the weights that the run has chosen to the folder that all runs share, and check their hash."""
    network = network_of(run.config, file_name.partition("-")[0])
    fetch.fetch_weights(network, paths.WEIGHTS / file_name)
    LOGGER.info("%s: sha256 %s", network.name, network.sha256)
