"""Training of the reference models (small models with known training data). An audit trains only a model with the key `trained`.

Takes: frames and clip tables of the training corpus; weights of SSCD.
Makes: an autoencoder; models in the format of diffusers, each with a card and a record of its training.
"""

# A corpus that is searched whole stores no frames. A training then gets a copy of its own: the first window of every video.
_TRAINING_FOLDER = "train" if config["train"]["corpus"] in audit.streamed else "data"
_TRAINING_SET = f"corpus-{config['train']['corpus']}"
_TRAINING_SHARDS = [f"{audit.root}/{_TRAINING_FOLDER}/{_TRAINING_SET}/{shard}" for shard in audit.shards_of(_TRAINING_SET)]


use rule read_corpus as read_training_frames with:
    output:
        frames="results/{run}/train/corpus-{corpus}/{shard}.frames.npy",
        clips="results/{run}/train/corpus-{corpus}/{shard}.clips.parquet",
    log:
        "results/{run}/logs/read_training_frames/{corpus}.{shard}.log",
    benchmark:
        "results/{run}/benchmarks/read_training_frames/{corpus}.{shard}.tsv"
    wildcard_constraints:
        corpus=one_of(audit.streamed),


rule train_autoencoder:
    input:
        frames=[f"{stem}.frames.npy" for stem in _TRAINING_SHARDS],
        weights=weights_of(audit.descriptor_weights),
    output:
        "results/{run}/train/autoencoder/config.json",
        "results/{run}/train/autoencoder/diffusion_pytorch_model.safetensors",
        ceiling="results/{run}/train/autoencoder/ceiling.json",
    log:
        "results/{run}/logs/train_autoencoder.log",
    conda:
        TORCH_ENVIRONMENT
    threads: threads_of("train_autoencoder", 2)
    resources:
        **resources_of("train_autoencoder"),
    params:
        seed=config["seed"],
        plan=config["train"]["autoencoder"],
        code=RECIPES["train_autoencoder"],
        preset=config["descriptors"]["preset"],
    script:
        "../workflow_scripts/on_request/train_autoencoder.py"


rule train_model:
    input:
        frames=[f"{stem}.frames.npy" for stem in _TRAINING_SHARDS],
        clips=[f"{stem}.clips.parquet" for stem in _TRAINING_SHARDS],
        autoencoder=f"{audit.root}/train/autoencoder/config.json",
        ceiling=f"{audit.root}/train/autoencoder/ceiling.json",
    output:
        f"{config['train']['output']}/{{kind}}/model_index.json",
        card=f"{config['train']['output']}/{{kind}}/README.md",
        history=f"{config['train']['output']}/{{kind}}/training.json",
    log:
        f"{config['train']['output']}/{{kind}}/training.log",
    wildcard_constraints:
        kind=one_of(config["train"]["models"]),
    conda:
        TORCH_ENVIRONMENT
    threads: threads_of("train_model", 2)
    resources:
        **resources_of("train_model"),
    params:
        seed=config["seed"],
        plan=lookup("train/models/{kind}", within=config),
        recipe=RECIPES["train_model"],
        corpus=lambda wildcards: audit.footage(config["train"]["corpus"]),
        checkpoint=lambda wildcards: f"{audit.root}/train/{wildcards.kind}.checkpoint",
    script:
        "../workflow_scripts/on_request/train_model.py"
