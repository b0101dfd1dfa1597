"""List the samples that were generated elsewhere, from a list or a folder.

A file that is a grid, or has panels side by side, gives a sample for each tile.
Standard library only, until a file has to be opened: the workflow lists the samples to know whether any changed.
"""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import count
from pathlib import Path
from typing import Any

from ...._base.identity import hash_text, slug
from ...._base.lists.caption_text import checked_text, no_caption
from ...._base.lists.list_cells import DigitsLeftOut, not_negative, whole_number
from ...._base.lists.list_faults import Faults, each_made
from ...._base.reasons import code_of, joined, reworded
from ...._base.set_aside import SET_ASIDE
from ...._base.where import InFile
from ....errors import VidmemError
from ...datasets.items.item import (
    IMAGE_SUFFIXES,
    VIDEO_SUFFIXES,
    Item,
    file_state,
    is_unread,
    parse_place,
    readable,
)
from ...datasets.items.places import array_name
from ...datasets.items.roles import GIVEN, GUESSED, HIDDEN_ARRAYS, READS_GUESSED, REFERENCE, SECOND_FORM, SIDE_FILES
from ...datasets.sample_provenance import INPUT, LAST_INPUT, UNSPLIT_SHEETS
from ..corpus import LISTED_FILES
from ..folders.tiff_pages import as_pages
from ..folders.tree import is_hidden, is_packed, matcher
from ..list_root import OTHER_ROOT, PATH, root_of_list
from ..own_layouts import list_folder
from ..stored_samples import has_stored_samples, stored_samples
from .comparisons import generated_panels
from .first_frames import OPTION, NoSampleFitsError, folder_of_first_frames
from .given_references import panels_by_references, repeating_references
from .inputs import LAST_FRAMES, Inputs, last_inputs_of_list
from .second_forms import SECOND_FORMS, second_forms
from .tiles import Tile, tiles_of

NOTED = ("model", "version", "created", "settings")
"""Columns that say how a clip was made. They are kept as provenance, and so is `seed`."""
COLUMNS = ("path", "prompt", "target", "sample", "seed", "reason", *NOTED)
PROMPT = "prompt|caption|text"
"""The second of COLUMNS, with the names that other tools give it."""
LARGEST = 2**63 - 1
"""Largest seed that a table of clips can hold."""


@dataclass(frozen=True)
class Made:
    """One clip generated elsewhere.

    Attributes:
        item: what to read. Its caption is the prompt. Its clip id is the prompt id with the number of the sample.
        file: path of the file as the list or the folder names it, hostile text; '' for none.
        prompt_id: made of the prompt and the target; without a prompt of the file; without a file of the line in the list.
        target: clip id of the corpus clip that the prompt belongs to, or ''.
        seed: seed that the list states; -1 for none.
        noted: cells of the columns NOTED that are not empty, and under INPUT and LAST_INPUT the files that the model was given.
        where: where the clip is listed: list and line, or file in the folder.
        needs_target: whether a target that the corpus lacks is an error. Otherwise the clip then has no target.
    """

    item: Item
    file: str
    prompt_id: str
    target: str
    seed: int
    noted: Mapping[str, Any]
    where: str
    needs_target: bool = True

    @property
    def whole_file(self) -> str:
        """`file` without the position of a tile."""
        return self.file.rpartition(" (")[0] if self.item.crop else self.file

    @property
    def inputs(self) -> list[str]:
        """The paths of what the model was given for it: to start from, and to end on."""
        return [self.noted[key] for key in (INPUT, LAST_INPUT) if key in self.noted]


def list_made(name: str, model: dict) -> list[Made]:
    """All clips of a model of kind 'files', in the order of its list, or sorted by name if it has a folder.

    Files of the folder that stray_files names are left out. A folder inside it that may not be entered counts as one clip that
    cannot be read. A grid, or a video of several panels, gives a clip for each tile. The inputs of the model are no clips,
    and neither are the second forms of other clips of a folder.

    Args:
        name: name of the model.
        model: its keys: path of a list (CSV, TSV, JSON lines, Parquet, Excel), a folder, an archive or an array.
            Its key captions says where the files of a folder have their prompts.

    Raises:
        VidmemError: no such list or folder, no clip, unknown columns, a cell that is no whole number, or a sample that is
            listed twice. An input is missing, or no sample starts from an image of the folder of first frames.
    """
    if has_stored_samples(model["path"]):
        # Another audit may name the same training items otherwise. But a given frame must never be taken for a copy.
        return [
            Made(item, item.name, prompt_id, target, seed, conditioning, model["path"], needs_target=bool(conditioning))
            for item, prompt_id, target, seed, conditioning in stored_samples(name, model["path"])
        ]
    inputs = Inputs(model)
    made = _with_tiles(name, model, inputs)
    if not made:
        stray = stray_files(name, model)
        got = f"none, but {len(stray):,} other files such as {stray[0]}" if stray else "none"
        hint = f"clips end in {' '.join(sorted(VIDEO_SUFFIXES | IMAGE_SUFFIXES))}" if stray else "put the samples there"
        raise VidmemError("at least one sample", got, model["path"], hint)
    made = _with_inputs(made, inputs, model)
    given = _given_references(made, model)
    if all(one.file in given for one in made):  # a followed folder may get its samples later
        problem = f"it only repeats {REFERENCE}"
        return [replace(one, item=replace(one.item, problem=problem, status="failed")) for one in made]
    return _counted_once([one for one in made if one.file not in given], model)


def _given_references(made: Sequence[Made], model: dict) -> set[str]:
    """The files of the clips that only repeat a reference. A whole sample with an input is judged by what it adds to that."""
    is_included = matcher(pattern for pattern in model.get("include", ()) if pattern != "*")  # '*' is of a list of files
    asked = (one for one in made if not one.item.problem and (one.item.crop or not one.inputs))
    samples = ((one.file, one.item) for one in asked if not is_included(array_name(one.whole_file)))
    return set(repeating_references(samples, model))


def list_searched(name: str, model: dict) -> list[Made]:
    """The clips of list_made, and then the files that are set aside; see _base/set_aside.py. It raises as list_made does."""
    made = list_made(name, model)
    marks = {mark for _, item in _folder_items(name, model) for mark in item.read_as} if is_folder(model) else set()
    if marks.isdisjoint((GUESSED, HIDDEN_ARRAYS)):
        return made
    # A listing of its own, so that these files have no part in the guesses about the samples.
    files = {one.whole_file for one in made}
    listed = (one for one in list_made(name, model | {READS_GUESSED: True}) if not one.item.problem)
    further = [one for one in listed if one.whole_file not in files]
    return made + [replace(one, item=replace(one.item, clip_id=SET_ASIDE + one.item.clip_id)) for one in further]


def _with_tiles(name: str, model: dict, inputs: Inputs) -> list[Made]:
    """The numbered clips of a model, with a clip for each tile."""
    rows = _folder_rows(name, model, inputs) if is_folder(model) else _list_rows(Path(model["path"]), model.get("exclude", ()))
    samples: dict[str, dict[int, str]] = {}
    lowest_free: dict[str, int] = {}

    def make(listed: tuple[str, dict[str, str], Item]) -> Made:
        prompt_id = _prompt_id(listed[1])
        known = samples.setdefault(prompt_id, {})
        lowest_free[prompt_id] = next(number for number in count(lowest_free.get(prompt_id, 0)) if number not in known)
        return _made(name, *listed, known, lowest_free[prompt_id])

    made = list(each_made(rows, make, model["path"]))
    unsplit = matcher(model.get("unsplit", ()))
    places = {one.file: one.item.place for one in made if not one.item.problem and not unsplit(one.file)}
    tiles = generated_panels(places, model)
    tiles |= tiles_of({file: place for file, place in places.items() if place not in tiles}, model)
    whole = (place for place in places.values() if not any(tile.crop for tile in tiles.get(place, ())))
    tiles |= panels_by_references(whole, model)
    return [part for one in made for part in _split(one, tiles.get(one.item.place), samples)]


def _originals(made: Sequence[Made], model: dict) -> dict[str, str]:
    """The file of each second form in a folder -> that of the clip which counts for it."""
    is_included = matcher(model.get("include", ()))
    samples = {one.file: one.item for one in made if not one.item.problem and not is_included(array_name(one.whole_file))}
    return second_forms(samples, model["path"]) if is_folder(model) else {}


def _counted_once(made: list[Made], model: dict) -> list[Made]:
    """The clips without second forms. They keep their ids, and take the prompt and the inputs that only such a form has."""
    originals = _originals(made, model)
    repeated = set(originals.values())
    kept = {one.file: one for one in made if one.file in repeated}
    for repeat in (one for one in made if one.file in originals):
        own = kept[originals[repeat.file]]
        if repeat.item.caption and not own.item.caption:
            own = replace(own, item=replace(own.item, caption=repeat.item.caption), prompt_id=repeat.prompt_id)
        kept[own.file] = _marked(replace(own, noted={**repeat.noted, **own.noted}), SECOND_FORMS)
    return [kept.get(one.file, one) for one in made if one.file not in originals]


def _marked(made: Made, mark: str) -> Made:
    return replace(made, item=replace(made.item, read_as=tuple(dict.fromkeys((*made.item.read_as, mark)))))


def _with_inputs(made: list[Made], inputs: Inputs, model: Mapping[str, Any]) -> list[Made]:
    """The clips with their inputs. One that a list of samples has named stays."""
    asked = [one for one in made if not one.item.problem and INPUT not in one.noted]
    samples = [(one.whole_file, one.item) for one in asked]
    completed = {
        one.item.clip_id: replace(one, noted={**one.noted, INPUT: path})
        for one, path in zip(asked, inputs.of_samples(samples))
        if path
    }
    made = _with_last_inputs([completed.get(one.item.clip_id, one) for one in made], inputs)
    if folder_of_first_frames(model) and asked and not any(one.inputs for one in made):
        expected = f"samples that start from the images in {model['first_frames']}"
        hint = "name each image as its sample, or name it in the column input of metadata.csv"
        raise NoSampleFitsError(expected, f"none in {model['path']}", OPTION, hint)
    return made


def _with_last_inputs(made: list[Made], inputs: Inputs) -> list[Made]:
    """The clips with the images to end on. A missing one is no error: its sample's end then counts as generated."""
    asked = [one for one in made if not one.item.problem]
    taken = {one.noted[INPUT] for one in made if INPUT in one.noted}
    completed = {}
    for one, found in zip(asked, inputs.at_ends([(one.whole_file, one.item) for one in asked], taken)):
        noted = dict(one.noted)
        path = noted.pop(LAST_INPUT, found)
        if path and os.path.isfile(path):
            completed[one.item.clip_id] = _marked(replace(one, noted=noted | {LAST_INPUT: path}), LAST_FRAMES)
        elif path:
            noticed = f"its given last frame {readable(os.path.basename(path))} does not exist, so its end counts as generated"
            item = replace(one.item, noticed=joined(one.item.noticed, noticed))
            completed[one.item.clip_id] = replace(one, item=item, noted=noted)
    return [completed.get(one.item.clip_id, one) for one in made]


def is_folder(model: Mapping[str, Any]) -> bool:
    """Whether the samples of a model are listed as those of a folder are, and not by a list of the user."""
    return os.path.isdir(model["path"]) or is_packed(model["path"])


def _split(made: Made, tiles: Sequence[Tile] | None, samples: dict[str, dict[int, str]]) -> Iterator[Made]:
    """A clip for each tile of a file; the clip itself without tiles. `samples` has the numbers that each prompt has given."""
    if tiles is None:
        yield made
    for number, tile in enumerate(tiles or ()):
        if tile.crop is None:
            yield replace(made, item=replace(made.item, read_as=(*made.item.read_as, *tile.marks)))
            continue
        file, prompt_id, clip_id = f"{made.file} ({tile.position})", made.prompt_id, made.item.clip_id
        if not tile.together and not made.item.caption:
            prompt_id = _prompt_id({"prompt": "", "path": file})
        if number or prompt_id != made.prompt_id:
            known = samples.setdefault(prompt_id, {})
            sample = next(free for free in count(len(known)) if free not in known)
            known[sample], clip_id = made.where, f"{prompt_id}-s{sample}"
        item = replace(made.item, clip_id=clip_id, crop=tile.crop, read_as=(*made.item.read_as, "grids", *tile.marks))
        yield replace(made, item=item, file=file, prompt_id=prompt_id)


def stray_files(name: str, model: dict) -> list[str]:
    """Files in a model's folder that are not clips by their names: neither videos nor images, or hidden files.

    A text file with the caption of a clip is no stray file. A list has no stray files, because each of its lines is a clip.
    """
    if not is_folder(model):
        return []
    return [readable(place) for place, item in _folder_items(name, model) if _is_stray(place, item)]


def left_out_items(name: str, model: dict) -> list[Item]:
    """The entries of a model's folder that are no samples, each with its problem; none for a list."""
    if not is_folder(model) or has_stored_samples(model["path"]):
        return []
    inputs = Inputs(model)
    items = (
        replace(item, problem=GIVEN) if inputs.is_input(place, item) else item for place, item in _folder_items(name, model)
    )
    made = _with_tiles(name, model, inputs)
    given = _given_references(_with_inputs(made, inputs, model), model)
    references = [replace(one.item, name=one.file, problem=REFERENCE) for one in made if one.file in given]
    originals = _originals([one for one in made if one.file not in given], model)
    repeats = (replace(one.item, name=one.file) for one in made if one.file in originals)
    return [item for item in (*items, *references) if item.problem] + [
        replace(item, problem=reworded(SECOND_FORM, f"{SECOND_FORM} {originals[item.name]}")) for item in repeats
    ]


def _is_stray(place: str, item: Item) -> bool:
    is_lost = bool(item.problem) and not is_unread(item.problem)  # a hidden file is opened only on request
    return code_of(item.problem) in SIDE_FILES or (is_lost and is_hidden(place))


def _folder_items(name: str, model: dict) -> Iterator[tuple[str, Item]]:
    """Files of a folder as a corpus would list them, with their paths relative to the folder."""
    for item in list_folder(as_source(name, model)):
        loose = not item.place.part and item.place.file != str(Path(model["path"]))  # its name may have bytes that are no text
        yield Path(item.path).relative_to(model["path"]).as_posix() if loose else item.name, item


def as_source(name: str, model: Mapping[str, Any]) -> dict[str, Any]:
    """The folder of a model as the source of a corpus."""
    return {**model, "name": name, "kind": "folder", "split": "member", "repeats": False, "of_samples": True}


def _made(name: str, where: str, row: Mapping[str, str], item: Item, known: dict[int, str], free: int) -> Made:
    """Make the clip of a row. `known` says where each earlier sample of its prompt is listed; the new sample is added."""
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
    prompt_id, noted = _prompt_id(row), {key: row[key] for key in (*NOTED, INPUT, LAST_INPUT) if row.get(key)}
    prompt, fault = checked_text(row["prompt"])
    noticed = no_caption(fault, "prompt") or item.noticed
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
    except DigitsLeftOut:
        return text
    return seed if seed <= LARGEST else str(seed)


def _prompt_id(row: Mapping[str, str]) -> str:
    """Prompt id of a row, made of its prompt and target, or without a prompt of its file.

    A line with neither gets an id of its own, made of its number.
    """
    prompt, path = row["prompt"], row["path"].encode("utf-8", "backslashreplace").decode()  # bytes that are no text differ, too
    identity = f"{prompt}\x1f{row['target']}" if prompt else path or f"\x1f{row['line']}"
    return f"f-{slug(prompt or Path(path).stem or 'unknown', 24)}-{hash_text(identity)[:8]}"


def _list_rows(path: Path, exclude: Iterable[str] = ()) -> Iterator[tuple[str, dict[str, str], Item]]:
    """Yield where each line of a list stands, its cells, and its file."""
    from ...._base.lists.list_files import read_list

    excluded = matcher(exclude)
    root = root_of_list(path, None)
    last_inputs = last_inputs_of_list(path, root)
    later_pages = []
    for line, cells in read_list(path, PATH, (PROMPT, *COLUMNS[2:], "input")):
        if cells["path"] and excluded(cells["path"]):
            continue
        cells[LAST_INPUT] = last_inputs.get(line, "")
        if cells["input"]:
            cells["input"] = str(root / cells["input"])
            if not os.path.isfile(cells["input"]):
                raise VidmemError("the image or video that the model was given", cells["input"], InFile(path, f"line {line}"))
        cells["prompt"] = checked_text(cells["prompt"])[0] or cells["prompt"]  # without a mark, else a prompt has two ids
        item = Item("", "", "folder", parse_place(str(root / cells["path"])), noticed=cells.get("noticed", ""))
        if root != path.parent:
            item = replace(item, read_as=(*item.read_as, OTHER_ROOT))
        where = InFile(path, f"line {line}")
        first, *others = as_pages(replace(item, name=cells["path"]))
        yield where, cells | {"line": str(line), "path": first.name}, first
        later_pages += [(where, cells | {"path": page.name, "sample": ""}, page) for page in others]
    yield from later_pages  # they take the numbers of samples that the list leaves free


def _folder_rows(name: str, model: dict, inputs: Inputs) -> Iterator[tuple[str, dict[str, str], Item]]:
    """Yield path, cells and file of each clip in a folder. If names are prompts, 'a red ball-3.mp4' is sample 3."""
    for place, item in _folder_items(name, model):
        if _is_stray(place, item) or inputs.is_input(place, item):
            continue
        prompt, sample = item.caption, ""
        has_number = model["captions"] == "filename" and GUESSED not in item.read_as  # a sample may have the same name
        numbered = re.fullmatch(r"(.+)-(\d{1,6})", prompt) if has_number else None
        if numbered:
            prompt, sample = numbered[1], numbered[2]
        yield item.path, dict.fromkeys(COLUMNS, "") | {"path": place, "prompt": prompt, "sample": sample}, item


def digest_made(name: str, model: dict) -> str:
    """Digest of what is listed, and of the files' contents if there are at most LISTED_FILES clips.

    Args:
        name: name of the model; model: its keys in the configuration.
    """
    digest, made = hashlib.sha256(), list_searched(name, model)
    for one in made:
        text = f"{one.item} {one.file} {one.prompt_id} {one.target} {one.seed} {one.noted}\n"
        if UNSPLIT_SHEETS in one.item.read_as:  # the answer depends on this mark, and the text of an item has none
            text += f"{UNSPLIT_SHEETS}\n"
        digest.update(text.encode("utf-8", "surrogateescape"))
    for one in made if len(made) <= LISTED_FILES else []:
        digest.update(f"{file_state(one.item)}\n".encode())
        for path in one.inputs:
            digest.update(file_state(Item("", "", "folder", parse_place(path))).encode())
    return digest.hexdigest()[:12]
