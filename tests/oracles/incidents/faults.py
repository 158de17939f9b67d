"""Twelve incidents. Each is a function of the scene and its victim, and works whatever those before it have done."""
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
    """Three hosts with a ledger, and what an operator can do about their faults."""

    def __init__(self, site, version, faults):
        self.site, self.version = site, version
        conf = ["cluster_partition_handling = ignore", "net_ticktime = 20"] * (partition in faults)
        self.servers = site.three_nodes(version, upgrades=["4.2"] * (mistaken_upgrade in faults), conf=conf)
        self.ledger = Ledger(site, self.servers, has_mirrors=series(version) < (4, 0))
        self.repairs = {}  # what is done by hand, by the words with which rmqha asks for it
        self.destroyed = {}  # the messages that a fault itself has taken from each queue
        self.kills_at = None  # the step in which rmqha is killed, once
        self.gone = []  # hosts that are replaced by new ones when the cluster has given them up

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
    wait_until("the sides have lost each other", lambda: victim.run("rabbitmqctl eval 'nodes().'").strip() == "[]"
               and all(victim.name not in server.run("rabbitmqctl eval 'nodes().'") for server in others))
    scene.site.network.switch.run(f"ip link set {victim.port} master br0")
    wait_until("they have met again", lambda: victim.name in others[0].run("rabbitmqctl eval 'nodes().'"))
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


# In the order in which two of them are applied: some need running nodes, and some do not outlast a reboot.
FAULTS = [old_snapshot, partition, started_as_root, mistaken_upgrade, reimaged, reimaged_and_interrupted, data_moved_aside,
          truncated_files, last_one_gone, power_loss, renamed_host, full_disk]


def faults_for(version):
    """Only from 3.13 does the upgrade fail, because of its mirrors."""
    return [fault for fault in FAULTS if fault is not mistaken_upgrade or version == "3.13"]
