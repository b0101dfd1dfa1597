"""What holds in a process that has imported nothing of the library yet."""

import json
import subprocess
import sys

import pytest

from forked_snakemake import forget_library, forks
from own_checkpoints import SAVERS, save_tiny
from vidmem.models.families.records import FAMILIES

TODAY, FORMER = "vidmem.models.families.", "vidmem.models."


def run_anew(code: str) -> None:
    forget_library()
    exec(code, {})


def succeeds(code: str) -> bool:
    """Whether code runs to its end in a process that has only the libraries of others."""
    process = forks().Process(target=run_anew, args=(code,))
    process.start()
    process.join()
    return process.exitcode == 0


@pytest.mark.slow
@pytest.mark.parametrize("pipeline", SAVERS)
def test_saved_pipelines_load_whatever_names_their_index_and_the_program_have(pipeline, tmp_path):
    """diffusers takes the classes of an index only from modules that are imported."""
    module = next(family.module for family in FAMILIES.values() if family.pipeline == pipeline)
    index = (save_tiny(pipeline, tmp_path) / "model_index.json").read_text()
    assert TODAY in index
    assert "vidmem._" not in index
    for saved_as in (TODAY, FORMER):
        (tmp_path / "model_index.json").write_text(index.replace(TODAY, saved_as))
        for place in (module, module.replace(TODAY, FORMER)):
            code = f"from {place} import {pipeline} as kind\nassert kind.from_pretrained({str(tmp_path)!r}).unet"
            assert succeeds(code), (saved_as, place)


@pytest.mark.parametrize("place", [TODAY, FORMER])
def test_models_that_ship_load_with_the_class_that_saved_them(place, root, tmp_path):
    for kind, name in {"text-to-image": "StableDiffusionPipeline", "text-to-video": "TextToVideoSDPipeline"}.items():
        folder = root / "reference_models" / kind
        assert json.loads((folder / "model_index.json").read_text())["vae"][0] == f"{FORMER}autoencoder"
        assert succeeds(f"import diffusers, {place}autoencoder\nassert diffusers.{name}.from_pretrained({str(folder)!r}).vae")
    folder = root / "reference_models/unconditional-video"
    code = f"from {place}reference import UnconditionalVideoPipeline as kind\nassert kind.from_pretrained({str(folder)!r}).vae"
    assert succeeds(code)


def test_nothing_of_the_past_is_loaded_before_it_is_asked_for():
    """Every job imports the library, and the workflow lists a corpus while it plans."""
    assert succeeds(
        "import sys, vidmem, vidmem._datasets.items.item\n"
        "from vidmem._datasets.items import item\n"
        "own = {name[7:] for name in sys.modules if name.startswith('vidmem.')}\n"
        "assert not {'_compat.forwarding.old_calls', '_video.decode', '_datasets.reading', 'motion'} & own, own\n"
    )


def test_what_lists_and_judges_a_folder_loads_no_model_and_no_other_format():
    assert succeeds(
        "import sys, vidmem._api.inputs, vidmem._api.results, vidmem._audit.report.statement, vidmem._weights.fetch\n"
        "from vidmem._workflow.setup import inventory, sides, folder_audit\n"
        "own = {part for name in sys.modules if name.startswith('vidmem.') for part in name.split('.')}\n"
        "assert not {'_models', '_tools', 'detection', 'exhibits', 'pages'} & own, own\n"
        "assert not {'archives', 'opening', 'published_layouts', 'list_files', 'gate', 'old_calls', 'parts'} & own, own\n"
    )


@pytest.mark.parametrize(
    "code",
    [
        "import vidmem.corpus\nassert vidmem.corpus.parts.read_member and vidmem.corpus.own_layouts.FORKED",
        "from vidmem.features import content, usable\nassert content.__name__ == 'vidmem.features.content'",
        "import vidmem.features\nassert vidmem.features.usable\nassert vidmem.features.flow",
        "import vidmem\nassert vidmem.features.content.gsscd and vidmem.base.store.load_table and vidmem.past.settings",
        "import importlib, vidmem.base.identity as m\nm.hash_text = None\nassert importlib.reload(m) is m and m.hash_text",
        "from vidmem.features.content import *\nassert gsscd",
        "from vidmem.motion import *\nassert NaturalMotionFilter and ofs_k",
        "import vidmem.motion\nassert {'ofs_k', 'FlowFeatures'} <= {*dir(vidmem.motion)}",
        "import pickle, vidmem.motion as m\nassert pickle.loads(pickle.dumps(m.ofs_k)) is m.ofs_k",
        "from vidmem import matching\nfrom vidmem.inversion.presets import PRESETS\nfrom vidmem.preflight import Need",
    ],
)
def test_old_names_stand_beside_todays_modules(code):
    assert succeeds(code)


def test_a_name_that_never_was_is_an_error():
    for code in ("import vidmem.nothing", "from vidmem.motion import nothing", "import vidmem.features as f\nf.nothing"):
        assert not succeeds(code)


def test_a_pipeline_that_a_release_saved_finds_its_modules_in_a_fresh_process(root):
    """diffusers looks only among the imported modules, and a job that is no fork has imported no former one."""
    program = (
        "import sys\n"
        "from vidmem._models.pipeline_classes import import_families\n"
        "import_families({'vae': ['vidmem.models.autoencoder', 'PatchAutoencoder']})\n"
        "assert 'vidmem.models.autoencoder' in sys.modules"
    )
    subprocess.run([sys.executable, "-c", program], cwd=root / "workflow_scripts", check=True)
