"""Pairs: one training item for each sample, as the video paper compares them.

Takes: descriptors, frames and content matches of the samples; descriptors and training sources of their corpus.
Makes: pairs by set, with their GSSCD. With `motion.search: pairs`, also the clip tables of the real videos that get flow.
"""


rule choose_pairs:
    input:
        descriptors="results/{run}/data/{set}/shards-content.json",
        frames="results/{run}/data/{set}/shards-frames.json",
        matches=collect("results/{{run}}/matches/{{set}}/{part}.content.parquet", part=audit.sample_shards),
        references=lambda wildcards: audit.corpus_list("content", corpus_of_set(wildcards)),
        sources=lambda wildcards: f"{audit.root}/data/corpus-{corpus_of_set(wildcards)}/sources.parquet",
        weights=weights_of(audit.descriptor_weights),
    output:
        "results/{run}/pairs/{set}.parquet",
    log:
        "results/{run}/logs/choose_pairs/{set}.log",
    benchmark:
        "results/{run}/benchmarks/choose_pairs/{set}.tsv"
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
        corpus="results/{run}/data/corpus-{corpus}/shards-clips.json",
        samples=pairs_of_corpus,
        excerpts="results/{run}/data/corpus-{corpus}/excerpts.parquet",
        negatives=collect("results/{{run}}/negatives/{{corpus}}/{part}.parquet", part=audit.sample_shards),
        findings=collect("results/{{run}}/verified/corpus-{{corpus}}/{part}.parquet", part=audit.sample_shards),
        listed=ancient(user_inputs(audit.label_files)),
    output:
        pairs="results/{run}/pairs/corpus-{corpus}.parquet",
        clips=[clip_table_of(f"results/{{run}}/data/corpus-{{corpus}}/{name}") for name in audit.paired_shards],
    log:
        "results/{run}/logs/list_paired_videos/{corpus}.log",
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
