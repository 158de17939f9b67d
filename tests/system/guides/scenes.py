"""The world of each guide: the hosts that it speaks of, and what happens to them while the reader types.

A guide's <!-- test: rabbit2 crashes --> calls the method rabbit2_crashes() of its scene.
"""
import subprocess
from pathlib import Path

from lab import issuer
from lab.datacenter import PASSWORD, Datacenter
from lab.hosts import OPERATOR, broker_prefix
from lab.wait import wait_until
from system.guides.tasks import OperatorsCelery

CURRENT = "4.2"


class GettingStarted(Datacenter):
    def __init__(self, network, program):
        super().__init__(network, program)
        self.variables["RMQHA_CLUSTER_UP_SERVER"] = broker_prefix(CURRENT) / "lib" / "rabbitmq"


class Monitoring(Datacenter):
    MESSAGES = {"orders": 120, "mail": 0}

    def __init__(self, network, program):
        super().__init__(network, program)
        self.start_cluster("prod", ["rabbit1", "rabbit2", "rabbit3"], CURRENT)
        for queue in self.MESSAGES:
            self.declare("rabbit1", queue, "quorum")
        self.publish("rabbit1", "orders", self.MESSAGES["orders"])

    def mail_piles_up(self):
        self.publish("rabbit1", "mail", 5000)

    def orders_arrive(self):
        self.publish("rabbit1", "orders", 30)


class MessagesDoNotFlow(Monitoring):
    WORKER = """
import pika, sys
for hangs in (True, False):  # it reconnects, as most clients do
    try:
        channel = pika.BlockingConnection(pika.ConnectionParameters(
            "rabbit1", credentials=pika.PlainCredentials("ops", sys.argv[1]),
            client_properties={"connection_name": "billing"})).channel()
        channel.basic_qos(prefetch_count=10)
        for method, _, _ in channel.consume("orders"):
            hangs or channel.basic_ack(method.delivery_tag)
    except pika.exceptions.AMQPError:
        pass
"""

    def a_worker_hangs(self):
        self.worker = subprocess.Popen(self.operator.argv(["/usr/bin/python3", "-c", self.WORKER, PASSWORD], OPERATOR))
        wait_until("the broker shows its deliveries", lambda: any(
            one.get("messages_unacknowledged") and one.get("message_stats")
            for one in self.api("rabbit1", "GET", "channels")))
        wait_until("the queue shows them", lambda: self.api("rabbit1", "GET", "queues/%2F/orders").get("messages_unacknowledged"))

    def the_orders_are_processed(self):
        self.expect_messages("rabbit1", dict.fromkeys(self.MESSAGES, 0))


class Zones(Datacenter):
    # The first leads.
    MEMBERS = {"orders": ["rabbit1", "rabbit4", "rabbit2"], "mail": ["rabbit4", "rabbit5", "rabbit3"]}

    def __init__(self, network, program):
        super().__init__(network, program)

        def start(server):
            if server.name == "rabbit5":
                server.run("echo 'node_tags.zone = b' >>/etc/rabbitmq/rabbitmq.conf")
            server.start_broker()

        self.start_cluster("prod", [f"rabbit{i}" for i in range(1, 6)], CURRENT, start=start)
        for queue, (leader, *others) in self.MEMBERS.items():
            self.api(leader, "PUT", f"queues/%2F/{queue}",
                     {"durable": True, "arguments": {"x-queue-type": "quorum", "x-quorum-initial-group-size": 1}})
            for host in others:
                network.hosts[leader].run(f"rabbitmq-queues add_member {queue} rabbit@{host} --membership voter")
            self.publish(leader, queue, 100)

    def no_message_is_lost(self):
        self.expect_messages("rabbit3", dict.fromkeys(self.MEMBERS, 100))


class DeadLetters(Datacenter):
    PLUGINS = ()

    def __init__(self, network, program):
        super().__init__(network, program)
        self.start_cluster("prod", ["rabbit1"], CURRENT, plugins=self.PLUGINS)
        self.declare("rabbit1", "dead", "classic")
        arguments = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dead"}
        for queue, count in (("orders", 30), ("mail", 5)):
            self.api("rabbit1", "PUT", f"queues/%2F/{queue}", {"durable": True, "arguments": arguments})
            self.publish("rabbit1", queue, count)
            self.api("rabbit1", "POST", f"queues/%2F/{queue}/get",
                     {"count": count, "ackmode": "reject_requeue_false", "encoding": "auto"})
        self.expect_messages("rabbit1", {"dead": 35, "orders": 0, "mail": 0})


class EverydayJobs(DeadLetters):
    PLUGINS = ["rabbitmq_shovel_management"]

    def __init__(self, network, program):
        super().__init__(network, program)
        self.declare("rabbit1", "reply-1", "classic")
        self.declare("rabbit1", "reply-2", "quorum")


class Scripts(Datacenter):
    def __init__(self, network, program):
        super().__init__(network, program)
        self.server, = self.start_cluster("prod", ["rabbit1"], CURRENT)

    def the_broker_is_starting(self):
        self.server.run("systemctl stop rabbitmq-server")  # just after a kill, the service may still count as running
        self.server.start_broker()

    def a_worker_starts(self):
        worker = ("import pika, sys\n"
                  "channel = pika.BlockingConnection(pika.URLParameters(f'amqp://ops:{sys.argv[1]}@rabbit1/shop')).channel()\n"
                  "for method, _, _ in channel.consume('orders'): channel.basic_ack(method.delivery_tag)")
        self.worker = subprocess.Popen(self.operator.argv(["/usr/bin/python3", "-c", worker, PASSWORD], OPERATOR))


class TwoSites(Datacenter):
    def __init__(self, network, program):
        super().__init__(network, program)
        for name in ("east", "west"):
            self.start_cluster(name, [name + "1"], CURRENT, plugins=["rabbitmq_federation", "rabbitmq_federation_management"])
        for queue in ("orders", "mail"):
            self.declare("east1", queue, "quorum")
        self.api("east1", "POST", "bindings/%2F/e/amq.direct/q/orders", {"routing_key": "orders"})
        self.as_operator("echo 'echo $RMQHA_TO_SITE >>moves' >move-clients; chmod +x move-clients")

    def orders_come_in(self):
        self.as_operator("seq 120 | rmqha --context east publish --exchange amq.direct -r orders --lines")

    def east_is_lost(self):
        self.network.hosts["east1"].power_off()

    def east_returns(self):
        self.network.hosts["east1"].boot()
        self.network.hosts["east1"].start_broker()
        wait_until("east answers", lambda: self.running_nodes("east1"))

    def east_has_the_orders(self):
        wait_until("the hook has run twice", lambda: self.as_operator("cat moves").split() == ["west", "east"])
        wait_until("east has them", lambda: self.api("east1", "GET", "queues/%2F/orders").get("messages") == 120)


class Incidents(Monitoring):
    def rabbit2_crashes(self):
        self.network.hosts["rabbit2"].kill_broker()

    def a_setting_is_mistyped(self):
        self.network.hosts["rabbit2"].run("echo 'heartbeet = 30' >>/etc/rabbitmq/rabbitmq.conf\n"
                                          "! systemctl restart rabbitmq-server")

    def the_power_fails(self):
        servers = [host for host in self.network.hosts.values() if host is not self.operator]
        for server in servers:
            server.power_off()
        for server in servers:
            server.boot()

    def no_message_is_lost(self):
        self.expect_messages("rabbit2", self.MESSAGES)

    def two_hosts_are_lost(self):
        for host in ("rabbit2", "rabbit3"):
            self.network.hosts[host].kill_broker()
            self.network.hosts[host].power_off()

    def celery_has_tasks_waiting(self):
        self.celery = OperatorsCelery(self, "rabbit1")
        self.celery.start()
        self.celery.stop()
        self.celery.give(20, ["plain", "routed"])

    def two_new_hosts_are_installed(self):
        self.install("rabbit4", "rabbit5", version=CURRENT)
        self.survivor = self.network.hosts["rabbit1"].run("rabbitmqctl eval 'whereis(rabbit_sup).'; pgrep -o beam.smp")
        self.celery.start()
        self.celery.giving.start()

    def no_task_or_message_is_lost(self):
        self.celery.giving.stop()
        assert self.celery.unfinished() == set()
        self.expect_messages("rabbit4", self.MESSAGES)
        assert self.survivor == self.network.hosts["rabbit1"].run("rabbitmqctl eval 'whereis(rabbit_sup).'; pgrep -o beam.smp")
        wait_until("Celery's queues have three members", lambda: [3, 3] == [
            len(one["members"]) for one in self.api("rabbit1", "GET", "queues/tasks") if one["type"] == "quorum"])


class ClusterLifecycle(Datacenter):
    def __init__(self, network, program):
        super().__init__(network, program)
        self.install("rabbit1", "rabbit2", "rabbit3", version=CURRENT)

    def rabbit4_is_installed(self):
        self.install("rabbit4", version=CURRENT)

    def no_message_is_lost(self):
        self.expect_messages("rabbit4", {"jobs": 100})

    def all_nodes_have_the_new_setting(self):
        for host in ("rabbit1", "rabbit2", "rabbit3"):
            value = self.network.hosts[host].run("rabbitmqctl eval 'vm_memory_monitor:get_vm_memory_high_watermark().'")
            assert "0.5" in value, f"the memory high watermark of {host} is {value}"


class Upgrading(Datacenter):
    HOSTS = ["rabbit1", "rabbit2", "rabbit3"]

    def __init__(self, network, program):
        super().__init__(network, program)
        for host in self.HOSTS:
            network.add_server(host, "3.12", upgrades=["3.13", "4.2", "4.3"])
        self.application = None

    def numbers(self, role):
        return {int(line) for line in self.as_operator(f"touch {role}.log; cat {role}.log").splitlines()}

    def rest(self, role):
        self.as_operator(f"touch no-{role}")
        wait_until(f"the {role} rests", lambda: self.as_operator(f"find . -maxdepth 1 -name {role}-rests"))

    def the_application_starts(self):
        self.as_operator("touch no-archive")
        self.application = subprocess.Popen(self.operator.argv(
            ["/usr/bin/python3", "-c", Path(__file__).with_name("application.py").read_text(), "admin",
             ".config/rmqha/passwords/admin.password",
             *self.HOSTS], OPERATOR), stderr=subprocess.DEVNULL)
        self.the_application_is_served()

    def the_application_is_served(self):
        last = max(self.numbers("publisher"), default=0)
        wait_until("a new message is consumed", lambda: max(self.numbers("orders"), default=0) > last + 10)

    def the_consumers_stop(self):
        self.rest("orders")

    def the_consumers_start(self):
        self.as_operator("rm no-orders")
        self.the_application_is_served()

    def no_message_is_lost(self):
        self.rest("publisher")
        self.as_operator("rm no-archive")
        confirmed = self.numbers("publisher")
        for queue in ("orders", "archive"):
            wait_until(f"all confirmed messages have come from {queue}", lambda queue=queue: confirmed <= self.numbers(queue))
        print(f"all {len(confirmed)} confirmed messages have come from both queues", flush=True)


class MigrateToQuorumQueues(Datacenter):
    MESSAGES = {"orders": 500, "mail": 20}

    def __init__(self, network, program):
        super().__init__(network, program)
        self.start_cluster("old", ["old1", "old2"], "3.13")
        self.start_cluster("new", ["new1", "new2", "new3"], CURRENT)
        mirrored = {"ha-mode": "all", "ha-sync-mode": "automatic", "max-length": 100000}
        self.api("old1", "PUT", "policies/%2F/ha", {"pattern": ".*", "apply-to": "queues", "definition": mirrored})
        self.api("old1", "PUT", "exchanges/%2F/shop", {"type": "direct", "durable": True})
        for queue, count in self.MESSAGES.items():
            self.declare("old1", queue, "classic")
            self.api("old1", "POST", f"bindings/%2F/e/shop/q/{queue}", {"routing_key": queue})
            self.publish("old1", queue, count)

    def all_messages_are_in_new(self):
        self.expect_messages("new1", self.MESSAGES)
        self.expect_messages("old1", dict.fromkeys(self.MESSAGES, 0))

    def all_messages_are_in_old(self):
        self.expect_messages("old1", self.MESSAGES)
        self.expect_messages("new1", dict.fromkeys(self.MESSAGES, 0))


class ReachingYourCluster(Datacenter):
    def __init__(self, network, program):
        super().__init__(network, program)
        login = network.add_host("login.example.com")
        login.run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=login.example.com "
                  "-addext subjectAltName=DNS:login.example.com "
                  '-keyout "$DISK/tls.pem" -out "$DISK/ca.pem" 2>/dev/null; cat "$DISK/ca.pem" >>"$DISK/tls.pem"\n'
                  '/usr/bin/python3 -B "$ISSUER" "$DISK" >/dev/null 2>&1 &', DISK=login.disk, ISSUER=issuer.__file__)
        login.await_listener(443)
        self.operator.run('cat "$CA" >>/etc/ssl/certs/ca-certificates.crt', CA=login.disk / "ca.pem")
        self.operator.run(f"umask 077; install -o {OPERATOR} -m 600 $SECRET /home/{OPERATOR}/ops-tool.secret",
                          SECRET=login.disk / "secret")

        def start(server):
            server.run('cp "$DISK/issuer.pem" /etc/rabbitmq; cat "$DISK/oauth.conf" >>/etc/rabbitmq/rabbitmq.conf',
                       DISK=login.disk)
            server.start_broker()

        self.servers = self.start_cluster("prod", ["rabbit1", "rabbit2", "rabbit3"], CURRENT, start=start,
                                          plugins=["rabbitmq_auth_backend_oauth2"])
        self.bastion = self.hide_behind_bastion(self.servers)

    def the_bastion_goes_down(self):
        self.bastion.power_off()

    def the_bastion_returns(self):
        self.bastion.boot()
        self.open_gateways(self.bastion)


SCENES = {"getting-started": GettingStarted, "monitoring": Monitoring, "incidents": Incidents, "zones": Zones,
          "messages-do-not-flow": MessagesDoNotFlow, "dead-letters": DeadLetters, "everyday-jobs": EverydayJobs,
          "reaching-your-cluster": ReachingYourCluster, "scripts": Scripts,
          "cluster-lifecycle": ClusterLifecycle, "upgrading": Upgrading,
          "migrate-to-quorum-queues": MigrateToQuorumQueues,
          "surviving-the-loss-of-a-site": TwoSites}
