"""The split of a LeRobot data set: a list of episodes for each side. Such a list may stand for a folder in any command.

In version 3 both sides share their files, so no folder could hold one side alone. The lists therefore refer to one
copy of the whole data set, in the folder `dataset` of the split.

Special cases:
    * `vidmem split` also writes the episodes to `split.json`. For a side of up to 200 episodes, it prints the option
      `--dataset.episodes=[...]`.
    * In version 2, the two folders of the split also get the files of their episodes, and a copy of `meta`. In version 3 they
      get none.
    * With `--no-copy`, the lists refer to the source itself. Such lists stay as they are, until you add `--copy`.
"""

from __future__ import annotations

import json
import operator
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ...._base.folder_walk import walk_folder
from ...._base.machine.system import as_typed, relative
from ...._base.reasons import Code, code_of
from ....errors import VidmemError
from ...datasets.items.item import Item, readable
from ...datasets.items.places import Episode
from ...datasets.items.roles import LEFTOVER
from .caption_lists import json_of
from .lerobot import Dataset

TRAINING = "training"
ENDING = "-episodes.json"
WHOLE_SET = "dataset"
"""The folder of a split that has a copy of the data sets with all their episodes."""
MAX_PRINTED = 200
"""Episodes of a side that the terminal shows. A list that is cut short could be pasted by mistake, so a longer one is named."""
MAX_PRINTED_DATASETS = 3

Placed = Mapping[str, Sequence[Item]]
"""Side -> its items."""


class EpisodeFile(NamedTuple):
    """The sides that get a file of a data set, and the reason if there are none."""

    sides: tuple[str, ...]
    reason: str = ""


class EpisodeLists(NamedTuple):
    """The lists of a split.

    Attributes:
        paths: side -> its list.
        answer: side -> folder of a data set within the source, '.' for the source itself -> numbers of its episodes.
        lines: for the terminal.
    """

    paths: dict[str, Path]
    answer: dict[str, dict[str, list[int]]]
    lines: list[str]


def _sides_of(placed: Placed) -> dict[Episode, str]:
    """The side of each episode. If an earlier split has parted its cameras, it was trained on and cannot be held out."""
    found = {item.episode: side for side, items in placed.items() for item in items if item.episode}
    return found | {item.episode: TRAINING for item in placed.get(TRAINING, ()) if item.episode}


def episode_files(placed: Placed, every: Sequence[Item]) -> dict[Path, EpisodeFile]:
    """Where the files of the data sets among `every` go, except for images and videos that are of no episode."""
    side_of = _sides_of(placed)
    others = {Path(item.place.file) for item in every if not item.episode and not item.problem}
    listed = {Path(item.place.file) for item in every}
    leftovers = {Path(item.place.file) for item in every if code_of(item.problem) is Code.LEFTOVER}
    found = {}
    for root in sorted({item.episode.root for item in every if item.episode}):  # an inner data set comes later, and wins
        dataset = Dataset(Path(root))
        sides = tuple(sorted({side for episode, side in side_of.items() if episode.root == root}))
        for path in (entry.path for entry in walk_folder(dataset.root) if entry.path not in others):
            top = path.relative_to(root).parts[0]
            if path in leftovers:
                found[path] = EpisodeFile((), LEFTOVER)
            elif dataset.version == 3:
                found[path] = EpisodeFile((), f"both sides read it in the whole data set, by their lists *{ENDING}")
            elif path in listed and (number := dataset.episode_of(path)) is not None:
                side = side_of.get(Episode(root, number))
                found[path] = EpisodeFile((side,)) if side else EpisodeFile((), f"episode {number} is left out")
            elif top == "meta":
                found[path] = EpisodeFile(sides, "" if sides else "all episodes of its data set are left out")
    return found


def has_episode_lists(out: Path) -> bool:
    """Whether the folder of a split has the lists of an earlier split."""
    return is_episode_list(out / f"{TRAINING}{ENDING}")


def save_episode_lists(out: Path, source: Path, placed: Placed, is_copied: bool = False) -> EpisodeLists | None:
    """Write the list of each side into the folder of a split; None if no item is an episode.

    Args:
        source: the folder that was split, or a list that stands for it.
        is_copied: whether the lists refer to its copy in WHOLE_SET.
    """
    from ...._base.store import save_text

    roots = sorted({item.episode.root for items in placed.values() for item in items if item.episode})
    if not roots:
        return None
    folder = folder_of(source)
    listed = out / WHOLE_SET if is_copied else folder
    side_of = _sides_of(placed)
    lists = EpisodeLists({side: out / f"{side}{ENDING}" for side in placed}, {}, [])
    for side, items in placed.items():
        numbers: dict[str, list[int]] = {root: [] for root in roots}
        for root, number in sorted(episode for episode, own in side_of.items() if own == side):
            numbers[root].append(number)
        lists.answer[side] = {readable(relative(root, folder)): own for root, own in numbers.items()}
        stated = {
            "folder": relative(listed.resolve(), out.resolve()),
            "episodes": lists.answer[side],
            "other_items": sorted(item.name for item in items if not item.episode),
        }
        save_text(lists.paths[side], json.dumps(stated) + "\n")
    lists.lines.extend(_lines(listed, lists))
    return lists


def remove_episode_lists(out: Path, sides: Iterable[str]) -> list[str]:
    """Remove the lists of an earlier split, and return their names. As plain files, their episodes may be on either side."""
    names = [f"{side}{ENDING}" for side in sides if is_episode_list(out / f"{side}{ENDING}")]
    for name in names:
        (out / name).unlink()
    return names


def _lines(folder: Path, lists: EpisodeLists) -> Iterator[str]:
    files = " and ".join(path.name for path in lists.paths.values())
    yield f"Episodes for LeRobotDataset(repo_id, root=..., episodes=[...]), also in {files}:"
    for side, datasets in lists.answer.items():
        for name, numbers in [*datasets.items()][:MAX_PRINTED_DATASETS]:
            root = "".join(letter if letter.isprintable() else "?" for letter in relative(folder / name))
            if 0 < len(numbers) <= MAX_PRINTED:
                options = [f"--dataset.root={root}", f"--dataset.episodes=[{','.join(map(str, numbers))}]"]
                yield f"  {side}: {as_typed(options)}"
            else:
                yield f"  {side}: {len(numbers):,} episodes of {root}"
        if len(datasets) > MAX_PRINTED_DATASETS:
            yield f"  {side}: and those of {len(datasets) - MAX_PRINTED_DATASETS:,} more data sets"


def is_episode_list(path: Path) -> bool:
    """Whether a file is a list of save_episode_lists, under any name."""
    stated = json_of(path) if path.suffix.lower() == ".json" else None
    return isinstance(stated, dict) and {"folder", "episodes"} <= stated.keys()


def folder_of(path: Path) -> Path:
    """The folder for which a list of episodes stands; any other path itself."""
    return _load(path).folder if is_episode_list(path) else path


class _Chosen(NamedTuple):
    folder: Path
    episodes: set[tuple[str, int]]
    other_items: set[str]


def _load(path: Path) -> _Chosen:
    stated: Any = json_of(path)
    try:
        episodes = {(name, operator.index(number)) for name, numbers in stated["episodes"].items() for number in numbers}
        folder = (path.resolve().parent / stated["folder"]).resolve()
        return _Chosen(folder if path.is_absolute() else Path(relative(folder)), episodes, set(stated.get("other_items", ())))
    except (TypeError, AttributeError, ValueError) as error:
        raise VidmemError('a list such as {"folder": "../set", "episodes": {".": [0, 2]}}', error, str(path)) from None


def chosen_items(source: dict, list_folder: Callable[[dict], Iterable[Item]]) -> Iterator[Item]:
    """The items of a source whose path is a list of episodes. They have the names that they have in their folder.

    Raises:
        VidmemError: the list is malformed, or names what its folder lacks.
    """
    chosen = _load(Path(source["path"]))
    wanted = chosen.episodes | chosen.other_items
    absent = set(wanted)
    for item in list_folder(source | {"path": str(chosen.folder)}):
        key = (readable(relative(item.episode.root, chosen.folder)), item.episode.number) if item.episode else item.name
        if key in wanted:
            absent.discard(key)
            yield item
    if absent and not source.get("exclude"):
        first = min(absent, key=str)
        got = f"no {first!r}" if isinstance(first, str) else f"no episode {first[1]} in {first[0]!r}"
        raise VidmemError(f"all that it lists in {chosen.folder}", got, source["path"], "repeat vidmem split")
