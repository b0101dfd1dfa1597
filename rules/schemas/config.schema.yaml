# The keys of a configuration. Each section has its own file in sections/, and docs/reference/configuration.md is made from them.
# Some keywords are ours. `names: <registry>` admits the names of that registry; `expert: true` puts a key on the second page.
# Keep the order of keys: completed configurations have it, and the recorded params of finished jobs are compared with them.
$schema: https://json-schema.org/draft/2020-12/schema
title: vidmem audit
description: The configuration of one audit. Unknown keys are errors, and every default is stated here.
type: object
additionalProperties: false
required: [run, corpora, models]
properties:
  run:
    description: Name of the audit. All its results lie under results/<run>/.
    $ref: "#/$defs/slug"
  preset: {$ref: sections/preset.yaml}
  seed:
    description: Number that every random stream is derived from.
    type: integer
    minimum: 0
    default: 0
  device:
    description: auto takes CUDA if the job was given a GPU and torch can compute on it. cuda stops the job that finds none.
    enum: [auto, cpu, cuda]
    default: auto
  coverage:
    description: >-
      whole searches all of every video, on both sides. windows compares only the first frames of each (corpora.<name>.frames),
      and so does an audit without this key. docs/reference/methods/whole-videos.md has the method.
    enum: [whole, windows]
  longest_video_s:
    expert: true
    description: Seconds that are read of a whole video; 14400 if not given. The answer names every longer video.
    type: number
    exclusiveMinimum: 0
  shards:
    description: Number of pieces that each corpus is cut into, by a hash of the clip id. A change recomputes everything.
    type: integer
    minimum: 1
    maximum: 4096
    default: 2
  sample_shards:
    expert: true
    description: >-
      Number of pieces of generated and mitigated clips, controls, inversions, look-ups and index parts. null takes the
      number of shards, but at most 16.
    type: [integer, "null"]
    minimum: 1
    maximum: 4096
    default: null
  weights:
    expert: true
    description: Files that replace fetched weights, by name of the weights (see docs/reference/files.md).
    type: object
    default: {}
    propertyNames:
      enum: [sscd_int8, sscd_distilled, sscd_disc_mixup, sscd_disc_large, raft_small, raft_large]
    additionalProperties:
      type: object
      additionalProperties: false
      properties:
        path: {type: string, minLength: 1, description: File on this machine.}
        sha256: {type: string, pattern: "^[0-9a-f]{64}$", description: Expected hash of the file. It replaces the pinned hash.}
  obtain:
    expert: true
    description: >-
      How to get files that are not on this machine, by their path. Each value is a command or the address of a page.
      snakemake preflight prints it, and no other rule depends on it.
    type: object
    default: {}
    additionalProperties: {type: string, minLength: 1, maxLength: 400}
  corpora: {$ref: sections/corpora.yaml}
  models: {$ref: sections/models.yaml}
  inversions: {$ref: sections/inversions.yaml}
  mitigations: {$ref: sections/mitigations.yaml}
  descriptors: {$ref: sections/descriptors.yaml}
  flow: {$ref: sections/flow.yaml}
  content: {$ref: sections/content.yaml}
  gpus:
    expert: true
    description: >-
      With all, a new audit takes at least a shard for each GPU that it is given, and describes frames on them
      (sscd-288-gpu). It keeps this layout in later runs.
    enum: [all]
  motion: {$ref: sections/motion.yaml}
  regions: {$ref: sections/regions.yaml}
  search: {$ref: sections/search.yaml}
  curation: {$ref: sections/curation.yaml}
  controls: {$ref: sections/controls.yaml}
  detection: {$ref: sections/detection.yaml}
  calibration: {$ref: sections/calibration.yaml}
  labels: {$ref: sections/labels.yaml}
  interval: {$ref: sections/interval.yaml}
  answer: {$ref: sections/answer.yaml}
  report: {$ref: sections/report.yaml}
  gate: {$ref: sections/gate.yaml}
  against:
    description: >-
      Verdict of another run (results/<run>/verdict.json) that `snakemake gate` compares with. It is given on the command
      line: --config against=PATH.
    type: string
    default: ""
  clip:
    description: >-
      Video or image that `snakemake find` looks up in the corpora and among the generated clips. It is given on the command
      line: --config clip=PATH.
    type: string
    default: ""
  collection:
    expert: true
    description: >-
      Folder or list of clips for which `snakemake collection` tells whether the models were trained on them. It is given on
      the command line: --config collection=PATH.
    type: string
    default: ""
  unseen:
    expert: true
    description: >-
      Folder or list of clips of the same kind that no model saw, for `snakemake collection`. Without it, the held-out clips of
      the corpus serve.
    type: string
    default: ""
  estimate: {$ref: sections/estimate.yaml}
  train: {$ref: sections/train.yaml}
# What several sections use.
$defs:
  slug:
    type: string
    description: >-
      A short name of lower-case letters, digits and hyphens. It must not read as a missing value, such as nan or null.
    pattern: "^(?!(nan|null|none|na)$)[a-z0-9][a-z0-9-]{0,47}$"
  label:
    description: Name in figures. It has no dollar sign, because that would start a formula.
    type: string
    pattern: "^[^$\\x00-\\x1f]{1,80}$"
  descriptor:
    description: Preprocessing and network of SSCD. Scores of different presets cannot be compared.
    enum: [sscd-288, sscd-288-gpu, sscd-160, sscd-320, sscd-distilled-288, sscd-distilled-160, sscd-mixup-288, sscd-mixup-320,
           sscd-mixup-224-half, sscd-large-288, sscd-large-32, sscd-large-256, sscd-large-320]
  threshold:
    description: >-
      A match with at least this score counts as a copy. 'calibrated' takes the threshold whose false-positive rate on the
      corpus is calibration.false_positive_rate.
    type: [number, string]
    minimum: 0
    maximum: 1
    pattern: "^calibrated$"
    default: 0.5
  samples:
    description: A prompt counts as memorised if any of its samples is memorised, or only if every sample is.
    enum: [any, every]
    default: any
  size:
    description: Height and width of the frames in pixels.
    type: array
    minItems: 2
    maxItems: 2
    items: {type: integer, minimum: 16, maximum: 4096}
    default: [256, 256]
  fit:
    description: >-
      How frames reach the size. crop cuts the centre to the aspect ratio first, stretch does not. Choose what was done to
      the training clips of the model.
    enum: [crop, stretch]
    default: crop
  max_damaged:
    expert: true
    description: >-
      A clip with a larger share of damaged frames is undecodable. Frames count as damaged from a packet that cannot be
      decoded to the next key frame.
    type: number
    minimum: 0
    maximum: 1
    default: 0.25
  sequences:
    description: Whether numbered images are one video. With auto, as without the key, they are if they continue each other.
    enum: [auto, always, never]
  frame_rate:
    description: Rate in Hz of videos that are numbered images or arrays. Without it, the rate is guessed.
    type: number
    exclusiveMinimum: 0
    maximum: 1000
  transparency:
    description: What lies behind transparent parts, white without the key. stored keeps the hidden colours.
    enum: [white, black, stored]
  levels:
    description: >-
      Black and white of images with more than 8 bits: two numbers, full for all 16 bits, or auto. auto, as without the
      key, stretches a small range.
    type: [string, array]
    pattern: "^(auto|full)$"
    items: {type: number}
    minItems: 2
    maxItems: 2
  caption_lines:
    description: Lines of a text that are the caption, all without the key.
    enum: [all, first]
  caption_extension:
    description: Ending of the texts with captions. Without it, .txt goes before .caption.
    type: string
    pattern: "^\\.\\w+$"
  max_unpacked_gb:
    description: Gigabytes that a compressed file may unpack to, 20 without the key.
    type: number
    exclusiveMinimum: 0
  include:
    description: Patterns of files that are read although they seem to be masks, previews, caches or hidden.
    type: array
    items: {type: string, minLength: 1}
  exclude:
    description: Patterns of files and folders that are left out, such as *.7z or /val.
    type: array
    items: {type: string, minLength: 1}
  splits:
    description: Splits of the corpus to choose from.
    type: array
    minItems: 1
    items: {enum: [member, heldout, image]}
    default: [member, heldout, image]
  pipeline:
    description: Class name of the diffusers pipeline.
    type: string
    pattern: "^[A-Za-z][A-Za-z0-9]*$"
  place:
    description: >-
      Folder of the model, or name of a hub repository. A checkpoint of a training, and a single file of weights, also need
      a base. run/checkpoint-* audits all checkpoints. A model with a checkpoint has none.
    type: string
    minLength: 1
  revision:
    description: >-
      A commit of 40 hex digits, as the hub's page of commits shows it, because branches and tags move. If a hub repository
      has none here, its newest commit is looked up once and kept. A folder has none.
    type: [string, "null"]
    pattern: "^[0-9a-f]{40}$"
    default: null
  base:
    description: Saved model that a training began from, as a folder or a hub repository. Then path is what the training saved.
    type: string
    minLength: 1
  weight_name:
    description: File of the weights. If not given, the one that diffusers or peft would write.
    type: [string, "null"]
    pattern: "^[^/]+\\.safetensors$"
    default: null
  components:
    description: Parts of the pipeline that lie elsewhere, by name, such as motion_adapter.
    type: object
    default: {}
    propertyNames: {pattern: "^[a-z][a-z0-9_]*$"}
    additionalProperties:
      type: object
      additionalProperties: false
      required: [path]
      properties:
        path: {type: string, minLength: 1, description: "Folder of the part, or name of a hub repository."}
        revision: {$ref: "#/$defs/revision"}
  adapters:
    description: Adapters (LoRA and others) that are merged into the model, as diffusers or peft saved them.
    type: array
    default: []
    items:
      type: object
      additionalProperties: false
      required: [path]
      properties:
        path: {type: string, minLength: 1, description: "Folder or file of the adapter, or name of a hub repository."}
        revision: {$ref: "#/$defs/revision"}
        weight_name: {$ref: "#/$defs/weight_name"}
        scale: {type: number, minimum: -100, maximum: 100, default: 1, description: Strength of the adapter.}
        component: {expert: true, $ref: "#/$defs/expert"}
  words:
    description: Words that a textual inversion taught the model. Prompts may use them.
    type: array
    default: []
    items:
      type: object
      additionalProperties: false
      required: [path]
      properties:
        path: {type: string, minLength: 1, description: "Folder or file of the word, or name of a hub repository."}
        revision: {$ref: "#/$defs/revision"}
        weight_name: {$ref: "#/$defs/weight_name"}
        word: {type: [string, "null"], minLength: 1, default: null, description: "The word. If not given, that of the file."}
  bare_weights:
    description: A single file of weights, without a configuration. path sets it, if it is a file and there is a base.
    type: [object, "null"]
    default: null
    additionalProperties: false
    required: [path, weight_name]
    properties:
      path: {type: string, minLength: 1, description: "Folder of the file, or name of a hub repository."}
      revision: {$ref: "#/$defs/revision"}
      weight_name: {$ref: "#/$defs/weight_name"}
      component: {expert: true, $ref: "#/$defs/expert"}
  expert:
    description: >-
      Network that the file is for, where a model has one for high noise and one for low noise (Wan 2.2). If not given,
      high_noise or low_noise in the name of the file or its folder says it.
    enum: [transformer, transformer_2]
  variant:
    description: Variant of the weight files, such as fp16.
    type: [string, "null"]
    default: null
  dtype:
    description: Number format of the weights.
    enum: [float32, float16, bfloat16]
    default: float32
  trust_remote_code:
    description: Whether code of the repository may run, for its networks and its own pipeline. The log says so clearly.
    type: boolean
    default: false
  list_columns:
    description: Columns of a list whose layout is not a published one.
    type: object
    additionalProperties: false
    default: {}
    properties:
      prompt: {type: string, minLength: 1, description: Column of the prompts.}
      target: {type: string, minLength: 1, description: Column that names what the prompt was seen to reproduce.}
      label: {type: string, minLength: 1, description: Column of the labels.}
      label_source: {type: string, minLength: 1, description: Column that says who gave the labels.}
      licence: {type: string, minLength: 1, description: Column of the licences.}
      availability:
        description: 'Column that says whether the target exists: available, gone or unknown.'
        type: string
        minLength: 1
