# The audit that every released state made once, see ../make.py. It lies in the folder museum/ of a checkout.
run: museum
sample_shards: 1
coverage: windows
corpora:
  small:
    frames: 6
    size: [32, 32]
    sources:
      - {name: film, kind: list, path: museum/clips.csv, fps: 12.5}
      - {name: photographs, kind: list, path: museum/pictures.csv, split: image}
models:
  text: {kind: diffusers, corpus: small, pipeline: TextToVideoSDPipeline, path: reference_models/text-to-video, samples: 1, steps: 5,
         guidance: 1.5, frames: 6, fps: 12.5, size: [32, 32]}
  elsewhere: {kind: files, corpus: small, path: museum/generated.csv}
inversions:
  pixels: {corpus: small, pipeline: DDPMPipeline, path: reference_models/unconditional-image, preset: small, size: [32, 32], splits: [image],
           images_each: 1, plan: {steps: 6, check_every: 3, batch: 2}}
mitigations:
  less: {model: text, prompts: 1, steps: 2}
descriptors: {preset: sscd-160}
flow: {grid: 16}
search: {motion_grid: 16}
detection: {negatives: {file: configs/default/negative_prompts.yaml, count: 6}, planted: 16, baselines: []}
labels: {file: museum/labels.csv}
controls: {clips: 2, twins: 2, camera: 2}
interval: {draws: 100}
