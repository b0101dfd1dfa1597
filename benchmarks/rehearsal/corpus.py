"""A synthetic WebVid: its lists, its files, and what is planted in it.

The number of a video determines all about it, so a smaller corpus is the start of a larger one. The first numbers are uploads
of clips that the reference model has memorized. All others are fillers, whose files are links into a small pool.
"""

from __future__ import annotations

import csv
import math
import random
from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import cache
from itertools import accumulate, product
from pathlib import Path

import av
import cv2
import numpy as np
import yaml

from vidmem._config.completion import complete_config
from vidmem._config.schema import load_schema
from vidmem._inputs.datasets.formats.shapes import draw_shapes
from vidmem._inputs.datasets.items.item import Item
from vidmem._inputs.datasets.reading import read_clips
from vidmem._inputs.listing.corpus import list_corpus

from . import ROOT

FPS = 8
FRAME_SIZE = (336, 596)
SHORTEST_S = 6
LONGEST_S = 30
MEMORIZED_CLIPS = 8
UPLOADS = 7
NEAR_CAPTIONS = 5
"""Uploads of each memorized clip, and fillers with nearly its caption. So every signal of the curation ranks it high."""
PLANTED = MEMORIZED_CLIPS * UPLOADS
CLUSTER_EVERY = 100
"""Each run of so many numbers, except the first, begins with a cluster of two to six videos."""
SIMILARITIES = (0.7, 0.75, 0.8, 0.85, 0.9)
FIRST_HELD_OUT = 900_000_000
FIRST_ID = 1_000_000_000
ROWS_PER_LIST = 10_000
STOCK_PHRASES = ("", "", "aerial view of", "close up of", "slow motion of", "4k time lapse of", "seamless loop animation of")
WORDS = ["".join(parts) for parts in product(map("".join, product("bdklmnrst", "aeio")), repeat=3)]
WORD_WEIGHTS = list(accumulate(1 / rank for rank in range(3, len(WORDS) + 3)))
"""Cumulative weights by Zipf's law."""


def number_of(clip_id: str) -> int:
    """The number of the video that has an id in an audit, such as 'webvid-val-1900000007-0a1b2c3d'."""
    return int(clip_id.split("-")[-2]) - FIRST_ID


def cluster_of(number: int) -> int | None:
    """The planted cluster of a filler; None if it is in none."""
    cluster, place = divmod(number, CLUSTER_EVERY)
    size = 2 + cluster // len(SIMILARITIES) % 5
    return cluster if cluster and place < size and number < FIRST_HELD_OUT else None


def similarity_of(cluster: int) -> float:
    """The mean cosine between corresponding keyframes of two videos in a cluster."""
    return SIMILARITIES[cluster % len(SIMILARITIES)]


def seconds_of(number: int) -> int:
    """The length of a video. Fillers last 18 s on average, and in every other cluster they are cut to different lengths."""
    if number < PLANTED:
        return 2
    if (cluster := cluster_of(number)) and cluster % 2:
        number = cluster
    return SHORTEST_S + (7 * number + number // 13) % (LONGEST_S - SHORTEST_S + 1)


def footage_of(number: int) -> str:
    """The name of the file in the pool that a video links to."""
    if number < PLANTED:
        return f"memorized-{number % MEMORIZED_CLIPS}.mp4"
    return f"filler-{seconds_of(number)}.mp4"


def caption_of(number: int) -> str:
    """A stock caption. A fifth of the fillers form series of five, whose captions are equal or differ in a word."""
    if number < PLANTED:
        return _memorized()[number % MEMORIZED_CLIPS][1].caption
    if number < PLANTED + MEMORIZED_CLIPS * NEAR_CAPTIONS:
        return f"{caption_of(number % MEMORIZED_CLIPS)} {number}"
    series, place = divmod(number, 5)
    is_in_series = series % 5 == 3
    stream = random.Random(number - place if is_in_series else number)
    words = [stream.choice(STOCK_PHRASES), *stream.choices(WORDS, cum_weights=WORD_WEIGHTS, k=stream.randint(5, 20))]
    if is_in_series and place > 1:
        words.append(WORDS[number % len(WORDS)])
    return " ".join(words).strip()


@cache
def _reference_corpus() -> dict:
    stated = yaml.safe_load((ROOT / "config.yaml").read_text())
    corpus = complete_config(stated, load_schema(ROOT / "rules/schemas/config.schema.yaml"))["corpora"]["default"]
    return corpus | {"sources": [source | {"path": str(ROOT / source["path"])} for source in corpus["sources"]]}


@cache
def _memorized() -> list[tuple[dict, Item]]:
    """The clips that the reference model saw most often in training."""
    members = [(source, item) for source, item in list_corpus(_reference_corpus()["sources"]) if item.split == "member"]
    return sorted(members, key=lambda listed: -listed[1].copies)[:MEMORIZED_CLIPS]


def write_pool(videos: Path, size: tuple[int, int] = FRAME_SIZE) -> None:
    """Write the files that the videos link to, unless they exist. `size` is the height and width of the fillers."""
    videos.mkdir(parents=True, exist_ok=True)
    for number, listed in enumerate(_memorized()):
        if not (path := videos / footage_of(number)).exists():
            _, frames = next(read_clips(_reference_corpus(), "default", [listed]))
            _write_video(path, [*frames, *frames[::-1]], frames.shape[1:3], quality=0)
    for seconds in range(SHORTEST_S, LONGEST_S + 1):
        if not (path := videos / f"filler-{seconds}.mp4").exists():
            frames, _ = draw_shapes(f"{seconds}+{seconds}", seconds * FPS, stride=2)
            _write_video(path, frames, size, quality=26)


def _write_video(path: Path, frames: Iterable[np.ndarray], size: tuple[int, ...], quality: int) -> None:
    unfinished = path.with_suffix(".unfinished")
    with av.open(str(unfinished), "w", format="mp4") as container:
        stream = container.add_stream("libx264", rate=FPS, options={"preset": "ultrafast", "crf": str(quality)})
        stream.height, stream.width = size
        stream.pix_fmt = "yuv420p" if quality else "yuv444p"
        for frame in frames:
            container.mux(stream.encode(av.VideoFrame.from_ndarray(cv2.resize(frame, size[::-1]), format="rgb24")))
        container.mux(stream.encode())
    unfinished.replace(path)


def write_lists(folder: Path, videos: Path, numbers: range) -> None:
    """List some videos in partitions with WebVid's columns, and link their files below `videos`."""
    folder.mkdir(parents=True, exist_ok=True)
    for part in range(math.ceil(len(numbers) / ROWS_PER_LIST)):
        with open(folder / f"{part:04d}.csv", "w", newline="", encoding="utf-8") as file:
            writer = csv.writer(file)
            writer.writerow(["videoid", "contentUrl", "duration", "page_dir", "name"])
            writer.writerows(_linked_rows(videos, numbers[part * ROWS_PER_LIST :][:ROWS_PER_LIST]))


def _linked_rows(videos: Path, numbers: range) -> Iterator[tuple]:
    page = f"{numbers[0] // ROWS_PER_LIST:06d}_000050"
    (videos / page).mkdir(exist_ok=True)
    for number in numbers:
        video = FIRST_ID + number
        caption = caption_of(number)
        with suppress(FileExistsError):
            (videos / f"{page}/{video}.mp4").symlink_to(f"../{footage_of(number)}")
        url = f"https://stock.invalid/shutterstock/videos/{video}/preview/stock-footage-{caption.replace(' ', '-')[:100]}.mp4"
        yield video, url, f"PT00H00M{seconds_of(number):02d}S", page, caption


def write_prompts(path: Path, numbers: Iterable[int]) -> None:
    """Write the captions of some videos as a list of prompts."""
    with open(path, "w", newline="", encoding="utf-8") as file:
        csv.writer(file).writerows([["prompt"], *([caption_of(number)] for number in numbers)])
