recipe: 2
outputs:
  prompts/tiny-text.parquet: {copies: '[64, 64, 64, 16, 16, 1, 1, 1, 0]', prompt: '9 values, sha256 1a0327c83918', prompt_id: '9 values,
      sha256 ed153b03ee1f', reason: '["", "", "", "", "", "", "", "", ""]', split: '9 values, sha256 1ce1c4849c81', status: '["ok",
      "ok", "ok", "ok", "ok", "ok", "ok", "ok", "ok"]', target: '9 values, sha256 a68c97f08409'}
  prompts/tiny-unconditional.parquet: {copies: '[0, 0]', prompt: '["", ""]', prompt_id: '["u-000000", "u-000001"]', reason: '["",
      ""]', split: '["", ""]', status: '["ok", "ok"]', target: '["", ""]'}
