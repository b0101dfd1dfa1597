"""What a run says at its end: where the results are, the page that was asked for, or that nothing was compared."""

import contextlib
import json
import os
import sys
from pathlib import Path

from vidmem._base.machine.system import as_typed, relative
from vidmem._config.first_look import BRIEF
from vidmem._base.identity import hash_text
from vidmem._report.empty_audit import nothing_compared
from vidmem._report.exhibits.undrawn import is_drawn
from vidmem._compat.wrong_models import wrong_samples
from vidmem._compat.formats import current_verdict
from vidmem._workflow.snakemake_internals.patches.logged_answers import log_answers


def called_as(cores="1"):
    """Command line that calls this workflow for the results of this run, where the run was started.

    It carries the options that decide which results are meant. Targets and further options may be added to it: --cores stands
    last, because the options before it take several values.
    """
    start, words = invocation.start_folder, ["vidmem" if BRIEF in os.environ else "snakemake"]
    implied = SCRIPTS.parent if BRIEF in os.environ else start
    if relative(invocation.snakefile, implied) != "Snakefile":
        words += ["--snakefile", relative(invocation.snakefile, start)]
    if invocation.directory is not None:
        words += ["--directory", str(invocation.directory)]
    if invocation.given_configfiles:
        words += ["--configfile", *(relative(path, start) for path in invocation.given_configfiles)]
    if invocation.config_words:
        words += ["--config", *invocation.config_words]
    if config.get("gpus") == "all" and invocation.gpu_limit is not None:  # the first run lays the audit out by it
        words += ["--resources", f"gpu={invocation.gpu_limit}"]
    return as_typed([*words, "--cores", cores])


PAGES = {
    "preflight": ("JSON", ".json"),
    "part": ("CSV", ".csv"),
    "gate": ("CSV", ".csv"),
    "find": ("CSV", ".csv"),
    "collection": ("JSON", ".json"),
    "hidden": ("CSV", ".csv"),
    "trial": ("JSON", ".json"),
    "content": ("CSV", ".csv"),
    "literature": ("CSV", ".csv"),
    "duplicates": ("CSV", ".csv"),
    "split": ("CSV", ".csv"),
}
"""Target that prints a page -> format and ending of the file with the same content."""


def page_of(targets):
    """Page of a preflight, a gate, a look-up or a collection, printed after the messages of Snakemake; '' for other targets."""
    (name,) = targets if len(targets) == 1 else ("",)
    page = Path(audit.root) / f"{name}.txt"
    stale = plan.due_rules() - {name}  # a job that the page waits for has failed
    if name not in PAGES or stale or not page.exists():
        return ""
    beside = PAGES[name]
    more = ""
    if name == "duplicates":  # these lists have the held-out files of a split, too
        more += f"\nFiles to keep: {audit.root}/keep-all.txt (keep.txt has only the videos and images)"
        more += f"\nFiles to delete: {audit.root}/delete.txt"
        if Path(audit.root, "kept-lists").is_dir():
            more += f"\nYour lists without the dropped rows: {audit.root}/kept-lists"
    more += f"\nThe page: {audit.root}/duplicates.html" * (name in ("duplicates", "split"))
    return f"\n{page.read_text(encoding='utf-8')}\nThe same as {beside[0]}: {page.with_suffix(beside[1])}{more}"


def end_with_answer(targets):
    """End the process with the status of the question that was asked, without the words of a failure: none was made."""
    asked = [Path(audit.root, "logs", f"{name}.status") for name in PAGES if name in targets]
    if status := max((int(file.read_text(encoding="utf-8")) for file in asked if file.exists()), default=0):
        sys.exit(status)


def unread_files():
    """After a job has failed: the files that could not be read. Too few clips are the cause of many later errors."""
    from vidmem._report.clip_counts import unread_so_far

    return "\n".join(unread_so_far(Path(audit.root)))


def early_answer():
    """The verdict while inversions are still to be done, which take long; '' without them, or if nothing was compared."""
    left = plan.due_rules()
    if "invert_images" not in left:
        return ""
    verdict = current_verdict(json.loads(Path(audit.root, "verdict.json").read_text(encoding="utf-8")))
    page = ", and the page comes after them" if "write_report" in left else ""
    lines = ["", f"The verdict is there. The inversions are still to be done{page}.", "", *verdict["summary"], ""]
    return "" if nothing_compared(verdict, audit.prompted) else "\n".join(lines)


def why_verdict_is_empty():
    """Why the stored verdict compared nothing; '' if it compared something, or if there is none."""
    verdict = Path(audit.root, "verdict.json")
    return nothing_compared(json.loads(verdict.read_text(encoding="utf-8")), audit.prompted) if verdict.exists() else ""


def check_compared(targets):
    """End a run with an error if its audit compared nothing: a pipeline must not take it for a result."""
    if (not targets or "all" in targets) and (why := why_verdict_is_empty()):
        raise WorkflowError(f"The audit has nothing to compare.\n{why}")


def undrawn_figures():
    """Paths of the figures that failed, whose pictures say why; none for a page such as that of find, which shows no figure."""
    if invocation.targets and invocation.targets <= PAGES.keys():
        return []
    return [str(path) for path in sorted(Path(audit.root, "figures").glob("*.png")) if not is_drawn(path)]


def failed_figures():
    """Paths of the figures that failed in this run."""
    made = {path for job in plan.jobs() for path in job.output}
    return [path for path in undrawn_figures() if path in made]


def check_figures():
    """End a run with an error if one of its figures failed; the next run draws it again."""
    if undrawn := failed_figures():
        told = f"Each picture says why; {audit.root}/logs/show_*.log have more."
        raise WorkflowError("\n".join(["Some figures could not be drawn.", *undrawn, told]))


def closing_message(targets):
    """Message that tells where the results are; '' if the run did not make a whole audit."""
    if page := page_of(targets):
        return page
    # A training, an estimate or a single table also ends here. A verdict that was not looked at may be out of date.
    if all(job.rule_name != "write_verdict" for job in plan.jobs()):
        shown = any(job.rule_name.startswith("show_") for job in plan.jobs())
        older = here([f"{audit.root}/verdict.json", f"{audit.root}/report.html"]) if shown else []
        return f"\n{' and '.join(older)} may be older: {called_as('all')} makes the whole audit." if older else ""
    root = relative(audit.root, invocation.start_folder)
    left_out = [f"  left out {root}/tables/not_done.csv  (models generated elsewhere: detection, inversion)"]
    verdict = current_verdict(json.loads(Path(audit.root, "verdict.json").read_text(encoding="utf-8")))
    why = nothing_compared(verdict, audit.prompted)
    but = ", but for figures that could not be drawn" if failed_figures() else ""
    told = [f"\n{line}" for line in wrong_samples(config, called_as("all"))]
    if os.environ.get(BRIEF) and not but:
        files = [("Report:", "report.html"), ("Matches:", "tables/matches.csv"), ("Verdict:", "verdict.json")]
        if any("checkpoints" in model for model in verdict["models"].values()):
            files.insert(1, ("Steps:", "tables/checkpoints.csv"))
        places = [f"{what:8} {root}/{name}" for what, name in files if Path(audit.root, name).exists()]
        return "\n".join(["", *verdict["summary"], *told, "", *places])
    return "\n".join(
        [
            "",
            f"The audit '{audit.run}' " + (f"has nothing to compare. {why}" if why else f"is complete{but}."),
            f"  tables   {root}/tables/     (CSV, Markdown, LaTeX)",
            f"  matches  {root}/tables/matches.csv  (where each sample matches: files and seconds)",
            f"  figures  {root}/figures/    (PNG, SVG)",
            f"  prompts  {root}/prompts/    (captions by how prone they are to trigger memorization: Parquet and a card)",
            f"  clips    {root}/clips/      (MP4: training video left, sample right)",
            f"  verdict  {root}/verdict.json",
            *(left_out if audit.from_files else []),
            f"  report   {called_as()} --report {audit.root}/report.zip",
            "",
            *verbose_lines(verdict),
            *told,
            *([f"\nOpen {root}/report.html"] if Path(audit.root, "report.html").exists() else []),
        ]
    )


def verbose_lines(verdict):
    """The summary with every note. The verdict of an earlier release has only the summary that it stored."""
    from vidmem._report import summary

    models = list(verdict["models"].values())
    return summary.verbose_lines(models) if all("note_data" in model for model in models) else verdict["summary"]


def repeated_answer():
    """The answer of the finished audit, if it is of this configuration. A run without jobs has checked no result."""
    path = Path(audit.root, "verdict.json")
    try:
        made_with = json.loads(path.read_text(encoding="utf-8"))["provenance"]["config_sha256"]
    except (OSError, ValueError, KeyError, TypeError):
        made_with = None
    if made_with == hash_text(json.dumps(AUDITED, sort_keys=True)):
        return closing_message({"all"})
    why = "is of another configuration" if made_with else "cannot be read"
    return f"{path} {why}. Hint: add --forcerun write_verdict"


def answer_after(rule_name):
    """What to say when a job of a rule has finished and the run goes on; '' for most rules."""
    with contextlib.suppress(OSError, ValueError):  # such as a verdict that another machine does not see whole yet
        if rule_name == "write_verdict":
            return early_answer()
        if rule_name == "write_content" and invocation.targets != {"content"}:
            text = Path(audit.root, "content.txt").read_text(encoding="utf-8")
            if os.environ.get(BRIEF):
                return f"The audit goes on. You can read its answer on content now, in {audit.root}/content.txt."
            return f"\nThe answer on content is there. Motion and the validation are still to be done.\n\n{text}"
    return ""


def answer_without_jobs():
    """The stored answer, where Snakemake says only that there is nothing to be done."""
    if invocation.executor == "dryrun":
        return ""
    if invocation.targets <= {"all"} and not invocation.omits_jobs:
        return f"\n{repeated_answer()}"
    return page_of(invocation.targets) if invocation.targets <= {"content", "literature", "duplicates"} else ""


if invocation.is_main_process:
    patches.apply(log_answers, answer_after, answer_without_jobs)
