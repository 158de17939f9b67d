"""StatefulSets of three pods as users have them, and a publisher that reaches them through their Service."""
import contextlib
import itertools
import json
import os
import re
import secrets
import threading
import uuid
from datetime import datetime, timedelta, timezone
from pathlib import Path

import pika

from lab.containers import engines
from lab.program import ANY, ROOT, run
from lab.wait import wait_until
from lab.witness import QUORUM, Broker, take_all
from system.containers.engine import SERIES

ACCOUNT = "account.kubeconfig"
IMAGE = f"rabbitmq:{SERIES}-management"
DISCOVERY = "cluster_formation.peer_discovery_backend = rabbit_peer_discovery_k8s\nlog.console = true\n"
PORTS = [{"name": name, "containerPort": port} for name, port in (("epmd", 4369), ("amqp", 5672), ("management", 15672))]


def run_rmqha_as_account(work):
    """kubectl and Helm stay the administrator's. See Shape.limit_rights()."""
    wrapper, program = work / "bin/rmqha", work / "bin/rmqha-itself"
    wrapper.rename(program)
    wrapper.write_text(f'#!/bin/sh\nKUBECONFIG={work / ACCOUNT} exec {program} "$@"\n')
    wrapper.chmod(0o755)


def mounts(**paths):
    return [{"name": name, "mountPath": path} for name, path in paths.items()]


class Shape:
    """In a namespace of its own. `name`: of the StatefulSet; `service`: the one for clients."""
    name = service = claim = None
    replicas = 3

    def __init__(self, space=None):
        self.space, self.password = space or f"n{uuid.uuid4().hex[:6]}", secrets.token_hex(12)
        self.labels = {"app.kubernetes.io/name": self.service}

    def kubectl(self, line, **options):
        return run(f"kubectl -n {self.space} {line}", **options)

    def get(self, what):
        return json.loads(self.kubectl(f"get {what} -o json").out)

    def thing(self, kind, name, version="v1", metadata=None, **rest):
        return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "labels": self.labels} | (metadata or {})} | rest

    def apply(self, *things):
        self.kubectl(f"apply -f {engines.write_yaml(Path('applied.yaml'), *things)}")

    def stateful_set(self, policy, pod, container, metadata=None):
        headless = f"{self.service}-nodes"
        variables = [{"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}},
                     {"name": "RABBITMQ_USE_LONGNAME", "value": "true"},
                     {"name": "RABBITMQ_NODENAME", "value": f"rabbit@$(POD).{headless}.{self.space}"}]
        container = {"name": "rabbitmq", "image": IMAGE, "ports": PORTS} | container | {"env": variables + container["env"]}
        claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
        clients = {"selector": self.labels, "ports": [{"name": "amqp", "port": 5672}]}
        return (self.thing("Service", headless, spec=clients | {"clusterIP": "None", "publishNotReadyAddresses": True}),
                self.thing("Service", self.service, spec=clients),
                self.thing("StatefulSet", self.name, "apps/v1", metadata, spec={
                    "replicas": 3, "serviceName": headless, "podManagementPolicy": policy,
                    "selector": {"matchLabels": self.labels},
                    "volumeClaimTemplates": [{"metadata": {"name": self.claim}, "spec": claim}],
                    "template": {"metadata": {"labels": self.labels}, "spec": pod | {"containers": [container]}}}))

    def __enter__(self):
        run(["kubectl", "create", "namespace", self.space])
        self.deploy()
        self.limit_rights()
        self.await_pods()
        return self

    def __exit__(self, *_):
        self.kubectl(f"delete statefulset {self.name} --cascade=orphan", exits=ANY)
        self.kubectl("delete pod --all --grace-period 1 --wait=false")

    def limit_rights(self):
        """From now on, rmqha is a service account of this namespace that may do what the guide lists, and no more."""
        table = re.search(r"needs the rights to \|\n.*\n((?:\|.*\n)+)", (ROOT / "docs/kubernetes.md").read_text())[1]
        rights = [re.findall(r"(?!and\b)\b[\w/]+", part) for row in table.splitlines() for part in row.split("|")[2].split(";")]
        rules = [{"apiGroups": ["", "apps"], "verbs": [verb], "resources": kinds} for verb, *kinds in rights]
        self.apply(self.thing("Role", "rmqha", "rbac.authorization.k8s.io/v1", rules=rules))
        self.kubectl("create serviceaccount rmqha")
        self.kubectl(f"create rolebinding rmqha --role rmqha --serviceaccount {self.space}:rmqha")
        config = json.loads(run("kubectl config view --raw -o json").out)
        config["users"][0]["user"] = {"token": self.kubectl("create token rmqha --duration 3h").out.strip()}
        engines.write_yaml(Path(os.environ["WORK"], ACCOUNT), config)

    def after_change(self):
        """Printed commands have just been pasted."""

    def after_recovery(self, said):
        """`said`: all that rmqha has printed."""

    def claims(self):
        return {one["metadata"]["uid"] for one in self.get("pvc")["items"] if "deletionTimestamp" not in one["metadata"]}

    def endpoints(self):
        """The addresses that kube-proxy would send clients to."""
        slices = self.get(f"endpointslices -l kubernetes.io/service-name={self.service}")["items"]
        return [one["addresses"][0] for part in slices for one in part["endpoints"] or [] if one["conditions"]["ready"]]

    def await_pods(self):
        wait_until("all pods serve clients", lambda: len(self.endpoints()) == self.replicas, 600)

    def make_follower(self, ordinal):
        """A survivor that leads may fill the empty pods by itself, and then there is no incident."""
        for action in ("drain", "revive"):
            self.kubectl(f"exec {self.name}-{ordinal} -c rabbitmq -- rabbitmq-upgrade {action}")
        self.await_pods()

    @contextlib.contextmanager
    def stopped(self, *ordinals):
        """RabbitMQ is stopped in these pods. At the end their containers are restarted."""
        def run_in_each(command):
            for ordinal in ordinals:
                self.kubectl(f"exec {self.name}-{ordinal} -c rabbitmq -- rabbitmqctl {command}", exits=ANY)

        run_in_each("stop_app")
        yield
        run_in_each("stop || true")

    def await_boot(self, ordinal):
        wait_until("the node", lambda: "startup complete" in self.kubectl(f"logs {self.name}-{ordinal}", exits=ANY))

    def delete_pods(self, which):
        engines.delete_pods(self.space, which)

    def lose_volumes(self, *ordinals):
        """Not in the cluster's first seconds: to rmqha, claims that differ by up to 20 s were made together."""
        made = max(datetime.fromisoformat(one["metadata"]["creationTimestamp"]) for one in self.get("pvc")["items"])
        wait_until("the claims are not new", lambda: datetime.now(timezone.utc) - made > timedelta(seconds=25))
        pods = [f"{self.name}-{ordinal}" for ordinal in ordinals]
        self.kubectl(f"delete pvc --wait=false {' '.join(f'{self.claim}-{pod}' for pod in pods)}")
        self.delete_pods(f"--grace-period 1 {' '.join(pods)}")


class Operator(Shape):
    """The layout of the Cluster Operator, with its probes and its preStop hook. No operator runs."""
    name, service, claim = "shop-server", "shop", "persistence"

    def deploy(self):
        anything = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
        self.apply(self.thing("CustomResourceDefinition", "rabbitmqclusters.rabbitmq.com", "apiextensions.k8s.io/v1", spec={
            "group": "rabbitmq.com", "scope": "Namespaced", "names": {"plural": "rabbitmqclusters", "kind": "RabbitmqCluster"},
            "versions": [{"name": "v1beta1", "served": True, "storage": True, "schema": anything}]}))
        self.kubectl("wait --for condition=Established crd/rabbitmqclusters.rabbitmq.com")
        self.apply(self.thing("RabbitmqCluster", "shop", "rabbitmq.com/v1beta1", spec={"replicas": 3}))
        owner = {"apiVersion": "rabbitmq.com/v1beta1", "kind": "RabbitmqCluster", "name": "shop", "controller": True,
                 "uid": self.get("rabbitmqcluster shop")["metadata"]["uid"]}
        home, week = "/var/lib/rabbitmq/", 604800
        hook = f"rabbitmq-upgrade await_online_quorum_plus_one -t {week} || true && rabbitmq-upgrade drain -t {week}"
        settings = [{"configMap": {"name": "shop-server-conf"}},
                    {"secret": {"name": "shop-default-user", "items": [{"key": "user.conf", "path": "user.conf"}]}}]
        self.apply(
            self.thing("Secret", "shop-default-user", stringData={
                "username": "admin", "password": self.password,
                "user.conf": f"default_user = admin\ndefault_pass = {self.password}\n"}),
            self.thing("Secret", "shop-erlang-cookie", stringData={"cookie": secrets.token_hex(16)}),
            self.thing("ConfigMap", "shop-plugins-conf", data={
                "enabled_plugins": "[rabbitmq_peer_discovery_k8s,rabbitmq_prometheus,rabbitmq_management]."}),
            self.thing("ConfigMap", "shop-server-conf", data={"defaults.conf": DISCOVERY + (
                "cluster_name = shop\ncluster_formation.target_cluster_size_hint = 3\n"
                "total_memory_available_override_value = 1717986919\n")}),
            *self.stateful_set("Parallel", {
                "terminationGracePeriodSeconds": week, "securityContext": {"fsGroup": 0, "runAsUser": 999},
                "volumes": [{"name": "home", "emptyDir": {}}, {"name": "settings", "projected": {"sources": settings}},
                            {"name": "cookie", "secret": {"secretName": "shop-erlang-cookie"}},
                            {"name": "plugins", "configMap": {"name": "shop-plugins-conf"}}],
                "initContainers": [{"name": "setup-container", "image": IMAGE, "volumeMounts": mounts(home=home, cookie="/in"),
                                    "command": ["install", "-m", "600", "/in/cookie", home + ".erlang.cookie"]}]}, {
                "env": [{"name": "RABBITMQ_ENABLED_PLUGINS_FILE", "value": "/operator/enabled_plugins"}],
                "resources": {"requests": {"cpu": "300m", "memory": "1Gi"}, "limits": {"memory": "2Gi"}},
                "volumeMounts": mounts(home=home, persistence=home + "mnesia/", plugins="/operator",
                                       settings="/etc/rabbitmq/conf.d"),
                "readinessProbe": {"tcpSocket": {"port": "amqp"}, "periodSeconds": 5, "timeoutSeconds": 5},
                "startupProbe": {"httpGet": {"path": "/api/health/checks/reached-target-cluster-size", "port": "management"},
                                 "periodSeconds": 5, "timeoutSeconds": 5, "failureThreshold": 60},
                "lifecycle": {"preStop": {"exec": {"command": ["/bin/bash", "-c", hook]}}}},
                {"ownerReferences": [owner]}))


class Publisher(threading.Thread):
    """Declares its quorum queue whenever it connects, as applications do, and keeps the numbers that were confirmed."""

    def __init__(self, shape):
        super().__init__(daemon=True)
        self.shape, self.confirmed, self.numbers, self.ending = shape, [], itertools.count(), threading.Event()

    def __enter__(self):
        self.start()
        self.await_progress()
        return self

    def __exit__(self, *_):
        self.ending.set()

    def channel(self):
        return Broker(secrets.choice(self.shape.endpoints()), "admin", self.shape.password).connect().channel()

    def run(self):
        while not self.ending.wait(1):
            try:
                channel = self.channel()
                channel.queue_declare("jobs", durable=True, arguments=QUORUM)
                channel.confirm_delivery()
                while not self.ending.wait(0.1):
                    number = next(self.numbers)
                    channel.basic_publish("", "jobs", str(number), mandatory=True)
                    self.confirmed.append(number)
            except (pika.exceptions.AMQPError, OSError, IndexError):
                continue

    def await_progress(self):
        before = len(self.confirmed)
        wait_until("the publisher gets confirms", lambda: len(self.confirmed) > before + 20)

    def lost(self):
        """Ends it."""
        self.ending.set()
        self.join()
        return set(self.confirmed) - {int(body) for _, _, body in take_all(self.channel(), "jobs")}
