"""A server that drops its connections: every fetch ends in a message, after its retries."""

import http.server
import os
import socket
import subprocess
import sys
import threading

import pytest

from refusals import refused
from vidmem._weights.fetch import WEIGHTS, fetch_weights
from vidmem._weights.pinned import Weights

COMMIT = "a" * 40
# The retries of huggingface_hub wait for half a minute in all.
FETCH = f"""
import time
time.sleep = lambda seconds: None
from vidmem._listing.hub_datasets import fetch_source
from vidmem.errors import VidmemError
from vidmem._models.download import download
source = {{"name": "films", "repository": "org/data", "revision": "{COMMIT}", "path": "data", "fetch": []}}
for fetch in (lambda: download("org/net", "{COMMIT}"), lambda: fetch_source(source)):
    try:
        fetch()
    except VidmemError as error:
        print(error)
"""


class Dropping(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/weights.pt":  # in the middle of the file
            self.send_response(200)
            self.send_header("Content-Length", "1000")
            self.end_headers()
            self.wfile.write(b"begun")
        self.connection.shutdown(socket.SHUT_RDWR)
        self.close_connection = True

    do_HEAD = do_GET

    def log_message(self, *arguments):
        """Quiet."""


@pytest.fixture
def address():
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Dropping)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    yield f"http://127.0.0.1:{server.server_port}"
    server.shutdown()


def test_the_hub_drops_a_connection(address, root, tmp_path):
    variables = {"HF_ENDPOINT": address, "HF_HOME": str(tmp_path), "PYTHONPATH": str(root / "workflow_scripts")}
    told = subprocess.run([sys.executable, "-c", FETCH], env=os.environ | variables, capture_output=True, text=True, check=True)
    parts = ("Expected repository org/net", "Expected data set org/data", "Where: source films", "Hint: run again; offline?")
    assert [part for part in parts if part not in told.stdout] == []
    assert told.stdout.count("Server disconnected") == 2


def test_the_server_of_weights_drops_a_connection(address, tmp_path, monkeypatch):
    monkeypatch.setattr("vidmem._weights.download.PAUSE_S", 0)
    monkeypatch.setitem(WEIGHTS, "toy", Weights("0" * 64, url=f"{address}/weights.pt"))
    refused(lambda: fetch_weights("toy", tmp_path / "w"), f"download of {address}", "Hint: offline?")
    assert (tmp_path / "w.part").exists()  # the next fetch goes on from it
