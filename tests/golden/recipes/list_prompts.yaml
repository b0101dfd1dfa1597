recipe: 2
outputs:
  prompts/tiny-text.parquet: {copies: '[64, 64, 64, 16, 16, 1, 0, 1, 1]', prompt: '9 values, sha256 5ba62ff866b1', prompt_id: '9 values,
      sha256 f1885b55ad9b', reason: '["", "", "", "", "", "", "", "", ""]', split: '9 values, sha256 88119f1e7e9b', status: '["ok",
      "ok", "ok", "ok", "ok", "ok", "ok", "ok", "ok"]', target: '9 values, sha256 420671948e3e'}
  prompts/tiny-unconditional.parquet: {copies: '[0, 0]', prompt: '["", ""]', prompt_id: '["u-000000", "u-000001"]', reason: '["",
      ""]', split: '["", ""]', status: '["ok", "ok"]', target: '["", ""]'}
