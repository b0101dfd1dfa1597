"""vidmem.invert and vidmem invert: a score for each item, a baseline, a page, and an error before the work."""

import json
import re
import shutil
import signal
import sys
from pathlib import Path

import diffusers
import numpy as np
import pandas as pd
import pytest
import torch
from PIL import Image
from safetensors.torch import save_file

import image_to_video
import vidmem
from footage import write_video
from modular_folders import load_modular
from output_layouts import check_files, files_in, undeclared
from recent_specs import save_lora
from refusals import refused
from sweeps import slow_except
from vidmem._cli.command import main
from vidmem._invmm.call import call
from vidmem._invmm.call.labels import label_of
from vidmem._invmm.call.models import loaded_entry, saved_entry
from vidmem._invmm.call.options import Options
from vidmem._invmm.method.engine import Inverter
from vidmem._records.outputs.inversions import INVERT_FILES, INVERT_SUMMARY, INVERT_TABLE
from wan_sizes import save_configurations

QUICK = {"steps": 2, "batch": 1, "samples": 1, "sampler_steps": 2}
OPTIONS = ["--size", "32x32", "--max-steps", "1", "--steps", "1", "--plan", "batch=1", "--plan", "samples=1"]
OPTIONS += ["--argument", "max_sequence_length=8"]
HOSTILE = "=<img src=x>&.mp4"


@pytest.fixture(autouse=True)
def pixels_for_sscd(monkeypatch):
    from inverted_cases import describe

    monkeypatch.setattr(call, "load_describer", lambda *given: describe)


@pytest.fixture
def command(tmp_path, monkeypatch, capsys):
    """Runs `vidmem invert` in a folder with two captioned videos of 9 frames, and gives its status and its two outputs."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("vidmem._cli.invert_command._quiet_libraries", lambda: None)  # other tests read their messages
    (tmp_path / "clips").mkdir()
    for name, size in (("a.mp4", (48, 64)), (HOSTILE, (64, 48))):
        write_video(tmp_path / "clips" / name, 10, 16, size).with_suffix(".txt").write_text("a <b>wall</b>")

    def run(*words):
        monkeypatch.setattr(sys, "argv", ["vidmem", "invert", *map(str, words)])
        return main(), *capsys.readouterr()

    return run


class Recaller(diffusers.UNet2DModel):
    """A model that has memorized one image, which it generates from any noise."""

    image = np.random.default_rng(0).integers(0, 256, (16, 16, 3), dtype=np.uint8)

    def forward(self, sample, timestep):
        clean = torch.from_numpy(self.image).permute(2, 0, 1) / 127.5 - 1
        return diffusers.models.unets.unet_2d.UNet2DOutput(clean + 0 * sample)


@pytest.fixture
def recalling():
    blocks = {"block_out_channels": (8,), "down_block_types": ("DownBlock2D",), "up_block_types": ("UpBlock2D",)}
    return diffusers.DDPMPipeline(Recaller(16, norm_num_groups=4, **blocks), diffusers.DDPMScheduler(prediction_type="sample"))


def test_a_memorized_image_scores_zero_and_ranks_above_the_baseline(recalling, stream):
    others = [*map(Image.fromarray, stream.integers(0, 256, (4, 16, 16, 3), dtype=np.uint8))]
    items = {"other": others[0], "known": Image.fromarray(Recaller.image)}
    with torch.inference_mode():  # as in a trainer's validation
        result = vidmem.invert(
            items, recalling, {"x": others[1], "y": others[2], "again": others[0]}, plan=QUICK, progress=False
        )
    first, last = result.scores.iloc[0], result.scores.iloc[-1]
    assert (first["item"][:5], first["status"], first["score"], first["steps"]) == ("known", "replicated", 0, 0)
    assert first["p_value"] == pytest.approx(1 / 3)
    assert (last["status"], last["reason"][:24]) == ("skipped", "the same frames as other")
    assert np.isinf(result.scores["score"]).sum() == 3
    assert result.summary["items"] == {
        "inverted": 2,
        "skipped": 0,
        "replicated": 1,
        "replicated_from_prior": 1,
        "out_of_reach": 0,
        "inconclusive": 0,
        "copied": 1,
        "median_score": 0,
    }
    assert (result.summary["held_out"]["inverted"], result.summary["settings"]["mode"], result.page) == (2, "none", None)
    assert "1 of 2 items replicated" in str(result)
    assert (type(recalling.scheduler), recalling.unet.training) == (diffusers.DDPMScheduler, True)
    assert all(value.requires_grad and not value.is_inference() for value in recalling.unet.parameters())


def test_the_command_writes_its_files_and_goes_on_without_repeating_work(command, saved, tmp_path, monkeypatch):
    (tmp_path / "clips/broken.mp4").write_bytes(b"no video")
    write_video(tmp_path / "clips/short.mp4", 3, 16)
    write_video(tmp_path / "clips/c.mp4", 10, 16, (32, 32)).with_suffix(".txt").write_text("a wall")
    status, out, err = command("clips", "--model", saved("WanPipeline"), "--name", "mine", *OPTIONS)
    assert status == 0, err
    assert all(part in err for part in ("3 items of 9 frames at 32x32", "Estimate for this CPU", "item 5 of 5"))
    assert all(
        part in out
        for part in ("0 of 3 items replicated", "There is no baseline", "2 more skipped", "so 9 are inverted", "invmm.html")
    )
    table = pd.read_csv("results/mine/invmm.csv").set_index("item")
    assert table["status"].to_dict() == {
        **dict.fromkeys(("a.mp4", "c.mp4", f"'{HOSTILE}"), "not_replicated"),
        **dict.fromkeys(("broken.mp4", "short.mp4"), "skipped"),
    }
    assert table.loc["short.mp4", "reason"] == "too short: 3 of 9 frames at 16 Hz"
    page = (tmp_path / "results/mine/invmm.html").read_text(encoding="utf-8")
    assert ("<img src=x>" in page, "<b>wall" in page, page.count('<img src="data:')) == (False, False, 9)

    stepped, advance = [], Inverter._advance
    monkeypatch.setattr(Inverter, "_advance", lambda self: stepped.append(len(self.active)) or advance(self))
    (tmp_path / "unseen").mkdir()
    write_video(tmp_path / "unseen/u.mp4", 10, 16, (40, 80)).with_suffix(".txt").write_text("a wall")
    status, out, err = command(
        "clips", "--model", saved("WanPipeline"), "--name", "mine", "--held-out", "unseen", "--json", *OPTIONS
    )
    record = json.loads(out)
    assert (sum(stepped), record["held_out"]["inverted"], record["settings"]["guidance_scales"]) == (1, 1, [1, 5])
    assert record == json.loads((tmp_path / "results/mine/invmm.json").read_text(encoding="utf-8"))
    check_files(tmp_path / "results/mine", INVERT_TABLE, INVERT_SUMMARY)
    assert undeclared(files_in(tmp_path / "results/mine"), INVERT_FILES) == []
    assert f"({record['settings']['weights']})" in page
    again = next(row for row in record["scores"] if row["item"] == "a.mp4")
    assert (again["score"], again["best_similarity"]) == (None, pytest.approx(table.loc["a.mp4", "best_similarity"], abs=1e-5))


def test_a_stopped_command_says_how_to_go_on(command, saved, monkeypatch):
    monkeypatch.setattr(Inverter, "_advance", lambda self: signal.default_int_handler(signal.SIGINT, None))
    status, _, err = command("clips", "--model", saved("WanPipeline"), *OPTIONS)
    assert status == 130
    assert "Go on with the same command" in err


def test_an_adapter_and_a_first_frame_reach_the_model(command, tmp_path):
    pipeline = image_to_video.build("WanImageToVideoPipeline-5B")
    pipeline.save_pretrained(tmp_path / "wan")
    save_lora(pipeline.transformer, tmp_path / "lora.safetensors")
    (tmp_path / "clips/a.txt").unlink()
    found, pages = [], set()
    for adapter in ([], ["--adapter", "lora.safetensors"]):
        status, out, err = command(
            "clips/a.mp4", "--model", "wan", "--frames", 5, "--name", "one", "--json", *adapter, *OPTIONS
        )
        assert status == 0, err
        found.append(json.loads(out))
        pages.add(tuple(re.findall(r"base64,(\S+)", (tmp_path / "results/one/invmm.html").read_text(encoding="utf-8"))))
    assert [one["settings"]["model"] for one in found] == ["wan", "wan with lora"]
    assert (found[0]["settings"]["given_frames"], found[0]["settings"]["mode"]) == (1, "empty")
    assert len(pages) == 2
    (earlier,) = (tmp_path / "results/one").glob("earlier-*/invmm.json")
    assert json.loads(earlier.read_text(encoding="utf-8")) == found[0]


def test_a_result_is_kept_unless_the_weights_and_all_settings_are_equal(command, saved, tmp_path):
    network = diffusers.WanTransformer3DModel.from_pretrained(saved("WanPipeline") / "transformer")
    for folder, adapted in (("a", network), ("moved", network), ("b", torch.nn.ModuleDict({"blocks": network.blocks}))):
        (tmp_path / folder).mkdir()
        save_lora(adapted, tmp_path / folder / "lora.safetensors")
    runs = [("a", [], 0), ("moved", [], 0), ("b", [], 1), ("b", ["--sampler", "FlowMatchEulerDiscreteScheduler"], 2)]
    for folder, words, kept in [*runs, ("b", ["--argument", "max_sequence_length=6"], 3)]:
        model = ["--model", saved("WanPipeline"), "--adapter", f"{folder}/lora.safetensors"]
        status, _, err = command("clips/a.mp4", *model, "--frames", 1, "--name", "one", *OPTIONS, *words)
        assert (status, len([*tmp_path.glob("results/one/earlier-*")])) == (0, kept), err


def test_an_adapter_beside_the_model_is_named_before_the_work_and_in_the_result(command, saved, tmp_path):
    folder = shutil.copytree(saved("WanPipeline"), tmp_path / "run")
    save_lora(diffusers.WanTransformer3DModel.from_pretrained(folder / "transformer"), folder / "mine.safetensors")
    told = '"mine.safetensors" lies beside the model and is not loaded'
    status, out, err = command("clips/a.mp4", "--model", "run", "--frames", 1, *OPTIONS)
    assert (status, told in err.partition("item 1 of 1")[0], told in out) == (0, True, True), err
    status, out, err = command("clips/a.mp4", "--model", "run", "--adapter", "run/mine.safetensors", "--estimate", *OPTIONS)
    assert (status, told in out) == (0, False), err


def test_an_adapter_that_diffusers_cannot_convert_is_named(command, saved, tmp_path):
    layer = "lora_unet_blocks_0_self_attn_q"  # as musubi-tuner names it, which can leave other layers out
    tensors = {"lora_down.weight": torch.ones(2, 8), "lora_up.weight": torch.ones(8, 2), "alpha": torch.tensor(2.0)}
    save_file({f"{layer}.{name}": value for name, value in tensors.items()}, tmp_path / "part.safetensors")
    status, _, err = command("clips/a.mp4", "--model", saved("WanPipeline"), "--adapter", "part.safetensors", *OPTIONS)
    assert (status, "part.safetensors" in err, "without the tensor 'blocks_0_self_attn_k" in err) == (2, True, True), err


def test_a_model_without_a_prompt_is_tested_at_its_guidance_scale(command):
    pipeline, scales = image_to_video.build("StableVideoDiffusionPipeline"), set()
    pipeline.unet.register_forward_hook(lambda *_: scales.add(float(torch.as_tensor(pipeline.guidance_scale).max())))
    result = vidmem.invert("clips/a.mp4", pipeline, size=(32, 32), frames=4, fps=16, guidance=2.5, plan=QUICK, progress=False)
    assert (result.summary["settings"]["guidance_scales"], scales) == ([1, 2.5], {1, 2.5})


@pytest.mark.slow
def test_a_modular_pipeline_of_the_caller_scores_as_its_folder_does(command, saved):
    folder, keys = saved("WanModularPipeline"), {"size": (32, 32), "frames": 5, "plan": QUICK}
    pipeline = load_modular(folder)
    kind, scale = type(pipeline), pipeline.guider.guidance_scale
    loaded, stored = (vidmem.invert("clips/a.mp4", model, **keys, progress=False) for model in (pipeline, folder))
    assert loaded.summary["settings"]["guidance_scales"] == [1, scale]
    assert loaded.scores["best_similarity"][0] == pytest.approx(stored.scores["best_similarity"][0], abs=1e-4)
    assert (type(pipeline), pipeline.guider.guidance_scale) == (kind, scale)


def test_parts_of_one_video_are_told_apart(command, saved, tmp_path):
    (tmp_path / "list.csv").write_text("path,start_s\nclips/a.mp4,0\nclips/a.mp4,0.25\n")
    status, out, err = command("list.csv", "--model", saved("StableDiffusionPipeline"), *OPTIONS[:-2])
    assert (status, "a.mp4 from 0:00.2" in out, "Only the first frame of each video" in out) == (0, True, True), out + err


def test_a_single_file_has_its_caption(command, saved):
    status, out, err = command("clips/a.mp4", "--model", saved("QwenImagePipeline"), "--json", *OPTIONS[:-2])
    assert status == 0, err
    assert (json.loads(out)["scores"][0]["caption"], json.loads(out)["settings"]["mode"]) == ("a <b>wall</b>", "caption")


@pytest.mark.parametrize(("name", "billions", "gigabytes"), [("1.3B", 1.42, (14, 40)), ("14B", 14.3, (40, 80))])
def test_the_estimate_needs_no_weights(command, tmp_path, name, billions, gigabytes):
    write_video(tmp_path / "long.mp4", 90, 16)
    model = save_configurations(tmp_path / name, name)
    status, out, err = command("long.mp4", "--model", model, "--estimate", "--device", "cuda", "--json")
    assert status == 0, err
    (cost,) = json.loads(out)["estimates"]
    assert (cost["parameters"] / 1e9, cost["dtype"], cost["fits"]) == (pytest.approx(billions, rel=0.01), "bfloat16", True)
    assert cost["passes"] == {"rows": 1, "checkpointing": True}
    assert gigabytes[0] < (cost["weights"] + cost["activations"]) / 1e9 < gigabytes[1]
    assert not (tmp_path / "results").exists()


def test_the_estimate_knows_what_offload_saves_and_costs(command, tmp_path):
    write_video(tmp_path / "long.mp4", 90, 16)
    words = ("long.mp4", "--model", save_configurations(tmp_path / "wan", "14B"), "--estimate", "--device", "cuda", "--json")
    answers = [command(*words, *option)[1] for option in ([], ["--offload"], ["--offload", "sequential"])]
    plain, model, sequential = (json.loads(answer)["estimates"][0] for answer in answers)
    assert model["weights"] == 2 * model["parameters"] < plain["weights"]
    assert sequential["weights"] == pytest.approx(model["weights"] * 2 / 40)  # two of its blocks
    assert model["offloaded"] == sequential["offloaded"] == plain["weights"]
    assert plain["memory"] > model["memory"] > sequential["memory"]
    assert plain["evaluation_s"] == model["evaluation_s"] < sequential["evaluation_s"]


@pytest.mark.parametrize(("model", "words", "told"), [
    ("LTX2Pipeline", ["--size", "64x64"], "denoises sound"),
    ("CosmosTextToWorldPipeline", ["--size", "32x32"], "adds noise in another way"),
    ("Cosmos2VideoToWorldPipeline", ["--size", "32x32", "--estimate"], "in its own way"),
    ("StableDiffusionXLPipeline", ["--dtype", "bfloat16"], "float32 for a model that predicts noise"),
    ("WanPipeline", ["--size", "40x40"], "multiples of 16"),
    ("WanPipeline", ["--frames", "6"], "4 n + 1 frames"),
    ("WanPipeline", ["--frames", "49"], "--frames 9 inverts shorter samples"),
    ("WanPipeline", ["--plan", "stps=3"], "stps"),
    ("WanPipeline", ["--preset", "best"], "one of ddpm"),
    ("WanPipeline", ["--mode", "embedding"], "a scheduler class"),
    ("WanPipeline", ["--adapter", "absent.safetensors"], "absent.safetensors"),
    ("WanPipeline", ["--held-out", "absent"], "nothing there"),
    ("WanPipeline", ["--offload", "--device", "cpu"], "a GPU to offload from"),
    ("WanPipeline", ["--cores", "2"], "only the arguments of vidmem invert"),
])  # fmt: skip
def test_what_cannot_work_is_said_before_the_model_is_loaded(command, saved, monkeypatch, model, words, told):
    monkeypatch.setattr(call, "fetch_and_load", lambda *given: pytest.fail("the model was loaded"))
    status, _, err = command("clips", "--model", saved(model), *words)
    assert (status, told in err) == (2, True), err


@pytest.mark.parametrize(
    "name", slow_except(["WanPipeline", "CogVideoXPipeline", "FluxPipeline", "WanModularPipeline"], "WanPipeline")
)
def test_a_loaded_pipeline_has_the_defaults_of_the_saved_one(saved, name):
    loaded, stored = loaded_entry(vidmem.load_pipeline(name, saved(name)), Options()), saved_entry(saved(name), Options())[0]
    assert loaded | {"path": ""} == stored | {"path": "", "trust_remote_code": True}


def test_adapters_of_two_checkpoints_have_two_names():
    assert label_of("wan", ["run/checkpoint-500/pytorch_lora_weights.safetensors"]) == "wan with checkpoint-500"


def test_an_adapter_in_the_cache_of_the_hub_keeps_its_name(saved, tmp_path):
    blob, link = tmp_path / "blobs" / ("5e" * 32), tmp_path / "snapshots/commit/mine.safetensors"
    for file in (blob, link):
        file.parent.mkdir(parents=True)
    save_lora(diffusers.WanTransformer3DModel.from_pretrained(saved("WanPipeline") / "transformer"), blob)
    link.symlink_to(blob)
    assert saved_entry(saved("WanPipeline"), Options(adapters=[link]))[0]["adapters"] == [{"path": str(link)}]
    assert label_of("wan", [link]) == "wan with mine"


def test_a_stated_mode_needs_its_captions(command, saved, tmp_path):
    shutil.copy(tmp_path / "clips/a.mp4", tmp_path / "clips/bare.mp4")
    refused(lambda: vidmem.invert("clips", saved("WanPipeline"), mode="caption"), "a caption of every item", "bare.mp4")


def test_inversions_that_had_the_empty_prompt_for_a_missing_caption_go_on(command, saved, tmp_path, monkeypatch):
    (tmp_path / "clips/a.txt").unlink()
    keys = {"size": (32, 32), "frames": 1, "plan": QUICK, "arguments": {"max_sequence_length": 8}, "out": "out"}
    monkeypatch.setattr("vidmem._invmm.method.chance.SAMPLES", 1)
    first = vidmem.invert("clips", saved("WanPipeline"), mode="empty", progress=False, **keys)
    monkeypatch.setattr(Inverter, "_advance", lambda _: pytest.fail("it was inverted again"))
    for removed in (
        (),
        ("invmm.json", "work/inversions/*.checks.json"),
    ):  # a finished run, and a stopped one of the last release
        for file in [file for pattern in removed for file in Path("out").glob(pattern)]:
            file.unlink()
        again = vidmem.invert("clips", saved("WanPipeline"), progress=False, **keys)
        pd.testing.assert_frame_equal(again.scores, first.scores)
        assert "For captions, take another name" in str(again)


def test_a_repeated_command_keeps_its_descriptor_and_the_file_of_its_weights(command, saved, sscd, tmp_path, monkeypatch):
    monkeypatch.delenv("VIDMEM_WEIGHTS")
    named = Path(shutil.copy(sscd, tmp_path / "mine.onnx"))
    words = "clips/a.mp4", "--model", saved("WanPipeline"), "--frames", 1, "--json", *OPTIONS
    first = json.loads(command(*words, "--descriptor", "sscd-160", "--weights", named)[1])
    named.unlink()
    monkeypatch.setattr(Inverter, "_advance", lambda _: pytest.fail("it was inverted again"))
    assert json.loads(command(*words)[1])["settings"] == first["settings"]
    assert first["settings"]["descriptor"] == "sscd-160"


def test_inversions_by_a_network_that_is_gone_are_made_again(recalling, tmp_path):
    keys = {"plan": QUICK, "progress": False, "out": tmp_path / "out", "descriptor": "sscd-160"}
    item = {"known": Image.fromarray(Recaller.image)}
    first = vidmem.invert(item, recalling, **keys).record()
    (tmp_path / "out/inversions").mkdir(exist_ok=True)
    (tmp_path / "out/inversions/one.checkpoint").touch()
    (tmp_path / "out/weights.json").write_text(json.dumps({"sha256": "240436cc"}))
    stored = first | {"settings": first["settings"] | {"descriptor": "sscd-distilled-160"}}
    (tmp_path / "out/invmm.json").write_text(json.dumps(stored))
    assert vidmem.invert(item, recalling, **keys).record()["settings"] == first["settings"]
