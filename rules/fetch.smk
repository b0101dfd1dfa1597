"""Fetch stage: the only stage that downloads. It pins weights by their hash, and models and data sets by their commit.

Takes: names, addresses, commits and hashes of the configuration.
Makes: weights; a record for each model with the hash of every file; folders of converted checkpoints; a record for each data set.
"""


include: "inputs/fetch.smk"


rule fetch_weights:
    output:
        # Not removed before the job: it may be the only copy of a file that the user named.
        update((paths.WEIGHTS / "{name}").as_posix()),
    log:
        (paths.WEIGHTS / "{name}.log").as_posix(),
    priority: FOR_CONTENT
    localrule: True
    conda:
        "../envs/media.yaml"
    params:
        given=given_weights,
    script:
        "../workflow_scripts/inputs/fetch_weights.py"


rule convert_model:
    output:
        # Not removed before the job: without the checkpoint, the job goes on from them.
        update(audit.path(paths.CONVERTED_MODEL / "model_index.json")),
        update(audit.path(paths.CONVERTED_MODEL / "conversion.json")),
    log:
        log_of("convert_model/{conversion}"),
    wildcard_constraints:
        conversion=one_of(audit.conversions),
    priority: FOR_CONTENT
    localrule: True
    conda:
        TORCH_ENVIRONMENT
    params:
        # The checkpoint is no input, so that an audit can be planned without it. Its keys state its hash.
        checkpoint=checkpoint_of,
        base=digest_base,
        code=RECIPES["convert_model"],
    script:
        "../workflow_scripts/inputs/convert_model.py"


rule fetch_model:
    input:
        converted_files,
    output:
        audit.path(paths.MODEL_RECORD),
    log:
        log_of("fetch_model/{model}"),
    wildcard_constraints:
        model=one_of([*audit.models, *audit.inversions]),
    priority: FOR_CONTENT
    localrule: True
    conda:
        "../envs/media.yaml"
    params:
        path=model_path,
        revision=model_revision,
        # The files are no input: otherwise the rule that trains the reference models would run whenever the corpus is read.
        files=digest_saved,
    script:
        "../workflow_scripts/inputs/fetch_model.py"


rule fetch_corpus:
    output:
        audit.path(paths.CORPUS_RECORD),
    log:
        log_of("fetch_corpus/{corpus}.{source}"),
    wildcard_constraints:
        source="[a-z0-9-]+",
    priority: FOR_CONTENT
    localrule: True
    conda:
        "../envs/media.yaml"
    params:
        source=fetched_source,
    script:
        "../workflow_scripts/inputs/fetch_corpus.py"
