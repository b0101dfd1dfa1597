# Which detector finds memorized prompts? It uses a second reference model, trained with another seed and split of the same videos.
#   vidmem configs/detection-study.yaml -- train_reference     # trains the second model, which is not shipped
# Choices tuned on the shipped model are evaluated here. Results and further commands: benchmarks/studies/detection.
run: detection-study
preset: standard
# The settings of the published results.
coverage: windows
content: {threshold: 0.5}
motion: {metric: wofs_k, threshold: 0.5}
controls: {clips: 40, twins: 40, camera: 45, scenes: 48}
seed: 1
shards: 2

corpora:
  first: &corpus
    frames: 8
    size: [32, 32]
    sources:
      - {name: gameplay, kind: gameplay, path: default/gameplay.csv, fps: 15, fit: stretch}
      - {name: film, kind: list, path: default/film.csv, fps: 12.5}
      - {name: photographs, kind: list, path: default/photographs.csv, split: image}
  second:
    <<: *corpus
    sources:
      - {name: gameplay, kind: gameplay, path: detection-study/gameplay.csv, fps: 15, fit: stretch}
      - {name: film, kind: list, path: detection-study/film.csv, fps: 12.5}
      - {name: photographs, kind: list, path: detection-study/photographs.csv, split: image}

# Half of the negative prompts come from the built-in example's grammar, half from another. They are sampled too,
# because some reproduce a video that was duplicated under another prompt.
models:
  second: &second
    kind: diffusers
    corpus: second
    pipeline: TextToVideoSDPipeline
    path: ../results/detection-study/models/text-to-video
    prompts: {splits: [member, heldout, image]}
    samples: 1
    steps: 20
    guidance: 1.5
    frames: 8
    fps: 15
    size: [32, 32]
    batch: 8
  second-unplanted: &unplanted {<<: *second, prompts: {file: detection-study/unplanted-second.txt}}
  first-unplanted:
    <<: *unplanted
    corpus: first
    path: ../reference_models/text-to-video
    prompts: {file: detection-study/unplanted-first.txt}

detection: {negatives: {file: detection-study/unplanted-second.txt, count: 0}}

obtain:
  ../results/detection-study/models/text-to-video: vidmem configs/detection-study.yaml -- train_reference --configfile configs/detection-study.yaml

train:
  corpus: second
  output: results/detection-study/models
  autoencoder: {patch: 4, latent_channels: 48, refiner: {width: 32, steps: 3000}}
  models:
    text-to-video: {widths: [48, 80], steps: 4000}
