"""Training of the reference models (small models with known training data). An audit trains only a model with the key `trained`.

Takes: frames and clip tables of the training corpus; weights of SSCD.
Makes: an autoencoder; models in the format of diffusers, each with a card and a record of its training.
"""


rule read_training_frames:
    input:
        corpus_records,
    output:
        frames=audit.path(paths.TRAINING_FRAMES),
        clips=audit.path(paths.TRAINING_CLIPS),
    log:
        log_of("read_training_frames/{corpus}.{shard}"),
    benchmark:
        benchmark_of("read_training_frames/{corpus}.{shard}")
    wildcard_constraints:
        corpus=one_of(audit.streamed),
    priority: FOR_CONTENT
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("read_corpus"),
    params:
        shards=shard_count,
        corpus=corpus_footage,
        listed=digest_shard,
        code=RECIPES["read_corpus"],
    script:
        "../workflow_scripts/on_request/read_training_frames.py"


rule train_autoencoder:
    input:
        frames=audit.training_files(paths.TRAINING_FRAMES, paths.FRAMES),
        weights=weights_of(audit.descriptor_weights),
    output:
        audit.path(paths.AUTOENCODER / "config.json"),
        audit.path(paths.AUTOENCODER / "diffusion_pytorch_model.safetensors"),
        ceiling=audit.path(paths.AUTOENCODER_CEILING),
    log:
        log_of("train_autoencoder"),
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
        frames=audit.training_files(paths.TRAINING_FRAMES, paths.FRAMES),
        clips=audit.training_files(paths.TRAINING_CLIPS, paths.CLIP_TABLE),
        autoencoder=audit.path(paths.AUTOENCODER / "config.json"),
        ceiling=audit.path(paths.AUTOENCODER_CEILING),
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
    script:
        "../workflow_scripts/on_request/train_model.py"
