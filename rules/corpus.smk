"""Corpus: footage of every source as frames of one size, one job a shard. features.smk reads corpora that keep no frames.

Takes: lists and folders of the user; data sets that the fetch stage downloaded.
Makes: frames and clip tables by shard; lists of the shards of every set.
"""


rule read_corpus:
    input:
        corpus_records,
    output:
        frames=audit.path(paths.FRAMES, set="corpus-{corpus}"),
        clips=audit.path(paths.CLIP_TABLE, set="corpus-{corpus}"),
    log:
        log_of("read_corpus/{corpus}.{shard}"),
    benchmark:
        benchmark_of("read_corpus/{corpus}.{shard}")
    wildcard_constraints:
        corpus=one_of(name for name in config["corpora"] if name not in audit.streamed),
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
        "../workflow_scripts/inputs/read_corpus.py"


rule list_shards:
    input:
        unpack(shards_to_list),
    output:
        audit.path(paths.SHARD_LIST),
    log:
        log_of("list_shards/{set}.{kind}"),
    wildcard_constraints:
        kind=one_of(LISTED_SHARDS),
    priority: by_set(FOR_CONTENT)
    localrule: True
    conda:
        "../envs/media.yaml"
    params:
        kinds=names_in_list,
        code=RECIPES["list_shards"],
    script:
        "../workflow_scripts/inputs/list_shards.py"


# The rule has no output, so that it looks for the files whenever somebody asks.
rule part:
    input:
        [record for name in audit.read for record in audit.fetched_sources(name)],
    log:
        log_of("part"),
    localrule: True
    conda:
        "../envs/media.yaml"
    params:
        corpora={name: config["corpora"][name] for name in audit.read},
    script:
        "../workflow_scripts/inputs/part.py"
