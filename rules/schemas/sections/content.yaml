description: What counts as content memorization.
type: object
additionalProperties: false
default: {}
properties:
  metric:
    description: Metric of the verdict. gsscd takes the best frame pair, vsscd the mean over time-aligned frames.
    names: content_metrics
    default: gsscd
  threshold: {$ref: "#/$defs/threshold"}
  samples: {expert: true, $ref: "#/$defs/samples"}
