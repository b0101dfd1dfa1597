"""Every tensor of a model's files arrives in its network with its scale, or the error names it."""

import copy
import shutil
from itertools import cycle

import diffusers
import pytest
import torch
from peft import LoraConfig, get_peft_model
from safetensors.torch import load_file, save_file
from transformers import CLIPTextModel

import checkpoints
from official_layouts import open_clip_names, random_weights
from refusals import refused
from single_files import (
    DENOISER,
    FP8_FORMS,
    HUNYUAN_NAMES,
    LTX_NAMES,
    WAN_NAMES,
    in_fp8,
    renamed,
    stable_diffusion_file,
    trained,
)
from vidmem._models.generation_spec import GenerationSpec
from vidmem._models.loading import load_pipeline
from vidmem._models.networks.precision import networks_of

SD, WAN = "StableDiffusionPipeline", "WanPipeline"


@pytest.fixture(scope="module")
def bases(tmp_path_factory):
    """Name -> a pipeline and the folder in which it is saved."""
    torch.manual_seed(0)
    wan, hunyuan, sd = checkpoints.wan(), checkpoints.hunyuan_video(), checkpoints.stable_diffusion()
    # diffusers converts single-stream blocks only at their published width.
    hunyuan.transformer = type(hunyuan.transformer).from_config(hunyuan.transformer.config, num_single_layers=0)
    sd.text_encoder.config.intermediate_size *= 4  # as in OpenCLIP
    sd.text_encoder = CLIPTextModel(sd.text_encoder.config)
    experts = type(wan)(**wan.components | {"transformer_2": copy.deepcopy(wan.transformer)}, boundary_ratio=0.875)
    made = {"wan": wan, "experts": experts, "hunyuan": hunyuan, "cog": checkpoints.cog_video_x(), "ltx": checkpoints.ltx()}
    found = {name: (pipeline, tmp_path_factory.mktemp(name)) for name, pipeline in (made | {"sd": sd}).items()}
    for pipeline, folder in found.values():
        pipeline.save_pretrained(folder)
    return found


@pytest.fixture
def load(bases, tmp_path):
    def loaded(base, state, name="high_noise.safetensors", folder=None, **keys):
        save_file(state, tmp_path / name)
        weights, (pipeline, own) = {"path": str(tmp_path), "weight_name": name}, bases[base]
        return load_pipeline(GenerationSpec(type(pipeline).__name__, str(folder or own), weights=weights, **keys))

    return loaded


def assert_holds(network, state):
    torch.testing.assert_close(network.state_dict(), state, rtol=0, atol=0)


OTHER_LAYOUTS = [
    ("wan", WAN_NAMES, ""), ("wan", {}, ""), ("experts", WAN_NAMES, DENOISER),
    ("hunyuan", HUNYUAN_NAMES, "model.model."), ("cog", {}, DENOISER), ("ltx", LTX_NAMES, DENOISER),
]  # fmt: skip


@pytest.mark.parametrize(("base", "names", "prefix", "form"), [
    *(("wan", WAN_NAMES, DENOISER, form) for form in FP8_FORMS),
    *((*layout, form) for layout, form in zip(OTHER_LAYOUTS, cycle(FP8_FORMS))),  # scales are applied before any renaming
])  # fmt: skip
def test_a_scaled_weight_is_its_tensor_times_its_scale(bases, load, base, names, prefix, form):
    dtype = torch.float8_e5m2 if form == "kijai" else torch.float8_e4m3fn
    stored, meant = in_fp8(trained(bases[base][0].transformer), form, dtype)
    loaded = load(base, renamed(stored, names, prefix))
    assert_holds(loaded.transformer, meant)
    for name in networks_of(loaded).keys() - {"transformer"}:
        assert_holds(getattr(loaded, name), getattr(bases[base][0], name).state_dict())


def test_fp8_without_scales_is_cast_and_the_formats_are_those_of_a_saved_pipeline(bases, load):
    state = {name: value.to(torch.float8_e4m3fn) for name, value in trained(bases["wan"][0].transformer).items()}
    saved = load_pipeline(GenerationSpec(WAN, str(bases["wan"][1]), dtype="bfloat16")).transformer.state_dict()
    loaded = load("wan", renamed(state, WAN_NAMES, DENOISER), dtype="bfloat16")
    assert_holds(loaded.transformer, {name: value.to(saved[name].dtype) for name, value in state.items()})


def test_a_file_with_all_networks_replaces_them_all(bases, load):
    base = bases["experts"][0]
    text, vae, denoiser = trained(base.text_encoder), trained(base.vae), trained(base.transformer_2)
    del text["encoder.embed_tokens.weight"]  # it is tied to shared.weight
    stored, meant = in_fp8(text)
    state = renamed(stored, {}, "text_encoders.umt5xxl.transformer.") | renamed(vae, {}, "vae.")
    state |= renamed(denoiser, WAN_NAMES, DENOISER) | {"text_encoders.umt5xxl.logit_scale": torch.ones(())}
    loaded = load("experts", state, "low_noise.safetensors")
    assert_holds(loaded.text_encoder, meant | {"encoder.embed_tokens.weight": meant["shared.weight"]})
    assert_holds(loaded.vae, vae)
    assert_holds(loaded.transformer_2, denoiser)
    assert_holds(loaded.transformer, base.transformer.state_dict())


def with_text(bases, kind):
    encoder = bases["sd"][0].text_encoder
    if kind == "open_clip":
        return stable_diffusion_file() | random_weights(
            open_clip_names("cond_stage_model.model.", 32, 2, encoder.config.vocab_size)
        )
    state = renamed(trained(encoder), {"^(text_model.)?": "text_model."}, "cond_stage_model.transformer.")
    return (
        stable_diffusion_file() | state | {"cond_stage_model.transformer.text_model.embeddings.position_ids": torch.arange(77)}
    )


@pytest.mark.parametrize("kind", ["clip", "open_clip"])
def test_a_checkpoint_of_stable_diffusion_loads_as_in_diffusers(bases, load, tmp_path, kind):
    ours, file = load("sd", with_text(bases, kind), "sd.safetensors"), tmp_path / "sd.safetensors"
    theirs = diffusers.StableDiffusionPipeline.from_single_file(file, config=str(bases["sd"][1]), local_files_only=True)
    for name, network in networks_of(theirs).items():
        assert_holds(getattr(ours, name), network.state_dict())


@pytest.mark.parametrize("has_one", [True, False])
def test_a_single_file_keeps_its_own_autoencoder_in_another_dtype(bases, load, has_one):
    state = {name: value for name, value in stable_diffusion_file().items() if has_one or "first_stage" not in name}
    loaded = load("sd", state, dtype="bfloat16", dtypes={"vae": "float32"})
    expected = state.get("first_stage_model.quant_conv.weight", bases["sd"][0].vae.quant_conv.weight)
    assert (torch.equal(loaded.vae.quant_conv.weight, expected), loaded.unet.dtype) == (True, torch.bfloat16)


def test_a_checkpoint_goes_under_a_motion_adapter(bases, tmp_path):
    (adapter := checkpoints.motion_adapter()).save_pretrained(tmp_path / "motion")
    save_file(state := stable_diffusion_file(), tmp_path / "sd.safetensors")
    keys = {"components": {"motion_adapter": {"path": str(tmp_path / "motion")}}, "weights": {"path": str(tmp_path)}}
    unet = load_pipeline(GenerationSpec("AnimateDiffPipeline", str(bases["sd"][1]), **keys)).unet
    assert torch.equal(unet.conv_in.weight, state[f"{DENOISER}input_blocks.0.0.weight"])
    assert_holds(unet.down_blocks[0].motion_modules, adapter.down_blocks[0].motion_modules.state_dict())


def test_a_base_needs_no_weights_of_what_the_file_has(bases, load, tmp_path):
    folder = shutil.copytree(bases["sd"][1], tmp_path / "bare", ignore=shutil.ignore_patterns("*.safetensors"))
    state = with_text(bases, "clip")
    bare, whole = load("sd", state, "a.safetensors", folder), load("sd", state, "b.safetensors")
    for name, network in networks_of(whole).items():
        assert_holds(getattr(bare, name), network.state_dict())


QUERY = f"{DENOISER}blocks.0.self_attn.q"

MISFITS = [
    ({f"{QUERY}.bias": None}, "Missing: blocks.0.attn1.to_q.bias"),
    ({f"{QUERY}.scale_weight": None}, "no scale"),
    ({f"{QUERY}.weight": None}, "none for blocks.0.self_attn.q.scale_weight"),
    ({f"{QUERY}.scale_weight": torch.ones(3, 3)}, "one scale for each tensor or row"),
    ({f"{QUERY}.weight": torch.ones(24, 24, dtype=torch.int8)}, "torch.int8"),
    ({f"{QUERY}.bias": torch.ones(24, dtype=torch.int8)}, "Not floating point"),
    ({f"{QUERY}.bias": torch.ones(5)}, "Of another shape: blocks.0.attn1.to_q.bias"),
    ({f"{QUERY}.weight_scale_2": torch.ones(1)}, "Not used: blocks.0.attn1.to_q.weight_scale_2"),
    ({f"{DENOISER}vace_blocks.0.after_proj.weight": torch.ones(2, 2)}, "Not used: vace_blocks.0"),
    ({"lora_unet_blocks_0.lora_up.weight": torch.ones(2, 2)}, "also lora_unet_blocks_0"),
    ({"vae.conv1.bias": torch.ones(32)}, "AutoencoderKLWan"),
    ({"text_encoders.clip_l.transformer.final_layer_norm.bias": torch.ones(2)}, "text_encoders.clip_l"),
]  # fmt: skip


@pytest.mark.parametrize(
    ("base", "change", "told"), [*(("wan", *one) for one in MISFITS), *(("experts", *one) for one in MISFITS[::3])]
)
def test_a_single_file_that_does_not_fit_is_refused_by_name(bases, load, base, change, told):
    state = renamed(in_fp8(trained(bases[base][0].transformer))[0], WAN_NAMES, DENOISER) | change
    refused(lambda: load(base, {name: value for name, value in state.items() if value is not None}), told, "high_noise")


@pytest.mark.parametrize(("name", "told"), [
    (f"{DENOISER}label_emb.0.0.weight", "Not used: label_emb"), ("first_stage_model.decoder.extra.weight", "Not used: decoder"),
    ("cond_stage_model.transformer.text_model.encoder.layers.7.mlp.fc1.bias", "layers.7"), ("v_pred", "v_prediction"),
])  # fmt: skip
def test_what_a_conversion_of_diffusers_would_drop_is_refused(bases, load, name, told):
    refused(lambda: load("sd", with_text(bases, "clip") | {name: torch.ones(2)}), told)


def test_names_that_diffusers_cannot_convert_are_refused(load):
    for base in ("cog", "hunyuan", "ltx", "wan", "sd"):
        refused(lambda base=base: load(base, {f"{DENOISER}mixins.patch_embed.proj.weight": torch.ones(2)}), "the parameters of")


def changed_copy(folder, destination, part, change):
    (file,) = (shutil.copytree(folder, destination) / part).glob("*.safetensors")
    save_file(change({name: value.clone() for name, value in load_file(file).items()}), file, {"format": "pt"})
    return destination


@pytest.mark.parametrize("part", ["transformer", "transformer_2", "vae", "text_encoder"])
@pytest.mark.parametrize(("extra", "apart"), [("encoder.block.9.weight", False), ("encoder.scale_weight", True)])
def test_a_saved_network_that_drops_a_tensor_is_refused(bases, tmp_path, part, extra, apart):
    base = bases["experts"][1]
    folder = changed_copy(base, tmp_path / "copy", part, lambda state: state | {extra: torch.ones(1)})
    spec = GenerationSpec(WAN, str(base if apart else folder), components={part: {"path": str(folder / part)}} if apart else {})
    refused(lambda: load_pipeline(spec), extra, str(folder / part), "`weights`" if "scale" in extra else "config.json")


def test_heads_and_constants_that_no_sample_needs_may_be_dropped(bases, tmp_path):
    more = {name: torch.ones(2) for name in ("text_projection.weight", "vision_model.post_layernorm.bias", "logit_scale")}
    folder = changed_copy(bases["sd"][1], tmp_path / "copy", "text_encoder", lambda state: state | more)
    assert_holds(load_pipeline(GenerationSpec(SD, str(folder))).text_encoder, bases["sd"][0].text_encoder.state_dict())


def test_a_shard_without_a_tensor_of_its_index_is_refused(bases, tmp_path):
    bases["wan"][0].transformer.save_pretrained(tmp_path, max_shard_size="20KB")
    file = min(tmp_path.glob("*.safetensors"))
    (lost, _), *kept = ((name, value.clone()) for name, value in load_file(file).items())
    save_file(dict(kept), file)
    spec = GenerationSpec(WAN, str(bases["wan"][1]), components={"transformer": {"path": str(tmp_path)}})
    refused(lambda: load_pipeline(spec), lost)


@pytest.mark.parametrize("lost", ["to_q.lora_A", "to_q.lora_B", "to_q"])
def test_an_adapter_that_lacks_a_matrix_is_refused(bases, tmp_path, lost):
    get_peft_model(copy.deepcopy(bases["sd"][0].unet), LoraConfig(target_modules=["to_q", "to_k"])).save_pretrained(tmp_path)
    file = tmp_path / "adapter_model.safetensors"
    save_file({name: value.clone() for name, value in load_file(file).items() if lost not in name}, file)
    spec = GenerationSpec(SD, str(bases["sd"][1]), adapters=[{"path": str(tmp_path), "scale": 1.0}])
    refused(lambda: load_pipeline(spec), "to_q.lora_")
