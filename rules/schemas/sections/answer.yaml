description: Decision rule of the audit. Samples are compared with a baseline of real items.
type: object
additionalProperties: false
default: {}
properties:
  margin:
    description: >-
      A memorization rate that the audit should rule out. If you state one, an audit whose bound is higher is inconclusive.
      The gate uses it for the rise of a rate that it must be able to detect.
    type: number
    minimum: 0
    maximum: 1
    default: 0.1
  missing:
    expert: true
    description: >-
      Maximum fraction of training items not compared, or of prompts without a sample. Above it the gate fails, and the answer
      is inconclusive unless verified copies decide it.
      The same holds if more than this and over half of all samples are unusable.
    type: number
    minimum: 0
    maximum: 1
    default: 0.1
  enforce_margin:
    expert: true
    description: Whether an audit that cannot rule out the margin is inconclusive. By default it is if you state a margin.
    type: boolean
