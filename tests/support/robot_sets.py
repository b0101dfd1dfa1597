"""Data sets in LeRobot's layouts, and videos whose frames tell their numbers."""

import json

import numpy as np
import pandas as pd

from long_videos import FPS, write
from trainer_folders import encoded, fill

STEP = 4
"""Grey levels from one frame to the next."""


def counting(first, stop):
    return np.stack([np.full((32, 32, 3), STEP * number, np.uint8) for number in range(first, stop)])


def numbers_of(frames):
    return [round(frame.mean() / STEP + 0.2) for frame in frames]  # the conversion to YUV and back rounds down


def robot_set(root, version, episodes, dtype="video"):
    """Write episodes, each a mapping from camera to frames. The task of episode N is 'task N'."""
    cameras = [*episodes[0]]
    features = {camera: {"dtype": dtype} for camera in cameras}
    info = {"codebase_version": version, "fps": FPS, "features": features, "total_episodes": len(episodes)}
    files = {"meta/info.json": json.dumps(info)}
    listed = pd.DataFrame({"episode_index": number, "tasks": [f"task {number}"]} for number in range(len(episodes)))
    tables = []
    for number, episode in enumerate(episodes):
        tables.append(pd.DataFrame({"episode_index": [number] * len(episode[cameras[0]])}))
        for camera in cameras if dtype == "image" else ():
            tables[-1][camera] = [{"bytes": encoded(frame), "path": "frame.png"} for frame in episode[camera]]
    videos = cameras if dtype == "video" else []
    if version.startswith("v2"):
        for number, episode in enumerate(episodes):
            files[f"data/chunk-000/episode_{number:06d}.parquet"] = tables[number].to_parquet()
            for camera in videos:
                write(root / f"videos/chunk-000/{camera}/episode_{number:06d}.mp4", episode[camera])
        return fill(root, files | {"meta/episodes.jsonl": listed.to_json(orient="records", lines=True)})
    times = np.cumsum([0, *map(len, tables)]) / FPS
    listed[["data/chunk_index", "data/file_index"]] = 0
    for camera in videos:
        write(
            root / f"videos/{camera}/chunk-000/file-000.mp4", np.concatenate([episode[camera] for episode in episodes]), crf=0
        )
        listed[[f"videos/{camera}/chunk_index", f"videos/{camera}/file_index"]] = 0
        listed[f"videos/{camera}/from_timestamp"] = times[:-1]
        listed[f"videos/{camera}/to_timestamp"] = times[1:]
    files["data/chunk-000/file-000.parquet"] = pd.concat(tables).to_parquet(index=False, row_group_size=7)
    return fill(root, files | {"meta/episodes/chunk-000/file-000.parquet": listed.to_parquet()})
