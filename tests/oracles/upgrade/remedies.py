"""An operator who does what a finding of upgrade-check says, and knows nothing else."""
import pathlib
import re

from oracles.upgrade.node import BROKER


class NotUnderstood(Exception):
    pass


def edit_declaration(text, arguments):
    """Applies "declare it …" to a queue's arguments. Returns whether the queue is to become durable."""
    if "as durable or exclusive" in text:
        return True
    if match := re.search(r"declare it without (\S+)", text):
        arguments.pop(match[1])
    elif "with x-queue-leader-locator instead" in text:
        arguments["x-queue-leader-locator"] = arguments.pop("x-queue-master-locator")
    else:
        raise NotUnderstood(text)
    return False


def names_in(finding, kind):
    return {match[1] for one in finding["objects"] if (match := re.match(kind + r' "([^"]+)"', one))}


def follow(finding, scenario, rng, type_command):
    remedy, evidence = finding["remedy"], finding["evidence"]
    permit = re.search(r"in rabbitmq.conf of every node: (.*)", remedy)
    if command := re.search(r"(?:^|: )(rmqha .*)", remedy):
        type_command(command[1])
    elif permit and (rng.random() < 0.5 or remedy.startswith("stop using it")):
        with open(scenario.directory / "rabbitmq.conf", "a") as conf:
            conf.write(permit[1] + "\n")
    elif remedy.startswith("remove that line"):
        file, key = re.match(r"(\S+) has ([^ ,]+)", evidence).groups()
        lines = pathlib.Path(file).read_text().splitlines(True)
        pathlib.Path(file).write_text("".join(line for line in lines if not line.startswith(key + " ")))
    elif remedy.startswith("disable it"):
        type_command("rabbitmq-plugins disable " + re.match(r"the plugin (\S+)", evidence)[1])
    elif match := re.match(r"have these clients use a frame_max of (\d+)", remedy):
        for client in scenario.clients:
            if any(f"(app {client.queue}," in one for one in finding["objects"]):
                client.frame_max = int(match[1])
                client.connect()
    elif remedy.startswith("have its clients"):
        names = names_in(finding, "queue")
        for client in (client for client in scenario.clients if client.queue in names):
            client.durable |= edit_declaration(remedy, client.arguments)
            client.redeclare()
        for name in names - {client.queue for client in scenario.clients}:  # it has no client
            BROKER.api("DELETE", f"queues/%2F/{name}")
    elif match := re.match(r"in that file, remove (.*), or the policy", remedy):
        policies = scenario.definitions["policies"]
        for policy in (policy for policy in policies if policy["name"] in names_in(finding, "policy")):
            policy["definition"] = {key: value for key, value in policy["definition"].items() if key not in match[1].split(", ")}
        policies[:] = [policy for policy in policies if policy["definition"]]
        scenario.write_definitions()
    elif remedy.startswith("in that file, declare it"):
        for queue in (queue for queue in scenario.definitions["queues"] if queue["name"] in names_in(finding, "queue")):
            queue["durable"] |= edit_declaration(remedy, queue["arguments"])
        scenario.write_definitions()
    else:
        raise NotUnderstood(remedy)
