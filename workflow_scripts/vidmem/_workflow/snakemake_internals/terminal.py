"""The workflow's way to its logger plugin, `workflow_scripts/snakemake_logger_plugin_vidmem`."""

from __future__ import annotations

import logging
from logging.handlers import QueueHandler
from queue import Queue
from typing import TYPE_CHECKING, cast

from .invocation import LOGGER

if TYPE_CHECKING:
    from snakemake_logger_plugin_vidmem import LogHandler

PLUGIN = "vidmem"
"""The value of --logger that chooses the plugin."""


def own_terminal() -> LogHandler | None:
    """The handler of the plugin; None in a run without it."""
    return cast("LogHandler | None", logging.getHandlerByName(PLUGIN))


def wait_for_terminal() -> None:
    """Wait until all that Snakemake has said is shown. Plugins get it through a queue, which a `print` would overtake."""
    for handler in LOGGER.handlers:
        if own_terminal() and isinstance(handler, QueueHandler) and isinstance(handler.queue, Queue):
            handler.queue.join()
