"""How `audit --model`, `invert` and the jobs load a model, on cards that an nvidia-smi pretends."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

import small_data
from command_calls import write_audit
from vidmem._base.machine.devices import Device, try_lock
from vidmem._base.store import save_json
from vidmem._cli.arguments import parse
from vidmem._cli.start import Start
from vidmem._config.audit import Audit
from vidmem._config.sharding import FITTED, models_to_fit
from vidmem._inputs.setup import model_loading
from vidmem._inputs.setup.folder_audit import completed_config, run_of, write_configuration
from vidmem._inputs.setup.folder_options import OF_MODEL, PROMPTING
from vidmem._inputs.setup.user_edits import WRITTEN, edits_of
from vidmem._invmm.call import call
from vidmem._invmm.call.options import Options
from vidmem._models.built_sizes import count_parameters
from vidmem._models.fitting import denoiser_time
from vidmem._models.fitting.choice import Loading
from vidmem._models.fitting.generation import Generation
from vidmem._models.fitting.machines import H100, machine_of
from vidmem._run import paths
from vidmem._run.opened import Job, OpenRun
from vidmem._workflow.estimate import fitted_models
from vidmem._workflow.estimate.cost import planned_device
from vidmem._workflow.sizing.costs import CostModel
from vidmem._workflow.sizing.quantities import SetSize
from vidmem._workflow.sizing.requests import Requests
from vidmem.errors import VidmemError
from wan_sizes import save_configurations

FILE = Path("results/wan/audit.yaml")


@pytest.fixture(scope="module")
def counts(tmp_path_factory):
    return count_parameters(save_configurations(tmp_path_factory.mktemp("wan"), "1.3B"))


@pytest.fixture(autouse=True)
def _project(tmp_path, monkeypatch, counts):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PATH", f"{tmp_path}{os.pathsep}{os.environ['PATH']}")
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "0")
    monkeypatch.setenv("VIDMEM_CHECKED_GPUS", "0,1")
    monkeypatch.setenv("VIDMEM_LOCKS", str(tmp_path / "locks"))
    monkeypatch.setattr(model_loading, "count_parameters", lambda folder: counts)
    small_data.write_clip(Path("clips/one.mp4"), 1)
    Path("clips/one.txt").write_text("a clip")
    save_configurations(Path("wan"), "1.3B")
    cards(80)


def cards(*gibibytes, capability=8.6):
    memory = "; ".join(f"echo {size * 1024}" for size in gibibytes)
    Path("nvidia-smi").write_text(f'#!/bin/sh\ncase "$1" in *compute_cap) echo {capability};; *) {memory};; esac\n')
    Path("nvidia-smi").chmod(0o755)


def audit(options=""):
    write_audit(["--training", "clips", "--model", "wan", *options.split()])
    return completed_config(yaml.safe_load(FILE.read_text()))["models"]["wan"]


def edit(model, **top):
    settings = yaml.safe_load(FILE.read_text()) | top
    settings["models"]["wan"] |= model
    FILE.write_text(yaml.safe_dump(settings))


def test_float32_stays_where_it_fits_and_the_line_names_the_faster_format(capsys):
    model = audit()
    assert (model["dtype"], model["offload"], model["vae"]) == ("float32", "none", {})
    sampling, line = capsys.readouterr().err.splitlines()
    assert "50 steps at a guidance scale of 5" in sampling
    assert "Loading wan on this GPU: float32" in line
    assert "--dtype bfloat16" in line


@pytest.mark.parametrize(("size", "capability", "expected"), [
    (28, 8.6, ("bfloat16", "none")), (16, 7.5, ("float16", "model")), (8, 8.6, ("bfloat16", "sequential")),
])  # fmt: skip
def test_a_smaller_card_gets_what_fits(size, capability, expected, capsys):
    cards(size, capability=capability)
    model = audit()
    assert (model["dtype"], model["offload"]) == expected
    assert model["vae"] == ({"tiling": True} if size == 8 else {})
    assert model["batch"] < 4
    assert "may not fit" not in capsys.readouterr().err


def test_the_smallest_visible_card_decides(monkeypatch):
    cards(80, 24)
    assert audit()["dtype"] == "float32"
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "0,1")
    assert audit()["dtype"] == "bfloat16"


def test_the_card_of_a_login_node_does_not_decide(capsys):
    assert audit("--workflow-profile profiles/slurm")["dtype"] == "bfloat16"
    assert "an assumed GPU" in capsys.readouterr().err
    assert models_to_fit(yaml.safe_load(FILE.read_text())) == ["wan"]


def test_stated_values_win(capsys):
    cards(24)
    model = audit("--dtype float32 --offload none --guidance 0 --fps 12 --argument max_sequence_length=226")
    assert [model[key] for key in ("dtype", "offload", "guidance", "fps")] == ["float32", "none", 0, 12]
    assert model["arguments"] == {"max_sequence_length": 226}
    assert "That may not fit; this would: bfloat16" in capsys.readouterr().err


def test_offload_needs_a_gpu():
    with pytest.raises(VidmemError, match="a GPU to offload from"):
        audit("--offload --device cpu")


@pytest.mark.parametrize(("first", "later"), [(80, 8), (8, 80)])
def test_stored_samples_keep_what_they_depend_on(first, later):
    cards(first)
    before = audit()
    (parts := FILE.parent / "work/data/generated-wan/parts").mkdir(parents=True)
    (parts / "one.npy").touch()
    cards(later)
    with Start(given := parse("audit --training clips --model wan -n --dtype float16 --frames 33".split())) as start:
        write_configuration(given, given.rest, start.open(run_of(given)))
        assert yaml.safe_load(FILE.read_text())["models"]["wan"]["dtype"] == "float16"
    after = audit()
    assert {key for key in after if after[key] != before[key]} == {"offload"}


def test_edits_hold_until_an_option_replaces_them(capsys):
    audit("--steps 4")
    edit({"guidance": 1.0, "steps": 8, "batch": 3}, seed=7)
    for _ in range(2):
        model = audit("--steps 4")
        assert (model["guidance"], model["steps"], model["batch"]) == (1, 4, 3)
        assert yaml.safe_load(FILE.read_text())["seed"] == 7
    told = capsys.readouterr().err
    assert told.count("models.wan.guidance: 1.0") == 2
    assert told.count("models.wan.steps was 8 and is 4") == 1
    assert audit("--guidance 2")["guidance"] == 2
    assert audit()["guidance"] == 2


def test_forgotten_options_keep_their_values():
    Path("prompts.txt").write_text("a cat")
    sampling = "--steps 4 --guidance 1 --size 64x64 --frames 9 --fps 4 --samples 3 --prompts prompts.txt"
    stated = audit(
        f"{sampling} --sampler DDIMScheduler --argument max_sequence_length=6 --dtype float16 --offload --device cuda"
    )
    for _ in range(2):
        assert audit() == stated
    assert yaml.safe_load(FILE.read_text())["device"] == "cuda"


def test_a_new_default_does_not_reach_a_stored_run(monkeypatch):
    before = audit()
    monkeypatch.setattr("vidmem._inputs.setup.saved_model.SAMPLES", before["samples"] + 1)
    assert audit() == before


def test_an_estimate_for_a_cluster_needs_no_gpu_here(monkeypatch):
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "")
    config = {"device": "auto", "estimate": {"device": "auto"}}
    assert (planned_device(config), planned_device(config, on_cluster=True)) == ("cpu", "cuda")
    assert planned_device(config | {"device": "cpu"}, on_cluster=True) == "cpu"


def test_a_value_that_is_set_back_is_no_edit():
    audit()
    for shards in (3, 1):
        edit({}, shards=shards)
        audit()
        assert edits_of(FILE) == ({("shards",): 3} if shards == 3 else {})


def test_keys_after_config_count_as_stated(capsys):
    cards(8)
    model = audit("""--config models={"wan":{"device_map":"balanced","dtype":"float16"}}""")
    assert model["offload"] == "none"
    assert "float16, no offload" in capsys.readouterr().err


def test_an_image_has_one_frame_whatever_its_key_says(counts):
    models = [{"pipeline": "QwenImagePipeline", "size": [512, 512], "frames": frames} for frames in (1, 16)]
    assert len({Generation(model, Path("wan"), counts, H100).peak(Loading()) for model in models}) == 1


def costs_with(keys, **options):
    audit()
    stated = yaml.safe_load(FILE.read_text())
    stated["models"]["wan"] |= {"path": "wan"} | keys
    return CostModel(Audit(completed_config(stated) | {FITTED: models_to_fit(stated)}), **options)


def test_a_large_model_in_float32_is_planned_with_more_time(monkeypatch, counts):
    monkeypatch.setattr(denoiser_time, "parameter_counts", lambda *_: counts)
    seconds = {dtype: costs_with({"dtype": dtype}).evaluation_s("wan") for dtype in ("float32", "bfloat16")}
    assert seconds["float32"] > 2 * seconds["bfloat16"]


def test_a_model_of_the_hub_is_planned_by_its_size_before_its_weights_arrive(monkeypatch):
    folder = save_configurations(Path("hub/models--some--wan/snapshots/abc"), "14B")
    monkeypatch.setattr(denoiser_time, "hub_cache", lambda: Path("hub"))
    guessed = costs_with({"path": "some/wan"}).evaluation_s("wan")
    monkeypatch.setattr(denoiser_time, "parameter_counts", lambda *_: count_parameters(folder))
    assert guessed == pytest.approx(costs_with({"path": "some/wan"}).evaluation_s("wan"), rel=0.15)
    assert guessed > 10 * costs_with({"path": "another/wan"}).evaluation_s("wan")


def test_a_job_asks_for_the_time_of_the_model_that_was_fetched_meanwhile(monkeypatch):
    monkeypatch.setattr(denoiser_time, "hub_cache", lambda: Path("hub"))
    costs = costs_with({"path": "some/wan"}, amounts={"generated-wan": SetSize(20, 0, 0, 0)})
    requests = Requests(costs)
    planned = requests.of_job("generate_clips", {"model": "wan"}).runtime
    save_configurations(Path("hub/models--some--wan/snapshots/abc"), "14B")
    save_json(costs.record_of("wan"), {"path": "some/wan", "revision": "abc"})
    assert requests.of_job("generate_clips", {"model": "wan"}).runtime > planned


def test_a_slow_offload_that_a_job_will_choose_is_planned(monkeypatch):
    monkeypatch.setattr(denoiser_time, "parameter_counts", lambda *_: {"transformer": 14 * 10**9})
    image = {"dtype": "bfloat16", "frames": 1}
    chosen = costs_with(image).evaluation_s("wan")
    assert chosen == costs_with(image | {"offload": "sequential"}).evaluation_s("wan")
    assert chosen > 5 * costs_with(image, card=H100).evaluation_s("wan")


def test_numbers_after_config_are_read_as_the_workflow_reads_them():
    write_audit(["--training", "clips", "--model", "wan", "--config", "models={wan: {label: 2024, guidance: 1e0}}"])
    with pytest.raises(VidmemError, match="guidance"):
        write_audit(["--training", "clips", "--model", "wan", "--config", "models={wan: {guidance: high}}"])


def test_a_release_that_took_its_number_format_from_config_keeps_its_samples():
    before = audit()
    FILE.with_name(WRITTEN).unlink()
    (parts := FILE.parent / "work/data/generated-wan/parts").mkdir(parents=True)
    (parts / "one.npy").touch()
    cards(22)
    assert audit("""--config models={"wan":{"dtype":"bfloat16","offload":"none"}}""") == before


def test_stated_values_that_need_a_larger_card_get_no_tiles_on_a_cluster(capsys):
    assert audit("--workflow-profile profiles/slurm --dtype float32 --offload none")["vae"] == {}
    assert "of its 80.0 GB" in capsys.readouterr().err


@pytest.mark.parametrize("options", ["--sdm conda", "--use-conda", "--profile own"])
def test_the_torch_of_the_command_hides_no_gpu_from_jobs_with_their_own(options, monkeypatch):
    Path("own").mkdir()
    Path("own/config.yaml").write_text("software-deployment-method:\n  - conda\n")
    monkeypatch.setattr(model_loading, "hide_unusable_or_full", lambda: pytest.fail("the GPUs were tested"))
    assert audit(options)["dtype"] == "float32"


def test_an_old_card_is_told_of_overflow_and_gains_no_speed_from_bfloat16(capsys):
    cards(16, capability=7.5)
    audit()
    assert "overflow in float16" in capsys.readouterr().err
    assert machine_of("cuda").speed("bfloat16") == machine_of("cuda").speed("float32")


def test_what_cannot_be_kept_is_named(capsys):
    audit()
    FILE.with_name(WRITTEN).unlink()  # as a release left it
    edit({"guidance": 1.0, "batch": 3})
    assert audit()["guidance"] == 1
    assert "models.wan.batch was 3 and is not set" in capsys.readouterr().err


@pytest.mark.parametrize("keys", [{"dtype": "half"}, {"vae": "tiling"}, {"adapters": ["lora"]}, {"gudiance": 1}])
def test_a_wrong_edit_gets_an_error(keys):
    audit()
    edit(keys)
    with pytest.raises(VidmemError, match=next(iter(keys))):
        audit()


def test_audit_and_invert_take_the_same_options():
    options = "--model m --adapter a --size 8x8 --frames 5 --fps 8 --steps 4 --sampler S --guidance 0 --argument a=1"
    options += " --dtype float16 --offload --device cuda"
    audited, inverted = (vars(parse(f"{start} {options}".split())) for start in ("audit --training clips", "invert clips"))
    for key in OF_MODEL.keys() - set(PROMPTING):
        assert audited[key] == inverted[key] is not None


@pytest.mark.parametrize(
    ("keys", "offload"), [({}, "sequential"), ({"offload": "none"}, "none"), ({"device_map": "cuda"}, "none")]
)
def test_a_job_offloads_a_configured_model_that_does_not_fit_its_gpu(keys, offload, monkeypatch, counts):
    audit()
    edit({"path": "wan"} | keys)
    stated = yaml.safe_load(FILE.read_text())
    config = completed_config(stated) | {FITTED: models_to_fit(stated)}
    run = OpenRun(Audit(config), job=Job([], [], {}, Path("job.log"), gpus=1))
    monkeypatch.setenv("HF_HUB_OFFLINE", "1")  # so that the claim leaves nothing behind
    monkeypatch.setattr(fitted_models, "parameter_counts", lambda *_: counts)
    monkeypatch.setattr(fitted_models, "claim_device", lambda *_: Device("cuda", "0"))
    monkeypatch.setattr("torch.cuda.device_count", lambda: 0)
    cards(16)
    fitted_models.claim_for_models(run, "wan")
    model = run.config["models"]["wan"]
    assert (model["dtype"], model["offload"], model["vae"]) == ("float32", offload, {})


def test_an_inversion_fits_its_card_and_goes_on_in_its_number_format(tmp_path):
    cards(12)
    prepared = call.prepare("clips", "wan", None, Options(frames=5), tmp_path)
    cost = prepared.cost("cuda")
    assert (cost.dtype, cost.offload, cost.fits) == ("bfloat16", "model", True)
    paths.INVERT_STATES.below(tmp_path).mkdir(parents=True)
    (paths.INVERT_STATES / "one.checkpoint").below(tmp_path).touch()
    paths.INVERT_MODEL.below(tmp_path).write_text(json.dumps({"path": prepared.settings.inversion["path"]}))
    paths.INVERT_LOADING.below(tmp_path).write_text('{"dtype": "float32"}')
    cost = call.with_stored_dtype(prepared, tmp_path).cost("cuda")
    assert (cost.dtype, cost.offload) == ("float32", "sequential")


def test_invert_takes_a_gpu_that_no_job_holds(root):
    program = (
        "import os; from vidmem._cli.invert_command import claim_gpu; claim_gpu(); print(os.getenv('CUDA_VISIBLE_DEVICES'))"
    )
    environment = os.environ | {"CUDA_VISIBLE_DEVICES": "0,1", "PYTHONPATH": str(root / "workflow_scripts")}
    with try_lock("0"):
        assert subprocess.check_output([sys.executable, "-c", program], env=environment, text=True) == "1\n"
