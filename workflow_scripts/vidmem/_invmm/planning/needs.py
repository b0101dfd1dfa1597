"""Settings of inversions that their jobs would refuse, told from the configuration, the pipeline's call and its saved files."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path

from ..._base.json_objects import read_object
from ..._base.needs import Mismatch, Need
from ..._config.schema import Config
from ..._models.saved_configs import saved_scheduler
from ..._models.saved_files import find_model
from ..._models.saved_index import index_file, listed_components
from ..._models.schedulers import DIFFUSION, FLOW, noising_of
from ..._models.signatures import FRAMES, call_of, settings_of, starts_from_image


def inversion_needs(inversions: Mapping[str, Config], cache: Path) -> list[Need]:
    """Needs of inversions whose settings do not fit together, or not the model. Valid settings have no row."""
    rows = []
    for name, inversion in inversions.items():
        for key, found, remedy in unfit_settings(inversion, find_model(inversion["path"], inversion["revision"], cache)):
            rows.append(Need("Models", f"inversions.{name}.{key}", "missing", found, remedy))
    return rows


def unfit_settings(inversion: Config, folder: Path | None) -> Iterator[tuple[str, str, str]]:
    """Key, finding and remedy of every setting of an inversion that does not fit.

    Args:
        folder: folder of its saved model, if it is here.
    """
    from ..method.plans import OWN_SAMPLER, configured_plan

    plan = configured_plan(inversion)
    call, pipeline = call_of(inversion["pipeline"]), inversion["pipeline"]
    prompted = call is not None and "prompt" in call
    if call is not None and prompted == (plan.mode == "none"):
        takes = "takes a prompt" if prompted else "takes no prompt"
        remedy = "empty, caption, prompt or embedding" if prompted else "mode: none"
        yield "mode", Mismatch(f"a model for mode {plan.mode}", f"{pipeline} {takes}"), remedy
    if call is not None and not (prompted or inversion.get("first_frame")) and set(plan.acceptance.scales) != {1.0}:
        yield "plan.scales", f"{list(plan.acceptance.scales)} of a model without a prompt", "leave it out, or mode: none"
    if call is not None and inversion["frames"] > 1 and not any(name in call for name in FRAMES):
        yield "frames", f"1 expected of {pipeline}, which makes images, {inversion['frames']}", "frames: 1"
    is_own = plan.sampler == OWN_SAMPLER
    if is_own and plan.mode in ("prompt", "embedding"):
        yield (
            "plan.sampler",
            f"a scheduler class expected in mode {plan.mode}, {plan.sampler}",
            "name one as the sampler, or take mode caption",
        )
    if starts_from_image(pipeline) and not inversion.get("first_frame"):
        yield "first_frame", "the model starts from an image", "first_frame: target"
    if inversion.get("first_frame") and not is_own:
        yield "plan.sampler", f"{OWN_SAMPLER} expected of a model that is given a frame, {plan.sampler}", "preset: general"
    period = plan.weights.check_every
    if plan.steps % period:
        yield (
            "plan.steps",
            Mismatch(f"a multiple of check_every = {period}", str(plan.steps)),
            f"such as {-(-plan.steps // period) * period}",
        )
    if plan.give_up_after >= plan.steps:
        yield "plan.give_up_after", Mismatch(f"less than steps = {plan.steps}", str(plan.give_up_after)), "0 never gives up"
    if folder:
        yield from _other_sampler(folder, plan.sampler)


def _other_sampler(folder: Path, sampler: str) -> Iterator[tuple[str, str, str]]:
    """Finding for a sampler of flow matching on a diffusion model, or the other way round."""
    saved, other = saved_scheduler(folder), settings_of(sampler)
    listed = listed_components(read_object(index_file(folder))).get("scheduler")
    name = listed.kind if listed else ""
    if not name or other is None:  # the pipeline's own sampler, or the row of the model says which file is damaged
        return
    is_flow = noising_of(name, saved) == FLOW
    if is_flow != (noising_of(sampler, {key: saved.get(key, usual) for key, usual in other.items()}) == FLOW):
        kind, remedy = (FLOW, "FlowMatchEulerDiscreteScheduler") if is_flow else (DIFFUSION, "DDIMScheduler")
        yield "plan.sampler", Mismatch(f"a sampler of {kind}", f"as the model's {name}, {sampler}"), f"{remedy}, or pipeline"
