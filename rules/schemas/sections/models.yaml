description: >-
  Models to audit, by name. A pipeline gets its own usual steps, guidance, frames, fps and size, as with `--model`. The defaults
  below hold only where neither its class nor its files tell them.
type: object
minProperties: 1
propertyNames: {$ref: "#/$defs/slug"}
additionalProperties: {$ref: "#/$defs/model"}
$defs:
  model:
    type: object
    required: [kind, corpus]
    properties:
      kind: {enum: [diffusers, files], description: "A diffusers pipeline, or samples generated elsewhere."}
    oneOf:
      - $ref: "#/$defs/diffusers"
      - $ref: "#/$defs/files"
  diffusers:
    type: object
    additionalProperties: false
    required: [kind, corpus, pipeline]
    properties:
      kind: {const: diffusers, description: A diffusers pipeline.}
      label: {$ref: "#/$defs/label"}
      corpus: {$ref: "#/$defs/slug", description: Corpus that the model was trained on.}
      pipeline: {$ref: "#/$defs/pipeline"}
      path: {$ref: "#/$defs/place"}
      function: {expert: true, $ref: "#/$defs/function"}
      base: {expert: true, $ref: "#/$defs/base"}
      base_revision: {expert: true, $ref: "#/$defs/revision"}
      checkpoint: {expert: true, $ref: "#/$defs/checkpoint"}
      trained:
        expert: true
        description: A kind of train.models, in place of path. The audit trains it first, and again if its corpus or plan changes.
        type: string
      revision: {$ref: "#/$defs/revision"}
      variant: {expert: true, $ref: "#/$defs/variant"}
      dtype: {expert: true, $ref: "#/$defs/dtype"}
      dtypes:
        expert: true
        description: Per-component overrides of dtype. Wan's autoencoder defaults to float32.
        type: object
        propertyNames: {pattern: "^[a-z][a-z0-9_]*$"}
        additionalProperties: {enum: [float32, float16, bfloat16]}
      quantization:
        expert: true
        description: Quantizes components on loading. Not needed for weights saved quantized.
        type: object
        additionalProperties: false
        required: [backend, components]
        properties:
          backend: {type: string, minLength: 1, description: "A backend of diffusers, such as bitsandbytes_4bit. Install its package."}
          components: {type: array, minItems: 1, items: {type: string}, description: "Components, such as transformer."}
          arguments:
            description: Arguments of the backend, such as load_in_4bit.
            type: object
            additionalProperties: {type: [number, string, boolean]}
      device_map:
        expert: true
        description: Device map of diffusers, such as cuda or balanced. Replaces offload.
        type: string
        minLength: 1
      scheduler:
        expert: true
        description: Scheduler class that replaces the model's own.
        type: [string, "null"]
        default: null
      prompts: {$ref: "#/$defs/prompts"}
      samples: {type: integer, minimum: 1, maximum: 10000, default: 1, description: Samples per prompt. A model that takes prompts gets 2.}
      unconditional:
        description: Samples to draw from an unconditional model, which gets 100; 0 for a prompted model.
        type: integer
        minimum: 0
        maximum: 1000000
        default: 0
      steps: {type: integer, minimum: 1, maximum: 1000, default: 25, description: Denoising steps.}
      guidance: {type: number, minimum: 0, maximum: 100, default: 7.5, description: Guidance scale.}
      negative_prompt:
        expert: true
        description: Negative prompt.
        type: [string, 'null']
        default: null
      frames: {type: integer, minimum: 1, maximum: 4096, default: 16, description: Frames per sample.}
      fps:
        description: >-
          Frame rate of the samples in Hz. Passed to pipelines that take fps, frame_rate or target_fps, unless arguments
          overrides it.
        type: number
        exclusiveMinimum: 0
        maximum: 240
        default: 8
      size: {$ref: "#/$defs/size"}
      batch: {type: integer, minimum: 1, maximum: 1024, default: 4, description: Samples per pipeline call.}
      trust_remote_code: {expert: true, $ref: "#/$defs/trust_remote_code"}
      offload:
        expert: true
        description: >-
          CPU offloading of whole networks (model) or single layers (sequential). Both need a GPU. Without this key, a job
          offloads only if the model does not fit its GPU.
        enum: [none, model, sequential]
        default: none
      vae:
        expert: true
        description: Memory-saving decoding.
        type: object
        additionalProperties: false
        default: {}
        properties:
          tiling: {type: boolean, description: "Decodes overlapping tiles and blends them, which changes the samples."}
          slicing: {type: boolean, description: Decodes one sample at a time.}
      compile:
        expert: true
        description: Applies torch.compile to the denoiser, which changes rounding.
        type: boolean
        default: false
      components: {expert: true, $ref: "#/$defs/components"}
      adapters: {expert: true, $ref: "#/$defs/adapters"}
      words: {expert: true, $ref: "#/$defs/words"}
      weights: {expert: true, $ref: "#/$defs/bare_weights"}
      trained_steps:
        expert: true
        description: Training steps of this model, for the curve over training.
        type: [integer, "null"]
        minimum: 0
        default: null
      first_frame:
        expert: true
        description: Input of an image-to-video model, which gets target. That is the first frame of the prompt's target video.
        enum: [target, null]
        default: null
      given_frames:
        expert: true
        description: With first_frame, the number of target frames passed to a video continuation pipeline.
        type: integer
        minimum: 1
        maximum: 4096
      drop_frames:
        expert: true
        description: Frames dropped from the start of each sample. null drops the conditioning frames.
        type: [integer, "null"]
        minimum: 0
        maximum: 4096
        default: null
      arguments:
        expert: true
        description: Extra arguments of the pipeline call, such as max_sequence_length or motion_bucket_id. They override fps.
        type: object
        default: {}
        propertyNames: {pattern: "^[a-z][a-z0-9_]*$"}
        additionalProperties: {type: [number, string, boolean]}
  checkpoint:
    description: Official weights to convert to diffusers format (docs/reference/converted-models.md).
    type: object
    additionalProperties: false
    required: [layout, file]
    properties:
      layout: {names: model_families, description: Model family of the checkpoint.}
      variant:
        description: >-
          Published variant. videocrafter has v1-512, v1-1024 and v2-512. ramvid has ucf-101, kinetics-600 and bair. ldm has
          ema and raw weights. null takes the first.
        type: [string, "null"]
        default: null
      file: {type: string, minLength: 1, description: Local checkpoint file.}
      sha256:
        description: Hash of the file, required for conversion.
        type: [string, "null"]
        pattern: "^[0-9a-f]{64}$"
        default: null
      base:
        description: >-
          Stable Diffusion folder or Hub repository with vae, text_encoder and tokenizer. lavie needs version 1.4,
          videocrafter version 2.1.
        type: [string, "null"]
        minLength: 1
        default: null
      base_revision:
        description: Commit of the base, required for a Hub repository.
        type: [string, "null"]
        pattern: "^[0-9a-f]{40}$"
        default: null
      network:
        description: Overrides of the published network configuration.
        type: object
        default: {}
  prompts:
    description: >-
      Prompts: the captions of the corpus, or a file.
    type: object
    additionalProperties: false
    default: {}
    properties:
      splits: {$ref: "#/$defs/splits", description: Splits whose captions are used.}
      limit:
        description: Maximum prompts, taken by rank; 0 takes all. Without a file, a model gets 200.
        type: integer
        minimum: 0
        default: 0
      rank:
        expert: true
        description: >-
          Order of the captions. They go by the stated copies, by the near-duplicates of their videos, by how often the
          captions repeat, or by all signals (curated). Those without a usable video come last.
        enum: [copies, duplicates, captions, curated]
        default: copies
      file:
        description: >-
          Prompt list (CSV, TSV, JSONL, Parquet or text). It has the columns prompt and optionally target (a clip id), or a
          published layout.
        type: [string, "null"]
        default: null
      columns: {expert: true, $ref: "#/$defs/list_columns"}
  files:
    type: object
    additionalProperties: false
    required: [kind, corpus, path]
    properties:
      kind: {const: files, description: Samples generated elsewhere.}
      label: {$ref: "#/$defs/label"}
      corpus: {$ref: "#/$defs/slug", description: Corpus to compare the samples with.}
      path:
        description: A folder, an archive, a file of arrays, or a list with the column path (docs/reference/files.md).
        type: string
        minLength: 1
      captions:
        description: >-
          Source of a folder's prompts: sidecar texts, lists or metadata, file names, or none. The name 'a red ball-3.mp4' is
          sample 3 of its prompt. Lists use a column. A folder without any prompt gets none.
        enum: [sidecar, filename, none]
        default: sidecar
      first_frames:
        expert: true
        description: >-
          Folder of the images that image-to-video samples start from. Names or pixels match them to the samples. none states
          that the model was given no frames.
        type: string
        minLength: 1
      frames:
        expert: true
        description: Frames read per sample. Defaults to the corpus's.
        type: integer
        minimum: 1
        maximum: 4096
        default: 16
      fps:
        expert: true
        description: Sampling rate in Hz. Defaults to the corpus's.
        type: number
        exclusiveMinimum: 0
        maximum: 240
        default: 8
      size:
        expert: true
        description: Stored height and width in pixels. Defaults to the corpus's, or to that of images that are far smaller.
        $ref: "#/$defs/size"
      fit:
        expert: true
        description: Resizing by crop or stretch. Defaults to the corpus's.
        $ref: "#/$defs/fit"
      max_damaged:
        expert: true
        description: Maximum fraction of damaged frames. Defaults to the corpus's.
        $ref: "#/$defs/max_damaged"
      grid:
        expert: true
        description: >-
          How grids of samples are split: auto (the default) finds the seams. Otherwise none, or rows x columns such as 1x3.
        type: string
        pattern: "^(auto|none|[1-9][0-9]?x[1-9][0-9]?)$"
      training_sizes:
        expert: true
        description: Heights and widths that the tiles of a sheet are expected to have. Defaults to those of the training images.
        type: array
        items: {type: array, items: {type: integer, minimum: 1}, minItems: 2, maxItems: 2}
      trained_on:
        expert: true
        description: Patterns of files that count as training data. Defaults to those to which the training folder has links.
        type: array
        items: {type: string, minLength: 1}
      unsplit:
        expert: true
        description: Patterns of files not to split. Without this key and grid, files resembling a training image stay whole.
        type: array
        items: {type: string, minLength: 1}
      sequences: {expert: true, $ref: "#/$defs/sequences"}
      axes: {expert: true, $ref: "#/$defs/axes"}
      frame_rate: {expert: true, $ref: "#/$defs/frame_rate"}
      every_frame: {expert: true, $ref: "#/$defs/every_frame"}
      transparency: {expert: true, $ref: "#/$defs/transparency"}
      levels: {expert: true, $ref: "#/$defs/levels"}
      caption_lines: {expert: true, $ref: "#/$defs/caption_lines"}
      caption_extension: {expert: true, $ref: "#/$defs/caption_extension"}
      max_unpacked_gb: {expert: true, $ref: "#/$defs/max_unpacked_gb"}
      include: {expert: true, $ref: "#/$defs/include"}
      exclude: {expert: true, $ref: "#/$defs/exclude"}
      only: {expert: true, $ref: "#/$defs/only"}
