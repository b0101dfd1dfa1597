"""RAFT with random weights, in a process of its own."""

import os
import subprocess
import sys
from importlib.metadata import version

import pytest

RAFT = """
import sys
sys.path.insert(0, sys.argv[1])
from pathlib import Path
import numpy as np, torch
from vidmem._extract.flow import clip_flows, load_estimator, raft_network
torch.manual_seed(0)
weights = Path(sys.argv[2])
torch.save(raft_network("raft_small").state_dict(), weights)
flows = clip_flows(np.random.default_rng(0).integers(0, 255, (3, 64, 64, 3), dtype=np.uint8),
                   load_estimator("raft-small", weights), 128, 64)
assert flows.shape == (2, 2, 64, 64) and np.isfinite(flows.astype(float)).all(), flows.shape
repeated = np.random.default_rng(0).integers(0, 255, (1, 64, 64, 3), dtype=np.uint8).repeat(2, axis=0)
assert not clip_flows(repeated, load_estimator("raft-small", weights), 128, 64).any()
from fake_cuda import FakeCuda
frames = np.random.default_rng(1).integers(0, 255, (10, 64, 64, 3), dtype=np.uint8)
single = clip_flows(frames, load_estimator("raft-small", weights), 128, 64)
with FakeCuda():
    batched = clip_flows(frames, load_estimator("raft-small", weights, "cuda"), 128, 64)
np.testing.assert_allclose(batched, single, rtol=0.001, atol=0.001)  # one step of float16
import torchvision
assert torchvision.extension._has_ops() == bool(torch.version.cuda)
print("RAFT ran")
"""


@pytest.mark.slow
def test_raft_contract_with_random_weights(tmp_path, root):
    """torchvision without its dependencies, in a folder and a process of its own: half-working, it breaks transformers.

    Beside a CUDA build of torch its compiled operators load, beside a CPU build they do not.
    """
    folder = tmp_path / "torchvision"
    _, minor, patch = version("torch").partition("+")[0].split(".")
    fitting = f"torchvision==0.{int(minor) + 15}.{patch}"
    install = [sys.executable, "-m", "pip", "install", "-q", "--no-deps", "--target", str(folder), fitting]
    subprocess.run(install, check=True, capture_output=True)
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join([str(folder), str(root / "tests/support")])}
    command = [sys.executable, "-c", RAFT, str(root / "workflow_scripts"), str(tmp_path / "raft.pth")]
    result = subprocess.run(command, capture_output=True, text=True, env=environment)
    assert "RAFT ran" in result.stdout, result.stderr[-2000:]
