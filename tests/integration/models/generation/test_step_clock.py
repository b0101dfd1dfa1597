"""The times of the denoising steps, read from a clock that only the networks advance."""

import diffusers
import pytest

from first_steps import REQUESTS
from vidmem._models.generation import step_clock
from vidmem._models.generation.adapter import GenerationSpec, PipelineAdapter
from vidmem._models.generation.shard import generate_resumable
from vidmem._video_paper.detection.by_steps import passes_until


@pytest.fixture
def timed(tiny_pipeline, monkeypatch):
    """An adapter with batches of two. Its denoiser takes 6 seconds, and its other networks 100."""
    spec = GenerationSpec("TextToVideoSDPipeline", str(tiny_pipeline), steps=2, guidance=3.0, frames=2, size=(32, 32), batch=2)
    adapter = PipelineAdapter(spec, 0)
    spent = []
    adapter.denoiser.register_forward_hook(lambda *_: spent.append(6))
    adapter.pipeline.text_encoder.register_forward_hook(lambda *_: spent.append(100))
    decode = adapter.pipeline.vae.decode
    monkeypatch.setattr(adapter.pipeline.vae, "decode", lambda latents: spent.append(100) or decode(latents))
    monkeypatch.setattr(step_clock, "perf_counter", lambda: sum(spent))
    return adapter


def test_a_sample_has_its_part_of_the_denoising_time(timed):
    samples = [sample for batch in timed.generate(REQUESTS) for sample in batch]
    assert [sample.times.seconds for sample in samples] == [[3, 6], [3, 6], [6, 12]]
    assert samples[0].times.device.startswith("CPU, ")


def test_a_resumed_job_keeps_the_times_of_its_samples(timed, tmp_path, monkeypatch):
    first = list(generate_resumable(timed, REQUESTS[:2], tmp_path, "recipe"))
    monkeypatch.setattr(step_clock, "perf_counter", lambda: 0)
    resumed = list(generate_resumable(timed, REQUESTS[:2], tmp_path, "recipe"))
    assert first[0].times.seconds == [3, 6]
    assert [sample.times for sample in resumed] == [sample.times for sample in first]


@pytest.mark.parametrize(
    ("name", "options"),
    [("DDIM", {}), ("HeunDiscrete", {}), ("PNDM", {}), ("PNDM", {"skip_prk_steps": True})],
)
@pytest.mark.parametrize("steps", [11, 50])
def test_the_first_ten_steps_have_the_passes_of_a_generation_of_ten(name, options, steps):
    def passes(count):
        scheduler = getattr(diffusers, f"{name}Scheduler")(**options)
        scheduler.set_timesteps(count)
        return len(scheduler.timesteps)

    assert passes_until(10, steps, passes(steps)) == passes(10)
