"""An interactive shell on a host, typed into through a pseudo-terminal."""
import fcntl
import os
import pty
import re
import select
import struct
import subprocess
import termios
import time

PROMPT = re.compile(r"\x1e(\d+)\x1e")  # with the last exit code; a background job may write after it
QUESTION = "[y/N] "
FULL_SCREEN = "\x1b[?1049h"
COLUMNS, ROWS = 120, 40
TIMEOUT = 1200  # seconds, for one command


def visible(raw):
    """The text that stays on the screen: without colours, and without progress lines that were overwritten."""
    text = re.sub(r"\x1b\[[\d;]*H", "\n", raw)
    text = re.sub(r"\x1b\[[\d;?]*[A-Za-z]", "", text)
    return "\n".join(line.rstrip("\r").rsplit("\r", 1)[-1].rstrip() for line in text.split("\n")).strip("\n")


class Terminal:
    """Ends with its host."""

    def __init__(self, host, user, **variables):
        self.master, slave = pty.openpty()
        fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("4H", ROWS, COLUMNS, 0, 0))
        modes = termios.tcgetattr(slave)
        modes[3] &= ~termios.ECHO
        termios.tcsetattr(slave, termios.TCSANOW, modes)
        shell = ["setsid", "--ctty", "bash", "--norc", "--noediting", "-o", "pipefail", "-i"]
        self.shell = subprocess.Popen(host.argv(shell, user, TERM="xterm", PS1="\x1e$?\x1e", PS2="", **variables),
                                      stdin=slave, stdout=slave, stderr=slave)
        os.close(slave)
        self.type("")

    def type(self, command, answers=(), has_shown=lambda text: True):
        """Returns the exit code and the output. Questions get the `answers`, and "n" when there are no more. A full-
        screen program is quit with "q" as soon as `has_shown` accepts what it has drawn."""
        answers = list(answers)
        if command:
            os.write(self.master, f"{command}\n".encode())
        deadline = time.monotonic() + TIMEOUT
        received, has_quit = b"", False
        while True:
            left = deadline - time.monotonic()
            if left <= 0 or not select.select([self.master], [], [], left)[0]:
                raise TimeoutError(f"{command}: no end after {TIMEOUT} s:\n{visible(received.decode(errors='replace'))}")
            received += os.read(self.master, 65536)
            raw = received.decode(errors="replace")
            if prompt := PROMPT.search(raw):
                return int(prompt[1]), visible(raw[:prompt.start()])
            if raw.endswith(QUESTION):
                answer = f"{answers.pop(0) if answers else 'n'}\n".encode()
                os.write(self.master, answer)
                received += answer
            elif FULL_SCREEN in raw and not has_quit and has_shown(visible(raw)):
                os.write(self.master, b"q")
                has_quit = True
