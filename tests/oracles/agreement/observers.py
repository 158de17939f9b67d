"""Asks every observing command, and holds the answers against each other and against the fault that was planted."""
import datetime
import os
import re

from lab.program import ANY, run
from lab.wait import wait_until

# The words with which each command calls its object fine.
FINE = {"monitor check": r"^RABBITMQ OK",
        "monitor status": r"\A\S+: OK ",
        "failover detect": r"\A.*: all \d+ nodes are running",
        "failover recover": r"is healthy",
        "failover can-stop": r"can be stopped",
        "cluster tls check": r"(?s)\A(?!.*(→ next|not known))(?=.* good$)",
        "policy lint": r"(?s)\A(?!.*POLICY-)",
        "queue why": r"^(OK|Idle|Repeats messages):",
        "queue status": r"\Aqueue .*, OK$",
        "queue list": r"\A\Z"}
USAGE = 64


def now():
    """For --since."""
    return datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def calls_fine(line, answer):
    assert answer.code != USAGE and (answer.out or answer.code == 0 or "rmqha: error: " in answer.err), \
        f"{line} gives no answer, and exits with {answer.code}:\n{answer}"
    words = next(pattern for command, pattern in FINE.items() if line.startswith(command))
    is_silent_failure = answer.code != 0 and not answer.out
    return not is_silent_failure and bool(re.search(words, answer.out, re.MULTILINE))


def ask(rmqha, lines):
    return {line: rmqha(line, exits=ANY) for line in lines}


def none_calls_fine(rmqha, lines):
    """Returns the answers."""
    answers = ask(rmqha, lines)
    fine = [line for line, answer in answers.items() if calls_fine(line, answer)]
    assert not fine, f"{fine} call fine what is broken"
    return answers


def await_fine(rmqha, lines):
    for line in lines:
        wait_until(f"{line} calls it fine", lambda line=line: calls_fine(line, rmqha(line, exits=ANY)))


def causes(rmqha, since, code, leads_to=None):
    """Those with this code, once the log has them. What they lead to must come last. No other cause may be certain."""
    def found():
        named = (rmqha.json("failover diagnose --since", since, exits=ANY) or {}).get("causes", [])
        return named if any(one["code"] == code for one in named) else None

    named = wait_until(f"diagnose names {code}", found, 60)
    if leads_to:
        assert named.pop()["code"] == leads_to
    wrong = [one for one in named if one["certainty"] == "certain" and one["code"] != code]
    assert not wrong, f"certain of something else: {wrong}"
    return [one for one in named if one["code"] == code]


def type_remedy(cluster, text):
    """Runs the first command in a remedy, as it is printed."""
    command = re.search(r"(?:^|: |; )((?:rmqha|rabbitmqctl) [^;]*)", text)
    assert command, f"no command in: {text}"
    line = re.sub("^rabbitmqctl", f"rmqha cluster ctl --name {cluster.context} -- rabbitmqctl", command[1])
    print("$", line)
    run(["bash", "-c", f'rmqha() {{ "$0" "$@"; }}; {line}', *cluster.program.command], env=dict(os.environ, RMQHA_YES="true"))


def finding(rmqha, code_pattern):
    """The first one of `monitor check` with such a code."""
    return wait_until(f"the check finds {code_pattern}", lambda: next((
        one for one in rmqha.json("monitor check", exits=ANY)["findings"]
        if re.fullmatch(code_pattern, one["code"]) and one["severity"] in ("WARNING", "CRITICAL")), None), 60)
