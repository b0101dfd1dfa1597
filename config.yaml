# The built-in example: two small reference models with known training data. It takes minutes on a laptop CPU.
# docs/reference/configuration.md lists the keys and their defaults.
run: default
seed: 0
device: auto
coverage: windows  # the reference models were trained on the first frames of each video
shards: 2
sample_shards: 1  # with so few samples, more shards would cost more to start than to run

corpora:
  default:
    frames: 8
    size: [32, 32]
    sources:
      - {name: gameplay, kind: gameplay, path: configs/default/gameplay.csv, fps: 15, fit: stretch}
      - {name: film, kind: list, path: configs/default/film.csv, fps: 12.5}
      - {name: photographs, kind: list, path: configs/default/photographs.csv, split: image}
      # All other single-player games that are not sequels of a game above. They serve only as the held-out baseline.
      - {name: unseen, kind: gameplay, path: configs/default/unseen.csv, fps: 15, fit: stretch}

models:
  reference-text:
    kind: diffusers
    label: Reference text-to-video
    corpus: default
    pipeline: TextToVideoSDPipeline
    path: reference_models/text-to-video
    prompts: {splits: [member, heldout, image], limit: 96}  # all captions except those of unseen games
    samples: 2
    steps: 5  # 10 steps and another solver give similar results: benchmarks/README.md
    guidance: 1.5
    frames: 8
    fps: 15
    size: [32, 32]
    batch: 32
  reference-unconditional:
    kind: diffusers
    label: Reference unconditional video
    corpus: default
    pipeline: UnconditionalVideoPipeline
    path: reference_models/unconditional-video
    unconditional: 48
    steps: 10
    frames: 8
    fps: 15
    size: [32, 32]
    batch: 48

# InvMM: how far from the prior must the initial noise be to reproduce an image? configs/invmm-factors.yaml has the full study.
inversions:
  pixels:
    label: Reference unconditional image model
    corpus: default
    pipeline: DDPMPipeline
    path: reference_models/unconditional-image
    preset: fast
    size: [32, 32]
    groups: {duplicated: {min_copies: 16}, held-out: {split: heldout}}
    images_each: 10

# Mitigation (Wen et al.): does an optimized prompt embedding stop memorization of the most duplicated videos, and at what cost?
mitigations:
  content: &adjusted
    model: reference-text
    objective: content
    rate: 0.1
    steps: 15
    prompts: 8
    splits: [member]
  motion: {<<: *adjusted, objective: motion}

descriptors: {preset: auto-160}
flow: {estimator: dis, side: 256, grid: 64}

# Fixed thresholds, as in the papers, and WOFS-k, because COFS misses copies in samples as short as these (half a second).
# For your own model, leave these keys out: the defaults are COFS, and calibrated thresholds.
content: {metric: gsscd, threshold: 0.5, samples: any}
motion:
  metric: wofs_k
  k: 3
  cosine: field
  pairing: max
  threshold: 0.5
  samples: any
  views: [mirrored, cropped]
  filter: {static_area: 0.005, affine: 0.65, entropy: 0.1, sides: either}

# Non-memorized prompts: their first denoising step gives the baseline of guidance magnitudes.
detection:
  negatives: {file: configs/default/negative_prompts.yaml, count: 240}
  baselines: [attention_entropy, bright_ending]

search: {method: exact, index: Flat, top_k: 5}
controls: {sources: [gameplay, film, photographs], clips: 40, twins: 40, camera: 45, scenes: 48}
interval: {level: 0.95, method: wilson, draws: 500}

train:
  corpus: default
  output: reference_models
  autoencoder: {patch: 4, latent_channels: 48, refiner: {width: 32, steps: 3000}}
  models:
    text-to-video: {widths: [48, 80], steps: 9000}
    unconditional-video: {widths: [48, 64], steps: 4000, image_every: 0}
    text-to-image: {widths: [48, 64], text_width: 64, steps: 8000, batch: 16, image_every: 0}
    unconditional-image: {widths: [16, 48, 48], steps: 9000, batch: 16, image_every: 0, snr_cap: 20, exports: [333, 1000, 3000]}
