"""Exhibits: the papers' tables and figures, our own, and playable clips.

Takes: what earlier stages computed: scores, matches, features and frames of every set of clips, thresholds, probes, inversions.
Makes: a job for each subject, such as memorization, with its tables and figures. On request, the tables in Markdown and LaTeX.
workflow_scripts/vidmem/_report/exhibits/catalogue.py says which subject makes which table and figure, and in which module.
"""


include: "inputs/exhibits.smk"


rule judge_detectors:
    input:
        PROBED,
    output:
        **JUDGED_TABLES,
    log:
        log_of("judge_detectors"),
    priority: FOR_VERDICT
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("judge_detectors"),
    params:
        settings={section: config[section] for section in SECTIONS["detection"]},
        code=digest_of("judge_detectors"),
    script:
        "../workflow_scripts/exhibits/judge_detectors.py"


for subject, files in FILES.items():

    rule:
        name:
            f"show_{subject}"
        input:
            files,
            listed=ancient(user_inputs(audit.label_files if "labels" in SECTIONS.get(subject, []) else [])),
        output:
            exhibits_of(subject),
            audit.path(paths.TABLE_TEXTS, subject=subject),
        log:
            log_of(f"show_{subject}"),
        benchmark:
            benchmark_of(f"show_{subject}")
        priority: 0 if subject in ("prompts", "validation", "labels", "regions", "paper") else FOR_PAGE
        conda:
            TORCH_ENVIRONMENT if subject == "inversion" else "../envs/media.yaml"
        threads: threads_of(f"show_{subject}")
        resources:
            **resources_of(f"show_{subject}"),
        params:
            subject=subject,
            settings={section: config[section] for section in SECTIONS.get(subject, JUDGED)} | {"_judged": True},
            listed=digest_files(*audit.label_files) if "labels" in SECTIONS.get(subject, []) else "",
            code=digest_of("make_exhibits", exhibits.module_of(subject)),
        script:
            "../workflow_scripts/exhibits/make_exhibits.py"


rule print_table:
    input:
        lambda wildcards: audit.path(paths.TABLE_TEXTS, subject=exhibits.TABLES[wildcards.name].subject),
    output:
        audit.each(paths.PRINTED_TABLE, ending=exhibits.PRINTED_ENDINGS),
    log:
        log_of("print_table/{name}"),
    wildcard_constraints:
        name=one_of(exhibits.PRINTED_TABLES),
    localrule: True
    conda:
        "../envs/media.yaml"
    params:
        code=digest_of("print_table"),
    script:
        "../workflow_scripts/exhibits/print_table.py"


# It takes no table, because a target may make those of only one paper.
rule write_document:
    output:
        audit.path(paths.PAPER_DOCUMENT),
    log:
        log_of("write_document"),
    localrule: True
    conda:
        "../envs/media.yaml"
    params:
        files=[Path(path).name for path in files_of_both_papers(audit)],
        code=digest_of("write_document"),
    script:
        "../workflow_scripts/exhibits/write_document.py"


rule save_clips:
    input:
        clip_files,
    output:
        audit.path(paths.CLIP_INDEX),
        [
            report(
                audit.path(paths.PLAYABLE_CLIP, rank=rank),
                caption="report/clip.rst",
                category="Clips",
                subcategory="{model}",
                labels=partial(clip_labels, rank),
            )
            for rank in CLIP_RANKS
        ],
    log:
        log_of("save_clips/{model}"),
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("save_clips"),
    params:
        settings=clip_settings,
        code=digest_of("save_clips"),
    script:
        "../workflow_scripts/exhibits/save_clips.py"


rule explain_figure:
    output:
        audit.path(paths.FIGURE),
    log:
        log_of("explain_figure/{name}"),
    wildcard_constraints:
        name=one_of(EMPTY_FIGURES),
    conda:
        "../envs/media.yaml"
    resources:
        **resources_of("explain_figure"),
    params:
        reason=lookup("{name}", within=EMPTY_FIGURES),
        code=digest_of("explain_figure"),
    script:
        "../workflow_scripts/exhibits/explain_figure.py"
