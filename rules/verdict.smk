"""Verdict: one table of findings, the answers that are read from it, and the page that shows them.

Takes: matches, scores and verified pairs of the samples and of the real items; thresholds in force; a person's decisions.
Makes: findings.parquet; the early answer on content; verdict.json, metrics.json and statement.md; report.html.
"""


rule decide:
    input:
        decided_files(),
        listed=ancient(user_inputs(audit.label_files)),
    output:
        audit.path(paths.FINDINGS),
    log:
        log_of("decide"),
    priority: FOR_VERDICT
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
        "../workflow_scripts/exhibits/decide.py"


rule write_content:
    input:
        content_files(),
        listed=ancient(user_inputs(audit.label_files)),
    output:
        text=audit.path(paths.CONTENT, ending="txt"),
        table=audit.path(paths.CONTENT, ending="csv"),
        answers=audit.path(paths.CONTENT, ending="json"),
    log:
        log_of("write_content"),
    priority: FOR_CONTENT
    conda:
        "../envs/media.yaml"
    threads: threads_of("write_content")
    resources:
        **resources_of("write_content"),
    params:
        settings=AUDITED,
        listed=digest_files(*audit.label_files),
        code=digest_of("write_content"),
    script:
        "../workflow_scripts/exhibits/write_content.py"


rule write_verdict:
    input:
        verdict_files(),
        listed=ancient(user_inputs(audit.label_files)),
    output:
        report(
            audit.path(paths.VERDICT),
            caption="report/verdict.rst",
            category="Verdict",
            labels={"exhibit": "Verdict", "what": "machine-readable: rates, thresholds, worst matches, provenance"},
        ),
        audit.path(paths.STATEMENT),
        audit.path(paths.METRICS),
        CHECKPOINT_TABLE,
    log:
        log_of("write_verdict"),
    priority: FOR_VERDICT
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("write_verdict"),
    params:
        settings=AUDITED,
        listed=digest_files(*audit.label_files),
        weights=digest_nearby_weights,
        code=digest_of("write_verdict"),
    script:
        "../workflow_scripts/exhibits/write_verdict.py"


rule write_report:
    input:
        page_files(),
        listed=ancient(user_inputs(audit.label_files)),
    output:
        audit.path(paths.REPORT),
        # Without this the videos and pictures are in the page itself.
        *([directory(audit.path(paths.REPORT_MEDIA))] if config["report"]["videos"] == "beside" else []),
    log:
        log_of("write_report"),
    priority: FOR_PAGE
    conda:
        "../envs/media.yaml"
    # A job that needs all cores starts only after all smaller ones.
    threads: threads_of("write_report", share_of_cores(windows_or_whole(1, 2)))
    resources:
        **resources_of("write_report"),
    params:
        settings=shown_keys(config),
        listed=digest_files(*audit.label_files),
        code=digest_of("write_report"),
    script:
        "../workflow_scripts/exhibits/write_report.py"
