"""A cheap optical flow, for tests in which flow is computed but no assertion depends on how good it is."""

from unittest import mock

import cv2


def rough_flow():
    """A context in which this process runs DIS with its fastest preset. That is about seven times cheaper."""
    return mock.patch.object(cv2, "DISOPTICAL_FLOW_PRESET_MEDIUM", cv2.DISOPTICAL_FLOW_PRESET_ULTRAFAST)
