"""What a run prints: the verdict and where the results are, or the page that was asked for."""

from __future__ import annotations

import contextlib
import json
import os
import sys
from pathlib import Path

from ..._base.identity import hash_text
from ..._base.machine.system import relative
from ..._config.audit import Audit, audited_keys
from ..._config.descriptor_words import descriptor_of
from ..._config.first_look import VERBOSE
from ..._records.verdict import Verdict
from ..._report.empty_audit import nothing_compared
from ..._run import paths
from ..._run.outdated_verdict import OUTDATED, put_aside_if_outdated
from ..._upgrade.verdicts import load_verdict
from ..run.context import Run
from ..run.outcome import PAGES, failed_figures
from ..run.targets import default_paper_files
from ..run.user_files import existing
from .inversion_notes import inversion_notes


def closing_message(run: Run) -> str:
    """What to say when all jobs have succeeded; '' after a training or an estimate."""
    if page := _page(run):
        return page
    if any(job.rule_name == "write_verdict" for job in run.plan.jobs()):
        return _audit_message(run)
    return _exhibits_message(run)


def failure_message(run: Run) -> str:
    """What to say when a job has failed: its page, or the files that could not be read, which cause many later errors."""
    if page := _page(run):
        return page
    from ..._report.clip_counts import unread_so_far

    return "\n".join(unread_so_far(Path(run.audit.root)))


def answer_after(run: Run, rule_name: str) -> str:
    """What to say when a job of a rule has finished and the run goes on; '' for most rules."""
    with contextlib.suppress(OSError, ValueError):  # such as a verdict that another machine does not see whole yet
        if rule_name == "write_verdict":
            return _early_verdict(run)
        if rule_name == "write_content" and run.invocation.targets != {"content"}:
            text = paths.CONTENT.below(run.audit.root, ending="txt").read_text(encoding="utf-8")
            answer = text.strip().partition("\n\n")[0]
            return f"\nThis is the answer on content. The audit goes on.\n{answer}\n"
    return ""


def answer_without_jobs(run: Run) -> str:
    """The stored answer, where Snakemake says only that there is nothing to be done."""
    invocation = run.invocation
    if invocation.executor == "dryrun":
        return ""
    if invocation.targets <= {"all"} and not invocation.omits_jobs:
        return "\n" + _repeated_answer(run).lstrip("\n")  # no blank line, so that the example's answer fits a screen
    if invocation.targets <= {"content", "literature", "duplicates"}:
        return _page(run)
    return "".join(f"\n{line}" for line in _exhibit_folders(run))


def _page(run: Run) -> str:
    """The page of a single target such as `preflight`, `gate` or `find`; '' for other targets."""
    root = run.audit.root
    targets = run.invocation.targets
    name = targets.pop() if len(targets) == 1 else ""
    page = Path(root, f"{name}.txt")
    is_stale = bool(run.plan.due_rules() - {name})  # a job that the page waits for has failed
    if name not in PAGES or is_stale or not page.exists():
        return ""
    ending = PAGES[name]
    lines = ["", page.read_text(encoding="utf-8"), f"The same as {ending.upper()}: {page.with_suffix(f'.{ending}')}"]
    if name == "content" and _is_verbose():
        lines[1:2] = json.loads(page.with_suffix(".json").read_text(encoding="utf-8")).get("details", lines[1:2])
    if name == "duplicates":  # these lists have the held-out files of a split, too
        lines.append(f"Files to keep: {paths.FILE_LIST.at(root, name='keep-all')} (keep.txt has only the videos and images)")
        lines.append(f"Files that can be deleted without loss: {paths.FILE_LIST.at(root, name='delete')}")
        if paths.SHORTENED_LISTS.below(root).is_dir():
            lines.append(f"Your lists without the dropped rows: {paths.SHORTENED_LISTS.at(root)}")
    if name in ("duplicates", "split"):
        lines.append(f"The page: {paths.DUPLICATES.at(root, ending='html')}")
    return "\n".join(lines)


def _exhibit_folders(run: Run) -> list[str]:
    """Lines that say where the targets `paper`, `tables` and `figures` have put their files."""
    root = relative(run.audit.root, run.invocation.start_folder)
    formats = {"tables": "CSV, Markdown and LaTeX", "figures": "PNG, SVG and PDF"}
    targets = run.invocation.targets
    lines = [f"The {name} are in {root}/{name}/, as {formats[name]}." for name in formats if name in targets]
    if targets & {"paper", "inversion"} or (lines and default_paper_files(run)):
        lines.append(f"The papers' tables and figures are in {paths.PAPER.at(root)}/.")
    if "inversion" in targets:
        lines += inversion_notes(run)
    return lines


def _exhibits_message(run: Run) -> str:
    """What to say after some tables or figures. A verdict that was not looked at may be out of date."""
    lines = _exhibit_folders(run)
    if "paper" in run.invocation.targets:  # no verdict tells of these files
        from ..._report.clip_counts import unread_so_far

        lines = [*unread_so_far(Path(run.audit.root)), *lines]
    older = existing(map(run.audit.path, (paths.VERDICT, paths.REPORT)))
    renewed = {job.rule_name for job in run.plan.jobs() if run.plan.has_run(job)}
    if older and any(rule.startswith("show_") for rule in renewed - {"show_paper"}):
        lines.append(f"{' and '.join(older)} may be older: {run.command('all')} makes the whole audit.")
    return "".join(f"\n{line}" for line in lines)


def _audit_message(run: Run) -> str:
    """The verdict of a whole audit, and where its results are."""
    audit = run.audit
    root = relative(audit.root, run.invocation.start_folder)
    verdict = _stored_verdict(audit)
    but = ", but for figures that could not be drawn" if failed_figures(run) else ""
    doubts = [*inversion_notes(run, descriptor_of(run.config))]
    why = nothing_compared(verdict, audit.prompted)
    if not _is_verbose():
        return "\n".join(["", *verdict["summary"], *doubts, *_next_steps(run, verdict)])
    left_out = [f"  left out {paths.TABLE.at(root, name='not_done')}  (models generated elsewhere: detection, inversion)"]
    lines = [
        "",
        f"The audit '{audit.run}' " + (f"has nothing to compare. {why}" if why else f"is complete{but}."),
        *([f"  paper    {paths.PAPER.at(root)}/      (the papers' tables and figures)"] if default_paper_files(run) else []),
        f"  tables   {paths.TABLES.at(root)}/     (CSV; the target `tables` adds Markdown and LaTeX)",
        f"  matches  {paths.TABLE.at(root, name='matches')}  (where each sample matches: files and seconds)",
        f"  figures  {paths.FIGURES.at(root)}/    (PNG, SVG, PDF)",
        f"  prompts  {root}/prompts/    (captions by how prone they are to trigger memorization: Parquet and a card)",
        f"  clips    {paths.CLIPS.at(root)}/      (MP4: training video left, sample right)",
        f"  verdict  {paths.VERDICT.at(root)}",
        *(left_out if audit.from_files else []),
        f"  report   {run.command()} --report {audit.root}/report.zip",
        "",
        *_verbose_lines(verdict),
        *doubts,
        *([f"\nOpen {paths.REPORT.at(root)}"] if paths.REPORT.below(audit.root).exists() else []),
    ]
    return "\n".join(lines)


def _is_verbose() -> bool:
    """Whether `vidmem` or `snakemake` was asked for all that it has to say."""
    return bool(os.environ.get(VERBOSE)) or "--verbose" in sys.argv


def _next_steps(run: Run, verdict: Verdict) -> list[str]:
    root = relative(run.audit.root, run.invocation.start_folder)
    if not any(job.rule_name == "write_report" for job in run.plan.jobs()):
        return [f"The verdict is in {paths.VERDICT.at(root)}"]
    lines = [f"The papers' tables and figures: {paths.PAPER.at(root)}/"] if default_paper_files(run) else []
    has_pairs = any(model["content"]["worst"] for model in verdict["models"].values())
    return [*lines, f"{'Look at the pairs' if has_pairs else 'Read more'}: {paths.REPORT.at(root)}"]


def outdated_message(run: Run) -> str:
    """Put aside a verdict that this run contradicts, and say so; '' if there is none."""
    root = Path(run.audit.root)
    if not put_aside_if_outdated(root):
        return ""
    return (
        f"The earlier audit's verdict and report say otherwise, so they are now {root}/{OUTDATED}*.\n"
        f"Renew them, and the other tables and figures: {run.command('all')}"
    )


def _stored_verdict(audit: Audit) -> Verdict:
    return load_verdict(paths.VERDICT.below(audit.root))


def _verbose_lines(verdict: Verdict) -> list[str]:
    """The summary with every note."""
    from ..._report.answer_words import ALL_KINDS
    from ..._report.summary import summary_of_audit

    return summary_of_audit(list(verdict["models"].values()), ALL_KINDS, verbose=True)


def _early_verdict(run: Run) -> str:
    """The verdict while inversions are still to be done, which take long; '' without them, or if nothing was compared."""
    left = run.plan.due_rules()
    if "invert_images" not in left:
        return ""
    verdict = _stored_verdict(run.audit)
    page = ", and the page comes after them" if "write_report" in left else ""
    lines = ["", f"The verdict is there. The inversions are still to be done{page}.", "", *verdict["summary"], ""]
    return "" if nothing_compared(verdict, run.audit.prompted) else "\n".join(lines)


def _repeated_answer(run: Run) -> str:
    """The answer of the finished audit, if it is of this configuration. A run without jobs has checked no result."""
    path = paths.VERDICT.below(run.audit.root)
    try:
        made_with = load_verdict(path)["provenance"]["config_sha256"]
    except OSError, ValueError, KeyError, TypeError:
        made_with = None
    if made_with == hash_text(json.dumps(audited_keys(run.config), sort_keys=True)):
        return _audit_message(run)
    why = "is of another configuration" if made_with else "cannot be read"
    return f"{path} {why}. Hint: add --forcerun write_verdict"
