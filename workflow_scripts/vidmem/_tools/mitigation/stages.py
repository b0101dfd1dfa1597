"""The stages of a mitigation; see _run/opened.py.

They import torch inside their functions, because a job must first claim its `device`.
"""

from __future__ import annotations

import json

from ..._audit.extract.descriptors import describer, preset_named
from ..._base.identity import hash_text
from ..._base.logs import progress
from ..._base.machine.devices import Device, torch_device
from ..._base.store import load_table, save_csv, save_table, save_text
from ..._models.saved_files import with_commits
from ..._models.stages.generate import sample_files
from ..._run import paths
from ..._run.opened import OpenRun


def mitigate_clips(run: OpenRun, mitigation: str, shard: int, device: Device) -> None:
    """Generate one shard of the most copied prompts again, with text embeddings that are adjusted at the first step."""
    import torch

    from ..._models.generation.adapter import adapter_of
    from ..._models.generation.shard import ClipSet, ClipSetFiles, generate_clip_set, prompts_of_shard, requests_of
    from .adjustment import AdjustmentPlan, adjust_embeddings, adjusted_requests, adjustment_table, mark_undefined
    from .comparison import harmless_magnitude, most_copied

    torch.set_num_threads(run.threads)
    spec = run.parameters["spec"]
    plan = run.parameters["mitigation"]
    seed = run.parameters["seed"]
    model = plan["model"]
    clips = f"mitigated-{mitigation}"
    record = run.path(paths.MODEL_RECORD, model=model)
    model_files = record.read_text(encoding="utf-8")
    chosen = most_copied(load_table(run.path(paths.PROMPTS, model=model)), plan["prompts"], plan["splits"])
    prompts = prompts_of_shard(chosen, shard, run.parameters["shards"])
    adapter = adapter_of(with_commits(spec, record), run.audit.model(model), seed, torch_device(device))

    target = harmless_magnitude(run.audit.path(paths.DETECTORS, model=model), plan["objective"], plan["target"])
    steps = AdjustmentPlan(plan["objective"], target, plan["steps"], plan["rate"])
    requests = requests_of(prompts, plan["samples"])
    adjusted = list(progress(adjust_embeddings(adapter, requests, steps), "adjust", len(requests), "clip"))
    save_table(run.path(paths.ADJUSTMENTS, set=clips, shard=shard), adjustment_table(adjusted, target))

    provenance = {**spec, "model_files": hash_text(model_files)[:16], "mitigation": plan, "target": target}
    recipe = json.dumps([run.parameters["recipe"], provenance, seed], sort_keys=True)
    provenance |= {"device": device.kind, "gpu": device.gpu, "run_seed": seed}
    about = ClipSet(clips, model, spec["size"], spec["fps"], seed, provenance)
    files = ClipSetFiles(*sample_files(run, clips, shard))
    generate_clip_set(files, adapter, adjusted_requests(adjusted), recipe, mark_undefined(prompts, adjusted), about)


def hidden(run: OpenRun, device: Device) -> None:
    """Try to bring back the copies that each mitigation removed. Write the table, and the page that the workflow prints."""
    import torch

    from ..._report.exhibits.run import Run
    from .hidden import challenge, hidden_lines, hidden_table

    torch.set_num_threads(run.threads)
    table = run.path(paths.HIDDEN, ending="csv")
    page = run.path(paths.HIDDEN, ending="txt")
    for earlier in (table, page):  # a failure must not leave an older answer
        earlier.unlink(missing_ok=True)
    results = Run.of(run)
    found = {}
    for name, plan in run.audit.mitigations.items():
        preset = preset_named(run.audit.preset_of(f"generated-{plan['model']}"))
        found[name] = challenge(results, run.config, name, describer(preset, run.weights, run.threads), device)
    save_csv(table, hidden_table(found, results.interval))
    save_text(page, "\n".join(line for name, tried in found.items() for line in hidden_lines(name, tried)) + "\n")
