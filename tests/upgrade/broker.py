"""An installed RabbitMQ, as scripts/brokers provides it, and one node of it. Shares no code with rmqha."""
import base64
import json
import os
import pathlib
import re
import signal
import subprocess
import tempfile
import time
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[2]
NODE = "rabbit@localhost"


def wait_for(what, seconds=120):
    """Polls until `what` returns something true, and returns that; None when the time is up."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        if found := what():
            return found
        time.sleep(0.2)
    return None


def api(path, method="GET", body=None):
    request = urllib.request.Request(
        "http://127.0.0.1:15672/api/" + path, method=method, data=None if body is None else json.dumps(body).encode(),
        headers={"Authorization": "Basic " + base64.b64encode(b"guest:guest").decode(), "Content-Type": "application/json"})
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=30) as answer:
        return json.loads(answer.read() or "null")


class Broker:
    def __init__(self, series):
        option, path = subprocess.run([ROOT / "scripts/brokers", series], check=True, text=True,
                                      stdout=subprocess.PIPE).stdout.split()
        self.root = path if option == "--chroot" else ""
        if self.root:
            path = str(max(pathlib.Path(path).glob("usr/lib/rabbitmq/lib/rabbitmq_server-*"))).removeprefix(self.root)
        self.home = path  # as the broker sees it
        self.plugins = pathlib.Path(self.root + path) / "plugins"
        self.version = next(self.plugins.glob("rabbit-*")).name.removeprefix("rabbit-").removesuffix(".ez")
        self.path = f"{path}/sbin:{path}/../../bin:/usr/sbin:/usr/bin:/bin"  # conda-forge keeps Erlang beside the server

    def command(self, argv, directory, environment=None):
        """The command line that runs `argv` where this broker lives, with `directory` in sight."""
        variables = {"PATH": self.path, "HOME": directory, "LANG": "C.UTF-8", **(environment or {})}
        argv = ["env", "-i", *(f"{name}={value}" for name, value in variables.items()), *argv]
        if not self.root:
            return argv
        enter = ('root=$1 directory=$2; shift 2; mount -t tmpfs tmpfs "$root/tmp" && mkdir -p "$root$directory" && '
                 'for one in "$directory" /proc /dev; do mount --rbind "$one" "$root$one" || exit; done && '
                 'exec chroot "$root" "$@"')
        return ["unshare", "-m", "sh", "-c", enter, "-", self.root, str(directory), *argv]

    def evaluate(self, expressions, **variables):
        """The lines that its Erlang prints, with all plugins on the code path and their schemas in Schema."""
        prepare = """Apps = filelib:wildcard(os:getenv("PLUGINS") ++ "/*/ebin"), code:add_paths(Apps),
            Schema = cuttlefish_schema:files(filelib:wildcard(os:getenv("PLUGINS") ++ "/rabbit*/priv/schema/*.schema")),"""
        with tempfile.TemporaryDirectory(dir="/tmp") as directory:
            command = self.command(["erl", "+S", "1:1", "-noshell", "-eval", prepare + expressions + ", halt()."], directory,
                                   {"PLUGINS": self.home + "/plugins", **variables})
            return subprocess.run(command, check=True, text=True, stdout=subprocess.PIPE, cwd=directory).stdout.splitlines()

    def accepted(self, lines):
        """Those lines of a rabbitmq.conf that its schemas accept, each after the ones before."""
        printed = self.evaluate("""
            lists:foldl(fun(Line, Conf) ->
                More = Conf ++ conf_parse:parse(Line ++ "\\n"),
                case catch cuttlefish_generator:map(Schema, More) of
                    Config when is_list(Config) -> io:format("~s~n", [Line]), More;
                    _ -> Conf
                end
            end, [], string:lexemes(os:getenv("LINES"), ";"))""", LINES=";".join(lines))
        return [line for line in lines if line in printed]

    def mappings(self):
        """Key -> the rest of its mapping, without blanks, for the mappings that stand in the schema files themselves."""
        text = "".join(re.sub(r"(?m)^\s*%.*", "", file.read_text()) for file in sorted(self.plugins.glob("*/priv/schema/*.schema")))
        found = re.findall(r'\{\s*mapping\s*,\s*"([^"]+)"\s*,\s*"[^"]*"\s*,(.*?)\}\s*\.\s', text, re.S)
        return {key: re.sub(r"\s", "", rest) for key, rest in found}


class Node:
    """Uses the default ports: run it in a network namespace of its own."""

    def __init__(self, directory):
        self.directory = directory
        self.process = None
        self.environment = {
            "RABBITMQ_NODENAME": NODE, "RABBITMQ_CONFIG_FILE": f"{directory}/rabbitmq", "RABBITMQ_CONFIG_FILES": f"{directory}/conf.d",
            "RABBITMQ_ADVANCED_CONFIG_FILE": f"{directory}/advanced.config", "RABBITMQ_CONF_ENV_FILE": f"{directory}/none",
            "RABBITMQ_ENABLED_PLUGINS_FILE": f"{directory}/enabled_plugins", "RABBITMQ_MNESIA_BASE": f"{directory}/data",
            "RABBITMQ_LOG_BASE": f"{directory}/log", "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": "+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none"}
        (directory / "conf.d").mkdir()

    def start(self, broker, **more):
        """Whether it came up."""
        log = self.directory / "log" / f"{NODE}.log"
        log.unlink(missing_ok=True)
        with open(self.directory / "output", "w") as output:
            self.process = subprocess.Popen(broker.command(["rabbitmq-server"], self.directory, self.environment | more),
                                            stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True,
                                            cwd=self.directory)
        wait_for(lambda: self.process.poll() is not None or (log.exists() and b"Server startup complete" in log.read_bytes()), 300)
        return self.process.poll() is None and b"Server startup complete" in log.read_bytes()

    def stop(self):
        if self.process and self.process.poll() is None:
            self.process.send_signal(signal.SIGTERM)
            if not wait_for(lambda: self.process.poll() is not None):
                os.killpg(self.process.pid, signal.SIGKILL)

    def output(self):
        files = [self.directory / "output", *self.directory.glob("log/*.log")]
        return "\n".join(file.read_text(errors="replace")[-3000:] for file in files)
