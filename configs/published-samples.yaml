# Published samples of Latte and GLOBER against UCF-101: Table 2 and Figure 4 for real models, without a GPU.
#   python benchmarks/repeat_figures.py ucf --only-fetch
#   vidmem configs/published-samples.yaml
# The samples were selected, so their rates are not those of the models: benchmarks/repeat_figures.md.
run: published-samples
preset: standard
shards: 1

coverage: whole
corpora:
  ucf101:
    frames: 16
    size: [256, 256]
    sources:
      # 110 excerpts and frames. For all of UCF-101, name its folder of classes here, and raise `shards`.
      - {name: ucf101, kind: folder, path: ../data/real-sets/ucf/training, captions: none}

# One folder holds the samples of both models, and real clips. Without captions, a model counts as unconditional.
models:
  latte: &latte
    kind: files
    label: Latte
    corpus: ucf101
    path: ../data/real-sets/ucf/generated
    captions: none
    exclude: [glober-*, real-*]
  glober:
    <<: *latte
    label: GLOBER
    exclude: [latte-*, real-*]

# The settings that `vidmem audit` chooses for these folders, with more camera moves, so that Table 1 has pans.
content: {threshold: calibrated}
motion: {metric: cofs, threshold: calibrated}
calibration: {otherwise: 0.5}
controls: {clips: 3, twins: 3, candidates: 40, camera: 18, scenes: 1}

obtain:
  ../data/real-sets/ucf/training: &fetch python benchmarks/repeat_figures.py ucf --only-fetch
  ../data/real-sets/ucf/generated: *fetch
estimate: {clips: {ucf101: 110}}
