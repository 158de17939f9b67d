"""What the operator does while the worker is stopped."""
from lab.wait import wait_until
from oracles.twin.single_vhost import SingleVhost


def _target(trial):
    elsewhere = trial.new.cluster.context != trial.vhost.cluster.context
    return f"--to-vhost {trial.new.name}" + f" --to-context {trial.new.cluster.context}" * elsewhere


def _switch(trial):
    """The worker runs there once, and declares what it needs."""
    trial.stop()
    trial.application.switch_to(trial.new)
    trial.application.start()
    trial.application.stop()


def move_and_back(trial):
    queue = trial.application.queue
    trial.vhost.client.declare("parked", {"x-queue-type": trial.chance.choice(("classic", "quorum"))})
    trial.do(f"queue move {queue} parked", slow="--rate 3")
    trial.do(f"queue move parked {queue}", slow="--rate 3")


def move_over(trial):
    queues = trial.vhost.queue_types().keys() & {trial.application.queue, "mail", "notifications.info"}
    _switch(trial)
    for queue in sorted(queues):
        line = f"queue move {queue} {_target(trial)}"
        trial.do(line, slow="--rate 3")
        wait_until("no more will arrive", lambda line=line: "will still arrive" not in trial.vhost.rmqha(line, exits=(0, 3)).flat)


def retry(trial):
    vhost, queue = trial.vhost, trial.application.queue
    vhost.client.declare("dead", {"x-queue-type": "quorum"})
    trial.do(f"policy set dead ^{queue}$ dead-letter-exchange=amq.fanout --priority 1")
    vhost.client.channel.queue_bind("dead", "amq.fanout")
    wait_until("the policy is in force", lambda: vhost.cluster.api("GET", f"queues/{vhost.path}/{queue}").get("policy") == "dead")
    for _ in range(3):
        vhost.client.channel.basic_reject(vhost.client.channel.basic_get(queue)[0].delivery_tag, requeue=False)
    wait_until("they are dead letters", lambda: vhost.client.ready("dead") == 3)
    trial.do("queue inspect dead")
    trial.do("queue retry dead", slow="--rate 3")


def save_and_load(trial):
    file = trial.folder / "saved.dump"
    trial.do(f"queue purge {trial.application.queue} --save {file}", is_done=file.exists)
    trial.do(f"queue load {file}", slow="--rate 3")


def migrate_in_place(trial):
    line = "queue migrate --all --in-place"
    options = trial.plan(line)
    trial.do(line, *options)
    migrated = [name for name, kind in trial.vhost.queue_types().items() if kind == "quorum"]
    if migrated and trial.chance.random() < 0.4:
        trial.do(f"queue migrate {' '.join(migrated)} --in-place --rollback")
        trial.application.options["quorum"] = False
    trial.stop()


def migrate_elsewhere(trial):
    line = f"queue migrate --all {_target(trial)}"
    options = trial.plan(line)
    trial.do(f"{line} --prepare", *options)
    _switch(trial)
    trial.do(line, *options)
    assert trial.new.queue_types()[trial.application.queue] == "quorum"
    return line, options


def migrate_and_roll_back(trial):
    line, options = migrate_elsewhere(trial)
    application = trial.application
    application.give(3)
    trial.stop()
    trial.do(f"{line} --rollback", *options)
    application.switch_to(trial.vhost)
    application.options["quorum"] = False
    trial.new.delete()


def set_limits(trial):
    """They are out of reach, so nothing is asked."""
    trial.vhost.rmqha(f"policy set limits ^{trial.application.queue}$ max-length=1000 max-length-bytes=10MB --priority 1")


def cut_routes(trial):
    """The operator agrees to nothing, and takes the policy back once it has met the jobs that wait."""
    said = trial.vhost.rmqha("policy set dead . dead-letter-exchange=amq.fanout dead-letter-routing-key=dead --apply-to queues "
                             "--priority 1", exits=(0, 64))
    if said.code == 0:
        trial.wait_for_delays()
        trial.vhost.rmqha("policy delete dead --yes")


def export_and_prune(trial):
    file = trial.folder / "setup.toml"
    with SingleVhost(trial.vhost) as cluster:
        rmqha = trial.vhost.cluster.program.using(*cluster)
        trial.wait_for_delays()
        rmqha("setup export", file, "--only-vhost", trial.vhost.name)
        trial.application.give(3)
        rmqha("setup apply --prune", file)


def backup_and_restore(trial):
    """A backup has no messages, so the worker finishes first."""
    application, vhost, folder = trial.application, trial.vhost, trial.folder / "backups"
    application.start()
    trial.finish_work()
    trial.stop()
    with SingleVhost(vhost) as old:
        vhost.cluster.program("setup backup --dir", folder, *old)
    vhost.delete()
    restored = type(vhost)(trial.new.cluster, vhost.name)
    with SingleVhost(restored) as new:
        trial.do(f"setup restore {next(folder.iterdir())}", rmqha=vhost.cluster.program.using(*new))
    application.switch_to(restored)
