"""What the named targets of the Snakefile ask for."""

from __future__ import annotations

from ..._config.audit import Audit, is_prompted
from ..._config.first_look import is_of_folders
from ..._config.schema import Config
from ..._report.exhibits.catalogue import FIGURES, PAPER, PRINTED_ENDINGS, PRINTED_TABLES, TABLES, experiments_of, why_empty
from ..._run import paths
from .context import Run
from .user_files import existing


def table_files(audit: Audit, subject: str | None = None) -> list[str]:
    """Paths of the tables of an audit, or of those on one subject."""
    subjects = _subjects(audit, subject)
    return audit.each(paths.TABLE, name=[name for name, entry in TABLES.items() if entry.subject in subjects])


def printed_tables(audit: Audit) -> list[str]:
    """Paths of the tables in Markdown and LaTeX, which the target `tables` makes."""
    subjects = _subjects(audit, None)
    names = [name for name in PRINTED_TABLES if TABLES[name].subject in subjects]
    return audit.each(paths.PRINTED_TABLE, name=names, ending=PRINTED_ENDINGS)


def figure_files(run: Run, subject: str | None = None) -> list[str]:
    """Paths of the figures that have something to show in a run, or of those on one subject."""
    subjects = _subjects(run.audit, subject)
    empty = empty_figures(run)
    names = [name for name, entry in FIGURES.items() if entry.subject in subjects and name not in empty]
    return run.audit.each(paths.FIGURE, name=names)


def empty_figures(run: Run) -> dict[str, str]:
    """Figure -> why it would show nothing in a run, or nothing that the video paper's figures do not show."""
    is_repeated = _makes_video_paper(run) and all(map(_has_pairs, run.config["models"].values()))
    repeated = {"best_matches": "The figures in the folder paper show the best matches of this audit."}
    return why_empty(run.audit) | (repeated if is_repeated else {})


def paper_files(audit: Audit) -> list[str]:
    """Paths of the video paper's tables and figures. One job makes them all."""
    return audit.each(paths.PAPER_FILE, name=PAPER)


def experiment_files(audit: Audit) -> list[str]:
    """Paths of the InvMM paper's exhibits."""
    return audit.each(paths.PAPER_FILE, name=experiments_of(audit))


def files_of_both_papers(audit: Audit) -> list[str]:
    """Both for the target `paper`. An audit that only inverts models has none of the video paper's."""
    return [*(paper_files(audit) if audit.models or not audit.inversions else []), *experiment_files(audit)]


def default_paper_files(run: Run) -> list[str]:
    """The same for `all`, `tables` and `figures`. An audit of folders or images has the video paper's only on request."""
    files = paper_files(run.audit)
    return [*(files if _makes_video_paper(run) else existing(files)), *experiment_files(run.audit)]


def with_document(audit: Audit, files: list[str]) -> list[str]:
    """Some files of the folder `paper`, and paper.tex. Without any, it is only kept up to date."""
    document = [audit.path(paths.PAPER_DOCUMENT)]
    return [*files, *document] if files else existing(document)


def outlived_figures(run: Run) -> list[str]:
    """Paths of figures that another configuration of this run left, and that show nothing now. They are made again."""
    return existing(run.audit.each(paths.FIGURE, name=empty_figures(run)))


def deduplicated_corpus(config: Config) -> str:
    """Name of the corpus that the targets `duplicates` and `split` are about."""
    return config.get("duplicates") or [*config["models"].values(), *config["inversions"].values()][0]["corpus"]


def _makes_video_paper(run: Run) -> bool:
    return bool(run.audit.moving) and not any(map(is_of_folders, run.invocation.configfiles()))


def _has_pairs(model: Config) -> bool:
    """Whether the paper's protocol pairs all samples of a model. It cannot if a prompt is no caption of the training data."""
    return not is_prompted(model) or (model["kind"] != "files" and not model["prompts"]["file"])


def _subjects(audit: Audit, only: str | None) -> set[str]:
    """The subjects on which an audit has exhibits. One that only inverts models has no samples, and so only those of InvMM."""
    optional = {"inversion": audit.inversions, "mitigation": audit.mitigations, "regions": audit.region_shards}
    subjects = {entry.subject for entry in (TABLES | FIGURES).values() if optional.get(entry.subject, True)}
    if audit.inversions and not audit.models:
        subjects = {"inversion"}
    return subjects & {only} if only else subjects
