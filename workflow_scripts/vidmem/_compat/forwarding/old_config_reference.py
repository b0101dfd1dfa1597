"""The command of releases up to 0.3.0 that wrote the pages of the configuration: `vidmem.planning.config_reference`."""

from __future__ import annotations

import argparse
from pathlib import Path

from ..._base.store import save_text
from ..._config.schema import load_schema
from ..._reference.configuration import reference_pages
from ..._workflow.registries import registered_names


def main(arguments: list[str] | None = None) -> None:
    """Write the pages. The command line names the schema and the folder of the pages."""
    parser = argparse.ArgumentParser(description=main.__doc__)
    parser.add_argument("schema", type=Path)
    parser.add_argument("folder", type=Path)
    options = parser.parse_args(arguments)
    for name, text in reference_pages(load_schema(options.schema, registered_names())).items():
        save_text(options.folder / name, text)


if __name__ == "__main__":
    main()
