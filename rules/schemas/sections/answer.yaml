description: Decision rule of the audit. Memorization rates are compared with the held-out baseline.
type: object
additionalProperties: false
default: {}
properties:
  margin:
    description: >-
      The answer is no evidence if the upper bound of the excess over the baseline is below this margin. It is memorized if
      the lower bound is above 0, and otherwise inconclusive. Where any sample of a prompt counts, per-sample rates are
      compared. A verified copy overrides any rate.
    type: number
    minimum: 0
    maximum: 1
    default: 0.1
  missing:
    expert: true
    description: >-
      Maximum fraction of training items not compared, or of prompts without a sample. Above it the answer is inconclusive and
      the gate fails.
    type: number
    minimum: 0
    maximum: 1
    default: 0.1
