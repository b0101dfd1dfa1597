"""Verification: the best pairs are tested by their pixels, so that a single copy can carry a verdict.

Takes: content matches, descriptors and frames of the samples and of their corpus.
Makes: findings by set: verified copies, templates, and the duplicates of real clips. search_negatives makes those of whole corpora.
"""


include: "inputs/verify.smk"


rule verify_matches:
    input:
        unpack(verified_files),
        weights=weights_of(audit.descriptor_weights),
    output:
        audit.path(paths.VERIFIED),
    log:
        log_of("verify_matches/{set}.{part}"),
    benchmark:
        benchmark_of("verify_matches/{set}.{part}")
    wildcard_constraints:
        set="generated-[a-z0-9-]+" if audit.whole else "(corpus|generated)-[a-z0-9-]+",
    priority: by_set(FOR_CONTENT)
    conda:
        "../envs/media.yaml"
    threads: threads_of("verify_matches")
    resources:
        **resources_of("verify_matches"),
    params:
        parts=len(audit.sample_shards),
        corpus=corpus_of_set,
        corpora={name: config["corpora"][name] for name in audit.audited},
        negatives=config["calibration"]["negatives"],
        seed=config["seed"],
        with_first_frames=[name for name in audit.from_files if "first_frames" in config["models"][name]],
        code=digest_of("verify_matches"),
    script:
        "../workflow_scripts/scores/verify_matches.py"
