# configs/your-model.yaml on clips and a random checkpoint of tests/support/small_data.py: the same keys, smaller numbers.
run: mine
preset: standard
coverage: whole
gpus: all
corpora:
  mine:
    frames: 6
    size: [32, 32]
    sources:
      - {name: clips, kind: list, path: ../../data/clips.csv}
models:
  my-model:
    kind: diffusers
    corpus: mine
    pipeline: TextToVideoSDPipeline
    path: ../../data/checkpoints/TextToVideoSDPipeline
    prompts: {splits: [member], limit: 2}
    samples: 1
    dtype: float32
    frames: 4
    size: [32, 32]
    steps: 2
detection: {negatives: {file: ../../configs/default/negative_prompts.yaml, count: 3}}
