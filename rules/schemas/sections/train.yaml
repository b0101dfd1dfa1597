expert: true
description: Training of the reference models (target train_reference).
type: object
additionalProperties: false
default: {}
properties:
  corpus: {$ref: "#/$defs/slug", default: default, description: Training corpus.}
  output: {type: string, minLength: 1, default: reference_models, description: Folder of the trained models.}
  autoencoder:
    description: Patch autoencoder of the latent models, fitted in closed form.
    type: object
    additionalProperties: false
    default: {}
    properties:
      patch: {enum: [4, 8, 16], default: 4, description: Side of a patch in pixels.}
      latent_channels:
        description: Components kept out of 3 * patch^2.
        type: integer
        minimum: 1
        maximum: 768
        default: 48
      refiner:
        description: Residual network after the linear decoder, trained on videos with noisy latents.
        type: object
        additionalProperties: false
        default: {}
        properties:
          width: {type: integer, minimum: 0, maximum: 1024, default: 0, description: Channels; 0 disables the refiner.}
          depth: {type: integer, minimum: 0, maximum: 64, default: 4, description: Number of layers.}
          steps: {type: integer, minimum: 1, default: 3000, description: Optimizer steps of 32 images each.}
          noise:
            description: Maximum standard deviation of the latent noise.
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
          description: Channels per U-Net level.
          type: array
          minItems: 2
          maxItems: 4
          items: {type: integer, minimum: 16, multipleOf: 16}
          default: [48, 80]
        head_width:
          expert: true
          description: Maximum attention head width of a video U-Net, 32 by default. Narrow heads train faster.
          type: integer
          minimum: 1
          maximum: 128
        text_width: {type: integer, minimum: 32, multipleOf: 32, default: 96, description: Text encoder width.}
        text_layers: {type: integer, minimum: 1, maximum: 24, default: 2, description: Text encoder layers.}
        vocabulary:
          description: BPE vocabulary size.
          type: integer
          minimum: 600
          maximum: 49408
          default: 1000
        steps: {type: integer, minimum: 1, maximum: 10000000, default: 10000, description: Optimizer steps.}
        batch: {type: integer, minimum: 1, maximum: 4096, default: 8, description: Batch size.}
        rate: {type: number, exclusiveMinimum: 0, maximum: 1, default: 0.005, description: Peak learning rate.}
        image_every:
          description: Interval between steps on still images; 0 for never.
          type: integer
          minimum: 0
          maximum: 1000
          default: 5
        snr_cap:
          description: Cap on the signal-to-noise loss weight. 1 weights all timesteps equally.
          type: number
          minimum: 1
          maximum: 1000
          default: 1
        time_shift:
          expert: true
          description: Above 1, high-noise timesteps are sampled more often, so captions are learnt sooner. Uniform by default.
          type: number
          minimum: 1
          maximum: 100
        checkpoint_every: {type: integer, minimum: 1, default: 250, description: Steps between checkpoints.}
        exports:
          description: Steps at which the model is also exported, to at-<step> beside the final model.
          type: array
          items: {type: integer, minimum: 1}
          default: []
