description: What counts as motion memorization.
type: object
additionalProperties: false
default: {}
$defs:
  aligning: {names: aligning_metrics, description: A metric that aligns segments cannot filter both sides at once.}
properties:
  metric:
    names: motion_metrics
    default: cofs
    description: >-
      Metric of the verdict. cofs compensates camera motion, compares whole segments at any speed, and finds the most real
      copies. wofs_k is ofs_k without the motion common to all clips.
  k: {type: integer, minimum: 1, maximum: 64, default: 3, description: Consecutive frame pairs per window.}
  search:
    expert: true
    description: >-
      pairs compares the motion of a sample with one training video, and computes flow only where it is needed. It takes
      coverage: whole. By default, the whole corpus is searched.
    enum: [corpus, pairs]
  cosine:
    expert: true
    description: >-
      How ofs_k compares flows. field takes the cosine of whole fields, pixel the mean cosine over moving pixels. all_pixels
      averages over all pixels, as in the paper.
    enum: [pixel, field, all_pixels]
    default: field
  pairing:
    expert: true
    description: max takes the best pair of windows, aligned compares windows at equal positions.
    enum: [max, aligned]
    default: max
  threshold: {$ref: "#/$defs/threshold"}
  samples: {expert: true, $ref: "#/$defs/samples"}
  views:
    expert: true
    description: >-
      Extra search views: mirrored horizontally, and cropped to the centre of a training video. Without a view such copies are
      missed, as the validation and the calibration report.
    type: array
    uniqueItems: true
    items: {enum: [mirrored, cropped]}
    default: [mirrored, cropped]
  background:
    expert: true
    description: The common motion that wofs_k discounts.
    type: object
    additionalProperties: false
    default: {}
    properties:
      splits:
        description: Splits to sample from.
        type: array
        minItems: 1
        uniqueItems: true
        items: {enum: [member, heldout]}
        default: [member, heldout]
      fields:
        description: Flow fields to sample, in whole videos.
        type: integer
        minimum: 16
        maximum: 10000000
        default: 100000
      file: {type: string, default: "", description: Background of another audit (results/<run>/work/background/<corpus>.parquet).}
  filter:
    expert: true
    description: Natural motion filter. null disables a test.
    type: object
    additionalProperties: false
    default: {}
    properties:
      static_area:
        description: Motion is natural if less than this fraction of the frame moves steadily.
        type: [number, "null"]
        minimum: 0
        maximum: 1
        default: 0.005
      affine:
        description: >-
          Motion is natural if an affine field explains more than this fraction of its energy. cofs uses at least 0.92.
        type: [number, "null"]
        minimum: 0
        maximum: 1
        default: 0.65
      entropy:
        description: Motion is natural if the entropy of its directions is below this many bits. cofs has no such test.
        type: [number, "null"]
        minimum: 0
        maximum: 3
        default: 0.1
      sides:
        description: Side on which natural motion excludes a pair.
        enum: [either, both, query, reference]
        default: either
      static_magnitude:
        description: Motion is natural if its mean magnitude is below this fraction of the frame diagonal. Off by default.
        type: [number, "null"]
        minimum: 0
        maximum: 1
      per_frame:
        description: >-
          Test each flow field by itself, and count its angles without weights, as the paper does. Off by default, and for cofs.
        type: boolean
