"""Make the verdict, the tables and the page of a followed audit with the workflow's code, and put them into results/<run>."""

from __future__ import annotations

from functools import partial
from pathlib import Path

from ..._base.store import save_table, writing
from ..._config.audit import Audit, audited_keys
from ..._config.schema import Config
from ..._inputs.listing.samples.skipped_stages import not_done_for_files
from ..._inputs.video.files import state_of
from ..._records.verdict import Verdict
from ..._report.exhibits import calibration, corpus, detection, matches, memorization
from ..._report.exhibits.catalogue import PAGE_FIGURES, TABLES, why_empty
from ..._report.exhibits.run import Run
from ..._report.pages.audit_page import write_report
from ..._report.statement import save_verdict
from ..._run.followed_files import WORKING_FOLDER, note_followed
from ..._run.outdated_verdict import put_aside_former_files, remove_outdated
from ..._upgrade.verdicts import load_verdict
from .stopping import Stop


class Outputs:
    """The outputs of the run in the folder `root`. They are made in `working`, beside the intermediate files."""

    def __init__(self, root: Path, threads: int, stop: Stop) -> None:
        self.root = root
        self.working = root / WORKING_FOLDER
        self._threads = threads
        self._stop = stop
        self._published: dict[Path, tuple[int, ...]] = {}

    def renew(self, config: Config, computed: dict, with_figures: bool) -> Verdict:
        """Renew all outputs from the saved findings, and return the verdict.

        Args:
            computed: see Results.
            with_figures: whether the page gets the figures of its details, which cost more than all else together.
        """
        empty = why_empty(Audit(config))
        figures = [name for name in PAGE_FIGURES.values() if with_figures and name not in empty]
        names = [*(f"tables/{name}.csv" for name in TABLES), *(f"figures/{name}.png" for name in figures)]
        made = [self.working / name for name in names]
        run = Run(self.working, self._files(), made, audited_keys(config))
        run.computed = computed
        run.frames.keep_windows_in(run.compute_once(dict, "windows"))
        run.compute_once(partial(_save_fixed_tables, run), "tables")
        save_verdict(run, self.working / "verdict.json", self.working / "statement.md")
        memorization.make(run)
        if with_figures:
            calibration.make(run)
            matches.make(run)

        run.declare(self._files())
        draft = self.root / ".report.html"  # the page links to the user's files from its own folder
        try:
            write_report(run, str(draft), "", self._threads)
            with self._stop.postponed():
                self._publish(draft)
        finally:
            draft.unlink(missing_ok=True)
        return load_verdict(self.root / "verdict.json")

    def _files(self) -> list[Path]:
        return sorted(path for path in self.working.rglob("*.*") if not path.parent.name.startswith("controls-"))

    def _publish(self, page: Path) -> None:
        """Replace each output in one step. The verdict comes last, so whoever sees it change finds the rest renewed."""
        made = [*self.working.glob("tables/*"), *self.working.glob("figures/*")]
        made += [self.working / name for name in ("thresholds.json", "statement.md", "metrics.json")]
        sources = {self.root / path.relative_to(self.working): path for path in made}
        sources[self.root / "report.html"] = page
        sources[self.root / "verdict.json"] = self.working / "verdict.json"
        put_aside_former_files(self.root, sources)
        for destination, source in sources.items():
            if self._published.get(destination) != state_of(source):
                with writing(destination) as file:
                    file.write(source.read_bytes())
                self._published[destination] = state_of(source)
        note_followed(self.root, sources)
        remove_outdated(self.root)


def _save_fixed_tables(run: Run) -> None:
    """Save the tables that the verdict and the page need, and that no sample changes."""
    not_done = run.root / "detection/tables/not_done.parquet"
    save_table(not_done, not_done_for_files(run.settings["models"]))
    run.declare([not_done])
    corpus.make(Run(run.root, run.files("data/corpus-*"), run.outputs.values(), run.settings))
    calibration.make(run)
    detection.make(run)
