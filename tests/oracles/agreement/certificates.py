"""A node whose TLS listeners have files of their own, and what can be wrong with these."""
import contextlib
import re
import shutil
import socket
import ssl
from typing import NamedTuple

from lab.program import run

# By the start of their settings. AMQP shares its files with MQTT, STOMP and streams.
LISTENERS = {"amqp": "ssl_options", "management": "management.ssl", "prometheus": "prometheus.ssl"}
OWN_NAMES = "subjectAltName=DNS:localhost,IP:127.0.0.1"


class Fault(NamedTuple):
    remedy: str  # the words that every command must have
    names: str = OWN_NAMES
    days: int = 365
    issuer: str = "ca"
    key: str = "node-key"
    sends_issuer: bool = False


FAULTS = {"expired": Fault("renew the certificate", days=-1),
          "expired intermediate": Fault("renew the certificate", issuer="old", sends_issuer=True),
          "wrong key": Fault("the key that belongs to its certificate", key="client-key"),
          "wrong name": Fault("a certificate for the name that clients use", names="subjectAltName=DNS:elsewhere"),
          "unknown authority": Fault("give clients the CA that signed", issuer="stranger"),
          "missing intermediate": Fault("add the intermediate CA", issuer="intermediate")}


class Certificates:
    def __init__(self, cluster):
        self.cluster, self.folder = cluster, cluster.folder / "tls"
        self.openssl("req -x509 -newkey rsa:2048 -nodes -subj /CN=stranger -keyout stranger-key.pem -out stranger.pem")
        self.openssl("genrsa -out intermediate-key.pem 2048")
        shutil.copyfile(self.folder / "intermediate-key.pem", self.folder / "old-key.pem")
        for name, days in (("intermediate", 365), ("old", -1)):
            self.sign(name, f"{name}-key", Fault("", "basicConstraints=critical,CA:true", days))
        self.mend(LISTENERS)
        conf = cluster.folder / "rabbit1.conf"
        self.settings = conf.read_text()
        for listener, start in LISTENERS.items():
            self.settings = re.sub(rf"(?m)^({start}\.(cert|key)file = .*/)node", rf"\g<1>{listener}", self.settings)
        conf.write_text(self.settings)
        cluster.control("stop", 1)
        cluster.start()

    def openssl(self, line):
        run(["/usr/bin/openssl", *line.split()], cwd=self.folder)  # newer ones than Debian's refuse -days -1

    def sign(self, name, key, fault):
        (self.folder / "extensions").write_text(fault.names + "\n")
        self.openssl(f"req -new -key {key}.pem -subj /CN={name} -out request")
        self.openssl(f"x509 -req -in request -CA {fault.issuer}.pem -CAkey {fault.issuer}-key.pem -set_serial 7 "
                     f"-days {fault.days} -extfile extensions -out {name}.pem")

    def plant(self, fault, listeners):
        for listener in listeners:
            self.sign(listener, "node-key", fault)
            with (self.folder / f"{listener}.pem").open("a") as chain:
                chain.write((self.folder / f"{fault.issuer}.pem").read_text() * fault.sends_issuer)
            shutil.copyfile(self.folder / f"{fault.key}.pem", self.folder / f"{listener}-key.pem")
        self.reload()

    def mend(self, listeners):
        """The files; the node reads them after reload()."""
        for listener in listeners:
            for end in (".pem", "-key.pem"):
                shutil.copyfile(self.folder / f"node{end}", self.folder / f"{listener}{end}")

    def reload(self):
        self.cluster.ctl("rabbitmqctl", "eval", "ssl:clear_pem_cache().")

    def port(self, key):
        return int(re.search(rf"(?m)^{key} = (?:.*:)?(\d+)$", self.settings)[1])

    def is_accepted(self, listener, version=ssl.TLSVersion.TLSv1_3):
        """By a client that is not rmqha."""
        client = ssl.create_default_context(cafile=self.folder / "ca.pem")
        client.maximum_version, client.verify_flags = version, ssl.VERIFY_DEFAULT
        port = self.port("listeners.ssl.1" if listener == "amqp" else LISTENERS[listener] + ".port")
        with contextlib.suppress(ssl.SSLError, ConnectionResetError), socket.create_connection(("127.0.0.1", port)) as plain:
            client.wrap_socket(plain, server_hostname="localhost").close()
            return True
        return False

    def plain_context(self):
        """Writes a configuration whose context has the ports without TLS, as `cluster tls install` leaves it."""
        file, cluster = self.folder / "plain.toml", self.cluster
        file.write_text(f'[contexts.plain]\nnode = "127.0.0.1:{self.port("listeners.tcp.1")},'
                        f'management={self.port("management.tcp.port")},prometheus={self.port("prometheus.tcp.port")}"\n'
                        f'user = "{cluster.user}"\npassword_file = "{cluster.password_file}"\n'
                        f'tls = false\ncacert = "{self.folder / "ca.pem"}"\n')
        return cluster.program.using("--config", file, "--context", "plain")
