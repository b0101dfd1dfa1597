expert: true
description: Sizes and rates that cannot be counted or measured before a run. The sizes also choose the shards and the blocks of the curation.
type: object
additionalProperties: false
default: {}
properties:
  device:
    description: Device to estimate for. auto uses the configured device, or CUDA on a cluster and on a machine with a GPU.
    enum: [auto, cpu, cuda]
    default: auto
  clips:
    description: Clips per corpus whose sources are not on this machine, including the held-out ones.
    type: object
    default: {}
    propertyNames: {$ref: "#/$defs/slug"}
    additionalProperties: {type: integer, minimum: 0}
  prompts:
    description: Prompts per model whose list is not on this machine; samples for kind files.
    type: object
    default: {}
    propertyNames: {$ref: "#/$defs/slug"}
    additionalProperties: {type: integer, minimum: 0}
  seconds:
    description: >-
      Seconds per network evaluation, for unmeasured models and inversions. An evaluation is one denoiser pass of one sample,
      in a full batch.
    type: object
    default: {}
    propertyNames: {$ref: "#/$defs/slug"}
    additionalProperties: {type: number, exclusiveMinimum: 0}
  video_s:
    description: Mean video duration in seconds, by corpus or model, for whole videos that are not there yet.
    type: object
    additionalProperties: {type: number, minimum: 0}
  heldout:
    description: Held-out clips per corpus whose sources are not on this machine.
    type: object
    propertyNames: {$ref: "#/$defs/slug"}
    additionalProperties: {type: integer, minimum: 0}
  video_size:
    description: Height and width of the video files in pixels, by corpus or model, for whole videos that are not there yet.
    type: object
    propertyNames: {$ref: "#/$defs/slug"}
    additionalProperties: {type: array, minItems: 2, maxItems: 2, items: {type: integer, minimum: 1}}
  gpu:
    description: Throughput of one GPU, in place of the assumed one that the estimate prints.
    type: object
    additionalProperties: false
    properties:
      descriptors_per_s: {type: number, exclusiveMinimum: 0, description: Frames that SSCD describes in a second.}
      flows_per_s: {type: number, exclusiveMinimum: 0, description: Frame pairs whose flow RAFT computes in a second.}
      tflops: {type: number, exclusiveMinimum: 0, description: TFLOP/s in the matrix products of a search.}
