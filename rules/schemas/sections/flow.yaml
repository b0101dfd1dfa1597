description: Optical flow between frames.
type: object
additionalProperties: false
default: {}
properties:
  estimator: {enum: [dis, raft-small, raft-large], default: dis, description: Flow estimator. RAFT needs the extra raft.}
  side:
    expert: true
    description: Smaller frames are upscaled until their shorter side has this many pixels.
    type: integer
    minimum: 128
    maximum: 2048
    default: 256
  grid:
    expert: true
    description: Cells per side of the flow grid.
    type: integer
    minimum: 8
    maximum: 256
    default: 64
