"""All that a loader gives a training is read, and no more. Where that cannot be shown, the doubt is kept."""

import itertools
import random

import datasets
import numpy as np
import pytest
import torch
from accelerate.data_loader import prepare_data_loader, skip_first_batches
from torch.utils import data
from tqdm import tqdm

from photographs import photograph
from refusals import refused
from vidmem._api import stream_end
from vidmem._api.loaders import reading_of
from vidmem._api.random_states import random_states
from vidmem._api.real_data import real_items
from vidmem._config.coverage import LOADER_DOUBT

ITEMS = torch.arange(7)
IMAGES = [torch.tensor(photograph(number, 64)).permute(2, 0, 1) / 255 for number in range(6)]


class Stream(data.IterableDataset):
    def __init__(self, make=lambda: ITEMS, **attributes):
        self.make = make
        vars(self).update(attributes)

    def __iter__(self):
        return iter(self.make())


class Drawing(data.Sampler):
    """A sampler of the user: `draw` gives its epoch from its attributes."""

    def __init__(self, draw, **attributes):
        self.draw = draw
        vars(self).update(attributes)

    def __iter__(self):
        return iter(self.draw(self))


class Buckets(data.BatchSampler):
    """Batches of even or of odd items. Each epoch drops another one."""

    def __init__(self):
        self.batch_size, self.drop_last, self.random = 2, True, random.Random(0)

    def __iter__(self):
        return iter([[0, 2], [4, 6], self.random.sample([1, 3, 5], 2)])


def of_rank_one(loader):
    return prepare_data_loader(loader, num_processes=2, process_index=1)


def with_sampler(sampler):
    return data.DataLoader(ITEMS, 2, sampler=sampler)


def read(loader):
    reading = reading_of(loader, "training")
    return sorted(torch.hstack([*reading.whole]).tolist()), reading.doubt


WHOLE = {
    "plain": lambda: data.DataLoader(ITEMS, 3),
    "without batches": lambda: data.DataLoader(ITEMS, None, shuffle=True),
    "shuffled, without its last batch": lambda: data.DataLoader(ITEMS, 3, shuffle=True, drop_last=True),
    "with replacement": lambda: with_sampler(data.WeightedRandomSampler([1] * 7, 4)),
    "one rank's share": lambda: with_sampler(data.DistributedSampler(ITEMS, 2, 1)),
    "one rank's share by another library": lambda: with_sampler(Drawing(lambda own: range(own.rank, 7, 2), rank=1)),
    "an endless sampler": lambda: with_sampler(Drawing(lambda own: itertools.cycle(range(7)))),
    "an endless share": lambda: with_sampler(Drawing(lambda own: itertools.cycle(range(own.rank, 7, 2)), rank=0, world_size=2)),
    "a sampler of batches": lambda: data.DataLoader(ITEMS, None, sampler=data.BatchSampler(range(7), 2, True)),
    "in a progress bar": lambda: tqdm(with_sampler(data.DistributedSampler(ITEMS, 2, 1)), disable=True),
    "prepared by accelerate": lambda: of_rank_one(data.DataLoader(ITEMS, 2, shuffle=True)),
    "resumed by accelerate": lambda: skip_first_batches(of_rank_one(data.DataLoader(ITEMS, 2)), 1),
    "buckets that accelerate shares out": lambda: of_rank_one(data.DataLoader(ITEMS, batch_sampler=Buckets())),
    "a stream": lambda: data.DataLoader(Stream(), 3, drop_last=True),
    "a stream that accelerate shares out": lambda: of_rank_one(data.DataLoader(Stream(), 2)),
    "a stream that accelerate dispatches": lambda: prepare_data_loader(data.DataLoader(Stream(), 2), put_on_device=True),
}
SUBSETS = {
    "random": lambda: with_sampler(data.SubsetRandomSampler([2, 0, 1])),
    "by weights": lambda: with_sampler(data.WeightedRandomSampler([1, 1, 1, 0, 0, 0, 0], 2)),
    "by a shorter source": lambda: with_sampler(data.RandomSampler(range(3))),
    "distributed": lambda: with_sampler(data.DistributedSampler(range(3), 2, 1)),
    "distributed by the user": lambda: with_sampler(Drawing(lambda own: range(own.rank, 3, 2), rank=1, num_replicas=2)),
    "in the user's batches": lambda: data.DataLoader(ITEMS, batch_sampler=[[1], [0, 2]]),
    "prepared by accelerate": lambda: of_rank_one(with_sampler(data.SubsetRandomSampler([2, 0, 1]))),
}
UNPROVEN = {
    "a part at random": lambda: with_sampler(Drawing(lambda own: random.sample(range(6), 2))),
    "a share that is fixed": lambda: with_sampler(Drawing(lambda own: [1, 3, 5], rank=1, world_size=2)),
    "a stream with a rank": lambda: data.DataLoader(Stream(rank=0, world_size=2), 2),
    "a wrapper of a share": lambda: Stream(loader=with_sampler(data.DistributedSampler(ITEMS, 2, 1))),
}


@pytest.mark.parametrize("name", WHOLE)
def test_each_item_comes_once(name):
    assert read(WHOLE[name]()) == (ITEMS.tolist(), "")


@pytest.mark.parametrize("name", SUBSETS)
def test_a_sampler_of_a_subset_keeps_the_other_items_out(name):
    assert read(SUBSETS[name]()) == ([0, 1, 2], "")


@pytest.mark.parametrize("name", UNPROVEN)
def test_a_loader_that_may_give_more_is_in_doubt(name):
    assert read(UNPROVEN[name]())[1]


def test_the_wrapper_of_lightning_keeps_a_subset(monkeypatch):
    distributed = pytest.importorskip("lightning.fabric.utilities.distributed")
    monkeypatch.setenv("WORLD_SIZE", "2")
    sampler = distributed.DistributedSamplerWrapper(data.SubsetRandomSampler([5, 1, 3]), num_replicas=2, rank=0)
    assert read(with_sampler(sampler)) == ([1, 3, 5], "")


def test_among_ranks_a_stream_or_a_subset_may_be_a_share(monkeypatch):
    monkeypatch.setenv("WORLD_SIZE", "2")
    shares = data.DataLoader(Stream()), with_sampler([0, 2]), data.DataLoader(data.Subset(ITEMS, [0, 2]))
    assert all(read(loader)[1] for loader in shares)
    assert not read(data.DataLoader(ITEMS))[1]


def test_a_stream_of_the_hub_that_is_split_by_node_is_whole():
    from datasets.distributed import split_dataset_by_node

    share = split_dataset_by_node(datasets.Dataset.from_dict({"n": range(7)}).to_iterable_dataset(), 1, 2)
    reading = reading_of(share, "training")
    assert ([row["n"] for row in reading.whole], reading.doubt, reading.ends) == (ITEMS.tolist(), "", True)
    assert [row["n"] for row in share] == [1, 3, 5]


def test_the_users_sampler_keeps_its_state_and_its_batches():
    sampler = Buckets()
    state = sampler.random.getstate()
    batches = [*reading_of(data.DataLoader(ITEMS, batch_sampler=sampler), "training").whole]
    assert all(len({*(batch % 2).tolist()}) == 1 for batch in batches)
    assert sampler.random.getstate() == state


class Augmented:
    """A data set whose index never fails."""

    def __init__(self, change, length=6):
        self.change, self.length, self.n_reads = change, length, 0

    def __len__(self):
        return self.length

    def __getitem__(self, number):
        self.n_reads += 1
        return {"image": self.change(IMAGES[number % 6]), "caption": random.choice(["", "a photograph"])}


def cropped(image):
    top, left = random.randrange(17), random.randrange(17)
    return image[:, top : top + 48, left : left + 48]


def recoloured(image):
    image = image.flip(-1) if random.random() < 0.5 else image
    return (image * random.uniform(0.7, 1.3) + 0.05 * torch.randn_like(image)).clamp(0, 1)


def shuffled(dataset):
    return Stream(lambda: (dataset[number] for number in random.sample(range(6), 6)))


FORMS = {
    "a data set": lambda dataset: dataset,
    "a loader": lambda dataset: data.DataLoader(dataset, 4, shuffle=True),
    "a stream": shuffled,
    "a loader of a stream": lambda dataset: data.DataLoader(shuffled(dataset), 4),
}


def stored(value, tmp_path):
    """The number of stored items, and the doubt."""
    keys = real_items(value, tmp_path / "training", is_searched=True)
    return len([*(tmp_path / "training").iterdir()]), keys.get(LOADER_DOUBT, "")


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("change", [cropped, recoloured])
def test_a_second_read_tells_crops_from_other_augmentations(tmp_path, form, change):
    random.seed(0)
    torch.manual_seed(0)
    before = random_states()
    count, doubt = stored(FORMS[form](Augmented(change)), tmp_path)
    assert (count, bool(doubt)) == (6, change is cropped)
    assert random_states() == before


def test_the_second_read_is_short(tmp_path):
    dataset = Augmented(recoloured, 200)
    stored(data.DataLoader(dataset, 4), tmp_path)
    assert dataset.n_reads == 232


def test_only_a_generator_of_files_is_known_to_be_whole(tmp_path):
    np.save(tmp_path / "one.npy", IMAGES[0])
    assert LOADER_DOUBT not in real_items(tmp_path.glob("*.npy"), tmp_path / "files", is_searched=True)
    assert stored((image for image in IMAGES), tmp_path)[1]


def test_a_finite_stream_keeps_its_repeats(tmp_path):
    assert stored(Stream(lambda: IMAGES * 50), tmp_path) == (300, "")


def resampled(change):
    return (change(random.choice(IMAGES)) for _ in itertools.count())


ENDLESS = {
    "resampled": lambda: data.DataLoader(Stream(lambda: resampled(torch.clone)), 4),
    "with crops": lambda: Stream(lambda: resampled(cropped)),
    "a generator with noise": lambda: resampled(recoloured),
    "a generator of files": lambda: (__file__ for _ in itertools.count()),
    "a cycle": lambda: itertools.cycle(IMAGES),
    "a length that stands for it": lambda: data.DataLoader(Augmented(torch.clone, 10**9)),
    "a length that is only long": lambda: Augmented(torch.clone, 10**6),
    "a sampler of a subset": lambda: data.DataLoader(IMAGES, sampler=Drawing(lambda own: itertools.cycle([0, 1]))),
}


@pytest.mark.parametrize("name", ENDLESS)
def test_an_endless_loader_is_refused(tmp_path, monkeypatch, name):
    monkeypatch.setattr(stream_end, "PATIENCE", 150)
    refused(lambda: stored(ENDLESS[name](), tmp_path), "endless", "training", "files")


def test_a_long_stream_of_new_items_is_read(tmp_path, monkeypatch):
    monkeypatch.setattr(stream_end, "PATIENCE", 40)
    assert stored(Stream(lambda: (IMAGES[0].roll(shift) for shift in range(60))), tmp_path) == (60, "")
