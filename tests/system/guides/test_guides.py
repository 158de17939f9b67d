"""Runs the commands of the guides exactly as they are printed, on hosts made for them. See README.md here."""
import re

import pytest

from lab.hosts import OPERATOR
from lab.page import Command, Event, File, read_page
from lab.program import ROOT
from lab.wait import poll
from system.guides.scenes import SCENES
from system.guides.terminal import Terminal

# The broker's statistics lag by seconds. These commands only show them, and are repeated until they agree with the
# page.
REPEATABLE = re.compile(r"curl |rmqha (--context \S+ )?(monitor (status|check|audit)|"
                        r"queue list|client list|site status|cluster status|failover (detect|can-stop))")
STATISTICS_TIMEOUT = 90  # seconds
GUIDES = sorted(set(ROOT.glob("docs/*.md")) - {ROOT / "docs/kubernetes.md"})  # the suite containers runs that one


def type_command(terminal, command):
    """Returns the printed line that the output lacks, if any."""
    code = output = None

    def is_as_printed():
        nonlocal code, output
        code, output = terminal.type(command.text, command.answers, lambda text: command.missing_line(text) is None)
        return code == command.exit_code and command.missing_line(output) is None

    print(f"$ {command.text}", flush=True)
    poll(is_as_printed, STATISTICS_TIMEOUT if REPEATABLE.match(command.text) else 0)
    print(output, flush=True)
    assert code == command.exit_code, f"line {command.line}"
    return command.missing_line(output)


@pytest.mark.parametrize("guide", GUIDES, ids=lambda guide: guide.stem)
def test_as_printed(program, network, guide):
    steps, names = read_page(guide.read_text())
    events = {step.text: getattr(SCENES[guide.stem], step.text.replace(" ", "_")) for step in steps if isinstance(step, Event)}
    for name in names:
        program.using(*name.split())("--help")
    scene = SCENES[guide.stem](network, program.command[0])
    terminal, lacking = Terminal(scene.operator, OPERATOR, **scene.variables), []
    for step in steps:
        if isinstance(step, File):
            scene.operator.write(step.name, step.text, OPERATOR)
        elif not isinstance(step, Command):
            print(f"[{step.text}]", flush=True)
            events[step.text](scene)
        elif missing := type_command(terminal, step):
            lacking.append(f"line {step.line}: the output lacks: {missing}")
    assert not lacking, "\n".join(lacking)
