"""What earlier releases could be asked for on the command line: rules by other names."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import TypeVar

Setting = TypeVar("Setting")

SHOWN = {
    "calibration": ("tabulate_calibration", "plot_calibration"),
    "corpus": ("tabulate_corpus",),
    "detection": ("tabulate_detection", "plot_detection", "tabulate_omissions"),
    "inversion": ("tabulate_inversion", "plot_inversion"),
    "labels": ("validate_labels",),
    "matches": ("plot_galleries", "plot_motion_panel", "plot_regions"),
    "memorization": ("tabulate_memorization", "plot_scores"),
    "mitigation": ("tabulate_mitigation",),
    "prompts": ("tabulate_prompts",),
    "regions": ("tabulate_regions",),
    "validation": ("tabulate_validation",),
}
"""Subject of exhibits -> the rules that made its files."""
RULES = {former: f"show_{subject}" for subject, rules in SHOWN.items() for former in rules}
"""Earlier name of a rule -> rule that makes its files now."""


def present_names(asked: Iterable[str]) -> set[str]:
    """Rules and files, the rules by their present names.

    >>> sorted(present_names(["all", "tabulate_omissions"]))
    ['all', 'show_detection']
    """
    return {RULES.get(name, name) for name in asked}


def present_settings(asked: Mapping[str, Setting], join: Callable[[Setting, Setting], Setting]) -> dict[str, Setting]:
    """What a user sets for rules, such as their threads, by the present names of the rules.

    Args:
        join: makes one setting of those of two rules that are one today.

    >>> present_settings({"plot_scores": 2, "tabulate_memorization": 4, "find": 1}, max)
    {'show_memorization': 4, 'find': 1}
    """
    found: dict[str, Setting] = {}
    for former, setting in asked.items():
        name = RULES.get(former, former)
        found[name] = join(found[name], setting) if name in found else setting
    return found
