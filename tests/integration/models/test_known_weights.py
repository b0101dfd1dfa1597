"""Numbers of parameters that a preflight knows of models that are not here, counted again on their configured networks."""

import pytest
import torch

from real_sizes.pipelines import CONVERTED, OF_THE_HUB
from vidmem._models.families.records import official_families
from vidmem._workflow.sizing.published_sizes import PUBLISHED


def counted(parts) -> dict[str, int]:
    networks = {name: part for name, part in parts.items() if isinstance(part, torch.nn.Module)}
    return {name: sum(values.numel() for values in network.parameters()) for name, network in networks.items()}


@pytest.mark.parametrize("path", OF_THE_HUB)
def test_every_model_of_the_hub(path):
    assert PUBLISHED[path].counts == pytest.approx(counted(OF_THE_HUB[path]()), rel=1e-3)


def test_mochi_has_the_bytes_that_its_published_index_states():
    assert 2 * counted(OF_THE_HUB["genmo/mochi-1-preview"]())["transformer"] == 20_055_355_488


def test_every_variant_of_every_family():
    assert official_families().keys() == CONVERTED.keys()
    for name, (_, build) in CONVERTED.items():
        for variant, record in official_families()[name].variants.items():
            assert record.parameters == pytest.approx(counted(build(**record.network)), rel=1e-3), (name, variant)
