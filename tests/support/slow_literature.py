"""The pixel rules of the literature, one pair at a time. Nothing of the library is used here."""

import math

import numpy as np


def sorted_distances(sample, training):
    return sorted(math.sqrt(((np.asarray(sample, float) - np.asarray(image, float)) ** 2).sum()) for image in training)


def counts_for_f_mem(distances):
    return 3 * distances[0] < distances[1]


def counts_for_carlini(distances):
    return distances[0] < 0.5 * sum(distances[:50]) / 50


def n_distinct(counts, samples, training, leave_one_out=False):
    """How many different training images are nearest to the samples that count. To be left out, sample n is image n."""
    found = set()
    for number, sample in enumerate(samples):
        others = np.delete(training, number, 0) if leave_one_out else training
        if counts(sorted_distances(sample, others)):
            found.add(min((sorted_distances(sample, [image]), image.tobytes()) for image in others)[1])
    return len(found)
