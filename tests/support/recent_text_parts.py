"""Small random language models that recent pipelines use as text encoders, and a tokenizer of their kind."""

from __future__ import annotations

import transformers
from tokenizers import Tokenizer, decoders, models, pre_tokenizers

from text_parts import WIDTH

SPECIAL = [
    "<|endoftext|>",
    "<|im_start|>",
    "<|im_end|>",
    "<|vision_start|>",
    "<|vision_end|>",
    "[IMG]",
    "[IMG_BREAK]",
    "[IMG_END]",
]
VOCABULARY = 256 + len(SPECIAL)
CHAT = (
    "{% for message in messages %}<|im_start|>{{ message.role }}\n"
    "{% if message.content is string %}{{ message.content }}"
    "{% else %}{% for part in message.content %}{{ part.text }}{% endfor %}{% endif %}<|im_end|>\n{% endfor %}"
    "{% if add_generation_prompt %}<|im_start|>assistant\n{% endif %}"
)
LANGUAGE = {
    "vocab_size": VOCABULARY, "hidden_size": WIDTH, "intermediate_size": WIDTH, "num_attention_heads": 2,
    "num_key_value_heads": 2, "pad_token_id": 0, "bos_token_id": 1, "eos_token_id": 2, "initializer_range": 0.2,
}  # fmt: skip
NARROW = 8
"""Width of the encoders of which a pipeline reads layers as deep as the thirtieth."""
DEEP = LANGUAGE | {"hidden_size": NARROW, "intermediate_size": NARROW, "num_attention_heads": 1, "num_key_value_heads": 1}
VISION = {"hidden_size": 8, "intermediate_size": 8, "num_hidden_layers": 1, "num_attention_heads": 1, "image_size": 28}


def byte_vocabulary() -> dict[str, int]:
    return {token: place for place, token in enumerate([*SPECIAL, *sorted(pre_tokenizers.ByteLevel.alphabet())])}


def qwen_tokenizer() -> transformers.Qwen2Tokenizer:
    """One token a byte, with a chat template: a longer prompt has more tokens."""
    return transformers.Qwen2Tokenizer(
        vocab=byte_vocabulary(), merges=[], eos_token="<|im_end|>", extra_special_tokens=SPECIAL[1:], chat_template=CHAT
    )


def byte_tokenizer() -> transformers.PreTrainedTokenizerFast:
    """The same tokens in the general class. It stands for Flux 2's processor, which would need torchvision."""
    backend = Tokenizer(models.BPE(byte_vocabulary(), []))
    backend.pre_tokenizer, backend.decoder = pre_tokenizers.ByteLevel(add_prefix_space=False), decoders.ByteLevel()
    backend.add_special_tokens(SPECIAL)
    return transformers.PreTrainedTokenizerFast(
        tokenizer_object=backend, pad_token=SPECIAL[0], eos_token="<|im_end|>", chat_template=CHAT
    )


def qwen_vl() -> transformers.Qwen2_5_VLForConditionalGeneration:
    """Of two layers."""
    rope = {"rope_type": "default", "mrope_section": [2, 3, 3], "rope_theta": 1e6}
    config = transformers.Qwen2_5_VLConfig(
        text_config=LANGUAGE | {"num_hidden_layers": 2, "rope_parameters": rope},
        vision_config={"depth": 1, "hidden_size": 8, "intermediate_size": 8, "num_heads": 1, "out_hidden_size": WIDTH},
    )
    return transformers.Qwen2_5_VLForConditionalGeneration(config).eval()


def qwen_3() -> transformers.Qwen3ForCausalLM:
    return transformers.Qwen3ForCausalLM(transformers.Qwen3Config(**DEEP, head_dim=NARROW, num_hidden_layers=28)).eval()


def mistral_3() -> transformers.Mistral3ForConditionalGeneration:
    config = transformers.Mistral3Config(
        text_config=DEEP | {"model_type": "mistral", "head_dim": NARROW, "num_hidden_layers": 31, "sliding_window": None},
        vision_config=VISION | {"model_type": "pixtral", "patch_size": 14},
        image_token_index=SPECIAL.index("[IMG]"),
    )
    return transformers.Mistral3ForConditionalGeneration(config).eval()


def gemma_3() -> transformers.Gemma3ForConditionalGeneration:
    """Of one layer."""
    config = transformers.Gemma3Config(
        text_config=LANGUAGE | {"head_dim": 16, "num_hidden_layers": 1},
        vision_config=VISION | {"patch_size": 14},
        mm_tokens_per_image=4,
    )
    return transformers.Gemma3ForConditionalGeneration(config).eval()
