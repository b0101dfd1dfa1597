recipe: 1
outputs:
  data/corpus-tiny/0.flows.npy:
    values:
      float16 20x2x16x16: [1.36883, -1.50379, -0.604708, -0.574, 0.407372]
  data/corpus-tiny/0.flows.parquet:
    area:
      float64 20: [0.982293, 2.47983, 0.24806, -1.72841, -1.55134]
    clip_id: 20 values, sha256 41d105d40ebd
    computed_by: 20 values, sha256 eed995eda62a
    energy:
      float64 20: [15578.0, 38917.3, 3872.71, -27406.6, -24314.8]
    entropy:
      float64 20: [1.06936, 2.7434, 0.220509, -1.90359, -1.6932]
    magnitude:
      float64 20: [0.0212649, 0.0534852, 0.00520715, -0.037358, -0.0333975]
    pair: '[0, 1, 2, 3, 4, 0, 1, 2, 3, 4, 0, 1, 2, 3, 4, 0, 1, 2, 3, 4]'
    residual:
      float64 20: [2723.74, 6936.51, 1317.01, -4041.16, -4581.27]
  data/generated-supplied/0.flows.npy:
    values:
      float16 5x2x16x16: [1.34177, -2.02935, 1.72397, -0.0325243, 0.0590596]
  data/generated-supplied/0.flows.parquet:
    area:
      float64 5: [0.962944, 3.11876, 0.0614798, 1.26319, 0.468462]
    clip_id: 5 values, sha256 e7a247017b22
    computed_by: 5 values, sha256 9ef330f07324
    energy:
      float64 5: [14976.3, 48652.4, 656.971, 19477.8, 7137.94]
    entropy:
      float64 5: [1.11148, 3.65114, 0.0162109, 1.41206, 0.497321]
    magnitude:
      float64 5: [0.020673, 0.0671689, 0.000982372, 0.0269037, 0.0098551]
    pair: '[0, 1, 2, 3, 4]'
    residual:
      float64 5: [2873.04, 9396.91, -24.7421, 3646.76, 1303.98]
