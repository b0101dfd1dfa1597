"""The checkpoints that torch, accelerate and diffusers really write are neither read as images nor named as not read."""

import pytest
import torch
import torch.distributed.checkpoint
from accelerate.checkpointing import save_accelerator_state
from accelerate.state import PartialState
from diffusers import DiTTransformer2DModel
from diffusers.training_utils import EMAModel

from trainer_folders import fill, listed, view
from vidmem._inputs.datasets.items.roles import NO_FOOTAGE


def random_states():
    generator = torch.Generator().manual_seed(0)
    fresh = generator.get_state()
    torch.randn(999, generator=generator)
    ranks = [generator.get_state(), fresh] * 16
    return {"fresh": fresh, "used": ranks[0], "stacked": torch.stack(ranks), "joined": torch.cat(ranks)}


@pytest.mark.filterwarnings("ignore:torch.distributed is")  # it warns of saving in a single process
def test_real_checkpoints_are_ignored_on_both_sides(tmp_path, monkeypatch):
    monkeypatch.setattr(PartialState, "_shared_state", {})
    PartialState(cpu=True)
    torch.manual_seed(0)
    network = DiTTransformer2DModel(2, 16, in_channels=3, num_layers=1, sample_size=64, patch_size=16)
    optimizer = torch.optim.AdamW(network.parameters())
    sum(weight.square().sum() for weight in network.parameters()).backward()
    optimizer.step()
    for is_safe in (False, True):
        network.save_pretrained(tmp_path / "transformer", safe_serialization=is_safe)
        save_accelerator_state(tmp_path, [network.state_dict()], [optimizer], [], [], 0, 1, safe_serialization=is_safe)
    torch.distributed.checkpoint.save(network.state_dict(), checkpoint_id=tmp_path / "fsdp")
    bare = [weight.data for weight in network.parameters()]
    for number, value in enumerate([network, bare, EMAModel(network.parameters()).state_dict(), random_states()]):
        torch.save(value, tmp_path / f"{number}.pt")
    fill(tmp_path, {"a.png": view(0)})

    assert (tmp_path / "random_states_0.pkl").exists()
    for of_samples in (False, True):
        found = listed(tmp_path, of_samples=of_samples)
        assert [name for name, item in found.items() if not item.problem.startswith(NO_FOOTAGE)] == ["a.png"]
