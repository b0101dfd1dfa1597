description: SSCD descriptors of frames.
type: object
additionalProperties: false
default: {}
properties:
  preset:
    $ref: "#/$defs/descriptor"
    default: sscd-288
  batch: {expert: true, type: integer, minimum: 1, maximum: 4096, default: 32, description: Most frames per batch. A network in torch takes no more than fit into 512 MiB.}
