"""The files and the Erlang of an installed RabbitMQ, as scripts/brokers provides it."""
import pathlib
import re
import tempfile

from lab.cluster import server_of
from lab.program import run


class Installation:
    def __init__(self, series):
        option, path = server_of(series)
        self.root = path if option == "--chroot" else ""
        if self.root:
            path = str(max(pathlib.Path(path).glob("usr/lib/rabbitmq/lib/rabbitmq_server-*"))).removeprefix(self.root)
        self.home = path  # as the broker sees it
        self.plugins = pathlib.Path(self.root + path) / "plugins"
        self.version = next(self.plugins.glob("rabbit-*")).name.removeprefix("rabbit-").removesuffix(".ez")
        # Where `cluster up` looks for Erlang too.
        self.path = f"{path}/sbin:{path}/../erlang/bin:/usr/sbin:/usr/bin:/bin"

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
            [code:add_path(filename:join([Archive, filename:basename(Archive, ".ez"), "ebin"]))
             || Archive <- filelib:wildcard(os:getenv("PLUGINS") ++ "/*.ez")],
            Schema = cuttlefish_schema:files(
                filelib:wildcard(os:getenv("PLUGINS") ++ "/rabbit*/priv/schema/*.schema")),"""
        with tempfile.TemporaryDirectory(dir="/tmp") as directory:
            command = self.command(["erl", "+S", "1:1", "-noshell", "-eval", prepare + expressions + ", halt()."],
                                   directory,
                                   {"PLUGINS": self.home + "/plugins", **variables})
            return run(command, cwd=directory).out.splitlines()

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
        """Key -> the rest of its mapping, without blanks, for those in the schema files themselves."""
        text = "".join(re.sub(r"(?m)^\s*%.*", "", file.read_text())
                       for file in sorted(self.plugins.glob("*/priv/schema/*.schema")))
        found = re.findall(r'\{\s*mapping\s*,\s*"([^"]+)"\s*,\s*"[^"]*"\s*,(.*?)\}\s*\.\s', text, re.S)
        return {key: re.sub(r"\s", "", rest) for key, rest in found}
