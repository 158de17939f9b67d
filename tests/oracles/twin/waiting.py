"""Scenarios that meet messages on their way: in a delay queue, or in the queue of a link."""
from oracles.twin import changes, moves
from oracles.twin.single_vhost import SingleVhost


def cut_route(trial):
    """Most of these changes drop what expires in a delay queue."""
    trial.kind = "policy set, on a delay queue"
    queue = trial.random.choice([one.name for one in trial.topology.queues if one.name in ("later", "soon")])
    key = trial.random.choice(("nowhere", "nowhere", "job.other"))
    changes.change(trial, trial.here("policy", "set", "new", f"^{queue}$", f"dead-letter-routing-key={key}", "--priority", "99"))


def restart_link(trial):
    upstream = trial.source.upstream_name(trial.topology.upstreams[0])
    line = trial.random.choice((
        f"setup restart upstream {upstream}", f"setup set upstream {upstream} reconnect-delay=7",
        "policy set news ^news$ federation-upstream-set=all --apply-to exchanges --priority 6",
        "policy set cap . delivery-limit=1000 --operator --priority 99"))
    trial.kind, trial.expectation.passing = " ".join(line.split()[:2]) + ", on a link", ("links",)
    with SingleVhost(trial.source) as cluster:
        changes.change(trial, [*cluster, "--vhost", trial.source.name, *line.split()])


def move_slowly(trial):
    """For longer than the target lives without use."""
    moves.transfer(trial, "move", trial.topology.queue("delay_messages"))


def migrate_past_delay(trial):
    """Only the queue that the delayed messages are bound for."""
    moves.migrate_elsewhere(trial, trial.topology.queue("jobs") or trial.topology.queue("messages"))
