recipe: 4
outputs:
  data/generated-tiny-text/0.probe.parquet:
    clip_id: 1110 values, sha256 c2b23ca79253
    frame: 1110 values, sha256 813e5fa9f397
    prompt_id: 1110 values, sha256 147dce4964fc
    quantity: 1110 values, sha256 787955446d85
    step: 1110 values, sha256 a9959c0631db
    value of alignment:
      float32 90: [0.0, 0.0, 0.0, 0.0, 0.0]
    value of attention_entropy:
      float32 15: [3.1165, 8.34068, 1.93062, -2.92176, -4.06464]
    value of conditional:
      float32 90: [44.9593, 47.8973, 82.6762, -67.3074, -8.4048]
    value of content:
      float32 90: [45.9973, 45.1971, 85.1776, -65.1496, -11.064]
    value of curvature:
      float32 90: [733.711, 192.808, 946.131, -397.435, -55.5332]
    value of elements:
      float32 180: [3072.0, 3844.47, -5336.28, -3109.14, -5623.47]
    value of latent:
      float32 90: [55.3629, 1.83149, 95.9664, -84.1865, -51.682]
    value of motion:
      float32 75: [14.7855, -6.76365, 16.5113, -6.47205, -19.5156]
    value of motion_stability:
      float32 15: [0.343367, -0.35893, 0.30018, 0.340527, -0.174513]
    value of one_step:
      float32 90: [4.24909, 5.94002, 7.29404, -5.48917, 0.385798]
    value of stability:
      float32 15: [1.24201, 3.05813, 0.160804, -0.477339, -1.08493]
    value of time:
      float32 180: [789.621, 1421.95, -1329.2, -878.773, -1445.76]
    value of unconditional:
      float32 90: [15.404, 3.74551, 23.9243, -17.8205, -8.29614]
