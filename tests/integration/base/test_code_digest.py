"""A stage without a recipe runs again when its script changes, or a module that the script imports."""

import ast
import re

import pytest

from syntax import nodes_of
from vidmem._base.code_digest import (
    digest_packages,
    digest_script,
    imported_modules,
    packages_named_in,
    relative_imports,
    script_file,
    script_files,
    script_modules,
)
from vidmem._models.families.records import family_modules


def rules_of(root):
    """Name of each rule -> its text."""
    texts = (path.read_text() for path in (root / "rules").glob("*.smk"))
    return dict(
        found for text in texts for found in re.findall(r"^rule (\w+):\n(.*?)(?=^\S|\Z)", text, re.MULTILINE | re.DOTALL)
    )


def test_the_modules_behind_a_stage_are_found_by_its_imports(root):
    generation = script_modules(root / "workflow_scripts", "generate_clips")
    assert {"_base/identity", "_base/seeding", "_models/generation/guidance", "_models/families/lavie"} <= set(generation)
    assert not [module for module in generation if module.startswith("_audit")]
    assert "_invmm/method/engine" in script_modules(root / "workflow_scripts", "invert_images")


AFTER_THE_SEARCH = {
    "collection", "decide", "hidden", "judge_detectors", "make_exhibits", "save_clips", "show_literature", "write_content",
    "write_duplicates", "write_report", "write_verdict",
}  # fmt: skip
"""Scripts that may list a folder, or read the names of samples. No search or verification takes their outputs."""
NAMES_OF_SOURCES = {"source_names", "timed_names", "source_column", "folders/caption_lists", "folders/named_files"}
"""The modules of the listing that name the training sources, which is the job of find_sources."""


def test_no_guess_about_folders_is_behind_a_search_or_a_verification(root):
    scripts = {script for text in rules_of(root).values() for script in re.findall(r'digest_of\("(\w+)"', text)}
    assert {"search_content", "search_motion", "verify_matches", "find_sources"} <= scripts
    for script in scripts - AFTER_THE_SEARCH:
        modules = script_modules(root / "workflow_scripts", script)
        of_listing = {module.removeprefix("_inputs/listing/") for module in modules if module.startswith("_inputs/listing/")}
        assert of_listing <= (NAMES_OF_SOURCES if script == "find_sources" else set()), script


@pytest.mark.parametrize("script", ["collection", "show_literature", "write_duplicates", "write_verdict"])
def test_the_guesses_about_folders_are_behind_a_job_that_lists(root, script):
    assert {"_inputs/listing/folders/folder", "_inputs/listing/trainers/step_numbers"} <= set(
        script_modules(root / "workflow_scripts", script)
    )


def test_the_modules_of_all_families_are_behind_what_loads_a_model(root):
    """A record names its module as text; a digest that missed it would let a stage keep what other code made."""
    named = {name.removeprefix("vidmem.").replace(".", "/") for name in family_modules()}
    for rule in ("generate_clips", "invert_images", "probe_guidance", "convert_model"):
        assert named <= set(script_modules(root / "workflow_scripts", rule))


def test_the_digest_of_a_script_follows_its_modules(tmp_path):
    library = tmp_path / "vidmem/room"
    library.mkdir(parents=True)
    (tmp_path / "stage").mkdir()
    (tmp_path / "stage/job.py").write_text("from vidmem.room import one\n")
    (library / "one.py").write_text("def f():\n    from .two import g\n")
    (library / "two.py").write_text("g = 1\n")
    (library / "three.py").write_text("h = 1\n")
    assert script_modules(tmp_path, "job") == ["room/one", "room/two"]
    assert imported_modules(tmp_path / "vidmem", ["room/two"]) == ["room/two"]
    other = tmp_path / "copy"
    (other / "vidmem/room").mkdir(parents=True)
    (other / "stage").mkdir()
    for path in (*tmp_path.glob("stage/*.py"), *library.glob("*.py")):
        (other / path.relative_to(tmp_path)).write_text(path.read_text())
    assert digest_script(other, "job") == digest_script(tmp_path, "job")
    changed = tmp_path / "changed"
    (changed / "vidmem/room").mkdir(parents=True)
    (changed / "stage").mkdir()
    for path in (*tmp_path.glob("stage/*.py"), *library.glob("*.py")):
        (changed / path.relative_to(tmp_path)).write_text(path.read_text().replace("g = 1", "g = 2"))
    assert digest_script(changed, "job") != digest_script(tmp_path, "job")


def test_every_stage_states_its_code_or_a_recipe(root):
    """The fetch stage is pinned by hashes and commits. Estimate, preflight, gate and their like look again whenever asked."""
    rules = rules_of(root)
    assert len(rules) > 40
    bare = {rule for rule, text in rules.items() if f'digest_of("{rule}")' not in text and f'RECIPES["{rule}"]' not in text}
    feeding = {"sample_clips": "link_clips", "pool_clips": "link_clips", "collect_captions": "compare_captions"}
    feeding["read_training_frames"] = "read_corpus"
    bare -= {rule for rule, fed in feeding.items() if f'RECIPES["{fed}"]' in rules[rule]}
    assert bare == {
        "part",
        "fetch_weights",
        "fetch_model",
        "fetch_corpus",
        "estimate",
        "preflight",
        "gate",
        "find",
        "trial",
        "split",
    }


def test_the_imports_of_every_module_are_those_that_a_parser_finds(root):
    library = root / "workflow_scripts/vidmem"
    modules = [path.relative_to(library).with_suffix("") for path in library.glob("**/*.py")]
    assert len(modules) > 100
    for module in modules:
        named = set()
        for node in nodes_of(library / f"{module}.py"):
            if isinstance(node, ast.ImportFrom) and node.level:
                base = (library / module).parents[node.level - 1].joinpath(*(node.module or "").split("."))
                named |= {base, *(base / alias.name for alias in node.names)}
        expected = {path.relative_to(library).as_posix() for path in named if path.with_suffix(".py").is_file()}
        assert set(relative_imports(library, module.as_posix())) == expected


def test_the_packages_of_every_file_are_those_that_a_parser_finds(root):
    for path in (root / "workflow_scripts").rglob("*.py"):
        nodes = nodes_of(path)
        named = [alias.name for node in nodes if isinstance(node, ast.Import) for alias in node.names]
        named += [node.module for node in nodes if isinstance(node, ast.ImportFrom) and not node.level]
        differing = packages_named_in(path) ^ {name.partition(".")[0] for name in named}
        assert differing <= {"vidmem"}, path  # a program in a string may import the library


def test_the_imports_of_every_script_are_those_that_a_parser_finds(root):
    scripts = root / "workflow_scripts"
    names = [path.stem for path in script_files(scripts)]
    assert len(names) > 35
    for name in names:
        nodes = nodes_of(script_file(scripts, name))
        froms = [node for node in nodes if isinstance(node, ast.ImportFrom) and node.module]
        named = {f"{node.module}.{alias.name}" for node in froms for alias in node.names} | {node.module for node in froms}
        named |= {alias.name for node in nodes if isinstance(node, ast.Import) for alias in node.names}
        paths = {module.removeprefix("vidmem.").replace(".", "/") for module in named if module.startswith("vidmem.")}
        direct = [path for path in paths if (scripts / f"vidmem/{path}.py").is_file()]
        assert script_modules(scripts, name) == imported_modules(scripts / "vidmem", direct)


def test_the_digest_of_packages_follows_their_code_and_not_their_place(tmp_path, monkeypatch):
    digests = []
    for place, code in (("here", "a = 1"), ("there", "a = 1"), ("edited", "a = 2")):
        (tmp_path / place / "package/inner").mkdir(parents=True)
        (tmp_path / place / "package/inner/module.py").write_text(code)
        monkeypatch.setattr("vidmem._base.code_digest.__file__", str(tmp_path / place / "_base/code_digest.py"))
        digests.append(digest_packages.__wrapped__("package"))
    assert digests[0] == digests[1] != digests[2]
