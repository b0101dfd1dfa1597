"""A large corpus of whole videos: the searches that one job could not finish. A small corpus has none of these jobs.

Takes: flows of the corpus and of a set of queries; features and frames of the controls.
Makes: the candidates by motion of each set, which its searches only score again; the matches of the controls.
"""


rule gather_motion:
    input:
        unpack(gathered_motion),
    output:
        requests="results/{run}/slices/{set}/requests.parquet",
        fields="results/{run}/slices/{set}/fields.npy",
    log:
        "results/{run}/logs/gather_motion/{set}.log",
    benchmark:
        "results/{run}/benchmarks/gather_motion/{set}.tsv"
    priority: by_set(FOR_VERDICT)
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("gather_motion"),
    params:
        search=EXACT,
        motion=audit.motion_search,
        code=digest_of("gather_motion"),
    script:
        "../workflow_scripts/search/gather_motion.py"


rule scan_motion:
    input:
        requests="results/{run}/slices/{set}/requests.parquet",
        fields="results/{run}/slices/{set}/fields.npy",
        references=flows_of_corpus,
        background=background_of_set,
    output:
        temp("results/{run}/slices/{set}/{slice}.parquet"),
    log:
        "results/{run}/logs/scan_motion/{set}.{slice}.log",
    benchmark:
        "results/{run}/benchmarks/scan_motion/{set}.{slice}.tsv"
    priority: by_set(FOR_VERDICT)
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("scan_motion"),
    params:
        slices=lambda wildcards: len(audit.slices_of(corpus_of_set(wildcards))),
        motion=audit.motion_search,
        code=digest_of("scan_motion"),
    script:
        "../workflow_scripts/search/scan_motion.py"


rule merge_motion:
    input:
        scanned_slices,
    output:
        "results/{run}/slices/{set}/candidates.parquet",
    log:
        "results/{run}/logs/merge_motion/{set}.log",
    benchmark:
        "results/{run}/benchmarks/merge_motion/{set}.tsv"
    priority: by_set(FOR_VERDICT)
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("merge_motion"),
    params:
        code=digest_of("merge_motion"),
    script:
        "../workflow_scripts/search/merge_motion.py"


rule search_controls:
    input:
        clips="results/{run}/data/controls-{corpus}/{part}.clips.parquet",
        frames="results/{run}/data/controls-{corpus}/{part}.frames.npy",
        descriptors=multiext("results/{run}/data/controls-{corpus}/{part}.descriptors", ".npy", ".parquet"),
        flows=multiext("results/{run}/data/controls-{corpus}/{part}.flows", ".npy", ".parquet"),
        scanned=lambda wildcards: scanned_motion(f"controls-{wildcards.corpus}"),
        content="results/{run}/data/corpus-{corpus}/shards-content.json",
        motion="results/{run}/data/corpus-{corpus}/shards-motion.json",
        background="results/{run}/background/{corpus}.parquet",
        weights=WHOLE_WEIGHTS,
    output:
        "results/{run}/matches/controls-{corpus}/{part}.calibration.parquet",
    log:
        "results/{run}/logs/search_controls/{corpus}.{part}.log",
    benchmark:
        "results/{run}/benchmarks/search_controls/{corpus}.{part}.tsv"
    priority: FOR_VERDICT
    conda:
        DESCRIPTOR_ENVIRONMENT
    threads: threads_of("search_controls", share_of_cores(len(audit.sample_shards)))
    resources:
        **resources_of("search_controls"),
    params:
        search=EXACT,
        motion=audit.motion_search,
        preset=corpus_preset,
        code=digest_of("search_controls"),
    script:
        "../workflow_scripts/search/search_controls.py"
