"""Input beyond a limit is refused with its reason, within 1 GB of address space."""
import gzip
import http.server
import json
import resource
import threading

import pytest


@pytest.fixture
def rmqha(program, monkeypatch):
    monkeypatch.setenv("RMQHA_PASSWORD", "any")
    return program.using(preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_AS, (10**9, 10**9)))


@pytest.fixture
def api():
    """The options for a management API that knows its user, and answers all else with its `body`."""
    class Api(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            body = json.dumps({"name": "any", "tags": ["administrator"]}).encode() if self.path == "/api/whoami" else server.body
            self.send_response(404 if self.path.startswith("/api/whoami%") else 200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(b'{"rabbitmq_version": "4.2.5"}'.ljust(len(body)) if self.path.startswith("/api/overview") else body)

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Api) as server:
        server.body = b"[]".ljust(100)
        server.options = f"--node 127.0.0.1:1,management={server.server_port} --user any --deadline 2m"
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


@pytest.mark.parametrize("form", ["", "--lines", "--ndjson"])
def test_endless_input_to_publish(rmqha, api, form):
    assert "longer than" in rmqha(f"publish -r q -f /dev/zero {form} --dry-run {api.options}", exits=65)


def test_a_dump_that_unpacks_to_a_gigabyte(rmqha, tmp_path):
    with gzip.open(tmp_path / "dump", "wb", compresslevel=1) as file:
        for _ in range(1024):
            file.write(bytes(2**20))
    assert "too large" in rmqha("queue load --check", tmp_path / "dump", exits=65)


def test_a_recording_without_line_ends(rmqha, tmp_path):
    with open(tmp_path / "recording", "wb") as file:
        file.truncate(3 * 10**9)
    assert "more than 128.0 MiB" in rmqha("monitor diff", tmp_path / "recording", exits=65).flat


def test_an_answer_of_millions_of_empty_lists(rmqha, api):
    api.body = b"[" + b"[]," * 40_000_000 + b"[]]"
    assert "the answer is not" in rmqha(f"policy list {api.options}", exits=76).flat
