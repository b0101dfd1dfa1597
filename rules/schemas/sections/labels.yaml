description: Decisions that the page saved, and human labels to evaluate the metrics against.
type: object
additionalProperties: false
default: {}
properties:
  file:
    description: >-
      CSV with the columns first, second, label and kind (docs/how-to/label-pairs.md).
    type: [string, "null"]
    minLength: 1
    default: null
