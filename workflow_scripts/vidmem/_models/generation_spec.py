"""The settings by which a pipeline is loaded and called."""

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
