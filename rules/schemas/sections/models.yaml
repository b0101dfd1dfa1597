description: Models to audit, by a name that you choose.
type: object
minProperties: 1
propertyNames: {$ref: "#/$defs/slug"}
additionalProperties: {$ref: "#/$defs/model"}
$defs:
  model:
    type: object
    required: [kind, corpus]
    properties:
      kind: {enum: [diffusers, files], description: "A diffusers pipeline, or clips that were generated elsewhere."}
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
      base: {expert: true, $ref: "#/$defs/base"}
      base_revision: {expert: true, $ref: "#/$defs/revision"}
      checkpoint: {expert: true, $ref: "#/$defs/checkpoint"}
      revision: {$ref: "#/$defs/revision"}
      variant: {expert: true, $ref: "#/$defs/variant"}
      dtype: {expert: true, $ref: "#/$defs/dtype"}
      dtypes:
        expert: true
        description: Number formats of components that differ from dtype. Wan's autoencoder has float32 unless this says otherwise.
        type: object
        propertyNames: {pattern: "^[a-z][a-z0-9_]*$"}
        additionalProperties: {enum: [float32, float16, bfloat16]}
      quantization:
        expert: true
        description: Quantizes components while they are loaded. Weights that were saved quantized need no key.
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
        description: How diffusers places the networks while it loads them, such as cuda or balanced. It takes the place of offload.
        type: string
        minLength: 1
      scheduler:
        expert: true
        description: Class name of a diffusers scheduler that replaces the model's own.
        type: [string, "null"]
        default: null
      prompts: {$ref: "#/$defs/prompts"}
      samples: {type: integer, minimum: 1, maximum: 10000, default: 1, description: Number of samples per prompt.}
      unconditional:
        description: Number of clips to generate with a model that takes no prompt. A model that takes prompts has 0.
        type: integer
        minimum: 0
        maximum: 1000000
        default: 0
      steps: {type: integer, minimum: 1, maximum: 1000, default: 25, description: Number of denoising steps.}
      guidance: {type: number, minimum: 0, maximum: 100, default: 7.5, description: Guidance scale.}
      negative_prompt:
        expert: true
        description: Prompt that the generation is steered away from.
        type: [string, 'null']
        default: null
      frames: {type: integer, minimum: 1, maximum: 4096, default: 16, description: Number of frames in a generated clip.}
      fps:
        description: >-
          Rate of a generated clip in Hz. Pipelines whose call takes a rate (fps, frame_rate, target_fps) are told it, unless
          arguments state another.
        type: number
        exclusiveMinimum: 0
        maximum: 240
        default: 8
      size: {$ref: "#/$defs/size"}
      batch: {type: integer, minimum: 1, maximum: 1024, default: 4, description: Number of samples in one call.}
      trust_remote_code: {expert: true, $ref: "#/$defs/trust_remote_code"}
      offload:
        expert: true
        description: >-
          Whether weights wait in the memory of the CPU: whole networks (model) or layer by layer (sequential). Both need a
          GPU and accelerate.
        enum: [none, model, sequential]
        default: none
      vae:
        expert: true
        description: How the autoencoder decodes where memory is short.
        type: object
        additionalProperties: false
        default: {}
        properties:
          tiling: {type: boolean, description: Decodes tiles and blends them where they overlap. The pictures change.}
          slicing: {type: boolean, description: Decodes one sample of the batch at a time.}
      compile:
        expert: true
        description: Compiles the denoiser (torch.compile). The last bits change.
        type: boolean
        default: false
      components: {expert: true, $ref: "#/$defs/components"}
      adapters: {expert: true, $ref: "#/$defs/adapters"}
      words: {expert: true, $ref: "#/$defs/words"}
      weights: {expert: true, $ref: "#/$defs/bare_weights"}
      trained_steps:
        expert: true
        description: Steps of training that the model had. Models that have the number make a curve over the training.
        type: [integer, "null"]
        minimum: 0
        default: null
      first_frame:
        expert: true
        description: Start of an image-to-video model. target takes the first frame of the prompt's target clip.
        enum: [target, null]
        default: null
      given_frames:
        expert: true
        description: With first_frame, so many first frames of the target go to a pipeline that continues a video.
        type: integer
        minimum: 1
        maximum: 4096
      drop_frames:
        expert: true
        description: Number of frames left out at the start of every clip. null takes those that the model was given.
        type: [integer, "null"]
        minimum: 0
        maximum: 4096
        default: null
      arguments:
        expert: true
        description: >-
          Further arguments of the pipeline's call, such as max_sequence_length or motion_bucket_id. They take precedence
          over fps.
        type: object
        default: {}
        propertyNames: {pattern: "^[a-z][a-z0-9_]*$"}
        additionalProperties: {type: [number, string, boolean]}
  checkpoint:
    description: >-
      Official weights that no repository has in diffusers form. The workflow converts them
      (docs/reference/converted-models.md).
    type: object
    additionalProperties: false
    required: [layout, file]
    properties:
      layout: {names: model_families, description: Model family whose names the weights have.}
      variant:
        description: >-
          Which published model it is. videocrafter has v1-512, v1-1024 and v2-512. ramvid has ucf-101, kinetics-600 and
          bair. ldm has two sets of weights: ema, which are averaged over training, and raw. null takes the first.
        type: [string, "null"]
        default: null
      file: {type: string, minLength: 1, description: Checkpoint file on this machine.}
      sha256:
        description: Hash of the checkpoint file. The workflow converts nothing without it.
        type: [string, "null"]
        pattern: "^[0-9a-f]{64}$"
        default: null
      base:
        description: >-
          Saved Stable Diffusion with vae, text_encoder and tokenizer, as a folder or a hub repository. lavie needs version
          1.4, videocrafter version 2.1.
        type: [string, "null"]
        minLength: 1
        default: null
      base_revision:
        description: Pinned commit of the base. A hub repository needs one.
        type: [string, "null"]
        pattern: "^[0-9a-f]{40}$"
        default: null
      network:
        description: Keys of the network's configuration that differ from the published ones.
        type: object
        default: {}
  prompts:
    description: Prompts of the model. They are the captions of the corpus, or the lines of a file.
    type: object
    additionalProperties: false
    default: {}
    properties:
      splits: {$ref: "#/$defs/splits", description: Splits of the corpus whose captions are prompts.}
      limit:
        description: Largest number of prompts. The first by rank are taken; 0 takes all.
        type: integer
        minimum: 0
        default: 0
      rank:
        expert: true
        description: >-
          Order of the captions. copies puts the most copied first. curated uses all signals of the corpus
          (signals-<corpus>.parquet).
        enum: [copies, curated]
        default: copies
      file:
        description: >-
          List of prompts as CSV, TSV, JSONL, Parquet or text. Its columns are prompt and, optionally, target (a clip id),
          or those of a published list.
        type: [string, "null"]
        default: null
      columns: {expert: true, $ref: "#/$defs/list_columns"}
  files:
    type: object
    additionalProperties: false
    required: [kind, corpus, path]
    properties:
      kind: {const: files, description: Clips that were generated elsewhere.}
      label: {$ref: "#/$defs/label"}
      corpus: {$ref: "#/$defs/slug", description: Corpus that the clips are compared with.}
      path:
        description: >-
          A folder, an archive, an .npz or .npy, or a list (CSV, TSV, JSON lines, Parquet, Excel). A list has the column path. It may have
          prompt, target (clip id), input (image or video that the model was given), sample, seed, reason (why a path is empty), model, version, created and settings.
        type: string
        minLength: 1
      captions:
        description: >-
          Where a folder's files have their prompts: in texts, lists or metadata, in their names, or nowhere. The name 'a red
          ball-3.mp4' is sample 3 of its prompt. Lists have a column.
        enum: [sidecar, filename, none]
        default: sidecar
      frames:
        expert: true
        description: Number of frames sampled from each clip. If not given, it is that of the corpus.
        type: integer
        minimum: 1
        maximum: 4096
        default: 16
      fps:
        expert: true
        description: Sampling rate in Hz. If not given, it is that of the corpus.
        type: number
        exclusiveMinimum: 0
        maximum: 240
        default: 8
      size:
        expert: true
        description: Height and width of the stored frames in pixels. If not given, they are those of the corpus.
        $ref: "#/$defs/size"
      fit:
        expert: true
        description: How frames reach the size, crop or stretch. If not given, as in the corpus.
        $ref: "#/$defs/fit"
      max_damaged:
        expert: true
        description: A clip with a larger share of damaged frames is undecodable. If not given, the share is that of the corpus.
        $ref: "#/$defs/max_damaged"
      grid:
        expert: true
        description: How files are split into tiles. auto, as without the key, finds the seams. Else none, or rows x columns such as 1x3.
        type: string
        pattern: "^(auto|none|[1-9][0-9]?x[1-9][0-9]?)$"
      unsplit:
        expert: true
        description: Patterns of files that are not split. Without this key and grid, they are those that resemble a training image.
        type: array
        items: {type: string, minLength: 1}
      sequences: {expert: true, $ref: "#/$defs/sequences"}
      frame_rate: {expert: true, $ref: "#/$defs/frame_rate"}
      transparency: {expert: true, $ref: "#/$defs/transparency"}
      levels: {expert: true, $ref: "#/$defs/levels"}
      caption_lines: {expert: true, $ref: "#/$defs/caption_lines"}
      caption_extension: {expert: true, $ref: "#/$defs/caption_extension"}
      max_unpacked_gb: {expert: true, $ref: "#/$defs/max_unpacked_gb"}
      include: {expert: true, $ref: "#/$defs/include"}
      exclude: {expert: true, $ref: "#/$defs/exclude"}
