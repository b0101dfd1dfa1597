"""Preflight of models: here, cut short, to fetch or missing; memory against the smallest device."""

import json

import pytest

from preflight_cases import CALL, COMMIT, write_pipeline, write_weights
from vidmem._base.hashes import hash_file
from vidmem._models.saved_files import lacking_component, lost_files
from vidmem._workflow.preflight import model_needs
from vidmem._workflow.preflight.page import lacking, verdict_line
from vidmem._workflow.sizing.published_sizes import PUBLISHED, Known
from vidmem.errors import fetch_command


def test_weights_are_here_to_fetch_or_lack_a_digest(audit, tmp_path, monkeypatch):
    (found,) = audit("Weights")
    assert (found.name, found.state, found.remedy) == ("sscd_int8", "fetch", f"{CALL} fetch")
    (tmp_path / "w").write_bytes(b"weights")
    digest = hash_file(tmp_path / "w")
    (found,) = audit("Weights", weights={"sscd_int8": {"path": "w", "sha256": digest}})
    assert (found.state, digest[:8] in found.found) == ("here", True)
    (found,) = audit("Weights", weights={"sscd_int8": {"path": "w", "sha256": "0" * 64}})
    assert (found.state, "not 00000000" in found.found) == ("missing", True)
    (found,) = audit("Weights", weights={"sscd_int8": {"path": "gone"}})
    assert (found.state, "weights.sscd_int8.path" in found.remedy) == ("missing", True)
    official, flow = audit("Weights", descriptors={"preset": "sscd-mixup-288"}, flow={"estimator": "raft-large"})
    assert (official.state, "sscd_disc_mixup.torchscript.pt" in official.found) == ("fetch", True)
    (large,) = audit("Weights", descriptors={"preset": "sscd-large-288"})
    assert (large.state, "sha256sum sscd_disc_large.torchscript.pt" in large.remedy) == ("missing", True)
    assert (flow.name, flow.state) == ("raft_large", "fetch")


def test_models_are_here_cut_short_to_fetch_gated_or_not_pinned(audit, tmp_path):
    assert [need.state for need in audit("Models")] == ["here"]
    (tmp_path / "net/vae/diffusion_pytorch_model.safetensors").unlink()
    (found,) = audit("Models")
    assert (found.state, "vae/*.safetensors" in found.found) == ("missing", True)
    (found,) = audit("Models", net={"path": "org/net"})
    assert (found.state, "its newest commit, which is then kept" in found.found) == ("fetch", True)
    (found,) = audit("Models", net={"path": "org/net", "revision": COMMIT})
    assert (found.state, found.remedy) == ("fetch", f"{CALL} results/mine/work/models/net.json")
    (found,) = audit("Models", net={"path": model_needs.GATED[0], "revision": COMMIT})
    assert (found.state, f"https://huggingface.co/{model_needs.GATED[0]}" in found.remedy) == ("missing", True)
    write_pipeline(tmp_path / f"hub/models--org--net/snapshots/{COMMIT}", unet=[(3,)])
    (found,) = audit("Models", net={"path": "org/net", "revision": COMMIT})
    assert found.state == "here"
    (found,) = audit("Models", net={"revision": COMMIT})
    assert (found.state, "revision: null" in found.remedy) == ("missing", True)
    (found,) = audit("Models", net={"path": "./gone"}, obtain={"./gone": "https://example.org/weights"})
    assert (found.state, found.remedy) == ("missing", "https://example.org/weights")
    for path, told in {"org/net/unet": True, "org/net/": True, "./net/unet": False, "/data/net/unet": False}.items():
        (found,) = audit("Models", net={"path": path, "revision": COMMIT})
        assert (found.state, "has the form owner/name" in found.found) == ("missing", told), path


def test_cut_weights_are_told_from_whole_ones(audit, tmp_path):
    """As safetensors itself does: a file is as long as its header says, neither shorter nor longer."""
    weights = tmp_path / "net/unet/diffusion_pytorch_model.safetensors"
    whole = weights.read_bytes()
    for content in (whole[:-1], whole[: len(whole) // 2], whole + b"x", whole[:9], b"", b"version https://git-lfs.github.com"):
        weights.write_bytes(content)
        (found,) = audit("Models")
        assert (found.state, found.remedy) == ("missing", "fetch or copy it again")
        assert "whole safetensors file" in found.found
        assert found.found.endswith("at net/unet/diffusion_pytorch_model.safetensors")
        assert [need.state for need in audit("Memory")] == ["unknown"]  # and no traceback
    weights.write_bytes(whole)
    assert [need.state for need in audit("Models")] == ["here"]
    (tmp_path / "net/model_index.json").write_text("{")
    (found,) = audit("Models")
    assert (found.state, "JSON expected" in found.found) == ("missing", True)
    (tmp_path / "net/model_index.json").write_text("[1]")
    (found,) = audit("Models")
    assert (found.state, "a JSON object expected, list" in found.found) == ("missing", True)
    assert [need.state for need in audit("Memory")] == ["unknown"]


def test_cut_weights_of_the_hub_are_removed_before_they_are_fetched_again(audit, tmp_path):
    """huggingface_hub takes a file that is there for whole: file and blob have to go."""
    held = write_pipeline(tmp_path / f"hub/models--org--net/snapshots/{COMMIT}", unet=[(3,)])
    weights, blob = held / "unet/diffusion_pytorch_model.safetensors", tmp_path / "hub/models--org--net/blobs/ab"
    blob.parent.mkdir()
    weights.rename(blob)
    weights.symlink_to(blob)
    assert audit("Models", net={"path": "org/net", "revision": COMMIT})[0].state == "here"
    blob.write_bytes(blob.read_bytes()[:-4])
    (found,) = audit("Models", net={"path": "org/net", "revision": COMMIT})
    assert found.state == "missing"
    assert found.remedy == f"rm {weights} {blob} && {CALL} results/mine/work/models/net.json"


def test_a_cached_repository_is_here_without_a_commit_only_if_it_is_whole(audit, tmp_path):
    held = write_pipeline(tmp_path / f"hub/models--org--net/snapshots/{COMMIT}", unet=[(3,)])
    (found,) = audit("Models", net={"path": "org/net", "revision": None})
    assert (found.state, COMMIT in found.found) == ("here", True)
    (held / "unet/diffusion_pytorch_model.safetensors").unlink()
    assert [need.state for need in audit("Models", net={"path": "org/net", "revision": None})] == ["fetch"]


def test_number_formats_that_a_job_would_refuse_are_missing(audit, monkeypatch):
    """The rules of the job itself, before it: vidmem._base.machine.number_formats.check_precision."""

    def rows(device="auto", **keys):
        needs = audit("Models", net=keys, device=device)
        return [need for need in needs if need.state == "missing" and not need.name.endswith(".path")]

    assert rows(dtype="float16") == rows("cuda", dtype="float16") == []
    (found,) = rows("cpu", dtype="float16")
    assert (found.name, found.found) == ("models.net.dtype", "bfloat16 or float32 on a CPU expected, float16")
    assert found.remedy == "float16 needs a GPU, or dtype: bfloat16"
    (found,) = rows(dtype="bfloat16", pipeline="DDPMPipeline", unconditional=4)
    assert (found.found, found.remedy) == ("float32, all that DDPMPipeline computes in expected, bfloat16", "dtype: float32")
    inversion = {"corpus": "own", "pipeline": "LDMPipeline", "path": "./net", "preset": "ldm", "dtype": "bfloat16"}
    (found,) = [need for need in audit("Models", inversions={"turned": inversion}) if need.name.endswith("dtype")]
    assert found.name == "inversions.turned.dtype"
    monkeypatch.setattr(model_needs, "gpu_memory", list)
    (found,) = rows(dtype="float16")
    assert found.remedy.endswith("; where there is one, run the preflight there")
    assert rows(dtype="bfloat16") == rows("cuda", dtype="float16") == []


def test_settings_are_held_against_a_model_of_the_hub_as_against_a_folder(audit, tmp_path):
    write_pipeline(tmp_path / f"hub/models--org--net/snapshots/{COMMIT}", unet=[(3,)])
    for place in ({"path": "./net"}, {"path": "org/net", "revision": COMMIT}):
        missing = [need for need in audit("Models", net=place | {"pipeline": "FluxPipeline"}) if need.state == "missing"]
        assert [need.name for need in missing] == ["models.net.path"]
        assert missing[0].found == "a FluxTransformer2DModel for FluxPipeline expected, no transformer"
        (found,) = audit("Models", net=place | {"pipeline": "StableDiffusionPipeline"})[1:]
        assert found.found == "a UNet2DConditionModel for StableDiffusionPipeline expected, UNet3DConditionModel"


@pytest.mark.parametrize("file", ["tokenizer/tokenizer.json", "unet/config.json", "scheduler/scheduler_config.json"])
@pytest.mark.parametrize("content", ['{"a": ', "[1]"])
def test_damaged_settings_of_a_model_are_told(audit, tmp_path, file, content):
    (tmp_path / "net" / file).parent.mkdir(exist_ok=True)
    (tmp_path / "net" / file).write_text(content)
    (found,) = (need for need in audit("Models") if need.state == "missing")
    assert found.found.endswith(f"at net/{file}")


def test_a_damaged_model_of_an_inversion_has_a_row(audit, tmp_path):
    (tmp_path / "net/model_index.json").write_text("[1]")
    inversion = {"corpus": "own", "pipeline": "DDPMPipeline", "path": "./net", "preset": "small"}
    assert {need.state for need in audit("Models", inversions={"back": inversion})} == {"missing"}


def test_steps_that_the_official_grid_does_not_have_are_told(audit):
    def told(steps):
        needs = audit("Models", net={"pipeline": "VideoCrafterPipeline", "steps": steps})
        return [need.remedy for need in needs if need.name == "models.net.steps"]

    assert (told(50), told(60), told(300), told(9)) == ([], [], ["such as 334"], ["such as 8"])


def test_arguments_that_no_call_takes_are_missing(audit, monkeypatch):
    def missing(**keys):
        return [need for need in audit("Models", net=keys) if need.state == "missing"]

    assert missing(arguments={"eta": 0.5}) == []
    (found,) = missing(arguments={"etaa": 0.5})
    assert (found.name, found.remedy) == ("models.net.arguments", "did you mean 'eta'?")
    (found,) = missing(arguments={"num_frames": 4})
    assert found.remedy == "the key frames gives it"
    (found,) = missing(arguments={"quite_unknown": 4})
    assert found.remedy == "correct config key models.net.arguments"
    monkeypatch.setattr(model_needs, "call_of", lambda pipeline: None)  # diffusers lies in another environment
    assert missing(arguments={"quite_unknown": 4}) == []


@pytest.fixture
def closed(audit):
    """closed(path): the row of a model of files."""

    def look(path):
        models = {"closed": {"kind": "files", "corpus": "own", "path": path}}
        (found,) = audit("Models", models=models)
        assert found.name == f"{path} (closed)"
        return found

    return look


def test_a_model_of_files_is_read_as_its_job_reads_it(closed, tmp_path):
    assert (closed("made.csv").state, closed("made.csv").found) == ("missing", "not there")
    (tmp_path / "made.csv").write_text("path,prompt,reason\nx.mp4,a cat,\ny.mp4,a cat,\n,a dog,refused\n")
    found = closed("made.csv")
    assert (found.state, found.found) == ("missing", "3 listed, 0 here; 1 without a file")
    assert "relative to the list" in found.remedy
    (tmp_path / "y.mp4").write_bytes(b"x")
    found = closed("made.csv")
    assert (found.state, found.found, found.remedy) == ("here", "3 listed, 1 here; 1 without a file", "")
    (tmp_path / "made.csv").write_text("path,prompt,reason\n,a dog,refused\n")
    assert closed("made.csv").state == "here"  # there is nothing to lack


@pytest.mark.parametrize(
    ("text", "told", "remedy"),
    [
        ("captoin,note\nx.mp4,a cat\n", "columns path and some of prompt", "the first line names the columns"),
        ("path,Promt\nx.mp4,a cat\n", "columns path", "rename 'Promt' to 'prompt' in the first line"),
        ("path,sample\nx.mp4,one\n", "a whole number in column sample expected, 'one'", "correct made.csv, line 2"),
        ("path\n", "at least one sample expected, none", "put the samples there"),
        ("path,prompt\nx.mp4,caf\xe9\n", "text in UTF-8 expected", "save the list as UTF-8; Excel calls that `CSV UTF-8`"),
    ],
)
def test_a_bad_list_of_files_is_told_in_its_own_words(closed, tmp_path, text, told, remedy):
    (tmp_path / "made.csv").write_bytes(text.encode("latin-1"))
    found = closed("made.csv")
    assert (found.state, told in found.found, found.remedy) == ("missing", True, remedy), found


def test_a_folder_of_clips_is_counted_and_its_stray_files_named(closed, tmp_path):
    (tmp_path / "made").mkdir()
    assert (closed("made").state, closed("made").remedy) == ("missing", "put the samples there")
    for name in ("a.mp4", "b.png", ".DS_Store", "notes.txt"):
        (tmp_path / "made" / name).write_bytes(b"x")
    found = closed("made")
    assert (found.state, found.found) == ("here", "2 listed, 2 here; 2 other files left out, such as .DS_Store")


def test_official_checkpoints_and_their_base_are_looked_for(audit, tmp_path):
    def checkpoint(**keys):
        official = {"layout": "lavie", "file": "lavie.pt", "base": "org/base", "base_revision": COMMIT} | keys
        return audit("Models", models={"net": {"kind": "diffusers", "corpus": "own", "pipeline": "LaViePipeline",
                                               "checkpoint": official}})  # fmt: skip

    base, file = checkpoint()
    assert (base.state, file.state, file.found) == ("fetch", "missing", "not there")
    assert file.remedy == "put it at lavie.pt\nsha256sum lavie.pt\n# then state checkpoint: {sha256: ...}"
    assert checkpoint(sha256="0" * 64)[1].remedy == "put it at lavie.pt"
    held = write_pipeline(tmp_path / f"hub/models--org--base/snapshots/{COMMIT}", unet=[(1,)], vae=[(2,)], text_encoder=[(3,)])
    for path in (held / "unet").iterdir():
        path.unlink()
    assert checkpoint()[0].state == "here"  # its own network is not taken
    (held / "vae/config.json").unlink()
    assert checkpoint()[0].state == "fetch"
    remedy = checkpoint()[0].remedy
    index = tmp_path / remedy.removeprefix(f"{CALL} ")
    assert index.match("results/mine/converted/lavie-*/model_index.json")
    index.parent.mkdir(parents=True)
    index.write_text("{}")
    assert checkpoint()[0].state == "unknown"  # needed only to convert once more
    (tmp_path / "lavie.pt").write_bytes(b"weights")
    assert checkpoint()[1].remedy.startswith("sha256sum lavie.pt")
    assert checkpoint(sha256="0" * 64)[1].state == "missing"
    assert checkpoint(sha256=hash_file(tmp_path / "lavie.pt"))[1].state == "here"


def test_memory_is_compared_with_the_smallest_device(audit, monkeypatch):
    (found,) = audit("Memory")
    assert (found.state, "468 B" in found.found) == ("here", True)  # 117 numbers of four bytes
    monkeypatch.setattr(model_needs, "gpu_memory", lambda: [8_000_000_000, 400])
    assert [need.state for need in audit("Memory")] == ["missing"]
    assert [need.state for need in audit("Memory", net={"offload": "model"})] == ["here"]  # the larger network alone: 400 bytes
    monkeypatch.setattr(model_needs, "gpu_memory", list)
    assert audit("Memory", device="cpu")[0].found.endswith("of main memory")
    told, gpu = audit("Memory", device="cuda")
    assert (told.state, gpu.state, "srun" in gpu.remedy) == ("unknown", "missing", True)
    (found,) = audit("Memory", net={"path": "org/net", "revision": COMMIT})
    assert (found.state, "not here" in found.found) == ("unknown", True)


def test_a_login_node_needs_no_gpu(monkeypatch, tmp_path):
    monkeypatch.setattr(model_needs, "gpu_memory", list)
    (gpu,) = model_needs.memory_needs({"device": "cuda"}, {}, tmp_path, on_cluster=True)
    assert (gpu.state, "srun" in gpu.remedy) == ("unknown", True)


def test_memory_fits_only_where_the_whole_pipeline_is_counted(audit, monkeypatch):
    def memory(path, **keys):
        (found,) = audit("Memory", net={"path": path, "revision": COMMIT, "dtype": "float16"} | keys)
        return found

    monkeypatch.setitem(PUBLISHED, "some/part", Known({"transformer": 2e9}, "its name"))
    monkeypatch.setattr(model_needs, "gpu_memory", lambda: [10**12])
    found = memory("some/part")
    assert (found.state, "its name" in found.found) == ("unknown", True)
    assert "the rest of the pipeline and activations not known" in found.found
    monkeypatch.setattr(model_needs, "gpu_memory", lambda: [10**6])
    assert memory("some/part").state == "missing"  # too much already
    monkeypatch.setattr(model_needs, "gpu_memory", lambda: [25 * 10**9])
    assert memory("ali-vilab/text-to-video-ms-1.7b").state == "here"
    assert memory("ali-vilab/text-to-video-ms-1.7b", offload="model").state == "here"
    assert memory("genmo/mochi-1-preview").state == "missing"  # 30 GB
    assert "20.1 GB" in memory("genmo/mochi-1-preview", offload="model").found  # the larger network, not both


def test_components_that_lie_elsewhere_are_networks_by_themselves(audit, tmp_path):
    def components(place="./adapter", **keys):
        parts = {"motion_adapter": {"path": place} | keys}
        return [audit(section, net={"components": parts, "dtype": "float16"})[-1] for section in ("Models", "Memory")]

    adapter, memory = components()
    assert (adapter.state, "saved network" in adapter.remedy) == ("missing", True)
    assert (memory.state, "234 B" in memory.found) == ("unknown", True)  # the pipeline's 117 numbers
    (tmp_path / "adapter").mkdir()
    (tmp_path / "adapter/config.json").write_text("{}")
    assert lacking_component(tmp_path / "adapter") == ["*.safetensors"]
    assert "*.safetensors" in components()[0].found
    write_weights(tmp_path / "adapter/diffusion_pytorch_model.safetensors", (8,))
    adapter, memory = components()
    assert (adapter.state, memory.state, "250 B" in memory.found) == ("here", "here", True)
    assert not lacking(audit("Models", net={"components": {"motion_adapter": {"path": "./adapter"}}}))
    adapter, _ = components("org/adapter", revision=COMMIT)
    assert adapter.remedy == f"{CALL} results/mine/work/models/net.json"
    (tmp_path / f"hub/models--org--adapter/snapshots/{COMMIT}").parent.mkdir(parents=True)
    (tmp_path / "adapter").rename(tmp_path / f"hub/models--org--adapter/snapshots/{COMMIT}")
    assert components("org/adapter", revision=COMMIT)[0].state == "here"


def test_what_a_record_names_is_looked_for_again(audit, tmp_path):
    """A cache of the hub can be emptied; Snakemake, which looks at records alone, then finds nothing to do."""
    place = {"path": "org/net", "revision": COMMIT}
    held = write_pipeline(tmp_path / f"hub/models--org--net/snapshots/{COMMIT}", unet=[(3,)])
    part = write_pipeline(tmp_path / "part", unet=[(1,)])
    names = ["model_index.json", "unet/config.json", "unet/diffusion_pytorch_model.safetensors"]
    parts = {"adapter": {"path": str(part), "revision": None, "files": dict.fromkeys(names)}}
    record = place | {"files": dict.fromkeys(names), "components": parts}
    assert lost_files(record, tmp_path / "hub") == []
    (part / "unet/config.json").unlink()
    assert lost_files(record, tmp_path / "hub") == ["adapter/unet/config.json"]
    (tmp_path / "results/mine/work/models").mkdir(parents=True)
    (tmp_path / "results/mine/work/models/net.json").write_text(json.dumps(record))
    assert [need.state for need in audit("Models", net=place)] == ["here"]
    for path in sorted(held.rglob("*"), reverse=True):
        path.rmdir() if path.is_dir() else path.unlink()
    held.rmdir()
    assert lost_files(record, tmp_path / "hub")[:3] == names
    (found,) = audit("Models", net=place)
    again = "snakemake --configfile a.yaml --cores 1 --force -- results/mine/work/models/net.json"
    assert (found.state, found.remedy) == ("fetch", again)
    every = "snakemake --configfile a.yaml --cores 1 --forcerun results/mine/work/models/net.json -- fetch"
    assert verdict_line([found], CALL) == f"1 to fetch. All at once: {every}"
    plain = fetch_command("snakemake --cores 1", "results/mine/work/models/net.json")
    assert plain == "snakemake --cores 1 --force -- results/mine/work/models/net.json"


def test_a_scheduler_of_another_noising_is_missing_before_the_first_job(audit, tmp_path):
    file = write_pipeline(tmp_path / "net", unet=[(3,)], scheduler=None) / "scheduler/scheduler_config.json"

    def missing(scheduler):
        return [need for need in audit("Models", net={"scheduler": scheduler}) if need.state == "missing"]

    assert missing("DPMSolverMultistepScheduler") == missing(None) == []
    (found,) = missing("FlowMatchEulerDiscreteScheduler")
    assert found.name == "models.net.scheduler"
    assert found.found.startswith("a scheduler of diffusion, as the model's DDIMScheduler expected")
    file.write_text(json.dumps({"_class_name": "CogVideoXDDIMScheduler", "snr_shift_scale": 3.0}))
    assert "snr_shift_scale" in missing("DPMSolverMultistepScheduler")[0].found


def test_a_model_that_takes_no_prompt_is_advised_to_be_unconditional(audit, tmp_path):
    def advice(section, **keys):
        rows = audit(section, net={"pipeline": "DDPMPipeline"} | keys)
        assert not any("prompts.file" in row.remedy for row in rows)
        return [row.state for row in rows if row.remedy.startswith("unconditional: ")]

    assert advice("Models") == ["unknown"]  # it runs, with samples for each caption
    assert advice("Training data") == []
    (tmp_path / "clips.csv").write_text("path,caption\na.mp4,\nb.mp4,\n")
    assert advice("Training data") == ["missing"]
    assert advice("Models", unconditional=4) == advice("Training data", unconditional=4) == []


def test_an_adapter_in_the_working_folder_has_the_name_and_size_of_its_file(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "lora.safetensors").write_bytes(bytes(2000))
    (tmp_path / "clip.mp4").write_bytes(bytes(5000))
    model = {"function": "load", "adapters": [{"path": ".", "revision": None, "weight_name": "lora.safetensors"}]}
    (found,) = model_needs.model_needs({}, {"net": model}, tmp_path / "hub", CALL)
    assert (found.state, found.name, found.found) == ("here", "lora.safetensors (net)", "2 kB")
