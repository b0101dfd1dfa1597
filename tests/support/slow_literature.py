"""The pixel rules of the literature, one pair at a time. Nothing of the library is used here."""

import math

import numpy as np


def sorted_distances(sample, training):
    return sorted(math.sqrt(((np.asarray(sample, float) - np.asarray(image, float)) ** 2).sum()) for image in training)


def counts_for_f_mem(distances):
    return 3 * distances[0] < distances[1]


def counts_for_carlini(distances):
    return distances[0] < 0.5 * sum(distances[:50]) / 50
