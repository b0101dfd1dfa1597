# The rates that releases up to 0.3.0 published. Only their calls read this file; see old_rates.py.
devices:
  cpu:
    source: "rates.yaml, cpu: default audit alone on two cores of an AMD EPYC (AVX-512), a core a job, 2026-11-22, commit 2cc8b06"
    rates:
      - {of: read_corpus, unit: clip, seconds: 0.22, start: 1.0}
      - {of: make_controls, unit: clip, seconds: 0.01, start: 1.0}
      - {of: describe_frames, variant: sscd-288, unit: frame, seconds: 0.0249, start: 0.95}
      # Other presets by their processor time against sscd-288, 16 frames, median of four, beside other work.
      - {of: describe_frames, variant: sscd-160, unit: frame, seconds: 0.0094, start: 0.95}
      - {of: describe_frames, variant: sscd-320, unit: frame, seconds: 0.0309, start: 0.95}
      - {of: describe_frames, variant: sscd-distilled-288, unit: frame, seconds: 0.0064, start: 0.95}
      - {of: describe_frames, variant: sscd-distilled-160, unit: frame, seconds: 0.0025, start: 0.95}
      - {of: compute_flow, variant: dis, unit: pair, seconds: 0.0076, start: 0.8}
      - {of: torch, unit: job, seconds: 9.0}
      - {of: reference_models/text-to-video, variant: 8x32x32, rule: generate_clips, unit: evaluation, seconds: 0.0407, start: 9.0}
      - {of: reference_models/text-to-video, variant: 8x32x32, rule: probe_guidance, unit: evaluation, seconds: 0.0146, start: 9.0}
      - {of: reference_models/text-to-video, variant: 8x32x32, rule: mitigate_clips, unit: evaluation, seconds: 0.0418, start: 9.0}
      - {of: reference_models/text-to-video, variant: 8x32x32, rule: invert_images, unit: evaluation, seconds: 0.0607, start: 9.0}
      - {of: reference_models/unconditional-video, variant: 8x32x32, rule: generate_clips, unit: evaluation, seconds: 0.0353, start: 9.0}
      - {of: reference_models/unconditional-image, variant: 1x32x32, rule: invert_images, unit: evaluation, seconds: 0.00335, start: 9.0}
      - {of: reference_models/unconditional-image/at-1000, variant: 1x32x32, rule: invert_images, unit: evaluation, seconds: 0.00338, start: 9.0}
      - {of: reference_models/text-to-image, variant: 1x32x32, rule: invert_images, unit: evaluation, seconds: 0.00189, start: 9.0}
      - &training
        of: train_model
        variant: text-to-video
        unit: training sample
        seconds: 0.076
        source: "rates.yaml, cpu: training.json of the reference models, on one thread"
      - {<<: *training, variant: unconditional-video, seconds: 0.116}
      - {<<: *training, variant: text-to-image, seconds: 0.0123}
      - {<<: *training, variant: unconditional-image, seconds: 0.0135}
      - of: search_content
        unit: multiply-add
        seconds: 1.9e-11
        start: 0.7
        source: "rates.yaml, cpu: search_ratios.py, 1000 x 100,000 x 512, one core beside other work, 2026-11-22"
      - of: search_motion
        unit: multiply-add
        seconds: 2.9e-11
        start: 0.8
        source: "rates.yaml, cpu: search_ratios.py, 256 x 1000 clips, one core beside other work, 2026-11-22"
      - of: cluster_corpus
        unit: multiply-add
        seconds: 1.9e-11
        start: 1.6
        source: "rates.yaml, cpu: that of search_content, start of the default audit's job"
      - of: sharpen_regions
        unit: clip
        seconds: 1.4
        start: 1.0
        source: "rates.yaml, cpu: configs/regions.yaml, 317 controls on a core beside other work, 2026-12-18"
      - of: verify_matches
        unit: clip
        seconds: 0.12
        start: 1.0
        source: "rates.yaml, cpu: the default audit's 192 samples, a third of them copies, on a busy Xeon of 2.0 GHz, 2026-12-26"
      - {of: train_index, unit: job, seconds: 0.96}
      - {of: calibrate, unit: job, seconds: 5.1}
      - {of: score_clips, unit: job, seconds: 0.81}
      - {of: show_detection, unit: job, seconds: 8.7}
      - {of: validate_metrics, unit: job, seconds: 5.0}
      # What the measured jobs leave of the wall time of both cores, over the other 38 jobs: at most so much each.
      - {of: other, unit: job, seconds: 3.8}
  cuda:
    source: "rates.yaml, cuda: not measured yet"
    rates: []
