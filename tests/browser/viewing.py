"""Videos whose frames show their own numbers, pages that play them, and what a person sees and does there, in any browser."""

from __future__ import annotations

import io
import time
from collections.abc import Callable, Sequence
from fractions import Fraction
from pathlib import Path
from typing import Any

import av
import numpy as np
from PIL import Image

from vidmem._inputs.datasets.recording import Recording, content_fingerprint
from vidmem._report.pages.previews import ROOM, Address, Shown, Side, previews
from vidmem._report.pages.rendering import data_address, render_page
from vidmem._report.pages.source_files import SourceFiles

FPS = 8
BITS = 8
"""A frame has a white or black stripe for each bit of its number."""
HEIGHT, WIDTH = 64, 128
SOUND_HZ = 48000
PATIENCE_S = 60


def write_numbered(
    path: Path, numbers: Sequence[int], first_s: float = 0.0, sound_s: float | None = None, fps: int = FPS, **options: str
) -> Path:
    """Write a video with these frames.

    Args:
        first_s: the time of its first frame. An MP4 hides the frames before second 0 by an edit list.
        sound_s: the time at which its sound begins; None for no sound.
        options: of the container.
    """
    is_webm = path.suffix == ".webm"
    with av.open(str(path), "w", options=options) as file:
        video = file.add_stream("libvpx-vp9" if is_webm else "libx264", rate=fps, options={"crf": "15", "g": "16"})
        video.height, video.width, video.pix_fmt = HEIGHT, WIDTH, "yuv420p"
        sound = None if sound_s is None else file.add_stream("libopus" if is_webm else "aac", rate=SOUND_HZ, layout="mono")
        for place, number in enumerate(numbers):
            stripes = np.repeat([255 * (number >> bit & 1) for bit in range(BITS)], WIDTH // BITS).astype(np.uint8)
            frame = av.VideoFrame.from_ndarray(np.tile(stripes[:, None], (HEIGHT, 1, 3)), format="rgb24")
            frame.pts = round(first_s * fps) + place
            file.mux(video.encode(frame))
        file.mux(video.encode())
        if sound_s is not None:
            count = round((first_s + len(numbers) / fps - sound_s) * SOUND_HZ)
            silence = av.AudioFrame.from_ndarray(np.zeros((1, count), np.float32), format="flt", layout="mono")
            silence.sample_rate = SOUND_HZ
            silence.time_base = Fraction(1, SOUND_HZ)
            silence.pts = round(sound_s * SOUND_HZ)
            file.mux(sound.encode(silence))
            file.mux(sound.encode())
    return path


def recording(file: Path) -> Recording:
    """A file as vidmem has searched it."""
    video = Recording(str(file), "", "folder", FPS, (HEIGHT, WIDTH), fingerprint=content_fingerprint(file))
    frames = sum(1 for _ in video.pictures(range(10_000)))
    return Recording(**video.stated() | {"frames": frames, "look": video.look})


def write_page(page: Path, pairs: Sequence[dict], videos: dict | None = None, labels: Sequence = ()) -> Path:
    """A page with the viewer. Each pair needs only its `sides`."""
    usual = {"kind": "content", "score": 1.0, "score_text": "1.00", "title": "duplicate", "finding": "copy"}
    usual |= {"words": "", "span": [0, 0, 0, 1]}
    pairs = [usual | {"key": str(rank), "rank": rank} | pair for rank, pair in enumerate(pairs)]
    parts = {"summary": ["Pairs"], "pairs": pairs, "n_pairs": len(pairs), "labels": labels, "has_other_set": False}
    page.write_text(render_page(parts | {"videos": videos or {}}, "duplicates.html.j2"), encoding="utf-8")
    return page


def page_of_files(
    left: Path, right: Path, span: Sequence[float], with_previews: bool = True, address: Address = data_address, **more: Any
) -> Path:
    """A page beside two files, which plays them as one pair. `more` are further keys of the pair."""
    page = left.with_name("page.html")
    videos = recording(left), recording(right)
    sides = [{"name": Path(video.file).name, "role": "keep"} | SourceFiles(page).describe(video) for video in videos]
    shown = [Shown("0", [Side(videos[0], span[0], span[3]), Side(videos[1], span[1])], span[2])] if with_previews else []
    media = dict(previews(shown, 1, address, ROOM))
    for own in media.values():
        own["warp"] = None  # stripes have no keypoints to register
    return write_page(page, [{"sides": sides, "span": span} | more], media)


def eventually(look: Callable[[], Any], wanted: Any) -> Any:
    """What `look` gives as soon as that is the wanted value, or else at the end of the patience."""
    deadline = time.monotonic() + PATIENCE_S
    while (seen := look()) != wanted and time.monotonic() < deadline:
        time.sleep(0.05)
    return seen


def press(tab: Any, *keys: str) -> None:
    for key in keys:
        tab.evaluate("(key) => document.querySelector(`#viewer [data-key='${key}']`).click()", key)


def wait_until_seen(page: Any) -> None:
    """Wait as a person would, until the pair is drawn and could be judged."""
    page.wait_for_timeout(350)
    eventually(lambda: page.get_attribute("#stage", "aria-busy"), "false")


def text_of(tab: Any, selector: str) -> str:
    return tab.evaluate("(selector) => document.querySelector(selector).textContent", selector)


def scrub_to(tab: Any, seconds: float) -> None:
    script = """(seconds) => {
        const scrubber = document.getElementById("scrubber");
        scrubber.value = seconds;
        scrubber.dispatchEvent(new Event("input"));
    }"""
    tab.evaluate(script, seconds)


def numbers_shown(tab: Any) -> tuple[int, int]:
    """The numbers of both frames on the screen. A page may not read the pixels of a local file, so a screenshot is read."""
    script = """() => [...document.querySelectorAll("#stage canvas")].slice(0, 2).map((canvas) => {
        const box = canvas.getBoundingClientRect();
        return [box.x + box.width / 2, box.y + box.height / 2, Math.min(box.width, box.height * canvas.width / canvas.height)];
    })"""
    boxes = tab.evaluate(script)
    screen = np.asarray(Image.open(io.BytesIO(tab.screenshot())).convert("L"))
    numbers = []
    for x, y, width in boxes:
        levels = [screen[round(y), round(x + width * ((bit + 0.5) / BITS - 0.5))] for bit in range(BITS)]
        numbers.append(sum(1 << bit for bit, level in enumerate(levels) if level > 128))
    return numbers[0], numbers[1]


def shows_frames(tab: Any, times: Sequence[float], numbers: Sequence[int]) -> None:
    """Go to some times of the viewer, and compare both sides with the number that is right there."""
    for seconds, number in zip(times, numbers, strict=True):
        scrub_to(tab, seconds)
        assert eventually(lambda: numbers_shown(tab), (number, number)) == (number, number), f"at {seconds} s"
