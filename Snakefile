# vidmem: what did a diffusion model memorize of its training data?
# docs/reference/workflow.md explains the stages, and docs/reference/papers.md leads from the papers to the code.
import os

from snakemake.utils import min_version

min_version("9.27")


include: "rules/library.smk"


from vidmem._workflow.hooks.lifecycle import Hooks
from vidmem._workflow.run.context import read_run
from vidmem._workflow.run.targets import (
    default_paper_files,
    experiment_files,
    figure_files,
    files_of_both_papers,
    outlived_figures,
    printed_tables,
    table_files,
    with_document,
)
from vidmem._workflow.run.user_files import existing
from vidmem._workflow.snakemake_internals.invocation import Invocation

# A configuration on the command line replaces this one. Snakemake's own option for that does not reach the jobs on a cluster,
# which would then compute with a mixture of both configurations.
if not Invocation(workflow).given_configfiles:

    configfile: "config.yaml" if os.path.exists("config.yaml") else os.path.join(HOME, "config.yaml")


this_run = read_run(workflow, config, HOME)
audit = this_run.audit
hooks = Hooks(this_run)
hooks.before_rules()


include: "rules/inputs/common.smk"
# 0. Inputs: weights, models and training data.
include: "rules/fetch.smk"
include: "rules/corpus.smk"
# 1. Prompts: the captions that are most likely to trigger memorization.
include: "rules/prompts.smk"
# 2. Generation: samples, and detection at their first denoising steps.
include: "rules/generate.smk"
include: "rules/detect.smk"
include: "rules/mitigate.smk"
# 3. Frames and flow: SSCD descriptors and optical flow, also of edited copies that serve as controls.
include: "rules/features.smk"
include: "rules/controls.smk"
# 4. Index and search: the closest training clips of each sample.
include: "rules/index.smk"
include: "rules/search.smk"
include: "rules/slices.smk"
include: "rules/pairs.smk"
# 5. Scores: GSSCD, OFS-k with the natural motion filter, and InvMM; their thresholds; verified copies.
include: "rules/baseline.smk"
include: "rules/calibrate.smk"
include: "rules/score.smk"
include: "rules/verify.smk"
include: "rules/inversion.smk"
# 6. Tables and figures: those of the papers, the verdict and the report.
include: "rules/exhibits.smk"
include: "rules/verdict.smk"
# On request.
include: "rules/preflight.smk"
include: "rules/questions.smk"
include: "rules/duplicates.smk"
include: "rules/train.smk"


rule all:
    default_target: True
    input:
        with_document(audit, default_paper_files(this_run)),
        table_files(audit),
        figure_files(this_run),
        outlived_figures(this_run),
        audit.each(paths.CLIP_INDEX, model=audit.models),
        audit.each(paths.PLAYABLE_CLIP, model=audit.models, rank=CLIP_RANKS),
        audit.indexes,
        of_whole(paths.CONTENT, ending="txt") or existing(audit.each(paths.CONTENT, ending="txt")),
        CHECKPOINT_TABLE,
        audit.path(paths.VERDICT),
        audit.path(paths.REPORT),
        hooks.trigger_of_audit,


rule paper:
    input:
        with_document(audit, files_of_both_papers(audit)),
        hooks.trigger_if_needed,


rule tables:
    input:
        with_document(audit, default_paper_files(this_run)),
        table_files(audit),
        printed_tables(audit),
        hooks.trigger_if_needed,


rule figures:
    input:
        with_document(audit, default_paper_files(this_run)),
        figure_files(this_run),
        outlived_figures(this_run),
        hooks.trigger_if_needed,


rule inversion:
    input:
        with_document(audit, experiment_files(audit)),
        table_files(audit, "inversion"),
        figure_files(this_run, "inversion"),
        hooks.trigger_if_needed,


rule content:
    input:
        audit.path(paths.CONTENT, ending="txt"),
        hooks.trigger_if_needed,


rule literature:
    input:
        audit.each(paths.LITERATURE, ending=["txt", "csv", "md", "tex"]),
        hooks.trigger_if_needed,


rule duplicates:
    input:
        audit.each(paths.DUPLICATES, ending=["json", "html"]),
        FILE_LISTS,
        hooks.trigger_if_needed,


rule fetch:
    input:
        [weights_of(name) for name in audit.all_weights],
        audit.each(paths.MODEL_RECORD, model=[*audit.prompted, *audit.inversions]),
        [record for name in config["corpora"] for record in audit.fetched_sources(name)],


rule train_reference:
    input:
        collect("{folder}/{kind}/model_index.json", folder=config["train"]["output"], kind=config["train"]["models"]),


# Snakemake calls no hook without a job. So a target asks for this file where stored results must be checked.
rule run_checks:
    output:
        touch(hooks.trigger),
    localrule: True


onstart:
    hooks.on_start()


onsuccess:
    hooks.on_success()


onerror:
    hooks.on_error()
