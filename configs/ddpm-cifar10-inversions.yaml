# Does google/ddpm-cifar10-32 memorize duplicated CIFAR-10 images more strongly? See docs/results/ddpm-cifar10.
# ../data/cifar10-repeated/pictures.csv lists twelve training images; its column copies counts their near-duplicates in training.
run: ddpm-cifar10-inversions
preset: standard
coverage: windows

corpora:
  repeated:
    frames: 1
    size: [32, 32]
    sources:
      - {name: repeated, kind: list, path: ../data/cifar10-repeated/pictures.csv, captions: none}

models:  # required, but unused by the target inversion
  ddpm:
    kind: diffusers
    corpus: repeated
    pipeline: DDPMPipeline
    path: google/ddpm-cifar10-32
    revision: 267b167dc01f0e4e61923ea244e8b988f84deb80
    scheduler: DDIMScheduler
    unconditional: 12
    steps: 20
    frames: 1
    size: [32, 32]

inversions:
  repeated:
    corpus: repeated
    pipeline: DDPMPipeline
    path: google/ddpm-cifar10-32
    revision: 267b167dc01f0e4e61923ea244e8b988f84deb80
    preset: fast
    plan: {batch: 4, steps: 150}
    images_each: 0
    slots: 2
estimate: {clips: {repeated: 12}}
