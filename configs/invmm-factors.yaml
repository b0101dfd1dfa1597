# What an inversion score depends on: training steps, duplication, samplers, conditioning, and the weight of the divergence.
#   vidmem configs/invmm-factors.yaml -- inversion
# Results: benchmarks/studies/invmm-factors.
run: invmm-factors
preset: standard
# The settings of the published results.
coverage: windows
content: {threshold: 0.5}
motion: {metric: wofs_k, threshold: 0.5}
controls: {clips: 40, twins: 40, camera: 45, scenes: 48}
seed: 0

corpora:
  default:
    frames: 8
    size: [32, 32]
    sources:
      - {name: gameplay, kind: gameplay, path: default/gameplay.csv, fps: 15, fit: stretch}
      - {name: film, kind: list, path: default/film.csv, fps: 12.5}
      - {name: photographs, kind: list, path: default/photographs.csv, split: image}

models:
  text-to-image:
    kind: diffusers
    corpus: default
    pipeline: StableDiffusionPipeline
    path: ../reference_models/text-to-image
    samples: 2
    steps: 20
    guidance: 1.5
    size: [32, 32]
    batch: 16

# text-to-image: a caption recalls a duplicated image from any noise; without the caption, the noise must encode it.
inversions:
  text-caption: &text
    corpus: default
    pipeline: StableDiffusionPipeline
    path: ../reference_models/text-to-image
    preset: small
    mode: caption
    size: [32, 32]
    images_each: 10
    seeds: 2
    study: {factor: conditioning, level: caption}
  text-empty: {<<: *text, mode: empty, images_each: 8, seeds: 1, study: {factor: conditioning, level: empty}}
  text-prompt: {<<: *text, mode: prompt, images_each: 4, seeds: 1, study: {factor: conditioning, level: prompt}}
  text-embedding: {<<: *text, mode: embedding, images_each: 4, seeds: 1, study: {factor: conditioning, level: embedding}}

  guidance-1: &guided {<<: *text, images_each: 5, seeds: 1, study: {factor: guidance, level: 1.0}, plan: {scales: [1.0]}}
  guidance-2: {<<: *guided, study: {factor: guidance, level: 2.0}, plan: {scales: [2.0]}}
  guidance-4: {<<: *guided, study: {factor: guidance, level: 4.0}, plan: {scales: [4.0]}}

  # How the prior check and refinement affect cost, score and spread, with two seeds each and equal step budgets.
  preset-small: &seeded
    {<<: *text, mode: empty, images_each: 2, seeds: 2, study: {factor: preset, level: small}}
  preset-calibrated: {<<: *seeded, preset: calibrated, plan: {steps: 300}, study: {factor: preset, level: calibrated}}

  # Pixel model: four checkpoints of one training, and samplers.
  steps-333: &pixels
    corpus: default
    pipeline: DDPMPipeline
    path: ../reference_models/unconditional-image/at-333
    preset: small
    size: [32, 32]
    images_each: 4
    study: {factor: training_steps, level: 333}
  steps-1000: {<<: *pixels, path: ../reference_models/unconditional-image/at-1000, study: {factor: training_steps, level: 1000}}
  steps-3000: {<<: *pixels, path: ../reference_models/unconditional-image/at-3000, study: {factor: training_steps, level: 3000}}
  steps-9000:
    <<: *pixels
    path: ../reference_models/unconditional-image
    images_each: 10
    study: {factor: training_steps, level: 9000}
  sampler-ddim-10: &sampled
    <<: *pixels
    path: ../reference_models/unconditional-image
    images_each: 3
    plan: {sampler_steps: 10}
    study: {factor: sampler, level: DDIM 10}
  sampler-ddim-20: {<<: *sampled, plan: {sampler_steps: 20}, study: {factor: sampler, level: DDIM 20}}
  sampler-ddim-50: {<<: *sampled, plan: {sampler_steps: 50}, study: {factor: sampler, level: DDIM 50}}
  sampler-ddpm-50: {<<: *sampled, plan: {sampler: DDPMScheduler, sampler_steps: 50}, study: {factor: sampler, level: DDPM 50}}
  sampler-euler-20: {<<: *sampled, plan: {sampler: EulerDiscreteScheduler, sampler_steps: 20}, study: {factor: sampler, level: Euler 20}}
  # A test costs ten times as much, so this has fewer images. It is not a study level, because levels need the same images.
  sampler-ddim-200: {<<: *sampled, images_each: 1, plan: {sampler_steps: 200}, study: {}}

  # The paper's ablation of the adaptive weight.
  weight-0: &weighted
    <<: *pixels
    path: ../reference_models/unconditional-image
    groups: {duplicated: {min_copies: 16}, held-out: {split: heldout}}
    images_each: 10
    plan: {fixed_weight: 0}
    study: {factor: weight, level: fixed at 0}
  weight-1: {<<: *weighted, plan: {fixed_weight: 1}, study: {factor: weight, level: fixed at 1}}
  weight-adaptive: {<<: *weighted, plan: {}, study: {factor: weight, level: adaptive}}

  # Videos: the KL divergence spans channels, frames and pixels; the acceptance test compares frames in order.
  clips:
    corpus: default
    pipeline: TextToVideoSDPipeline
    path: ../reference_models/text-to-video
    preset: small
    mode: caption
    size: [32, 32]
    frames: 8
    images_each: 3
    plan: {steps: 100, batch: 4}
