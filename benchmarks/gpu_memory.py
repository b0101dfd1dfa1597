"""Print the tables of benchmarks/gpu.md. It needs no GPU and no weights, but `extraction` needs torchvision."""

import argparse
import sys
from pathlib import Path

sys.path[:0] = [str(Path(__file__).parents[1] / folder) for folder in ("workflow_scripts", "tests/support")]

from real_sizes import extraction, shipped
from real_sizes.hollow_gpu import HollowGpu
from vidmem._audit.search.exact_gpu import QUERY_ROWS, ROWS


def print_row(*cells: object) -> None:
    print(f"| {' | '.join(map(str, cells))} |", flush=True)


def print_header(*names: str) -> None:
    names += ("peak, GB", "largest tensor, million values", "largest kernel batch")
    print_row(*names)
    print_row(*["---"] * len(names))


def figures(gpu: HollowGpu) -> tuple[str, str, str]:
    batch = max(gpu.kernels.batches.values(), default=0)
    return f"{gpu.peak_bytes / 1e9:.1f}", f"{max(gpu.kernels.elements.values()) / 1e6:,.0f}", f"{batch:,}" if batch else "–"


def print_models(section: str) -> None:
    from real_sizes.jobs import rehearse_generation, rehearse_inversion

    print_header("configuration and model", "dtype", "offload", "batch")
    for name, (model, config) in shipped.entries(section).items():
        if section == "models":
            done = rehearse_generation(model, config["detection"], shipped.usable_bytes(name))
        else:
            done = rehearse_inversion(model, shipped.usable_bytes(name))
        print_row(f"`{name}`", model["dtype"], model.get("offload", "none"), done.batch, *figures(done.gpu))


def print_extraction() -> None:
    print_header("work", "input")
    longest = {job[:2]: job for job in shipped.flow_jobs()}
    for (estimator, (height, width)), job in longest.items():
        print_row(f"`{estimator}`", f"{height} × {width}", *figures(extraction.rehearse_flow(*job)))
    for preset, batch in shipped.descriptor_jobs():
        print_row(f"`{preset}`", f"{batch} frames", *figures(extraction.rehearse_descriptors(preset, batch)))
    gpu = extraction.rehearse_search([1] * QUERY_ROWS, [1] * ROWS)
    print_row("exact search", f"{QUERY_ROWS:,} × {ROWS:,} frames", *figures(gpu))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("table", choices=["models", "inversions", "extraction"])
    table = parser.parse_args().table
    if table == "extraction":
        print_extraction()
    else:
        print_models(table)
