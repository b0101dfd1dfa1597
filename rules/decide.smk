"""Decision: one table of findings, from which the verdict, the tables of matches and the page are read.

Takes: matches, scores and verified pairs of the samples and of the real items; thresholds in force; a person's decisions.
Makes: results/<run>/findings.parquet.
"""


rule decide:
    input:
        decided_files(),
        listed=ancient(user_inputs(audit.label_files)),
    output:
        f"{audit.root}/findings.parquet",
    log:
        f"{audit.root}/logs/decide.log",
    priority: 3  # the verdict waits for it
    conda:
        "../envs/media.yaml"
    threads: threads_of("decide")
    resources:
        **resources_of("decide"),
    params:
        settings={section: config[section] for section in [*JUDGED, "calibration", "labels"]},
        listed=digest_files(*audit.label_files),
        code=digest_of("decide"),
    script:
        "../workflow_scripts/decide.py"
