"""Samples that were generated elsewhere, for example by a closed model: listed from a list or a folder, and read.

A file that is a grid, or has panels side by side, gives a sample for each tile.
Standard library only, until a file has to be opened: the workflow lists the samples to know whether any changed.
"""

from __future__ import annotations

import hashlib
import json
import math
import os
import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import count, product
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from .._base.identity import hash_text, slug
from .._base.lists.caption_text import checked_text
from .._base.lists.list_cells import LEFT_OUT, not_negative, whole_number
from .._base.lists.list_faults import Faults, each_made
from ..errors import VidmemError
from .folders.folder import SIDE_FILES
from .folders.tree import is_hidden, is_packed, matcher
from .items.guesses import Guesses, spread
from .items.item import IMAGE_SUFFIXES, VIDEO_SUFFIXES, Item, Place, file_state, parse_place, readable
from .items.places import files_of
from .layouts import PATH, list_folder
from .listing import LISTED_FILES

if TYPE_CHECKING:
    import numpy as np
    import pandas as pd

    from .reading import Wanted

NOTED = ("model", "version", "created", "settings")
"""Columns that say how a clip was made. They are kept as provenance, and so is `seed`."""
COLUMNS = ("path", "prompt", "target", "sample", "seed", "reason", *NOTED)
PROMPT = "prompt|caption|text"
"""The second of COLUMNS, with the names that other tools give it."""
LARGEST = 2**63 - 1
"""Largest seed that a table of clips can hold."""
REASON = "generated elsewhere"
NOT_DONE = {
    "detection": f"{REASON}: the guidance of its steps is not known",
    "inversion": f"{REASON}: there are no weights to search the start noise with",
    "mitigation": f"{REASON}: its prompts cannot be generated again",
}
"""Stages that need more than clips, and why they are left out."""
NOT_DONE_COLUMNS = ["model", "what", "status", "reason"]
PROBED = 200
"""If so many of the files of a folder are no grids, the others are not opened."""
RARE = 0.7
"""Strength that up to four tiles need where less than a third of the files of a size clearly have their layout."""
TIMES = (0.0, 0.5, 1.5, 3.5, 7.5)
"""Seconds of the frames of a video that are looked at. The later ones count if the first has seams, or is black in part."""


@dataclass(frozen=True)
class Made:
    """One clip generated elsewhere.

    Attributes:
        item: what to read. Its caption is the prompt. Its clip id is the prompt id with the number of the sample.
        file: path of the file as the list or the folder names it, hostile text; '' for none.
        prompt_id: made of the prompt and the target; without a prompt of the file; without a file of the line in the list.
        target: clip id of the corpus clip that the prompt belongs to, or ''.
        seed: seed that the list states; -1 for none.
        noted: cells of the columns NOTED that are not empty.
        where: where the clip is listed: list and line, or file in the folder.
    """

    item: Item
    file: str
    prompt_id: str
    target: str
    seed: int
    noted: Mapping[str, str]
    where: str


def list_made(name: str, model: dict) -> list[Made]:
    """All clips of a model of kind 'files', in the order of its list, or sorted by name if it has a folder.

    Files of the folder that stray_files names are left out. A folder inside it that may not be entered counts as one clip that
    cannot be read. A grid, or a video of several panels, gives a clip for each tile.

    Args:
        name: name of the model.
        model: its keys: path of a list (CSV, TSV, JSON lines, Parquet, Excel), a folder, an archive or an array.
            Its key captions says where the files of a folder have their prompts.

    Raises:
        VidmemError: no such list or folder, no clip, unknown columns, a cell that is no whole number, or a sample that is
            listed twice.
    """
    rows = _folder_rows(name, model) if is_folder(model) else _list_rows(Path(model["path"]), model.get("exclude", ()))
    samples: dict[str, dict[int, str]] = {}

    def make(listed: tuple[str, dict[str, str], Item]) -> Made:
        return _made(name, *listed, samples.setdefault(_prompt_id(listed[1]), {}))

    made = list(each_made(rows, make, model["path"]))
    unsplit = matcher(model.get("unsplit", ()))
    tiles = tiles_of([one.item.place for one in made if not one.item.problem and not unsplit(one.file)], model)
    made = [part for one in made for part in _split(one, tiles.get(one.item.place, []), samples)]
    if not made:
        stray = stray_files(name, model)
        got = f"none, but {len(stray):,} other files such as {stray[0]}" if stray else "none"
        hint = f"clips end in {' '.join(sorted(VIDEO_SUFFIXES | IMAGE_SUFFIXES))}" if stray else "put the samples there"
        raise VidmemError("at least one sample", got, model["path"], hint)
    return made


def is_folder(model: Mapping[str, Any]) -> bool:
    """Whether the samples of a model are listed as those of a folder are, and not by a list of the user."""
    return os.path.isdir(model["path"]) or is_packed(model["path"])


def _split(made: Made, tiles: Sequence[Tile], samples: dict[str, dict[int, str]]) -> Iterator[Made]:
    """A clip for each tile of a file; the clip itself without tiles. `samples` has the numbers that each prompt has given."""
    yield from [] if tiles else [made]
    for number, tile in enumerate(tiles):
        file, prompt_id, clip_id = f"{made.file} ({tile.position})", made.prompt_id, made.item.clip_id
        if not tile.together and not made.item.caption:
            prompt_id = _prompt_id({"prompt": "", "path": file})
        if number or prompt_id != made.prompt_id:
            known = samples.setdefault(prompt_id, {})
            sample = next(free for free in count(len(known)) if free not in known)
            known[sample], clip_id = made.where, f"{prompt_id}-s{sample}"
        item = replace(made.item, clip_id=clip_id, crop=tile.crop, read_as=(*made.item.read_as, "grids"))
        yield replace(made, item=item, file=file, prompt_id=prompt_id)


def not_done_for_files(models: Mapping[str, Mapping]) -> pd.DataFrame:
    """The stages that the models of kind 'files' lack, as detection/tables/not_done.parquet has them. Others get no row."""
    import pandas as pd

    stages = "content detection", "motion detection", "inversion", "mitigation"
    names = [name for name, model in models.items() if model["kind"] == "files"]
    rows = [(name, stage, "not_defined", NOT_DONE[stage.split()[-1]]) for name in names for stage in stages]
    return pd.DataFrame(rows, columns=NOT_DONE_COLUMNS)


def stray_files(name: str, model: dict) -> list[str]:
    """Files in a model's folder that are not clips by their names: neither videos nor images, or hidden files.

    A text file with the caption of a clip is no stray file. A list has no stray files, because each of its lines is a clip.
    """
    if not is_folder(model):
        return []
    return [readable(place) for place, item in _folder_items(name, model) if _is_stray(place, item)]


def _is_stray(place: str, item: Item) -> bool:
    return item.problem.startswith(SIDE_FILES) or (bool(item.problem) and is_hidden(place))


def _folder_items(name: str, model: dict) -> Iterator[tuple[str, Item]]:
    """Files of a folder as a corpus would list them, with their paths relative to the folder."""
    for item in list_folder(as_source(name, model)):
        loose = not item.place.part and item.place.file != str(Path(model["path"]))  # its name may have bytes that are no text
        yield Path(item.path).relative_to(model["path"]).as_posix() if loose else item.name, item


def as_source(name: str, model: Mapping[str, Any]) -> dict[str, Any]:
    """The folder of a model as the source of a corpus."""
    return {**model, "name": name, "kind": "folder", "split": "member", "repeats": False, "of_samples": True}


def _made(name: str, where: str, row: Mapping[str, str], item: Item, known: dict[int, str]) -> Made:
    """Make the clip of a row. `known` says where each earlier sample of its prompt is listed; the new sample is added."""
    free = next(number for number in range(len(known) + 1) if number not in known)
    faults = Faults()
    sample = faults.read(row, "sample", where, "a whole number", lambda text: not_negative(whole_number(text)), free)
    seed = faults.read(row, "seed", where, "a whole number", _seed, -1)
    faults.check(where)
    if sample in known:
        raise VidmemError(f"one clip a sample of a prompt, as {known[sample]}", f"sample {sample} again", where)
    known[sample] = where
    problem: dict[str, Any] = {"problem": item.problem, "status": item.status}
    if not row["path"]:
        problem = {"problem": row["reason"] or "the list names no file", "status": "failed"}
    prompt_id, noted = _prompt_id(row), {key: row[key] for key in (*NOTED, "input") if row.get(key)}
    prompt, fault = checked_text(row["prompt"])
    noticed = f"no prompt: {fault}" if fault else item.noticed
    own = Item(
        f"{prompt_id}-s{sample}", name, "folder", item.place, caption=prompt, noticed=noticed, read_as=item.read_as, **problem
    )
    if isinstance(seed, str):
        noted["seed"], seed = seed, -1
    return Made(own, readable(row["path"]), prompt_id, row["target"], seed, noted, where)


def _seed(text: str) -> int | str:
    """A seed; as text if a table of clips cannot hold it, or if pandas or a spreadsheet left digits out."""
    try:
        seed = not_negative(whole_number(text))
    except ValueError as error:
        if str(error) == LEFT_OUT:
            return text
        raise
    return seed if seed <= LARGEST else str(seed)


def provenance_of(made: Made) -> dict[str, Any]:
    """What the clip table notes about a clip: its file, and what its list says."""
    known = {"file": made.file, "read_as": list(made.item.read_as)}
    return {"kind": "files", **{key: value for key, value in known.items() if value}, **made.noted}


def file_of(provenance: str) -> str:
    """File of a clip as its list or folder names it, hostile text; '' for a clip that was generated here, or without a file.

    Args:
        provenance: the clip's provenance in the clip table.

    >>> file_of('{"file": "a.mp4", "kind": "files"}'), file_of('{"pipeline": "P"}')
    ('a.mp4', '')
    """
    about = json.loads(provenance)
    return about.get("file", "") if about.get("kind") == "files" else ""


def _prompt_id(row: Mapping[str, str]) -> str:
    """Prompt id of a row, made of its prompt and target, or without a prompt of its file.

    A line with neither gets an id of its own, made of its number.
    """
    prompt, path = row["prompt"], row["path"].encode("utf-8", "backslashreplace").decode()  # bytes that are no text differ, too
    identity = f"{prompt}\x1f{row['target']}" if prompt else path or f"\x1f{row['line']}"
    return f"f-{slug(prompt or Path(path).stem or 'unknown', 24)}-{hash_text(identity)[:8]}"


def _list_rows(path: Path, exclude: Iterable[str] = ()) -> Iterator[tuple[str, dict[str, str], Item]]:
    """Yield where each line of a list stands, its cells, and its file. Paths are relative to the folder of the list."""
    from .._base.lists.list_files import read_list

    excluded = matcher(exclude)
    for line, cells in read_list(path, PATH, (PROMPT, *COLUMNS[2:], "input")):
        if cells["path"] and excluded(cells["path"]):
            continue
        if cells["input"]:
            cells["input"] = str(path.parent / cells["input"])
            if not os.path.isfile(cells["input"]):
                raise VidmemError("the image or video that the model was given", cells["input"], f"{path}, line {line}")
        cells["prompt"] = checked_text(cells["prompt"])[0] or cells["prompt"]  # without a mark, else a prompt has two ids
        item = Item("", "", "folder", parse_place(str(path.parent / cells["path"])), noticed=cells.get("noticed", ""))
        item = replace(item, read_as=(cells["_further"],)) if "_further" in cells else item
        yield f"{path}, line {line}", cells | {"line": str(line)}, item


def _folder_rows(name: str, model: dict) -> Iterator[tuple[str, dict[str, str], Item]]:
    """Yield path, cells and file of each clip in a folder. If names are prompts, 'a red ball-3.mp4' is sample 3."""
    for place, item in _folder_items(name, model):
        if _is_stray(place, item):
            continue
        prompt, sample = item.caption, ""
        numbered = re.fullmatch(r"(.+)-(\d{1,6})", prompt) if model["captions"] == "filename" else None
        if numbered:
            prompt, sample = numbered[1], numbered[2]
        yield item.path, dict.fromkeys(COLUMNS, "") | {"path": place, "prompt": prompt, "sample": sample}, item


def digest_made(name: str, model: dict, named: bool = True) -> str:
    """Digest of what is listed, and of the files' sizes and modification times if there are at most LISTED_FILES clips.

    Args:
        name: name of the model; model: its keys in the configuration.
        named: whether the names count that the list gives the files.
    """
    digest, made = hashlib.sha256(), list_made(name, model)
    for one in made:
        file = f"{one.file} " if named else ""
        text = f"{one.item} {file}{one.prompt_id} {one.target} {one.seed} {one.noted}\n"
        digest.update(text.encode("utf-8", "surrogateescape"))
    for one in made if len(made) <= LISTED_FILES else []:
        digest.update(f"{file_state(one.item)}\n".encode())
        if "input" in one.noted:
            digest.update(file_state(Item("", "", "folder", parse_place(one.noted["input"]))).encode())
    return digest.hexdigest()[:12]


class Tile(NamedTuple):
    """A part of a file: its position in words, its crop as in Item, and whether the parts of the file share one prompt."""

    position: str
    crop: tuple[float, float, float, float]
    together: bool


def tiles_of(places: Sequence[Place], model: Mapping[str, Any]) -> dict[Place, list[Tile]]:
    """The tiles of those files that are split, by the key `grid` of their model.

    A weak seam counts if at least a third of the files of that size in the same folder clearly have the same layout.
    """
    grid = model.get("grid", "auto")
    if grid == "none" or not places:
        return {}
    folders = defaultdict[Path, list[Place]](list)
    for place in dict.fromkeys(places):
        folders[Path(place.file) if place.part else Path(place.file).parent].append(place)
    found: dict[Place, list[Tile]] = {}
    with Guesses("grids", model["path"]) as guesses:

        def look(place: Place) -> dict[str, Any]:
            return guesses.of(f"{grid} {place.part}", files_of(*place)[:1], lambda: _look(place, grid))

        for own in folders.values():
            if any(layout["sure"] for place in spread(own, PROBED) for layout in look(place)["layouts"]):
                found |= _chosen({place: look(place) for place in own})
    return found


def _look(place: Place, grid: str) -> dict[str, Any]:
    """Size of a file's frames, and the layouts that it may have."""
    from .._video.grids import DARK, Layout, even_spans, layouts_of, shown
    from .formats.contents import glimpses

    frames = glimpses(place)
    if not frames:
        return {"size": [0, 0], "layouts": []}
    height, width = frames[0].shape[:2]
    if grid != "auto":
        rows, columns = map(int, grid.split("x"))
        if rows > height or columns > width:
            raise VidmemError(f"at least {grid} pixels", f"{height}x{width}", f"{place.file}, config key grid")
        frames = glimpses(place, TIMES) or frames
        layouts = [Layout(even_spans(height, rows), even_spans(width, columns), 1.0)]
    else:
        layouts = layouts_of(frames)
        if layouts or frames[0].std() < 16 or (frames[0][::8, ::8] < DARK).mean() > 0.3:
            layouts = layouts_of(frames := glimpses(place, TIMES) or frames)
    told = [
        {"spans": one[:2], "sure": one.is_sure, "strength": one.strength, "shown": shown(frames, one)} for one in layouts[:8]
    ]
    return {"size": [height, width], "layouts": told}


def _chosen(looks: Mapping[Place, Mapping[str, Any]]) -> dict[Place, list[Tile]]:
    sizes, votes = Counter(str(look["size"]) for look in looks.values()), Counter[str]()
    for look in looks.values():
        votes.update([f"{look['size']} {layout['spans']}" for layout in look["layouts"] if layout["sure"]][:1])
    found = {}
    for place, look in looks.items():
        usual = [one for one in look["layouts"] if 3 * votes[f"{look['size']} {one['spans']}"] >= sizes[str(look["size"])]]
        large = [] if usual else [one for one in look["layouts"] if one["sure"] and math.prod(map(len, one["spans"])) > 4]
        if layouts := [one for one in look["layouts"] if one in usual + large or one["strength"] >= RARE]:
            found[place] = _tiles(layouts[0], *look["size"])
    return found


def _tiles(layout: Mapping[str, Any], height: int, width: int) -> list[Tile]:
    """The tiles of a layout, without the blank ones that fill up its last row."""
    rows, columns = layout["spans"]
    count, line = len(rows) * len(columns), 1 in (len(rows), len(columns))
    while not line and count > (len(rows) - 1) * len(columns) + 1 and not layout["shown"][count - 1]:
        count -= 1
    tiles = []
    for (row, (top, bottom)), (column, (left, right)) in product(enumerate(rows, 1), enumerate(columns, 1)):
        position = f"panel {row * column} of {count}" if line else f"row {row}, column {column}"
        crop = left / width, top / height, (right - left) / width, (bottom - top) / height
        tiles.append(Tile(position, crop, line or count <= 4))
    return tiles[:count]


Targeted = tuple[Made, str, int]
"""A clip with the split and the copies of its target in the corpus; '' and 0 if it has no target."""


def with_targets(made: Iterable[Made], corpus: pd.DataFrame, folder: Path) -> list[Targeted]:
    """Clips, each with the split and the copies of its target.

    Args:
        made: clips, as list_made returns them.
        corpus: clips of the corpus with the columns split and copies, indexed by clip id.
        folder: folder of the clip tables of the corpus, for the error message.

    Raises:
        VidmemError: a target that is no clip of the corpus.
    """
    found = []
    for one in made:
        if one.target and one.target not in corpus.index:
            hint = f"clip ids are in {folder}/*.clips.parquet; leave the column empty where unknown"
            raise VidmemError("a clip id of the corpus in target, or nothing", one.target, one.where, hint)
        known: tuple[str, int]
        known = (corpus.loc[one.target, "split"], int(corpus.loc[one.target, "copies"])) if one.target else ("", 0)
        found.append((one, *known))
    return found


def read_made(name: str, model: dict, made: Iterable[Targeted], with_frames: bool = True) -> Iterator[tuple[dict, np.ndarray]]:
    """Read clips generated elsewhere, one at a time.

    Args:
        name: name of the model; model: its entry in the configuration.
        made: clips, as with_targets returns them.

    Yields:
        The row of the clip table, and the frames uint8 [T, H, W, 3]; T = 0 if the clip cannot be read.

    Raises:
        VidmemError: our own code fails on several files; see InternalErrors.
    """
    from .._base.clip_table import clip_row
    from .._video.internal_errors import InternalErrors
    from .reading import read_items

    first, errors, wanted = 0, InternalErrors(), replace(wanted_of_model(model), with_frames=with_frames)
    for one, split, copies in made:
        record = read_items([one.item], wanted)[0]
        if one.file:  # without one, the reason is the user's text
            errors.see(one.item.place.file, [record.reason])
        empty = record.why_empty()
        row = clip_row(
            provenance_of(one),
            clip_id=one.item.clip_id,
            set=f"generated-{name}",
            source=name,
            caption=one.item.caption,
            prompt_id=one.prompt_id,
            target=one.target,
            split=split,
            copies=copies,
            seed=one.seed,
            first=first,
            **record.fields() | ({"status": "failed", "reason": empty} if empty else {}),
        )
        first += row["count"]
        yield row, record.frames
    errors.end()


def wanted_of_model(model: dict) -> Wanted:
    """What the clips of a model are to be, as its entry in the configuration says."""
    from .._video.images import Look
    from .reading import Wanted

    about = model["frames"], tuple(model["size"]), model["fps"], model["fit"]
    return Wanted(*about, max_damaged=model["max_damaged"], look=Look.of(model))
