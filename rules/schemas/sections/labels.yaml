description: Human labels to evaluate the metrics against.
type: object
additionalProperties: false
default: {}
properties:
  file:
    description: >-
      CSV with the columns first, second (clip ids, or set/clip id) and label (1 is memorized, 0 is not). The column kind
      (content, motion) is optional.
    type: [string, "null"]
    minLength: 1
    default: null
