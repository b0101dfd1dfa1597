"""Follow a folder of samples: wait for complete files, audit them and renew the outputs, until somebody asks for the end.

Special cases:
    * A replaced sample is audited again, and a deleted one leaves the audit.
    * If the folder vanishes or cannot be listed, the last results stay.
    * With `--first-frames`, the audit waits until a sample starts from one of them.
    * A pattern of `--sample-names` that matches none of the first samples is an error.
    * The cost of a new sample grows with the folder, and a video of a new length needs a new baseline.
    * Each update replaces `report.html`, `statement.md` and the page's tables, and then `verdict.json`. The figures under the
      page's details are drawn after Ctrl-C.
    * SIGTERM and SIGHUP finish the audit as Ctrl-C does. A second Ctrl-C leaves the last complete results.
    * Ctrl-C before any sample gives the exit status 130, and so does a second Ctrl-C. The status is 1 if no sample could be
      compared.
"""

from __future__ import annotations

import gc
import sys
import time
from argparse import Namespace
from collections.abc import Callable
from functools import partial
from pathlib import Path

import cv2
from tqdm import tqdm

from ..._audit.growing_audit import GrowingAudit, Samples
from ..._audit.stages.score import validate_metrics
from ..._base.cache import UnnamedCache, chosen_cache, forget_claims, using
from ..._base.logs import BAR, allow_open_files
from ..._base.machine.faults import MachineError, naming_machine_faults
from ..._base.text import on_one_line, some
from ..._config.audit import Audit
from ..._config.schema import Config
from ..._inputs.listing.samples.first_frames import NoSampleFitsError
from ..._records.verdict import Verdict
from ..._report.empty_audit import nothing_compared
from ..._run.door import RunFolder
from ..._run.opened import OpenRun
from ..._weights.choice import network_of
from ..._weights.fetch import fetch_weights
from ..._weights.of_run import file_of
from ...errors import ClipError, VidmemError
from .arrivals import Arrivals, Snapshot, may_become_sample
from .configuration import Configuration
from .news import News
from .outputs import Outputs
from .stopping import Stop

POLL_S = 0.5
"""Seconds between two checks of the folder."""
LONGEST_BATCH_S = 3.0
"""Seconds for which a complete sample waits while other files still change. One of them may hold its prompt or its input."""


class Follower:
    """One call of `vidmem audit --follow`. The caller holds the lock of its folder.

    Attributes:
        root: results/<run>.
        verdict: the last one that this call has written; None before the first.

    Raises:
        VidmemError: see Configuration.
    """

    def __init__(self, given: Namespace, folder: RunFolder, threads: int, stop: Stop) -> None:
        self._threads = threads
        self._stop = stop
        self._cache = chosen_cache() or UnnamedCache(0.2)  # each update would make all previews again
        self._configuration = Configuration(given, folder)
        self.root = folder.root
        self.verdict: Verdict | None = None
        config = self._configuration.config
        self._network = network_of(config, Audit(config).descriptor_weights)
        self._weights = file_of(config, self._network.name)
        self._folder = Path(self._configuration.model[1]["path"])
        self._arrivals = Arrivals(self._folder)
        self._outputs = Outputs(self.root, threads, stop)
        self._news = News(self.root, sys.stderr if given.json else sys.stdout)
        self._audit: GrowingAudit | None = None
        self._reported: Samples = {}
        self._seen = Snapshot()
        self._obstacle = ""

    def run(self, has_failed: Callable[[], bool]) -> bool:
        """Follow the folder until a signal comes, or until `has_failed` says so after an update.

        Returns:
            Whether any sample was compared.

        Raises:
            VidmemError: a step fails.
        """
        cv2.setNumThreads(1)  # its threads would spin while the network needs the cores
        allow_open_files()
        BAR.set(partial(tqdm, leave=False, delay=2, disable=None))
        with using(self._cache), naming_machine_faults():
            state = "" if self._folder.is_dir() else ", which does not exist yet"
            self._news.event(f"Following {on_one_line(str(self._folder))}{state}. Ctrl-C finishes the audit.")
            fetch_weights(self._network, self._weights)
            while snapshot := self._wait():
                if self._take(snapshot) and has_failed():
                    break
            else:
                self._finish()
        if not self.verdict:
            self._news.event("No sample has arrived, so nothing was audited.")
            return False
        self._news.summary(self.verdict)
        if why := nothing_compared(self.verdict):
            self._news.event(f"The audit has nothing to compare. {why}")
        return not why

    def _wait(self) -> Snapshot | None:
        """The next snapshot with news; None once the end is asked for."""
        deadline = None
        while not self._stop.is_asked:
            snapshot = self._look_if_due()
            if snapshot and snapshot.has_news(self._seen):
                deadline = deadline or time.monotonic() + LONGEST_BATCH_S
                if not snapshot.is_busy or time.monotonic() >= deadline:
                    return snapshot
            time.sleep(POLL_S)
        return None

    def _look_if_due(self) -> Snapshot | None:
        try:
            return self._arrivals.look() if self._arrivals.is_due() else None
        except MachineError as error:  # such as a file server that restarts
            self._hold(f"The folder cannot be read now, and will be tried again.\n{error}")
            return None

    def _take(self, snapshot: Snapshot, is_last: bool = False) -> bool:
        """Audit the samples of a snapshot. Return whether the outputs have changed."""
        self._seen = snapshot
        try:
            samples = self._configuration.samples_in(snapshot)
        except (VidmemError, MachineError, OSError) as error:
            if isinstance(error, NoSampleFitsError) and not is_last:
                return self._hold(f"No sample starts from one of the first frames yet, so the audit waits for one.\n{error}")
            if not self.verdict and (is_last or not (snapshot.is_busy or self._has_changed(snapshot))):
                raise
            return self._hold(f"The samples cannot be listed, so the audit stays as it is until the folder changes.\n{error}")
        if not samples:
            return self._hold("The folder has no sample now, so the audit stays as it is." if self.verdict else "")
        self._obstacle = ""
        if samples == self._reported and not is_last:
            return False
        try:
            self._update(samples, with_figures=is_last)
        except VidmemError, ClipError, MachineError, OSError:
            if not self._has_changed(snapshot):
                raise
            self._reported = {}
            self._seen = Snapshot()  # so that the next look tries again
            return self._hold("A file changed while it was read, so the audit stays as it is for now.")
        return True

    def _has_changed(self, snapshot: Snapshot) -> bool:
        """Whether a file of a snapshot has been replaced or deleted since. That explains an error, which will then pass."""
        return not snapshot.complete.items() <= self._arrivals.look().complete.items()

    def _hold(self, obstacle: str) -> bool:
        """Say once why the outputs stay as they are."""
        if obstacle and obstacle != self._obstacle:
            self._news.event(obstacle)
        self._obstacle = obstacle
        return False

    def _update(self, samples: Samples, with_figures: bool) -> None:
        config = self._configuration.config
        if self._audit is None or not self._audit.holds_for(config):
            again = " again, because a new kind of sample needs another search" if self._audit else ""
            self._news.event(f"Reading the training data{again}.")
            self._audit = None  # its files are about to be deleted
            self._audit = self._read_training_data(config)
        forget_claims()  # the frames of new samples may displace those of old ones
        if samples != self._reported or not self._audit.samples:
            self._audit.update(samples)
        self.verdict = self._outputs.renew(self._audit.run, config, with_figures)
        self._reported = samples
        self._news.update(samples, self.verdict)
        gc.collect()  # cycles would keep the tables and the mapped files of this update while nothing else happens

    def _read_training_data(self, config: Config) -> GrowingAudit:
        exact = config["search"] | {"method": "exact"}  # only the workflow builds an index
        audit = Audit(config | {"shards": 1, "sample_shards": 1, "search": exact})
        audit.root = str(self._outputs.working)
        growing = GrowingAudit(OpenRun(audit, self._weights, threads=self._threads))
        validate_metrics(growing.run, growing.corpus)  # only the page needs these scores
        return growing

    def _finish(self) -> None:
        """Take the samples that a training wrote just before its end, and draw the figures."""
        self._arrivals.look()
        time.sleep(POLL_S)
        snapshot = self._arrivals.look(is_last=True)
        if n_unfinished := sum(map(may_become_sample, snapshot.unfinished)):
            self._news.event(f"Left out: {some(n_unfinished, 'file')} that another program is still writing.")
        self._take(snapshot, is_last=True)
