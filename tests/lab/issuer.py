"""An OAuth 2 server for the client credentials grant, and the settings that make a broker trust it.

As a program, `issuer.py DIRECTORY` serves on port 443 with DIRECTORY/tls.pem, and leaves secret, issuer.pem and
oauth.conf there.
"""
import base64
import http.server
import json
import ssl
import subprocess
import sys
import threading
import time
import urllib.parse
from pathlib import Path

CLIENT = "ops-tool"
SECRET = "s3cr&t =+"
SCOPES = ["rabbitmq.tag:administrator", "rabbitmq.configure:*/*", "rabbitmq.read:*/*", "rabbitmq.write:*/*"]
AUTH_BACKENDS = "auth_backends.1 = rabbit_auth_backend_oauth2\nauth_backends.2 = internal"


def _part(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def broker_settings(public_key):
    return "\n".join([AUTH_BACKENDS, "auth_oauth2.resource_server_id = rabbitmq", "auth_oauth2.default_key = k1",
                      f"auth_oauth2.signing_keys.k1 = {public_key}", "auth_oauth2.algorithms.1 = RS256", ""])


class Issuer:
    def __init__(self, directory, lifetime, address=("127.0.0.1", 0), certificate=None):
        self.key, self.public_key = directory / "issuer.key", directory / "issuer.pem"
        self.lifetime, self.secret, self.issued = lifetime, SECRET, []
        subprocess.run(["openssl", "genrsa", "-out", self.key, "2048"], check=True, capture_output=True)
        subprocess.run(["openssl", "rsa", "-in", self.key, "-pubout", "-out", self.public_key], check=True, capture_output=True)
        issuer = self

        class Endpoint(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["content-length"])).decode()))
                is_right = form == {"grant_type": "client_credentials", "client_id": CLIENT, "client_secret": issuer.secret}
                answer = {"access_token": issuer.token(),
                          "expires_in": issuer.lifetime} if is_right else {"error": "invalid_client"}
                self.send_response(200 if is_right else 401)
                self.end_headers()
                self.wfile.write(json.dumps(answer).encode())

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(address, Endpoint)
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate)
            self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        self.url = f"http://127.0.0.1:{self.server.server_port}/token"
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def token(self, lifetime=None, audience="rabbitmq"):
        claims = {"sub": CLIENT, "aud": [audience], "exp": round(time.time() + (lifetime or self.lifetime)), "scope": SCOPES}
        signed = ".".join(_part(json.dumps(one).encode()) for one in ({"alg": "RS256", "typ": "JWT", "kid": "k1"}, claims))
        signature = subprocess.run(["openssl", "dgst", "-sha256", "-sign", self.key], input=signed.encode(), check=True,
                                   stdout=subprocess.PIPE).stdout
        self.issued.append(f"{signed}.{_part(signature)}")
        return self.issued[-1]


if __name__ == "__main__":
    HOME = Path(sys.argv[1])
    (HOME / "oauth.conf").write_text(broker_settings("/etc/rabbitmq/issuer.pem"))
    (HOME / "secret").write_text(SECRET + "\n")
    Issuer(HOME, 300, ("", 443), HOME / "tls.pem")
    threading.Event().wait()
