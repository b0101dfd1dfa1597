"""Collection: was a whole collection of clips in the training data?

Takes: a folder or a list of clips (`--config collection=PATH`), and the models and frames of an audit.
Makes: an answer at the end of the run, a page, and the same as JSON. It fails if there is evidence, or if it cannot be told.
"""


# The rule has no output, so that it runs whenever somebody asks for it, and no rule depends on it.
rule collection:
    input:
        records=below(*(f"models/{name}.json" for name in audit.asked)),
        frames=[audit.corpus_list("frames", about["corpus"]) for about in audit.asked.values()],
        weights=[weights_of(audit.descriptor_weights) for _ in audit.asked],
    log:
        f"{audit.root}/logs/collection.log",
    conda:
        TORCH_ENVIRONMENT
    threads: threads_of("collection", share_of_cores(1))
    resources:
        **resources_of("collection"),
    params:
        code=digest_of("collection"),
    script:
        "../workflow_scripts/collection.py"
