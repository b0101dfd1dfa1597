recipe: 4
outputs:
  data/corpus-tiny/0.frames.npy:
    values:
      uint8 27x32x32x3: [113.159, -69.1915, 327.309, -120.528, 55.5525]
  data/corpus-tiny/0.clips.parquet:
    caption: 9 values, sha256 9f12a81d25d3
    clip_id: 9 values, sha256 5cbc03ed1572
    copies: '[64, 16, 0, 1, 64, 1, 16, 64, 1]'
    count: '[6, 6, 6, 0, 6, 0, 1, 1, 1]'
    first: '[0, 6, 12, 18, 18, 24, 24, 25, 26]'
    fps:
      float64 9: [8.77971, 22.4334, 8.97886, -8.56956, 13.6198]
    information:
      float64 9: [4.61311, 9.71866, 6.76621, -2.37626, 1.22984]
    prompt_id: '["", "", "", "", "", "", "", "", ""]'
    provenance: 27 values, sha256 c628cbf669ff
    floats of provenance:
      float64 9: [1.6, 0.640252, 0.23047, -1.36655, 2.45245]
    reason: 9 values, sha256 a2e8e20e756e
    seed: '[-1, -1, -1, -1, -1, -1, -1, -1, -1]'
    set: 9 values, sha256 f425b656be3d
    source: 9 values, sha256 cb41042eb82e
    split: 9 values, sha256 9f387acd1a05
    status: '["ok", "ok", "ok", "missing", "ok", "skipped", "ok", "ok", "ok"]'
    target: '["", "", "", "", "", "", "", "", ""]'
