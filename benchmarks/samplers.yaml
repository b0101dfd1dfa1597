# How few steps may the built-in example take? The reference text-to-video model, sampled with fewer steps and another solver.
#   snakemake --cores all --configfile benchmarks/samplers.yaml
# benchmarks/README.md has what one run found.
run: samplers
# The settings of the published results.
coverage: windows
motion: {metric: wofs_k, threshold: 0.5}
shards: 2
sample_shards: 1

corpora:
  default:
    frames: 8
    size: [32, 32]
    sources:
      - {name: gameplay, kind: gameplay, path: ../configs/default/gameplay.csv, fps: 15, fit: stretch}
      - {name: film, kind: list, path: ../configs/default/film.csv, fps: 12.5}
      - {name: photographs, kind: list, path: ../configs/default/photographs.csv, split: image}

models:
  ddim-10: &ddim
    kind: diffusers
    corpus: default
    pipeline: TextToVideoSDPipeline
    path: ../reference_models/text-to-video
    prompts: {splits: [member, heldout, image]}
    samples: 1
    steps: 10
    guidance: 1.5
    frames: 8
    fps: 15
    size: [32, 32]
    batch: 32
  ddim-8: {<<: *ddim, steps: 8}
  ddim-6: {<<: *ddim, steps: 6}
  ddim-5: {<<: *ddim, steps: 5}
  solver-6: &solver {<<: *ddim, steps: 6, scheduler: DPMSolverMultistepScheduler}
  solver-5: {<<: *solver, steps: 5}

descriptors: {preset: sscd-160}
flow: {estimator: dis, side: 256, grid: 64}
content: {metric: gsscd, threshold: 0.5, samples: any}
detection: {negatives: {file: ../configs/default/negative_prompts.yaml, count: 120}}
controls: {clips: 8, twins: 8, camera: 9, scenes: 8}
interval: {level: 0.95, method: wilson, draws: 500}
