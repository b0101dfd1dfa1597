"""Seeded images of narrow domains, in which different items look alike; and slightly changed copies of them."""

import cv2
import numpy as np

from image_pairs import photograph


def _bent(image, stream, pixels, knots):
    side = len(image)
    shifts = cv2.resize(stream.normal(0, pixels, (knots, knots, 2)), (side, side), interpolation=cv2.INTER_CUBIC)
    places = np.dstack(np.meshgrid(range(side), range(side))) + shifts
    return cv2.remap(image, places.astype(np.float32), None, cv2.INTER_LINEAR, borderMode=cv2.BORDER_REFLECT)


def portrait(seed):
    """One symmetric face, with other proportions for each seed."""
    half = photograph(side=512)[10:234, 112:224]
    return _bent(np.hstack([half, half[:, ::-1]]), np.random.default_rng(seed), 3, 8)


def shoe(seed):
    """One outline in profile on white, with another surface for each seed."""
    stream = np.random.default_rng(seed)
    outline = np.array([(20, 60), (70, 70), (95, 55), (150, 115), (205, 135), (205, 165), (20, 165)])
    is_shoe = cv2.fillPoly(np.zeros((224, 224, 3), np.uint8), [outline + stream.integers(-2, 3, (7, 2))], (1, 1, 1))
    surface = cv2.resize(stream.normal(0, 25, (30, 30)), (224, 224))[..., None] + (110, 80, 60)
    return np.where(is_shoe, surface.clip(0, 255), 255).astype(np.uint8)


def icon(seed):
    """A letter on a disc, for seeds up to 25."""
    disc = cv2.circle(np.full((128, 128, 3), 255, np.uint8), (64, 64), 60, (80, 210, 215), -1, cv2.LINE_AA)
    return cv2.putText(disc, chr(ord("A") + seed), (44, 84), cv2.FONT_HERSHEY_SIMPLEX, 2, (255, 255, 255), 6, cv2.LINE_AA)


def digit(seed):
    """A seven of 28 pixels on black, in another hand for each seed."""
    stream = np.random.default_rng(seed)
    stroke = np.array([(28, 40), (32, 26), (82, 26), (64, 58), (50, 92)])
    drawn = cv2.polylines(np.zeros((112, 112, 3), np.uint8), [stroke], False, (255, 255, 255), 10)
    return cv2.resize(_bent(drawn, stream, 4, 6), (28, 28), interpolation=cv2.INTER_AREA)


def planted(image, seed=0, noise_levels=4):
    """A copy that is shifted by a pixel, a little paler, and noisy."""
    shifted = np.pad(image, ((1, 0), (1, 0), (0, 0)), mode="edge")[:-1, :-1]
    noise = np.random.default_rng(seed).normal(0, noise_levels, (*image.shape[:2], 1))
    return (0.92 * shifted + 10 + noise).clip(0, 255).astype(np.uint8)
