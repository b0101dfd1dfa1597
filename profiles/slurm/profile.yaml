# snakemake --workflow-profile profiles/slurm
# Fill in the lines marked "yours"; everything else is the same as on a laptop. What happens when: docs/reference/cluster.md.
executor: slurm
# Jobs that wait or run at once. A job that Slurm refuses counts as failed.
jobs: 10000                             # yours, if your site limits submitted jobs: stay below that limit
# A job that failed, was cancelled, preempted or ran out of memory or time is tried again, each time with more of both.
retries: 2
rerun-incomplete: true
# As in profiles/default: a stage states a digest of its own code, or a recipe.
rerun-triggers: [input, mtime, params]
show-failed-logs: true
latency-wait: 60
# Only with VIDMEM_PATCHES=off: a failed status check is repeated for five minutes (60 times, 5 s apart).
slurm-status-attempts: 60
max-status-checks-per-second: 0.2
slurm-efficiency-report: true
slurm-efficiency-report-path: results/efficiency

# The rules ask for cores, memory, time and GPUs by the size of each corpus. set-threads and set-resources replace that.
default-resources:
  # slurm_account: my-account           # yours
  # slurm_partition: cpu                # yours
  # slurm_gpu_partition: gpu            # yours, for the jobs that need a GPU
  # slurm_gpu_model: a100               # yours, as sinfo -o %G names it
  # The least that any job gets, in MB and minutes.
  mem_mb: 2000 * attempt
  runtime: 60 * attempt

# Snakemake reads a configuration before the workflow, and names neither file nor line of a mistake. So we look at it first, as in profiles/default.
__use_yte__: true
__definitions__:
  - import os, sys
  - from importlib.metadata import distributions
  - plugins = [found.version for found in distributions(name="snakemake-executor-plugin-slurm")]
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
# Jobs of one rule that are ready together, and ask for the same, are a job array. That needs the tested version of the plugin.
slurm-array-jobs: ?"all" if plugins and plugins[0].startswith("2.8.") else None
# vidmem's logger plugin, if it lies beside the Snakefile. It shows each answer as soon as it is there.
logger: ?loggers
