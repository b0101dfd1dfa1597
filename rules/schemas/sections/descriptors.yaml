description: SSCD descriptors of frames.
type: object
additionalProperties: false
default: {}
properties:
  preset:
    $ref: "#/$defs/descriptor"
    default: sscd-288
  batch: {expert: true, type: integer, minimum: 1, maximum: 4096, default: 32, description: Most frames per batch. A batch that does not fit into a GPU is halved. On a CPU it takes at most 512 MiB.}
