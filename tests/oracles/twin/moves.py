"""Scenarios that move messages: queue move, copy, retry, inspect, dump, load and migrate."""
import json
import re
import shlex
from dataclasses import replace

from lab import links
from lab.wait import wait_until
from oracles.twin.comparison import Difference
from oracles.twin.disturbances import Close, Timeout
from oracles.twin.user import INCOMPLETE, KILLED, REFUSED


def _second_vhost(trial, default_queue_type=None):
    """A new, empty vhost of the subject, and the options that name it."""
    cluster = trial.options.target or trial.options.source
    vhost = trial.vhost("target", cluster)
    vhost.create(default_queue_type)
    trial.log(f"default queue type of {vhost}: {default_queue_type}")
    trial.subject.vhosts.append(vhost)
    return vhost, ["--to-context", cluster.context] * bool(trial.options.target) + ["--to-vhost", vhost.name]


def _finish(trial, words, result, preview="--dry-run", make_room=()):
    """Runs a command again after a kill; after a stop, also without publishers, and with room in full queues."""
    for _ in range(3):
        if result.status not in (KILLED, INCOMPLETE):
            break
        trial.expectation.duplicates |= result.status == KILLED
        trial.expectation.ordered = False
        trial.dismiss_worker()
        if result.status == INCOMPLETE:
            trial.calm_down()
            for place in make_room:
                trial.subject.consume(place)
        result = trial.user.change(words, preview)
    if result.status in (INCOMPLETE, REFUSED) and not trial.user.refusals:
        trial.user.refusals.append("(incomplete)")
    return result


def _target_queue(trial, queue):
    """A queue like this one, sometimes with a catch. Returns its place, and the words that name it."""
    arguments = {**queue.arguments, **{"x-" + key: value for key, value in queue.settings.items()}}
    target = replace(queue, name=f"new.{queue.name}"[:255], arguments=arguments, auto_delete=False)
    if queue.role != "delay" and not queue.settings and trial.chance(0.35):
        trial.ordinary = False
        catch = trial.random.choice(({"x-max-length": 2}, {"x-max-length": 2, "x-overflow": "reject-publish"},
                                     {"x-message-ttl": 0}, {}))
        target = replace(target, arguments={**arguments, **catch}, auto_delete=not catch)
    vhost, words = trial.source, []
    if trial.options.target or trial.chance(0.2):
        vhost, words = _second_vhost(trial)
        vhost.build(trial.topology.without_mirroring())
    vhost.add_queue(target)
    trial.log(f"target: {target}")
    trial.subject.aliases[target.name] = queue.name
    trial.subject.auto_delete |= {target.name} if target.auto_delete else set()
    return (vhost, target.name), [target.name, *words]


def transfer(trial, verb, queue=None):
    roles = ("work", "dead", "alternate") + ("delay",) * (verb == "move")
    queue = queue or trial.random.choice([one for one in trial.topology.queues if one.role in roles])
    trial.kind, trial.ordinary, trial.touched = verb, not queue.unusual, [queue]
    target, target_words = _target_queue(trial, queue)
    words = trial.here("queue", verb, queue.name, *target_words)
    partly, kill = (trial.chance(0.2) and not trial.disturbance for _ in range(2))
    words += trial.disturbance.options if trial.disturbance and not queue.on_demand else ()
    words += ["-c", "3"] * partly + (["--rate", "1"] if queue.on_demand else ["--rate", "10"] * kill)
    words += ["--verify"] * (queue.role != "delay" and trial.chance(0.3))
    trial.expectation.copy = target if verb == "copy" else None
    trial.fill()
    with trial.in_use([queue], worker=0.25, most=25):  # both go on until the source is idle
        result = trial.user.change(words, kill_after=(0, trial.random.uniform(0.2, 0.8)) if kill else None)
        is_plain = trial.ordinary and queue.role == "work" and not queue.settings and "--verify" not in words
        if verb == "copy" and is_plain and isinstance(trial.disturbance, (Close, Timeout)) and result.status == INCOMPLETE:
            trial.found.append(Difference("not copied", "it did not go on after the disturbance"))
        result = _finish(trial, words, result)
        # A worker that leaves in the middle gives its messages to this run, in place of any others.
        undisturbed = trial.has_worker() or not trial.worker
    trial.expectation.held = trial.worker.held if trial.worker else set()
    if result.status == 0 and not partly and undisturbed:
        trial.expectation.copied = verb == "copy"
        if verb == "move":
            trial.expectation.emptied[trial.source, queue.name] = trial.subject.count


def move(trial):
    transfer(trial, "move")


def copy(trial):
    transfer(trial, "copy")


def move_reports(trial):
    transfer(trial, "move", trial.topology.queue("reports"))


def copy_reports(trial):
    transfer(trial, "copy", trial.topology.queue("reports"))


def inspect(trial):
    queue = trial.random.choice([one for one in trial.topology.queues if one.role in ("work", "dead", "alternate")])
    trial.kind, trial.ordinary, trial.touched = "inspect", not queue.unusual, [queue]
    trial.fill()
    with trial.in_use([queue], most=25):
        trial.user.change(trial.here("queue", "inspect", queue.name, *["--where", "body~^1", "-c", "2"] * trial.chance(0.4)))


def dump_and_load(trial):
    """A copy by way of a file."""
    queue = trial.random.choice([one for one in trial.topology.queues if one.role in ("work", "dead", "alternate")])
    trial.kind, trial.ordinary, trial.touched = "dump and load", not queue.unusual, [queue]
    trial.expectation.copy, _ = _target_queue(trial, queue)
    vhost, target = trial.expectation.copy
    file = f"{trial.directory}/dump"
    trial.fill()
    with trial.in_use([queue], worker=0, most=25):
        if trial.user.change(trial.here("queue", "dump", queue.name, "-o", file, "--verify")).status != 0:
            return
        words = ["--context", vhost.cluster.context, "--vhost", vhost.name, "queue", "load", file, target]
        trial.expectation.copied = trial.user.change(words + ["--verify"] * trial.chance(0.3)).status == 0


def retry(trial):
    move_to_origin(trial, "retry")


def move_to_origin(trial, command="move --to-origin"):
    dead = trial.topology.queue("pay.dead")
    if not dead:
        return move(trial)
    trial.kind, trial.ordinary, trial.touched = command, True, [dead]
    trial.expectation.returned = dead.name
    trial.fill()
    rejected = sum(message.phase == "rejected" and message.flow.queue == "pay.audit"
                   for message in trial.traffic.messages)
    wait_until("the rejected messages are dead letters", lambda: trial.source.client.ready(dead.name) >= rejected)
    words = trial.here("queue", *command.split(), dead.name)
    with trial.in_use([dead]):
        result = _finish(trial, words, trial.user.change(words))
    if result.status == 0:
        trial.expectation.emptied[trial.source, dead.name] = trial.subject.count


def _choose(trial, cluster, only=None):
    """The queues that are to become quorum queues, and the command line."""
    queues = [queue for queue in trial.topology.queues
              if queue.type == "classic" and not (queue.auto_delete or queue.on_demand)
              and queue.role not in ("session", "subscriber")]
    choice = ["--all"]
    if only or trial.chance(0.5 if trial.kind.endswith("place") else 0.15):
        queues = [only or trial.random.choice(queues)]
        choice = [queues[0].name]
    # Before RabbitMQ 4.3, Celery cannot consume from a quorum queue by default.
    # Messages of sessions and subscribers stay in their vhost.
    unusual = any(queue.unusual or (queue.name == "celery" and cluster.version < (4, 3)) for queue in queues)
    all_follow = choice == ["--all"] and not any(queue.role in ("session", "subscriber") for queue in trial.topology.queues)
    trial.ordinary = not unusual and (all_follow or trial.kind.endswith("place"))
    trial.touched = trial.topology.queues if choice == ["--all"] else queues
    # The broker, not the topology, decides whether old declares pass; where not, the operator has changed the clients.
    if cluster.version < (4, 0) or not cluster.relaxed:
        trial.user.routine.add("declare")
    words = trial.here("queue", "migrate", *choice) + ["--relaxed"] * cluster.relaxed
    if trial.chance(0.8):
        words += ["--delivery-limit", "unlimited"]
    else:
        trial.user.advice["delivery-limit"] = ["--delivery-limit", "unlimited"]
    return queues, words


def _migrate(trial, queues, words, target):
    """Whether the queues have been migrated."""
    verify = all(queue.role != "delay" for queue in queues) and trial.chance(0.25)
    kill_after = (trial.random.randrange(2 * len(queues)), trial.random.uniform(0, 1)) if trial.chance(0.3) else None
    kill_after = None if trial.disturbance else kill_after
    result = trial.user.change(words + ["--verify"] * verify, "--plan", kill_after)
    if result.status == REFUSED:
        return False
    rollback = trial.chance(0.4 if result.status == KILLED else 0.15 * (target is not trial.source))
    if rollback:
        trial.kind += ", rolled back"
        trial.expectation.duplicates |= result.status == KILLED
        trial.expectation.ordered = False
        trial.subject.home = trial.source
        words = [*words, "--rollback"]
        trial.dismiss_worker()
        result = trial.user.change(words, "--plan")
    home = trial.source if rollback else target
    result = _finish(trial, words, result, "--plan", [(home, one.name) for one in queues if "max-length" in one.settings])
    if result.status != 0:
        return False
    trial.expectation.abandoned = target is not trial.source
    if rollback and trial.expectation.abandoned:
        trial.expectation.emptied.update({(target, queue.name): trial.subject.count for queue in queues})
    types = {name: kind for name, kind in target.queue_types().items() if not name.startswith(links.PREFIX)}
    for name, kind in types.items():
        queue = trial.topology.queue(trial.subject.logical(name))
        if name.endswith(".rmqha") or not queue:
            trial.found.append(Difference("left behind", f'queue "{name}" in {target}'))
        elif queue.role == "session" and kind != "classic":
            trial.found.append(Difference("plugin", f'"{name}" belongs to the MQTT plugin, and was migrated unasked'))
    if not trial.user.has_killed:
        trial.found += [Difference("left behind", line) for line in trial.definitions()
                        if '"name": "rmqha' in line and not (" exchanges {" in line and '"name": "rmqha.move.' in line)]
    for queue in [] if rollback else queues:
        if types.get(queue.name) != "quorum" and not (target is trial.source and len(queue.name) == 255):
            trial.found.append(Difference("not migrated", f'"{queue.name}" is {types.get(queue.name, "missing")} in {target}'))
    return not rollback


def _set_policies(trial, words):
    """Those that the plan asks for, with the commands that it prints."""
    plan = trial.user.run([*words, "--plan", "--format", "json"]).out
    if json.loads(plan or "{}").get("policies"):
        for line in re.findall(r"^ +rmqha (.*policy set .*)$", trial.user.run([*words, "--plan"]).out, re.MULTILINE):
            command = shlex.split(line)
            command += ["--context", trial.source.cluster.context] * ("--context" not in command)
            if trial.source.name not in command:
                raise RuntimeError(f"not about {trial.source}: {line}")
            trial.user.must([*command, "--yes"])


def migrate_in_place(trial):
    trial.kind = "migrate --in-place"
    queues, words = _choose(trial, trial.source.cluster)
    words.append("--in-place")
    names = {queue.name for queue in queues}
    direct = [flow for flow in trial.topology.flows if not flow.exchange and flow.key in names]
    paused = direct if trial.chance(0.7) else []
    if paused == direct:
        trial.user.routine.add("default-exchange")
    else:
        trial.ordinary = False
    trial.expectation.duplicates, trial.expectation.passing = True, ("dead-letters",)
    _set_policies(trial, words)
    trial.fill()
    with trial.in_use(queues, paused=lambda flow: flow in paused, worker=0.35):
        _migrate(trial, queues, words, trial.source)


def migrate_elsewhere(trial, only=None):
    trial.kind = "migrate --to-context" if trial.options.target else "migrate --to-vhost"
    target, target_words = _second_vhost(trial, trial.random.choice((None, None, "classic", "quorum")))
    queues, words = _choose(trial, target.cluster, only)
    words += target_words
    trial.fill()
    if trial.chance(0.7):
        if trial.user.change([*words, "--prepare"], "--plan").status != 0:
            return
        if trial.chance(0.5):
            trial.log("the publishers switch to the target")
            trial.switch_to(target)
    with trial.in_use(queues):
        migrated = _migrate(trial, queues, words, target)
        # What a worker gave back in the middle of the run is for the next run; what it still holds must be mentioned.
        unmentioned = trial.has_worker() and "unacknowledged" not in trial.lines[-1]
    if migrated:
        trial.switch_to(target)
        for queue in queues:
            if unmentioned or not trial.worker or trial.worker.queue != queue.name:
                trial.expectation.emptied[trial.source, queue.name] = trial.subject.count
