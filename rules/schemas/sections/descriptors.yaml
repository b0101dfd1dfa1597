description: SSCD descriptors of frames.
type: object
additionalProperties: false
default: {}
properties:
  preset:
    $ref: "#/$defs/descriptor"
    default: sscd-288
  batch: {expert: true, type: integer, minimum: 1, maximum: 4096, default: 32, description: Frames per batch.}
