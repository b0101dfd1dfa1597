"""The settings by which a pipeline is loaded and called.

Special cases:
    * A change of `components`, `dtypes`, `quantization`, `first_frame`, `given_frames`, `drop_frames`, `arguments`, `vae` or
      `compile` needs new samples. A change of `batch` or `offload` keeps the stored ones.
    * A sample's batch changes only its rounding: by at most one grey level of 255 in float32. In bfloat16, the tests allow a
      mean of 5 levels after two steps. Stochastic schedulers draw their noise from the sample's seed, too.
    * Latte and Stable Video Diffusion get one sample a call whatever `batch` is, because a batch would change their samples. So
      do pipelines that take no list of inputs, such as Cosmos 3 and most that start from an image or a video.
    * With `first_frame`, the model gets the target's frame at its own `size`, fitted as the source's key `fit` says. Stored
      frames serve only if they have that aspect ratio and at least that size. Otherwise the training files must be there while
      samples are generated and scored. `given_frames` are taken at the source's `fps`.
    * A job has one GPU, so `device_map: balanced` splits a model between that GPU and the CPU. The tests only check that
      `device_map` reaches diffusers.
    * If one sample runs out of memory, it is tried twice more, and is then `failed`. If that happens in the autoencoder, the
      job stops and suggests tiling.
    * The job also stops if a pipeline returns latents, values out of range, or a wrong size or length.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True)
class GenerationSpec:
    """How a pipeline is loaded and called: the keys of a 'diffusers' model in the configuration.

    Attributes:
        pipeline: class name: a class of diffusers, of our model families, or of the repository itself.
        path: folder, or hub repository that is already downloaded.
        revision: commit of a hub repository.
        variant: variant of the weight files, such as 'fp16'.
        dtype: number format of the weights, a dtype of torch.
        scheduler: scheduler class of diffusers; None for the saved scheduler.
        steps: denoising steps.
        guidance: scale of classifier-free guidance; 1 or less switches it off. For a pipeline whose scale grows over the
            frames, this is the scale of the last frame.
        frames: frames of a clip.
        fps: frame rate in Hz, given to pipelines that take one unless `arguments` state another; None gives no rate.
        size: (height, width), pixels.
        batch: clips generated at once.
        trust_remote_code: whether code of the repository may run.
        offload: 'none', or 'model' or 'sequential' to keep weights in CPU memory until they are used.
        vae: 'tiling' and 'slicing' -> whether the autoencoder decodes tile by tile and sample by sample.
        compile: whether the denoisers are compiled.
        components: components that lie in another folder or repository: name -> path and revision.
        first_frame: 'target' for pipelines that start from an image: they get the first frame of the target of the request.
        drop_frames: frames removed at the start of every clip.
        arguments: further arguments of the call of the pipeline.
        adapters: adapters that are merged into the networks: path, revision, weight_name and scale of each.
        words: words of textual inversions: path, revision, weight_name and word of each.
        weights: path and weight_name of a single file that replaces the weights of the networks it has.
        dtypes: component -> its number format, where it is not `dtype`.
        quantization: backend, components and arguments of diffusers' PipelineQuantizationConfig.
        device_map: how diffusers places the networks while it loads them; None to move them afterwards.
        given_frames: frames of the target that a pipeline gets as `video`, with first_frame; 0 to give one as `image`.
        function: function in the Python file `path` that returns the pipeline; None for a saved one.
    """

    pipeline: str
    path: str
    revision: str | None = None
    variant: str | None = None
    dtype: str = "float32"
    scheduler: str | None = None
    steps: int = 25
    guidance: float = 7.5
    negative_prompt: str | None = None
    frames: int = 16
    fps: float | None = None
    size: tuple[int, int] = (256, 256)
    batch: int = 4
    trust_remote_code: bool = False
    offload: str = "none"
    vae: dict[str, bool] = field(default_factory=dict)
    compile: bool = False
    components: dict[str, dict] = field(default_factory=dict)
    first_frame: str | None = None
    drop_frames: int = 0
    arguments: dict[str, float | str | bool] = field(default_factory=dict)
    adapters: Sequence[Mapping[str, Any]] = ()
    words: Sequence[Mapping[str, Any]] = ()
    weights: Mapping[str, Any] | None = None
    dtypes: Mapping[str, str] = field(default_factory=dict)
    quantization: Mapping[str, Any] | None = None
    device_map: str | None = None
    given_frames: int = 0
    function: str | None = None
