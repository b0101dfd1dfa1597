description: Detection of memorized prompts from the guidance of the first denoising steps.
type: object
additionalProperties: false
default: {}
properties:
  negatives:
    description: Non-memorized prompts. A false-positive rate of 1 % needs at least 100, and 200 for a useful estimate.
    type: object
    additionalProperties: false
    default: {}
    properties:
      file:
        description: A grammar (YAML with templates and words), or a list of prompts (CSV, JSON lines, Parquet, text).
        type: [string, "null"]
        default: null
      count:
        expert: true
        description: >-
          Prompts drawn from a grammar, or taken from the top of a list. 0 takes the whole list. For an image-to-video model, the
          number of held-out videos.
        type: integer
        minimum: 0
        maximum: 1000000
        default: 240
  draws:
    expert: true
    description: Seeds probed per prompt. The guard averages its score over as many. With 1, a guarded call costs nothing extra.
    type: integer
    minimum: 1
    maximum: 64
    default: 1
  planted:
    expert: true
    description: Minimum duplicates in training for a prompt to count as a positive.
    type: integer
    minimum: 1
    default: 16
  extra_pass:
    expert: true
    description: >-
      Whether models without an unconditional pass, such as distilled ones, run the first step with and without the prompt.
    type: boolean
    default: false
  baselines:
    expert: true
    description: >-
      Published detectors to compare with. attention_entropy and bright_ending read the cross-attention. alignment and
      curvature each add a guidance pass at the first step.
    type: array
    items: {names: baselines}
    uniqueItems: true
    default: [attention_entropy, bright_ending, alignment, curvature]
