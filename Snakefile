# vidmem: what did a diffusion model memorise of its training data?
# Configuration, includes, the default target and the named targets. The rules are in rules/, one file for each stage.
import os

from snakemake.utils import min_version

min_version("9.27")


include: "rules/library.smk"


# A configuration on the command line replaces this one. Snakemake's own option for that does not reach the jobs on a cluster,
# which would then compute with a mixture of both configurations.
if not invocation.given_configfiles:

    configfile: "config.yaml" if os.path.exists("config.yaml") else os.path.join(HOME, "config.yaml")


include: "rules/common.smk"
include: "rules/answer.smk"
include: "rules/needs.smk"
include: "rules/display.smk"
include: "rules/forks.smk"
include: "rules/finished.smk"
include: "rules/reread.smk"
include: "rules/unchanged.smk"
include: "rules/lock.smk"
include: "rules/plan.smk"
include: "rules/safeguards.smk"
include: "rules/order.smk"
include: "rules/inputs/videos.smk"
include: "rules/fetch.smk"
include: "rules/corpus.smk"
include: "rules/train.smk"
include: "rules/generate.smk"
include: "rules/controls.smk"
include: "rules/features.smk"
include: "rules/past.smk"
include: "rules/search.smk"
include: "rules/curate.smk"
include: "rules/calibrate.smk"
include: "rules/score.smk"
include: "rules/verify.smk"
include: "rules/videos.smk"
include: "rules/slices.smk"
include: "rules/detect.smk"
include: "rules/mitigate.smk"
include: "rules/exhibits.smk"
include: "rules/decide.smk"
include: "rules/literature.smk"
include: "rules/inversion.smk"
include: "rules/estimate.smk"
include: "rules/preflight.smk"
include: "rules/gate.smk"
include: "rules/find.smk"
include: "rules/collection.smk"
include: "rules/duplicates.smk"


rule all:
    default_target: True
    input:
        collect("results/{run}/tables/{table}.csv", run=audit.run, table=TABLES),
        collect("results/{run}/figures/{figure}.png", run=audit.run, figure=FIGURES),
        collect("results/{run}/clips/{model}.csv", run=audit.run, model=audit.models),
        collect("results/{run}/clips/{model}-{rank}.mp4", run=audit.run, model=audit.models, rank=CLIP_RANKS),
        audit.indexes,
        [f"{audit.root}/content.txt"] if audit.whole else [],
        f"{audit.root}/verdict.json",
        CHECKPOINT_TABLE,
        f"{audit.root}/report.html",
        collect("results/{run}/tables/{table}.csv", run=audit.run, table=INVERSION_TABLES),
        collect("results/{run}/figures/{figure}.png", run=audit.run, figure=INVERSION_FIGURES),
        outlived_figures(),
        checks_of_audit,


rule content:
    input:
        f"{audit.root}/content.txt",
        CHECKS,


rule literature:
    input:
        multiext(f"{audit.root}/literature", ".txt", ".csv", ".md", ".tex"),
        CHECKS,


rule duplicates:
    input:
        f"{audit.root}/duplicates.json",
        f"{audit.root}/duplicates.html",
        f"{audit.root}/keep.txt",
        f"{audit.root}/keep-all.txt",
        f"{audit.root}/delete.txt",
        CHECKS,


rule tables:
    input:
        collect("results/{run}/tables/{table}.csv", run=audit.run, table=TABLES),
        CHECKS,


rule figures:
    input:
        collect("results/{run}/figures/{figure}.png", run=audit.run, figure=FIGURES),
        outlived_figures(),
        CHECKS,


rule inversion:
    input:
        collect("results/{run}/tables/{table}.csv", run=audit.run, table=INVERSION_TABLES),
        collect("results/{run}/figures/{figure}.png", run=audit.run, figure=INVERSION_FIGURES),
        CHECKS,


rule fetch:
    input:
        [weights_of(name) for name in audit.all_weights],
        collect("results/{run}/models/{model}.json", run=audit.run, model=[*audit.prompted, *audit.inversions]),
        [record for name in config["corpora"] for record in audit.fetched_sources(name)],


rule train_reference:
    input:
        collect("{folder}/{kind}/model_index.json", folder=config["train"]["output"], kind=config["train"]["models"]),


# A target that takes this file always has a job to do, so that Snakemake runs the hooks below; see rules/safeguards.smk.
rule run_checks:
    output:
        touch(CHECKED),
    localrule: True


onstart:
    # Snakemake skips this in a dry run and when there is nothing to be done, so that neither changes a file or its date.
    take_locks()
    if invocation.executor != "touch":  # which runs no job
        check_installed()
        check_gpus()
        check_name_pattern()
        show_inventory()
        check_duplicates()
        check_needs()
        check_sources()
        check_job_arrays()
        check_plan()
        check_results()  # it changes files, so only when all jobs can run
        keep_notices()
        keep_layout()
        put_answers_first()
        patches.apply(pace_scheduler)
        watch_cluster()
        show_run()
        interrupt_once()
        run_scripts_in_forks()
        start_estimate()
    note_contents()


onsuccess:
    Path(CHECKED).unlink(missing_ok=True)
    note_read()
    note_downloaded_network()
    end_display()
    warn_of_cache()
    print(closing_message(invocation.targets))
    check_compared(invocation.targets)
    check_figures()
    gather_logs()
    end_with_answer(invocation.targets)


onerror:
    Path(CHECKED).unlink(missing_ok=True)
    note_read()
    note_downloaded_network()
    print(end_display() or page_of(invocation.targets) or unread_files())
    warn_of_cache()
