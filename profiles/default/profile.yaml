# Applied unasked by every snakemake call in this folder.
rerun-incomplete: true
# Not code: a stage states a digest of its own code, or a recipe, as a parameter. The date of a script says less than both.
# Nor software-env: with `--sdm conda` each new version of a package would then make the whole audit again.
rerun-triggers: [input, mtime, params]
# The default scheduler starts a solver whenever a job ends, which takes longer than most jobs of a small audit.
scheduler: greedy
show-failed-logs: true
quiet: [host, rules]
# Snakemake reads a configuration before the workflow, and names neither file nor line of a mistake. So we look at it first.
__use_yte__: true
__definitions__:
  - import os, sys
  - flow = next((after for word, after in zip(sys.argv, sys.argv[1:]) if word in ("-s", "--snakefile")), "Snakefile")
  - library = os.path.join(os.path.dirname(os.path.abspath(flow)), "workflow_scripts")
  - loggers = None
  - |
    if os.path.isdir(library):
        sys.path.insert(0, library)
        from vidmem._config.first_look import check
        check(sys.argv)
        from snakemake_logger_plugin_vidmem import register
        loggers = register()
    elif os.path.isfile("workflow/Snakefile") and os.path.isfile("config/config.yaml") and not os.path.getsize("config/config.yaml"):
        sys.exit(
            "Expected the configuration of an audit\nGot the empty file that snakedeploy leaves\nWhere: config/config.yaml\n"
            "Hint: copy vidmem's configs/your-model.yaml and fill it in; `vidmem init config/config.yaml` makes the copy"
        )
# vidmem's logger plugin, if it lies beside the Snakefile. It shows the answers, and its display in place of the rules.
logger: ?loggers
