"""Which network a run takes: the named one, its own, that of the variable, SSCD from Meta, or else ResNet-50."""

import json
import shutil
import zipfile

import numpy as np
import pytest

from mean_colour import mean_colour_network
from vidmem._base.code_location import workflow_folder
from vidmem._base.hashes import hash_file
from vidmem._config.completion import complete_config
from vidmem._config.descriptors import CHOSEN, RESNET, SSCD, weights_name
from vidmem._config.schema import load_schema
from vidmem._inputs.setup.descriptor import keep_descriptor, restate_descriptor, settle_networks
from vidmem._weights.choice import network_of
from vidmem._weights.fetch import fetch_weights
from vidmem._weights.of_run import file_of
from vidmem._weights.origins import Unavailable
from vidmem._weights.pinned import WHEEL_SSCD, pinned, weights_hash, weights_in
from vidmem._weights.sscd import check
from vidmem.errors import VidmemError
from weight_hosts import META_PATH, weight_hosts

CORPUS = {"sources": [{"name": "clips", "kind": "folder", "path": "clips"}]}
INVERSION = {"corpus": "clips", "pipeline": "DDPMPipeline", "path": "model", "preset": "fast"}


@pytest.fixture(autouse=True)
def hosts(meta_file, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with weight_hosts(meta_file, tmp_path, monkeypatch) as hosts:
        yield hosts


@pytest.fixture
def wheel_network(weights):
    return str(weights / SSCD)


@pytest.fixture
def own_network(tmp_path):
    (tmp_path / "own.onnx").write_bytes(mean_colour_network())
    return str(tmp_path / "own.onnx")


def start(run="one", preset=None, named=None, is_job=False, may_download=True, **keys):
    """The configuration of a start, as the workflow settles it."""
    models = {"it": {"kind": "files", "corpus": "clips", "path": "samples"}}
    config = {"run": run, "corpora": {"clips": CORPUS}, "models": models, **keys}
    config |= {"descriptors": {"preset": preset}} if preset else {}
    config |= {"weights": {"descriptors": {"path": str(named)}}} if named else {}
    stated = restate_descriptor(config, is_job)
    config = complete_config(config, load_schema(workflow_folder() / "rules/schemas/config.schema.yaml"))
    settle_networks(config, stated, is_job, may_download)
    return config | {"stated": stated}


def finish(config):
    """Leave what the jobs of a start leave."""
    keep_descriptor(config, config["stated"])
    name = weights_name(config["descriptors"]["preset"])
    fetch_weights(network_of(config, name), file_of(config, name))
    (file_of(config, name).parents[1] / config["run"] / "work/data/corpus-clips/0").mkdir(parents=True, exist_ok=True)
    return config


def taken(config):
    preset = config["descriptors"]["preset"]
    return preset, network_of(config, weights_name(preset)).sha256


def test_one_failure_of_metas_host_still_gives_sscd(hosts):
    hosts.meta.faults = [503]
    assert taken(start()) == taken(start("two")) == ("sscd-288", pinned(SSCD).sha256)
    assert (hosts.meta.asked, hosts.hub.asked) == ([META_PATH] * 2, [])


def test_the_copy_on_the_hub_gives_the_same_sscd(hosts, meta_file):
    hosts.meta.files.clear()
    hosts.hub.push("m3/sscd-copy-detection", {META_PATH[1:]: meta_file.read_bytes()})
    assert weights_hash(file_of(finish(start()), SSCD)) == pinned(SSCD).sha256


def test_only_a_file_without_the_pinned_hash_is_checked_on_the_built_in_images(meta_file, tmp_path, monkeypatch):
    np.save(tmp_path / "other.npy", -np.load(check.DESCRIPTORS))
    monkeypatch.setattr(check, "DESCRIPTORS", tmp_path / "other.npy")
    assert taken(start()) == ("sscd-288", pinned(SSCD).sha256)
    with zipfile.ZipFile(shutil.copy(meta_file, tmp_path / "changed.pt"), "a") as archive:
        archive.comment = b"another hash"
    with pytest.raises(VidmemError, match="not the weights of sscd_disc_mixup"):
        finish(start("two", named="changed.pt"))


def test_without_sscd_a_new_run_takes_resnet_and_only_that_run_keeps_it(hosts, meta_file, capsys):
    hosts.meta.files.clear()
    config = finish(start(preset="auto-160", inversions={"pixels": INVERSION}))
    assert taken(config) == ("resnet-160", pinned(RESNET).sha256)
    assert config["inversions"]["pixels"]["descriptor"] == "resnet-160"
    assert "HTTP status 404" in capsys.readouterr().err
    hosts.meta.files[META_PATH] = meta_file
    assert taken(start("two"))[0] == "sscd-288"
    assert taken(start(preset="auto-160")) == taken(start(preset="auto-160", is_job=True)) == taken(config)


def test_a_run_that_states_sscd_stops_and_so_does_one_that_can_get_nothing(hosts):
    hosts.meta.files.clear()
    with pytest.raises(Unavailable, match="--weights FILE"):
        start(preset="sscd-160")
    hosts.hub.commits.clear()
    with pytest.raises(Unavailable, match=r"(?s)HTTP status 404.*microsoft/resnet-50 on the Hub.*--weights FILE"):
        start()


def test_an_inversion_that_states_sscd_stops_beside_an_audit_that_goes_on(hosts):
    hosts.meta.files.clear()
    with pytest.raises(Unavailable, match="--weights FILE"):
        start(inversions={"pixels": INVERSION | {"descriptor": "sscd-288"}})


def test_a_preset_in_floating_point_remembers_its_named_file(hosts, meta_file):
    hosts.meta.files.clear()
    first = finish(start(preset="sscd-mixup-288", named=meta_file))
    assert start(preset="sscd-mixup-288")[CHOSEN] == first[CHOSEN]


def test_the_stated_hash_of_a_preset_holds_for_the_named_file(meta_file):
    weights = {"descriptors": {"path": str(meta_file)}, "sscd_disc_large": {"sha256": hash_file(meta_file)}}
    assert taken(start(preset="sscd-large-288", weights=weights)) == ("sscd-large-288", hash_file(meta_file))


def test_a_named_file_does_not_replace_a_stated_network_with_the_other_one(wheel_network):
    with pytest.raises(VidmemError, match=r"(?s)resnet_int8.*sscd_int8.*auto-288"):
        start(preset="resnet-288", named=wheel_network)


def test_an_unknown_descriptor_is_told_the_other_forms():
    with pytest.raises(VidmemError, match=r"facebook/dinov2-small.*FILE\.py:FUNCTION"):
        start(preset="enc.py")


def test_a_plan_downloads_nothing(hosts):
    assert taken(start(may_download=False))[0] == "sscd-288"
    assert hosts.meta.asked == hosts.hub.asked == []


def test_the_wheels_network_from_an_earlier_release_is_taken_only_by_its_runs(hosts, wheel_network, user_cache, tmp_path):
    for folder in (user_cache, tmp_path / "results/weights", tmp_path / "results/old/work/data/corpus-clips/0"):
        folder.mkdir(parents=True)
    shutil.copy(wheel_network, user_cache)
    shutil.copy(wheel_network, "results/weights")
    (tmp_path / "results/old/inputs.json").write_text(json.dumps({f"results/weights/{SSCD}": {"content": WHEEL_SSCD}}))
    assert taken(start("new")) == ("sscd-288", pinned(SSCD).sha256)
    assert file_of(start("new"), SSCD).name == f"{SSCD}-{pinned(SSCD).sha256[:8]}"
    assert taken(start("old")) == ("sscd-288", WHEEL_SSCD)
    (tmp_path / "results/weights" / SSCD).unlink()
    assert weights_hash(file_of(finish(start("old")), SSCD)) == WHEEL_SSCD
    assert file_of(start("old"), SSCD).name == SSCD


@pytest.mark.parametrize("preset", [None, "sscd-160"])
def test_a_run_remembers_its_named_file_and_no_other_run_does(preset, hosts, own_network, user_cache, tmp_path):
    expected = (f"onnx-{160 if preset else 288}", hash_file(own_network))
    assert taken(finish(start(preset=preset, named=own_network))) == expected
    (tmp_path / "own.onnx").unlink()
    assert taken(finish(start(preset=preset))) == taken(start(preset=preset, is_job=True)) == expected
    assert hosts.meta.asked == []
    assert not user_cache.exists()
    assert taken(start("two"))[0] == "sscd-288"
    assert weights_in([" ".join([expected[0], expected[1][:16]])]) == f"a file with the SHA-256 {expected[1][:16]}"


def test_a_run_remembers_its_descriptor_until_another_is_stated(wheel_network):
    finish(start(preset="sscd-160", named=wheel_network))
    assert taken(start()) == ("sscd-160", WHEEL_SSCD)
    assert taken(start(preset="sscd-288")) == ("sscd-288", WHEEL_SSCD)


def test_the_variable_serves_only_runs_that_have_and_state_no_other_network(hosts, wheel_network, own_network, monkeypatch):
    finish(start("stored"))
    monkeypatch.setenv("VIDMEM_WEIGHTS", wheel_network)
    assert taken(start()) == ("sscd-288", WHEEL_SSCD)
    assert taken(start(preset="sscd-160")) == ("sscd-160", WHEEL_SSCD)
    assert taken(start("stored")) == ("sscd-288", pinned(SSCD).sha256)
    assert taken(start(named=own_network))[0] == "onnx-288"
    assert taken(start(preset="resnet-160", may_download=False))[0] == "resnet-160"
    monkeypatch.setenv("VIDMEM_WEIGHTS", own_network)
    assert taken(start())[0] == "onnx-288"
    assert taken(start(preset="sscd-160")) == ("sscd-160", pinned(SSCD).sha256)
    assert start(inversions={"pixels": INVERSION})["inversions"]["pixels"]["descriptor"] == "sscd-288"
    monkeypatch.setenv("VIDMEM_WEIGHTS", "gone.onnx")
    with pytest.raises(VidmemError, match="VIDMEM_WEIGHTS"):
        start()


def test_a_named_file_may_be_a_makers_or_a_wheel(hosts, meta_file, wheel_network, user_cache):
    with zipfile.ZipFile("network.whl", "w") as wheel:
        wheel.write(wheel_network, "package/sscd.onnx")
    assert weights_hash(file_of(finish(start(named="network.whl")), SSCD)) == WHEEL_SSCD
    assert not user_cache.exists()
    assert taken(finish(start("two", named=meta_file))) == ("sscd-288", pinned(SSCD).sha256)
    assert hosts.meta.asked == []


@pytest.mark.parametrize(
    ("marks", "expected"),
    [
        (["resnet-128 {resnet}", "resnet-288 {resnet}", "dis side 128 grid 32"], "resnet-288"),
        (["resnet-160 at 32x32 {resnet}"], "resnet-160"),
        (["sscd-mixup-288 9f26bd4c848cc19b"], "sscd-mixup-288"),
        ([f"sscd-288 {WHEEL_SSCD[:16]}"], "sscd-288"),
        (["code.py:embed 0123456789abcdef"], "sscd-288"),
    ],
)
def test_the_gate_takes_the_descriptor_of_the_released_verdict(marks, expected, tmp_path):
    marks = [mark.format(resnet=pinned(RESNET).sha256[:16]) for mark in marks]
    (tmp_path / "released.json").write_text(json.dumps({"provenance": {"computed_by": marks}}))
    preset, sha256 = taken(start(against="released.json", may_download=False))
    assert preset == expected
    assert not WHEEL_SSCD.startswith(sha256)  # no file has it, and no download gives it
