description: What counts as motion memorization.
type: object
additionalProperties: false
default: {}
properties:
  metric:
    names: motion_metrics
    default: wofs_k
    description: >-
      Metric of the verdict. cofs compensates the camera and compares whole segments at any speed; it finds most real copies.
      wofs_k is ofs_k without the motion that clips have in common.
  k: {type: integer, minimum: 1, maximum: 64, default: 3, description: Number of consecutive frame pairs in a window.}
  cosine:
    expert: true
    description: >-
      How ofs_k compares two flows. field takes the cosine of the whole fields, pixel the mean cosine of the vectors that move.
      all_pixels takes the mean over all places, as the paper does.
    enum: [pixel, field, all_pixels]
    default: field
  pairing:
    expert: true
    description: Which windows are compared. max takes the best pair of windows, aligned takes windows at equal places.
    enum: [max, aligned]
    default: max
  threshold: {$ref: "#/$defs/threshold"}
  samples: {expert: true, $ref: "#/$defs/samples"}
  views:
    expert: true
    description: >-
      Look clips up in these ways, too: mirrored left to right, and cropped, as the middle of a training clip. Without a view
      such copies are missed, and Table 1 and the calibration say so.
    type: array
    uniqueItems: true
    items: {enum: [mirrored, cropped]}
    default: [mirrored, cropped]
  background:
    expert: true
    description: The motion that clips have in common, by which wofs_k compares.
    type: object
    additionalProperties: false
    default: {}
    properties:
      splits:
        description: Clips that are sampled, by split.
        type: array
        minItems: 1
        uniqueItems: true
        items: {enum: [member, heldout]}
        default: [member, heldout]
      fields:
        description: Number of flow fields that are sampled. Videos are taken whole.
        type: integer
        minimum: 16
        maximum: 10000000
        default: 100000
      file: {type: string, default: "", description: Background of another audit (results/<run>/background/<corpus>.parquet).}
  filter:
    expert: true
    description: Filter of natural motion. null switches one of its tests off.
    type: object
    additionalProperties: false
    default: {}
    properties:
      static_area:
        description: Motion is natural if less than this share of the frame moves steadily.
        type: [number, "null"]
        minimum: 0
        maximum: 1
        default: 0.005
      static:
        description: Former name of static_area. The value 0.0005 is read as static_magnitude, which the key was at first.
        type: [number, "null"]
        minimum: 0
        maximum: 1
      affine:
        description: Motion is natural if an affine field explains more than this share of its energy. cofs takes at least 0.92.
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
        description: Whose natural windows exclude a pair.
        enum: [either, both, query, reference]
        default: either
      static_magnitude:
        description: >-
          Motion is natural if its mean magnitude is below this share of the frame's diagonal. If not given, no magnitude is.
        type: [number, "null"]
        minimum: 0
        maximum: 1
