description: Named method settings (docs/reference/presets.md). Explicit keys override the preset.
enum: [standard, paper-video, paper-image]
default: standard
# What each preset puts in place of the defaults. Configurations rely on these values: other values need another name.
presets:
  standard: {}
  paper-video:
    descriptors: {preset: sscd-mixup-288}
    flow: {estimator: raft-large, side: 256, grid: 64}
    content: {metric: gsscd, threshold: 0.4, samples: any}
    motion:
      metric: ofs_k
      k: 3
      cosine: all_pixels
      threshold: 0.5
      samples: any
      views: []
      filter: {static_area: null, static_magnitude: 0.0005, affine: null, entropy: 1.0, per_frame: true}
    interval: {level: 0.95, method: wilson, draws: 1000}
  paper-image:
    coverage: windows
    descriptors: {preset: sscd-mixup-320}
    content: {metric: gsscd, threshold: 0.5, samples: any}
    interval: {level: 0.95, method: wilson, draws: 1000}
# Keys that only a study of the methods themselves changes, as patterns of fnmatch. They stand on the page of the presets.
constants: [
  inversions.<name>.plan.*, flow.side, flow.grid, motion.cosine, motion.pairing, motion.background.splits,
  motion.background.fields, motion.filter.*, regions.metric, regions.overlap, regions.min_information, search.motion_grid,
  curation.*similarity, curation.min_information, controls.moving, calibration.background, calibration.top, calibration.beta,
  calibration.duplicate, interval.method, interval.draws, train.autoencoder.*,
]
