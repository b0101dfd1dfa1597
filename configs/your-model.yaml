# Your own model on your own data. Copy, fill the ten lines marked with an arrow, and ask what is missing and what it costs:
#   snakemake --cores 1 --configfile configs/your-model.yaml -- preflight
#   snakemake --cores 1 --configfile configs/your-model.yaml -- estimate
#   snakemake --cores all --configfile configs/your-model.yaml
# docs/reference/configuration.md lists the usual keys and their defaults.
run: mine                                # <- results go to results/<run>/
preset: standard                         # or paper-video, paper-image: docs/reference/presets.md
coverage: whole                          # all of every video is searched; windows takes only the first frames
gpus: all                                # a shard for each GPU that the first run is given, and descriptors on them
corpora:
  mine:
    frames: 16                           # <- frames that a model trains on; 1 for images
    size: [256, 256]                     # <- height and width they are kept in
    sources:
      # A CSV with columns path and caption, and optionally copies and split (member, heldout, image). Or kind: folder, each
      # caption in a text file beside its clip. Paths in a CSV are relative to the CSV.
      - {name: clips, kind: list, path: ../data/clips.csv}       # <- what it was trained on
models:
  my-model:
    kind: diffusers
    corpus: mine
    pipeline: TextToVideoSDPipeline      # <- class of diffusers
    path: ../data/my-model                # <- a folder; for a hub repository its name and a revision (a commit)
    prompts: {splits: [member], limit: 200}                   # <- captions to prompt with, the most copied first
    samples: 2                           # samples a prompt
    dtype: float32                       # <- as you run it: on a GPU mostly bfloat16, or float16 for a U-Net
    frames: 16                           # <- as the model makes them
    size: [256, 256]                     # <-
# Prompts that nothing was planted for show what is harmless; without them detection is not defined. The guard's rate of 1 % needs
# at least 100 of them. Each costs the first two of a generation's steps.
detection: {negatives: {file: default/negative_prompts.yaml, count: 240}}
# A threshold that at most 1 % of real clips reach by chance. It takes 100 clips; with fewer, 0.5 counts and the answer says so.
# Delete these three lines to take the metrics and thresholds of a paper's preset.
content: {threshold: calibrated}
motion: {metric: cofs, threshold: calibrated}
calibration: {otherwise: 0.5}
# A closed model instead: {kind: files, corpus: mine, path: generated.csv} with columns path, prompt, target
# (a clip id of the corpus, or empty). Or a folder of clips.
# Millions of clips: docs/how-to/large-corpus.md. Search an index:
# search: {method: index, index: "IVF2048,PQ128x4", parameters: nprobe=1024}
