recipe: 02df173540e2
outputs:
  prompts/signals-tiny.parquet:
    availability: 9 values, sha256 2e9d7d4e9a5a
    caption: 9 values, sha256 4b37496a19af
    cluster: 9 values, sha256 a68c97f08409
    cluster_reason: 9 values, sha256 2146a4664c99
    combined:
      float64 9: [0.536238, 0.861562, 0.7125, -0.061591, -0.210521]
    copies: '[64, 64, 64, 16, 16, 1, 1, 1, 0]'
    most_near_duplicates: '[0, 0, 0, 0, 0, 0, 0, 0, 0]'
    n_identical_captions: '[1, 1, 1, 1, 1, 1, 1, 1, 0]'
    n_near_captions: '[0, 0, 0, 0, 0, 0, 0, 0, 0]'
    n_near_duplicate_clips:
      float64 9 with 3 not finite: [0.0, 0.0, 0.0, 0.0, 0.0]
    prompt: 9 values, sha256 1a0327c83918
    prompt_id: 9 values, sha256 ed153b03ee1f
    rank: '[1, 2, 3, 4, 5, 6, 7, 8, 9]'
    rank_copies:
      float64 9: [5.58271, 7.53171, 7.34831, 0.522535, -4.35981]
    rank_n_identical_captions:
      float64 9: [5.19615, 10.2996, 7.12939, -2.11683, 0.666401]
    rank_n_near_captions:
      float64 9: [5.0, 11.6161, 8.26348, -2.4283, 0.479864]
    rank_n_near_duplicate_clips:
      float64 9 with 3 not finite: [2.85774, 8.28338, 5.11666, -3.53538, 3.50018]
    reason: '["", "", "", "", "", "", "", "", ""]'
    split: 9 values, sha256 1ce1c4849c81
    status: '["ok", "ok", "ok", "ok", "ok", "ok", "ok", "ok", "ok"]'
    target: 9 values, sha256 a68c97f08409
