recipe: 5
outputs:
  data/generated-tiny-text/0.frames.npy:
    values:
      uint8 54x32x32x3: [128.596, 266.34, -39.5042, 306.213, -32.0295]
  data/generated-tiny-unconditional/0.frames.npy:
    values:
      uint8 12x32x32x3: [84.3717, 0.488421, -19.3331, 136.182, 169.439]
  data/generated-tiny-text/0.clips.parquet:
    caption: 9 values, sha256 1a0327c83918
    clip_id: 9 values, sha256 2488f4dcec0a
    copies: '[64, 64, 64, 16, 16, 1, 1, 1, 0]'
    count: '[6, 6, 6, 6, 6, 6, 6, 6, 6]'
    first: '[0, 6, 12, 18, 24, 30, 36, 42, 48]'
    fps:
      float64 9: [12.5, 29.0401, 20.6587, -6.07075, 1.19966]
    information:
      float64 9: [5.35306, 12.2163, 8.85359, -2.64353, 0.202858]
    prompt_id: 9 values, sha256 ed153b03ee1f
    provenance: 126 values, sha256 a9f0a86c9779
    floats of provenance:
      float64 18: [8.95126, 26.1648, 2.89406, -19.3637, -11.634]
    reason: '["", "", "", "", "", "", "", "", ""]'
    seed: 9 values, sha256 447905baca70
    set: 9 values, sha256 e5b83798356e
    source: 9 values, sha256 251048d6a5b3
    split: 9 values, sha256 1ce1c4849c81
    status: '["ok", "ok", "ok", "ok", "ok", "ok", "ok", "ok", "ok"]'
    target: 9 values, sha256 a68c97f08409
  data/generated-tiny-unconditional/0.clips.parquet:
    caption: '["", ""]'
    clip_id: '["u-000000-s0", "u-000001-s0"]'
    copies: '[0, 0]'
    count: '[6, 6]'
    first: '[0, 6]'
    fps:
      float64 2: [12.5, 12.5, 12.5]
    information:
      float64 2: [4.80619, 5.11587, 4.47513]
    prompt_id: '["u-000000", "u-000001"]'
    provenance: 28 values, sha256 b26b839da07e
    floats of provenance:
      float64 4: [10.3078, 12.5, 7.5, 12.5, 7.5]
    reason: '["", ""]'
    seed: '[4290343910799712220, 409588496848657747]'
    set: '["generated-tiny-unconditional", "generated-tiny-unconditional"]'
    source: '["tiny-unconditional", "tiny-unconditional"]'
    split: '["", ""]'
    status: '["ok", "ok"]'
    target: '["", ""]'
  data/generated-tiny-text/0.guidance.parquet:
    clip_id: 648 values, sha256 2fad36ee6da4
    frame: 648 values, sha256 39bb603dc16e
    prompt_id: 648 values, sha256 9e43178c7c62
    quantity: 648 values, sha256 d3c6ebb05ab4
    step: 648 values, sha256 7c94a0418654
    value of attention_entropy:
      float32 18: [3.19626, 8.9363, -1.02791, -4.37714, -3.74734]
    value of bright_ending:
      float32 108: [40.0054, 36.8548, 28.9591, -44.7977, -13.8658]
    value of conditional:
      float32 108: [57.3175, 9.36714, 32.733, -56.7013, -109.092]
    value of content:
      float32 108: [38.7788, 41.5239, 28.4037, -46.6548, -11.4616]
    value of latent:
      float32 108: [64.0269, 15.1563, 40.8441, -63.7924, -117.842]
    value of motion:
      float32 90: [11.573, 6.36127, 9.16353, -17.4503, -3.23458]
    value of unconditional:
      float32 108: [43.0335, -24.0576, 10.1825, -25.1586, -109.239]
  data/generated-tiny-unconditional/0.guidance.parquet: {clip_id: '[]', frame: '[]', prompt_id: '[]', quantity: '[]', step: '[]'}
