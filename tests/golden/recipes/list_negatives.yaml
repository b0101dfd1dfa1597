recipe: 2
outputs:
  prompts/tiny-text.negatives.parquet: {copies: '[0, 0, 0, 0, 0, 0]', prompt: '6 values, sha256 d8c0455bb610', prompt_id: '6 values,
      sha256 cc23066ab687', reason: '["", "", "", "", "", ""]', split: '["negative", "negative", "negative", "negative", "negative",
      "negative"]', status: '["ok", "ok", "ok", "ok", "ok", "ok"]', target: '["", "", "", "", "", ""]'}
