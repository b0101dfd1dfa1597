"""One rank of a distributed program that uses vidmem.Memorization. It writes what it got to FOLDER/<rank>.json.

python metric_ranks.py plain|lightning FOLDER, with RANK, WORLD_SIZE, MASTER_ADDR and MASTER_PORT in the environment
"""

import json
import os
import sys
from datetime import timedelta
from pathlib import Path

import torch
import torch.distributed as distributed

import vidmem
from metric_data import HELD_OUT, OPTIONS, SAMPLES, TRAINING, defined


def outcome(metric, *batches):
    metric.reset()
    for batch in batches:
        metric.update(batch)
    try:
        return defined(metric.compute())
    except vidmem.VidmemError as error:
        return str(error)


def outcome_alone(metric):
    """What rank 0 gets if no other calls the metric. The timeout is short only here, so a slow machine fails nothing."""
    store = distributed.group.WORLD.get_group_store()
    usual = store.timeout
    store.set_timeout(timedelta(seconds=1))
    got = outcome(metric, SAMPLES)
    store.set_timeout(usual)
    return got


def shared_folder(rank, folder):
    """A folder into which each rank has saved its half of the samples."""
    folder.mkdir(exist_ok=True)
    torch.save(SAMPLES[2 * rank : 2 * rank + 2].clone(), folder / f"{'ab'[rank]}.pt")
    return folder


def plain(rank, folder):
    distributed.init_process_group("gloo")
    metric = vidmem.Memorization(TRAINING, HELD_OUT, **OPTIONS)
    got = {"uneven": outcome(metric, *([SAMPLES[3:]], [SAMPLES[:1], SAMPLES[1:3]])[rank])}
    got["files"] = sorted(set(metric.result.matches["generated_file"]))
    got["rank 0 has none"] = outcome(metric, *([], [SAMPLES])[rank])
    got["rank 1 has none"] = outcome(metric, *([SAMPLES], [])[rank])
    got["one folder"] = outcome(metric, shared_folder(rank, Path(folder, "samples")))
    got["none"] = outcome(metric)
    got["error"] = outcome(vidmem.Memorization(iter(()), **OPTIONS), SAMPLES)
    if rank == 0:
        got["forgotten"] = outcome_alone(metric)
        got["alone"] = outcome(vidmem.Memorization(TRAINING, HELD_OUT, sync_on_compute=False, **OPTIONS), SAMPLES)
    total = torch.ones(1)
    distributed.all_reduce(total)  # as the next step of a training, in which rank 1 has waited
    got |= {"total": total.item(), "afterwards": outcome(metric, SAMPLES[2 * rank : 2 * rank + 2])}
    distributed.destroy_process_group()
    return got


def in_lightning(rank, folder):
    import lightning

    class Model(lightning.LightningModule):
        """Its samples are those of SAMPLES in the first epoch, and only copies in the second."""

        def __init__(self, loader):
            super().__init__()
            self.net = torch.nn.Conv2d(3, 3, 1)
            self.memorization = vidmem.Memorization(training=loader, held_out=HELD_OUT, **OPTIONS)

        def training_step(self, batch):
            return (self.net(batch) - batch).square().mean()

        def validation_step(self, numbers):
            self.memorization.update((TRAINING if self.current_epoch else SAMPLES)[numbers])

        def on_validation_epoch_end(self):
            self.log_dict(self.memorization.compute())
            self.memorization.reset()

        def configure_optimizers(self):
            return torch.optim.SGD(self.parameters(), 0.1)

    loader = torch.utils.data.DataLoader(TRAINING, sampler=torch.utils.data.DistributedSampler(TRAINING, 2, rank))
    logger = lightning.pytorch.loggers.CSVLogger(folder, "log", "")
    quiet = {"enable_progress_bar": False, "enable_model_summary": False, "num_sanity_val_steps": 0}
    trainer = lightning.Trainer(
        accelerator="cpu", devices=2, strategy="ddp", max_epochs=2, logger=logger, default_root_dir=folder, **quiet
    )
    trainer.fit(Model(loader), loader, torch.utils.data.DataLoader(range(4)))
    return defined({name: value.item() for name, value in trainer.callback_metrics.items()})


if __name__ == "__main__":
    kind, folder = sys.argv[1:]
    rank = int(os.environ["RANK"])
    Path(folder, f"{rank}.json").write_text(json.dumps(plain(rank, folder) if kind == "plain" else in_lightning(rank, folder)))
