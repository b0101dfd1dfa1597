"""Equations 6 to 8 of Chen et al. (2410.21669) in plain NumPy. A video's prediction is [C, F, H, W], as in the paper."""

import numpy as np


def equation_6(conditional, unconditional):
    return np.sqrt(np.sum((conditional - unconditional) ** 2))


def equation_7(conditional, unconditional):
    return max(equation_6(conditional[:, i], unconditional[:, i]) for i in range(conditional.shape[1]))


def equation_8(conditional, unconditional):
    return max(
        equation_6(conditional[:, i + 1] - conditional[:, i], unconditional[:, i + 1] - unconditional[:, i])
        for i in range(conditional.shape[1] - 1)
    )
