"""Commands and profiles may name a rule as an earlier release did, such as `plot_scores` for `show_memorization`."""

from __future__ import annotations

from typing import Any

from ...._compat.commands import present_names, present_settings
from ..patching import patch


@patch(uses={"snakemake.workflow:Workflow": ["scheduling_settings"]}, without="Ask for rules by their present names.")
def rename_targets(workflow: Any) -> None:
    """Give the rules among the targets, and after options such as --forcerun, their present names."""
    settings = workflow.dag_settings
    for option in ("targets", "forcerun", "until", "omit_from"):
        setattr(settings, option, present_names(getattr(settings, option)))
    if scheduling := workflow.scheduling_settings:  # --unlock and the like have none
        scheduling.prioritytargets = present_names(scheduling.prioritytargets)


@patch(uses={"snakemake.resources:Resource": ["raw"]}, without="Set threads and resources by the present names of the rules.")
def rename_rule_settings(workflow: Any) -> None:
    """Let threads, resources and groups that are set for an earlier name hold.

    Apply it before the first rule is read.
    """
    settings = workflow.resource_settings
    settings.overwrite_threads = present_settings(settings.overwrite_threads, _larger)
    settings.overwrite_resources = present_settings(settings.overwrite_resources, _larger_of_each)
    if former := settings.overwrite_resources.get("calibrate_videos"):  # it searched the controls, on a partition with GPUs
        site = {name: former[name] for name in former.keys() - {"mem_mb", "runtime"}}
        for rule in ("search_controls", "choose_pairs"):
            settings.overwrite_resources.setdefault(rule, type(former)(site))
    if groups := workflow.group_settings:
        groups.overwrite_groups = present_settings(groups.overwrite_groups, lambda one, other: other)


def _larger(one: Any, other: Any) -> Any:
    """The larger of two resources; the later one if they are no numbers, such as an expression."""
    are_numbers = isinstance(one.raw, int) and isinstance(other.raw, int)
    return one if are_numbers and one.raw >= other.raw else other


def _larger_of_each(one: Any, other: Any) -> Any:
    """The resources of two rules, of each the larger."""
    shared = {name: _larger(one[name], other[name]) for name in one.keys() & other.keys()}
    return type(one)({**one, **other, **shared})
