"""Running rmqha, and other programs. Each command is printed with its output; pytest shows that if the test fails."""
import json
import os
import re
import shlex
import signal
import subprocess
import tempfile
from pathlib import Path

from lab import contract
from lab.wait import wait_until

ROOT = Path(__file__).resolve().parents[2]
TIMEOUT = 1500  # seconds, for one command
ANY = None  # in place of the expected exit code: any but that of a crash
CRASHES = (70, 128 + signal.SIGILL, 128 + signal.SIGABRT, 128 + signal.SIGBUS, 128 + signal.SIGFPE, 128 + signal.SIGSEGV)


class Unavailable(Exception):
    """This machine cannot run the test, which is skipped. The text says why."""


class Result(str):
    """All that a program wrote: `out`, then `err`. `flat` is the same without line breaks."""

    def __new__(cls, argv, code, out, err, exits):
        self = super().__new__(cls, out + err)
        self.code, self.out, self.err, self.flat = code, out, err, " ".join(self.split())
        assert exits is not ANY or (code >= 0 and code not in CRASHES), f"{shlex.join(argv)}\ncrashes with {code}:\n{self}"
        assert exits is ANY or code in (exits if isinstance(exits, tuple) else (exits,)), \
            f"{shlex.join(argv)}\nexits with {code}, not {exits}:\n{self}"
        return self


def run(argv, exits=0, stdin="", timeout=TIMEOUT, **options):
    """`argv`: words, or a line for the shell. `exits`: the exit code that it must have, or a tuple of those."""
    argv = ["sh", "-ec", argv] if isinstance(argv, str) else [str(word) for word in argv]
    done = subprocess.run(argv, input=stdin, stdout=subprocess.PIPE, text=True, errors="replace", timeout=timeout,
                          check=False, **{"stderr": subprocess.PIPE} | options)
    return Result(argv, done.returncode, done.stdout, done.stderr or "", exits)


class Process(subprocess.Popen):
    """A program in the background. It is killed at the end of the test at the latest."""
    started = []

    def __init__(self, argv, **options):
        self.files = [tempfile.TemporaryFile("a+b") for _ in range(2)]
        defaults = {"stdin": subprocess.PIPE, "stdout": self.files[0], "stderr": self.files[1]}
        super().__init__([str(word) for word in argv], text=True, bufsize=1, **defaults | options)
        self.started.append(self)

    def _written(self, file):
        return os.pread(file.fileno(), os.fstat(file.fileno()).st_size, 0).decode(errors="replace")

    out = property(lambda self: self._written(self.files[0]))
    err = property(lambda self: self._written(self.files[1]))

    def prints(self, text, times=1):
        """Waits until it has written this so often, or has ended. Returns whether it has written it."""
        wait_until(f"{self.args} prints {text}", lambda: self.poll() is not None or (self.out + self.err).count(text) >= times)
        return (self.out + self.err).count(text) >= times

    def finish(self, exits=0, timeout=TIMEOUT):
        """Closes its input, and waits for its end."""
        self.communicate(timeout=timeout)
        return Result(self.args, self.returncode, self.out, self.err, exits)

    @classmethod
    def kill_all(cls):
        while cls.started:
            process = cls.started.pop()
            process.kill()
            process.wait()


class Program:
    """rmqha, with the words that begin each of its command lines, and options of subprocess such as `env`.

    A command is a `line`, which is split as by a shell, and further `words`, which stay as they are.
    """

    validate = staticmethod(contract.validate)

    def __init__(self, *command, **options):
        self.command, self.options = command, options

    def using(self, *words, **options):
        return type(self)(*self.command, *words, **self.options | options)

    def argv(self, line, *words):
        """A --context or --vhost takes the place of an earlier one, since rmqha refuses two."""
        argv = [str(word) for word in (*self.command, *shlex.split(line), *words)]
        for option in ("--context", "--vhost"):
            places = [at for at, word in enumerate(argv[:(argv + ["--"]).index("--")]) if word.split("=")[0] == option]
            for at in reversed([at for at in places[:-1] if at < len(self.command)]):
                del argv[at:at + (1 if "=" in argv[at] else 2)]
        return argv

    def __call__(self, line, *words, **options):
        print("$ rmqha", line, *words, flush=True)
        argv = self.argv(line, *words)
        result = run(argv, **self.options | options)
        print(result[:5000], end="", flush=True)
        if (self.options | options).get("stderr") != subprocess.STDOUT:  # else notes are mixed with the answer
            self.validate(argv, result.out)
        return result

    def json(self, line, *words, **options):
        return json.loads(self(line, *words, "--format", "json", **options).out or "null")

    def start(self, line, *words, **options):
        print("$ rmqha", line, *words, "&", flush=True)
        return Process(self.argv(line, *words), **self.options | options)


def accept_options(refusal):
    """The words that a refusal says would override it."""
    return [word for keys in re.findall(r"--accept\s+([a-z][\w,-]*(?:\.0)?)", refusal) for word in ("--accept", keys)]


def commands_of(rmqha, path=()):
    """The words of every command that has no subcommands."""
    text = run(rmqha.argv("", *path, "--help")).out
    listed = "".join(re.findall(r"^Commands.*:\n((?:  .*\n)+)", text, re.MULTILINE))
    if not listed:
        return [path]
    return [leaf for name in re.findall(r"^  (\S+)", listed, re.MULTILINE) for leaf in commands_of(rmqha, (*path, name))]
