"""Find duplicates and leaks, and hold data out, in this process."""

from __future__ import annotations

import json
import os
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pandas as pd

from .._audit.extract.encoder_sources import name_of
from .._audit.footage.shared_footage import SCENE
from .._audit.keeping.tables import ON_ONE_SIDE, TRAINING
from .._audit.stages.opening import corpus_by_content, settings_for
from .._audit.stages.read import read_corpus
from .._audit.stages.shard_lists import list_shards
from .._audit.steps import SHARD
from .._base.levels import keys_of_side
from .._base.store import load_csv
from .._config.audit import Audit
from .._config.descriptors import AUTO_ON_GPU
from .._config.other_scale import require_scale
from .._inputs.listing.source_names import AUTO
from .._inputs.setup.duplicate_settings import settings_of_sides
from .._inputs.setup.first_pass import with_chosen_first_pass
from .._inputs.setup.folder_audit import completed_config
from .._inputs.setup.given_paths import is_dataset
from .._inputs.setup.inventory import inventory
from .._inputs.setup.sides import add_keys, settle
from .._inputs.setup.training_sources import source_lines
from .._run import paths
from .._tools.duplicates.files import save_duplicates
from .._tools.duplicates.search import pairs_of_part
from .._tools.split.files import save_split, split_folder
from .._tools.split.side_names import SIDES
from ..errors import VidmemError
from .configuring import labels_setting, training_sources
from .in_process import choose_descriptor, has_gpu, open_in_process, working
from .python_objects import is_path
from .real_data import real_items
from .spelling import Descriptor, takes_descriptor


@dataclass(frozen=True, eq=False, repr=False)
class Duplicates:
    """What the items of a set share. docs/reference/duplicate-files.md explains the columns.

    Attributes:
        items: a row for each file, with its `group`, whether to `keep` it, and the `reason`. A split adds its `side`.
        pairs: a row for each span that two files share, with their `relation` and the seconds of both.
        captions: the captions that many different items share.
        answer: what `--json` prints.
        files: a row for every file of the first set, also for captions, masks and lists. It says whether to `keep` the file,
            or in a split its `side`, and the `reason`.
    """

    items: pd.DataFrame
    pairs: pd.DataFrame
    captions: pd.DataFrame
    answer: dict[str, Any]
    files: pd.DataFrame = field(default_factory=pd.DataFrame)

    @property
    def keep(self) -> list[str]:
        """The videos and images of the first set that are neither duplicates nor leaks. `files` has their sidecars, too."""
        return self.items.loc[self.items["keep"] & (self.items["set"] == TRAINING), "file"].tolist()

    @property
    def groups(self) -> pd.DataFrame:
        """The rows of `items` that have a duplicate, group by group, with the file to keep first."""
        return self.items[self.items["group"] != ""].sort_values(["group", "keep"], ascending=[True, False], ignore_index=True)

    @property
    def leaks(self) -> pd.DataFrame:
        """The rows of `pairs` in which both sets have the same footage. A split adds the pairs by which its sides leak."""
        return self.pairs[self.pairs["leak"]].reset_index(drop=True)

    def __repr__(self) -> str:
        return "\n".join(self.answer["summary"])


@takes_descriptor
def duplicates(
    training: Any, against: Any = None, *, fps: float | None = None, descriptor: Descriptor = None, progress: bool = True,
    cache: Path | str | bool | None = None, device: str = "auto", labels: Path | str | None = None,
    weights: Path | str | None = None, first_pass: bool | None = None, **reading: Any,
) -> Duplicates:  # fmt: skip
    """Find the duplicates and overlaps in a set of videos or images, as `vidmem duplicates` does. No file is changed.

    Args:
        training: a folder, an archive, a table of files, or anything else that `scan` takes.
        against: another set, such as the test data. Footage that both have is a leak.
        fps, descriptor, progress, cache, device, labels, weights, first_pass, reading: see `scan`.

    Raises:
        VidmemError: a set has no image or video, a key is unknown, or 'cuda' finds no GPU.
    """
    asked = with_chosen_first_pass({"labels": labels_setting(labels)}, first_pass)
    return _search(training, against, asked, fps, name_of(descriptor), progress, cache, weights, device, reading)


@takes_descriptor
def split(
    folder: Path | str, out: Path | str, held_out: float = 0.1, *, seed: int = 0, scenes: bool | None = None,
    copy: bool | None = None, fps: float | None = None, descriptor: Descriptor = None, progress: bool = True,
    cache: Path | str | bool | None = None, device: str = "auto", labels: Path | str | None = None, against: Any = None,
    weights: Path | str | None = None, sources: str = AUTO, first_pass: bool | None = None, **reading: Any,
) -> Duplicates:  # fmt: skip
    """Make out/training and out/held-out without duplicates or leaks, as `vidmem split` does.

    Args:
        folder: a folder, an archive or a table of files. It is only read.
        out: a new or empty folder, or an earlier split of `folder`, whose files keep their sides.
        held_out: share of the examples of each class that is held out, 0 to 1.
        scenes: whether the items of one scene stay on one side. By default they do, except between stated `sources`.
        copy: False makes links to videos and images, and True replaces such links. By default, new files are copied.
        against: another set, such as the test data. Files that share footage with it are left out.
        sources: the files of one source stay on one side; see `scan`.
        fps, descriptor, progress, cache, device, labels, weights, first_pass, reading: see `scan`.

    Raises:
        VidmemError: see `duplicates`; or `out` is another folder, or lacks the room.
    """
    if not is_path(folder) or not is_dataset(Path(folder)):
        raise VidmemError(
            "a folder, an archive or a table of files", folder if is_path(folder) else type(folder).__name__, "folder"
        )
    stated = {key: value for key, value in (("scenes", scenes), ("copy", copy)) if value is not None}
    asked = {"seed": seed, "split": {"out": os.fspath(out), "held_out": held_out, **stated}}
    asked |= {"labels": labels_setting(labels), **training_sources(sources)}
    asked = with_chosen_first_pass(asked, first_pass)
    return _search(folder, against, asked, fps, name_of(descriptor), progress, cache, weights, device, reading)


def _with_sides(items: pd.DataFrame, pairs: pd.DataFrame, split: pd.DataFrame) -> tuple[pd.DataFrame, pd.DataFrame]:
    """The tables of a search, with the sides, the reasons and the leaks of a split_table."""
    split = split.set_index("id")
    leaking = split.index[split["leak"].astype(bool)]
    sides, reasons = (items["id"].map(split[column]).fillna("") for column in ("side", "reason"))
    items = items.assign(
        side=sides, reason=reasons.where(reasons != "", items["reason"]), leak=items["leak"] | items["id"].isin(leaking)
    )
    one, other = (pairs[column].map(split["side"]) for column in ("id", "other_id"))
    crosses = one.isin(SIDES) & other.isin(SIDES) & (one != other) & pairs["relation"].isin([*ON_ONE_SIDE, SCENE])
    return items, pairs.assign(leak=pairs["leak"] | (crosses & (pairs["id"].isin(leaking) | pairs["other_id"].isin(leaking))))


def _search(
    first: Any, against: Any, asked: dict[str, Any], fps: float | None, preset: str | None, progress: bool,
    cache: Path | str | bool | None, weights: Path | str | None, device: str, reading: dict[str, Any],
) -> Duplicates:  # fmt: skip
    given = {"training": first} | ({} if against is None else {"held-out": against})
    on_gpu, reading = has_gpu(device), reading | ({} if fps is None else {"frame_rate": fps})
    asked |= {"descriptors": {"preset": preset or AUTO_ON_GPU}} if preset or on_gpu else {}
    with tempfile.TemporaryDirectory(prefix="vidmem-", ignore_cleanup_errors=True) as scratch:
        root = Path(scratch)
        sides = {
            name: real_items(value, root / name) | keys_of_side(reading, name, {"held-out": "against_levels"})
            for name, value in given.items()
        }
        audit = Audit(config := completed_config(settings_of_sides("duplicates", sides) | asked))
        audit.root = scratch
        if "split" in config:
            split_folder(config)
            source_lines(config, "training")  # refuses a wrong setting before the search
        added, notices = settle(config)
        add_keys(config, added)
        print(*(f"{line}\n" for line in (*notices, *(inventory(config) if progress else ()))), sep="", end="", file=sys.stderr)
        with working(progress, cache):
            choose_descriptor(audit, weights)
            require_scale(config, "the search for duplicates")
            run = open_in_process(audit, on_gpu)
            read_corpus(run, "training", SHARD, ["content"])
            list_shards(run, "corpus-training", "content")
            corpus, settings = corpus_by_content(run, "training"), settings_for(run, "corpus-training")
            items, pairs, captions = save_duplicates(root, config, corpus, pairs_of_part(corpus, settings), "exact")
            if "split" in config:
                items, pairs = _with_sides(items, pairs, save_split(root, config, corpus))
        answer = json.loads(
            (paths.SPLIT if "split" in config else paths.DUPLICATES).below(root, ending="json").read_text(encoding="utf-8")
        )
        texts = dict.fromkeys(("file", "example", "reason"), str)
        files = load_csv((paths.SPLIT_FILES if "split" in config else paths.ALL_FILES).below(root), dtype=texts)
        return Duplicates(items.drop(columns="reason_code"), pairs.drop(columns="reason_code"), captions, answer, files)
