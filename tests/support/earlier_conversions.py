"""Converted checkpoints as the release c2f3d33 wrote them: its converter made the same files but for these settings."""

from __future__ import annotations

import json
from pathlib import Path

from vidmem._base.hashes import hash_file

INDEX, SAMPLER = "model_index.json", "scheduler/scheduler_config.json"
SETTINGS = {
    "lavie": {INDEX: {"unet": ["vidmem.models.lavie", "LaVieUNet"]}, SAMPLER: {"steps_offset": 1}},
    "ramvid": {
        INDEX: {"scheduler": ["diffusers", "DDPMScheduler"], "unet": ["vidmem.models.ramvid", "RaMViDUNet"]},
        SAMPLER: {"_class_name": "DDPMScheduler"},
    },
    "videocrafter": {
        INDEX: {
            "scheduler": ["vidmem.models.videocrafter", "ScaledDDIMScheduler"],
            "unet": ["vidmem.models.videocrafter", "VideoCrafterUNet"],
        }
    },
}


def make_earlier(folder: Path) -> None:
    """Give a present conversion the files of an earlier one."""
    record = json.loads((folder / "conversion.json").read_text())
    for name, settings in SETTINGS[record["layout"]].items():
        held = json.loads((folder / name).read_text())
        (folder / name).write_text(json.dumps(held | settings, indent=2, sort_keys=True) + "\n")
        record["files"][name] = hash_file(folder / name)
    (folder / "conversion.json").write_text(json.dumps(record, indent=2, sort_keys=True) + "\n")
