"""What operators do with a cluster in containers or pods. Each scenario begins and ends with a healthy cluster."""
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path
from unittest import mock

import engines
from deployments import rmqha
from sandbox import Failure, sh, until

TESTS = Path(__file__).resolve().parent.parent
sys.path.append(str(TESTS / "guides"))
from page import read_page

SCENARIOS = {"docker": {}, "kubernetes": {}}


def scenario(*platforms):
    def register(function):
        for platform in platforms or SCENARIOS:
            SCENARIOS[platform][function.__name__.replace("_", "-")] = function
    return register


def expect(pattern, text):
    if not re.search(pattern, text, re.DOTALL):
        raise Failure(f"expected {pattern!r} in:\n{text}")


def runs_of(cluster):
    return [cluster.run_of(node) for node in cluster.nodes]


def refused(cluster, pattern, *words, status=1):
    """The command fails for that reason, and has restarted no node."""
    before = runs_of(cluster)
    expect(pattern, rmqha(*words, status=status))
    if runs_of(cluster) != before:
        raise Failure(f"rmqha {' '.join(words)} has restarted a node")


@scenario()
def monitor(cluster):
    """It can log in, and may see all that it checks."""
    def sees_all():
        metrics = cluster.monitor_metrics()
        return 'code="QUEUE-NO-CONSUMER"' in metrics and 'severity="UNKNOWN"' not in metrics

    until("the monitor", sees_all, 120)


@scenario()
def init_again(cluster):
    """The context that was set after the first run stays."""
    expect(r"rmqha.toml +unchanged", rmqha(*cluster.init, "--force", "--dry-run"))
    expect(r"\ncontext = ", Path("rmqha.toml").read_text())


@scenario()
def drain(cluster):
    first, second, _ = cluster.nodes
    rmqha("cluster", "drain", second)
    rmqha("failover", "can-stop", first, status=1)
    rmqha("cluster", "revive", second)


@scenario("kubernetes")
def evict_drained(cluster):
    """The preStop hook does not wait for the replicas that the drain has stopped."""
    rmqha("cluster", "drain", "rabbitmq-1")
    sh("kubectl -n mq delete pod rabbitmq-1 --timeout 180s")


@scenario()
def rolling_restart(cluster):
    before = runs_of(cluster)
    rmqha("cluster", "rolling-restart", "--yes")
    if set(before) & set(runs_of(cluster)):
        raise Failure("a node was not restarted")


@scenario("kubernetes")
def rolling_upgrade(cluster):
    refused(cluster, "set image", "cluster", "rolling-upgrade", "--to", "4.3", "--hook", "true", "--yes", status=(1, 64))


@scenario("docker")
def other_cluster(cluster):
    """Containers with nodes of the same names, as in staging and production."""
    image = cluster.inspect("rabbitmq-1")["Config"]["Image"]
    sh(["docker", "run", "--detach", "--name", "other-rabbitmq-1", "--hostname", "rabbitmq-1", "--network", "none",
        "--add-host", "rabbitmq-1:127.0.0.1", image])
    until("the other node", lambda: "Server startup complete" in sh("docker logs other-rabbitmq-1"))
    started = cluster.run_of("other-rabbitmq-1")
    for command in (["failover", "drill", "--on", "rabbitmq-1"], ["cluster", "drain", "rabbitmq-1"],
                    ["failover", "recover", "rabbitmq-1"]):
        refused(cluster, "container runs a node of another cluster", *command, "--runner-container", "other-{host}", "--yes")
    if cluster.run_of("other-rabbitmq-1") != started:
        raise Failure("the other cluster's node was restarted")
    sh("docker rm --force --volumes other-rabbitmq-1")


@scenario("kubernetes")
def other_context(cluster):
    """kubectl is set to another cluster, which does not answer. rmqha stays with its own."""
    sh("kubectl config set-cluster other --server https://127.0.0.1:1 && kubectl config set-context other --cluster other "
       "--user tester && kubectl config use-context other")
    try:
        rmqha("cluster", "revive", "rabbitmq-0")
        refused(cluster, "cannot confirm", "failover", "drill", "--runner-context", "other", "--yes")
    finally:
        sh(["kubectl", "config", "use-context", engines.CONTEXT])


@scenario("docker")
def drill(_cluster):
    rmqha("failover", "drill", "--fault", "kill,pause,restart", "--rate", "10", "--hold", "2s", "--yes")


@scenario("kubernetes")
def drill_all(cluster):
    refused(cluster, "cannot pause", "failover", "drill", "--fault", "kill,pause", "--yes", status=64)
    expect("leaving out the fault pause", rmqha("failover", "drill", "--fault", "all", "--rate", "10", "--hold", "2s", "--yes"))


@scenario()
def diagnose(cluster):
    """All nodes are killed at once, so no other node has seen it."""
    before = runs_of(cluster)
    for node in cluster.nodes:
        cluster.crash(node)
    until("new containers", lambda: not set(before) & set(runs_of(cluster)))
    cluster.await_health()
    expect("NODE-DIED", rmqha("failover", "diagnose", "--since", "5m", status=1))


@scenario("docker")
def recover_stopped(_cluster):
    sh("docker stop rabbitmq-2")
    rmqha("failover", "recover", "rabbitmq-2")


def begin_crash_loop(cluster, node, restarts):
    before = restarts()
    cluster.corrupt(node)
    cluster.crash(node)
    until("a crash loop", lambda: restarts() >= before + 2)


@scenario("docker")
def recover_corrupt(cluster):
    begin_crash_loop(cluster, "rabbitmq-3", lambda: cluster.inspect("rabbitmq-3")["RestartCount"])
    expect("cannot read its data.*--volumes-from", rmqha("failover", "recover", "rabbitmq-3", "--dry-run", status=(0, 1)))
    rmqha("failover", "recover", "rabbitmq-3", "--yes")
    if not list(cluster.data_of("rabbitmq-3").parent.glob("rabbit@rabbitmq-3.2*/coordination")):
        raise Failure("its old data was not kept")


@scenario("kubernetes")
def recover_by_new_volume(cluster):
    """The remedy is typed as it is printed."""
    begin_crash_loop(cluster, "rabbitmq-2",
                     lambda: cluster.get("pod", "rabbitmq-2")["status"]["containerStatuses"][0]["restartCount"])
    said = rmqha("failover", "recover", "rabbitmq-2", "--yes", status=1)
    expect("cannot read its data.*delete pvc data-rabbitmq-2", said)
    for line in re.findall(r"^ *(?:\$ )?(kubectl .*)$", said, re.MULTILINE):
        sh(line, timeout=300)
    rmqha("failover", "recover", "rabbitmq-2", "--yes")


def from_outside(cluster):
    """Without the context of `cluster init`."""
    return mock.patch.dict(os.environ, {"XDG_CONFIG_HOME": str(cluster.work / "outside"), "RMQHA_CONFIG": ""})


@scenario()
def import_as_printed(cluster):
    """The blocks of the guide for this platform."""
    platform = cluster.target[0].replace("compose", "docker")
    before = runs_of(cluster)
    with from_outside(cluster):
        for command in read_page((TESTS.parent / "docs/reaching-your-cluster.md").read_text(), platform)[0]:
            output = rmqha(*shlex.split(command.text, comments=True)[1:], status=command.exit_code)
            if missing := command.missing_line(output):
                raise Failure(f"{command.text}: expected {missing!r} in:\n{output}")
    if cluster.password() in (cluster.work / "outside/rmqha/config.toml").read_text():
        raise Failure("the context holds the password")
    if platform == "kubernetes" and set(before) & set(runs_of(cluster)):
        raise Failure("a node was not restarted")
    if left := subprocess.run(["pgrep", "-af", "port-forward"], capture_output=True, text=True, check=False).stdout:
        raise Failure(f"left behind: {left}")


@scenario("kubernetes")
def forwards_follow_their_pods(cluster):
    with from_outside(cluster):
        rmqha("context", "import", "kubernetes")
        rmqha("queue", "declare", "numbers")
        publisher = subprocess.Popen(["rmqha", "publish", "-r", "numbers", "--lines", "--strategy", "in_order"],
                                     stdin=subprocess.PIPE, text=True, bufsize=1)
        channel = cluster.channel()
        with channel.connection:
            publisher.stdin.writelines(f"{number}\n" for number in range(100))
            until("they arrive", lambda: channel.queue_declare("numbers", passive=True).method.message_count == 100)
        rmqha("cluster", "drain", "rabbitmq-0")
        expect("draining", rmqha("monitor", "status", status=(0, 1, 3)))
        sh("kubectl -n mq delete pod rabbitmq-0 --timeout 180s")
        expect("NODE-(DOWN|UNREACHABLE) rabbit@rabbitmq-0", rmqha("monitor", "status", status=1))
        publisher.communicate("".join(f"{number}\n" for number in range(100, 200)))
        cluster.await_health()
        channel = cluster.channel()
        with channel.connection:
            found = set(iter(lambda: channel.basic_get("numbers", auto_ack=True)[2], None))
            channel.queue_delete("numbers")
        if publisher.returncode != 0 or len(found) != 200:
            raise Failure(f"publish ended with {publisher.returncode}, and {len(found)} of 200 messages arrived")
