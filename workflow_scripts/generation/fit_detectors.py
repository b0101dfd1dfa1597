"""Make the detectors of a model and the one-step score of every prompt from the probes of the first step.

The guard and the mitigations of the model use the detectors.
"""

from vidmem._base.logs import start_logging
from vidmem._base.store import load_table, load_tables, save_table
from vidmem._video_paper.detection.detectors import save_detectors
from vidmem._video_paper.detection.evaluation import one_step_scores
from vidmem._video_paper.detection.probed_model import ProbedModel


def fit_detectors(inputs, name: str, planted: int, call: dict, output) -> None:
    model = ProbedModel(load_table(inputs.prompts), load_table(inputs.negatives), load_tables(inputs.probes))
    save_detectors(output.detectors, model.detectors(name, planted, call))
    save_table(output.one_step, one_step_scores(model.probes, model.audited))


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params = snakemake.params
    fit_detectors(snakemake.input, snakemake.wildcards.model, params.planted, params.call, snakemake.output)
