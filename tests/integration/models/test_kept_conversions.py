"""Conversions whose checkpoint is gone: those of an earlier release become what the checkpoint would give now."""

import shutil

import pytest

from earlier_conversions import make_earlier
from official_layouts import save_official, tiny_official
from own_checkpoints import LATENT_DIFFUSION_NETWORK, LAVIE_NETWORK, RAMVID_NETWORK, VIDEOCRAFTER_NETWORK, save_base
from vidmem._compat.conversions import find_conversions, to_correct
from vidmem._models.conversion import convert_checkpoint
from vidmem._models.kept_conversions import kept_record, renew_conversion
from vidmem.errors import VidmemError

NETWORKS = {
    "lavie": LAVIE_NETWORK, "videocrafter": VIDEOCRAFTER_NETWORK, "ramvid": RAMVID_NETWORK, "ldm": LATENT_DIFFUSION_NETWORK,
}  # fmt: skip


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


def test_an_earlier_conversion_becomes_a_present_one(converted):
    checkpoint, folder = converted
    present = contents(folder)
    model = {"path": str(folder), "checkpoint": checkpoint, "steps": 21}
    assert to_correct([model, {"path": "org/net", "steps": 21}]) == ([], "")
    make_earlier(folder)
    assert (contents(folder) != present) == (checkpoint["layout"] != "ldm")
    assert to_correct([model])[0] == [f"{folder}/model_index.json"] * (checkpoint["layout"] != "ldm")
    assert to_correct([model | {"steps": 250}])[0] == [f"{folder}/model_index.json"] * (
        checkpoint["layout"] not in ("ldm", "ramvid")
    )
    renew_conversion(kept_record(checkpoint, folder), folder)
    assert contents(folder) == present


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


def test_a_conversion_is_found_by_the_path_that_its_checkpoint_had(tmp_path, monkeypatch):
    """A path was relative to the working folder; without the file, it is taken for one beside the configuration."""
    monkeypatch.chdir(tmp_path)
    (tmp_path / "converted/data-net.pt").mkdir(parents=True)
    (tmp_path / "config.pt").touch()

    def name_of(checkpoint):
        return checkpoint["file"].replace("/", "-")

    models = {
        name: {"path": f"converted/{name}", "checkpoint": {"file": file}}
        for name, file in (("gone", "configs/data/net.pt"), ("new", "configs/data/new.pt"), ("there", "config.pt"))
    }
    given = [
        {},
        {"models": {name: {"checkpoint": {"file": f"data/{file}"}} for name, file in (("gone", "net.pt"), ("new", "new.pt"))}},
    ]
    find_conversions({"models": models | {"plain": {"path": "a/b"}}, "inversions": {}}, given, name_of)
    assert {name: model["path"] for name, model in models.items()} == {
        "gone": "converted/data-net.pt", "new": "converted/new", "there": "converted/there",
    }  # fmt: skip
    assert models["gone"]["checkpoint"] == {"file": "data/net.pt"}
