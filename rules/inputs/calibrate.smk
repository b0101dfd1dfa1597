"""What the rule find_sources takes."""

from vidmem._base.code_digest import digest_modules
from vidmem._base.code_location import library_of
from vidmem._inputs.listing.source_names import column_of, setting_of

SOURCES_SETTING = setting_of(config)
# These modules tell regularization images from training images. The trainers' names of samples are left out on purpose:
# they change often, and matter only for a trainer's samples inside a folder of regularization images.
REGULARIZATION_MODULES = [f"_inputs/listing/examples/{name}" for name in ("trainer_folders", "set_files", "part_names")]
REGULARIZATION_CODE = digest_modules(library_of(this_run.scripts), REGULARIZATION_MODULES)


def digest_of_source_tables(wildcards):
    """Digest of the tables that may have the column of sources. No shard changes when somebody edits that column."""
    if not column_of(SOURCES_SETTING):
        return ""
    from vidmem._inputs.listing.source_column import tables_of

    datasets = config["corpora"][wildcards.corpus]["sources"]
    return digest_files(*(str(table) for dataset in datasets for table in tables_of(dataset)))
