"""List the samples that another run has generated, from its folder results/<run>/work/data/generated-<model>.

They keep their ids and prompts, so the gate can pair their audit with that of a model which generates from the same prompts.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ..._run import paths
from ..._upgrade.layout import former_path
from ...errors import VidmemError
from ..datasets.items.item import Item, Place
from ..datasets.items.places import STORED, part_text

TABLES = paths.CLIP_TABLE(shard="[0-9]*").file_name
CONDITIONING = ("first_frame", "given_frames", "drop_frames", "size")
"""The keys in the provenance of a sample that say which frames of its target the model was given."""


class StoredSample(NamedTuple):
    """A sample with the cells of its row in the clip table. `conditioning` has the keys CONDITIONING, or none."""

    item: Item
    prompt_id: str
    target: str
    seed: int
    conditioning: dict[str, Any]


def has_stored_samples(path: Path | str) -> bool:
    """Whether a path is the folder of a run with the samples of one model."""
    samples = paths.SET(set="generated-*")
    is_set = any(layout.fits(Path(path).resolve()) for layout in (samples, former_path(samples)))
    return is_set and any(Path(path).glob(TABLES))


def stored_samples(name: str, path: Path | str) -> Iterator[StoredSample]:
    """Yield all samples of such a folder, also the failed ones, for the model of a name.

    Raises:
        VidmemError: a table is damaged, or the run has not generated these samples itself.
    """
    from ..._base.store import load_table

    for table in sorted(Path(path).glob(TABLES)):
        frames = table.with_name(paths.FRAMES(shard=table.name.partition(".")[0]).file_name)
        for row in load_table(table).to_dict("records"):
            about = json.loads(row["provenance"])
            if about.get("kind") == "files":
                hint = "name the folder or the list from which that run has read them"
                raise VidmemError("samples that a run has generated", "samples that it has only read", str(path), hint)
            conditioning = {key: about[key] for key in CONDITIONING if key in about} if about.get("first_frame") else {}
            yield StoredSample(_item(name, row, frames), row["prompt_id"], row["target"], row["seed"], conditioning)


def stored_format(path: Path | str) -> dict[str, Any]:
    """The keys `size`, `frames` and `fps` with which the samples of such a folder were generated; {} if none is usable.

    An audit compares small samples at their own size, so it must know that size.
    """
    from ..._base.store import load_table

    for table in sorted(Path(path).glob(TABLES)):
        for row in load_table(table).query("status == 'ok'").head(1).to_dict("records"):
            if size := json.loads(row["provenance"]).get("size"):
                return {"size": size, "frames": row["count"], "fps": row["fps"]}
    return {}


def _item(name: str, row: Mapping[str, Any], frames: Path) -> Item:
    rate = row["fps"] if row["count"] > 1 else 0
    place = Place(str(frames), part_text(STORED, rate, row["first"], row["count"]))
    failure = {} if row["status"] == "ok" else {"status": row["status"], "problem": row["reason"]}
    return Item(row["clip_id"], name, "folder", place, caption=row["caption"], name=row["clip_id"], **failure)
