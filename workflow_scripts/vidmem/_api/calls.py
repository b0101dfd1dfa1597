"""Compare two videos, or audit samples against training data, in this process."""

from __future__ import annotations

import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any

from .._audit import steps
from .._audit.calibrate.thresholds import choose_in_force, save_in_force
from .._audit.decide.results import Results
from .._audit.extract.encoder_sources import name_of
from .._audit.stages.opening import settings_for
from .._base.levels import keys_of_side
from .._base.reasons import reasons_in
from .._config.audit import Audit
from .._inputs.datasets.arrays.range_words import range_in_words, range_of_item
from .._inputs.datasets.items.item import without_heading
from .._inputs.datasets.items.places import parse_part
from .._inputs.datasets.layouts import is_still
from .._inputs.listing.folders.tiff_pages import TIFF_PAGES
from .._inputs.listing.source_names import AUTO
from .._inputs.setup.data_defaults import footage_of
from .._metrics.registry import RECOMMENDED_MOTION
from .._report.coverage import unread_rows
from .._report.match_rows import matches_table
from .._run import paths
from .._run.opened import OpenRun
from ..errors import VidmemError
from .configuring import SAMPLES, ScanOptions, audit_in, is_in_memory, scan_audit, settle_audit, side_keys
from .in_process import choose_descriptor, has_gpu, listed_samples, open_in_process, saved_result, working
from .inputs import one_item
from .results import Comparison, Result
from .spelling import Descriptor, takes_descriptor

CONTENT_THRESHOLD = 0.5
"""Threshold of content where no real clips calibrate one. It holds only on SSCD's scale."""


@takes_descriptor
def compare(
    generated: Any, training: Any, *, content_threshold: float | None = None,
    motion_threshold: float = RECOMMENDED_MOTION.default_threshold,
    fps: float | None = None, descriptor: Descriptor = None, progress: bool = True, cache: Path | str | bool | None = None,
    weights: Path | str | None = None, levels: Any = None, generated_levels: Any = None, training_levels: Any = None,
) -> Comparison:  # fmt: skip
    """Compare one sample with one training video or image, by content and by motion. All seconds of both are searched.

    Args:
        generated, training: each a file, a folder of frames, a PIL image, a list of frames, an array, or a pipeline's output.
            An opened animation is a video. Every page of a TIFF is compared.
            An array or tensor has its channels first or last. Its values are 0 to 255, 0 to 1, or -1 to 1.
        content_threshold, motion_threshold: scores from which a segment is flagged in `matches`. That of content is 0.5
            by default. A descriptor without SSCD's scale has none then, so only a verified copy is flagged.
        fps: rate in Hz of frames that are no video file. Without it, 24 or more frames have 24 Hz, and fewer have 8 Hz.
        descriptor: what describes the frames: a preset such as 'sscd-160', an image model on the Hub such as
            'facebook/dinov2-small', or a function from images, uint8 [N, 288, 288, 3] RGB, to vectors [N, d].
            By default SSCD, or ResNet-50 if SSCD cannot be had. `descriptors` is another spelling.
        progress: whether progress bars are shown.
        cache: folder of the feature cache, which keeps descriptors and flow of both; False to keep nothing.
            By default VIDMEM_CACHE, or vidmem/features in the user's cache folder.
        weights: a file in place of a download: Meta's sscd_disc_mixup.torchscript.pt, or an ONNX network.
            By default VIDMEM_WEIGHTS. See docs/reference/weights.md.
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
        thresholds = content_threshold, motion_threshold
        audit = audit_in(Path(root), sides, fps, name_of(descriptor), *thresholds, further={"first_pass": False})
        samples = listed_samples(audit)
        with _opened(audit, progress, cache, weights) as opened:
            steps.compare(opened, samples)
            settings = settings_for(opened, "corpus-training")
            in_force = choose_in_force(settings.thresholds, {}, CONTENT_THRESHOLD, settings.describe.scale)
            save_in_force(opened.path(paths.THRESHOLDS), {"training": in_force})
        run = Results.of(opened)
        for name, clips in zip(sides, ("corpus-training", "generated-generated")):
            table = run.clips(clips)
            if not (table["status"] == "ok").any():
                raise VidmemError("an image or a video", f"{table['status'].iloc[0]}: {table['reason'].iloc[0]}", name)
            for reason in dict.fromkeys(reasons_in(unread_rows(table))):
                print(f"A part of {name} was not compared: {without_heading(reason)}.", file=sys.stderr)
        return Comparison.of_matches(matches_table(run), settings.describe.computed_by)


@takes_descriptor
def scan(
    training: Any, generated: Any, held_out: Any = None, *, content_threshold: float | None = None,
    motion_threshold: float | None = None, fps: float | None = None, descriptor: Descriptor = None, progress: bool = True,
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
            For what a loader must give, see docs/reference/api.md#loaders.
        held_out: real videos or images that the model never saw, in the same forms. They give the baseline.
        content_threshold, motion_threshold: None to calibrate them on real clips.
        fps, descriptor, cache, weights: see `compare`.
        device: 'cuda' computes descriptors on a GPU. 'auto' does if torch can use one,
            and 'cpu' never does. Decoding and flow run on all cores.
        labels: file with the decisions that a report page saved. The answer follows them.
        sources: which training files are of one recording, person or episode: 'auto' for common names, 'files', 'folders',
            'scenes', the name of a column, or a regular expression. See docs/reference/methods/sources.md.
        sample_names: where the names of samples have their training step: 'auto' for common trainers, 'none', a template
            such as '{run}_{step}_{prompt}', or a regular expression with such groups. See docs/reference/trainers.md.
        content_metric, motion_metric: names of other metrics than those of `vidmem audit`, such as your own; see vidmem.extend.
            Only gsscd searches whole videos. With another content metric, the first 16 frames that are read stand for a video.
        first_frames: folder of the images that image-to-video samples start from. A sample then counts only by what it
            shows beyond its image. 'none' states that the model was given no frames. See docs/reference/folders.md.
        first_pass: whether videos are scanned at a small size, and only the best matches scored at full size. By default
            they are from 20 minutes of training video, unless `descriptor` is given. See docs/reference/methods/first-pass.md.
        progress: whether the inventory of the folders and progress bars are shown.
        reading: keys that say how folders are read, such as ``grid="1x3"`` or ``exclude=["*.7z"]``.
            For `levels`, `generated_levels`, `training_levels` and likewise `held_out_levels`, see `compare`.
            ``axes="THWC"`` states the axes of arrays, and `generated_axes` and so on those of one side.

    Raises:
        VidmemError: an argument has no readable image or video, a key or a metric is unknown, or 'cuda' finds no GPU.
    """
    options = ScanOptions(
        content_threshold=content_threshold, motion_threshold=motion_threshold, fps=fps, descriptor=descriptor, labels=labels,
        sources=sources, content_metric=content_metric, motion_metric=motion_metric, sample_names=sample_names,
        first_frames=first_frames, first_pass=first_pass,
    )  # fmt: skip
    on_gpu = has_gpu(device)
    given = {"training": training, SAMPLES: generated} | ({} if held_out is None else {"held-out": held_out})
    with _kept_after_success() as owner:
        root = Path(owner.name)
        sides = {name: side_keys(name, value, reading, root) for name, value in given.items()}
        in_memory = is_in_memory(sides[SAMPLES], root)
        audit = scan_audit(sides, options, root, on_gpu, in_memory)
        settle_audit(audit, progress, in_memory)
        samples = listed_samples(audit)
        with _opened(audit, progress, cache, weights, on_gpu) as run:
            steps.audit(run, samples)
            return replace(saved_result(run), owner=owner)


@contextmanager
def _kept_after_success() -> Iterator[tempfile.TemporaryDirectory[str]]:
    """A temporary folder for a result to own. An error deletes it at once, because a notebook holds on to the traceback."""
    owner = tempfile.TemporaryDirectory(prefix="vidmem-", ignore_cleanup_errors=True)  # Windows keeps mapped files
    try:
        yield owner
    except BaseException:
        owner.cleanup()
        raise


@contextmanager
def _opened(
    audit: Audit, progress: bool, cache: Path | str | bool | None, weights: Path | str | None, on_gpu: bool = False
) -> Iterator[OpenRun]:
    """The run of an audit; for the block, also its cache and its progress bars."""
    with working(progress, cache):
        choose_descriptor(audit, weights)
        yield open_in_process(audit, on_gpu)
