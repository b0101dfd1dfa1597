import pytest


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path, monkeypatch):
    """Stored runs are looked for in the working folder."""
    monkeypatch.chdir(tmp_path)
