"""An installation that differs from the lock: a torch that finds no GPU."""

import json

import pandas as pd

from workflow_helpers import SMOKE, changed

SAMPLES = "results/smoke/work/data/generated-tiny-unconditional/0.clips.parquet"
FOR_THE_CPU = "__version__ = '2.0'\nclass version: cuda = hip = None"
"""A torch for a run that only asks it about the GPU. The installed one takes seconds to load."""


def test_a_gpu_that_torch_cannot_use_is_named_once_and_the_cpu_is_taken(project, run, tmp_path):
    folder = project()
    (tmp_path / "torch.py").write_text(FOR_THE_CPU)
    machine = {"CUDA_VISIBLE_DEVICES": "99", "PYTHONPATH": str(tmp_path)}
    refused = run(folder, "--cores", "1", *changed(folder, "device", "cuda"), "--", SAMPLES, check=False, **machine)
    assert (refused.returncode, "Got torch cannot compute on GPU 99" in refused.text) == (1, True)
    assert not (folder / "results/smoke/work/data").exists()
    ended = run(folder, "--cores", "1", *SMOKE, "--", SAMPLES, CUDA_VISIBLE_DEVICES="99")
    assert ended.text.count("This run takes the CPU, because torch cannot compute on GPU 99") == 1
    clips = pd.read_parquet(folder / SAMPLES)
    assert {(row.status, json.loads(row.provenance)["device"]) for row in clips.itertuples()} == {("ok", "cpu")}
