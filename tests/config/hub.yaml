# A public model by name, and pictures of CIFAR-10 (Krizhevsky 2009): 40 that it was trained on, and 80 that it was not.
run: hub
content: {threshold: 0.5}
motion: {metric: wofs_k, threshold: 0.5}
controls: {clips: 40, twins: 40, camera: 45, scenes: 48}
shards: 1
corpora:
  cifar10:
    frames: 1
    size: [32, 32]
    sources: [{name: test, kind: parquet, path: cifar10-test.parquet, captions: none, split: heldout}]
models:
  ddpm:
    kind: diffusers
    label: DDPM, CIFAR-10
    corpus: cifar10
    pipeline: DDPMPipeline
    path: google/ddpm-cifar10-32
    revision: 267b167dc01f0e4e61923ea244e8b988f84deb80
    unconditional: 2
    steps: 2
    frames: 1
    size: [32, 32]
    batch: 20
