"""A proxy before the management API that changes its answers, as another release or a gateway might."""
import http.server
import json
import threading


class Front:
    """`change(path, answer)` alters the JSON of each answer to a GET in place. `rmqha` runs through the proxy."""

    def __init__(self, vhost, change=lambda path, answer: None):
        front, cluster = self, vhost.cluster
        self.change = change
        self.refuses_publishing = False  # as RabbitMQ does during an alarm, from 4.3.8 on

        class Handler(http.server.BaseHTTPRequestHandler):
            def log_message(self, *_):
                pass

            def forward(self):
                sent = self.rfile.read(int(self.headers["content-length"] or 0))
                refused = self.command == "POST" and self.path.endswith("/publish") and front.refuses_publishing
                status, body = (503, b"{}") if refused else cluster.request(self.command, self.path, sent or None)
                if self.command == "GET" and status == 200:
                    answer = json.loads(body)
                    front.change(self.path.split("?")[0], answer)
                    body = json.dumps(answer).encode()
                elif status == 404:  # from 4.3.7 on, whether it is missing or forbidden
                    body = b'{"error":"not_found","reason":"Not Found"}'
                self.send_response(status)
                self.send_header("content-length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            do_GET = do_PUT = do_POST = do_DELETE = forward

        class Server(http.server.ThreadingHTTPServer):
            request_queue_size = 64

        self.server = Server(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        self.rmqha = cluster.program.using("--node", cluster.address(management_port=self.server.server_port),
                                           "--user", cluster.user, "--password-file", cluster.password_file,
                                           f"--vhost={vhost.name}")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.server.shutdown()
        self.server.server_close()
