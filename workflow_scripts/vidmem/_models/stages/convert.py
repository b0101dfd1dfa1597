"""Convert the official checkpoint of a model that diffusers does not support."""

from __future__ import annotations

from ..._base.logs import LOGGER
from ..._run import paths
from ..._run.opened import OpenRun


def convert_model(run: OpenRun, conversion: str) -> None:
    """Write a folder in the format of diffusers. If the checkpoint is gone, keep the files of its earlier conversion."""
    from ..conversion import convert_checkpoint
    from ..download import OF_A_BASE, fetched_folder
    from ..kept_conversions import kept_record, renew_conversion

    checkpoint = run.parameters["checkpoint"]
    destination = run.path(paths.CONVERTED_MODEL, conversion=conversion)
    if record := kept_record(checkpoint, destination):
        renew_conversion(record, destination)
        LOGGER.info("%s is gone: its converted files in %s are kept", checkpoint["file"], destination)
        return
    base = checkpoint["base"]
    base = None if base is None else fetched_folder(base, checkpoint["base_revision"], OF_A_BASE)
    convert_checkpoint(checkpoint, base, destination)
    LOGGER.info("%s: converted to %s", checkpoint["file"], destination)
