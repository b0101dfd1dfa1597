recipe: 02df173540e2
outputs:
  prompts/signals-tiny.parquet:
    availability: 9 values, sha256 0e4ad5e6eb33
    caption: 9 values, sha256 d03b38670117
    cluster: 9 values, sha256 420671948e3e
    cluster_reason: 9 values, sha256 4fc6ab2c1dce
    combined:
      float64 9: [0.536238, 0.988349, 0.77736, 0.206112, -0.46777]
    copies: '[64, 64, 64, 16, 16, 1, 0, 1, 1]'
    most_near_duplicates: '[0, 0, 0, 0, 0, 0, 0, 0, 0]'
    n_identical_captions: '[1, 1, 1, 1, 1, 1, 0, 1, 1]'
    n_near_captions: '[0, 0, 0, 0, 0, 0, 0, 0, 0]'
    n_near_duplicate_clips:
      float64 9 with 3 not finite: [0.0, 0.0, 0.0, 0.0, 0.0]
    prompt: 9 values, sha256 5ba62ff866b1
    prompt_id: 9 values, sha256 f1885b55ad9b
    rank: '[1, 2, 3, 4, 5, 6, 7, 8, 9]'
    rank_copies:
      float64 9: [5.58271, 8.23391, 7.70753, 2.0052, -5.78457]
    rank_n_identical_captions:
      float64 9: [5.19615, 11.8796, 7.93764, 1.21916, -2.53932]
    rank_n_near_captions:
      float64 9: [5.0, 11.6161, 8.26348, -2.4283, 0.479864]
    rank_n_near_duplicate_clips:
      float64 9 with 3 not finite: [2.85774, 7.31981, 3.89141, -2.70448, 2.87032]
    reason: '["", "", "", "", "", "", "", "", ""]'
    split: 9 values, sha256 88119f1e7e9b
    status: '["ok", "ok", "ok", "ok", "ok", "ok", "ok", "ok", "ok"]'
    target: 9 values, sha256 420671948e3e
