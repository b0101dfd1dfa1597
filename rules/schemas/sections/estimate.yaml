expert: true
description: Inputs that vidmem estimate cannot count or measure. Nothing else reads them.
type: object
additionalProperties: false
default: {}
properties:
  device:
    description: Device to estimate for. auto uses the configured device, or CUDA if this machine has a GPU.
    enum: [auto, cpu, cuda]
    default: auto
  clips:
    description: Clips per corpus whose sources are not on this machine.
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
