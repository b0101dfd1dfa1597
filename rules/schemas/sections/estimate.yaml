expert: true
description: What snakemake estimate cannot count or measure. No other rule depends on it.
type: object
additionalProperties: false
default: {}
properties:
  device:
    description: Device whose rates are taken. auto takes the configured device, or CUDA if this machine has a GPU.
    enum: [auto, cpu, cuda]
    default: auto
  clips:
    description: Number of clips, by corpus, where the sources are not on this machine.
    type: object
    default: {}
    propertyNames: {$ref: "#/$defs/slug"}
    additionalProperties: {type: integer, minimum: 0}
  prompts:
    description: Number of prompts, by model, where the list is not on this machine. A model of kind files states its clips.
    type: object
    default: {}
    propertyNames: {$ref: "#/$defs/slug"}
    additionalProperties: {type: integer, minimum: 0}
  seconds:
    description: >-
      Seconds of one network evaluation, by name, for models and inversions that were not measured. One evaluation takes one
      sample through the denoiser once, in a full batch.
    type: object
    default: {}
    propertyNames: {$ref: "#/$defs/slug"}
    additionalProperties: {type: number, exclusiveMinimum: 0}
  video_s:
    description: Mean seconds of a video, by the name of a corpus or a model, for whole videos whose files are not there yet.
    type: object
    additionalProperties: {type: number, minimum: 0}
