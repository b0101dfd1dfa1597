"""The configurations of Wan 2.1 at 1.3 and at 14 billion parameters, without weights."""

import json

TRANSFORMERS = {
    "1.3B": {"num_attention_heads": 12, "attention_head_dim": 128, "ffn_dim": 8960, "num_layers": 30},
    "14B": {"num_attention_heads": 40, "attention_head_dim": 128, "ffn_dim": 13824, "num_layers": 40},
}
TEXT_ENCODER = {
    "vocab_size": 256384, "d_model": 4096, "d_kv": 64, "d_ff": 10240, "num_layers": 24, "num_heads": 64,
    "feed_forward_proj": "gated-gelu",
}  # fmt: skip
INDEX = {
    "_class_name": "WanPipeline", "scheduler": ["diffusers", "UniPCMultistepScheduler"],
    "text_encoder": ["transformers", "UMT5EncoderModel"], "tokenizer": ["transformers", "T5TokenizerFast"],
    "transformer": ["diffusers", "WanTransformer3DModel"], "vae": ["diffusers", "AutoencoderKLWan"],
}  # fmt: skip


def save_configurations(folder, name):
    """The JSON files that the published repository has."""
    files = {
        "model_index.json": INDEX,
        "transformer/config.json": {"_class_name": "WanTransformer3DModel", "patch_size": [1, 2, 2], **TRANSFORMERS[name]},
        "vae/config.json": {"_class_name": "AutoencoderKLWan", "temperal_downsample": [False, True, True], "z_dim": 16},
        "text_encoder/config.json": TEXT_ENCODER,
        "scheduler/scheduler_config.json": {
            "_class_name": "UniPCMultistepScheduler", "prediction_type": "flow_prediction", "use_flow_sigmas": True,
        },
    }  # fmt: skip
    for file, content in files.items():
        (folder / file).parent.mkdir(parents=True, exist_ok=True)
        (folder / file).write_text(json.dumps(content))
    return folder
