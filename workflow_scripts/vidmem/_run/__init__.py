"""The folder of a run. Every command and the workflow open it through `RunFolder`, in `door.py`."""
