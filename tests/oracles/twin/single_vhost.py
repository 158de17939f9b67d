"""A management API that shows one vhost only. The setup commands read a whole cluster, and `setup restore` wants an
empty one; through this, they leave other seeds and other users of the clusters alone."""
import json
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import unquote


def _narrowed(value, kind, vhost):
    if isinstance(value, dict):
        return {key: _narrowed(member, kind if key == "items" else key, vhost) if isinstance(member, list) else member
                for key, member in value.items()}
    if not isinstance(value, list):
        return value
    names = {"vhosts": (vhost.name,), "users": (vhost.cluster.user,),
             "global_parameters": ("cluster_name", "internal_cluster_id")}.get(kind.replace("-", "_"))
    return [one for one in value if not isinstance(one, dict)
            or one.get("vhost", vhost.name) == vhost.name and (names is None or one.get("name") in names)
            and (not kind.endswith("permissions") or one["user"] == vhost.cluster.user)]


class SingleVhost(ThreadingHTTPServer):
    """In a `with` block, gives the options with which rmqha uses it."""

    def __init__(self, vhost):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.vhost = vhost

    def __enter__(self):
        threading.Thread(target=self.serve_forever, args=(0.1,)).start()
        cluster = self.vhost.cluster
        return ["--node", cluster.address(management_port=self.server_port), "--user", cluster.user,
                "--password-file", cluster.password_file]

    def handle_error(self, request, client_address):
        if not isinstance(sys.exc_info()[1], ConnectionError):  # as from an rmqha that was killed
            super().handle_error(request, client_address)

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class _Handler(BaseHTTPRequestHandler):
    def forward(self):
        vhost = self.server.vhost
        body = self.rfile.read(int(self.headers.get("content-length", 0))) or None
        path = self.path.split("?")[0].split("/")
        if self.command == "GET":
            for _ in range(5):  # a list of the whole cluster can fail while another seed deletes its vhosts
                status, answer = vhost.cluster.request("GET", self.path)
                if status < 500:
                    break
        elif vhost.name in map(unquote, path) or json.dumps(vhost.name) in json.dumps(json.loads(body or "0")):
            status, answer = vhost.cluster.request(self.command, self.path, body)
        else:
            status, answer = 403, b'{"error": "forbidden", "reason": "not about the vhost of this test"}'
        if self.command == "GET" and status == 200:
            answer = json.dumps(_narrowed(json.loads(answer), path[2], vhost)).encode()
        self.send_response(status)
        self.send_header("content-type", "application/json")
        self.send_header("content-length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    do_GET = do_PUT = do_POST = do_DELETE = forward

    def log_message(self, *_):
        pass
