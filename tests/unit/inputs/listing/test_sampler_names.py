"""The numbers in the output of samplers are no training steps, and their arrays are no weights."""

import pytest

from vidmem._inputs.listing.trainers.checkpoint_files import find_weights
from vidmem._inputs.listing.trainers.possible_steps import possible_steps
from vidmem._inputs.listing.trainers.sample_names import read_sample_names

DIT = "DiT-XL-2-{:07d}-size-256-vae-ema-cfg-{}-seed-{}"
STEPS = (1000, 2000, 3000)


def edm(first=0, folders=3, size=1000, name="{:06d}/{:06d}.png"):
    starts = range(first, first + folders * size, size)
    return [name.format(start, start + seed) for start in starts for seed in (0, 1, 2)]


def arrays(name, numbers, length=3):
    return [f"{name.format(number)}#{item}" for number in numbers for item in range(length)]


def folders(name, numbers, files=("0.png", "1.png")):
    return [f"{name.format(number)}/{file}" for number in numbers for file in files]


def checkpoints(files):
    return sorted({(name.run, name.step) for name in read_sample_names(files).values()})


OF_ONE_MODEL = {
    "EDM": edm(),
    "EDM, two folders": edm(folders=2),
    "EDM, from seed 1000": edm(1000),
    "EDM, from seed 50000": edm(50_000),
    "EDM, with a preview": [*edm(), "001000/grid.png"],
    "EDM, two models": folders("{}", ("vp", "ve"), edm()),
    "hundreds of seeds": edm(size=100, name="samples/{}/seed{}_class7.png"),
    "ranges of seeds": folders("samples_{}", ("0-999", "1000-1999", "2000-2499")),
    "ranges in arrays": arrays("samples_{}.npz", ("0_500", "500_1000", "1000_1500")),
    "StyleGAN's seeds": [f"seed{seed:04d}.png" for seed in range(9)],
    "StyleGAN's folders": [f"{folder:05d}/img{folder * 1000 + one:08d}.png" for folder in range(3) for one in range(3)],
    "classes": folders("samples/class_{}", (0, 100, 200)),
    "labels": folders("samples/label_{}", (0, 100, 200)),
    "ranks": folders("rank{}", range(4)),
    "GPUs": folders("gpu_{}", range(4)),
    "evaluations of the network": arrays("samples_nfe_{}.npz", (50, 100, 150)),
    "guided-diffusion": arrays("samples_{}x64x64x3.npz", (10_000, 20_000, 30_000)),
    "DiT's guidance": folders(DIT.format(400_000, "{}", 0), (1.0, 1.5, 4.0)),
}


@pytest.mark.parametrize("case", OF_ONE_MODEL)
def test_the_output_of_a_sampler_has_no_steps_and_raises_no_question(case):
    assert checkpoints(OF_ONE_MODEL[case]) == []
    assert possible_steps(OF_ONE_MODEL[case]) is None


@pytest.mark.parametrize(
    "files",
    [
        arrays("samples_{}.npz", range(4)),
        arrays("samples_{}.npz", (0, 50, 100), length=50),
        [file for length in (50, 100, 150) for file in arrays("samples_{}.pt", [length], length)],
        folders(DIT.format(400_000, 1.5, "{}"), (0, 100, 200)),
        folders("{}", range(10)),
    ],
    ids=["rounds", "offsets", "lengths", "seeds", "classes"],
)
def test_counters_are_no_steps(files):
    assert checkpoints(files) == []


OF_CHECKPOINTS = {
    "folders": folders("{:06d}", STEPS, ("000000.png", "000001.png")),
    "the same large seeds": folders("{:06d}", STEPS, ("001001.png", "002001.png")),
    "the step again": [f"{step:06d}/{step:06d}_{one}.png" for step in STEPS for one in range(2)],
    "seeds in bare folders": folders("{:06d}", STEPS, edm()),
    "more seeds than steps": folders("{:06d}", STEPS, edm(folders=9)),
    "seeds in named folders": folders("checkpoint-{}", STEPS, edm()),
    "seeds in snapshots": folders("network-snapshot-{:06d}", STEPS, edm(50_000)),
    "score_sde": folders("ckpt_{}", STEPS, arrays("samples_{}.npz", range(3))),
    "DiT": [f"{DIT.format(step, 1.5, 0)}/000000.png" for step in STEPS],
    "NumPy": arrays("samples_{}.npz", STEPS),
    "tensors": arrays("samples_{}.pt", STEPS),
    "safetensors": arrays("step_{}.safetensors", STEPS),
    "single tensors": [f"sample_{step}.pt" for step in STEPS],
}


@pytest.mark.parametrize("case", OF_CHECKPOINTS)
def test_checkpoints_stay_checkpoints(case):
    runs, steps = zip(*checkpoints(OF_CHECKPOINTS[case]))
    assert steps == STEPS
    assert len(set(runs)) == 1


def test_two_late_checkpoints_of_dit_are_recognized():
    files = [f"{DIT.format(step, 1.5, 0)}/000000.png" for step in (400_000, 2_350_000)]
    assert checkpoints(files) == [("DiT-XL-2", 400_000), ("DiT-XL-2", 2_350_000)]


@pytest.mark.parametrize(
    ("samples", "beside", "weights"),
    [
        ("step_{}.pt", None, None),
        ("samples_{}.safetensors", "model_{}.pt", "model_{}.pt"),
        ("samples_{}.npy", "samples_{}.pt", None),
        ("step_{}.npy", "step_{}.pt", "step_{}.pt"),
        ("ckpt_{}/samples_0.npz", "checkpoints/checkpoint_{}.pth", "checkpoints/checkpoint_{}.pth"),
        ("ckpt_{}/samples_0.npz", None, None),
        ("ckpt_{}/x.pkl", None, None),
        ("ckpt_{}/x.pkl", "ckpt_{}/model.pt", "ckpt_{}"),
    ],
)
def test_a_file_of_samples_is_not_named_as_weights(tmp_path, samples, beside, weights):
    for path in (tmp_path / name.format(step) for name in (samples, beside) if name for step in STEPS):
        path.parent.mkdir(exist_ok=True)
        path.touch()
    found = find_weights(tmp_path, read_sample_names(arrays(samples, STEPS)))
    assert sorted(found.paths.values()) == [tmp_path / weights.format(step) for step in STEPS if weights]
