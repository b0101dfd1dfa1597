"""A costly stage gives the output that was recorded for its recipe.

Stored results stay valid as long as the recipe of their stage stays (RECIPES). A change of the code that alters the output
must therefore change the recipe. A refactoring needs nothing. The inputs are tiny: a change that only affects other settings,
models or file formats passes here, and still needs a new recipe. So does a change of SSCD or ResNet-50: their integer kernels
differ between CPUs, so a network of floats stands for them.
"""

from pathlib import Path
from typing import NamedTuple

import pytest
import yaml

from fingerprints import distance, file_fingerprints
from recipe_runs import run_whole, run_windows
from vidmem._config.audit import RECIPES

RECORD = "pytest -n 0 tests/workflow/test_recipes.py --record-recipes"

# Tolerances, relative to the root mean square of an array or a column.
COPIED = 1e-4
"""For numbers that are copied or counted. They are recorded with six digits."""
COMPUTED = 5e-3
"""For floats that CPUs add in different orders. Rounding them to float16 or to grey levels enlarges the difference."""
DECODED = 2e-2
"""For lossy video, whose conversion to RGB differs by about a grey level between CPUs and versions of FFmpeg."""
INVERTED = 1e-2
"""For inversion, whose best similarity moved by 0.1 % when torch ran without AVX-512."""
FLOW = 6e-2
"""For optical flow and what is made of it. It moved by 2 % when OpenCV ran without IPP and AVX2."""


class Stage(NamedTuple):
    """The fixture that runs a stage, the tolerance of its numbers, and patterns of its files in the folder of the run."""

    run: str
    tolerance: float
    files: list[str]


STAGES = {
    "read_corpus": Stage("audit", DECODED, ["work/data/corpus-tiny/0.frames.npy", "work/data/corpus-tiny/0.clips.parquet"]),
    "list_shards": Stage(
        "audit", COPIED, ["work/data/corpus-tiny/shards-content.json", "work/data/corpus-tiny/shards-motion.json"]
    ),
    "list_prompts": Stage("audit", COPIED, ["work/prompts/tiny-text.parquet", "work/prompts/tiny-unconditional.parquet"]),
    "list_negatives": Stage("audit", COPIED, ["work/prompts/tiny-text.negatives.parquet"]),
    "cluster_corpus": Stage("audit", COPIED, ["work/prompts/signals-tiny.parquet"]),
    "generate_clips": Stage(
        "audit", COMPUTED, [f"work/data/generated-*/0.{kind}.*" for kind in ("frames", "clips", "guidance")]
    ),
    "probe_guidance": Stage("audit", COMPUTED, ["work/data/generated-tiny-text/0.probe.parquet"]),
    "fit_detectors": Stage("audit", COMPUTED, ["detection/tiny-text.*"]),
    "mitigate_clips": Stage(
        "audit", COMPUTED, [f"work/data/mitigated-less/0.{kind}.*" for kind in ("frames", "clips", "guidance", "adjusted")]
    ),
    "read_generated": Stage("windows", COMPUTED, ["work/data/generated-supplied/0.*"]),
    "read_features": Stage("windows", FLOW, ["work/data/corpus-streamed/0.*"]),
    "describe_frames": Stage("windows", COMPUTED, ["work/data/corpus-tiny/0.descriptors.*"]),
    "compute_flow": Stage("windows", FLOW, ["work/data/corpus-tiny/0.flows.*", "work/data/corpus-tiny/0.pooled.npy"]),
    "fit_background": Stage("windows", FLOW, ["work/background/tiny.parquet"]),
    "train_index": Stage("windows", FLOW, ["work/index/tiny/*.trained"]),
    "fill_index": Stage("windows", FLOW, ["work/index/tiny/*.part"]),
    "merge_index": Stage("windows", FLOW, ["work/index/tiny/*.faiss", "work/index/tiny/*.json"]),
    "convert_model": Stage("windows", COPIED, ["converted/*/unet/*.safetensors"]),
    "invert_images": Stage("windows", INVERTED, ["work/inversion/stills/0.*"]),
    "probe_model": Stage(
        "windows", COMPUTED, ["work/inversion/stills/membership.parquet", "work/inversion/stills/chance.parquet"]
    ),
    "train_autoencoder": Stage("windows", COMPUTED, ["work/train/autoencoder/*"]),
    "train_model": Stage("windows", COMPUTED, ["trained/*/unet/*.safetensors"]),
    "read_videos": Stage("whole", COMPUTED, ["work/data/corpus-tiny/0.clips.parquet", "work/data/corpus-tiny/0.descriptors.*"]),
    "read_samples": Stage(
        "whole", COMPUTED, ["work/data/generated-*/0.clips.parquet", "work/data/generated-*/0.descriptors.*"]
    ),
    "link_clips": Stage(
        "whole", COMPUTED, ["work/curation/tiny/sample.npy", "work/curation/tiny/pooled/*", "work/curation/tiny/links/*"]
    ),
    "compare_captions": Stage(
        "whole", COPIED, ["work/curation/tiny/*.parquet", "work/curation/tiny/captions/*", "work/prompts/signals-*"]
    ),
    "flow_videos": Stage("whole", FLOW, ["work/data/*/0.flows.*"]),
}


@pytest.fixture(scope="module")
def audit(smoke) -> Path:
    return smoke[0] / "results/smoke"


@pytest.fixture(scope="module")
def windows(project) -> Path:
    return run_windows(project())


@pytest.fixture(scope="module")
def whole(project) -> Path:
    return run_whole(project())


def outputs_of(stage: Stage, results: Path) -> dict[str, dict]:
    """Fingerprints of the files of a stage, by file and part."""
    outputs = {}
    for pattern in stage.files:
        paths = sorted(results.glob(pattern))
        assert paths, f"Expected files {pattern} in {results}"
        for path in paths:
            outputs[path.relative_to(results).as_posix().removeprefix("work/")] = file_fingerprints(path)
    return outputs


def differences(found: dict[str, dict], recorded: dict[str, dict], tolerance: float) -> list[str]:
    lines = []
    for file in sorted(found | recorded):
        now = found.get(file, {})
        before = recorded.get(file, {})
        is_of_content = Path(file).match("content.*") or Path(file).match("*.descriptors.*")
        allowed = min(tolerance, COMPUTED) if is_of_content else tolerance  # also in a stage that computes flow
        for part in sorted(now | before):
            if distance(now.get(part), before.get(part)) > allowed:
                lines.append(f"  {file}, {part}: expected {before.get(part)}, got {now.get(part)}")
    return lines


@pytest.mark.parametrize("rule", RECIPES)
def test_a_stage_gives_the_output_of_its_recipe(rule, root, request):
    assert rule in STAGES, f"Name the files of {rule} in STAGES, and record them by: {RECORD}"
    stage = STAGES[rule]
    found = outputs_of(stage, request.getfixturevalue(stage.run))
    name = f"tests/golden/recipes/{rule}.yaml"
    path = root / name
    recorded = yaml.safe_load(path.read_text()) if path.exists() else {}

    # Only a new recipe is recorded, so that recording cannot hide a changed output.
    if recorded.get("recipe") != RECIPES[rule]:
        assert request.config.getoption("--record-recipes"), f"The recipe of {rule} is new. Record its output by: {RECORD}"
        recorded = {"recipe": RECIPES[rule], "outputs": found}
        path.write_text(yaml.safe_dump(recorded, sort_keys=False, default_flow_style=None, width=128))

    if changed := differences(found, recorded["outputs"], stage.tolerance):
        advice = [
            f"If you intend that, change the recipe in vidmem/_config/audit.py and record again by: {RECORD}",
            f"If only its input changed (an earlier stage, the test's data or a library), delete {name} and record again.",
        ]
        pytest.fail("\n".join([f"The output of {rule} has changed:", *changed, *advice]), pytrace=False)
