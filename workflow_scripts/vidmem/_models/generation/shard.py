"""A shard of generated clips: its requests, finished samples that survive a killed job, and the tables beside the frames."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np
import pandas as pd

from ..._base.clip_table import GUIDANCE_COLUMNS, clip_row, clip_table, usable
from ..._base.hashes import hash_frames
from ..._base.identity import hash_text, shard_of
from ..._base.logs import LOGGER, progress
from ..._base.seeding import seed_of
from ..._base.step_times import StepTimes, save_times
from ..._base.store import ArrayWriter, load_array, save_array, save_json, save_table
from ..._inputs.datasets.at_model_size import UNSHRUNK, leading_frames, sources_at
from ..._inputs.datasets.clip_frames import Frames
from ..._inputs.video.frames import fit_frames
from ..._inputs.video.information import frame_information, why_empty
from ..._inputs.video.resizing import has_aspect_of
from ...errors import VidmemError
from .adapter import PipelineAdapter, Request, Sample


def requests_of(prompts: pd.DataFrame, samples: int, first: dict[str, np.ndarray] | None = None) -> list[Request]:
    """Requests for all samples of the prompts whose status is ok.

    Args:
        prompts: rows of the prompt table.
        samples: number of samples for each prompt.
        first: first frames by prompt id, uint8 [H, W, 3], for models that start from an image.
    """
    first = first or {}
    return [
        Request(row.prompt_id, row.prompt, sample, first_frame=first.get(row.prompt_id))
        for row in prompts[prompts["status"] == "ok"].itertuples()
        for sample in range(samples)
    ]


def first_frames(
    prompts: pd.DataFrame, corpus: Frames, count: int = 0, size: Sequence[int] | None = None, entry: Mapping | None = None
) -> tuple[pd.DataFrame, dict[str, np.ndarray]]:
    """First frames of the prompts' targets, for models that start from an image.

    Args:
        prompts: prompt table; its column target is a clip id of the corpus, or ''.
        corpus: frames of the corpus and of no other set.
        count: for a model that continues a video, so many frames of each target, uint8 [count, H, W, 3].
        size: (height, width) of the model. The source's frames are fitted to it as their key `fit` says. None leaves them
            whole and at their own size.
        entry: the corpus in the configuration, unless `corpus` knows it. Without either, the stored frames are taken.

    Returns:
        The prompt table, in which prompts without a usable target are skipped; and the first frames uint8 [H, W, 3] of the
        others by prompt id. Stored frames that are larger than `size`, and of its aspect ratio, keep their size.

    Raises:
        VidmemError: a source is needed, and is gone or has changed.
    """
    ((name, shards),) = corpus.sets.items()
    clips = usable(shards.rows(prompts["target"]))
    known = set((clips[clips["count"] >= count] if count else clips)["clip_id"])
    prompts = prompts.copy()
    without = (prompts["status"] == "ok") & ~prompts["target"].isin(known)
    prompts.loc[without, ["status", "reason"]] = (
        "skipped",
        f"no target clip that gives the first {f'{count} frames' if count else 'frame'}",
    )
    chosen = prompts[prompts["status"] == "ok"]
    targets, wanted = sorted(set(chosen["target"])), (size[0], size[1]) if size else UNSHRUNK
    entry = entry or getattr(corpus, "corpora", {}).get(name)
    sources = sources_at(clips, targets, entry, wanted) if entry else {}
    frames = {target: leading_frames(target, video, count or 1) for target, video in sources.items()}
    corpus.read(name, stored := [target for target in targets if target not in sources])
    for target in stored:
        own = np.array(corpus.of(name, target)[: count or 1])
        frames[target] = (
            fit_frames(own, wanted, "stretch") if size and entry and not has_aspect_of(own.shape[1:3], size) else own
        )
    return prompts, {row.prompt_id: frames[row.target] if count else frames[row.target][0] for row in chosen.itertuples()}


def prompts_of_shard(prompts: pd.DataFrame, shard: int, shards: int) -> pd.DataFrame:
    """Prompts of a shard. The prompt id decides to which of the `shards` shards a prompt belongs."""
    mine = [shard_of(prompt_id, shards) == shard for prompt_id in prompts["prompt_id"]]
    return prompts[np.array(mine, dtype=bool)]


def clip_id_of(request: Request) -> str:
    """Clip id of a request's sample."""
    return f"{request.prompt_id}-s{request.sample}"


def generate_resumable(adapter: PipelineAdapter, requests: list[Request], parts: Path, recipe: str) -> Iterator[Sample]:
    """Generate samples and keep every finished one on disk, so that a killed job can continue.

    A failed sample is not kept: if the job is killed and runs again, it is tried again. In the finished shard a failed sample
    is a row with its reason.

    Args:
        adapter: loaded pipeline.
        requests: what to generate.
        parts: folder for finished samples.
        recipe: text of everything besides the request that decides the result. Samples of another recipe are not used.

    Yields:
        The samples in the order of the requests, loaded one at a time.
    """
    missing = _unfinished(requests, adapter.batch, parts, recipe)
    failed = {}
    generated = (sample for batch in adapter.generate(missing) for sample in batch)
    for sample in progress(generated, "generate", len(missing), "clip"):
        if sample.status == "ok":
            _save_part(part_file(parts, recipe, sample.request), sample)
        else:
            failed[sample.request] = sample
    for request in requests:
        yield failed.get(request) or _load_part(part_file(parts, recipe, request), request)


def _unfinished(requests: list[Request], batch: int, parts: Path, recipe: str) -> list[Request]:
    """Requests of every batch of which a sample is not yet on disk.

    The last bits of a sample depend on its batch. A resumed job must therefore form the batches of a job that was never killed.
    """
    batches = [requests[first : first + batch] for first in range(0, len(requests), batch)]
    due = [group for group in batches if not all([_is_whole(part_file(parts, recipe, request)) for request in group])]
    return [request for group in due for request in group]


def drop_parts(parts: Path, recipe: str, requests: list[Request]) -> None:
    """Remove the kept samples of requests once their shard is written, and samples that another recipe left behind."""
    mine = {part_file(parts, recipe, request).stem for request in requests}
    # A recipe names the frames that its shard was given. Another recipe may then be that of a shard which is still running.
    is_shared = bool(requests) and all(request.first_frame is None for request in requests)
    with suppress(FileNotFoundError):  # the shards share the folder, and each of them may remove it
        for path in parts.iterdir():
            if path.stem in mine or (is_shared and not path.name.lstrip(".").startswith(_prefix(recipe))):
                path.unlink(missing_ok=True)
    with suppress(OSError):  # it is gone, or has samples of another shard
        parts.rmdir()


def _prefix(recipe: str) -> str:
    return hash_text(recipe)[:8]


def part_file(parts: Path, recipe: str, request: Request) -> Path:
    return parts / f"{_prefix(recipe)}-{hash_text(recipe, request.prompt_id, request.prompt, request.sample)[:24]}.json"


def _save_part(path: Path, sample: Sample) -> None:
    """Write the frames first and the small file with its hash last: only a whole sample has both."""
    try:
        save_array(path.with_suffix(".npy"), sample.frames)
    except FileNotFoundError, FileExistsError:  # another shard removed the empty folder just as it was made
        save_array(path.with_suffix(".npy"), sample.frames)
    guidance = [{name: np.asarray(value, np.float64).tolist() for name, value in step.items()} for step in sample.guidance]
    record = {"guidance": guidance, "reason": sample.reason, "times": sample.times}
    save_json(path, record | {"sha256": _digest(record)})


def _digest(record: Mapping[str, Any]) -> str:
    return hash_text(json.dumps([record["guidance"], record["reason"], record["times"]], sort_keys=True))


def _is_whole(path: Path) -> bool:
    """Whether a kept sample is there and undamaged. The log names a damaged one, which is generated again."""
    if not path.exists():
        return False
    try:
        load_array(path.with_suffix(".npy"))
        record = json.loads(path.read_text(encoding="utf-8"))
        found = _digest(record)
        if record["sha256"] != found:
            raise VidmemError(f"guidance of SHA-256 {record['sha256']}", found, str(path))
    except (VidmemError, FileNotFoundError, ValueError, KeyError, TypeError) as error:
        LOGGER.warning("a damaged sample is generated again: %s: %s", path, error)
        return False
    return True


def _load_part(path: Path, request: Request) -> Sample:
    record = json.loads(path.read_text(encoding="utf-8"))
    steps = [{name: np.asarray(value) for name, value in step.items()} for step in record["guidance"]]
    times = StepTimes(*record["times"]) if record["times"] else None
    return Sample(request, np.array(load_array(path.with_suffix(".npy"))), reason=record["reason"], guidance=steps, times=times)


@dataclass(frozen=True)
class ClipSet:
    """What all clips of a generated set share.

    Attributes:
        name: generated-<model> or mitigated-<name>; model: name of the model that made them.
        size: (height, width) in pixels; fps: frames per second.
        seed: seed of the run.
        provenance: how the clips came about.
    """

    name: str
    model: str
    size: tuple[int, int]
    fps: float
    seed: int
    provenance: dict


class ClipSetFiles(NamedTuple):
    """Files of a shard of generated clips: its frames, its clip table, and the guidance that was recorded."""

    frames: Path
    clips: Path
    guidance: Path


def generate_clip_set(
    files: ClipSetFiles,
    adapter: PipelineAdapter,
    requests: list[Request],
    recipe: str,
    prompts: pd.DataFrame,
    about: ClipSet,
    times: Path | None = None,
) -> None:
    """Generate a shard and write it. Until it is written, its finished samples lie in a folder `parts` beside it.

    Args:
        files: where the shard is written.
        adapter, requests, recipe: see generate_resumable.
        prompts, about, times: see save_clip_set.
    """
    parts = files.frames.parent / "parts"
    save_clip_set(files, generate_resumable(adapter, requests, parts, recipe), prompts, about, times)
    drop_parts(parts, recipe, requests)


def save_clip_set(
    files: ClipSetFiles, samples: Iterable[Sample], prompts: pd.DataFrame, about: ClipSet, times: Path | None = None
) -> None:
    """Write a shard of generated clips one by one: frames, recorded guidance, and the clip table.

    Args:
        files: where the shard is written.
        samples: outcomes of the requests.
        prompts: the prompts of the requests. A prompt whose status is not ok gets a row, too, so that rates count it.
        about: what all clips of the set share.
        times: where the times of the denoising steps are written; None for nowhere.
    """
    timed = {}
    by_id = {row.prompt_id: row for row in prompts.itertuples()}
    rows, guidance = unused_rows(prompts, about), []
    with ArrayWriter(files.frames, (*about.size, 3), "uint8") as writer:
        for sample in samples:
            first = writer.append(sample.frames)
            guidance += guidance_rows(sample)
            rows.append(sample_row(sample, by_id[sample.request.prompt_id], first, about))
            if sample.times is not None:
                timed[clip_id_of(sample.request)] = sample.times
    if times is not None:  # before the tables, so that no finished shard has the times of an earlier generation
        save_times(times, timed)
    save_guidance(files.guidance, guidance)
    save_table(files.clips, clip_table(rows))


def sample_row(sample: Sample, prompt: Any, first: int, about: ClipSet) -> dict:
    """Row of the clip table for a generated sample.

    Args:
        sample: the sample.
        prompt: its prompt, a row of the prompt table as itertuples yields it.
        first: index of its first frame in the frame array of the shard.
        about: what all clips of the set share.
    """
    frames = np.asarray(sample.frames)
    empty = why_empty(frames) if len(frames) else ""
    return clip_row(
        about.provenance,
        clip_id=clip_id_of(sample.request),
        seed=seed_of(about.seed, sample.request.prompt_id, sample.request.sample),
        first=first,
        count=len(frames),
        fps=float(about.fps),
        information=frame_information(frames) if len(frames) else 0.0,
        pixels=hash_frames(frames),
        status="failed" if empty else sample.status,
        reason=empty or sample.reason,
        **_prompt_fields(prompt, about),
    )


def unused_rows(prompts: pd.DataFrame, about: ClipSet) -> list[dict]:
    """Rows of the clip table for prompts that were not generated, so that rates count them."""
    unused = prompts[prompts["status"] != "ok"].itertuples()
    return [
        clip_row({}, clip_id=f"{row.prompt_id}-s0", status=row.status, reason=row.reason, **_prompt_fields(row, about))
        for row in unused
    ]


def _prompt_fields(prompt: Any, about: ClipSet) -> dict:
    return {
        "set": about.name,
        "source": about.model,
        "caption": prompt.prompt,
        "prompt_id": prompt.prompt_id,
        "target": prompt.target,
        "split": prompt.split,
        "copies": int(prompt.copies),
    }


def guidance_rows(sample: Sample) -> list[tuple]:
    """Recorded guidance of a sample as rows of GUIDANCE_COLUMNS: a row for each step, frame and quantity."""
    return [
        (clip_id_of(sample.request), sample.request.prompt_id, step, frame, name, float(value))
        for step, quantities in enumerate(sample.guidance)
        for name, values in quantities.items()
        for frame, value in enumerate(values)
    ]


def save_guidance(path: Path | str, rows: list[tuple]) -> None:
    """Save the guidance table; the values are stored as float32."""
    table = pd.DataFrame(rows, columns=GUIDANCE_COLUMNS)
    save_table(path, table.astype({"clip_id": "str", "value": "float32", "step": "int16", "frame": "int16"}))
