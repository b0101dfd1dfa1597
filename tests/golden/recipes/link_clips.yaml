recipe: 1
outputs:
  curation/tiny/sample.npy:
    values:
      float32 3x512: [0.0433509, 0.0553071, -0.0168564, 0.04177, -0.0527225]
  curation/tiny/pooled/0.npy:
    values:
      float16 3x512: [0.0441948, -0.0194643, 0.00743587, 0.00224978, -0.0461459]
  curation/tiny/pooled/0.parquet:
    count: '[2, 2, 2]'
    first: '[0, 2, 4]'
    node: '[0, 1, 2]'
    threshold:
      float32 3: [0.195, 0.195, 0.195, 0.195]
  curation/tiny/links/0-0.parquet: {n_links: '[]', node: '[]', root: '[]'}
