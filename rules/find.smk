"""Find: is this file, or a part of it, in the training data, and in what the models generated?

Takes: one video or image (`--config clip=PATH`), features and frames of the corpora and of the generated clips.
Makes: an answer at the end of the run, a table, and a page with the closest clips.
"""


include: "inputs/find.smk"


# The rule has no output, so that it runs whenever somebody asks for it, and no rule depends on it.
rule find:
    input:
        unpack(find_files),
    log:
        f"{audit.root}/logs/find.log",
    localrule: True
    conda:
        TORCH_ENVIRONMENT
    threads: threads_of("find", share_of_cores(1))
    script:
        "../workflow_scripts/find.py"
