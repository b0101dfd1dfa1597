"""What the rule find_sources takes."""

from vidmem._base.code_digest import digest_modules
from vidmem._base.code_location import library_of
from vidmem._listing.source_names import column_of, setting_of

SOURCES_SETTING = setting_of(config)
# This module tells regularization images from training images. The rest of the listing reaches the rule through its inputs.
REGULARIZATION_CODE = digest_modules(library_of(this_run.scripts), ["_listing/examples/trainer_folders"])


def digest_of_source_tables(wildcards):
    """Digest of the tables that may have the column of sources. No shard changes when somebody edits that column."""
    if not column_of(SOURCES_SETTING):
        return ""
    from vidmem._listing.source_column import tables_of

    datasets = config["corpora"][wildcards.corpus]["sources"]
    return digest_files(*(str(table) for dataset in datasets for table in tables_of(dataset)))
