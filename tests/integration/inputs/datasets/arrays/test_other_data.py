"""Only what is known to hold no images is ignored, and a name alone does not make it known."""

import pickle

import numpy as np
import pandas as pd
import pytest

from array_files import Tensor, idx_bytes, npy_bytes, npz_bytes, safetensors_bytes, torch_bytes, zip_bytes
from trainer_folders import fill, footage, grid, listed, view
from vidmem._inputs.datasets.items.item import UNREAD, UNREAD_ARRAYS
from vidmem._inputs.datasets.items.roles import NO_FOOTAGE


def batch(count=16, side=32):
    """Images from -1 to 1, [N, 3, H, W]."""
    return np.float32([view(number, side, side) for number in range(count)]).transpose(0, 3, 1, 2) / 127.5 - 1


def latents(*shape):
    """Smooth planes, as an autoencoder makes them."""
    return 4 * batch(int(np.prod(shape)))[:, 0].reshape(*shape, 32, 32)


def healthy_files():
    rng = np.random.default_rng(0)

    def noise(*shape):
        return np.float32(rng.normal(size=shape) / 4)

    weights = {"patch.weight": batch(), "pos_embed": np.sin(np.outer(range(64), np.linspace(0, 1, 384)))[None]}
    labels = np.uint8(rng.integers(10, size=5000))
    return {
        "a_0256x0256_sd.npz": npz_bytes({"latents_32x32": latents(4), "alpha_mask": batch(1)[0, 0] / 2 + 0.5}),
        "a_te_outputs.npz": npz_bytes({"t5_out": noise(512, 1024), "txt_ids": np.zeros((512, 3)), "l_pooled": noise(768)}),
        "a_0256x0256_wan.safetensors": safetensors_bytes({"latents_1x32x32_bfloat16": latents(16, 1)}),
        "a_0256x0256_i2v.safetensors": safetensors_bytes({"latents_image_1x32x32_bfloat16": latents(20, 1)}),
        "lokr.safetensors": safetensors_bytes({"lora_unet_a.lokr_w1": noise(16, 16), "a.oft_blocks": noise(10, 32, 32)}),
        "ema.pt": torch_bytes([noise(64, 64, 3, 3), noise(64, 64), noise(64, 3, 16, 16)]),
        "null.pt": torch_bytes(np.zeros((1, 77, 768), np.float32)),
        "00000/img-mean-std-00000000.npy": npy_bytes(latents(8)),
        f"100/default/d/{'0f' * 16}": rng.bytes(9000),
        "a.pt": torch_bytes(latents(1, 4)),
        "a.npy": npy_bytes(view(0, 256, 256)),
        "_latent_cache/a_Ab9.safetensors": safetensors_bytes({"latent": latents(16, 3)}),
        "cache/vae/0f3a.pt": torch_bytes(latents(4)),
        "cache/image/0.pt": torch_bytes({"latent_image": latents(4), "latent_mask": np.float32(batch(1)[:, 0] > 0)}),
        "cache/vae/image_01.pt": torch_bytes(latents(16)),
        "video_latents/video_1.pt": torch_bytes(latents(16, 5)),
        "imagenet256_features/0.npy": npy_bytes(latents(1, 4)),
        "text/0f3a.pt": torch_bytes((noise(1, 77, 768), noise(1, 1024), np.ones((1, 77), np.int64))),
        "0400000.pt": torch_bytes({"ema": weights, "opt": {"state": {0: {"exp_avg": batch()}}}, "x_T": noise(4, 3, 32, 32)}),
        "cat.safetensors": safetensors_bytes({"lora_up.weight": noise(320, 16), "hada_w1_a": noise(320, 16)}),
        "being-written.safetensors": safetensors_bytes(weights)[:-99],
        "random_states_0.pkl": torch_bytes({"torch_manual_seed": np.uint8(rng.integers(256, size=5056))}),
        "cifar10-32x32.npz": npz_bytes({"mu": noise(256), "sigma": np.cov(noise(256, 50))}),
        "clip.npy": npy_bytes(noise(40, 768) + noise(768)),
        "y.npz": npz_bytes({"a": labels, "b": np.sort(labels), "c": np.eye(100, dtype=np.uint8)[labels], "d": labels[:784]}),
        "labels-idx1-ubyte": idx_bytes(labels),
        "masks.npy": npy_bytes(np.uint8(batch()[:, 0] > 0)),
        "flow.npy": npy_bytes(batch()[:, :2]),
        "history.pkl": pickle.dumps({"loss": np.linspace(1, 0, 4096)}),
        "tokenizer/spiece.model": rng.bytes(9000),
        "checkpoint-500/__0_0.distcp": rng.bytes(9000),
        "checkpoints/0050000.pt": rng.bytes(9000),
        "zero/proj.weight/exp_avg.pt": torch_bytes({"param": noise(64, 64)}),
        "qwen_image_lora.safetensors": safetensors_bytes(weights)[:-99],
        "hunyuan_video_lora.safetensors": bytes(9000),
        "betas.npy": npy_bytes(np.linspace(1e-4, 0.02, 1024)[None]),
        "vae/0.pt": torch_bytes(latents(1) * np.float32([1, -1, 2, -2])[:, None, None]),
        "vae/1.pt": torch_bytes(latents(1, 16, 5)),
        "vae/2.pt": torch_bytes(latents(1, 4)),
        "results/weights/sscd_int8": rng.bytes(9000),
        "Makefile": "all:\n\ttrain\n" * 200,
    }


@pytest.mark.parametrize("of_samples", [False, True])
def test_what_trainers_store_beside_images_is_ignored(tmp_path, of_samples):
    found = listed(fill(tmp_path, healthy_files() | {"a.png": view(0, 256, 256)}), of_samples=of_samples)
    assert {name: item.problem for name, item in found.items() if not item.problem.startswith(NO_FOOTAGE)} == {"a.png": ""}


@pytest.mark.parametrize("channels", [1, 3])
@pytest.mark.parametrize("name", ["features", "denoised", "label_3", "sigma_0.5", "model", "ema", "latents", "x"])
def test_images_are_read_under_any_name(tmp_path, name, channels):
    images = batch()[:, :channels]
    fill(tmp_path, {f"one/{name}.pt": torch_bytes(images), "other/a.npz": npz_bytes({name: images})})
    assert [len(footage(tmp_path / folder, of_samples=True)) for folder in ("one", "other")] == [16, 16]


@pytest.mark.parametrize("of_samples", [False, True])
@pytest.mark.parametrize(
    "name",
    "samples_with_labels samples_label_3 samples_depth12 label_3/x latent-diffusion/x unet_attn/x features/x a_all".split(),
)
def test_grey_images_are_read_under_the_name_of_a_method_or_a_setting(tmp_path, name, of_samples):
    fill(tmp_path, {f"{name}.npy": npy_bytes(np.float32(batch()[:, 0] > 0)), "a.png": view(99, 256, 256)})
    assert len(footage(tmp_path, of_samples=of_samples)) == 17


def test_samples_are_no_weights(tmp_path):
    fill(tmp_path, {"out.pt": torch_bytes({"samples_high_weight": batch(), "images": Tensor(-batch(), parameter=True)})})
    assert len(footage(tmp_path)) == 32


@pytest.mark.parametrize("is_raw", [False, True])
def test_every_dump_that_is_not_read_is_marked(tmp_path, is_raw):
    names = ["generated.bin", "fake.pt", "samples.safetensors", "a.npz", "samples.pt", "images.bin", "out.npz"]
    content = batch().tobytes() if is_raw else torch_bytes(batch())[:-999]
    found = listed(fill(tmp_path, dict.fromkeys(names, content) | {"a.png": view(0)}), of_samples=True)
    assert {name: UNREAD_ARRAYS in item.read_as for name, item in found.items() if item.problem} == dict.fromkeys(names, True)


def test_an_array_beside_an_image_of_its_name_may_show_something_else(tmp_path):
    sheet = grid([view(number, 32, 32) for number in range(16)], 4)
    fill(tmp_path, {"a.png": view(0), "a.npy": npy_bytes(view(1)), "b.png": sheet, "b.npy": npy_bytes(latents(16))})
    found = listed(tmp_path, of_samples=True)
    assert not found["a.npy"].problem
    assert all(found[f"b.npy#{number}"].problem.startswith(UNREAD) for number in range(16))


@pytest.mark.parametrize("of_samples", [False, True])
@pytest.mark.parametrize("axis", [1, 3])
@pytest.mark.parametrize("channels", [[0, 1], [0, 1, 2, 0]])
@pytest.mark.parametrize("count", [2, 3, 4, 16])
def test_a_batch_of_two_or_four_channels_is_not_ignored_beside_its_preview(tmp_path, count, channels, axis, of_samples):
    images = np.moveaxis(batch(count)[:, channels], 1, axis)
    found = listed(fill(tmp_path, {"out.npy": npy_bytes(images), "out.png": view(0, 256, 256)}), of_samples=of_samples)
    problems = [item.problem for name, item in found.items() if name.startswith("out.npy")]
    assert problems
    assert all(problem.startswith(UNREAD) or not problem for problem in problems)


def test_one_batch_is_found_in_a_large_cache(tmp_path):
    fill(tmp_path, dict.fromkeys((f"latents/{number:03}.npy" for number in range(300)), npy_bytes(latents(4))))
    assert not footage(tmp_path)
    assert len(footage(fill(tmp_path, {"latents/151.npy": npy_bytes(batch())}))) == 16


def flat_table():
    return pd.DataFrame([view(number, 28, 28)[..., 0].ravel() for number in range(3)]).rename(columns=str)


UNREAD_FILES = {
    "out.dat": (lambda: batch().tobytes(), "unknown format"),
    "samples_with_labels.bin": (lambda: batch().tobytes(), "numpy.save"),
    "samples.msgpack": (lambda: batch().tobytes(), "unknown format"),
    "samples.txt": (lambda: flat_table().to_csv(sep=" "), "many numbers in each row"),
    "flat.npy": (lambda: npy_bytes(batch(15).ravel()), "an array of shape"),
    "latent-diffusion/out.npy": (lambda: npy_bytes(3 * batch()), "levels"),
    "vae/grey.npy": (lambda: npy_bytes(3 * batch()[:, 0]), "levels"),
    "vae/colour.npy": (lambda: npy_bytes(3 * batch()), "levels"),
    "vae/alpha.npy": (lambda: npy_bytes(batch()[:, [0, 1, 2, 0]]), "an array of shape"),
    "as-long-as-a-random-state.npy": (lambda: npy_bytes(view(0, 64, 79)[..., 0].ravel()), "an array of shape"),
    "out.zip": (lambda: zip_bytes({"x.bin": view(0).tobytes()}), "unknown format"),
    "out.pt": (lambda: torch_bytes(batch())[:-999], "damaged"),
    "out.safetensors": (lambda: safetensors_bytes({"x": batch()})[:-999], "damaged"),
    "cache/out.pt": (lambda: torch_bytes(batch()), "images in a cache"),
    "digits.csv": (lambda: flat_table().to_csv(), "many numbers in each row"),
    "digits.parquet": (lambda: flat_table().to_parquet(), "many numbers in each row"),
    "scan.nii.gz": (lambda: b"x", "nibabel"),
    "IM0001": (lambda: bytes(128) + b"DICM", "pydicom"),
    "out.hdf": (lambda: b"\x89HDF" + bytes(999), "h5py"),
    "bedroom/data.mdb": (lambda: b"x", "lmdb"),
}


@pytest.mark.parametrize("name", UNREAD_FILES)
def test_any_other_file_is_named_with_what_to_do(tmp_path, name):
    content, words = UNREAD_FILES[name]
    # A batch whose range is unknown has an item for each sample.
    (problem,) = {item.problem for item in listed(fill(tmp_path, {name: content()}), of_samples=True).values()}
    assert problem.startswith(UNREAD)
    assert words in problem
