"""Equations 1 to 5 of Chen et al. 2410.21669 in plain NumPy, written from the text. Nothing here imports vidmem."""

import numpy as np


def cosine(one, other):
    norms = np.linalg.norm(one) * np.linalg.norm(other)
    return float(np.dot(one, other) / norms) if norms else 0.0


def vsscd(sample, video):
    return cosine(np.concatenate(sample), np.concatenate(video))


def gsscd(sample, video):
    return max(cosine(one, other) for one in sample for other in video)


def flow_similarity(one, other):
    norms = np.linalg.norm(one, axis=0) * np.linalg.norm(other, axis=0)
    return np.divide((one * other).sum(axis=0), norms, out=np.zeros_like(norms), where=norms > 0).mean()


def ofs(sample, video, k, dropped_of_sample=(), dropped_of_video=()):
    """None if no window is left."""
    means = [
        np.mean([flow_similarity(sample[i + n], video[j + n]) for n in range(k)])
        for i in range(len(sample) - k + 1)
        for j in range(len(video) - k + 1)
        if not any(dropped_of_sample[i : i + k]) and not any(dropped_of_video[j : j + k])
    ]
    return max(means, default=None)


def entropy(flow):
    degrees = np.degrees(np.arctan2(flow[1], flow[0]))[np.linalg.norm(flow, axis=0) > 0]
    counts, _ = np.histogram((degrees + 22.5) % 360, bins=8, range=(0, 360))
    return -sum(count / len(degrees) * np.log2(count / len(degrees)) for count in counts if count)


def dropped(flows):
    """Whether each flow of square frames is static or a pan."""
    return [np.linalg.norm(flow, axis=0).mean() < 0.0005 * np.hypot(*flow.shape[1:]) or entropy(flow) < 1 for flow in flows]
