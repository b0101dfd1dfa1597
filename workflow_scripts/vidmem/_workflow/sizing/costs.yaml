# What a job of each rule costs. The requests of the rules, the slices, `vidmem estimate` and the preflight follow from it.
# benchmarks/rehearsal/README.md says what was measured.

# Times are CPU seconds of a core that takes so long for the probe of `vidmem estimate`.
probe_s: 0.0103

# A request is the prediction times these factors.
margins: {cpu: 3, gpu: 2, memory: 1.25}

# Throughput of one GPU of the A100's class. It is assumed, not measured; the keys of estimate.gpu replace it.
gpu: {descriptors_per_s: 1000, flows_per_s: 100, tflops: 10}
# Assumed seconds of that GPU for a pass of a million pixels through a denoiser; estimate.seconds replaces it.
denoiser_s_per_megapixel: 0.1
# Host memory of torch with CUDA, in a job that holds a GPU.
cuda_mb: 2500

# Seconds of work that several rules do. A GPU does the first three if the rule lists their use under `gpu`.
shared:
  describe:  # a frame, by preset
    sscd-288: 0.114
    sscd-128: 0.023
    sscd-160: 0.047
    sscd-320: 0.14
    other: 0.2  # assumed
  flow:  # a frame pair, by estimator
    dis: 0.0137
    dis-fast: 0.0019
    other: 1.0  # assumed
  compare_content: 1.4e-8  # two descriptors
  compare_motion: 1.6e-8  # two pooled flow fields, by one metric in one view
  load_content: 5.0e-6  # a descriptor, in each scan
  load_motion: 6.0e-6  # a flow field, in each scan
  decode: 0.0054  # a megapixel

# Wall seconds of the reference models, and under `torch` of starting a job that loads a model.
# Rate in estimate/rates.py explains the keys. `python benchmarks/rates.py results/<run>` prints such entries.
devices:
  cpu:
    source: "costs.yaml, cpu: built-in example alone on two cores of an AMD EPYC (AVX-512), a core a job, 2026-11-22, commit 2cc8b06"
    rates:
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
        source: "costs.yaml, cpu: training.json of the reference models, on one thread"
      - {<<: *training, variant: unconditional-video, seconds: 0.116}
      - {<<: *training, variant: text-to-image, seconds: 0.0123}
      - {<<: *training, variant: unconditional-image, seconds: 0.0135}
  cuda:
    source: "costs.yaml, cuda: not measured yet"
    rates: []

# RuleCosts in table.py explains the keys of a rule. `seconds` and `memory_mb` are sums of terms `factor * factor: rate`.
# A factor is a quantity of quantities.py, or shared work; `refine` is `describe` with the full preset after a first pass.
rules:
  # Features of whole videos.
  read_videos:
    {wildcard: corpus, split: shard, when: [whole], gpu: [descriptors], threads: [4, 16],
     seconds: {job: 0.6, megapixels * decode: 1, keyframes * describe: 1, pairs: 0.0006, pairs * keeps_frames: 0.004,
               pairs * flows_while_reading * flow: 1},
     memory_mb: {job: 700, threads: 150, clips: 0.01, keyframes: 0.002}}
  read_samples:
    {wildcard: model, sets: [generated], split: shard, when: [whole, from_files], gpu: [descriptors], threads: [4, 16],
     seconds: {job: 0.6, megapixels * decode: 1, keyframes * describe: 1, pairs: 0.0046, pairs * flows_while_reading * flow: 1},
     memory_mb: {job: 700, threads: 150, clips: 0.01, keyframes: 0.002}}
  flow_videos:
    {wildcard: set, sets: &all [corpus, controls, generated, mitigated], split: shard, when: [whole],
     gpu: [flow], threads: [4, 16],
     seconds: {job: 0.3, pairs * flow_share * not finds_flows * flow: 1, megapixels * flow_share * decodes_again * decode: 1},
     memory_mb: {job: 700, threads: 100, pairs * flow_share: 0.0005}}

  # Features of windows, and of samples that are generated here.
  read_corpus:
    {wildcard: corpus, split: shard, when: [stored],
     seconds: {job: 1.0, keyframes: 0.014},
     memory_mb: {job: 700, clips: 0.01}}
  read_generated:
    {wildcard: model, sets: [generated], split: shard, when: [not whole, from_files],
     seconds: {job: 1.0, keyframes: 0.014}}
  read_features:
    {wildcard: corpus, split: shard, when: [not whole, not stored], gpu: [descriptors, flow], threads: [4, 16], min_mb: 3000,
     seconds: {job: 1.0, keyframes: 0.014, keyframes * describe: 1, pairs * flow: 1},
     memory_mb: {job: 700, threads: 150, clips: 0.01}}
  describe_frames:
    {wildcard: set, sets: *all, split: shard, when: [stored], gpu: [descriptors], threads: [4, 16],
     seconds: {job: 0.6, keyframes * describe: 1},
     memory_mb: {job: 700, threads: 150}}
  compute_flow:
    {wildcard: set, sets: *all, split: shard, when: [not whole, stored], gpu: [flow], threads: [4, 16],
     seconds: {job: 0.5, pairs * flow: 1},
     memory_mb: {job: 700, threads: 100}}
  make_controls:
    {wildcard: corpus, sets: [controls], split: shard,
     seconds: {job: 0.6, clips: 0.17, corpus_clips: 5.0e-5},
     memory_mb: {job: 1000, corpus_clips: 1.0e-4}}
  fit_background:
    {wildcard: corpus,
     seconds: {job: 0.3, corpus_pairs: 1.0e-6},
     memory_mb: {job: 1000, shard_pairs: 0.0012}}

  # Regions.
  choose_negatives: {wildcard: corpus, when: [regions], seconds: &table_s {job: 0.3, corpus_clips: 3.0e-5},
                     memory_mb: &table_mb {job: 700, corpus_clips: 2.0e-4}}
  describe_regions:
    {wildcard: set, sets: *all, split: shard, when: [regions], gpu: [descriptors], threads: [4, 16], min_minutes: 240,
     seconds: {job: 0.6, queries * describe: 50}}
  search_regions:
    {wildcard: set, sets: *all, split: part, when: [regions], gpu: [search], threads: [4, 16], min_mb: 3000, min_minutes: 120,
     seconds: {job: 0.5, queries * corpus_keyframes * compare_content: 50},
     memory_mb: &content_mb {job: 1000, threads * shard_keyframes: 0.001, corpus_clips: 1.5e-4, content_index_mb: 1}}
  sharpen_regions:
    {wildcard: set, sets: *all, split: part, when: [regions], gpu: [descriptors], threads: [4, 16], min_mb: 3000,
     seconds: {job: 1.0, queries: 1.4}}

  # Indexes.
  train_index:
    {wildcard: corpus, by_kind: true, gpu: [index_training], threads: [4, 16], min_mb: 4000,
     seconds: {job: 0.5, training_vectors * index_lists * compare_content: 25, vectors * load_content: 1},
     memory_mb: {job: 700, training_vectors: 0.0045}}
  fill_index:
    {wildcard: corpus, by_kind: true, split: part, gpu: [index], min_mb: 3000,
     seconds: {job: 0.3, vectors * share * index_lists * compare_content: 1, vectors * share: 2.0e-5},
     memory_mb: {job: 1000, index_mb * share: 2}}
  merge_index:
    {wildcard: corpus, by_kind: true, min_mb: 4000,
     seconds: {job: 0.3, index_mb: 0.02},
     memory_mb: {job: 1000, index_mb: 1}}
  certify_index: &certify
    {wildcard: corpus, by_kind: true, when: [indexed], gpu: [index], threads: [4, 16], min_mb: 4000,
     seconds: {job: 0.5, certified_queries * vectors * compare_content: 16},
     memory_mb: {job: 1500, index_mb: 1}}

  # Searches of content. The rate of a scan is the number of vectors that a query needs at worst.
  # In a large corpus every query has a match that is close enough for the costly tests of pixels.
  search_content:
    {wildcard: set, sets: &searched [corpus, generated, mitigated], split: part, when: [not whole], gpu: [search],
     threads: [4, 16], min_mb: 3000,
     seconds: {job: 0.5, query_keyframes * corpus_keyframes * compare_content: 1, corpus_keyframes * load_content: 1},
     memory_mb: *content_mb}
  search_videos:
    {wildcard: set, sets: &samples [generated, mitigated], split: part, when: [whole], gpu: [descriptors, search],
     threads: [4, 8], min_mb: 3000,
     seconds: {job: 0.3, queries: 0.17, queries * refined_frames * refine: 1,
               query_keyframes * corpus_keyframes * compare_content: 1, corpus_keyframes * load_content: 1},
     memory_mb: *content_mb}
  find_sources:
    {wildcard: corpus, threads: [1, 12], min_mb: 3000,
     seconds: {job: 0.3, corpus_clips: 1.0e-4, negatives * corpus_keyframes * compare_content: 19,
               queries * whole: 0.3, corpus_keyframes * load_content: 2},
     memory_mb: &scan_mb {job: 1000, threads * shard_keyframes: 0.0016, corpus_clips: 1.5e-4}}
  choose_excerpts: {wildcard: corpus, when: [whole], seconds: *table_s, memory_mb: *table_mb}
  search_negatives:
    {wildcard: corpus, split: part, when: [whole], gpu: [baseline], threads: [4, 6], min_mb: 3000,
     seconds: {job: 0.3, queries: 0.31, queries * large: 1.6, queries * refined_frames * refine: 1,
               queries * corpus_keyframes * compare_content: 55, corpus_keyframes * load_content: 5},
     memory_mb: *scan_mb}
  verify_matches:
    {wildcard: set, sets: *samples, split: part, threads: [1, 8], min_mb: 3000,
     seconds: {job: 0.3, queries: 0.19, queries * large: 0.7,
               queries * corpus_keyframes * compare_content: 70, corpus_keyframes * load_content: 3},
     memory_mb: *scan_mb}

  # Pairs. Each sample has two.
  choose_pairs:
    {wildcard: set, sets: *samples, when: [paired], gpu: [pairs], threads: [1, 8], min_mb: 3000,
     seconds: {job: 0.5, corpus_clips: 3.0e-5, corpus_keyframes * load_content: 1, queries * whole: 0.34,
               queries * whole * refined_frames * refine: 2, pairs * only_pairs * refine: 1,
               paired_frames * only_pairs: 0.01, paired_frames * only_pairs * refine: 1},
     memory_mb: *scan_mb}
  list_paired_videos: {wildcard: corpus, when: [only_pairs], seconds: *table_s, memory_mb: *table_mb}

  # Searches of motion.
  gather_motion:
    {wildcard: set, sets: *all, when: [large, not only_pairs],
     seconds: {job: 0.5, pairs: 3.0e-7, corpus_clips: 3.0e-5},
     memory_mb: &motion_mb {job: 1000, shard_pairs: 0.0012, query_pairs: 0.004, corpus_clips: 1.5e-4}}
  scan_motion:
    {wildcard: set, sets: *all, split: slice, when: [large, not only_pairs],
     seconds: {job: 1.0, query_pairs * corpus_pairs * motion_variants * compare_motion: 1,
               corpus_pairs * share * load_motion: 1, corpus_pairs * share * per_frame: 1.0e-5},
     memory_mb: {job: 1500, shard_pairs: 0.0012, all_query_pairs: 0.006}}
  merge_motion:
    {wildcard: set, sets: *all, when: [large, not only_pairs],
     seconds: {job: 0.3, slices: 0.5},
     memory_mb: {job: 1000, queries: 0.15}}
  search_motion:
    {wildcard: set, sets: *searched, split: part, gpu: [index], threads: [4, 8], min_mb: 4000,
     seconds: {job: 0.5, scored_queries: 0.23, corpus_pairs * large: 9.0e-7, corpus_pairs * not large * load_motion: 1,
               scored_pairs * corpus_pairs * motion_variants * scans_motion * compare_motion: 1},
     memory_mb: {<<: *motion_mb, motion_index_mb: 1}}
  search_real_motion:
    {wildcard: corpus, split: part, when: [whole], min_mb: 4000,
     seconds: {job: 0.3, video_share * queries: 0.29, corpus_pairs * large: 9.0e-7, corpus_pairs * not large * load_motion: 1,
               query_pairs * corpus_pairs * motion_variants * scans_motion * compare_motion: 1},
     memory_mb: *motion_mb}

  # Calibration.
  search_controls:
    {wildcard: corpus, sets: [controls], split: part, when: [large], threads: [4, 8], min_mb: 3000,
     seconds: {job: 1.0, queries: 0.57, queries * refined_frames * refine: 1, corpus_pairs: 9.0e-7,
               query_keyframes * corpus_keyframes * compare_content: 1, corpus_keyframes * load_content: 1},
     memory_mb: {job: 1000, threads * shard_keyframes: 0.001, shard_pairs: 0.0012}}
  calibrate_videos:
    {wildcard: corpus, sets: [controls], when: [whole], gpu: [baseline], threads: [4, 8], min_mb: 4000,
     seconds: {job: 1.7, corpus_clips: 5.0e-5, queries * not large: 0.57, queries * refined_frames * not large * refine: 1,
               query_keyframes * corpus_keyframes * not large * compare_content: 1,
               query_pairs * corpus_pairs * motion_variants * scans_motion * compare_motion: 1, corpus_pairs * large: 9.0e-7},
     memory_mb: *motion_mb}
  calibrate:
    {wildcard: corpus, when: [not whole], threads: [2, 16], min_mb: 4000,
     seconds: {job: 5.0, query_keyframes * corpus_keyframes * compare_content: 2,
               query_pairs * corpus_pairs * motion_variants * compare_motion: 2},
     memory_mb: *scan_mb}
  validate_metrics:
    {wildcard: corpus, threads: [2, 2], min_mb: 3000, seconds: {job: 0.9, corpus_clips: 3.0e-5, controls: 0.03},
     memory_mb: *table_mb}
  write_thresholds: {}

  # Curation and prompts.
  collect_captions:
    {wildcard: corpus, when: [blocks], seconds: {job: 1.5, clips: 6.0e-5}, memory_mb: *table_mb}
  compare_captions:
    {wildcard: corpus, split: tile, when: [blocks], seconds: {job: 1.5, clips * corpus_clips: 6.5e-9}, memory_mb: {job: 2500}}
  sample_clips: {wildcard: corpus, when: [blocks], seconds: *table_s, memory_mb: {job: 1000}}
  pool_clips:
    {wildcard: corpus, split: block, when: [blocks], seconds: {job: 0.5, pooled * share: 3.2e-4}, memory_mb: {job: 2500}}
  link_clips:
    {wildcard: corpus, split: tile, when: [blocks],
     seconds: {job: 0.5, pooled * pooled * share * compare_content: 0.7, pooled * proposals * share: 2.5e-5},
     memory_mb: {job: 4000}}
  cluster_corpus:
    {wildcard: corpus, threads: [2, 16], min_mb: 4000,
     seconds: {job: 0.9, clips: 5.0e-5, clips * clips * not blocks: 6.5e-9, keyframes * keyframes * not blocks * compare_content: 1},
     memory_mb: {job: 1000, clips: 2.0e-4, index_mb * not blocks: 1}}
  curate_prompts: {wildcard: corpus, seconds: {job: 0.3, clips: 1.5e-5}, memory_mb: {job: 700, clips: 2.7e-4}}
  list_prompts: &prompts
    {wildcard: model, sets: [generated], when: [not from_files], seconds: *table_s, memory_mb: {job: 1000, corpus_clips: 2.2e-4}}
  list_negatives: {<<: *prompts, when: [guided]}

  # Rules that load a diffusion model. Its weights come on top. `vidmem estimate` counts their network evaluations exactly.
  generate_clips:
    {wildcard: model, sets: [generated], split: shard, when: [not from_files], gpu: [model], threads: [4, 4], min_mb: 4000,
     min_minutes: 240, seconds: {evaluations * denoise: 1}}
  mitigate_clips:
    {wildcard: mitigation, sets: [mitigated], split: shard, gpu: [model], threads: [4, 4], min_mb: 4000,
     min_minutes: 240, seconds: {evaluations * denoise: 1.5}}
  probe_guidance:
    {wildcard: model, sets: [generated], split: shard, when: [guided], gpu: [model], threads: [4, 4], min_mb: 4000,
     min_minutes: 120, seconds: {clips * denoise: 8}}
  invert_images: {wildcard: inversion, split: shard, gpu: [model], threads: [4, 4], min_mb: 6000, min_minutes: 1440}
  probe_model: {wildcard: inversion, gpu: [model], min_mb: 4000, min_minutes: 1440}
  trial: {when: [on_request], gpu: [model], threads: [4, 4], min_mb: 4000}
  hidden: {when: [on_request], gpu: [model], threads: [4, 4], min_mb: 4000, min_minutes: 240}
  collection: {when: [on_request], gpu: [model], threads: [4, 4], min_mb: 6000, min_minutes: 240}
  train_model: {when: [on_request], gpu: [training], threads: [2, 2], min_mb: 6000, min_minutes: 1440}
  train_autoencoder: {when: [on_request], threads: [2, 2], min_mb: 4000}

  # Duplicates.
  certify_duplicates: {<<: *certify, wildcard: "", by_kind: false, when: [duplicates, indexed]}
  search_duplicates:
    {split: part, when: [duplicates], gpu: [index], min_mb: 3000, min_minutes: 240,
     seconds: {job: 0.3, clips: 0.4, keyframes * corpus_keyframes * not indexed * compare_content: 1},
     memory_mb: {job: 1000, corpus_clips: 0.0016, content_index_mb: 1}}
  write_duplicates: {when: [duplicates], min_mb: 3000, seconds: {job: 0.3, clips: 0.001}, memory_mb: {job: 700, clips: 0.003}}

  # Scores, findings, tables and pages.
  score_clips: {wildcard: set, sets: *searched, seconds: *table_s, memory_mb: *table_mb}
  fit_detectors: {wildcard: model, sets: [generated], when: [guided]}
  judge_detectors: {min_mb: 3000, seconds: {job: 0.3, samples: 0.01}}
  decide: &scanning {threads: [1, 8], scans: true, min_mb: 3000, seconds: *table_s, memory_mb: *scan_mb}
  show_corpus:
    {min_mb: 3000, seconds: {<<: *table_s, corpus_pairs: 4.0e-7, corpus_pairs * per_frame: 2.5e-6},
     memory_mb: {<<: *table_mb, shard_pairs: 4.0e-4}}
  show_prompts: {min_mb: 3000}
  show_labels: &exhibit {min_mb: 3000, seconds: *table_s, memory_mb: *table_mb}
  show_validation: {<<: *exhibit, seconds: {<<: *table_s, job: 1.7, controls: 0.05}}
  show_calibration: {<<: *exhibit, seconds: {<<: *table_s, job: 3.4}}
  show_memorization:
    {<<: *scanning, memory_mb: {<<: *scan_mb, shard_pairs: 4.0e-4},
     seconds: {job: 3.4, corpus_clips: 1.5e-4, corpus_pairs: 4.0e-7, corpus_keyframes * large * compare_content: 1800}}
  show_matches: {<<: *exhibit, seconds: {<<: *table_s, job: 5.7}}
  show_paper: {<<: *exhibit, seconds: {<<: *table_s, job: 8.0, samples: 0.01}}
  show_detection: {min_mb: 3000, seconds: {job: 0.6, samples: 0.01}}
  show_regions: {<<: *exhibit, when: [regions]}
  show_mitigation: {min_mb: 3000}
  show_inversion: {min_mb: 3000, seconds: {job: 2.0}}
  show_literature:
    {when: [on_request], gpu: [pairs], threads: [4, 16], scans: true, min_mb: 3000,
     seconds: {job: 3.0, samples: 0.5, samples * corpus_keyframes * compare_content: 4, whole * corpus_keyframes * refine: 2},
     memory_mb: *scan_mb}
  save_clips: {wildcard: model, sets: [generated], seconds: *table_s, memory_mb: *table_mb}
  find:  # of a video of ten seconds
    {when: [on_request], threads: [4, 8], scans: true,
     seconds: {job: 3.0, corpus_pairs * load_motion: 1, corpus_pairs * compare_motion: 160, corpus_keyframes * load_content: 2},
     memory_mb: {job: 1000, threads * shard_pairs: 4.0e-4, corpus_clips: 1.5e-4}}
  explain_figure: {when: [on_request]}
  write_content: {<<: *scanning, when: [whole], seconds: {job: 1.7, corpus_clips: 7.0e-5}}
  write_verdict: {seconds: {job: 1.7, corpus_clips: 7.0e-5, corpus_pairs: 7.0e-8}, memory_mb: *table_mb}
  write_report: {threads: [2, 2], seconds: {job: 9.1, corpus_clips: 4.5e-5}, memory_mb: *table_mb}
