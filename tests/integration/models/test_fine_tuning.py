"""Adapters, learned words and bare weights of a training: merged into the model that they are for, or a clear error."""

from __future__ import annotations

import copy

import pytest
import torch
from safetensors.torch import load_file, save_file

from refusals import refused
from vidmem._models.generation_spec import GenerationSpec
from vidmem._models.loading import load_pipeline

KINDS = {"text-to-video": "TextToVideoSDPipeline", "text-to-image": "StableDiffusionPipeline"}
PLAIN = "StableDiffusionPipeline"


@pytest.fixture
def reference(root):
    def load(kind: str = "text-to-image", **parts):
        return load_pipeline(GenerationSpec(KINDS[kind], str(root / "reference_models" / kind), **parts))

    return load


def adapter(path, scale=1.0, name=None):
    return {"path": str(path), "revision": None, "weight_name": name, "scale": scale}


def changes(pipeline, plain) -> dict[str, torch.Tensor]:
    """What differs between the weights of two denoisers, which must have the same names."""
    own, other = pipeline.unet.state_dict(), plain.unet.state_dict()
    assert list(own) == list(other)
    return {name: own[name] - other[name] for name in own if not torch.equal(own[name], other[name])}


@pytest.mark.parametrize("kind", KINDS)
def test_an_adapter_of_peft_adds_its_product_times_its_strength(kind, reference, tmp_path):
    from peft import LoraConfig, get_peft_model

    plain = reference(kind)
    settings = LoraConfig(r=4, lora_alpha=8, target_modules=["to_q", "to_v"], init_lora_weights=False)
    get_peft_model(copy.deepcopy(plain.unet), settings).save_pretrained(tmp_path)
    (tmp_path / "adapter_model.safetensors").rename(tmp_path / "step-9.safetensors")
    saved = load_file(tmp_path / "step-9.safetensors")
    found = changes(reference(kind, adapters=[adapter(tmp_path, 0.5)]), plain)
    assert len(found) == len(saved) // 2
    for name, change in found.items():
        down, up = (saved[f"base_model.model.{name.removesuffix('weight')}lora_{half}.weight"] for half in "AB")
        torch.testing.assert_close(change, 0.5 * 2 * up @ down, atol=1e-5, rtol=1e-3)  # alpha / r = 2


@pytest.mark.parametrize("kind", KINDS)
def test_adapters_of_diffusers_add_up(kind, reference, tmp_path):
    """Also for the U-Net of videos, for which diffusers itself has no loader."""
    plain, pairs = reference(kind), {}
    torch.manual_seed(0)
    for name, value in plain.unet.state_dict().items():
        if name.endswith("to_q.weight"):
            stem = f"unet.{name.removesuffix('.weight')}.lora"
            pairs |= {
                f"{stem}.down.weight": torch.randn(2, value.shape[1]),
                f"{stem}.up.weight": torch.randn(value.shape[0], 2),
            }
    save_file(pairs, tmp_path / "pytorch_lora_weights.safetensors", {"format": "pt"})
    found = changes(reference(kind, adapters=[adapter(tmp_path, 0.25), adapter(tmp_path, 0.5)]), plain)
    assert len(found) == len(pairs) // 2
    for name, change in found.items():
        down, up = (pairs[f"unet.{name.removesuffix('.weight')}.lora.{half}.weight"] for half in ("down", "up"))
        torch.testing.assert_close(change, 0.75 * up @ down, atol=1e-5, rtol=1e-3)


def test_half_precision_keeps_what_rounding_would_lose(reference, tmp_path):
    """A merged adapter would change few weights. Beside them, it changes what the network says as in float32."""
    plain, pairs = reference(), {}
    torch.manual_seed(0)
    for name, value in plain.unet.state_dict().items():
        if name.endswith("to_q.weight"):
            rows, columns = value.shape
            stem = f"unet.{name.removesuffix('.weight')}.lora"
            pairs |= {f"{stem}.down.weight": torch.randn(2, columns) / 30, f"{stem}.up.weight": torch.randn(rows, 2) / 30}
    save_file(pairs, tmp_path / "pytorch_lora_weights.safetensors", {"format": "pt"})
    layer = next(name for name in pairs if name.endswith("down.weight")).removeprefix("unet.").removesuffix(".lora.down.weight")
    adapted = reference(dtype="bfloat16", adapters=[adapter(tmp_path, 0.5), adapter(tmp_path, 0.5)]).unet.get_submodule(layer)
    seen = torch.randn(8, plain.unet.get_submodule(layer).weight.shape[1]).bfloat16()
    with torch.no_grad():
        added = adapted(seen).float() - adapted.base_layer(seen).float()
    down, up = (pairs[f"unet.{layer}.lora.{half}.weight"] for half in ("down", "up"))
    expected = seen.float() @ down.T @ up.T
    assert torch.corrcoef(torch.stack([added.flatten(), expected.flatten()]))[0, 1] > 0.9
    assert added.norm() / expected.norm() == pytest.approx(1, abs=0.25)


def test_an_adapter_that_fits_in_part_is_refused(reference, tmp_path):
    name = next(name for name in reference().unet.state_dict() if name.endswith("to_q.weight")).removesuffix(".weight")
    width = reference().unet.get_submodule(name).weight.shape[0]
    pairs = {f"unet.{place}.lora.{half}.weight": torch.ones(shape) for place in (name, "nowhere.to_q")
             for half, shape in (("down", (2, width)), ("up", (width, 2)))}  # fmt: skip
    save_file(pairs, tmp_path / "pytorch_lora_weights.safetensors", {"format": "pt"})
    refused(lambda: reference(adapters=[adapter(tmp_path)]), "1 of its 2 pairs of matrices fit")


def test_an_adapter_of_another_model_is_refused(reference, tmp_path):
    names = {"unet.nowhere.lora.down.weight": torch.ones(2, 8), "unet.nowhere.lora.up.weight": torch.ones(8, 2)}
    save_file(names, tmp_path / "pytorch_lora_weights.safetensors", {"format": "pt"})
    refused(lambda: reference(adapters=[adapter(tmp_path)]), "an adapter of this pipeline", str(tmp_path))


def test_a_learned_word_is_one_token(reference, tmp_path):
    width = reference().text_encoder.config.hidden_size
    learned = torch.arange(width).float()
    save_file({"<thing>": learned[None]}, tmp_path / "learned_embeds.safetensors", {"format": "pt"})
    pipeline = reference(words=[{"path": str(tmp_path), "revision": None, "weight_name": None, "word": None}])
    token = pipeline.tokenizer.convert_tokens_to_ids("<thing>")
    assert torch.equal(pipeline.text_encoder.get_input_embeddings().weight[token], learned)


def test_a_word_in_the_format_before_torch_1_6_is_learned(reference, tmp_path):
    learned, file = torch.arange(reference().text_encoder.config.hidden_size).float(), tmp_path / "learned_embeds.bin"
    words = [{"path": str(tmp_path), "revision": None, "weight_name": file.name, "word": None}]
    torch.save({"<thing>": learned}, file, _use_new_zipfile_serialization=False)
    pipeline = reference(words=words)
    token = pipeline.tokenizer.convert_tokens_to_ids("<thing>")
    assert torch.equal(pipeline.text_encoder.get_input_embeddings().weight[token], learned)
    for content, found in (({"<thing>": print}, "holds code"), ([learned], "a list without names")):
        torch.save(content, file, _use_new_zipfile_serialization=False)
        refused(lambda: reference(words=words), "a word of a textual inversion", found, str(file))


def test_bare_weights_replace_those_of_the_network(reference, root, tmp_path):
    trained = {name: value + 1 for name, value in load_file(root / "reference_models/text-to-image/unet" / FILE).items()}
    save_file(trained, tmp_path / "model.safetensors", {"format": "pt"})
    pipeline = reference(weights={"path": str(tmp_path), "weight_name": "model.safetensors"})
    for name, value in pipeline.unet.state_dict().items():
        assert torch.equal(value, trained[name].float())
    trained.popitem()
    save_file(trained, tmp_path / "model.safetensors", {"format": "pt"})
    refused(
        lambda: reference(weights={"path": str(tmp_path), "weight_name": None}),
        "the parameters of UNet2DConditionModel",
        "Missing",
    )


FILE = "diffusion_pytorch_model.safetensors"
