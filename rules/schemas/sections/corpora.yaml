description: Training data to audit against, by a name that you choose.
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
      frames: {type: integer, minimum: 1, maximum: 4096, default: 16, description: Number of frames sampled from each clip.}
      size: {$ref: "#/$defs/size"}
      keep_frames:
        description: >-
          Whether frames are stored. With false, one job reads a shard, describes it and computes its flow. Controls, figures
          and inversions then read their few clips again. The numbers are equal, but no model can be trained on the corpus.
        type: boolean
        default: true
      min_information:
        expert: true
        description: >-
          Clips whose frame entropy (bits, 0 to 6) is below this are skipped and listed with the reason. Dark frames
          resemble each other.
        type: number
        minimum: 0
        maximum: 6
        default: 0
      max_damaged: {$ref: "#/$defs/max_damaged"}
      sources:
        description: Where the clips of the corpus come from.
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
          folder and images read every file below path. list reads a CSV (path, caption, copies, split, start_s, crop, url,
          sha256, md5, bytes, seconds). gameplay records the games that a CSV names in its column path. shapes draws
          the clips that it names there as motion+look (docs/how-to/motion-study.md). The other kinds are
          layouts of published data sets (docs/reference/corpora.md). webvid, openvid, kinetics and laion read lists, and ucf101 reads
          an official list or its folder. webdataset reads tars, cifar10 the binary batches, and parquet a column of
          pictures or videos.
        names: source_kinds
      path:
        description: Folder or list. A published list may also be a folder that holds its parts.
        type: string
        minLength: 1
      root:
        expert: true
        kinds: rooted_kinds
        description: Folder below which the files of a published list lie. Without it they lie in the list's folder.
        type: [string, "null"]
        minLength: 1
        default: null
      recover:
        expert: true
        kinds: hashed_kinds
        description: >-
          Folder to search, by the listed hash, for files that are gone. It is also searched for files that differ from
          the list.
        type: [string, "null"]
        minLength: 1
        default: null
      repository:
        expert: true
        description: Data set of the hub that the fetch stage brings. path then lies in it, and revision is required.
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
        description: Patterns of further files to bring from the repository. Files that path names always come.
        type: array
        items: {type: string, minLength: 1}
        default: []
      split: {enum: [member, heldout, image], default: member, description: Split of files for which the list states none.}
      fps:
        description: Sampling rate in Hz. Choose the rate at which the model saw the videos.
        type: number
        exclusiveMinimum: 0
        maximum: 240
        default: 8
      windows:
        expert: true
        description: >-
          Largest number of clips from each video. A video gives as many as cover it, evenly spread, and a held-out video
          gives one.
        type: integer
        minimum: 1
        maximum: 1000
        default: 1
      fit: {expert: true, $ref: "#/$defs/fit"}
      captions:
        description: >-
          Where a folder's files have their captions: in texts, lists or metadata beside them, in their names, or
          nowhere. A clip without a caption gives no prompt.
        enum: [sidecar, filename, none]
        default: sidecar
      repeats:
        expert: true
        description: Whether a folder such as 10_name states copies and a caption. Without the key, folders numbered 1, 2, 3 do not.
        type: boolean
      sequences: {expert: true, $ref: "#/$defs/sequences"}
      frame_rate: {expert: true, $ref: "#/$defs/frame_rate"}
      transparency: {expert: true, $ref: "#/$defs/transparency"}
      levels: {expert: true, $ref: "#/$defs/levels"}
      caption_lines: {expert: true, $ref: "#/$defs/caption_lines"}
      caption_extension: {expert: true, $ref: "#/$defs/caption_extension"}
      max_unpacked_gb: {expert: true, $ref: "#/$defs/max_unpacked_gb"}
      include: {expert: true, $ref: "#/$defs/include"}
      exclude: {expert: true, $ref: "#/$defs/exclude"}
