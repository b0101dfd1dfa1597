description: Training data to audit against, by name.
type: object
minProperties: 1
propertyNames: {$ref: "#/$defs/slug"}
additionalProperties: {$ref: "#/$defs/corpus"}
$defs:
  corpus:
    type: object
    additionalProperties: false
    required: [sources]
    properties:
      frames: {type: integer, minimum: 1, maximum: 4096, default: 16, description: Frames sampled per clip. A corpus of images gets 1.}
      size: {$ref: "#/$defs/size"}
      keep_frames:
        description: Whether to store frames. With false, results are identical, but no model can be trained on the corpus.
        type: boolean
        default: true
      min_information:
        expert: true
        description: Clips with a lower frame entropy (bits) are skipped and listed, because dark frames resemble each other.
        type: number
        minimum: 0
        maximum: 6
        default: 0
      max_damaged: {$ref: "#/$defs/max_damaged"}
      sources:
        description: Sources of the corpus.
        type: array
        minItems: 1
        items: {$ref: "#/$defs/source"}
  source:
    type: object
    additionalProperties: false
    required: [name, kind, path]
    properties:
      name: {$ref: "#/$defs/slug"}
      kind:
        description: >-
          How the files are laid out (docs/reference/corpora.md). folder and images read every file below path, and list
          reads your own table of files.
        names: source_kinds
      path:
        description: Folder or list. A published list may be a folder of its parts.
        type: string
        minLength: 1
      root:
        expert: true
        kinds: rooted_kinds
        description: Root folder of a published list's files. Defaults to the list's folder.
        type: [string, "null"]
        minLength: 1
        default: null
      recover:
        expert: true
        kinds: hashed_kinds
        description: Folder searched by hash for listed files that are missing or changed.
        type: [string, "null"]
        minLength: 1
        default: null
      repository:
        expert: true
        description: Hub dataset to download. path is then relative to it, and revision is required.
        type: [string, "null"]
        pattern: "^[A-Za-z0-9][\\w.-]*/[\\w.-]+$"
        default: null
      revision:
        expert: true
        description: Pinned commit of the repository (40 hex digits).
        type: [string, "null"]
        pattern: "^[0-9a-f]{40}$"
        default: null
      fetch:
        expert: true
        description: Patterns of files to download in addition to path.
        type: array
        items: {type: string, minLength: 1}
        default: []
      split: {enum: [member, heldout, image], default: member, description: Split of files that have none in the list.}
      fraction:
        expert: true
        description: Fraction of the items to read, as a seeded random sample (docs/reference/corpora.md).
        type: number
        exclusiveMinimum: 0
        maximum: 1
      fraction_seed:
        expert: true
        description: Seed of that sample, 0 unless stated. The seed of the run does not change which files are needed.
        type: integer
        minimum: 0
      repeated_captions:
        expert: true
        kinds: captioned_kinds
        description: Reads only some videos of the most repeated captions of a published list (docs/reference/corpora.md).
        type: object
        additionalProperties: false
        required: [captions, videos]
        properties:
          captions: {type: integer, minimum: 1, description: Maximum captions. Those beyond prompts.limit are spares.}
          videos: {type: integer, minimum: 1, description: Maximum videos of each caption.}
      fps:
        description: Sampling rate in Hz. Match the model's training frame rate.
        type: number
        exclusiveMinimum: 0
        maximum: 240
        default: 8
      windows:
        expert: true
        description: Maximum clips per video, spread evenly to cover it. A held-out video gives one.
        type: integer
        minimum: 1
        maximum: 1000
        default: 1
      fit: {expert: true, $ref: "#/$defs/fit"}
      captions:
        description: >-
          Source of a folder's captions: sidecar texts, lists or metadata, file names, or none. A clip without a caption gives
          no prompt.
        enum: [sidecar, filename, none]
        default: sidecar
      repeats:
        expert: true
        description: >-
          Whether a folder name such as 10_name gives repeats and a caption. By default, folders numbered 1, 2, 3 do not.
        type: boolean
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
