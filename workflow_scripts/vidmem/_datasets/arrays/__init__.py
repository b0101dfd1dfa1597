"""Images and videos that are stored as arrays or tensors. `containers` reads the file formats."""
