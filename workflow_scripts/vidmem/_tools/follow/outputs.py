"""Make the verdict, the tables and the page of a followed audit with the workflow's code, and put them into results/<run>."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from pathlib import Path

from ..._base.store import writing
from ..._config.audit import Audit, audited_keys
from ..._config.schema import Config
from ..._inputs.video.files import state_of
from ..._records.verdict import Verdict
from ..._report.exhibits import calibration, corpus, detection, matches, memorization
from ..._report.exhibits.catalogue import PAGE_FIGURES, TABLES, why_empty
from ..._report.exhibits.run import Run
from ..._report.exhibits.table_files import Exhibit, save_printed
from ..._report.pages.audit_page import write_report
from ..._report.stages.printed_tables import has_printed_tables
from ..._report.statement import save_verdict
from ..._run import paths
from ..._run.followed_files import note_followed
from ..._run.opened import OpenRun
from ..._run.outdated_verdict import remove_outdated
from ..._upgrade.verdicts import load_verdict
from ..._video_paper.detection.stages import judge_detectors
from .stopping import Stop


class Outputs:
    """The outputs of the run in the folder `root`. They are made in `working`, beside the intermediate files."""

    def __init__(self, root: Path, threads: int, stop: Stop) -> None:
        self.root = root
        self.working = paths.FOLLOW.below(root)
        self._threads = threads
        self._stop = stop
        self._published: dict[Path, tuple[int, ...]] = {}

    def renew(self, opened: OpenRun, config: Config, with_figures: bool) -> Verdict:
        """Renew all outputs from the saved findings, and return the verdict.

        Args:
            opened: the run in the folder `working`.
            config: the configuration of a plain audit of the same files.
            with_figures: whether the page gets the figures of its details, which cost more than all else together.
        """
        empty = why_empty(Audit(config))
        figures = [name for name in PAGE_FIGURES.values() if with_figures and name not in empty]
        made = [*opened.each(paths.TABLE, name=TABLES), *opened.each(paths.FIGURE, name=figures)]
        run = Run(self.working, self._files(), made, audited_keys(config))
        run.computed = opened.computed
        run.frames.keep_windows_in(run.compute_once(dict, "windows"))
        run.compute_once(partial(_save_fixed_tables, opened, run), "tables")
        save_verdict(run)
        memorization.make(run)
        if with_figures:
            calibration.make(run)
            matches.make(run)
        self._print_tables(run.printed)

        run.declare(self._files())
        draft = self.root / f".{paths.REPORT.name}"  # the page links to the user's files from its own folder
        try:
            write_report(run, str(draft), "", self._threads)
            with self._stop.postponed():
                self._publish(draft)
        finally:
            draft.unlink(missing_ok=True)
        return load_verdict(paths.VERDICT.below(self.root))

    def _files(self) -> list[Path]:
        return sorted(path for path in self.working.rglob("*.*") if not path.parent.name.startswith("controls-"))

    def _print_tables(self, printed: Mapping[str, Exhibit]) -> None:
        """Renew the Markdown and LaTeX that `vidmem tables` has made, so that they do not go stale."""
        if has_printed_tables(self.root):
            for name, exhibit in printed.items():
                save_printed(paths.TABLE.below(self.working, name=name), exhibit)

    def _publish(self, page: Path) -> None:
        """Replace each output in one step. The verdict comes last, so whoever sees it change finds the rest renewed."""
        outputs = paths.TABLES / "*", paths.FIGURES / "*", paths.THRESHOLDS, paths.STATEMENT, paths.METRICS
        made = [file for output in outputs for file in output.find(self.working)]
        sources = {self.root / path.relative_to(self.working): path for path in made}
        sources[paths.REPORT.below(self.root)] = page
        sources[paths.VERDICT.below(self.root)] = paths.VERDICT.below(self.working)
        for destination, source in sources.items():
            if self._published.get(destination) != state_of(source):
                with writing(destination) as file:
                    file.write(source.read_bytes())
                self._published[destination] = state_of(source)
        note_followed(self.root, sources)
        remove_outdated(self.root)


def _save_fixed_tables(opened: OpenRun, run: Run) -> None:
    """Save the tables that the verdict and the page need, and that no sample changes."""
    judge_detectors(opened)
    run.declare(paths.DETECTION_TABLE.find(run.root))
    of_corpus = Run(run.root, run.files(paths.SET(set="corpus-*")), run.outputs.values(), run.settings)
    corpus.make(of_corpus)
    run.printed |= of_corpus.printed
    calibration.make(run)
    detection.make(run)
