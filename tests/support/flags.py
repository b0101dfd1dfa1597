"""Flat drawings: flags and signs, of which several have the same shapes in other colours."""

import cv2
import numpy as np

WHITE, BLACK, RED, GREEN = (255, 255, 255), (0, 0, 0), (206, 43, 55), (0, 146, 70)
BLUE, YELLOW, ORANGE = (0, 85, 164), (252, 209, 22), (255, 136, 62)
WIDTH, HEIGHT = 192, 128


def _field(colour: tuple[int, int, int]) -> np.ndarray:
    return np.full((HEIGHT, WIDTH, 3), colour, np.uint8)


def upright(*colours: tuple[int, int, int]) -> np.ndarray:
    """Vertical stripes, from the left."""
    return cv2.resize(np.array([colours], np.uint8), (WIDTH, HEIGHT), interpolation=cv2.INTER_NEAREST)


def lying(*colours: tuple[int, int, int]) -> np.ndarray:
    """Horizontal stripes, from the top."""
    return cv2.resize(np.array(colours, np.uint8)[:, None], (WIDTH, HEIGHT), interpolation=cv2.INTER_NEAREST)


def cross(field: tuple[int, int, int], *colours: tuple[int, int, int]) -> np.ndarray:
    """A Nordic cross, and a narrower one within it if there are two colours."""
    flag = _field(field)
    for colour, reach in zip(colours, (14, 7)):
        flag[64 - reach : 64 + reach] = flag[:, 68 - reach : 68 + reach] = colour
    return flag


def disc(field: tuple[int, int, int], colour: tuple[int, int, int], left: int = 96, radius: int = 38) -> np.ndarray:
    return cv2.circle(_field(field), (left, 64), radius, colour, -1, cv2.LINE_AA)


def with_emblem(flag: np.ndarray, colour: tuple[int, int, int]) -> np.ndarray:
    return cv2.circle(flag.copy(), (96, 64), 17, colour, -1, cv2.LINE_AA)


def arrow(colour: tuple[int, int, int]) -> np.ndarray:
    corners = np.array([(30, 46), (110, 46), (110, 16), (170, 64), (110, 112), (110, 82), (30, 82)])
    return cv2.fillPoly(_field(WHITE), [corners], colour, cv2.LINE_AA)


LOOK_ALIKES = {
    "upright stripes": (upright(GREEN, WHITE, RED), upright(BLUE, WHITE, RED)),
    "similar hues": (upright(GREEN, WHITE, RED), upright(GREEN, WHITE, ORANGE)),
    "lying stripes": (lying(RED, WHITE, GREEN), lying(RED, WHITE, BLUE)),
    "mirror images": (upright(GREEN, WHITE, ORANGE), upright(ORANGE, WHITE, GREEN)),
    "cross": (cross(RED, WHITE), cross(BLUE, YELLOW)),
    "double cross": (cross(RED, WHITE, BLUE), cross(BLUE, WHITE, RED)),
    "disc": (disc(WHITE, RED), disc(YELLOW, BLUE)),
    "emblem": (with_emblem(upright(GREEN, YELLOW, RED), GREEN), with_emblem(upright(GREEN, YELLOW, RED), RED)),
    "sign": (arrow(RED), arrow(GREEN)),
    "black sign": (arrow(BLACK), arrow(BLUE)),
}
"""Pairs of different drawings whose grey levels have the same detail."""
