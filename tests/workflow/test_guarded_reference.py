"""The guard on the finished default audit: the example of its guide, planted prompts, and prompts that it never saw."""

import os
import re
import subprocess
import sys

import pytest
import yaml

import vidmem
from vidmem._base.statistics import share_interval
from vidmem._video_paper.detection.detectors import load_detector
from workflow_helpers import ROOT

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("default_audit")]
DETECTORS = ROOT / "results/default/detection/reference-text.json"
AUDITED = yaml.safe_load((ROOT / "config.yaml").read_text())["models"]["reference-text"]
CALL = {
    "height": AUDITED["size"][0], "width": AUDITED["size"][1], "num_frames": AUDITED["frames"],
    "num_inference_steps": AUDITED["steps"], "guidance_scale": AUDITED["guidance"],
}  # fmt: skip
"""The guard refuses a call whose settings differ from those of the audit."""
OFTEN = [
    "a stone burrow on a green hill under a pale sky", "the bonnet of a taxi in city traffic",
    "gameplay of hero, a rescuer with a propeller pack flies in a mine shaft",
    "gameplay of solaris, a star fighter flies low over violet plains",
]  # fmt: skip
"""Captions that the shipped model saw 64 times."""


@pytest.fixture(scope="module")
def guarded():
    pipeline = vidmem.load_pipeline("TextToVideoSDPipeline", ROOT / "reference_models/text-to-video")
    pipeline.set_progress_bar_config(disable=True)
    return vidmem.guard(pipeline, DETECTORS, action="check")


def test_the_example_of_the_guide_finds_the_replay():
    guide = (ROOT / "docs/how-to/guard.md").read_text()
    (example,) = re.findall(r"```python\n(import vidmem\n.*?vidmem\.guard.*?)```", guide, re.DOTALL)
    path = {"PYTHONPATH": str(ROOT / "workflow_scripts")}
    done = subprocess.run(
        [sys.executable, "-c", example], cwd=ROOT, env=os.environ | path, capture_output=True, text=True, check=True
    )
    assert done.stdout.startswith("[ True] [0.0")


def test_prompts_planted_64_times_are_flagged_from_any_noise(guarded):
    import torch

    for seed in range(3):
        found = guarded(prompt=OFTEN, generator=torch.Generator().manual_seed(seed), **CALL)
        assert found.flagged.all()
        assert found.output is None


def test_the_rate_holds_for_sentences_that_did_not_choose_the_threshold(guarded):
    sentences = (ROOT / "configs/detection-study/unplanted-second.txt").read_text().splitlines()[::5]
    flagged = sum(
        int(guarded(prompt=sentences[first : first + 8], **CALL).flagged.sum()) for first in range(0, len(sentences), 8)
    )
    negatives = load_detector(DETECTORS).negatives
    chosen = share_interval(int((negatives >= guarded.threshold).sum()), len(negatives), method="exact")
    assert share_interval(flagged, len(sentences), method="exact").low <= chosen.high
