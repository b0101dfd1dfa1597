# An adapter that was trained on twelve held-out clips of the default corpus, upon the reference model: it replays them, the model does not.
run: adapted
coverage: windows
content: {threshold: 0.5}
motion: {metric: wofs_k, threshold: 0.5}
controls: {clips: 40, twins: 40, camera: 45, scenes: 48}
shards: 1
sample_shards: 1

corpora:
  clips:
    frames: 8
    size: [32, 32]
    sources:
      - {name: games, kind: gameplay, path: adapted.csv, fps: 15, fit: stretch}

models:
  plain: &plain
    kind: diffusers
    corpus: clips
    pipeline: TextToVideoSDPipeline
    path: ../../reference_models/text-to-video
    samples: 2
    steps: 5
    guidance: 1.5
    frames: 8
    fps: 15
    size: [32, 32]
    batch: 32
    prompts: {splits: [member]}
  adapted: {<<: *plain, adapters: [{path: adapter}]}
