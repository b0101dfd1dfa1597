# What the releases could be asked for: their rules, and the files of the smoke audit below results/smoke.
rules: >-
  all calibrate calibrate_videos certify_duplicates certify_index choose_excerpts choose_negatives choose_pairs cluster_corpus
  collect_captions collection compare_captions compute_flow content convert_model curate_prompts decide describe_frames
  describe_regions duplicates estimate explain_figure fetch fetch_corpus fetch_model fetch_weights figures fill_index find
  find_sources fit_background fit_detectors flow_videos gate gather_motion generate_clips hidden inversion invert_images
  judge_detectors link_clips list_negatives list_paired_videos list_prompts list_shards literature make_controls measure_flow
  merge_index merge_motion mitigate_clips paper part plot_calibration plot_detection plot_galleries plot_inversion
  plot_motion_panel plot_regions plot_scores pool_clips preflight probe_guidance probe_model read_corpus read_features
  read_generated read_samples read_training_frames read_videos run_checks sample_clips save_clips scan_motion score_clips
  search_content search_controls search_duplicates search_motion search_negatives search_real_motion search_regions
  search_videos sharpen_regions show_calibration show_corpus show_detection show_inversion show_labels show_literature
  show_matches show_memorization show_mitigation show_paper show_prompts show_regions show_validation split tables
  tabulate_calibration tabulate_corpus tabulate_detection tabulate_inversion tabulate_memorization tabulate_mitigation
  tabulate_omissions tabulate_prompts tabulate_regions tabulate_validation train_autoencoder train_index train_model
  train_reference trial validate_labels validate_metrics verify_matches write_content write_duplicates write_report
  write_thresholds write_verdict
files: >-
  background/tiny.parquet clips/tiny-text-1.mp4 clips/tiny-text-2.mp4 clips/tiny-text-3.mp4 clips/tiny-text-4.mp4
  clips/tiny-text.csv clips/tiny-unconditional-1.mp4 clips/tiny-unconditional-2.mp4 clips/tiny-unconditional-3.mp4
  clips/tiny-unconditional-4.mp4 clips/tiny-unconditional.csv data/controls-tiny/0.clips.parquet
  data/controls-tiny/0.descriptors.npy data/controls-tiny/0.descriptors.parquet data/controls-tiny/0.flows.npy
  data/controls-tiny/0.flows.parquet data/controls-tiny/0.frames.npy data/controls-tiny/0.pooled.npy
  data/controls-tiny/shards-content.json data/controls-tiny/shards-motion.json data/corpus-tiny/0.clips.parquet
  data/corpus-tiny/0.descriptors.npy data/corpus-tiny/0.descriptors.parquet data/corpus-tiny/0.flows.npy
  data/corpus-tiny/0.flows.parquet data/corpus-tiny/0.frames.npy data/corpus-tiny/0.pooled.npy
  data/corpus-tiny/shards-clips.json data/corpus-tiny/shards-content.json data/corpus-tiny/shards-frames.json
  data/corpus-tiny/shards-motion.json data/generated-tiny-text/0.clips.parquet data/generated-tiny-text/0.descriptors.npy
  data/generated-tiny-text/0.descriptors.parquet data/generated-tiny-text/0.flows.npy data/generated-tiny-text/0.flows.parquet
  data/generated-tiny-text/0.frames.npy data/generated-tiny-text/0.guidance.parquet data/generated-tiny-text/0.pooled.npy
  data/generated-tiny-text/0.probe.parquet data/generated-tiny-text/shards-content.json
  data/generated-tiny-text/shards-frames.json data/generated-tiny-text/shards-motion.json
  data/generated-tiny-unconditional/0.clips.parquet data/generated-tiny-unconditional/0.descriptors.npy
  data/generated-tiny-unconditional/0.descriptors.parquet data/generated-tiny-unconditional/0.flows.npy
  data/generated-tiny-unconditional/0.flows.parquet data/generated-tiny-unconditional/0.frames.npy
  data/generated-tiny-unconditional/0.guidance.parquet data/generated-tiny-unconditional/0.pooled.npy
  data/generated-tiny-unconditional/shards-content.json data/generated-tiny-unconditional/shards-frames.json
  data/generated-tiny-unconditional/shards-motion.json data/mitigated-less/0.adjusted.parquet
  data/mitigated-less/0.clips.parquet data/mitigated-less/0.descriptors.npy data/mitigated-less/0.descriptors.parquet
  data/mitigated-less/0.flows.npy data/mitigated-less/0.flows.parquet data/mitigated-less/0.frames.npy
  data/mitigated-less/0.guidance.parquet data/mitigated-less/0.pooled.npy data/mitigated-less/shards-content.json
  data/mitigated-less/shards-motion.json detection/tiny-text.json detection/tiny-text.one_step.parquet
  figures/fig10_calibration.png figures/fig11_score_normalisation.png figures/fig1_gallery_text.png
  figures/fig2_motion_panel.png figures/fig3_image_panel.png figures/fig4_gallery_unconditional.png
  figures/fig5_gallery_model.png figures/fig6_score_distributions.png figures/fig7_detection_roc.png
  figures/fig8_magnitude_steps.png figures/fig9_copies.png index/tiny/content.0.part index/tiny/content.faiss
  index/tiny/content.json index/tiny/content.lists index/tiny/content.trained index/tiny/motion.0.part index/tiny/motion.faiss
  index/tiny/motion.json index/tiny/motion.lists index/tiny/motion.trained matches/corpus-tiny/0.content.parquet
  matches/corpus-tiny/0.motion.parquet matches/generated-tiny-text/0.content.parquet
  matches/generated-tiny-text/0.motion.parquet matches/generated-tiny-unconditional/0.content.parquet
  matches/generated-tiny-unconditional/0.motion.parquet matches/mitigated-less/0.content.parquet
  matches/mitigated-less/0.motion.parquet models/tiny-text.json models/tiny-unconditional.json prompts/curated-tiny.md
  prompts/curated-tiny.parquet prompts/signals-tiny.parquet prompts/tiny-text.negatives.parquet prompts/tiny-text.parquet
  prompts/tiny-unconditional.parquet report.html scores/calibration-tiny.parquet scores/corpus-tiny.parquet
  scores/generated-tiny-text.parquet scores/generated-tiny-unconditional.parquet scores/mitigated-less.parquet
  scores/thresholds-tiny.json scores/validation-tiny.parquet statement.md tables/calibration.csv tables/clips.csv
  tables/copies.csv tables/corpus_motion.csv tables/corpus_status.csv tables/filter_ablation.csv
  tables/label_validation.csv tables/mitigation.csv tables/not_done.csv tables/prompts.csv
  tables/table1_metric_validation.csv tables/table2_memorization.csv tables/table3_content_detection.csv
  tables/table4_motion_detection.csv tables/training_to_fix.csv thresholds.json verdict.json
# Calls in their documentation, each combination of options once.
calls:
  - snakemake --cores all
  - snakemake --cores all tables
  - snakemake --cores all train_reference
  - snakemake --cores all train_reference --configfile configs/detection-study.yaml
  - snakemake --cores all inversion --configfile configs/invmm-factors.yaml
  - snakemake --cores all --force results/default/verdict.json
  - snakemake --cores all --forcerun read_corpus
  - snakemake --cores all --sdm conda
  - snakemake --cores all --nolock --rerun-triggers mtime
  - snakemake --cores all --resources gpu=8 --configfile configs/paper-video.yaml
  - snakemake --cores all --configfile configs/video-dit.yaml --replace-workflow-config
  - snakemake --cores all --configfile configs/regions.yaml
  - snakemake --cores all --config clip=my-clip.mp4 -- find
  - snakemake --cores all --configfile config.yaml --config against=ci/released.json -- gate
  - snakemake --cores 1 fetch
  - snakemake --cores 1 estimate --configfile configs/your-model.yaml
  - snakemake --cores 1 --configfile configs/paper-image.yaml -- preflight
  - snakemake --cores 1 --keep-going --configfile configs/paper-image.yaml -- fetch
  - snakemake --workflow-profile profiles/slurm --configfile configs/your-model.yaml
  - snakemake --report results/default/report.zip
  - snakemake --unlock --configfile configs/your-model.yaml
  - snakemake -n --forceall --quiet host
  - snakemake --cores all --config collection=clips -- collection
  - snakemake --cores all -- hidden
# Commands in the documentation of 17c07a6.
commands:
  - vidmem audit --training clips/ --generated samples/
  - vidmem audit --training clips/ --generated samples/ --held-out others/
  - vidmem audit --training clips/ --model my-model/ --adapter lora.safetensors
  - vidmem audit --training clips/ --model owner/name --adapter pytorch_lora_weights.safetensors
  - vidmem audit --training data/clips --model data/my-model
  - vidmem audit.yaml --force -- <file>
  - vidmem audit.yaml --resources gpu=1
  - vidmem audit.yaml --resources gpu=4
  - vidmem audit.yaml --unlock
  - vidmem audit.yaml --workflow-profile profiles/slurm
  - vidmem closed.yaml
  - vidmem collection mine/ configs/ddpm-cifar10.yaml
  - vidmem collection my-clips/ audit.yaml
  - vidmem compare samples/copy.mp4 clips/film.mp4
  - vidmem configs/NAME.yaml --resources gpu=8
  - vidmem configs/NAME.yaml --workflow-profile profiles/slurm
  - vidmem configs/ddpm-cifar10-inversions.yaml -- inversion
  - vidmem configs/ddpm-cifar10.yaml
  - vidmem configs/detection-study.yaml --    results/detection-study/scores/generated-second.parquet results/detection-study/scores/generated-second-unplanted.parquet
  - vidmem configs/detection-study.yaml -- train_reference
  - vidmem configs/invmm-factors.yaml -- inversion
  - vidmem configs/motion-study.yaml
  - vidmem configs/regions.yaml
  - vidmem estimate
  - vidmem estimate audit.yaml
  - vidmem estimate configs/NAME.yaml
  - vidmem estimate images.yaml
  - vidmem fetch audit.yaml
  - vidmem fetch configs/NAME.yaml --keep-going
  - vidmem find my-clip.mp4 audit.yaml
  - vidmem gate ci/released.json ci/audit.yaml
  - vidmem hidden audit.yaml
  - vidmem images.yaml --resources gpu=1
  - vidmem init
  - vidmem preflight audit.yaml
  - vidmem preflight configs/NAME.yaml
  - vidmem trial audit.yaml
  # Further commands and options in the documentation of 22ea0ed.
  - vidmem audit --training clips/ --generated samples/ --labels decisions.csv
  - vidmem audit --training clips/ --generated samples/ --labels none --json --verbose
  - vidmem ci/audit.yaml --fail-on-copies
  - vidmem content --training clips/ --generated samples/ --labels decisions.csv
  - vidmem duplicates clips/
  - vidmem duplicates clips/ --against test/
  - vidmem duplicates clips/ --against test/ --fail-on-leaks --labels duplicate-decisions.csv --json
  - vidmem figures audit.yaml
  - vidmem gate ci/released.json ci/audit.yaml --labels decisions.csv
  - vidmem split clips/ --held-out 0.1 --out data/
  - vidmem split clips/ --out data/ --against test/ --scenes --copy --seed 1
  - vidmem tables audit.yaml
  # Further commands and options in the documentation of 4ce4cb46.
  - "vidmem audit --training clips --generated samples --config 'content={metric: mean}' 'motion={metric: speed}'"
  - vidmem audit --training clips/ --generated output/sample/
  - vidmem audit --training clips/ --generated output/sample/ --follow
  - vidmem audit --training clips/ --generated output/sample/ --follow --fail-on-copies
  - vidmem audit --training clips/ --generated samples/ --first-frames first/
  - vidmem audit --training clips/ --generated samples/ --labels '~/Downloads/decisions-20261229-143005.csv'
  - vidmem audit --training clips/ --generated samples/ --weights sscd_disc_mixup.torchscript.pt
  - vidmem audit --training images/ --generated samples/ --sample-names '{run}_{step}_{prompt}'
  - vidmem audit --training run/images --generated run/output/sample
  - vidmem audit --training run/images --generated step-100/ --generated step-200/
  - vidmem audit.yaml --force -- '<file>'
  - vidmem compare samples/cropped.mp4 clips/bigbuckbunny.mp4
  - vidmem configs/published-samples.yaml
  - "vidmem configs/published-samples.yaml --config run=published-samples-full shards=16 'corpora={ucf101: {sources: [{name: ucf101, kind: ucf101, path: data/ucf101/UCF-101}]}}'"
  - vidmem invert clips/ --model my-wan/ --adapter lora.safetensors --held-out unseen/
  - vidmem invert clips/ --model my-wan/ --adapter lora.safetensors --held-out unseen/ --size 256x448 --frames 33
  - vidmem invert clips/ --model my-wan/ --estimate
  - vidmem audit --training clips/ --generated samples/ --sources scenes --fail-on-memorized
  - vidmem cache clear
  # Further commands and options in the documentation of 7ca08d91.
  - vidmem audit --training clips/ --generated samples/ --json --fail-on-copies
  - vidmem audit --training clips/ --generated samples/ --no-first-pass
  - vidmem audit --training subject/fancy_boot --generated eval/fancy_boot --sample-names '{prompt}_{step}_00' --labels decisions.csv
  - vidmem configs/ddpm-cifar10-lossless.yaml
  - vidmem invert clips/ --model my-model/ --offload sequential
  - vidmem literature --training train/ --generated samples/ --held-out test/
  - "vidmem literature --training train/ --generated samples/ --config 'corpora={training: {size: [64, 64]}}'"
  - vidmem literature audit.yaml
  - vidmem literature configs/ddpm-cifar10-lossless.yaml --config run=exact first_pass=False coverage=windows
  # Further commands and options in the documentation of fb8af33a.
  - vidmem configs/paper-image.yaml -- inversion
  - vidmem configs/paper-video-part.yaml --resources gpu=1
  - vidmem duplicates mnist.npz --name mnist
  - vidmem fetch configs/paper-video.yaml --keep-going
  - vidmem init config/config.yaml
  - vidmem literature --training cifar-10-batches-py --generated samples.npz
  - vidmem literature --training train.npy --generated samples.npy --training-levels mean=0.1307,std=0.3081 --generated-levels -1,1
  - vidmem part configs/paper-video-part.yaml
  - vidmem preflight configs/paper-video.yaml --workflow-profile profiles/slurm
  - vidmem tables config.yaml
  # Further commands and options in the documentation of 6e8024d6.
  - vidmem audit --training clips/ --generated samples/ --dry-run
  - "vidmem audit --training clips/ --generated samples/ --config 'controls={clips: 20, twins: 20, camera: 45}' -- paper"
  - vidmem audit --training clips/ --generated samples/ --json --fail-on-memorized --fail-on-inconclusive
  - vidmem audit --training train.npy --generated samples.npy --axes THWC
  - vidmem audit --training train.npy --generated samples.npy --held-out test.npy --training-axes THWC --generated-axes THWC --held-out-axes THWC
  - vidmem config.yaml -- paper
  - vidmem configs/paper-image.yaml --resources gpu=1 -- inversion
  - vidmem configs/paper-video-captions.yaml --resources gpu=1
  - vidmem configs/paper-video.yaml --workflow-profile profiles/slurm -- paper
  - vidmem fetch configs/paper-video-captions.yaml
  - vidmem gate old.json new.json
  - vidmem part configs/paper-video-captions.yaml
  - vidmem preflight configs/paper-image.yaml
  - vidmem preflight configs/paper-video-captions.yaml
