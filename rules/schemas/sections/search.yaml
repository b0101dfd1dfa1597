description: Nearest-neighbour search of samples in the training data.
type: object
additionalProperties: false
default: {}
properties:
  method: {enum: [exact, index], default: exact, description: "Exact scan of the corpus, or approximate search in a FAISS index."}
  index:
    description: >-
      FAISS factory string: Flat for small corpora, IVF2048,PQ128x4 or similar for large ones (docs/reference/methods/search.md).
    type: string
    minLength: 1
    default: Flat
  parameters: {expert: true, type: string, maxLength: 200, default: "", description: "Search parameters of the index, such as nprobe=64."}
  train:
    expert: true
    description: Maximum training vectors of the index.
    type: integer
    minimum: 1
    default: 200000
  candidates:
    expert: true
    description: Candidates retrieved per frame or window, then rescored exactly.
    type: integer
    minimum: 1
    maximum: 10000
    default: 400
  motion_grid:
    expert: true
    description: >-
      Cells per side of the flows in the ofs_k index; scores still use the stored flows. It must divide flow.grid, and
      defaults to the largest divisor up to 16. wofs_k always uses 16.
    type: integer
    minimum: 1
    maximum: 512
    default: 16
  certificate:
    expert: true
    description: Recall test of the index against exact search, run before the index is used.
    type: object
    additionalProperties: false
    default: {}
    properties:
      queries: {type: integer, minimum: 1, default: 500, description: Queries searched both ways.}
      recall:
        description: Minimum recall, at rank 1 and at the verdict's threshold. The run stops below it.
        type: number
        minimum: 0
        maximum: 1
        default: 0.95
  top_k:
    expert: true
    description: Matches kept per query.
    type: integer
    minimum: 1
    maximum: 1000
    default: 5
  block:
    expert: true
    description: Reference rows in memory at once.
    type: integer
    minimum: 1
    maximum: 1000000
    default: 16384
  gpu:
    expert: true
    description: Runs the exact content scan, or the index, on the job's GPUs. The job must be given one.
    type: boolean
    default: false
