"""The audited model is the one that the library's own documented call gives: over dtype, offload and unequal adapters."""

import copy
import json
from pathlib import Path

import diffusers
import numpy as np
import pytest
import torch
from peft import LoraConfig, OFTConfig, get_peft_model
from safetensors.torch import load_file, save_file

import checkpoints
from refusals import refused
from sampling import samples_of
from vidmem._base.seeding import torch_stream
from vidmem._models.generation.adapter import PipelineAdapter, Request
from vidmem._models.generation_spec import GenerationSpec
from vidmem._models.loading import load_pipeline
from vidmem._models.networks.precision import main_dtype
from vidmem._models.trainer_outputs import last_checkpoint, place_trainings

SD, WAN = "StableDiffusionPipeline", "WanPipeline"
SHORT_TEXT = {SD: {}, WAN: {"max_sequence_length": 16}, "FluxPipeline": {"max_sequence_length": 16}}
"""Arguments without which a prompt is padded to 512 tokens."""


def pairs_of(network, prefix, ends, seed):
    stream, pairs = torch.Generator().manual_seed(seed), {}
    for name, layer in network.named_modules():
        if name.endswith(ends):
            down, up = (torch.randn(shape, generator=stream) / 2 for shape in ((2, layer.in_features), (layer.out_features, 2)))
            pairs |= {f"{prefix}.{name}.lora_A.weight": down, f"{prefix}.{name}.lora_B.weight": up}
    return pairs


def flux():
    transformer = diffusers.FluxTransformer2DModel(
        patch_size=1, in_channels=16, num_layers=1, num_single_layers=1, attention_head_dim=16, num_attention_heads=2,
        joint_attention_dim=2 * checkpoints.WIDTH, pooled_projection_dim=checkpoints.WIDTH, axes_dims_rope=[4, 4, 8],
    )  # fmt: skip
    sd = checkpoints.stable_diffusion()
    texts = sd.text_encoder, sd.tokenizer, checkpoints.t5_encoder(), checkpoints.t5_tokenizer()
    return diffusers.FluxPipeline(checkpoints.flow_schedule(), checkpoints.vae(shift_factor=0.0), *texts, transformer)


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    """Saved pipelines by their classes, each with the adapters high_noise and low_noise, which change other layers."""
    folder = tmp_path_factory.mktemp("library")
    torch.manual_seed(0)
    wan = checkpoints.wan()
    experts = type(wan)(**wan.components | {"transformer_2": copy.deepcopy(wan.transformer)}, boundary_ratio=0.875)
    for pipeline in (checkpoints.stable_diffusion(), experts, flux()):
        name, part = type(pipeline).__name__, "unet" if hasattr(pipeline, "unet") else "transformer"
        pipeline.save_pretrained(folder / name)
        for seed, (noise, ends) in enumerate([("high", ("to_q", "to_v")), ("low", ("to_v", "to_k"))]):
            text = pairs_of(pipeline.text_encoder, "text_encoder", ("q_proj", "v_proj"), seed) if seed else {}
            save_file(pairs_of(getattr(pipeline, part), part, ends, seed) | text, folder / f"{name}_{noise}_noise.safetensors")
    return folder


def adapter(file, scale=1.0, **more):
    return {"path": str(file.parent), "revision": None, "weight_name": file.name, "scale": scale, **more}


def spec_of(home, name, **keys):
    return GenerationSpec(name, str(home / name), steps=3, guidance=2.0, frames=5, size=(32, 32), batch=1, **keys)


def documented(home, name, dtype, offload, files, device):
    dtype, apart = getattr(torch, dtype), {}
    if name == WAN:
        apart["vae"] = diffusers.AutoencoderKLWan.from_pretrained(home / name, subfolder="vae", dtype=torch.float32)
    pipeline = getattr(diffusers, name).from_pretrained(home / name, dtype=dtype, **apart)
    for place, file in enumerate(files):
        second = {"load_into_transformer_2": True} if name == WAN and place else {}
        pipeline.load_lora_weights(file.parent, weight_name=file.name, adapter_name=str(place), **second)
    pipeline.set_adapters(["0", "1"], [0.3, 1.4])
    pipeline.to(device) if offload == "none" else getattr(pipeline, f"enable_{offload}_cpu_offload")(device=device)
    call = {"height": 32, "width": 32, "num_inference_steps": 3, "guidance_scale": 2.0} | (
        {"num_frames": 5} if name == WAN else {}
    )
    made = pipeline(prompt=["a ball"], generator=[torch_stream(0, "p", 0)], output_type="np", **call, **SHORT_TEXT[name])[0][0]
    return np.round(np.clip(made, 0, 1) * 255).reshape(-1, 32, 32, 3)


@pytest.mark.filterwarnings("ignore:Already found a `peft_config`")  # peft, when diffusers loads a second adapter
@pytest.mark.parametrize(("name", "dtype", "offload"), [
    *((name, dtype, "none") for name in (SD, WAN, "FluxPipeline") for dtype in ("float32", "bfloat16")),
    (SD, "bfloat16", "sequential"), (SD, "float32", "model"), (WAN, "bfloat16", "model"), (WAN, "float32", "sequential"),
])  # fmt: skip
def test_a_sample_is_that_of_the_documented_call(home, name, dtype, offload, request):
    device = "cpu" if offload == "none" else request.getfixturevalue("cuda")
    files = [home / f"{name}_{noise}_noise.safetensors" for noise in ("high", "low")]
    adapters = [adapter(files[0], 0.3), adapter(files[1], 1.4)]
    spec = spec_of(home, name, dtype=dtype, offload=offload, adapters=adapters, arguments=SHORT_TEXT[name])
    (sample,) = samples_of(PipelineAdapter(spec, 0, device), [Request("p", "a ball", 0)])
    assert sample.status == "ok", sample.reason
    # Merged weights round otherwise than an adapter beside them.
    assert np.abs(sample.frames - documented(home, name, dtype, offload, files, device)).max() <= (dtype == "float32")


def test_the_pretended_gpu_refuses_a_mix_of_devices(cuda):
    there = torch.ones(2, device=cuda) * 2
    assert (there.device.type, there.cpu().numpy().tolist()) == ("cuda", [2, 2])
    for mixed in (lambda: there + torch.ones(2), there.numpy, lambda: torch.ones(3)[there.long()]):
        with pytest.raises((RuntimeError, TypeError)):
            mixed()


def test_an_adapter_of_two_experts_names_its_own(home, tmp_path):
    (file := tmp_path / "mine.safetensors").write_bytes((home / f"{WAN}_low_noise.safetensors").read_bytes())
    refused(lambda: load_pipeline(spec_of(home, WAN, adapters=[adapter(file)])), "two networks", "component: transformer_2")
    plain, tuned = (load_pipeline(spec_of(home, WAN, adapters=own)) for own in ([], [adapter(file, component="transformer_2")]))
    same = [
        all(map(torch.equal, getattr(plain, name).parameters(), getattr(tuned, name).parameters()))
        for name in ("transformer", "transformer_2")
    ]
    assert same == [True, False]


@pytest.mark.parametrize(("name", "key", "told"), [
    (SD, "unet.mid_block.attentions.0.proj_in.dora_scale", "of DoRA"), (WAN, "lycoris_blocks_0_attn1_to_q.lokr_w1", "of LoKr"),
    (WAN, "text_encoder.encoder.block.0.layer.0.SelfAttention.q.lora_B.weight", "text_encoder.encoder"),
])  # fmt: skip
def test_a_tensor_that_is_not_applied_is_refused_by_name(home, tmp_path, name, key, told):
    file = tmp_path / "high_noise.safetensors"
    save_file(load_file(home / f"{name}_high_noise.safetensors") | {key: torch.ones(4, 2)}, file)
    refused(lambda: load_pipeline(spec_of(home, name, adapters=[adapter(file)])), "1 tensors", told)


def test_weights_of_comfyui_beside_a_configuration_of_peft_load_as_they_do_alone(home, tmp_path):
    pairs = load_file(home / f"{WAN}_high_noise.safetensors")
    for ours, theirs in (("transformer.", "diffusion_model."), ("attn1.to_", "self_attn."), ("attn2.to_", "cross_attn.")):
        pairs = {key.replace(ours, theirs): value for key, value in pairs.items()}
    save_file(pairs, file := tmp_path / "adapter_model.safetensors")
    (tmp_path / "adapter_config.json").write_text(json.dumps({"peft_type": "LORA", "r": 2}))
    files = adapter(file, component="transformer"), adapter(home / f"{WAN}_high_noise.safetensors")
    one, other = (load_pipeline(spec_of(home, WAN, adapters=[own])).transformer for own in files)
    assert all(map(torch.equal, one.parameters(), other.parameters()))


def test_two_adapters_of_peft_keep_their_scales_in_half_precision(home, tmp_path):
    plain = load_pipeline(spec_of(home, SD)).unet
    get_peft_model(plain, LoraConfig(r=2, lora_alpha=4, target_modules=["to_q"], lora_dropout=0.5)).save_pretrained(tmp_path)
    both = [adapter(tmp_path / "adapter_model.safetensors", scale) for scale in (0.25, 3.0)]
    unet = load_pipeline(spec_of(home, SD, dtype="bfloat16", adapters=both)).unet
    layer = next(layer for name, layer in unet.named_modules() if name.endswith("to_q"))
    assert [layer.scaling[name] for name in layer.active_adapters] == [0.5, 6]
    assert not any(part.training for part in unet.modules())


def test_a_module_that_peft_saved_whole_outlasts_the_next_adapter(home, tmp_path):
    tuned = get_peft_model(
        load_pipeline(spec_of(home, SD)).unet, LoraConfig(target_modules=["to_q"], modules_to_save=["conv_out"])
    )
    torch.nn.init.constant_(tuned.conv_out.modules_to_save["default"].bias, 7)
    tuned.save_pretrained(tmp_path)
    both = [adapter(tmp_path / "adapter_model.safetensors"), adapter(home / f"{SD}_high_noise.safetensors")]
    layer = load_pipeline(spec_of(home, SD, dtype="bfloat16", adapters=both)).unet.conv_out
    assert layer(torch.zeros(1, layer.in_channels, 2, 2, dtype=torch.bfloat16)).unique().tolist() == [7]


def test_an_adapter_without_a_scale_takes_only_that_of_one(home, tmp_path):
    method = OFTConfig(r=0, oft_block_size=2, target_modules=["to_q"], init_weights=False)
    get_peft_model(load_pipeline(spec_of(home, SD)).unet, method).save_pretrained(tmp_path)
    file = tmp_path / "adapter_model.safetensors"
    plain, tuned = (load_pipeline(spec_of(home, SD, adapters=own)).unet for own in ([], [adapter(file)]))
    assert not all(map(torch.equal, plain.parameters(), tuned.parameters()))
    refused(lambda: load_pipeline(spec_of(home, SD, adapters=[adapter(file, 0.5)])), "scale: 1")


def test_an_autoencoder_in_float32_decodes_latents_of_half_precision(home):
    made = PipelineAdapter(spec_of(home, SD, dtype="bfloat16", dtypes={"vae": "float32"}), 0)
    assert [(one.status, one.reason) for one in samples_of(made, [Request("p", "a ball", 0)])] == [("ok", "")]


def test_a_single_file_is_for_the_expert_that_it_names(home, tmp_path):
    plain = load_pipeline(spec_of(home, WAN))
    state = {f"model.diffusion_model.{key}": value + 1 for key, value in plain.transformer_2.state_dict().items()}
    for ours, theirs in (("model.scale_shift_table", "model.head.modulation"), (".norm2.", ".norm3.")):
        state = {key.replace(ours, theirs): value for key, value in state.items()}
    save_file(state, tmp_path / "low_noise.safetensors")
    tuned = load_pipeline(spec_of(home, WAN, weights={"path": str(tmp_path), "weight_name": "low_noise.safetensors"}))
    moved = [
        getattr(tuned, name).proj_out.bias - getattr(plain, name).proj_out.bias for name in ("transformer", "transformer_2")
    ]
    assert [round(one.mean().item()) for one in moved] == [0, 1]


def test_each_component_has_its_dtype(home):
    loaded = load_pipeline(spec_of(home, WAN, dtype="bfloat16", dtypes={"text_encoder": "float32"}))
    found = [main_dtype(part) for part in (loaded.transformer, loaded.vae, loaded.text_encoder)]
    assert found == [torch.bfloat16, torch.float32, torch.float32]
    refused(lambda: load_pipeline(spec_of(home, WAN, dtypes={"unet": "float32"})), "dtypes", "unet")


def test_a_trained_text_encoder_keeps_its_class(saved):
    folder = saved("StableDiffusionXLPipeline")
    parts = {"text_encoder_2": {"path": str(folder / "text_encoder_2")}}
    loaded = load_pipeline(GenerationSpec("StableDiffusionXLPipeline", str(folder), components=parts))
    assert type(loaded.text_encoder_2).__name__ == "CLIPTextModelWithProjection"


def test_quantization_and_device_map_reach_diffusers(home, monkeypatch):
    seen, load = {}, diffusers.WanPipeline.from_pretrained

    def spied(folder, device_map, quantization_config, **options):
        seen.update(vars(quantization_config), device_map=device_map)
        return load(folder, **options)

    monkeypatch.setattr(diffusers.WanPipeline, "from_pretrained", spied)
    asked = {"backend": "bitsandbytes_4bit", "components": ["transformer"], "arguments": {"load_in_4bit": True}}
    made = PipelineAdapter(spec_of(home, WAN, quantization=asked, device_map="balanced"), 0, "cuda")
    told = [seen[key] for key in ("quant_backend", "components_to_quantize", "quant_kwargs", "device_map")]
    assert (told, made.pipeline.device.type) == ([*asked.values(), "balanced"], "cpu")
    refused(lambda: load_pipeline(spec_of(home, WAN, quantization=asked | {"backend": "other"})), "quantization", "other")


@pytest.mark.parametrize("stem", ["style", "x_v1", "take-2"])
def test_the_checkpoint_without_a_number_is_the_last(home, tmp_path, stem):
    for end in ("-000004", "-000008", ""):
        (tmp_path / f"{stem}{end}.safetensors").write_bytes((home / f"{SD}_high_noise.safetensors").read_bytes())
    config = {"models": {"m": {"path": str(tmp_path / "*.safetensors"), "base": str(home / SD)}}}
    again = copy.deepcopy(config)
    place_trainings(again, place_trainings(config).patterns)
    found = [(model["trained_steps"], model["adapters"][0]["weight_name"]) for model in config["models"].values()]
    assert found == [(4, f"{stem}-000004.safetensors"), (8, f"{stem}-000008.safetensors"), (12, f"{stem}.safetensors")]
    assert (again, [*config["models"]]) == (config, ["m-4", "m-8", "m-last"])


@pytest.mark.parametrize(("stems", "last"), [
    (["x-100", "x-200", "x-final"], "x-final"), (["x-100", "x-200", "x-best"], None), (["x-100", "x-200", "x-200-ema-1"], None),
])  # fmt: skip
def test_no_other_checkpoint_is_taken_for_the_last(stems, last):
    assert last_checkpoint([*map(Path, stems)]) == (last and Path(last))
