"""A stand-in for the management API on 127.0.0.1, so that only the program's own CPU counts."""
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Api(BaseHTTPRequestHandler):
    def do_GET(self):
        body = self.server.answers.get(self.path.split("?")[0], b"[]")
        try:
            self.send_response(200)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)
        except ConnectionError:
            pass  # the program was told to stop

    def log_message(self, *_):
        pass


def start():
    """The server, whose `answers` are bytes by path without the query; and the options that lead rmqha there."""
    server = ThreadingHTTPServer(("127.0.0.1", 0), Api)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server, ["--node", f"127.0.0.1,management={server.server_port}", "--user", "bench", "--deadline", "30m"]
