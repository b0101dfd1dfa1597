expert: true
description: >-
  Control pairs with known ground truth, built from the corpus to validate every metric. Without this section and without a
  paper's preset, a small corpus gets fewer than the defaults below (docs/reference/methods/calibration.md).
type: object
additionalProperties: false
default: {}
properties:
  sources:
    description: Sources to build controls from, all by default.
    type: array
    items: {type: string}
    minItems: 1
  clips:
    description: Clips that each get an edit and a content twin.
    type: integer
    minimum: 0
    maximum: 100000
    default: 40
  twins:
    description: Moving clips whose flow drives a motion twin.
    type: integer
    minimum: 0
    maximum: 100000
    default: 40
  candidates:
    description: >-
      Number of whole videos from which `clips` and `twins` are chosen, moving ones first. Without it, only as many are
      drawn as these need, whether they move or not.
    type: integer
    minimum: 1
    maximum: 100000
  camera:
    description: Camera moves over photographs. From 10 on, a corpus without photographs gives frames of its videos.
    type: integer
    minimum: 0
    maximum: 100000
    default: 45
  scenes:
    description: >-
      Staged scenes over photographs. Half show a person walking. The rest are static, with noise, compression, a blinking
      light or flicker.
    type: integer
    minimum: 0
    maximum: 100000
    default: 48
  parts:
    description: Training clips partially copied, in fourteen ways each, when regions are searched.
    type: integer
    minimum: 0
    maximum: 100000
    default: 20
  moving:
    description: >-
      Minimum mean flow magnitude per frame of a moving clip, as a fraction of the diagonal. Independent of motion.filter.
    type: number
    minimum: 0
    maximum: 1
    default: 0.0005
