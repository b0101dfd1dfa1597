"""Whether the footage, the lists and the downloads that the due jobs read are there, and can be used."""

from __future__ import annotations

import json
from pathlib import Path

from ..._base.where import ConfigKey
from ..._config.audit import MODEL_RULES, Audit
from ..._config.schema import Config
from ..._inputs.video.resizing import loss_of_resizing
from ..._models.saved_files import hub_cache, lost_files
from ..._run import paths
from ...errors import VidmemError, fetch_command
from ..run.context import Run
from ..run.rule_groups import READING, SAMPLE_READING
from ..run.user_files import digest_corpus, existing
from ..snakemake_internals.plan import Job
from .unmet import Errors, errors_of

_LISTING = {"list_prompts", "list_negatives", "show_labels", "curate_prompts"}
"""Rules that read lists of the user."""
_NAMING = {"list_prompts", "show_labels", *SAMPLE_READING}
"""Rules that fail if a list names a training item that the corpus lacks."""
_COUNTING = {"mitigate_clips", "invert_images", "probe_model", "calibrate", "calibrate_videos", "train_index", "fit_background"}
"""Further rules that fail if the corpus lists too little."""
_SHOWING = {
    "describe_regions",
    "sharpen_regions",
    "save_clips",
    "show_inversion",
    "show_matches",
    "show_memorization",
    "show_regions",
    "write_report",
}
"""Rules that read footage again if a corpus keeps no frames."""


def lost_downloads(run: Run) -> Errors:
    """An error for each record whose files are gone: Snakemake sees the record only, so it would not fetch them again."""
    due = run.plan.due()
    records = {path for job in due for path in _records_of(run.audit, job)} - {path for job in due for path in job.output}
    errors = {}
    for path in existing(records):
        if lost := lost_files(json.loads(Path(path).read_text(encoding="utf-8")), hub_cache()):
            got = f"{len(lost)} gone, such as {lost[0]}"
            errors[path] = VidmemError(
                "the files of a record of the fetch stage", got, path, fetch_command(run.command(), path)
            )
    return errors


def _records_of(audit: Audit, job: Job) -> list[str]:
    """Paths of the records of the fetch stage whose files a job reads. Most jobs only cite them."""
    if job.rule_name in _SHOWING:
        return [record for name in audit.read if name in audit.streamed for record in audit.fetched_sources(name)]
    folders = tuple(f"{audit.path(folder)}/" for folder in (paths.MODEL_RECORDS, paths.CORPUS_RECORDS))
    return [str(path) for path in job.input if path.startswith(folders)] if job.rule_name in (*MODEL_RULES, *READING) else []


def missing_files(audit: Audit, job: Job) -> Errors:
    """An error for each file of the user that a job reads and that does not exist."""
    files = audit.user_files(job.rule_name, dict(job.wildcards.items()))
    missing = [path for path in files if not Path(path).exists()]
    return {path: VidmemError("a file that the configuration names", "nothing there", path) for path in missing}


def missing_sources(audit: Audit, job: Job) -> Errors:
    """An error for each source of a corpus that a job reads and that does not exist."""
    if job.rule_name == "part":
        return {path: error for corpus in audit.read for path, error in _missing_sources_of(audit, corpus, {}).items()}
    model = audit.config["models"][job.wildcards.model] if job.rule_name in ("generate_clips", "probe_guidance") else {}
    if job.rule_name not in READING and not model.get("first_frame"):
        return {}
    return _missing_sources_of(audit, model.get("corpus") or job.wildcards.corpus, model)


def _missing_sources_of(audit: Audit, corpus: str, model: Config) -> Errors:
    """The same for one corpus. `model` is the one that takes its first frames from there, or {}."""
    errors = {}
    keys = audit.config["corpora"][corpus]
    for source in keys["sources"]:
        if model and corpus not in audit.streamed and not loss_of_resizing(keys["size"], source["fit"], model["size"]):
            continue  # the stored frames serve as first frames
        if not source["repository"] and not Path(source["path"]).exists():
            where = f"{source['path']} (source {source['name']} of corpus {corpus})"
            errors[source["path"]] = VidmemError("a list or a folder", "nothing there", where)
    return errors


def missing_subject(run: Run) -> Errors:
    """An error if a question is asked without the file or the folder that it is about."""
    asked = run.plan.due_rules()
    if "hidden" in asked and not run.audit.mitigations:
        hint = "docs/how-to/guard.md has an example"
        return {"mitigations": VidmemError("a mitigation to look behind", "none", ConfigKey("mitigations"), hint)}
    return {
        key: VidmemError(what, "none", ConfigKey(key), f"--config {key}=PATH -- {target}")
        for target, key, what in (("find", "clip", "the file to look up"), ("collection", "collection", "a folder of clips"))
        if target in asked and not run.config[key]
    }


def empty_collection(run: Run) -> Errors:
    """An error for a collection in which nothing might be a clip."""
    if "collection" not in run.plan.due_rules():
        return {}
    from ..._inputs.listing.own_clips import listed_clips

    errors = {}
    for path in existing(run.audit.collections):
        try:
            listed_clips(Path(path))
        except VidmemError as error:
            errors[path] = error
    return errors


def unreadable_lists(run: Run) -> Errors:
    """An error for each list of the user that a job reads and that is not as it must be."""
    rules = run.plan.due_rules()
    if not rules & {*_LISTING, *SAMPLE_READING}:
        return {}
    from ..preflight.data_needs import list_needs, made_needs

    needs = list_needs(run.config) if rules & _LISTING else []
    needs += made_needs(run.config) if rules & set(SAMPLE_READING) else []
    return errors_of((need for need in needs if not need.is_absent), "a list that can be read")  # see missing_files


def wrong_corpora(run: Run, errors: Errors) -> Errors:
    """An error for each corpus that a job reads and whose lists hold mistakes; none for sources that have an error already."""
    from ..._inputs.listing.hub_datasets import NotFetched

    read = {job.wildcards.corpus for job in run.plan.due() if job.rule_name in READING}
    known = {name for name in read if errors.keys() & {source["path"] for source in run.config["corpora"][name]["sources"]}}
    found = {name: digest_corpus(run, name)[1] for name in sorted(read - known)}
    return {f"corpus {name}": error for name, error in found.items() if error and not isinstance(error, NotFetched)}


def too_little(run: Run) -> Errors:
    """An error for each stage that the corpora give too few clips, and for targets that they do not list."""
    rules = run.plan.due_rules()
    if not rules & (_NAMING | _COUNTING):
        return {}
    from ..preflight.amount_needs import amount_needs

    return errors_of(amount_needs(run.config, bool(rules & _NAMING)), "enough clips, and targets that are listed")
