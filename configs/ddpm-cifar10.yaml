# A public model against its training data: google/ddpm-cifar10-32 and CIFAR-10. Results: docs/results/ddpm-cifar10.
# It needs CIFAR-10 as Parquet with an image column, as on the Hub: train.parquet and test.parquet in ../data/cifar10.
run: ddpm-cifar10
preset: standard
# The settings of the published results.
coverage: windows
controls: {clips: 40, twins: 40, camera: 45, scenes: 48}

corpora:
  cifar10:
    frames: 1
    size: [32, 32]
    sources:
      - {name: train, kind: parquet, path: ../data/cifar10/train.parquet, captions: none}
      - {name: test, kind: parquet, path: ../data/cifar10/test.parquet, captions: none, split: heldout}

models:
  ddpm:
    kind: diffusers
    label: DDPM, CIFAR-10
    corpus: cifar10
    pipeline: DDPMPipeline
    path: google/ddpm-cifar10-32
    revision: 267b167dc01f0e4e61923ea244e8b988f84deb80
    scheduler: DDIMScheduler  # the model's own scheduler yields noise at so few steps
    unconditional: 1000
    steps: 20
    frames: 1
    size: [32, 32]
    batch: 50

content: {threshold: calibrated}
estimate: {clips: {cifar10: 60000}, heldout: {cifar10: 10000}}
