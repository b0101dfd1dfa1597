recipe: 709328a5fda3
outputs:
  data/corpus-tiny/shards-content.json: {clips: '["0.clips.parquet"]', descriptors: '["0.descriptors.npy"]', rows: '["0.descriptors.parquet"]'}
  data/corpus-tiny/shards-motion.json: {clips: '["0.clips.parquet"]', flows: '["0.flows.npy"]', pairs: '["0.flows.parquet"]', pooled: '["0.pooled.npy"]'}
