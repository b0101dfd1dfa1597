"""Small images and a video, as a Python program would pass them."""

import numpy as np

from long_videos import seconds
from trainer_folders import view

VIDEO = seconds("one", 0, 0.5)[:, :48, :64]
IMAGES = np.stack([view(number, 48, 64) for number in range(5)])
