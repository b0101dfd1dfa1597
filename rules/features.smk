"""Features of every set of clips: SSCD descriptors of the frames, optical flow of the frame pairs.

Takes: frames and clip tables of a set, or the footage of a corpus whose frames are not stored; weights of the networks.
Makes: descriptors and flows by shard, each with a table of its rows; clip tables of corpora whose frames are not stored; the
background of each corpus, the motion that its clips have in common. Where the configuration asks for regions, they are described, too.
"""


include: "inputs/features.smk"


FLOW_ENVIRONMENT = TORCH_ENVIRONMENT if audit.flow_weights else "../envs/media.yaml"  # DIS needs no torch
FEATURE_ENVIRONMENT = TORCH_ENVIRONMENT if audit.descriptor_gpus or audit.flow_weights else "../envs/media.yaml"


rule describe_frames:
    input:
        frames=frames_of_shard,
        clips=audit.path(paths.CLIP_TABLE),
        weights=weights_of(audit.descriptor_weights),
    output:
        descriptors=audit.path(paths.DESCRIPTORS),
        rows=audit.path(paths.DESCRIPTOR_ROWS),
    log:
        log_of("describe_frames/{set}.{shard}"),
    benchmark:
        benchmark_of("describe_frames/{set}.{shard}")
    wildcard_constraints:
        set=none_of(audit.unstored),
    priority: by_set(FOR_CONTENT)
    conda:
        DESCRIPTOR_ENVIRONMENT
    threads: threads_of("describe_frames", share_of_cores())
    resources:
        **resources_of("describe_frames"),
    params:
        preset=lambda wildcards: audit.stored_preset_of(wildcards.set),
        batch=config["descriptors"]["batch"],
        code=RECIPES["describe_frames"],
    script:
        "../workflow_scripts/features/extract_features.py"


rule choose_negatives:
    input:
        audit.path(paths.SOURCES),
    output:
        audit.path(paths.REGION_NEGATIVES),
    log:
        log_of("choose_negatives/{corpus}"),
    priority: FOR_VERDICT
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("choose_negatives"),
    params:
        negatives=config["calibration"]["negatives"],
        seed=config["seed"],
        code=digest_of("choose_negatives"),
    script:
        "../workflow_scripts/features/choose_negatives.py"


rule describe_regions:
    input:
        frames=stored_frames,
        clips=audit.path(paths.CLIP_TABLE),
        negatives=chosen_negatives,
        weights=weights_of(audit.descriptor_weights),
    output:
        regions=audit.path(paths.REGIONS),
        rows=audit.path(paths.REGION_ROWS),
    log:
        log_of("describe_regions/{set}.{shard}"),
    benchmark:
        benchmark_of("describe_regions/{set}.{shard}")
    priority: by_set(FOR_VERDICT)
    conda:
        DESCRIPTOR_ENVIRONMENT
    threads: threads_of("describe_regions", share_of_cores())
    resources:
        **resources_of("describe_regions"),
    params:
        preset=config["descriptors"]["preset"],
        batch=config["descriptors"]["batch"],
        regions=audit.regions,
        corpora={name: config["corpora"][name] for name in audit.streamed},
        code=digest_of("describe_regions"),
    script:
        "../workflow_scripts/features/describe_regions.py"


rule compute_flow:
    input:
        frames=frames_of_shard,
        clips=lambda wildcards: audit.clip_table(wildcards.set, wildcards.shard),
        flow_weights=[weights_of(name) for name in audit.flow_weights],
        after=ancient(content_first) if can_order_jobs(this_run) else content_first,
    output:
        flows=audit.path(paths.FLOWS),
        pooled=windows_or_whole(audit.path(paths.POOLED_FLOWS), []),
        pairs=audit.path(paths.FLOW_ROWS),
    log:
        log_of(f"{FLOW_RULE}/{{set}}.{{shard}}"),
    benchmark:
        benchmark_of(f"{FLOW_RULE}/{{set}}.{{shard}}")
    wildcard_constraints:
        set=one_of([]) if audit.whole else none_of(audit.unstored),
    priority: by_set(FOR_VERDICT)
    conda:
        FLOW_ENVIRONMENT
    # Whole videos: the corpus and the samples at once.
    threads: threads_of(FLOW_RULE, share_of_cores(windows_or_whole(1, 2) * config["shards"]))
    resources:
        **resources_of(FLOW_RULE),
    params:
        **windows_or_whole({}, WHOLE_FLOW_KEYS),
        flow=audit.stored_flow,
        code=windows_or_whole(RECIPES["compute_flow"], RECIPES["flow_videos"]),
    script:
        "../workflow_scripts/features/extract_features.py"


# The same rule for whole videos (`coverage: whole`).
use rule compute_flow as flow_videos with:
    wildcard_constraints:
        set=none_of([]) if audit.whole else one_of([]),
        shard=rf"\d+|{one_of(audit.paired_shards)}",


rule fit_background:
    input:
        references=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="motion"),
        other=ancient(user_inputs(audit.background_files)),
    output:
        audit.path(paths.BACKGROUND),
    log:
        log_of("fit_background/{corpus}"),
    priority: FOR_VERDICT
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("fit_background"),
    params:
        seed=config["seed"],
        metric=config["motion"]["metric"],
        background=config["motion"]["background"],
        listed=digest_files(*audit.background_files),
        code=RECIPES["fit_background"],
    script:
        "../workflow_scripts/features/fit_background.py"


rule read_features:
    input:
        corpus_records,
        weights=weights_of(audit.descriptor_weights),
        flow_weights=[weights_of(name) for name in audit.flow_weights],
    output:
        clips=audit.path(paths.CLIP_TABLE, set="corpus-{corpus}"),
        descriptors=audit.path(paths.DESCRIPTORS, set="corpus-{corpus}"),
        rows=audit.path(paths.DESCRIPTOR_ROWS, set="corpus-{corpus}"),
        flows=audit.path(paths.FLOWS, set="corpus-{corpus}"),
        pooled=audit.path(paths.POOLED_FLOWS, set="corpus-{corpus}"),
        pairs=audit.path(paths.FLOW_ROWS, set="corpus-{corpus}"),
    log:
        log_of("read_features/{corpus}.{shard}"),
    benchmark:
        benchmark_of("read_features/{corpus}.{shard}")
    wildcard_constraints:
        corpus=one_of(name for name in audit.streamed if name not in audit.whole),
    priority: FOR_CONTENT
    conda:
        FEATURE_ENVIRONMENT
    threads: threads_of("read_features", share_of_cores())
    resources:
        **resources_of("read_features"),
    params:
        shards=shard_count,
        corpus=corpus_footage,
        listed=digest_shard,
        preset=lambda wildcards: audit.stored_preset_of(f"corpus-{wildcards.corpus}"),
        batch=config["descriptors"]["batch"],
        flow=config["flow"],
        code=RECIPES["read_features"],
    script:
        "../workflow_scripts/inputs/read_corpus.py"


# Whole videos: only keyframes are described, and flow_videos follows.
rule read_videos:
    input:
        corpus_records,
        weights=weights_of(audit.descriptor_weights),
    output:
        clips=audit.path(paths.CLIP_TABLE, set="corpus-{corpus}"),
        descriptors=audit.path(paths.DESCRIPTORS, set="corpus-{corpus}"),
        rows=audit.path(paths.DESCRIPTOR_ROWS, set="corpus-{corpus}"),
    log:
        log_of("read_videos/{corpus}.{shard}"),
    benchmark:
        benchmark_of("read_videos/{corpus}.{shard}")
    wildcard_constraints:
        corpus=one_of(audit.whole),
    priority: FOR_CONTENT
    conda:
        DESCRIPTOR_ENVIRONMENT
    threads: threads_of("read_videos", share_of_cores())
    resources:
        **resources_of("read_videos"),
    params:
        shards=shard_count,
        corpus=corpus_footage,
        listed=digest_shard,
        preset=corpus_preset,
        longest_s=LONGEST_S,
        code=RECIPES["read_videos"],
    script:
        "../workflow_scripts/inputs/read_corpus.py"
