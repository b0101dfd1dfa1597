"""`vidmem.invert`: InvMM for a folder of items and one model, in this process. Start with call.py."""
