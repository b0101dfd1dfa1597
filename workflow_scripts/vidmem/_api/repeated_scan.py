"""`scan` for one set of samples after another, against training data that is read and calibrated once."""

from __future__ import annotations

from collections.abc import Hashable, Mapping
from pathlib import Path
from typing import Any

from .._audit.growing_audit import GrowingAudit
from .._config.audit import Audit
from .._config.descriptors import CHOSEN
from .._inputs.datasets.items.item import file_state
from .._inputs.listing.samples.listing import list_made
from .._inputs.setup.sample_kinds import key_of, kind_of
from .._weights.pinned import Network
from .configuring import SAMPLES, Keys, ScanOptions, scan_audit, settle_audit
from .held_samples import Batch
from .in_process import choose_descriptor, has_gpu, listed_samples, open_in_process, saved_result, working
from .results import Result


class RepeatedScan:
    """Keeps what does not depend on the samples. It is made again only if their kind asks for another method.

    Args:
        real: the keys of the sides 'training' and perhaps 'held-out'.
        folder: gets the working files.
    """

    def __init__(self, real: Mapping[str, Keys], options: ScanOptions, folder: Path) -> None:
        self._real = real
        self._options = options
        self._folder = folder
        self._on_gpu = has_gpu(options.device)
        self._networks: list[Network] = []  # the first choice stays, or one curve would have the scores of two networks
        self._growing: GrowingAudit | None = None
        self._configured_for: tuple[Batch, set[Hashable]] | None = None

    def __call__(self, samples: Batch, epoch: int) -> Result:
        """The result of `scan` on some samples. Its folder holds until the next call.

        Args:
            epoch: a number that changes when the files of earlier samples are replaced. Within one, none is searched twice.
        """
        with working(self._options.progress and self._growing is None, self._options.cache):
            growing = self._audit_for(samples)
            listed = listed_samples(growing.run.audit)
            try:
                growing.update({key_of(made, [epoch, file_state(made.item)]): made for made in listed})
                return saved_result(growing.run)
            except BaseException:
                self._growing = None  # its files may be half written; the feature cache makes the next start cheap
                raise

    def _audit_for(self, samples: Batch) -> GrowingAudit:
        """The audit so far, or a new one. Configuring lists the training data, so it waits for another kind of samples."""
        if self._growing and self._is_configured_for(samples, self._growing.run.audit):
            return self._growing
        sides = {**self._real, SAMPLES: samples.keys}
        audit = scan_audit(sides, self._options, self._folder, self._on_gpu, samples.was_in_memory)
        settle_audit(audit, self._options.progress and self._growing is None, samples.has_made_up_names)
        kinds = _kinds_in(audit.config["models"][SAMPLES])  # this may raise, so it comes before any change
        choose_descriptor(audit, self._options.weights, self._networks)
        self._networks = [Network(**fields) for fields in audit.config[CHOSEN].values()]
        if self._growing and self._growing.holds_for(audit.config):
            self._growing.run.audit.config = audit.config
        else:
            self._growing = None  # its files are about to be deleted
            self._growing = GrowingAudit(open_in_process(audit, self._on_gpu))
        self._configured_for = samples, kinds
        return self._growing

    def _is_configured_for(self, samples: Batch, audit: Audit) -> bool:
        if self._configured_for is None or samples != self._configured_for[0]:
            return False
        kinds = _kinds_in(audit.config["models"][SAMPLES])
        return not kinds or kinds == self._configured_for[1]  # a diverged training must not cost the training data


def _kinds_in(model: dict[str, Any]) -> set[Hashable]:
    """The kinds of a model's readable samples. Captions are looked for, although the earlier samples may have had none."""
    return {kind_of(made) for made in list_made(SAMPLES, model | {"captions": "sidecar"}) if not made.item.problem}
