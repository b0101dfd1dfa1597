recipe: 5ade739e3313
outputs:
  data/generated-supplied/0.clips.parquet:
    caption: '["a red ball"]'
    clip_id: '["f-a-red-ball-9bc68b58-903025cd-s0"]'
    copies: '[0]'
    count: '[6]'
    first: '[0]'
    fps:
      float64 1: [4.0, 4.0]
    information:
      float64 1: [5.12693, 5.12693]
    prompt_id: '["f-a-red-ball-9bc68b58-903025cd"]'
    provenance: '["file=4.mkv", "kind=files"]'
    floats of provenance: '[]'
    reason: '[""]'
    seed: '[-1]'
    set: '["generated-supplied"]'
    source: '["supplied"]'
    split: '[""]'
    status: '["ok"]'
    target: '[""]'
  data/generated-supplied/0.frames.npy:
    values:
      uint8 6x32x32x3: [142.507, -3.06087, -173.052, 68.028, -106.171]
  data/generated-supplied/0.guidance.parquet: {clip_id: '[]', frame: '[]', prompt_id: '[]', quantity: '[]', step: '[]'}
