description: >-
  Memorization of regions, such as a face, a background or an image on a screen. Regions get a verdict separate from whole
  frames.
type: object
additionalProperties: false
default: {}
properties:
  use:
    description: >-
      off, or which frames get region descriptors. queries covers the query frames. both adds the training data, and finds
      region-to-region copies at many times the cost.
    enum: [false, queries, both]
    default: false
  metric:
    expert: true
    description: Metric of the verdict. gsscd_region takes the best pair of regions.
    names: region_metrics
    default: gsscd_region
  threshold: {expert: true, $ref: "#/$defs/threshold"}
  samples: {expert: true, $ref: "#/$defs/samples"}
  scales:
    expert: true
    description: Region sizes, as fractions of the frame's sides. The minimum is 64 pixels a side.
    type: array
    minItems: 1
    maxItems: 8
    uniqueItems: true
    items: {type: number, exclusiveMinimum: 0, exclusiveMaximum: 1}
    default: [0.6, 0.4]
  overlap:
    expert: true
    description: Minimum overlap of neighbouring regions, as a fraction of their side.
    type: number
    minimum: 0
    exclusiveMaximum: 1
    default: 0.5
  frames:
    expert: true
    description: Evenly spaced frames per clip that get region descriptors.
    type: integer
    minimum: 1
    maximum: 4096
    default: 2
  min_information:
    expert: true
    description: >-
      Regions with a lower entropy (bits) are skipped, because flat regions resemble each other. The whole frame is always
      kept.
    type: number
    minimum: 0
    maximum: 6
    default: 2.0
