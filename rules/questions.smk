"""Questions to an audit. They run on request, and no rule depends on them. A rule without an output runs whenever it is asked for.

Takes: results of the audit, and the subject of the question from `--config`.
Makes: an answer at the end of the run, and the same as a table or JSON.
"""


include: "inputs/questions.smk"


# Does a model memorize more than a limit, or than in the verdict `against=PATH`? It fails if so, or if its audit saw too little.
rule gate:
    input:
        verdict=audit.path(paths.VERDICT),
        against=ancient([config["against"]] if config["against"] else []),
    log:
        log_of("gate"),
    localrule: True
    conda:
        "../envs/media.yaml"
    params:
        against=config["against"],
        gate=GATE_RULES,
        level=config["interval"]["level"],
    script:
        "../workflow_scripts/on_request/gate.py"


# Is the video or image `clip=PATH`, or a part of it, in the training data or in the samples?
rule find:
    input:
        unpack(find_files),
    log:
        log_of("find"),
    localrule: True
    conda:
        TORCH_ENVIRONMENT
    threads: threads_of("find", share_of_cores(1))
    script:
        "../workflow_scripts/on_request/find.py"


# Were the clips in `collection=PATH` used for training? It fails if there is evidence, or if it cannot be told.
rule collection:
    input:
        records=audit.each(paths.MODEL_RECORD, model=audit.asked),
        frames=[audit.corpus_list("frames", about["corpus"]) for about in audit.asked.values()],
        weights=[weights_of(audit.descriptor_weights) for _ in audit.asked],
    log:
        log_of("collection"),
    conda:
        TORCH_ENVIRONMENT
    threads: threads_of("collection", share_of_cores(1))
    resources:
        **resources_of("collection"),
    params:
        code=digest_of("collection"),
    script:
        "../workflow_scripts/on_request/collection.py"


# What do the measures of other papers say of these samples?
rule show_literature:
    input:
        literature_files(),
        weights=weights_of(audit.descriptor_weights),
    output:
        audit.each(paths.LITERATURE, ending=["md", "tex"]),
        table=audit.path(paths.LITERATURE, ending="csv"),
        text=audit.path(paths.LITERATURE, ending="txt"),
    log:
        log_of("show_literature"),
    benchmark:
        benchmark_of("show_literature")
    conda:
        DESCRIPTOR_ENVIRONMENT
    threads: threads_of("show_literature", share_of_cores(1))
    resources:
        **resources_of("show_literature"),
    params:
        settings=AUDITED,
        code=digest_of("show_literature"),
    script:
        "../workflow_scripts/on_request/show_literature.py"
