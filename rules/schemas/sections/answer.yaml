description: How the answer of the audit is reached. A share is read against real clips that the model never saw.
type: object
additionalProperties: false
default: {}
properties:
  margin:
    description: >-
      There is no evidence of replay if the upper bound of the excess over real clips lies below this share. Where its lower
      bound is above 0, the model replays. All else is inconclusive. Where any of several clips of a prompt counts,
      rates per sample are compared. A verified copy decides before any rate.
    type: number
    minimum: 0
    maximum: 1
    default: 0.1
  missing:
    expert: true
    description: >-
      The answer is inconclusive if a larger share of the training clips could not be compared, or of the prompts gave no
      clip. The gate then holds the model back.
    type: number
    minimum: 0
    maximum: 1
    default: 0.1
