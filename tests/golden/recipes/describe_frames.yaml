recipe: ca7f0502a49a
outputs:
  data/corpus-tiny/0.descriptors.npy:
    values:
      float16 24x512: [0.0441942, 0.017331, 0.00614615, 0.00879205, -0.0144599]
  data/corpus-tiny/0.descriptors.parquet: {clip_id: '24 values, sha256 f6b2cfaf15ac', computed_by: '24 values, sha256 f1be87cebe37',
    frame: '[0, 1, 2, 3, 4, 5, 0, 1, 2, 3, 4, 5, 0, 1, 2, 3, 4, 5, 0, 1, 2, 3, 4, 5]'}
