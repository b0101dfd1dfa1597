"""The memorization of a model as a metric for training loops, with the methods that torchmetrics has made usual."""

from __future__ import annotations

import tempfile
import warnings
from collections.abc import Iterable
from functools import cached_property
from pathlib import Path
from typing import Any

from .._base.levels import keys_of_side
from .._inputs.setup.data_defaults import footage_of
from .._records.outputs.flat_metrics import GROUP
from .._report.flat_metrics import NO_SAMPLES, with_every_key
from ..errors import VidmemError
from .configuring import SAMPLES, Keys, ScanOptions, scan_audit, side_keys
from .held_samples import HeldSamples, SentFile
from .in_process import has_gpu
from .inputs import FORMS
from .loaders import check_ends
from .python_objects import is_array, is_collection, is_path, samples_in
from .ranks import has_other_ranks, on_rank_zero
from .repeated_scan import RepeatedScan
from .results import Result
from .spelling import takes_descriptor


class Memorization:
    """The numbers of `vidmem.scan` as a metric: `update` with samples, `compute`, log, and `reset`.

    The first `compute` reads the training data and calibrates. Later ones cost only their samples, unless these change
    their kind, as from images to videos. A copy of the metric, such as a pickle, starts without samples.

    Under torch.distributed, every rank must call `compute`, also one without samples. Rank 0 audits the samples of all
    ranks, and each gets the same numbers or the same error. Only rank 0 reads the training data, so give it all of that.

    Args:
        training, held_out: real data, in the forms that `scan` takes, such as a folder, a tensor or a DataLoader.
        sync_on_compute: False to evaluate only this rank's samples, as in a loop that evaluates on the main process alone.
        options: the keyword arguments of `scan`, such as `fps`, `device` or `weights`.

    Attributes:
        result: what `scan` would have returned at the last `compute`, with the answer in words and every match.
            None before it, and if it had no samples or has failed.

    Raises:
        VidmemError: an option is wrong, a path has no image or video, or a loader shows that it is endless.
    """

    @takes_descriptor
    def __init__(self, training: Any, held_out: Any = None, *, sync_on_compute: bool = True, **options: Any) -> None:
        self._real = {"training": training} | ({} if held_out is None else {"held-out": held_out})
        self._options = ScanOptions.of(options)
        self._sync_on_compute = sync_on_compute
        self._n_resets = 0
        self.result: Result | None = None
        self._check_arguments()
        # A training may change its working directory before the first evaluation.
        self._real = {name: Path(value).absolute() if is_path(value) else value for name, value in self._real.items()}

    def update(self, samples: Any) -> None:
        """Add samples, in any form that `scan` takes. They are copied to TMPDIR, but a folder is read only by `compute`.

        Args:
            samples: such as a tensor [N, C, H, W] or [N, T, C, H, W] on any device, or the output of a diffusers pipeline.
                Their values are 0 to 255, 0 to 1, or -1 to 1. An empty batch, as a rank may get at the end, adds nothing.

        Raises:
            VidmemError: they are no images or videos. The earlier samples stay.
        """
        if not ((is_array(samples) or isinstance(samples, list | tuple)) and len(samples) == 0):
            self._samples.add(samples)

    def compute(self) -> dict[str, float]:
        """Audit all samples since the last `reset`, and return the numbers of `Result.metrics` for a logger.

        The keys are always the same, so that a callback can monitor one. A number that is not defined is NaN.
        Samples with NaN count as failed, so a diverged training goes on. If none can be compared, a warning says why.

        Raises:
            VidmemError: no training item can be read, a loader is endless, or a rank does not arrive.
        """
        self.result = None  # after an error, the former one must not pass for that of these samples
        if self._sync_on_compute and has_other_ranks():
            self.result = on_rank_zero(self._samples.files(), self._audited)
        else:
            self.result = self._audited(())
        if self.result is None:
            warnings.warn("Memorization.compute has no samples. Call update first.", stacklevel=2)
            return with_every_key(NO_SAMPLES)
        metrics = with_every_key(self.result.metrics)
        if not metrics[f"{GROUP}/n_samples"]:  # a logger would only show a gap
            warnings.warn(f"Memorization.compute has no rates. {self.result}", stacklevel=2)
        return metrics

    def reset(self) -> None:
        """Forget the samples. The training data and the calibration stay."""
        self._samples.clear()
        self._n_resets += 1

    def __getstate__(self) -> dict[str, Any]:
        """The arguments, without the working files. Trainers pickle or copy a module together with its metrics."""
        working = {name for name, value in vars(Memorization).items() if isinstance(value, cached_property)}
        return {name: value for name, value in vars(self).items() if name not in working} | {"result": None}

    def _audited(self, sent: Iterable[tuple[int, SentFile]]) -> Result | None:
        samples = self._samples.joined(sent)
        return self._scan(samples, self._n_resets) if samples else None

    @cached_property
    def _folder(self) -> tempfile.TemporaryDirectory[str]:
        return tempfile.TemporaryDirectory(prefix="vidmem-", ignore_cleanup_errors=True)  # Windows keeps mapped files

    @cached_property
    def _samples(self) -> HeldSamples:
        return HeldSamples(Path(self._folder.name, "samples"), self._options.reading)

    @cached_property
    def _scan(self) -> RepeatedScan:
        folder = Path(tempfile.mkdtemp(dir=self._folder.name))  # a new one, if an earlier attempt has failed
        real = {name: side_keys(name, value, self._options.reading, folder) for name, value in self._real.items()}
        return RepeatedScan(real, self._options, folder)

    def _check_arguments(self) -> None:
        """Raise now what the first evaluation would raise hours later, as far as that needs no pixels."""
        with tempfile.TemporaryDirectory(prefix="vidmem-") as root:
            empty = Path(root, "empty")
            empty.mkdir()
            sides = {name: self._keys_to_check(name, value, empty) for name, value in self._real.items()}
            sides[SAMPLES] = {"path": str(empty)} | keys_of_side(self._options.reading, SAMPLES)
            audit = scan_audit(sides, self._options, Path(root), has_gpu(self._options.device))
            for source in audit.config["corpora"]["training"]["sources"]:
                if is_path(self._real[source["name"]]) and not footage_of(source):
                    where = f"{self._real[source['name']]} ({source['name']})"
                    raise VidmemError("at least one video or image", "none", where)
        if self._options.weights and not Path(self._options.weights).expanduser().is_file():
            raise VidmemError("a file of weights", "nothing there", f"{self._options.weights} (weights)")

    def _keys_to_check(self, name: str, value: Any, empty: Path) -> Keys:
        """The keys of a side. An empty folder stands in for data in memory, which only one rank will read."""
        if is_path(value):
            return side_keys(name, value, self._options.reading, empty.parent)
        if not (is_array(value) or is_collection(value) or samples_in(value) is not None):
            raise VidmemError(f"a folder, an array, or an iterable of which each item is {FORMS}", type(value).__name__, name)
        check_ends(value, name)
        return {"path": str(empty)} | keys_of_side(self._options.reading, name)
