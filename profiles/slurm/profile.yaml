# snakemake --workflow-profile profiles/slurm
# Fill in the lines marked "yours"; everything else is the same as on a laptop. What happens when: docs/reference/cluster.md.
executor: slurm
# Jobs that wait or run at once.
jobs: 10000
# The shards of a rule are job arrays. The rules that have shards:
# Snakemake also tries this value as the name of a file, so it may have 255 letters at most.
# The rules of whole videos and of duplicates are arrays wherever the rules that they replace or follow are.
slurm-array-jobs: "read_corpus,read_features,fill_index,make_controls,generate_clips,read_generated,probe_guidance,describe_frames,compute_flow,\
  describe_regions,measure_flow,search_content,search_regions,search_motion,sharpen_regions,\
  mitigate_clips,invert_images"
# A job that failed, was cancelled, preempted or ran out of memory or time is tried again, each time with more of both.
retries: 2
rerun-incomplete: true
# As in profiles/default: a stage states a digest of its own code, or a recipe.
rerun-triggers: [input, mtime, params]
show-failed-logs: true
latency-wait: 60
# A controller that does not answer is asked again for five minutes at least (60 times, 5 s apart), then the run ends.
slurm-status-attempts: 60
max-status-checks-per-second: 0.2
slurm-efficiency-report: true
slurm-efficiency-report-path: results/efficiency

default-resources:
  # slurm_partition: cpu                # yours
  # slurm_account: my-account           # yours
  mem_mb: 2000 * attempt
  runtime: 60 * attempt

# Cores of a job; on a laptop the shards share the machine instead.
set-threads:
  describe_frames: 4
  describe_regions: 4
  sharpen_regions: 4
  compute_flow: 4
  read_features: 4
  read_videos: 4
  read_samples: 4
  flow_videos: 4
  search_videos: 4
  search_negatives: 4
  calibrate_videos: 4
  train_index: 4
  certify_index: 4
  certify_duplicates: 4
  search_content: 4
  search_regions: 4
  search_motion: 4
  generate_clips: 4
  probe_guidance: 4
  mitigate_clips: 4
  invert_images: 4
  find: 4
  collection: 4
  hidden: 4
  show_literature: 4
  trial: 4
  calibrate: 2
  validate_metrics: 2
  cluster_corpus: 2
  write_report: 2

# Rules on a GPU. A gpu_model belongs to these only: given to a rule without a GPU it would ask for one.
set-resources:
  generate_clips:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours, as sinfo -o %G names it
  probe_guidance:
    runtime: 120 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  mitigate_clips:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  invert_images:
    runtime: 1440
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  probe_model:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  # On a GPU only with the presets sscd-mixup-* and sscd-large-*, with RAFT, or with search.gpu.
  describe_frames:
    runtime: 120 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  describe_regions:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  sharpen_regions:
    runtime: 120 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  compute_flow:
    runtime: 120 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  read_features:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  read_videos:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  read_samples:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  flow_videos:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  search_videos:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  search_negatives:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  calibrate_videos:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  search_content:
    runtime: 120 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  search_regions:
    runtime: 120 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  hidden:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  trial:
    runtime: 60 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  collection:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  train_model:
    runtime: 1440
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  # On a GPU only with search.gpu and search.method: index.
  train_index:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  fill_index:
    runtime: 120 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  certify_index:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  search_motion:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  certify_duplicates:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours
  search_duplicates:
    runtime: 240 * attempt
    # slurm_partition: gpu              # yours
    # gpu_model: a100                   # yours

# Snakemake reads a configuration before the workflow, and names neither file nor line of a mistake. So we look at it first, as in profiles/default.
__use_yte__: true
__definitions__:
  - import os, sys
  - flow = next((after for word, after in zip(sys.argv, sys.argv[1:]) if word in ("-s", "--snakefile")), "Snakefile")
  - library = os.path.join(os.path.dirname(os.path.abspath(flow)), "workflow_scripts")
  - |
    if os.path.isdir(library):
        sys.path.insert(0, library)
        from vidmem._config.first_look import check
        check(sys.argv)
