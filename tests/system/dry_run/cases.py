"""A command line for each command of rmqha. The first words of each name its command."""
from dataclasses import dataclass


@dataclass
class Case:
    line: str
    kind: str
    needs: str = ""  # a method of Scene that has to have run; what it makes stays for the cases after it
    endless: bool = False  # it is stopped once it has looked at the cluster three times
    terminal: bool = False
    mirrors: bool = False  # it only has something to change up to RabbitMQ 3.13
    is_hidden: bool = False  # its object is one that the tag management does not show


def reads(line, **more):
    """It changes nothing in any case."""
    return Case(line, "reads", **more)


def plans(line, **more):
    """It changes something, unless --dry-run is given. The test makes sure of both."""
    return Case(line, "plans", **more)


def refuses(line):
    """It does not take --dry-run."""
    return Case(line, "refuses")


def tested_elsewhere(line):
    """It needs two clusters, or a shovel. The suite sites or everyday runs it with --dry-run."""
    return Case(line, "elsewhere")


# Why a command that changes the cluster cannot keep to a vhost, as it says in a context with only_vhost.
WITHOUT_VHOST = {
    "acts on nodes, which all vhosts share": """cluster drain, cluster revive, cluster rolling-restart, cluster rolling-upgrade,
        cluster forget, cluster join, cluster form, cluster dissolve, cluster tls install, cluster enable-flags,
        failover recover, failover drill, failover run""",
    "acts on two whole sites": "site setup, site switch, site rejoin, site remove, site run",
    "acts on all vhosts at once": "queue rebalance, setup restore, cluster secure"}

FOUR = "--context four"  # has a fourth node, which is down

CASES = [
    # These need a cluster that can spare a node.
    plans("cluster drain rabbit2"),
    plans("cluster revive rabbit2"),
    plans("cluster rolling-restart --only rabbit2"),
    plans("cluster rolling-upgrade --only rabbit2 --to {series}.99 --hook 'touch installed'"),
    plans("cluster forget rabbit3"),
    plans(f"cluster join rabbit4 --to rabbit1 {FOUR}"),
    plans("cluster form cluster.toml"),
    plans("cluster dissolve"),
    plans(f"failover recover rabbit4 {FOUR}"),
    plans("failover drill --report drill.html"),
    plans("failover drill --zone b --context zoned"),
    plans(f"failover run --once --alone --down-after 1 --on-down 'touch down' --exec 'touch told' {FOUR}"),
    plans("failover run --interval 1s", endless=True),
    reads("failover can-stop rabbit2"),
    reads("failover can-stop --zone b --context zoned"),
    reads(f"failover detect {FOUR}"),
    reads("failover diagnose"),
    reads("failover history"),

    *(tested_elsewhere(f"site {name} --active three --standby four")
      for name in ("plan", "setup", "status", "switch", "rejoin", "remove")),
    refuses("site run --active three --standby four"),

    reads("cluster status"),
    reads("cluster list"),
    reads("cluster upgrade-check --to {series}.99"),
    reads("cluster tls check"),
    plans("cluster tls init mq1 -o certificates"),
    plans("cluster tls install"),
    plans("cluster enable-flags"),
    plans("cluster secure --dir passwords"),
    plans("cluster init compose -o deploy"),
    plans("cluster init kubernetes -o deploy"),
    plans("cluster init operator -o deploy"),
    plans("cluster init systemd mq1 mq2 mq3 -o deploy"),
    plans("cluster init haproxy mq1 -o deploy"),
    plans("cluster init firewall 10.0.0.1 -o deploy"),
    refuses("cluster up"),
    refuses("cluster down"),
    *(refuses(f"cluster {verb} 1") for verb in ("kill", "pause", "resume", "stop", "restart")),
    refuses("cluster ctl 1 -- rabbitmqctl stop_app"),

    reads("connect"),
    plans("publish -r jobs text"),
    refuses("consume jobs"),
    reads("completion bash"),
    reads("context list"),
    reads("context show"),
    plans("context use four"),
    plans("context set new node=mq9"),
    plans("context delete four"),
    plans("context import kubernetes orders"),
    plans("context import docker"),

    reads("monitor status"),
    reads("monitor views"),
    reads("monitor usage"),
    plans("monitor bundle bundle.tar.gz"),
    reads("monitor audit"),
    reads("monitor audit --context zoned"),
    reads("monitor watch --interval 1s", endless=True, terminal=True),
    plans("monitor check --textfile metrics.prom"),
    plans("monitor check --state-file seen.json"),
    plans(f"monitor check --exec 'touch told' --alertmanager {{alertmanager}} {FOUR}"),
    plans(f"monitor serve --listen 127.0.0.1:{{free_port}} --interval 1s --exec 'touch told' "
          f"--alertmanager {{alertmanager}} {FOUR}", endless=True),
    plans("monitor record --count 1 --output recording.ndjson"),
    reads("monitor diff recording.ndjson", needs="record"),
    *(refuses(f"monitor {verb} --end-to-end") for verb in ("status", "check", "watch", "serve")),
    refuses("monitor check END-TO-END"),

    plans("bench report -o report.html {data}/bench/run.json"),
    *(refuses(f"bench {verb}") for verb in ("run", "compare", "replication", "stress", "agent")),
    refuses("bench connections --count 2 --hold 1ms"),

    reads("queue list", needs="make_queues"),
    reads("queue status jobs"),
    reads("queue why jobs"),
    reads("client list"),
    plans("client close bystander", needs="connect_a_client", is_hidden=True),
    plans("queue declare new"),
    plans("queue delete jobs"),
    plans("queue purge jobs"),
    plans("queue move jobs spare"),
    plans("queue copy jobs spare"),
    plans("queue retry jobs"),
    plans("queue inspect jobs"),
    plans("queue dump jobs -o jobs.dump"),
    plans("queue load saved.dump spare", needs="dump_a_queue"),
    plans("queue purge jobs --save jobs.dump"),
    plans("queue migrate spare --in-place --accept declare --accept default-exchange --accept x-delivery-limit"),
    plans("queue migrate jobs --to-vhost {vhost}-new --accept x-delivery-limit"),

    reads("policy list"),
    reads("policy show limit"),
    reads("policy explain jobs"),
    reads("policy lint"),
    reads("policy export"),
    reads("policy plan policies.toml"),
    plans("policy apply policies.toml --rollback before.toml"),
    plans("policy set limit '^jobs$' max-length=1"),
    plans("policy set-ha ha '^spare$' --mode all", mirrors=True),
    plans("policy delete limit"),

    reads("setup list users", is_hidden=True),
    reads("setup list queues"),
    plans("setup set exchange events type=topic"),
    plans("setup delete queue jobs", needs="make_queues"),
    tested_elsewhere("setup restart shovel out"),
    reads("setup schema"),
    reads("setup plan setup.toml --prune"),
    reads("setup diff setup.toml three"),
    plans("setup apply setup.toml --prune --replace"),
    plans("setup export setup.toml --force"),
    plans("setup backup --dir backups --keep 1", needs="back_up"),
    plans("setup restore definitions.json", needs="export_with_one_more_vhost"),

    plans("queue rebalance", needs="make_leaders_uneven"),
    plans("queue rebalance --context zoned", needs="make_leaders_uneven"),
    plans("queue repair lonely --target 3", needs="make_lonely_queue"),
    plans("queue repair lonely --context zoned", needs="make_lonely_queue"),
    plans("queue sync mirrored", needs="make_unsynchronised_mirror", mirrors=True),
]
