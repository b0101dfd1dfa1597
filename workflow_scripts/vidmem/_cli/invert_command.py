"""The command `vidmem invert`, which runs in this process, as `vidmem compare` does."""

from __future__ import annotations

import argparse
import json
import sys
import tempfile
import warnings
from dataclasses import asdict
from pathlib import Path
from typing import TYPE_CHECKING

from .._base.json_objects import read_object
from .._base.machine.installed import require
from .._inputs.setup.folder_options import COUNT, OF_MODEL, PROMPTING, READING, SETTINGS
from .._invmm.call.options import Options
from .._models.named_function import split_name
from .._run import paths
from .._run.door import RunFolder
from ..errors import VidmemError

if TYPE_CHECKING:
    from .._invmm.call.call import Prepared

OWN_HELP = {
    "steps": "denoising steps of a sample; default: the pipeline's, up to 20",
    "frames": "frames that are read of each video; default: the pipeline's, or fewer if most videos are shorter",
    "fps": "frame rate at which videos are read; default: the model's, or 8 if it states none",
    "guidance": "guidance scale. An item is replicated at this scale, or without guidance; default: the pipeline's",
    "dtype": "number format; default: bfloat16 where float32 is too large or too slow, and is not needed",
}
"""Options of OF_MODEL whose default is another one in an inversion."""
KEPT = (
    *(key for key in OF_MODEL if key not in ("adapter", *PROMPTING)),
    *("held_out", "levels", "max_steps", "mode", "preset", "plan", "seed", "descriptor"),
)
"""Options that keep their stored value if a repeated command leaves them out. The adapters are a part of the model."""


def add_invert_options(parser: argparse.ArgumentParser) -> None:
    """Give a parser the arguments of `vidmem invert`."""
    parser.add_argument("items", metavar="ITEMS", help="a video, an image, or a folder or list of them, with their captions")
    parser.add_argument("--model", required=True, metavar="FOLDER_OR_REPO", help="a diffusers pipeline, or FILE.py:FUNCTION")
    parser.add_argument("--held-out", metavar="FOLDER", help="items of the same kind that the model never saw: the baseline")
    parser.add_argument("--levels", **READING["levels"])
    parser.add_argument("-n", "--estimate", "--dry-run", action="store_true", help="only estimate time and memory")
    parser.add_argument("--name", help="results go to results/NAME; default: the names of the model and the items")
    parser.add_argument("--json", action="store_true", help="print the result as JSON, and all else to stderr")
    model = parser.add_argument_group("the model", "Give the size, length and rate at which it was trained.")
    for key, how in OF_MODEL.items():
        if key not in PROMPTING:
            names = ["--fps", "--frame-rate"] if key == "fps" else [f"--{key}"]
            model.add_argument(*names, **how).help = OWN_HELP.get(key, how["help"])
    search = parser.add_argument_group("the inversion")
    search.add_argument(
        "--max-steps", type=COUNT, metavar="N", help="optimization steps after which an item is given up; default: 200"
    )
    search.add_argument(
        "--mode",
        choices=["caption", "empty", "prompt", "embedding"],
        help="what the model is conditioned on; default: caption, with the empty prompt for an item that has none",
    )
    search.add_argument(
        "--preset", metavar="NAME", help="the hyperparameters: general, or those of the paper, such as ddpm; default: general"
    )
    search.add_argument(
        "--plan",
        **SETTINGS,
        help="change one hyperparameter, such as batch=8 or samples=4. The keys are those of `inversions.<name>.plan`",
    )
    search.add_argument("--seed", type=int, metavar="N", help="seed of the optimization; default: 0")
    search.add_argument(
        "--weights", metavar="FILE", help="SSCD's weights in place of a download, such as Meta's sscd_disc_mixup.torchscript.pt"
    )
    search.add_argument(
        "--descriptor", metavar="PRESET", help="what compares samples with items, such as sscd-160 or resnet-288"
    )


def run_invert_command(given: argparse.Namespace) -> int:
    """Invert the items, or estimate what that takes. Returns the exit status.

    Raises:
        VidmemError: see vidmem.invert.
    """
    require("vidmem invert")
    from .._inputs.setup.folder_audit import name_of
    from .._invmm.call.labels import label_of

    label = label_of(given.model, given.adapter or ())
    name = name_of(given.name or f"invmm-{label}-{Path(given.items).resolve().stem}")
    with RunFolder(paths.RESULTS / name, filter(None, (given.items, given.held_out))) as folder:
        if not given.estimate:
            folder.lock()
        given = _with_stored_options(given, label, paths.INVERT_OPTIONS.below(folder.root))
        try:
            return _invert(given, label, folder)
        except VidmemError:
            folder.undo_settings()
            raise


def _with_stored_options(given: argparse.Namespace, label: str, file: Path) -> argparse.Namespace:
    """The options, with the stored value of each that is left out. Those of another model would not fit."""
    from .._inputs.setup.kept_options import name_kept

    stored = read_object(file)
    keys = KEPT if stored.get("model") == label else ()
    kept = {key: stored[key] for key in keys if key in stored and getattr(given, key) is None}
    name_kept({(key,): value for key, value in kept.items()}, file)
    return argparse.Namespace(**vars(given) | kept)


def _invert(given: argparse.Namespace, label: str, folder: RunFolder) -> int:
    if given.device != "cpu" and not given.estimate and not split_name(given.model):  # a function may use several GPUs
        claim_gpu()
    from .._base.machine.faults import naming_machine_faults
    from .._invmm.call.call import prepare, run, with_stored_dtype
    from .._invmm.call.result import save_result

    _quiet_libraries()
    with tempfile.TemporaryDirectory(prefix="vidmem-", ignore_cleanup_errors=True) as scratch, naming_machine_faults():
        prepared = prepare(given.items, given.model, given.held_out, _options_of(given), Path(scratch))
        if given.estimate:
            return _print_estimate(with_stored_dtype(prepared, folder.root), given)
        stated = {"model": label} | {key: value for key in KEPT if (value := getattr(given, key)) is not None}
        folder.save_settings({paths.INVERT_OPTIONS.below(folder.root): json.dumps(stated, indent=2, default=str) + "\n"})
        try:
            result = save_result(run(prepared, folder.root), folder.root)
        except KeyboardInterrupt:
            print(f"\nStopped. What was finished is kept in {folder.root}. Go on with the same command.", file=sys.stderr)
            raise
    print(result, file=sys.stderr if given.json else sys.stdout)
    if given.json:
        print(json.dumps(result.record(), indent=2))
    return 0


def _options_of(given: argparse.Namespace) -> Options:
    alike = ("size", "frames", "guidance", "steps", "sampler", "mode", "preset", "dtype", "descriptor", "weights")
    return Options(
        adapters=given.adapter or (),
        fps=given.fps,
        arguments=dict(given.argument or ()),
        plan=dict(given.plan or ()),
        max_steps=given.max_steps,
        offload=given.offload,
        levels=given.levels,
        seed=given.seed or 0,
        device=given.device or "auto",
        **{name: getattr(given, name) for name in alike},
    )


def claim_gpu() -> None:
    """Take a GPU that no job and no other inversion has, and hide the others before torch sees them."""
    from .._base.machine.devices import claim_device, hide_unusable_or_full
    from .._base.machine.gpu_driver import visible_gpus

    if visible_gpus() and (fault := hide_unusable_or_full()):
        print(f"A GPU is left out, because {fault}", file=sys.stderr)
    if not visible_gpus():
        return
    try:
        claim_device("auto", 1, wait_s=0)
    except VidmemError:
        print("Waiting for a GPU: other runs of vidmem hold them all.", file=sys.stderr)
        claim_device("auto", 1)


def _quiet_libraries() -> None:
    """Pipelines warn at every call, and an inversion makes hundreds."""
    from diffusers.utils import logging as of_diffusers
    from transformers.utils import logging as of_transformers

    warnings.filterwarnings("ignore", category=FutureWarning, module="diffusers")
    for library in (of_diffusers, of_transformers):
        library.set_verbosity_error()
        library.disable_progress_bar()


def _print_estimate(prepared: Prepared, given: argparse.Namespace) -> int:
    """Without a GPU here, the estimate for one is added: people plan on a laptop, and run elsewhere."""
    from .._api.in_process import has_gpu

    if prepared.options.device != "auto":
        devices = [prepared.options.device]
    else:
        devices = ["cuda"] if prepared.options.offloads or has_gpu("auto") else ["cpu", "cuda"]
    costs = [cost for device in devices if (cost := prepared.cost(device))]
    items = len(prepared.settings.usable)
    if given.json:
        print(json.dumps({"items": items, "estimates": [asdict(cost) | {"fits": cost.fits} for cost in costs]}, indent=2))
        return 0
    unknown = [] if costs else ["The files of this model do not tell its cost."]
    print(*prepared.lines(costs), *unknown, sep="\n")
    return 0
