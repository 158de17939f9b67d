"""Incidents. Each is a function of the scene and its victim. Those of FAULTS work whatever those before them have done."""
from lab.cluster import series
from lab.hosts import power_off
from lab.wait import wait_until

from oracles.incidents.ledger import BATCH, Ledger

HOME = "/var/lib/rabbitmq"

# The chroot of a newer Debian has mounts of its own.
FILL_DISK = """
cp -a $DATA /run/data
mount -t tmpfs -o size=300m,mode=750,uid=rabbitmq,gid=rabbitmq tmpfs $DATA
[ ! -d /usr/lib/rabbitmq/installed$DATA ] || mount --bind $DATA /usr/lib/rabbitmq/installed$DATA
cp -a /run/data/. $DATA
! cat /dev/zero >$DATA/filler
"""


class Scene:
    """Hosts with a ledger, and what an operator can do about their faults."""

    def __init__(self, site, version, faults, size=3):
        self.site, self.version = site, version
        ignores = size == 2 or partition in faults or split in faults
        conf = [f"cluster_partition_handling = {'ignore' if ignores else 'pause_minority'}", "net_ticktime = 20"]
        conf += ["classic_queue.default_version = 2"] * (corrupt_classic_index in faults and version == "3.13")
        self.servers = site.nodes(size, version, upgrades=["4.2"] * (mistaken_upgrade in faults), conf=conf)
        self.ledger = Ledger(site, self.servers, has_mirrors=series(version) < (4, 0))
        self.repairs = {}  # what is done by hand, by the words with which rmqha asks for it
        self.destroyed = {}  # the messages that a fault itself has taken from each queue
        self.kills_at = None  # the step in which rmqha is killed, once
        self.gone = []  # hosts that are replaced by new ones when the cluster has given them up
        self.victims = []  # whose classic queues may be given up
        self.losses = {}  # the queues that rmqha must name, though none of its steps loses their messages

    def others(self, victim):
        return [server for server in self.servers if server is not victim and server.init]


def stop(server):
    server.run("systemctl stop rabbitmq-server")


def cut_power(*servers):
    power_off(*servers)
    for server in servers:
        server.boot()


def try_to_boot(server):
    """Returns when the node serves or has exited. One that waits for other nodes is left waiting."""
    server.run("timeout 60 systemctl start rabbitmq-server || :")


def drop_packets(server, *rules):
    """From other servers, until the returned function is called."""
    server.run("nft 'add table inet cut; add chain inet cut in { type filter hook input priority 0; }'\n"
               + "".join(f"nft add rule inet cut in {rule} drop\n" for rule in rules))
    return lambda: server.run("nft delete table inet cut")


def peers_of(server):
    return server.run("rabbitmqctl eval 'nodes().'")


def wipe(server):
    server.run(f"rm -rf {server.data}; find {HOME} /var/log/rabbitmq /srv -mindepth 1 -type f -delete\n"
               "journalctl -q --rotate --vacuum-files=1; sed -i /^cluster_formation/d /etc/rabbitmq/rabbitmq.conf")


def old_snapshot(scene, victim):
    victim.run(f"systemctl kill --signal=STOP rabbitmq-server; cp -a {victim.data} {HOME}/snapshot\n"
               "systemctl kill --signal=CONT rabbitmq-server")
    scene.ledger.publish()
    cut_power(victim)
    victim.run(f"rm -r {victim.data}; mv {HOME}/snapshot {victim.data}")
    scene.destroyed[f"classic.{victim.name}"] = set(range(BATCH, 2 * BATCH))


def partition(scene, victim):
    """Afterwards a node of the other side restarts."""
    others = [server for server in scene.others(victim) if server.runs_broker()]
    scene.site.network.switch.run(f"ip link set {victim.port} nomaster")
    wait_until("the sides have lost each other", lambda: peers_of(victim).strip() == "[]"
               and all(victim.name not in peers_of(server) for server in others))
    scene.site.network.switch.run(f"ip link set {victim.port} master br0")
    wait_until("they have met again", lambda: victim.name in peers_of(others[0]))
    stop(others[-1])
    try_to_boot(others[-1])


def started_as_root(scene, victim):
    stop(victim)
    victim.run(f"chown -R root: {victim.data}/rabbit@$(hostname)/msg_stores/vhosts/*/msg_store_*")
    try_to_boot(victim)


def mistaken_upgrade(scene, victim):
    """The boot of the new release fails."""
    stop(victim)
    victim.install("4.2")
    victim.run("! systemctl start rabbitmq-server")
    scene.repairs["install RabbitMQ 3.13"] = lambda: victim.install("3.13")


def reimaged(scene, victim):
    """It runs alone, with a new cookie."""
    cut_power(victim)
    wipe(victim)
    victim.start_and_wait()


def reimaged_and_interrupted(scene, victim):
    """It runs alone with the cluster's cookie, and rmqha is killed while the node joins."""
    cut_power(victim)
    wipe(victim)
    victim.set_cookie("prodcookie")
    if series(scene.version) < (4, 2):  # with Khepri, this start would itself be the fault that can empty other nodes
        victim.start_and_wait()
    scene.kills_at = "join"


def data_moved_aside(scene, victim):
    cut_power(victim)
    victim.run(f"mv {victim.data} $(mktemp -dp {HOME})")


def truncated_files(scene, victim):
    cut_power(victim)
    victim.run(f"find {victim.data}/rabbit@$(hostname) -name '*.wal' -o -name meta.dets -o -name schema.DAT "
               "| xargs truncate -s 3")


def last_one_gone(scene, victim):
    """The nodes stop one after the other, and the last host never returns."""
    for server in (*scene.others(victim), victim):
        stop(server)
    victim.power_off()
    scene.gone.append(victim)


def power_loss(scene, victim):
    """One node starts when its host boots."""
    victim.run("systemctl enable rabbitmq-server")
    cut_power(*(server for server in scene.servers if server.init))


def renamed_host(scene, victim):
    stop(victim)
    victim.run("hostname renamed; sed -i /^cluster_formation/d /etc/rabbitmq/rabbitmq.conf")
    scene.site.network.add_name("renamed", victim)
    victim.start_and_wait()


def full_disk(scene, victim):
    """Another node is down as well."""
    for server in (scene.others(victim)[0], victim):
        stop(server)
    victim.run(FILL_DISK, DATA=victim.data)
    try_to_boot(victim)
    scene.repairs["Free (disk )?space"] = lambda: victim.run(f"rm {victim.data}/filler")


def read_only_volume(scene, victim):
    cut_power(victim)
    victim.run(f"mount --bind -o ro {victim.data} {victim.data}")
    try_to_boot(victim)
    scene.repairs["remount it"] = lambda: victim.run(f"mount -o remount,bind,rw {victim.data}")


def corrupt_member(scene, victim):
    """Of one quorum queue."""
    segments = f"{victim.data}/*/quorum/*/*/*.segment"
    victim.run("rabbitmqctl eval 'ra_log_wal:force_roll_over(ra_log_wal).'")
    wait_until("the log is in segments", lambda: victim.run(f"ls {segments} || :"))
    stop(victim)
    victim.run(f"dd if=/dev/urandom of=$(ls {segments} | head -1) bs=4096 count=1 conv=notrunc")
    try_to_boot(victim)


def firewall(scene, victim):
    """It closes the port between nodes."""
    rules = [f"iifname eth0 tcp {end} 25672" for end in ("dport", "sport")]
    scene.repairs["in the firewall"] = drop_packets(victim, *rules)
    wait_until("the others have lost it", lambda: all(victim.name not in peers_of(server) for server in scene.others(victim)))


def one_way_firewall(scene, victim):
    """The node can connect to the others, but they cannot connect to it."""
    stop(victim)
    scene.repairs["in the firewall"] = drop_packets(victim, "iifname eth0 tcp dport 25672")


def cloned_disk(scene, victim):
    """It gets a copy of another node's volume."""
    original = scene.others(victim)[0]
    archive = original.run(f"tar -C {original.data} --exclude='*-plugins-expand' -cz . 2>/dev/null | base64")
    cut_power(victim)
    victim.run(f"rm -r {victim.data}/*; base64 -d | tar -C {victim.data} -xz", stdin=archive)


def snapshots_of_all_ages(scene, victim):
    """All nodes are restored, and the victim's snapshot is the newest."""
    for age, server in reversed(list(enumerate([victim, *scene.others(victim)]))):
        server.run(f"systemctl kill --signal=STOP rabbitmq-server; cp -a {server.data} {HOME}/snapshot\n"
                   f"systemctl kill --signal=CONT rabbitmq-server; find {HOME}/snapshot -exec touch -d '-{age} hours' {{}} +")
        for kind in ("classic", "mirrored") if age else ():
            scene.destroyed[f"{kind}.{server.name}"] = set(range(scene.ledger.count, scene.ledger.count + age * BATCH))
        if age:
            scene.ledger.publish()
    cut_power(*scene.servers)
    for server in scene.servers:
        server.run(f"rm -r {server.data}; mv {HOME}/snapshot {server.data}")


def split(scene, victim):
    """Of the largest minority, and both sides take messages."""
    minority = [victim, *scene.others(victim)][:(len(scene.servers) - 1) // 2]
    majority = [server for server in scene.servers if server not in minority]
    repairs = [drop_packets(server, *(f"ip saddr {other.address}" for other in majority)) for server in minority]
    wait_until("the sides have lost each other", lambda: not any(
        one.name in peers_of(other) or other.name in peers_of(one) for one in minority for other in majority))
    scene.ledger.publish_apart(majority[0], minority[0])
    for repair in repairs:
        repair()
    wait_until("they have met again", lambda: all(one.name in peers_of(other) for one in minority for other in majority))


def corrupt_classic_index(scene, victim):
    cut_power(victim)
    victim.run(f"find {victim.data} -name '*.qi' -exec dd if=/dev/urandom of={{}} bs=4096 count=1 conv=notrunc ';'")
    try_to_boot(victim)
    scene.losses[f"classic.{victim.name}"] = set(range(scene.ledger.count))


def hung_process(scene, victim):
    victim.run("rabbitmqctl eval 'spawn(fun() -> erts_debug:set_internal_state(available_internal_state, true), "
               "monitor_node(node(group_leader()), true), receive _ -> erts_debug:set_internal_state(block, 3600000) end end).'")
    wait_until("the others have lost it", lambda: all(victim.name not in peers_of(server) for server in scene.others(victim)))


def epmd_killed(scene, victim):
    """And another node is down."""
    stop(scene.others(victim)[0])
    victim.run("pkill -KILL -x epmd")


def minority_gone(scene, victim):
    gone = [victim, *scene.others(victim)][:(len(scene.servers) - 1) // 2]
    power_off(*gone)
    scene.gone += gone
    scene.victims += gone


def interrupted_restart(scene, victim):
    process = scene.site.rmqha.start(f"cluster rolling-restart --only {victim.name} --yes")
    assert process.prints(": stopping")
    scene.site.operator.run("pkill -KILL -x rmqha")
    process.wait()


# In the order in which two of them are applied: some need running nodes, and some do not outlast a reboot.
FAULTS = [old_snapshot, partition, corrupt_member, hung_process, started_as_root, mistaken_upgrade, reimaged,
          reimaged_and_interrupted, data_moved_aside, cloned_disk, truncated_files, last_one_gone, power_loss, renamed_host,
          read_only_volume, full_disk]

# Each by itself, with a number of nodes.
INCIDENTS = [*((fault, 3) for fault in FAULTS), (firewall, 3), (one_way_firewall, 3), (snapshots_of_all_ages, 3), (split, 5),
             (corrupt_classic_index, 3), (epmd_killed, 3), (minority_gone, 5), (interrupted_restart, 3), (data_moved_aside, 2),
             (last_one_gone, 4)]


def faults_for(version):
    """Only from 3.13 does the upgrade fail, because of its mirrors."""
    return [fault for fault in FAULTS if fault is not mistaken_upgrade or version == "3.13"]
