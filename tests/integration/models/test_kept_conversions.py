"""Converted checkpoints stay usable: without their checkpoint, in another process, and as the first release wrote them."""

import json
import os
import shutil
import subprocess
import sys

import pytest

from earlier_conversions import make_earlier
from official_layouts import save_official, tiny_official
from own_checkpoints import LATENT_DIFFUSION_NETWORK, LAVIE_NETWORK, RAMVID_NETWORK, VIDEOCRAFTER_NETWORK, save_base
from vidmem._models.conversion import convert_checkpoint
from vidmem._models.generation_spec import GenerationSpec
from vidmem._models.kept_conversions import kept_record, renew_conversion
from vidmem._models.loading import load_pipeline
from vidmem.errors import VidmemError

NETWORKS = {
    "lavie": LAVIE_NETWORK, "videocrafter": VIDEOCRAFTER_NETWORK, "ramvid": RAMVID_NETWORK, "ldm": LATENT_DIFFUSION_NETWORK,
}  # fmt: skip
PIPELINES = {"lavie": "LaViePipeline", "videocrafter": "VideoCrafterPipeline", "ramvid": "RaMViDPipeline"}
LOAD_RAMVID = """
import sys
from vidmem._models.generation_spec import GenerationSpec
from vidmem._models.loading import load_pipeline
pipeline = load_pipeline(GenerationSpec("RaMViDPipeline", sys.argv[1]))
print(type(pipeline.unet).__name__, type(pipeline.scheduler).__name__)
"""


@pytest.fixture(scope="module")
def base(tmp_path_factory):
    return save_base(tmp_path_factory.mktemp("base"))


@pytest.fixture(params=NETWORKS)
def converted(request, base, tmp_path):
    """Keys of a checkpoint that is gone, and the folder that it was converted to."""
    layout, file, folder = request.param, tmp_path / "official.pt", tmp_path / "converted"
    own = base if layout in ("lavie", "videocrafter") else None
    digest = save_official(file, tiny_official(layout))
    checkpoint = {"layout": layout, "variant": None, "file": str(file), "sha256": digest, "network": NETWORKS[layout]}
    convert_checkpoint(checkpoint, own, folder)
    file.unlink()
    return checkpoint | {"base": own and str(own)}, folder


def contents(folder):
    return {path.relative_to(folder): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def loaded(layout, folder):
    return load_pipeline(GenerationSpec(PIPELINES[layout], str(folder)))


def test_a_conversion_is_kept_without_its_checkpoint(converted):
    checkpoint, folder = converted
    before = contents(folder)
    renew_conversion(kept_record(checkpoint, folder), folder)
    assert contents(folder) == before


@pytest.mark.parametrize("converted", ["lavie", "ramvid", "videocrafter"], indirect=True)
def test_an_early_conversion_loads_with_the_official_scheduler_and_its_files_stay(converted):
    checkpoint, folder = converted
    official = loaded(checkpoint["layout"], folder).scheduler
    official.set_timesteps(21)
    present = contents(folder)
    make_earlier(folder)
    early = contents(folder)
    assert early != present

    scheduler = loaded(checkpoint["layout"], folder).scheduler
    scheduler.set_timesteps(21)
    assert type(scheduler) is type(official)
    assert scheduler.timesteps.tolist() == official.timesteps.tolist()
    assert contents(folder) == early


@pytest.mark.parametrize("converted", ["ramvid"], indirect=True)
def test_a_saved_pipeline_names_its_family_and_loads_in_a_fresh_process(converted, tmp_path):
    _, folder = converted
    loaded("ramvid", folder).save_pretrained(tmp_path / "saved")
    index = json.loads((tmp_path / "saved/model_index.json").read_text())
    assert index["unet"] == ["vidmem.models.families.ramvid", "RaMViDUNet"]
    assert index["scheduler"] == ["vidmem.models.families.ramvid", "RespacedDDPMScheduler"]

    environment = os.environ | {"PYTHONPATH": os.pathsep.join(sys.path)}
    command = [sys.executable, "-c", LOAD_RAMVID, tmp_path / "saved"]
    printed = subprocess.run(command, env=environment, stdout=subprocess.PIPE, text=True, check=True).stdout
    assert printed.split() == ["RaMViDUNet", "RespacedDDPMScheduler"]


def test_what_another_checkpoint_or_base_gives_is_not_kept(converted, tmp_path):
    checkpoint, folder = converted
    assert kept_record(checkpoint | {"sha256": "0" * 64}, folder) is None
    if checkpoint["base"]:
        other = shutil.copytree(checkpoint["base"], tmp_path / "other")
        (other / "tokenizer/tokenizer_config.json").write_text("{}")
        assert kept_record(checkpoint | {"base": str(other)}, folder) is None
    (weights := folder / "unet/diffusion_pytorch_model.safetensors").write_bytes(b"cut short")
    with pytest.raises(VidmemError, match="another hash"):
        renew_conversion(kept_record(checkpoint, folder), folder)
    weights.unlink()
    assert kept_record(checkpoint, folder) is None
