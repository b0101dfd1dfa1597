"""How c2f3d33 stated the parameters of the jobs whose results still hold.

A finished job is known by its parameters. Later releases state the same job in other words: with a recipe in place of a digest
of its code, or with further keys. 653d54d stated them as today.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

Parameters = dict[str, Any]

CODE = {
    "cluster_corpus": "f270634743da",
    "compute_flow": "382c8dec8059",
    "convert_model": "7d2af0dfa034",
    "describe_frames": "382c8dec8059",
    "fit_detectors": "873524072677",
    "list_negatives": "f12c5a5b6996",
    "list_prompts": "3c1f5e6b9a11",
    "merge_index": "e858109fe880",
    "probe_model": "079b47ab93f6",
    "read_corpus": "7eb479fb8df1",
    "read_features": "1da16c63ea48",
    "read_generated": "1ed8d3d98e37",
}
"""Rule -> digest of its code at c2f3d33."""
CARRIED = {*CODE, "generate_clips", "invert_images", "list_shards", "mitigate_clips", "probe_guidance", "train_model"}
"""Rules whose results of c2f3d33 still hold."""
ADDED: dict[str, tuple] = {
    "max_damaged": (1.0, 0.25), "draws": (1,), "times": ("uniform",), "give_up_after": (0,), "give_up_below": (0.4,)
}  # fmt: skip
"""Keys that c2f3d33 did not have -> values with which its results are kept. It left out no damaged clip; the default does."""


def _detectors(stated: Parameters) -> Parameters:
    call = stated.pop("call")
    return stated | {"negative_prompt": call["negative_prompt"] or None}


def _inversion(stated: Parameters) -> Parameters:
    inversion = dict(stated["inversion"])
    return stated | {"preset": inversion.pop("descriptor"), "inversion": inversion}


OTHERWISE: dict[str, Callable[[Parameters], Parameters]] = {
    "fit_detectors": _detectors,
    "invert_images": lambda stated: _inversion(stated) | {"recipe": 5},
    "probe_model": _inversion,
    "probe_guidance": lambda stated: stated | {"recipe": 3},
}
"""Rule -> its parameters of today in the words of c2f3d33, where more than the code differs."""


def earlier_parameters(rule: str, stated: Mapping[str, Any]) -> Parameters | None:
    """Parameters of a job as c2f3d33 stated them; None if it had no such job, or if its result does not hold.

    Args:
        rule: name of the rule.
        stated: parameters of today by name.

    >>> earlier_parameters("list_prompts", {"unconditional": 0, "code": 2})
    {'unconditional': 0, 'code': '3c1f5e6b9a11'}
    """
    if rule not in CARRIED:
        return None
    told = OTHERWISE.get(rule, dict)(without_added(dict(stated)))
    return told | {"code": CODE[rule]} if rule in CODE else told


VALID_RECIPES: dict[str, tuple[int | str, ...]] = {
    "fit_detectors": (4, 3, 2), "invert_images": (6, 5), "probe_model": (3, 2, "c86612c92424")
}  # fmt: skip
"""Rule -> its recipe of today, and then the recipes of later releases than c2f3d33 whose results still hold.

A file of detectors keeps its default and its numbers, even if it lacks `joint` or takes the mean over frames throughout.
Fitting it again would also repeat the mitigations. An earlier probe of a model only lacks Wen's magnitude, the rates of
ordinary samples, or the check of the sampler. An earlier inversion keeps the paper's test, and the run says so.
"""


def with_valid_recipes(rule: str, stated: Mapping[str, Any]) -> list[Parameters]:
    """Parameters of a job with each former recipe of VALID_RECIPES.

    >>> [with_valid_recipes("fit_detectors", {"code": code}) for code in (4, "4+plugin", 5)]
    [[{'code': 3}, {'code': 2}], [{'code': '3+plugin'}, {'code': '2+plugin'}], []]
    """
    if rule not in VALID_RECIPES:
        return []
    today, *valid = VALID_RECIPES[rule]
    key = "code" if "code" in stated else "recipe"
    recipe, _, plugins = str(stated[key]).partition("+")
    if recipe != str(today):
        return []
    return [{**stated, key: f"{former}+{plugins}" if plugins else former} for former in valid]


def checkpoint_recipe(recipe: int | str) -> int | str:
    """The recipe of invert_images that a checkpoint states: the first of those whose results still hold."""
    valid = VALID_RECIPES["invert_images"]
    return valid[-1] if recipe == valid[0] else recipe


def without_own_test(plan: Parameters) -> Parameters:
    """The fields of a plan without `verify` and `keep_clipping` if these are off. Up to 0.7.0 it had neither."""
    rule = {key: value for key, value in plan["acceptance"].items() if key != "verify" or value}
    return {key: value for key, value in plan.items() if key != "keep_clipping" or value} | {"acceptance": rule}


def without_added(value: Any) -> Any:
    """A value as c2f3d33 stated it: without the keys of ADDED that change nothing, at every depth."""
    if not isinstance(value, dict):
        return value
    return {key: without_added(inner) for key, inner in value.items() if key not in ADDED or inner not in ADDED[key]}
