"""Someone who does what `failover recover` prints, and nothing else."""
import re

from lab.program import accept_options
from lab.wait import wait_until
from oracles.incidents.faults import stop, wipe

MOST_RUNS = 12


def steps_in(output):
    return re.findall(r"^\d+\. ([a-z-]+) rabbit@", output, re.MULTILINE)


class User:
    def __init__(self, scene):
        self.scene, self.site = scene, scene.site
        self.named = set()  # the queues that were said to lose messages, before the step
        self.output = ""
        self.accepted = []  # the options that refusals have named
        self.runs = []  # for each: its arguments, its steps, and those of its dry run if they differ

    def recover(self):
        """Until rmqha says that the cluster has recovered, with all hosts."""
        todo = []
        for _ in range(MOST_RUNS):
            arguments = todo.pop(0) if todo else "--cluster"
            result = self._run(arguments)
            if result.code == 1 and (keys := accept_options(" ".join(result.err.split()))):
                self.accepted += keys
                todo.insert(0, arguments)
            elif result.code == 1:
                todo = self._follow(result.out.split("\n\n")[-1], arguments) or [arguments, *todo]
            elif "Given up:" in result.out:
                self._replace_hosts()
            elif arguments == "--cluster":
                return
        raise AssertionError(f"the remedies have no end: {self.runs}")

    def _run(self, arguments):
        command = f"failover recover {arguments} --deadline 15m"
        exits = (1, 3 if self.scene.losses else 0)  # 75 would be a wait until the deadline
        planned = steps_in(self.site.rmqha(command, "--dry-run", exits=exits).out)
        process = self.site.rmqha.start(command, "--yes", *self.accepted)
        errors = ""
        if self.scene.kills_at and process.prints(f"rmqha: {self.scene.kills_at} "):
            wait_until("the step has begun", lambda: self.site.operator.run("pgrep -f '[_]cluster' || :") or process.poll())
            self.site.operator.run("pkill -KILL -x rmqha")
            process.wait()
            self.scene.kills_at, errors = None, process.err + "rmqha: killed rabbit@\n"
            process = self.site.rmqha.start(command, "--yes", *self.accepted)
        result = process.finish(exits=exits)
        errors += result.err
        print(errors + result.out)
        self.output += result.out
        self.named.update(re.findall(r'will be lost from \w+ "(.*)" in vhost "/": \w+ messages(?: so far)?\n', errors),
                          re.findall(r'"(.*)" in vhost "/"\n +is deleted', result.out))
        taken = re.findall(r"^rmqha: ([a-z-]+) rabbit@", errors, re.MULTILINE)
        self.runs.append(f"{arguments}: {' '.join(taken + ['remedy'] * (result.code == 1))}"
                         + f" (planned: {' '.join(planned)})" * (planned != taken))
        return result

    def _follow(self, remedy, arguments):
        """Returns the arguments of the recoveries that the remedy names."""
        for words in self.scene.repairs:
            if re.search(words, remedy):
                self.scene.repairs.pop(words)()
                return []
        lines = re.findall(r"^  (ssh .*)", remedy, re.MULTILINE)
        for line in lines:
            self.site.as_operator(line)
        for names in re.findall(r"[Ss]top ((?:rabbit@\w+(?: and )?)+)", remedy):
            for host in (self.site.network.names[name] for name in re.findall(r"@(\w+)", names)):
                if host.init:
                    stop(host)
        commands = [] if lines else re.findall(r"rmqha failover recover (.*)", remedy)
        if "add it to --lost" in remedy:
            commands = [f"{arguments} {remedy.split(':')[0]}"]
        assert lines or commands, f"there is nothing to follow in: {remedy}"
        return commands

    def _replace_hosts(self):
        while self.scene.gone:
            host = self.scene.gone.pop()
            host.boot()
            wipe(host)
