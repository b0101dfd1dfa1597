recipe: 4
outputs:
  data/generated-tiny-text/0.probe.parquet:
    clip_id: 1110 values, sha256 ff733d1a9009
    frame: 1110 values, sha256 813e5fa9f397
    prompt_id: 1110 values, sha256 6fc7d3ec3940
    quantity: 1110 values, sha256 787955446d85
    step: 1110 values, sha256 a9959c0631db
    value of alignment:
      float32 90: [0.0, 0.0, 0.0, 0.0, 0.0]
    value of attention_entropy:
      float32 15: [3.1165, 8.39887, 1.96917, -2.8287, -3.96403]
    value of conditional:
      float32 90: [44.9593, 48.1385, 78.3455, -75.5612, -15.5499]
    value of content:
      float32 90: [45.9973, 43.7259, 79.7901, -74.1915, -17.0603]
    value of curvature:
      float32 90: [733.711, 103.166, 836.593, -554.701, -102.177]
    value of elements:
      float32 180: [3072.0, 3844.47, -5336.28, -3109.14, -5623.47]
    value of latent:
      float32 90: [55.3629, 1.81357, 95.8529, -84.3913, -52.3406]
    value of motion:
      float32 75: [14.7855, -6.16241, 21.6672, -6.07497, -22.4815]
    value of motion_stability:
      float32 15: [0.343367, -0.367899, 0.344829, 0.321341, -0.208413]
    value of one_step:
      float32 90: [4.24909, 5.94306, 6.76529, -6.39597, -0.375486]
    value of stability:
      float32 15: [1.24201, 3.04048, -0.111032, -0.480653, -1.02087]
    value of time:
      float32 180: [789.621, 1421.95, -1329.2, -878.773, -1445.76]
    value of unconditional:
      float32 90: [15.404, 3.07746, 23.7371, -17.9169, -7.7301]
