recipe: 3
outputs:
  data/mitigated-less/0.frames.npy:
    values:
      uint8 12x32x32x3: [126.792, 3.59632, -45.4148, 463.333, 240.0]
  data/mitigated-less/0.clips.parquet:
    caption: 2 values, sha256 9408426ef8fe
    clip_id: '["p-film-bigbuckbunny-ed94b6f8-s0", "p-gameplay-turmoil-s0"]'
    copies: '[64, 64]'
    count: '[6, 6]'
    first: '[0, 6]'
    fps:
      float64 2: [12.5, 12.5, 12.5]
    information:
      float64 2: [5.08657, 5.39721, 4.75567]
    prompt_id: '["p-film-bigbuckbunny-ed94b6f8", "p-gameplay-turmoil"]'
    provenance: 40 values, sha256 71570e25e1e4
    floats of provenance:
      float64 10: [15.7697, 28.0223, -0.438444, 23.6481, -4.88804]
    reason: '["", ""]'
    seed: '[1800864244989207313, 8502241223994595473]'
    set: '["mitigated-less", "mitigated-less"]'
    source: '["tiny-text", "tiny-text"]'
    split: '["member", "member"]'
    status: '["ok", "ok"]'
    target: '["film-bigbuckbunny-ed94b6f8", "gameplay-turmoil"]'
  data/mitigated-less/0.guidance.parquet:
    clip_id: 116 values, sha256 fc357d48edbf
    frame: 116 values, sha256 500cca2ed7b9
    prompt_id: 116 values, sha256 33935741d12f
    quantity: 116 values, sha256 af43418efcb3
    step: 116 values, sha256 19d824c74aae
    value of conditional:
      float32 24: [63.3191, 103.4, -16.9454, -116.36, 72.5736]
    value of content:
      float32 24: [43.6079, 104.035, 21.9023, -98.1733, 49.4469]
    value of latent:
      float32 24: [67.2338, 102.727, -21.6799, -110.713, 59.7265]
    value of motion:
      float32 20: [20.0928, 37.5455, -16.4413, -23.5256, -0.990784]
    value of unconditional:
      float32 24: [47.0733, 16.1142, -38.485, -36.4724, 33.2567]
  data/mitigated-less/0.adjusted.parquet:
    clip_id: '["p-film-bigbuckbunny-ed94b6f8-s0", "p-gameplay-turmoil-s0"]'
    content_after:
      float64 2: [61.1079, 50.5281, 70.1088]
    content_before:
      float64 2: [62.7476, 52.3121, 71.6795]
    motion_after:
      float64 2: [27.4728, 6.42437, 38.3176]
    motion_before:
      float64 2: [27.8193, 6.43177, 38.8131]
    prompt_id: '["p-film-bigbuckbunny-ed94b6f8", "p-gameplay-turmoil"]'
    similarity:
      float64 2: [0.992201, 0.993068, 0.991334]
    status: '["not_reached", "not_reached"]'
    steps: '[2, 2]'
    target:
      float64 2: [32.9077, 32.9077, 32.9077]
