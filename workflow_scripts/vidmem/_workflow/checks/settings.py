"""Settings that the schema cannot check, because they depend on FAISS, on the user's files, or on the targets."""

from __future__ import annotations

import importlib.util
import os

from ..._base.where import ConfigKey
from ..._config.dimension import TYPICAL_DIMENSION
from ..._config.other_scale import require_scale
from ..._config.schema import Config
from ..._config.sharding import MINIATURE
from ...errors import VidmemError
from ..run.configuration import tell
from ..run.context import Run
from ..run.rule_groups import FOOTAGE_READING
from ..run.targets import deduplicated_corpus
from ..snakemake_internals.directives import BAD_CONFIGURATION, refusal, refusing
from .models import show_loading

NEEDING_SCALE = {
    "search_duplicates": "the search for duplicates",
    "show_literature": "vidmem literature",
    "collection": "vidmem collection",
    "hidden": "vidmem hidden",
}
"""Rules that cannot do without SSCD's scale -> what the user has asked for."""


def check_index(search: Config) -> None:
    """Stop if FAISS does not know the configured index or its parameters. Without FAISS here, a job finds out."""
    if (search["index"], search["parameters"]) == ("Flat", "") or not importlib.util.find_spec("faiss"):
        return
    from ..._audit.search.faiss_index import check_factory

    with refusing(BAD_CONFIGURATION):
        check_factory(TYPICAL_DIMENSION, search["index"], search["parameters"])


def check_name_pattern(config: Config) -> None:
    """Stop if the pattern for the names of samples is malformed, or matches none."""
    if "sample_names" in config:
        from ..._inputs.setup.training_steps import check_sample_names

        with refusing(BAD_CONFIGURATION):
            check_sample_names(config)


def show_inventory(run: Run) -> None:
    """Say what was understood of the user's folders and prompts, if a job is to read them or a preflight is asked for."""
    due = run.plan.due_rules()
    reads_names = "sample_names" in run.config and "write_verdict" in due
    if reads_names or due & {*FOOTAGE_READING, "list_prompts", "preflight"}:
        from ..._inputs.setup.inventory import inventory

        tell(inventory(run.config))


def show_reading(run: Run) -> None:
    """Say before the plan of a user's dry run how the inputs would be read. Those of `vidmem estimate` set MINIATURE."""
    if run.invocation.executor == "dryrun" and MINIATURE not in os.environ:
        from ..._inputs.setup.inventory import inventory

        check_name_pattern(run.config)
        tell(inventory(run.config, in_full=True))
        show_loading(run)


def check_targets(run: Run) -> None:
    """Stop a run whose targets do not fit the configuration, or whose split has no folder."""
    from ..._inputs.listing.fraction import is_partial

    due = run.plan.due_rules()
    corpus = deduplicated_corpus(run.config)
    with refusing(BAD_CONFIGURATION):
        for rule in sorted(due & NEEDING_SCALE.keys()):
            require_scale(run.config, NEEDING_SCALE[rule])
        if "search_duplicates" in due and not run.audit.audited:
            raise VidmemError("the corpus to search", "none", ConfigKey("duplicates"), f"duplicates: {corpus}")
        if "search_duplicates" in due and not run.audit.whole:
            hint = "vidmem duplicates FOLDER needs no configuration"
            raise VidmemError("coverage: whole", "windows", ConfigKey("coverage"), hint)
        if due & {"write_duplicates", "split"} and any(map(is_partial, run.config["corpora"][corpus]["sources"])):
            hint = "remove it: the lists of files to keep would lack all that lies outside the part"
            where = ConfigKey("fraction or repeated_captions")
            raise VidmemError("a whole corpus to clean or split", "a part of one", where, hint)
        of_models = {"write_verdict", "write_content", "write_thresholds", "show_literature", "show_paper"}
        if not run.audit.models and due & of_models:
            targets = "inversion" if run.config["inversions"] else "duplicates or split"
            raise VidmemError("a model to audit", "none", ConfigKey("models"), f"without one, ask for {targets}")
        if "split" in due:
            from ..._tools.split.files import split_folder

            split_folder(run.config)


def check_sources(run: Run) -> None:
    """Name the training sources that jobs will go by, and stop the run if the setting finds none."""
    due = run.plan.due()
    corpora = {job.wildcards.corpus for job in due if job.rule_name == "find_sources"}
    corpora |= {deduplicated_corpus(run.config) for job in due if job.rule_name == "split"}
    for corpus in sorted(corpora):
        from ..._inputs.setup.training_sources import source_lines

        try:
            tell(source_lines(run.config, corpus))
        except VidmemError as error:
            # Without the setting, a list may be gone after it was read: the job needs only the stored names.
            if "training_sources" in run.config:
                raise refusal(BAD_CONFIGURATION, error) from None
