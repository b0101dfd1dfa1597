"""Exhibits: tables, figures, playable clips, the verdict, and the page that shows them all.

Takes: what earlier stages computed: scores, matches, features and frames of every set of clips, thresholds, probes, inversions.
Makes: a job for each subject, such as memorization, with its tables and figures; verdict.json; report.html.
A subject is a module in workflow_scripts/vidmem/_report/exhibits; catalogue.py there says which one makes which table and figure.
"""


include: "inputs/exhibits.smk"


rule judge_detectors:
    input:
        PROBED,
    output:
        **JUDGED_TABLES,
    log:
        f"{audit.root}/logs/judge_detectors.log",
    priority: 2  # the verdict waits for it
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("judge_detectors"),
    params:
        settings={section: config[section] for section in SECTIONS["detection"]},
        code=digest_of("judge_detectors"),
    script:
        "../workflow_scripts/judge_detectors.py"


for subject, files in FILES.items():

    rule:
        name:
            f"show_{subject}"
        input:
            files,
            listed=ancient(user_inputs(audit.label_files if "labels" in SECTIONS.get(subject, []) else [])),
        output:
            exhibits_of(subject),
        log:
            f"{audit.root}/logs/show_{subject}.log",
        benchmark:
            f"{audit.root}/benchmarks/show_{subject}.tsv"
        priority: int(subject in ("detection", "matches"))  # the page waits for them longest
        conda:
            TORCH_ENVIRONMENT if subject == "inversion" else "../envs/media.yaml"
        threads: threads_of(f"show_{subject}")
        resources:
            **resources_of(f"show_{subject}"),
        params:
            subject=subject,
            settings={section: config[section] for section in SECTIONS.get(subject, JUDGED)} | {"_judged": True},
            listed=digest_files(*audit.label_files) if "labels" in SECTIONS.get(subject, []) else "",
            code=digest_of("make_exhibits", f"_report/exhibits/{subject}"),
        script:
            "../workflow_scripts/make_exhibits.py"


rule save_clips:
    input:
        clip_files,
    output:
        "results/{run}/clips/{model}.csv",
        [
            report(
                f"results/{{run}}/clips/{{model}}-{rank}.mp4",
                caption="report/clip.rst",
                category="Clips",
                subcategory="{model}",
                labels=partial(clip_labels, rank),
            )
            for rank in CLIP_RANKS
        ],
    log:
        "results/{run}/logs/save_clips/{model}.log",
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("save_clips"),
    params:
        settings=clip_settings,
        code=digest_of("save_clips"),
    script:
        "../workflow_scripts/save_clips.py"


rule explain_figure:
    output:
        "results/{run}/figures/{figure}.png",
    log:
        "results/{run}/logs/explain_figure/{figure}.log",
    wildcard_constraints:
        figure=one_of(EMPTY_FIGURES),
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("explain_figure"),
    params:
        reason=lookup("{figure}", within=EMPTY_FIGURES),
        code=digest_of("explain_figure"),
    script:
        "../workflow_scripts/explain_figure.py"


rule write_content:
    input:
        content_files(),
        listed=ancient(user_inputs(audit.label_files)),
    output:
        text=f"{audit.root}/content.txt",
        table=f"{audit.root}/content.csv",
        answers=f"{audit.root}/content.json",
    log:
        f"{audit.root}/logs/write_content.log",
    priority: 3  # people wait for it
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
        "../workflow_scripts/write_content.py"


rule write_verdict:
    input:
        verdict_files(),
        listed=ancient(user_inputs(audit.label_files)),
    output:
        report(
            f"{audit.root}/verdict.json",
            caption="report/verdict.rst",
            category="Verdict",
            labels={"exhibit": "Verdict", "what": "machine-readable: rates, thresholds, worst matches, provenance"},
        ),
        f"{audit.root}/statement.md",
        CHECKPOINT_TABLE,
    log:
        f"{audit.root}/logs/write_verdict.log",
    priority: 3  # people wait for it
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
        "../workflow_scripts/write_verdict.py"


rule write_report:
    input:
        page_files(),
        listed=ancient(user_inputs(audit.label_files)),
    output:
        f"{audit.root}/report.html",
        # Without this the videos and pictures are in the page itself.
        *([directory(f"{audit.root}/report")] if config["report"]["videos"] == "beside" else []),
    log:
        f"{audit.root}/logs/write_report.log",
    conda:
        "../envs/media.yaml"
    # A job that needs all cores starts only after all smaller ones.
    threads: threads_of("write_report", share_of_cores(windows_or_whole(1, 2)))
    resources:
        **resources_of("write_report"),
    params:
        settings={key: value for key, value in config.items() if key not in ("estimate", "obtain")},
        listed=digest_files(*audit.label_files),
        code=digest_of("write_report"),
    script:
        "../workflow_scripts/write_report.py"
