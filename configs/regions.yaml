# Memorization of regions, on videos of 256 pixels. Regions need frames of at least 160 pixels, which rules out the
# 32-pixel models of the built-in example.
# It is the benchmark of benchmarks/region_field.md, with fixed thresholds. For your own data, start from your-model.yaml.
#   python benchmarks/part_copies.py            # writes synthetic partial copies, and a list with the ground truth
#   vidmem configs/regions.yaml
run: regions
preset: standard
coverage: windows
content: {threshold: 0.5}
motion: {metric: wofs_k, threshold: 0.5}
shards: 2
corpora:
  sharp:
    frames: 8
    size: [256, 256]
    sources:
      - {name: gameplay, kind: gameplay, path: default/gameplay.csv, fps: 15, fit: stretch}
      - {name: film, kind: list, path: default/film.csv, fps: 12.5, fit: stretch}
      - {name: photographs, kind: list, path: default/photographs.csv, split: image}
models:
  collage: {kind: files, label: Collage, corpus: sharp, path: ../data/part-copies/generated.csv, fps: 12.5, fit: stretch}
# Tuned on the 87 real negatives, of which one scores higher. With 100 negatives, use threshold: calibrated.
regions: {use: queries, threshold: 0.6}
obtain: {../data/part-copies/generated.csv: python benchmarks/part_copies.py}
controls: {clips: 10, twins: 4, camera: 4, scenes: 4, parts: 20}
