"""Reads a guide into steps, and compares the output that it shows with the real one. See system/guides/README.md."""
import re
from dataclasses import dataclass, field

# What differs from run to run. All other text must be as printed, counts included.
AMOUNT = r"\d[\d,.]* ?(?:ms|us|µs|s|m|h|%|B|[KMGT]iB|/s)"
VARYING = re.compile("|".join([
    r"\d{4}-\d\d-\d\d",  # a date
    r"\d\d:\d\d:\d\d(?:\.\d+)?",  # a time
    r"(?<=127\.0\.0\.1:)\d+",  # a port of a local cluster
    rf"(?<![\w.])(?:{AMOUNT}(?![A-Za-z]) ?)*{AMOUNT}(?!\w)",
]))
PATCH_RELEASE = re.compile(r"\b([34]\.\d+)\.\d+\b")
PROGRAMS = re.compile(r"(rmqha|rabbitmq(ctl|-[a-z]+)|ssh|sudo|systemctl|apt-get|curl) |scripts/")
RMQHA_COMMAND = re.compile(r"(connect|publish|consume|setup|policy|queue|monitor|failover|site|bench|cluster|context)( |$)")


class PageError(Exception):
    """The page has something that the test cannot run."""


@dataclass
class Command:
    line: int
    text: str
    output: list = field(default_factory=list)

    @property
    def exit_code(self):
        stated = re.search(r"# exits (\d+)", self.text)
        return int(stated[1]) if stated else 0

    @property
    def answers(self):
        return re.findall(r"\[y/N\] (\w+)$", "\n".join(self.output), re.MULTILINE)

    def missing_line(self, real):
        """The first printed line that the real output lacks, or has out of order; None if there is none."""
        lines = (normalised(line) for line in real.splitlines())
        for printed in self.output:
            pattern = ".*".join(re.escape(part.strip()) for part in normalised(printed).split("…"))
            if pattern not in ("", ".*") and not any(re.fullmatch(pattern, line) for line in lines):
                return printed
        return None


@dataclass
class File:
    line: int
    name: str
    text: str


@dataclass
class Event:
    line: int
    text: str


def normalised(line):
    return " ".join(PATCH_RELEASE.sub(r"\1.x", VARYING.sub("<varies>", line)).split())


def read_block(language, first, lines):
    if language in ("toml", "yaml") and lines and (name := re.fullmatch(r"# (\S+)", lines[0])):
        return [File(first, name[1], "\n".join(lines) + "\n")]
    if language != "console" or not lines or not lines[0].startswith("$ "):
        raise PageError(f'line {first}: neither a console block that begins with "$ " nor a file that begins with "# NAME"')
    commands = []
    for number, line in enumerate(lines, first):
        if line.startswith("$ "):
            commands.append(Command(number, line[2:]))
        elif commands[-1].text.endswith("\\"):
            commands[-1].text += "\n" + line
        else:
            commands[-1].output.append(line)
    return commands


def read_page(text, platform=""):
    """Returns the steps, and the rmqha commands that the prose only names, such as "monitor check". With a `platform`,
    the steps are those of the blocks that name it: ```console docker."""
    steps, prose, block = [], [], None
    for number, line in enumerate(text.splitlines(), 1):
        if block is None and line.startswith("```"):
            block = (line[3:], number + 1, [])
        elif block and line == "```":
            language, _, needs = block[0].partition(" ")
            if needs not in ("", "docker", "kubernetes"):
                raise PageError(f'line {block[1]}: no test runs blocks for "{needs}"')
            steps += read_block(language, *block[1:]) if needs == platform else []
            block = None
        elif block:
            block[2].append(line)
        elif event := re.fullmatch(r"<!-- test: (.+) -->", line):
            steps += [] if platform else [Event(number, event[1])]
        elif re.match(r" {4}|\t|[ >]*(\$ |```|~~~)", line) or re.search(r"<(pre|code|!-- test)", line) or line.count("`") % 2:
            raise PageError(f"line {number}: code that the test would not run")
        else:
            prose += [(number, code) for code in re.findall(r"`([^`]+)`", line)]
    if block:
        raise PageError(f"line {block[1]}: the block has no end")
    typed = [step.text for step in steps if isinstance(step, Command)]
    if not typed and not platform:
        raise PageError("no commands")
    names = set()
    for number, code in prose:
        if RMQHA_COMMAND.match(code) and re.fullmatch(r"[a-z]+( [a-z][a-z-]*)?", code):
            names.add(code)
        elif (PROGRAMS.match(code) or RMQHA_COMMAND.match(code)) and not any(code in one for one in typed) and not platform:
            raise PageError(f"line {number}: the command `{code}` is in no block, so it would not be run")
    return steps, sorted(names)
