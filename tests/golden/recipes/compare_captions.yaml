recipe: 1
outputs:
  curation/tiny/ngrams.parquet:
    ngram: 25 values, sha256 e1733000f1f6
    weight:
      float64 25: [1.87342, 4.19713, -1.59652, -2.58132, 2.50882]
  curation/tiny/targets.parquet:
    caption: '["a red ball", "two cats on a wall", "a long road", "a grey sea"]'
    clip_id: 4 values, sha256 00de23aa30f1
    copies: '[4, 1, 1, 0]'
    first_row: '[0, 1, 2, 3]'
    information:
      float64 4: [5.2103, 5.00502, 5.23606, 5.31967, 5.27481]
    is_compared: '[true, true, true, true]'
    n_training: '[1, 1, 1, 0]'
    node: '[0, 1, 2, 3]'
    reason: '["", "", "", ""]'
    split: '["member", "member", "member", "heldout"]'
    status: '["ok", "ok", "ok", "ok"]'
    text: '["a red ball", "two cats on a wall", "a long road", "a grey sea"]'
  curation/tiny/captions/0-0.parquet: {first_row: '[0, 1, 2, 3]', n_near_captions: '[2, 2, 2, 3]'}
  prompts/signals-tiny.parquet:
    availability: '["available", "available", "available", "available"]'
    caption: '["a red ball", "two cats on a wall", "a long road", "a grey sea"]'
    cluster: 4 values, sha256 00de23aa30f1
    cluster_reason: '["", "", "", "not a training clip"]'
    combined:
      float64 4: [0.507752, 0.375, 0.5, 0.5, 0.625]
    copies: '[4, 1, 1, 0]'
    most_near_duplicates: '[0, 0, 0, 0]'
    n_identical_captions: '[1, 1, 1, 0]'
    n_near_captions: '[2, 2, 2, 3]'
    n_near_duplicate_clips:
      float64 4 with 1 not finite: [0.0, 0.0, 0.0, 0.0, 0.0]
    prompt: '["a red ball", "two cats on a wall", "a long road", "a grey sea"]'
    prompt_id: 4 values, sha256 441e3e5356d5
    rank: '[1, 2, 3, 4]'
    rank_copies:
      float64 4: [2.7157, 1.0, 2.5, 2.5, 4.0]
    rank_n_identical_captions:
      float64 4: [2.64575, 2.0, 2.0, 2.0, 4.0]
    rank_n_near_captions:
      float64 4: [2.64575, 3.0, 3.0, 3.0, 1.0]
    rank_n_near_duplicate_clips:
      float64 4 with 1 not finite: [1.73205, 2.0, 2.0, 2.0, 0.0]
    reason: '["", "", "", ""]'
    split: '["member", "member", "member", "heldout"]'
    status: '["ok", "ok", "ok", "ok"]'
    target: 4 values, sha256 00de23aa30f1
