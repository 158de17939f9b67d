"""The units in share/, set up as their comments say."""
import pytest

from lab.datacenter import PASSWORD
from lab.program import ROOT
from lab.wait import wait_until

CONFIG = """current = "east"
[contexts.east]
node = ["east1"]
user = "ops"
[contexts.west]
node = ["west1"]
user = "ops"
[monitor.serve]
interval = "1s"
[failover.run]
interval = "1s"
[site.run]
active = "east"
standby = "west"
interval = "1s"
"""
UNITS = ["rmqha-monitor", "rmqha-failover", "rmqha-site"]


@pytest.fixture
def servers(site, newest):
    plugins = ["rabbitmq_federation", "rabbitmq_federation_management"]
    servers = [site.start_cluster(name, [name + "1"], newest, plugins=plugins)[0] for name in ("east", "west")]
    site.operator.run(f"mkdir /etc/rmqha; umask 077; echo {PASSWORD} >/etc/rmqha/password")
    site.operator.write("/etc/rmqha/config.toml", CONFIG)
    for unit in UNITS:
        text = (ROOT / f"share/{unit}.service").read_text()
        site.operator.write(f"/etc/systemd/system/{unit}.service", text.replace("@CMAKE_INSTALL_FULL_BINDIR@", "/usr/local/bin"))
    site.declare("east1", "jobs", "quorum")
    site.operator.run("RMQHA_PASSWORD_FILE=/etc/rmqha/password rmqha site setup --active east --standby west --yes")
    return servers


def test_the_services_work_after_a_new_password_and_after_sighup(site, servers):
    host = site.operator

    def journal_of(unit):
        """Of its present run."""
        return host.run(f"journalctl -o cat _SYSTEMD_INVOCATION_ID=$(systemctl show --value -p InvocationID {unit}) || :")

    def runs():
        return [host.run(f"systemctl show --value -p MainPID {unit}").strip() for unit in UNITS]

    def await_all_working(earlier):
        wait_until("all have been started again", lambda: not set(runs()) & {*earlier, "0"})
        wait_until("the monitor sees the cluster",
                   lambda: host.run("curl -s 127.0.0.1:15693/metrics | grep '^rmqha_up{.* 1$' || :"))
        wait_until("the controller is active", lambda: "takes action" in journal_of("rmqha-failover"))
        wait_until("the copies are trimmed", lambda: "trimming" in journal_of("rmqha-site"))
        return runs()

    host.run(f"systemctl start {' '.join(UNITS)}")
    first = await_all_working([])

    host.run("echo changed >/etc/rmqha/password")
    for server in servers:
        server.run("rabbitmqctl change_password ops changed")
    second = await_all_working(first)

    host.run(f"systemctl kill --signal=HUP {' '.join(UNITS)}")
    await_all_working(second)

    host.run(f"systemctl stop {' '.join(UNITS)}")
    assert host.run(f"systemctl show --value -p Result {' '.join(UNITS)}").split() == ["success"] * len(UNITS)
