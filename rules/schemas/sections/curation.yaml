expert: true
description: Ranking of captions by how likely they are to trigger memorization.
type: object
additionalProperties: false
default: {}
properties:
  by:
    description: >-
      Whether near-duplicates are matched by frames or by regions. Regions need regions.use: both.
    enum: [frames, regions]
    default: frames
  similarity:
    description: Minimum SSCD similarity between two frames of near-duplicate clips.
    type: number
    exclusiveMinimum: 0
    maximum: 1
    default: 0.65
  min_information:
    description: Clips with a lower frame entropy (bits) are listed but not clustered, because dark frames chain clusters.
    type: number
    minimum: 0
    maximum: 6
    default: 1.5
  caption_similarity:
    description: Minimum cosine similarity of near-duplicate captions (TF-IDF of character 4-grams).
    type: number
    exclusiveMinimum: 0
    maximum: 1
    default: 0.65
  blocks:
    description: >-
      Blocks of a large corpus; each pair of them is a job. With 0, one job compares all keyframes.
      By default it follows from the size of each corpus.
    type: integer
    minimum: 0
    maximum: 1000
  licence: {type: string, maxLength: 400, default: not stated, description: Licence note for the captions.}
  lists:
    description: Extra prompt lists, appended with their labels.
    type: array
    default: []
    items:
      type: object
      additionalProperties: false
      required: [name, path]
      properties:
        name: {$ref: "#/$defs/slug"}
        path: {type: string, minLength: 1, description: "CSV, TSV, JSONL, Parquet, or text with a prompt per line."}
        source:
          description: Source of the labels. Defaults to what the list says.
          type: string
          maxLength: 400
          default: ""
        licence:
          description: Licence of the list. Defaults to the known licence of its kind.
          type: string
          maxLength: 400
          default: ""
        label: {type: string, maxLength: 400, default: "", description: Label for rows that have none.}
        columns: {$ref: "#/$defs/list_columns"}
  table_rows:
    description: Top rows per corpus in prompts.csv; 0 keeps all.
    type: integer
    minimum: 0
    default: 1000
