"""Write or load a data set with LeRobot itself. It runs in LeRobot's environment, whose versions conflict with vidmem's.

python lerobot_program.py write ROOT FRAMES.npy video|image
python lerobot_program.py load ROOT EPISODES_AS_JSON FRAMES.npz
"""

import json
import sys

import numpy as np

CAMERAS = ("observation.images.top", "observation.images.wrist")
FPS = 30


def write(root, frames, dtype):
    """`frames` names an array uint8 [episodes, cameras, T, H, W, 3]."""
    from lerobot.datasets.lerobot_dataset import CODEBASE_VERSION, LeRobotDataset

    episodes = np.load(frames)
    about = {"dtype": dtype, "shape": episodes.shape[3:], "names": ["height", "width", "channels"]}
    features = {camera: dict(about) for camera in CAMERAS}
    dataset = LeRobotDataset.create("local/set", FPS, features, root=root, video_backend="pyav")
    for number, episode in enumerate(episodes):
        for views in zip(*episode):
            if CODEBASE_VERSION.startswith("v2"):
                dataset.add_frame(dict(zip(CAMERAS, views)), f"task {number}")
            else:
                dataset.add_frame(dict(zip(CAMERAS, views), task=f"task {number}"))
        dataset.save_episode()
    if not CODEBASE_VERSION.startswith("v2"):
        dataset.finalize()


def load(root, episodes, destination):
    """Save the frames that the loader gives for each list of episodes, under 'SIDE TASK CAMERA'."""
    from lerobot.datasets.lerobot_dataset import LeRobotDataset

    found = {}
    for side, numbers in json.loads(episodes).items():
        dataset = LeRobotDataset("local/set", root=root, episodes=numbers, video_backend="pyav")
        for index in range(len(dataset)):
            row = dataset[index]
            for camera in CAMERAS:
                found.setdefault(f"{side} {row['task']} {camera}", []).append(255 * row[camera].permute(1, 2, 0).numpy())
    np.savez(destination, **found)


if __name__ == "__main__":
    {"write": write, "load": load}[sys.argv[1]](*sys.argv[2:])
