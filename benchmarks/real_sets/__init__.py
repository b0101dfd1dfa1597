"""The labelled sets of real footage and real model output. `benchmarks/repeat_figures.py` is their command."""
