description: When `snakemake gate` fails.
type: object
additionalProperties: false
default: {}
properties:
  margin:
    description: >-
      A model fails if it replays more of the prompts that both audits have, by more than this share and beyond chance. The
      exact McNemar test decides what chance is, at interval.level.
    type: number
    minimum: 0
    maximum: 1
    default: 0
  new_copies:
    expert: true
    description: >-
      A model fails if its samples are verified copies of more than so many training items that the older model did not copy.
      Without this key one is too many.
    type: integer
    minimum: 0
  too_few:
    expert: true
    description: >-
      What happens to a model that replays more, if the prompts are too few to tell that from chance. They are if a rise by
      answer.margin cannot be ruled out. If gate.limits has a limit on the same kind of replay, that limit decides.
    enum: [fail, pass]
    default: fail
  common:
    expert: true
    description: >-
      Verdicts are compared if both have at least this share of the prompts. It is a share of the larger of both sets.
    type: number
    minimum: 0
    maximum: 1
    default: 0.9
  limits:
    description: Largest shares that are let through. A share that is not defined fails.
    type: object
    additionalProperties: false
    default: {}
    properties:
      content_share: {type: number, minimum: 0, maximum: 1, description: Share of prompts that replay content.}
      content_share_high: {type: number, minimum: 0, maximum: 1, description: Upper end of its interval.}
      motion_share: {type: number, minimum: 0, maximum: 1, description: Share of prompts that replay motion.}
      motion_share_high: {type: number, minimum: 0, maximum: 1, description: Upper end of its interval.}
      regions_share:
        {expert: true, type: number, minimum: 0, maximum: 1, description: Share of prompts that replay a part of a picture.}
      regions_share_high: {expert: true, type: number, minimum: 0, maximum: 1, description: Upper end of its interval.}
