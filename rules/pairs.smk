"""Pairs: one training item for each sample, as the video paper compares them.

Takes: descriptors, frames and content matches of the samples; descriptors and training sources of their corpus.
Makes: pairs by set, with their GSSCD. With `motion.search: pairs`, also the clip tables of the real videos that get flow.
"""


rule choose_pairs:
    input:
        descriptors=audit.path(paths.SHARD_LIST, kind="content"),
        frames=audit.path(paths.SHARD_LIST, kind="frames"),
        matches=audit.each(paths.MATCHES, part=audit.sample_shards, kind="content"),
        references=lambda wildcards: audit.corpus_list("content", corpus_of_set(wildcards)),
        sources=lambda wildcards: audit.path(paths.SOURCES, corpus=corpus_of_set(wildcards)),
        weights=weights_of(audit.descriptor_weights),
    output:
        audit.path(paths.PAIRS),
    log:
        log_of("choose_pairs/{set}"),
    benchmark:
        benchmark_of("choose_pairs/{set}")
    wildcard_constraints:
        set="(generated|mitigated)-[a-z0-9-]+",
    priority: FOR_VERDICT if audit.only_pairs else 0
    conda:
        windows_or_whole("../envs/media.yaml", DESCRIPTOR_ENVIRONMENT)
    threads: threads_of("choose_pairs", windows_or_whole(1, share_of_cores(2)))
    resources:
        **resources_of("choose_pairs"),
    params:
        seed=config["seed"],
        only_pairs=audit.only_pairs,
        code=digest_of("choose_pairs"),
    script:
        "../workflow_scripts/search/choose_pairs.py"


rule list_paired_videos:
    input:
        corpus=audit.path(paths.SHARD_LIST, set="corpus-{corpus}", kind="clips"),
        samples=lambda wildcards: audit.pairs_of_samples(wildcards.corpus),
        excerpts=audit.path(paths.EXCERPTS),
        negatives=audit.each(paths.NEGATIVES, part=audit.sample_shards),
        findings=audit.each(paths.VERIFIED, set="corpus-{corpus}", part=audit.sample_shards),
        listed=ancient(user_inputs(audit.label_files)),
    output:
        pairs=audit.path(paths.PAIRS, set="corpus-{corpus}"),
        clips=[audit.clip_table("corpus-{corpus}", shard) for shard in audit.paired_shards],
    log:
        log_of("list_paired_videos/{corpus}"),
    priority: FOR_VERDICT
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("list_paired_videos"),
    params:
        seed=config["seed"],
        controls=config["controls"],
        listed=digest_files(*audit.label_files),
        code=digest_of("list_paired_videos"),
    script:
        "../workflow_scripts/search/list_paired_videos.py"
