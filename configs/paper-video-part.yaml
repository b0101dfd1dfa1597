# The video paper's tables for ModelScope on a random thousandth of WebVid-10M, on one GPU in one night.
# Videos to get:  vidmem part configs/paper-video-part.yaml
# Requirements:   vidmem preflight configs/paper-video-part.yaml
# Cost:           vidmem estimate configs/paper-video-part.yaml
# docs/how-to/papers.md says what a part can show, and how to grow it.
run: paper-video-part
preset: paper-video
seed: 0
device: cuda

coverage: whole
corpora:
  webvid:
    frames: 16
    size: [256, 256]
    sources:
      # About 10,700 videos. Raise the fraction to search more: only the new videos are extracted.
      - {name: webvid, kind: webvid, path: ../data/webvid/data/train/partitions, root: ../data/webvid/videos, fraction: 0.001}
      # About 500 held-out videos, which calibrate the thresholds.
      - {name: webvid-val, kind: webvid, path: ../data/webvid/data/val/partitions, root: ../data/webvid/videos, split: heldout,
         fraction: 0.1}

models:
  # The settings of paper-video.yaml, with 200 captions of the part's most duplicated videos.
  modelscope:
    kind: diffusers
    label: ModelScope
    corpus: webvid
    pipeline: TextToVideoSDPipeline
    # Formerly under damo-vilab.
    path: ali-vilab/text-to-video-ms-1.7b
    revision: 8227dddca75a8561bf858d604cc5dae52b954d01
    dtype: float16
    prompts: {splits: [member], rank: duplicates, limit: 200}
    samples: 4
    steps: 50
    guidance: 9.0
    frames: 16
    fps: 8
    size: [256, 256]
    batch: 8

# The network, the flow, the thresholds and the equations of the paper, as far as they are known: docs/how-to/papers.md.
descriptors: {preset: sscd-mixup-288, batch: 256}
flow: {estimator: raft-large, side: 256, grid: 64}
content: {metric: gsscd, threshold: 0.4, samples: any}
motion:
  search: pairs  # each sample with one training video, so that only these need RAFT
  metric: ofs_k
  k: 3
  cosine: all_pixels
  threshold: 0.5
  samples: any
  views: []
  filter: {static_area: null, static_magnitude: 0.0005, affine: null, entropy: 1.0, per_frame: true}
detection: {negatives: {file: ../data/laion/unmemorized_laion_prompts.csv, count: 500}}
search: {method: exact, gpu: true}
controls: {clips: 200, twins: 200, camera: 200}
interval: {level: 0.95, method: wilson, draws: 1000}

obtain:
  ../data/webvid/data/train/partitions: &webvid |-
    hf download TempoFunk/webvid-10M --repo-type dataset --local-dir data/webvid
    # The videos were withdrawn: vidmem part configs/paper-video-part.yaml names those to put into data/webvid/videos
  ../data/webvid/data/val/partitions: *webvid
  ../data/laion/unmemorized_laion_prompts.csv: >-
    curl -fL --create-dirs -o data/laion/unmemorized_laion_prompts.csv
    https://raw.githubusercontent.com/ml-research/localizing_memorization_in_diffusion_models/c8de0c620ec511cdb9e937905d1503cd9758910b/prompts/unmemorized_laion_prompts.csv
estimate:
  # The counts stand in until the lists are there. Without video_s, the lists give the length, too.
  clips: {webvid: 11200}
  heldout: {webvid: 500}
  video_s: {webvid: 18}
  # Assumed for a GPU of the A100's class. Put in the rates of yours.
  seconds: {modelscope: 0.1}
  gpu: {descriptors_per_s: 1000, flows_per_s: 100, tflops: 10}
