expert: true
description: Training of the reference models (snakemake train_reference).
type: object
additionalProperties: false
default: {}
properties:
  corpus: {$ref: "#/$defs/slug", default: default, description: Corpus that the models are trained on.}
  output: {type: string, minLength: 1, default: reference_models, description: Folder of the trained models.}
  autoencoder:
    description: Patch autoencoder of the latent models, fitted in closed form.
    type: object
    additionalProperties: false
    default: {}
    properties:
      patch: {enum: [4, 8, 16], default: 4, description: Side of a patch in pixels.}
      latent_channels:
        description: Number of components kept out of 3 * patch^2.
        type: integer
        minimum: 1
        maximum: 768
        default: 48
      refiner:
        description: Residual network behind the linear decoder. It is trained on footage with noise in the latents.
        type: object
        additionalProperties: false
        default: {}
        properties:
          width: {type: integer, minimum: 0, maximum: 1024, default: 0, description: Number of channels; 0 trains no refiner.}
          depth: {type: integer, minimum: 0, maximum: 64, default: 4, description: Number of layers.}
          steps: {type: integer, minimum: 1, default: 3000, description: Number of optimiser steps with 32 images each.}
          noise:
            description: Largest deviation of the noise in the latents.
            type: number
            minimum: 0
            maximum: 10
            default: 0.4
  models:
    description: Models to train, by kind.
    type: object
    default: {}
    propertyNames: {enum: [text-to-video, unconditional-video, text-to-image, unconditional-image]}
    additionalProperties:
      type: object
      additionalProperties: false
      properties:
        widths:
          description: Number of channels at each level of the U-Net.
          type: array
          minItems: 2
          maxItems: 4
          items: {type: integer, minimum: 16, multipleOf: 16}
          default: [48, 80]
        head_width:
          expert: true
          description: Most channels of an attention head of a video U-Net; 32 if not given. Narrow heads train faster.
          type: integer
          minimum: 1
          maximum: 128
        text_width: {type: integer, minimum: 32, multipleOf: 32, default: 96, description: Width of the text encoder.}
        text_layers: {type: integer, minimum: 1, maximum: 24, default: 2, description: Number of layers of the text encoder.}
        vocabulary:
          description: Number of tokens of the byte-pair encoding.
          type: integer
          minimum: 600
          maximum: 49408
          default: 1000
        steps: {type: integer, minimum: 1, maximum: 10000000, default: 10000, description: Number of optimiser steps.}
        batch: {type: integer, minimum: 1, maximum: 4096, default: 8, description: Number of clips or images in a step.}
        rate: {type: number, exclusiveMinimum: 0, maximum: 1, default: 0.005, description: Peak learning rate.}
        image_every:
          description: Every so many steps, one step takes still images. 0 never takes them.
          type: integer
          minimum: 0
          maximum: 1000
          default: 5
        snr_cap:
          description: Largest weight of an error at low noise, as its signal-to-noise ratio. 1 weighs all errors alike.
          type: number
          minimum: 1
          maximum: 1000
          default: 1
        time_shift:
          expert: true
          description: >-
            Above 1, more steps are taken at high noise, so that captions are learnt sooner. If not given, times are uniform.
          type: number
          minimum: 1
          maximum: 100
        checkpoint_every: {type: integer, minimum: 1, default: 250, description: Number of steps between checkpoints.}
        exports:
          description: Steps after which the unfinished model is saved too, in a folder at-<step> beside the last one.
          type: array
          items: {type: integer, minimum: 1}
          default: []
