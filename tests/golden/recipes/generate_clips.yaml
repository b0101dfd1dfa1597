recipe: 5
outputs:
  data/generated-tiny-text/0.frames.npy:
    values:
      uint8 54x32x32x3: [128.596, 261.389, -48.9915, 294.337, -129.339]
  data/generated-tiny-unconditional/0.frames.npy:
    values:
      uint8 12x32x32x3: [84.3717, 0.488421, -19.3331, 136.182, 169.439]
  data/generated-tiny-text/0.clips.parquet:
    caption: 9 values, sha256 5ba62ff866b1
    clip_id: 9 values, sha256 b8236b11fb52
    copies: '[64, 64, 64, 16, 16, 1, 0, 1, 1]'
    count: '[6, 6, 6, 6, 6, 6, 6, 6, 6]'
    first: '[0, 6, 12, 18, 24, 30, 36, 42, 48]'
    fps:
      float64 9: [12.5, 29.0401, 20.6587, -6.07075, 1.19966]
    information:
      float64 9: [5.35306, 12.2903, 8.94679, -2.70371, 0.247951]
    prompt_id: 9 values, sha256 f1885b55ad9b
    provenance: 126 values, sha256 a9f0a86c9779
    floats of provenance:
      float64 18: [8.95126, 26.1648, 2.89406, -19.3637, -11.634]
    reason: '["", "", "", "", "", "", "", "", ""]'
    seed: 9 values, sha256 c79f5b93e1e2
    set: 9 values, sha256 e5b83798356e
    source: 9 values, sha256 251048d6a5b3
    split: 9 values, sha256 88119f1e7e9b
    status: '["ok", "ok", "ok", "ok", "ok", "ok", "ok", "ok", "ok"]'
    target: 9 values, sha256 420671948e3e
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
    clip_id: 648 values, sha256 f4acfa886007
    frame: 648 values, sha256 39bb603dc16e
    prompt_id: 648 values, sha256 1ddc0acbf43e
    quantity: 648 values, sha256 d3c6ebb05ab4
    step: 648 values, sha256 7c94a0418654
    value of attention_entropy:
      float32 18: [3.19626, 8.90459, -0.927284, -4.41829, -3.87091]
    value of bright_ending:
      float32 108: [40.0054, 72.7193, 27.3505, -59.8916, -19.3615]
    value of conditional:
      float32 108: [57.3175, 50.9237, 56.91, -82.2716, -89.318]
    value of content:
      float32 108: [38.7788, 65.7211, 27.4747, -58.5576, -19.6564]
    value of latent:
      float32 108: [64.0269, 23.1822, 53.6047, -70.1722, -106.043]
    value of motion:
      float32 90: [11.573, 12.1561, 9.50699, -14.8711, -0.727449]
    value of unconditional:
      float32 108: [43.0335, -11.9512, 35.7514, -36.6257, -81.655]
  data/generated-tiny-unconditional/0.guidance.parquet: {clip_id: '[]', frame: '[]', prompt_id: '[]', quantity: '[]', step: '[]'}
