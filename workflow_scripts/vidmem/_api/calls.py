"""Compare two videos, or audit samples against training data, in this process."""

from __future__ import annotations

import os
import sys
import tempfile
import warnings
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from importlib.util import find_spec
from pathlib import Path
from typing import Any

import cv2
from tqdm import tqdm

from .._audit import steps
from .._audit.calibrate.thresholds import choose_in_force
from .._audit.pipeline.folder import RunFolder
from .._audit.pipeline.listed_videos import sample_videos, training_videos
from .._audit.pipeline.settings import settings_of
from .._audit.report.coverage import unread_rows
from .._audit.report.match_rows import matches_table
from .._audit.report.statement import save_verdict
from .._base.cache import chosen_cache, using
from .._base.levels import keys_of_side
from .._base.logs import BAR
from .._base.machine.devices import Device, torch_device
from .._base.machine.faults import naming_machine_faults
from .._base.machine.gpu_driver import visible_gpus
from .._base.reasons import reasons_in
from .._base.store import save_csv, save_table
from .._config.audit import Audit
from .._config.completion import over_preset
from .._config.coverage import why_not_whole
from .._datasets.arrays.range_words import range_in_words, range_of_item
from .._datasets.items.item import without_heading
from .._datasets.items.places import parse_part
from .._datasets.layouts import is_still
from .._listing.corpus import list_corpus
from .._listing.folders.tiff_pages import TIFF_PAGES
from .._listing.samples.first_frames import checked_folder
from .._listing.samples.listing import list_made
from .._listing.samples.skipped_stages import not_done_for_files
from .._listing.source_names import AUTO, CHOICES
from .._metrics.registry import RECOMMENDED_MOTION, metrics_of
from .._weights.fetch import user_weights
from .._workflow.setup.data_defaults import footage_of
from .._workflow.setup.first_pass import with_chosen_first_pass
from .._workflow.setup.folder_audit import audit_of, checked_labels, completed_config
from .._workflow.setup.inventory import inventory
from .._workflow.setup.sides import add_keys, settle
from .._workflow.setup.training_sources import source_lines
from .._workflow.setup.training_steps import check_sample_names, sample_names_key
from ..errors import VidmemError
from .inputs import APART, many_items, one_item, real_items, whole_array
from .python_objects import is_array
from .results import Comparison, Result, load_results

CONTENT_THRESHOLD = 0.5
"""Threshold of content where no real clips calibrate one."""


def compare(
    generated: Any, training: Any, *, content_threshold: float = CONTENT_THRESHOLD,
    motion_threshold: float = RECOMMENDED_MOTION.default_threshold,
    fps: float | None = None, descriptors: str | None = None, progress: bool = True, cache: Path | str | bool | None = None,
    weights: Path | str | None = None, levels: Any = None, generated_levels: Any = None, training_levels: Any = None,
) -> Comparison:  # fmt: skip
    """Compare one sample with one training video or image, by content and by motion. All seconds of both are searched.

    Args:
        generated, training: each a file, a folder of frames, a PIL image, a list of frames, an array, or a pipeline's output.
            An opened animation is a video. Every page of a TIFF is compared.
            An array or tensor has its channels first or last. Its values are 0 to 255, 0 to 1, or -1 to 1.
        content_threshold, motion_threshold: scores from which a segment is flagged in `matches`.
        fps: rate in Hz of frames that are no video file. Without it, 24 or more frames have 24 Hz, and fewer have 8 Hz.
        descriptors: a preset of SSCD, as the key descriptors.preset names it; None for that of an audit.
        progress: whether progress bars are shown.
        cache: folder of the feature cache, which keeps descriptors and flow of both; False to keep nothing.
            By default VIDMEM_CACHE, or vidmem/features in the user's cache folder.
        weights: a file with SSCD's weights in place of a download, such as Meta's sscd_disc_mixup.torchscript.pt.
        levels: black and white of arrays, such as ``(-1, 1)``, or ``{"mean": 0.13, "std": 0.31}`` if they are standardized.
        generated_levels, training_levels: the same for one side.

    Raises:
        VidmemError: an argument is no image or video, or cannot be read.
    """
    with tempfile.TemporaryDirectory(prefix="vidmem-", ignore_cleanup_errors=True) as root:
        sides = {name: one_item(value, Path(root, name)) for name, value in (("training", training), ("generated", generated))}
        stated = {"levels": levels, "generated_levels": generated_levels, "training_levels": training_levels}
        for name, keys in sides.items():
            keys |= keys_of_side(stated, name)
            source = {"name": name, "kind": "folder", "split": "member", "captions": "none"} | keys
            items = footage_of(source)
            if (count := len({item.scene if TIFF_PAGES in item.read_as else item.path for item in items})) > 1:
                hint = "vidmem.scan and the command vidmem audit take several"
                raise VidmemError("one image or video", f"{count} in {keys['path']}", name, hint)
            if items and "doubt" in (found := range_of_item(items[0])):
                print(f"{name} is read as {range_in_words(found)}: set {name}_levels, or --{name}-levels.", file=sys.stderr)
            if fps is None and items and {"frames", "arrays"} & {*items[0].read_as} and not is_still(items[0]):
                rate = parse_part(items[0].place.part)[1]
                print(f"{name} states no frame rate, so {rate:g} Hz is assumed: set fps, or --frame-rate.", file=sys.stderr)
        audit = _audit(Path(root), sides, fps, descriptors, content_threshold, motion_threshold, further={"first_pass": False})
        with _prepared(audit, progress, cache, weights) as (training, generated, settings, folder):
            folder.save_matches(steps.match(training, generated, settings, folder), choose_in_force(settings.thresholds, {}))
        run = folder.results()
        for name, clips in zip(sides, ("corpus-training", "generated-generated")):
            table = run.clips(clips)
            if not (table["status"] == "ok").any():
                raise VidmemError("an image or a video", f"{table['status'].iloc[0]}: {table['reason'].iloc[0]}", name)
            for reason in dict.fromkeys(reasons_in(unread_rows(table))):
                print(f"A part of {name} was not compared: {without_heading(reason)}.", file=sys.stderr)
        return Comparison.of_matches(matches_table(run), settings.describe.computed_by)


def scan(
    training: Any, generated: Any, held_out: Any = None, *, content_threshold: float | None = None,
    motion_threshold: float | None = None, fps: float | None = None, descriptors: str | None = None, progress: bool = True,
    cache: Path | str | bool | None = None, device: str = "auto", labels: Path | str | None = None,
    weights: Path | str | None = None, sources: str = AUTO, content_metric: str | None = None,
    motion_metric: str | None = None, sample_names: str = AUTO, first_frames: Path | str | None = None,
    first_pass: bool | None = None, **reading: Any,
) -> Result:  # fmt: skip
    """Audit samples against training data, as `vidmem audit --training --generated` does, without figures.

    Args:
        training, generated: each a folder, an archive, a batch as an array, or the output of a diffusers pipeline.
            Any iterable of what `compare` takes does as well, such as a generator, a Series of paths or a DataLoader.
            The keys of a dictionary name its items. A list of PIL images is so many images.
            Training data may also be a Parquet file, or a list of files, segments or episodes.
        held_out: real videos or images that the model never saw, in the same forms. They give the baseline.
        content_threshold, motion_threshold: None to calibrate them on real clips.
        fps, descriptors, cache, weights: see `compare`.
        device: 'cuda' computes descriptors on a GPU, by default with the preset sscd-288-gpu. 'auto' does if torch can use
            one, and 'cpu' never does. Decoding and flow run on all cores.
        labels: file with the decisions that a report page saved. The answer follows them.
        sources: which training files are of one recording, person or episode: 'auto' for common names, 'files', 'folders',
            'scenes', the name of a column, or a regular expression. See docs/reference/methods/sources.md.
        sample_names: where the names of samples have their training step: 'auto' for common trainers, 'none', a template
            such as '{run}_{step}_{prompt}', or a regular expression with such groups. See docs/reference/trainers.md.
        content_metric, motion_metric: names of other metrics than those of `vidmem audit`, such as your own; see vidmem.extend.
            Only gsscd searches whole videos. With another content metric, the first 16 frames that are read stand for a video.
        first_frames: folder of the images that image-to-video samples start from. A sample then counts only by what it
            shows beyond its image. See docs/reference/folders.md.
        first_pass: whether videos are scanned at a small size, and only the best matches scored at full size. By default
            they are from 20 minutes of training video, unless `descriptors` is given. See docs/reference/methods/first-pass.md.
        progress: whether the inventory of the folders and progress bars are shown.
        reading: keys that say how folders are read, such as ``grid="1x3"`` or ``exclude=["*.7z"]``.
            For `levels`, `generated_levels`, `training_levels` and likewise `held_out_levels`, see `compare`.
            ``axes="THWC"`` states the axes of arrays, and `generated_axes` and so on those of one side.

    Raises:
        VidmemError: an argument has no readable image or video, a key or a metric is unknown, or 'cuda' finds no GPU.
    """
    on_gpu = has_gpu(device)
    metrics = _metric_settings({"content": content_metric, "motion": motion_metric})
    keys = with_chosen_first_pass(metrics, first_pass)
    descriptors = descriptors or ("sscd-288-gpu" if on_gpu else None)
    given = {"training": training, "generated": generated} | ({} if held_out is None else {"held-out": held_out})
    with _kept_after_success() as owner:
        sides = _sides(given, reading, Path(owner.name))
        if first_frames is not None:
            sides["generated"]["first_frames"] = os.path.abspath(checked_folder(first_frames))
        audit = _audit(Path(owner.name), sides, fps, descriptors, content_threshold, motion_threshold, further=keys)
        _settle(audit, labels, sources, sample_names, progress)
        with _prepared(audit, progress, cache, weights, on_gpu) as (training, generated, settings, folder):
            steps.audit(training, generated, settings, folder)
            save_table(folder.root / "detection/tables/not_done.parquet", not_done_for_files(audit.config["models"]))
            save_verdict(folder.results(), folder.root / "verdict.json", folder.root / "statement.md")
            save_csv(folder.root / "tables/matches.csv", matches_table(folder.results()))
        return replace(load_results(audit.root), owner=owner)


@contextmanager
def _kept_after_success() -> Iterator[tempfile.TemporaryDirectory[str]]:
    """A temporary folder for a result to own. An error deletes it at once, because a notebook holds on to the traceback."""
    owner = tempfile.TemporaryDirectory(prefix="vidmem-", ignore_cleanup_errors=True)  # Windows keeps mapped files
    try:
        yield owner
    except BaseException:
        owner.cleanup()
        raise


def _sides(given: Mapping[str, Any], reading: dict[str, Any], folder: Path) -> dict[str, dict[str, Any]]:
    """The keys of the source of each argument of `scan`. Items in memory are stored in `folder`."""
    sides = {}
    for name, value in given.items():
        stated = keys_of_side(reading, name)
        keys_of = many_items if name == "generated" else real_items
        if "axes" in stated and is_array(value):
            keys_of = whole_array
        sides[name] = keys_of(value, folder / name) | stated
        is_apart = sides[name].get("include") == APART["include"]  # items in memory are stored with a further axis
        if is_apart and sides[name].pop("axes", None):
            print(f"axes= does not apply to {name}, whose items were given one by one. Give one array.", file=sys.stderr)
    return sides


def _settle(audit: Audit, labels: Path | str | None, sources: str, sample_names: str, progress: bool) -> None:
    """Complete the configuration of `scan` with these arguments and with what the folders show, and print the notices."""
    if unmet := why_not_whole(audit.config):
        print(f"The {unmet}.", file=sys.stderr)
    audit.config["labels"] |= labels_setting(labels)
    added, notices = settle(audit.config)
    add_keys(audit.config, added)
    audit.config.update(training_sources(sources) | sample_names_key(sample_names))
    check_sample_names(audit.config)
    recognized = source_lines(audit.config, "training")
    for line in (*notices, *([*inventory(audit.config), *recognized] if progress else ())):
        print(line, file=sys.stderr)


def _metric_settings(chosen: Mapping[str, str | None]) -> dict[str, Any]:
    """Keys of the configuration for the metric of each kind. Raises VidmemError for a name that is no metric of its kind."""
    for kind, name in chosen.items():
        known = [metric.name for metric in metrics_of(kind)]
        if name is not None and name not in known:
            raise VidmemError(f"one of {', '.join(known)}", name, f"the argument {kind}_metric", "vidmem.extend adds a metric")
    return {kind: {"metric": name} for kind, name in chosen.items() if name}


def labels_setting(path: Path | str | None) -> dict[str, str]:
    return {} if path is None else {"file": os.path.abspath(checked_labels(path))}


def training_sources(sources: str) -> dict[str, str]:
    if not isinstance(sources, str) or not sources:
        raise VidmemError("a text", repr(sources), "the argument sources", CHOICES)
    return {} if sources == AUTO else {"training_sources": sources}


def has_gpu(device: str) -> bool:
    """Whether a call takes a GPU. Unlike a job, it leaves the other GPUs visible: the process is the user's."""
    if device not in ("auto", "cpu", "cuda"):
        raise VidmemError("auto, cpu or cuda", device, "the argument device", "CUDA_VISIBLE_DEVICES chooses among GPUs")
    is_usable = device != "cpu" and bool(visible_gpus()) and find_spec("torch") is not None
    if is_usable and torch_device(Device("cuda")) == "cuda":
        import torch  # it takes seconds, so only where there is a GPU

        is_usable = torch.cuda.is_available()
    if device == "cuda" and not is_usable:
        raise VidmemError("a GPU that torch can use", "none", "the argument device", 'device="auto"')
    return is_usable


@contextmanager
def _prepared(
    audit: Audit, progress: bool, cache: Path | str | bool | None, weights: Path | str | None, on_gpu: bool = False
) -> Iterator[tuple]:
    """Training videos, samples, settings and folder of an audit; see in_this_process."""
    ((name, model),) = audit.config["models"].items()
    listed = list_made(name, model)
    if any(made.target and made.needs_target for made in listed):
        got = "stored samples that start from frames of training videos"
        raise VidmemError("samples that need no target", got, model["path"], "audit them with the command vidmem audit")
    samples = [(replace(made, target=""), "", 0) for made in listed]
    with in_this_process(audit, progress, cache, weights, on_gpu) as (training, settings):
        yield training, sample_videos(name, model, samples, settings.whole), settings, RunFolder(audit, settings)


@contextmanager
def in_this_process(
    audit: Audit, progress: bool, cache: Path | str | bool | None, weights: Path | str | None, on_gpu: bool
) -> Iterator[tuple]:
    """Training videos and settings of an audit; for the block, also its cache and its progress bars."""
    (corpus,), active = audit.audited, chosen_cache(cache)
    if audit.descriptor_gpus:
        from .._base.machine.installed import require

        require("the argument descriptors", ("torch",))
    footage = audit.footage(corpus)
    listed = list_corpus(footage["sources"])
    threads, bar = cv2.getNumThreads(), BAR.set(partial(tqdm, leave=False) if progress else None)
    cv2.setNumThreads(1)  # its threads would spin while the network needs the cores
    try:
        # Threads that read images may restore each other's filters of warnings.
        with using(active), warnings.catch_warnings(), naming_machine_faults():
            device = torch_device(Device("cuda" if on_gpu else "cpu"))
            network = user_weights(audit.descriptor_weights, weights, Path(audit.root))
            settings = settings_of(audit, f"corpus-{corpus}", network, threads=os.cpu_count() or 1, device=device)
            yield training_videos(footage, corpus, listed, settings.whole), settings
    finally:
        cv2.setNumThreads(threads)
        BAR.reset(bar)


def _audit(
    folder: Path,
    sides: Mapping[str, dict[str, Any]],
    fps: float | None,
    preset: str | None,
    *thresholds: float | None,
    further: dict[str, Any] | None = None,
) -> Audit:
    """The audit that the command would configure, with one shard and with its results in a folder."""
    settings = audit_of({name: keys | ({"frame_rate": fps} if fps is not None else {}) for name, keys in sides.items()})
    settings = over_preset(settings, further or {})
    given = zip(("content", "motion"), thresholds)
    stated: dict[str, Any] = {kind: {"threshold": float(value)} for kind, value in given if value is not None}
    stated |= {"descriptors": {"preset": preset}} if preset else {}
    audit = Audit(completed_config(over_preset(settings, stated)))
    audit.root = str(folder / "results" / audit.run)
    return audit
