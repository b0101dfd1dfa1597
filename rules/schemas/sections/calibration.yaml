description: >-
  Calibration of thresholds on negatives: clips known to have no true match.
type: object
additionalProperties: false
default: {}
properties:
  false_positive_rate:
    description: Maximum false-positive rate of a calibrated threshold, and of memorized samples.
    type: number
    exclusiveMinimum: 0
    maximum: 0.5
    default: 0.01
  otherwise:
    expert: true
    description: Fallback threshold if there are too few clips to calibrate. Its use is reported. With null the run stops.
    type: [number, "null"]
    minimum: -1
    maximum: 1
    default: 0.5
  background:
    expert: true
    description: Fraction of held-out scenes used for score normalization. The rest are evaluated.
    type: number
    minimum: 0
    maximum: 0.9
    default: 0.5
  top:
    expert: true
    description: Nearest background clips whose scores are averaged.
    type: integer
    minimum: 1
    maximum: 1000
    default: 3
  beta:
    expert: true
    description: Factor by which normalization subtracts the mean background score.
    type: number
    minimum: 0
    maximum: 10
    default: 1.0
  duplicate:
    expert: true
    description: A control also counts as found if its match has at least this VSSCD with its original.
    type: number
    exclusiveMinimum: 0
    maximum: 1
    default: 0.75
  negatives:
    expert: true
    description: Training clips used as leave-one-out queries. Larger corpora are subsampled with the seed. A first pass takes only as many as false_positive_rate needs, unless this key is stated.
    type: integer
    minimum: 0
    maximum: 1000000
    default: 1000
