"""A stored audit keeps its samples if the user's files are restored from a backup, and sees a file that was replaced."""

import shutil

from changed_files import replace_unnoticed, restore_from_backup
from forked_snakemake import command
from museum.make import GENERATED, LAST_RELEASE, MUSEUM, unpack
from stated_facts import assert_states


def test_restored_files_repeat_nothing_and_replaced_ones_stop_the_run(root, weights, tmp_path):
    unpack(MUSEUM / f"generated/{LAST_RELEASE}.tar.xz", tmp_path)
    shutil.copytree(root / "reference_models/text-to-image", tmp_path / "model")
    (tmp_path / "results/weights").symlink_to(weights)
    first = command(tmp_path, *GENERATED)
    assert first.returncode == 0, first.text

    restore_from_backup(tmp_path / "clips", tmp_path / "model")
    again = command(tmp_path, *GENERATED)
    assert (again.returncode, "Nothing to be done" in again.text) == (0, True), again.text

    replace_unnoticed(next(tmp_path.glob("clips/*.jpg")))
    replace_unnoticed(next(tmp_path.glob("model/unet/*.safetensors")))
    assert_states(command(tmp_path, *GENERATED).text, "would replace costly results", "the files of the model", "the real data")
