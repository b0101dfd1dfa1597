"""What the rule find_sources takes, and what is checked before the first job."""

from vidmem._datasets.source_names import column_of, setting_of

SOURCES_SETTING = setting_of(config)


def digest_of_source_tables(wildcards):
    """Digest of the tables that may have the column of sources. No shard changes when somebody edits that column."""
    if not column_of(SOURCES_SETTING):
        return ""
    from vidmem._datasets.source_column import tables_of

    datasets = config["corpora"][wildcards.corpus]["sources"]
    return digest_files(*(str(table) for dataset in datasets for table in tables_of(dataset)))


def check_sources():
    """Name the training sources that jobs will go by, and stop the run if the setting finds none."""
    jobs = plan.due()
    corpora = {job.wildcards.corpus for job in jobs if job.rule_name == "find_sources"}
    corpora |= {DEDUPLICATED for job in jobs if job.rule_name == "split"}
    for corpus in sorted(corpora):
        from vidmem._workflow.setup.training_sources import source_lines

        try:
            lines = source_lines(config, corpus)
        except VidmemError as error:
            if "training_sources" not in config:
                continue  # a list may be gone after it was read, and the job needs only the stored names
            raise WorkflowError(f"The configuration does not hold.\n{error}") from None
        for line in lines:
            print(line, file=sys.stderr)
