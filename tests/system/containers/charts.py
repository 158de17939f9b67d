"""Releases of the chart in chart/, installed by Helm, with the traits of published charts."""
import base64
import json
import secrets
from pathlib import Path

from lab.program import run
from system.containers.engine import MNESIA_SERIES
from system.containers.shapes import IMAGE, Shape, mounts

CHART = Path(__file__).with_name("chart")
CHECK_RUNNING = {"exec": {"command": ["bash", "-ec", "rabbitmq-diagnostics -q check_running"]}, "timeoutSeconds": 30}
COOKIE = 'rm -f ~/.erlang.cookie; (umask 377; cat /login/cookie >~/.erlang.cookie)\n'


def variables(**values):
    return [{"name": name, "value" if isinstance(value, str) else "valueFrom": value} for name, value in values.items()]


class Chart(Shape):
    """The official image, pods in order, probes that want RabbitMQ running, and no Prometheus plugin.

    The attributes are its traits; keywords replace them for one release.
    """
    name, service, claim = "mq", "mq", "data"
    replicas, policy, when_scaled = 3, "OrderedReady", "Retain"
    discovery, settings = True, "log.console = true\n"
    login_in, settings_in = "Secret", "ConfigMap"
    readiness = CHECK_RUNNING | {"periodSeconds": 15}
    liveness = CHECK_RUNNING | {"initialDelaySeconds": 120, "periodSeconds": 30}
    hook_wait = 0  # seconds for which the preStop hook waits for a spare majority; 0: there is no hook
    memory_limit = None
    plugins = "rabbitmq_management"
    start = COOKIE + "exec rabbitmq-server\n"

    def __init__(self, space=None, **traits):
        super().__init__(space)
        self.cookie = secrets.token_hex(16)
        vars(self).update(traits)

    def node_name(self):
        return f"rabbit@$(POD).mq-nodes.{self.space}"

    def layout(self):
        source = "secretKeyRef" if self.login_in == "Secret" else "configMapKeyRef"
        return {"image": IMAGE,
                "env": variables(RABBITMQ_DEFAULT_USER="admin",
                                 RABBITMQ_DEFAULT_PASS={source: {"name": "mq", "key": "password"}}),
                "volumeMounts": mounts(data="/var/lib/rabbitmq", logs="/var/log/rabbitmq")}

    def container(self):
        layout = self.layout()
        ports = {"epmd": 4369, "amqp": 5672, "mgmt": 15672}
        hook = {"preStop": {"exec": {"command": ["bash", "/etc/rabbitmq/stop"]}}}
        return {"name": "rabbitmq", "image": layout["image"], "command": ["bash", "-e", "/etc/rabbitmq/start"],
                "ports": [{"name": name, "containerPort": port} for name, port in ports.items()],
                "env": variables(POD={"fieldRef": {"fieldPath": "metadata.name"}}, RABBITMQ_USE_LONGNAME="true",
                                 RABBITMQ_NODENAME=self.node_name()) + layout["env"],
                "volumeMounts": layout["volumeMounts"] + mounts(**{"mq": "/login", "mq-config": "/etc/rabbitmq"}),
                "resources": {"requests": {"cpu": "300m"}, "limits": {"memory": self.memory_limit} if self.memory_limit else {}},
                "readinessProbe": self.readiness, "livenessProbe": self.liveness, "lifecycle": hook if self.hook_wait else {}}

    def files(self):
        backend = "cluster_formation.peer_discovery_backend = rabbit_peer_discovery_k8s\ncluster_name = mq\n"
        return {"enabled_plugins": f"[{'rabbitmq_peer_discovery_k8s,' * self.discovery}{self.plugins}].",
                "rabbitmq.conf": backend * self.discovery + self.settings, "start": self.start,
                "stop": f"until ((SECONDS > {self.hook_wait})) || rabbitmq-queues check_if_node_is_quorum_critical; "
                        "do sleep 1; done; rabbitmqctl stop_app\n"}

    def helm(self, line):
        values = {"replicaCount": self.replicas, "podManagementPolicy": self.policy, "whenScaled": self.when_scaled,
                  "gracePeriod": self.hook_wait + 10 if self.hook_wait else 30, "container": self.container(),
                  "loginIn": self.login_in, "login": {"password": self.password, "cookie": self.cookie},
                  "settingsIn": self.settings_in, "files": self.files()}
        return run(f"helm -n {self.space} {line} -f - mq '{CHART}'", stdin=json.dumps(values))

    def deploy(self):
        self.helm("install")

    def after_change(self):
        """The next upgrade, with a change to each field that a remedy may have set, is tried without being stored."""
        policy = self.get("statefulset mq")["spec"]["podManagementPolicy"]
        manifest = self.helm(f"template --set replicaCount=5,whenScaled=Delete,podManagementPolicy={policy}").out
        self.kubectl("apply --server-side --field-manager helm --dry-run=server -l app.kubernetes.io/name=mq -f -",
                     stdin=manifest[manifest.rindex("---"):])

    def after_recovery(self, said):
        self.policy = "Parallel" if "--set podManagementPolicy=Parallel" in said else self.policy
        self.helm("upgrade")


class LikeBitnami(Chart):
    """RabbitMQ on Mnesia in a layout of its own, with little memory and no watermark. An empty node boots twice."""
    settings, settings_in = "log.console = true\nlog.file = false\ncluster_partition_handling = autoheal\n", "Secret"
    liveness, hook_wait, memory_limit = None, 110, "384Mi"
    start = COOKIE + """if [ ! -d "$RABBITMQ_MNESIA_DIR" ]; then
    rabbitmq-server >/dev/null 2>&1 &
    until rabbitmqctl await_startup >/dev/null 2>&1; do sleep 2; done
    rabbitmqctl add_user admin "$(cat "$RABBITMQ_PASSWORD_FILE")" >/dev/null 2>&1 || true
    rabbitmqctl -q set_user_tags admin administrator
    rabbitmqctl -q set_permissions admin '.*' '.*' '.*'
    rabbitmqctl -q stop
    wait
fi
exec rabbitmq-server
"""

    @property
    def readiness(self):
        login = {"name": "Authorization", "value": "Basic " + base64.b64encode(f"admin:{self.password}".encode()).decode()}
        return {"httpGet": {"path": "/api/health/checks/local-alarms", "port": "mgmt", "httpHeaders": [login]},
                "initialDelaySeconds": 10, "periodSeconds": 30, "timeoutSeconds": 20}

    def layout(self):
        home, data = "/opt/bitnami/rabbitmq/.rabbitmq", "/bitnami/rabbitmq/mnesia"
        return {"image": f"rabbitmq:{MNESIA_SERIES}-management",
                "env": variables(HOME=home, RABBITMQ_NODE_NAME=self.node_name(), RABBITMQ_USERNAME="admin",
                                 RABBITMQ_PASSWORD_FILE="/login/password", RABBITMQ_MNESIA_DIR=data + "/$(RABBITMQ_NODE_NAME)",
                                 RABBITMQ_MNESIA_BASE=data, RABBITMQ_CONFIG_FILE="/etc/rabbitmq/rabbitmq.conf",
                                 RABBITMQ_ENABLED_PLUGINS_FILE="/etc/rabbitmq/enabled_plugins",
                                 RABBITMQ_LOG_BASE="/var/log/rabbitmq"),
                "volumeMounts": mounts(data=data, home=home)}


class LikeCloudPirates(Chart):
    """Peer discovery is off unless it is asked for."""
    policy, discovery = "Parallel", False
    readiness = CHECK_RUNNING | {"initialDelaySeconds": 10, "periodSeconds": 30}


class LikeGroundhog(Chart):
    """So is it here. Its mount hides the image's settings, so the node logs to a file."""
    discovery, settings, login_in, hook_wait = False, "", "ConfigMap", 50
    readiness = CHECK_RUNNING | {"initialDelaySeconds": 60, "periodSeconds": 30}
