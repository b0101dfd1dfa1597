# Your own model on your own data. Fill in the lines marked with an arrow, then check what is missing and what it costs:
#   vidmem preflight configs/your-model.yaml
#   vidmem estimate configs/your-model.yaml
#   vidmem configs/your-model.yaml
# Paths are relative to this file. docs/reference/configuration.md lists the usual keys and their defaults.
run: mine                                # <- results go to results/<run>/
preset: standard                         # or paper-video, paper-image: docs/reference/presets.md
coverage: whole                          # all of every video is searched; windows takes only the first frames
gpus: all                                # a shard for each GPU that the first run is given, and descriptors on them
corpora:
  mine:
    frames: 16                           # <- frames that a model trains on; 1 for images
    size: [256, 256]                     # <- height and width at which they are compared
    sources:
      # kind: folder reads a folder as your trainer left it. kind: list reads a CSV with the columns path and caption, and
      # optionally copies and split (member, heldout, image). Paths in a CSV are relative to the CSV.
      - {name: clips, kind: list, path: ../data/clips.csv}       # <- the training data
models:
  my-model:
    kind: diffusers
    corpus: mine
    pipeline: TextToVideoSDPipeline      # <- class of diffusers
    path: ../data/my-model               # <- a folder; for a hub repository its name and a revision (a commit)
    prompts: {splits: [member], limit: 200}                   # <- training captions as prompts, the most duplicated first
    samples: 2                           # samples per prompt
    dtype: float32                       # <- as you run it: on a GPU mostly bfloat16, or float16 for a U-Net
    frames: 16                           # <- frames of a sample
    size: [256, 256]                     # <- height and width of a sample
    # first_frame: target                # for image-to-video: start from the first frame of the training video
# Detection needs non-memorized prompts as negatives: at least 100 for the guard's false-positive rate of 1 %.
# Each costs the first two denoising steps.
detection: {negatives: {file: default/negative_prompts.yaml, count: 240}}
# A closed model instead: {kind: files, corpus: mine, path: samples}, a folder or a list with the columns path and prompt.
# For faster, approximate searches of millions of frames, use an index (docs/reference/methods/search.md):
# search: {method: index, index: "IVF2048,PQ128x4", parameters: nprobe=1024}
