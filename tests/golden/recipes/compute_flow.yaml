recipe: 56e4856f34ba
outputs:
  data/corpus-tiny/0.flows.npy:
    values:
      float16 20x2x64x64: [1.37059, -0.589665, -0.767941, 1.30687, 1.40286]
  data/corpus-tiny/0.flows.parquet:
    area:
      float64 20: [0.97499, 2.45931, 0.243586, -1.72008, -1.53942]
    clip_id: 20 values, sha256 41d105d40ebd
    computed_by: 20 values, sha256 9230635b3ed7
    energy:
      float64 20: [15395.3, 38306.7, 4099.31, -26788.2, -23863.1]
    entropy:
      float64 20: [1.10036, 2.84396, 0.274652, -2.01387, -1.72229]
    magnitude:
      float64 20: [0.0210496, 0.0529173, 0.00527657, -0.0368876, -0.0330074]
    pair: '[0, 1, 2, 3, 4, 0, 1, 2, 3, 4, 0, 1, 2, 3, 4, 0, 1, 2, 3, 4]'
    residual:
      float64 20: [2769.87, 6963.93, 1307.15, -3949.24, -4605.66]
  data/corpus-tiny/0.pooled.npy:
    values:
      float16 20x512: [0.768307, -0.86579, -0.477575, -0.334564, 0.0986993]
