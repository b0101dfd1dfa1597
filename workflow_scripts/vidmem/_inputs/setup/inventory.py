"""What was understood of each folder, in a few lines. A guess is named with the key that overrides it."""

from __future__ import annotations

import os
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import islice
from pathlib import Path

from ..._base.machine.faults import suppress_file_faults
from ..._base.reasons import Code, has_code
from ..._base.text import on_one_line, short_name, some
from ..._config.schema import Config
from ...errors import ClipError, VidmemError
from ..datasets.arrays.range_words import range_in_words, range_of_item
from ..datasets.arrays.set_axes import UNCERTAIN_AXES
from ..datasets.contents import content_at
from ..datasets.items.guesses import spread
from ..datasets.items.item import Item, names_image
from ..datasets.items.places import MEMBER, parse_part
from ..datasets.items.roles import (
    BY_MARK,
    Explanation,
    Role,
    explanation_of,
)
from ..datasets.items.segments import ALREADY_CUT, SEGMENTS, WRONG_TIMES
from ..datasets.layouts import is_still
from ..datasets.reading import Wanted
from ..datasets.recording import Recording
from ..datasets.sample_provenance import UNSPLIT_SHEETS
from ..listing.corpus import LISTED_FILES, listed_items
from ..listing.folders.lerobot import EPISODES, UNKNOWN_EPISODES
from ..listing.folders.logged_samples import EVENT_FILES
from ..listing.folders.media_tables import MASK_COLUMNS, TABLES
from ..listing.folders.sequences import FEW_IMAGES, PHOTOGRAPHS
from ..listing.folders.tiff_pages import TIFF_PAGES
from ..listing.list_root import OTHER_ROOT
from ..listing.samples.listing import Made, left_out_items, list_made
from ..listing.trainers.named_prompts import prompts_in_names
from ..listing.trainers.sample_names import names_setting
from ..video.decode import read_image
from ..video.files import check_file
from ..video.images import SCALED, Look
from .training_steps import step_lines

TIMED, OPENED, NAMED = 100, 24, 3
"""Most videos of a folder that are asked for their length, most images that are decoded, and most files that a line names."""
MAX_REASONS = 8
"""Lines for one role. Each damaged file may have a reason of its own."""
CAPTIONS = {
    "caption_files": "from .caption or .json files (caption_extension)", "caption_lines": "of several lines (caption_lines)",
    "caption_lists": "from lists", "embedded_prompts": "from image metadata",
}  # fmt: skip


def inventory(config: Config, in_full: bool = False) -> list[str]:
    """Lines on the folders of all corpora and models, and on texts of prompts. `in_full` adds what is read without a guess."""
    lines = []
    used = {entry["corpus"] for kind in ("models", "inversions") for entry in config[kind].values()}
    used |= {config.get("duplicates")}
    for source in (source for name, corpus in config["corpora"].items() if name in used for source in corpus["sources"]):
        if source["kind"] in ("folder", "images", "list") and not source["repository"]:
            with suppress(VidmemError):  # the checks before the first job say what is wrong
                title = "Held-out data" if source["split"] == "heldout" else "Training data"
                if source["kind"] != "list" or (in_full and "training" in used) or _has_guesses(source):
                    items = list(islice(listed_items(source), LISTED_FILES))
                    lines += folder_lines(title, source, items, "caption", in_full)
    for name, model in config["models"].items():
        if model["kind"] == "files":
            with suppress(VidmemError):
                side = left_out_items(name, model)
                samples = [one for one in list_made(name, model) if not one.item.problem]
                made = [replace(one.item, name=one.file) for one in samples]
                counts, *details = folder_lines("Samples", model, made + side, "prompt", in_full)
                lines += [counts.removesuffix(", 0 prompts"), *details]  # the lines on steps may count prompts by file names
                lines += [*_inputs(samples), *(_prompts(samples) if in_full else ())]
                lines += step_lines([item.name for item in made], names_setting(config))
            continue
        from ..._models.prompts.sample_prompts import n_changed

        if changed := n_changed(model["prompts"]["file"], model["prompts"]["columns"]):
            told = f"comments and options such as --n and --w are left out of {some(changed, 'line')} (prompts.columns)"
            lines.append(f"Prompts {_path(model['prompts']['file'])}: {told}")
    return lines


def _inputs(samples: Sequence[Made]) -> list[str]:
    """Lines on how many samples have an input, and which have none. There are no lines if no sample has one."""
    given = [one for one in samples if one.inputs]
    if not given:
        return []
    example = f"{_path(os.path.basename(given[0].inputs[0]))} for {_path(given[0].file)}"
    verb = "has" if len(given) == 1 else "have"
    lines = [f"  inputs: {len(given):,} of {some(len(samples), 'sample')} {verb} an input, such as {example}"]
    if others := [_path(one.file) for one in samples if not one.inputs]:
        lines.append(f"  without an input, so every frame counts: {', '.join(_first(others))}")
    return lines


def _has_guesses(source: Config) -> bool:
    """Whether a list has starts and ends, or paths that begin elsewhere, by its first rows."""
    return any(
        {SEGMENTS, ALREADY_CUT, WRONG_TIMES, OTHER_ROOT} & {*item.read_as} for item in islice(listed_items(source), TIMED)
    )


def _path(path: str) -> str:
    return short_name(os.fsencode(path).decode(errors="replace"), 60)


def _bytes(size: int) -> str:
    unit, length = next(
        ((unit, 1000**power) for power, unit in ((4, "TB"), (3, "GB"), (2, "MB"), (1, "kB")) if size >= 1000**power), ("", 0)
    )
    return f"{size / length:.1f} {unit}" if unit else some(size, "byte")


def folder_lines(title: str, keys: Config, items: Sequence[Item], caption: str, in_full: bool = True) -> list[str]:
    usual = Role.SAMPLE if caption == "prompt" else Role.TRAINING
    items = [item if item.problem else replace(item, problem=_fault_of(item)) for item in items]
    read = [item for item in items if not item.problem]
    still = {item.place: is_still(item) for item in read}
    images, videos = ([item for item in read if still[item.place] == wanted] for wanted in (True, False))
    captioned = sum(bool(item.caption) for item in read)
    found = some(len(videos), "video") + _duration(videos), some(len(images), "image"), some(captioned, caption)
    first = f" (its first {LISTED_FILES:,} files)" * (len(items) == LISTED_FILES)
    lines = {
        "only": ", ".join(_first([_path(pattern) for pattern in keys.get("only", ())])),
        "read as": "; ".join([*_guesses(read, videos, caption), *_ranges(read), *_looks(images, Look.of(keys))]),
        "searched": "every frame of numbered images and arrays (every_frame)" * bool(keys.get("every_frame")),
        "not split": ", ".join(_first([_path(pattern) for pattern in keys.get("unsplit", ())])),
        "left out": ", ".join(_first([_path(pattern) for pattern in keys.get("exclude", ())])),
        "NOT SPLIT": _unsplit_sheets(read),
    }
    with_role = [item for item in items if in_full or item.problem or not BY_MARK.keys().isdisjoint(item.read_as)]
    told = [f"  {label}: {text}" for label, text in lines.items() if text]
    return [
        f"{title} {_path(keys['path'])}{first}: {', '.join(found)}",
        *_role_lines(with_role, usual, keys.get("kind") == "list"),
        *told,
    ]


def _unsplit_sheets(items: Sequence[Item]) -> str:
    names = [item.name for item in items if UNSPLIT_SHEETS in item.read_as]
    if not names:
        return ""
    choice = "state rows and columns as in --grid 3x4, or --grid none for single samples"
    return f"{some(len(names), 'sample')} that may show several tiles{_such_as(names[0], choice)}"


def _first(texts: Sequence[str]) -> list[str]:
    return [*texts[:NAMED], *[f"and {len(texts) - NAMED:,} more"] * (len(texts) > NAMED)]


def _fault_of(item: Item) -> str:
    """Why a file cannot be read, as far as its size and its first bytes tell; '' if they tell nothing."""
    try:
        check_file(Path(item.place.file))
    except ClipError as error:
        return error.reason
    return ""


def _duration(videos: Sequence[Item]) -> str:
    """How long some videos last together, in brackets; '' if none says."""
    found: list[float] = []
    for item in spread(videos, TIMED):
        with suppress_file_faults(Exception):  # decoders may raise anything on a damaged file
            found += (Recording.of_item(item, Wanted(16, (1, 1), 8, "crop")).by_header() or ())[:1]
    if not found:
        return ""
    seconds = sum(found) * (len(videos) / TIMED if len(videos) > TIMED else 1)
    unit, length = next(((unit, length) for unit, length in (("h", 3600), ("min", 60)) if seconds >= length), ("s", 1))
    return f" ({'about ' * (len(videos) > TIMED)}{seconds / length:,.1f} {unit})"


def _such_as(name: str, key: str = "") -> str:
    return f", such as {_path(name)}" + f" ({key})" * bool(key)


def _guesses(read: Sequence[Item], videos: Sequence[Item], caption: str) -> Iterator[str]:
    marked = defaultdict[str, list[Item]](list)
    for item in read:
        for mark in item.read_as:
            marked[mark].append(item)
    if joined := [item for item in videos if {"frames", "arrays"} & {*item.read_as}]:
        rates = " or ".join(f"{rate:g}" for rate in sorted({parse_part(item.place.part)[1] for item in joined}))
        yield f"{some(len(joined), 'video')} of single frames at {rates} Hz{_such_as(joined[0].name, 'sequences, frame_rate')}"
    if apart := marked[PHOTOGRAPHS]:
        yield f"{some(len(apart), 'numbered image')} as photographs, not as frames{_such_as(apart[0].name, 'sequences')}"
    if few := marked[FEW_IMAGES]:
        choice = '--sequences always, or sequences="always" in Python, reads them as a video'
        yield f"{some(len(few), 'numbered image')} as photographs, though they could be frames{_such_as(few[0].name, choice)}"
    if doubtful := marked[UNCERTAIN_AXES]:
        yield f"{some(len(doubtful), 'item')} of arrays that could be images or videos{_such_as(doubtful[0].name, '--axes')}"
    if moved := marked[OTHER_ROOT]:
        yield f"paths that do not begin at the list{_such_as(moved[0].place.file)}"
    if animated := sum(names_image(item.place) for item in videos):
        yield f"{some(animated, 'animated image')} as video"
    if tiles := marked["grids"]:
        grids = some(len({item.place for item in tiles}), "grid")
        yield f"{some(len(tiles), 'tile')} of {grids}{_such_as(tiles[0].name.rpartition(' (')[0], 'grid')}"
    yield from _parts_of_files(marked)
    for kind in ("archive", "array"):
        if inside := marked[f"{kind}s"]:
            yield f"{some(len(inside), 'item')} in {some(len({item.place.file for item in inside}), kind)}"
    yield from (f"{some(len(marked[mark]), caption)} {words}" for mark, words in CAPTIONS.items() if marked[mark])
    if named := marked["folder_names"]:
        example = _such_as(f"{named[0].copies} for {named[0].name}", "repeats")
        yield f"repeats of {some(len(named), 'item')} from the names of folders{example}"


def _parts_of_files(marked: defaultdict[str, list[Item]]) -> Iterator[str]:
    """What was understood of Parquet files, episodes and segments, from the items by their marks."""

    def files(items: Sequence[Item], noun: str) -> str:
        return some(len({item.place.file for item in items}), noun)

    def examples(items: Sequence[Item], noun: str) -> str:
        return some(len({item.example for item in items}), noun)

    if pages := marked[TIFF_PAGES]:
        yield f"{some(len(pages), 'page')} of {some(len({item.name.rpartition('#')[0] for item in pages}), 'TIFF stack')}"
    if logged := marked[EVENT_FILES]:
        yield f"{some(len(logged), 'sample')} in {files(logged, 'event file')}"
    if rows := marked[TABLES]:
        yield f"{examples(rows, 'row')} of {files(rows, 'Parquet file')}"
    if rows := marked[MASK_COLUMNS]:
        yield f"{examples(rows, 'row')} without their masks (include)"
    if cameras := marked[EPISODES]:
        yield f"{examples(cameras, 'LeRobot episode')} with {some(len({item.role for item in cameras}), 'camera')}"
    if whole := marked[UNKNOWN_EPISODES]:
        yield f"{files(whole, 'whole LeRobot video')}, NOT AS EPISODES, because the folder meta is wrong (fetch it again)"
    if segments := marked[SEGMENTS]:
        key = "include" if segments[0].kind == "folder" else ""
        yield f"{some(len(segments), 'segment')} of {files(segments, 'file')}{_such_as(segments[0].name, key)}"
    if lines := [item.row.line for item in marked[WRONG_TIMES] if item.row]:
        yield f"{some(len(lines), 'row')} with wrong times, read to the end of the file, such as line {lines[0]}"
    if clips := marked[ALREADY_CUT]:
        yield f"{files(clips, 'whole file')}, because the listed times lie outside them (a column start_s always counts)"


def _ranges(items: Sequence[Item]) -> list[str]:
    counts = Counter(range_in_words(found) for found in map(range_of_item, items) if found)
    return [f"{some(count, 'item')} with " * (len(counts) > 1) + f"{words} (levels)" for words, count in counts.items()]


def _looks(images: Sequence[Item], look: Look) -> Iterator[str]:
    """What is done to the pixels of some images."""
    reasons, opened = [], spread([*dict.fromkeys(item.place for item in images)], OPENED)
    for place in opened:
        with suppress_file_faults(Exception):  # decoders may raise anything on a damaged file
            if isinstance(content := content_at(place, look), Path | bytes):
                reasons.append(read_image(content, look).reason)
    for code, words in ((Code.COMPOSITED, f"on {look.transparency} (transparency)"), (Code.SCALED, f"{SCALED} (levels)")):
        if count := sum(has_code(reason, code) for reason in reasons):
            yield f"{count} of {some(len(opened), 'opened image')} {words}"


def _size(item: Item) -> int:
    from ..datasets.formats.archives import open_archive

    kind, *values = parse_part(item.place.part)
    with suppress_file_faults(OSError, ClipError, KeyError):
        return open_archive(Path(item.place.file)).members[values[0]].size if kind == MEMBER else os.stat(item.path).st_size
    return 0


def _role_lines(items: Iterable[Item], usual: Role, is_list: bool) -> Iterator[str]:
    """A line for each role and reason: the count, an example, and the option that changes it. No option changes a list."""
    reasons = defaultdict[Explanation, list[Item]](list)
    for item in items:
        role = Role.HELD_OUT if item.split == "heldout" else usual
        reasons[explanation_of(item.problem, item.read_as, role)].append(item)
    for role in Role:
        of_role = [reason for reason in reasons if reason.role == role]
        for reason in of_role[:MAX_REASONS]:
            own = reasons[reason]
            size = f" ({_bytes(sum(map(_size, own)))})" if role == Role.NOT_READ or not reason.option else ""
            example = own[0] if reason.option else max(own, key=_size)
            option = f" ({reason.option})" if reason.option and not is_list else ""
            yield f"  {role}: {len(own):,}{size}{_such_as(example.name)}: {on_one_line(reason.words, 240)}{option}"
        if rest := sum(len(reasons[reason]) for reason in of_role[MAX_REASONS:]):
            yield f"  {role}: {rest:,} more, for other reasons"


def _prompts(samples: Sequence[Made]) -> list[str]:
    labels = prompts_in_names([one.file for one in samples if not one.item.caption])
    if not labels:
        return []
    found = f"{some(len({*labels.values()}), 'prompt')} of {some(len(labels), 'sample')}{_such_as(min(labels.values()))}"
    return [f"  prompts by name: {found} (a .txt beside a sample states another)"]
