recipe: 4
outputs:
  detection/tiny-text.json:
    draws: '1'
    format: '3'
    made_for.elements:
      float64: [3072.0, 3072.0]
    made_for.frames: '6'
    made_for.guidance_scale:
      float64: [2.0, 2.0]
    made_for.negative_prompt: '""'
    made_for.time:
      float64: [999.0, 999.0]
    made_for.times:
      float64 2: [789.621, 999.0, 499.0]
    model: '"tiny-text"'
    quantities.content.auc:
      float64: [0.809524, 0.809524]
    quantities.content.mean_negatives:
      float64 7: [31.8039, 83.2664, 34.0815, -25.7344, 14.3804]
    quantities.content.negatives:
      float64 7: [33.4393, 87.7837, 35.3323, -28.7246, 14.6192]
    quantities.content.over_frames: '"max"'
    quantities.joint.auc:
      float64: [0.809524, 0.809524]
    quantities.joint.negatives:
      float64 7: [0.92582, -0.421349, 0.497273, -2.3931, -0.496138]
    quantities.joint.over_frames: '"mean"'
    quantities.joint.scales.content:
      float64 2: [22.5396, 31.3688, 5.66266]
    quantities.joint.scales.stability:
      float64 2: [0.441847, 0.4532, 0.430194]
    quantities.motion.auc:
      float64: [0.428571, 0.428571]
    quantities.motion.mean_negatives:
      float64 7: [12.4374, 24.5695, 9.62275, -23.0783, 2.02346]
    quantities.motion.negatives:
      float64 7: [13.9935, 26.8755, 10.7617, -26.3847, 2.40447]
    quantities.motion.over_frames: '"max"'
    quantities.motion_stability.auc:
      float64: [0.333333, 0.333333]
    quantities.motion_stability.negatives:
      float64 7: [0.105143, -0.296704, -0.0685625, -0.118391, -0.0711201]
    quantities.motion_stability.over_frames: '"mean"'
    quantities.stability.auc:
      float64: [0.857143, 0.857143]
    quantities.stability.negatives:
      float64 7: [0.60334, 1.02739, 0.596338, -1.2406, -0.144102]
    quantities.stability.over_frames: '"mean"'
    step: '1'
  detection/tiny-text.one_step.parquet:
    prompt: 9 values, sha256 5ba62ff866b1
    prompt_id: 9 values, sha256 f1885b55ad9b
    target: 9 values, sha256 420671948e3e
    value:
      float64 9: [5.23811, 11.6401, 8.87549, -8.1457, 6.27993]
