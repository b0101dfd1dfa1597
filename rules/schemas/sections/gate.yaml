description: When `vidmem gate` fails.
type: object
additionalProperties: false
default: {}
properties:
  margin:
    description: >-
      A model fails if its memorization rate rises significantly at interval.level, and by more than this margin.
      For motion and regions, that is the rate of flags. No rise fails a model whose answer is no evidence.
    type: number
    minimum: 0
    maximum: 1
    default: 0
  new_copies:
    expert: true
    description: >-
      Maximum training items with verified copies that the older model did not copy. Without it none is allowed, unless
      real items verify as closely, and together with the older model's samples about as often.
    type: integer
    minimum: 0
  new_sources:
    expert: true
    description: >-
      Maximum training sources that memorized samples expose, and that the older model did not. By default as many as
      gate.new_copies, or 0. If you state 0, a model also fails if only a part of the data was searched.
    type: integer
    minimum: 0
  too_few:
    expert: true
    description: >-
      Outcome if the rate rises insignificantly, but the prompts are too few to rule out a rise by answer.margin.
      A limit in gate.limits on the same kind of memorization takes precedence.
    enum: [fail, pass]
    default: fail
  common:
    expert: true
    description: Minimum overlap of two verdicts' prompts, as a fraction of the larger set.
    type: number
    minimum: 0
    maximum: 1
    default: 0.9
  limits:
    description: Maximum rates. An undefined rate fails.
    type: object
    additionalProperties: false
    default: {}
    properties:
      memorized_rate: {expert: true, type: number, minimum: 0, maximum: 1, description: Rate of memorized samples.}
      content_share: {type: number, minimum: 0, maximum: 1, description: Rate of prompts flagged by content.}
      content_share_high: {type: number, minimum: 0, maximum: 1, description: Its upper confidence bound.}
      motion_share: {type: number, minimum: 0, maximum: 1, description: Rate of prompts flagged by motion.}
      motion_share_high: {type: number, minimum: 0, maximum: 1, description: Its upper confidence bound.}
      regions_share:
        {expert: true, type: number, minimum: 0, maximum: 1, description: Rate of prompts flagged by regions.}
      regions_share_high: {expert: true, type: number, minimum: 0, maximum: 1, description: Its upper confidence bound.}
