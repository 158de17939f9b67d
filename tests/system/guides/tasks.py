"""Celery on the operator's host, with quorum queues in the vhost "tasks"."""
import json
from types import SimpleNamespace

from lab.applications import HERE, Celery
from lab.background import Background
from lab.datacenter import PASSWORD
from lab.witness import ALL_PERMISSIONS


class Giving(Background):
    def __init__(self, application):
        super().__init__()
        self.application = application

    def work(self):
        while not self.stopping.wait(1):
            self.application.give(1, ["plain", "routed", "retrying"])


class OperatorsCelery(Celery):
    def __init__(self, site, host):
        self.site, self.host, self.giving = site, host, Giving(self)
        super().__init__(SimpleNamespace(name="tasks"), site.network.directory, quorum=True, confirms=True)

    def switch_to(self, vhost):
        self.site.api(self.host, "PUT", f"vhosts/{vhost.name}", {})
        self.site.api(self.host, "PUT", f"permissions/{vhost.name}/ops", ALL_PERMISSIONS)
        self.settings = {"host": self.host, "port": 5672, "vhost": vhost.name, "user": "ops", "password": PASSWORD,
                         "ledger": str(self.ledger)}

    def command(self, role):
        return self.site.operator.argv(super().command(role), APPLICATION=json.dumps(self.settings | self.options),
                                       PYTHONPATH=HERE, PYTHONDONTWRITEBYTECODE="1")

    def stop(self, role="worker"):
        """nsenter does not pass signals on."""
        self.site.operator.run(f"pkill -o -f 'celery_app[.]py {role}'")
        self.processes[role].wait()
