"""A vhost as a hosted plan has it: with limits, the provider's operator policy, and users who administer nothing."""
from pathlib import Path

from lab.witness import ALL_PERMISSIONS, Vhost

PROVIDER_CONF = "management.restrictions.operator_policy_changes.disabled = true"
LIMITS = {"max-connections": 20, "max-queues": 100}


class HostedVhost(Vhost):
    """`rmqha` is a policymaker's. The cluster needs PROVIDER_CONF."""

    def __init__(self, cluster, name):
        super().__init__(cluster, name)
        self.password_file = Path(cluster.folder, "tenant-password")
        self.password_file.touch(0o600)
        self.password_file.write_text("secret")

    def create(self, default_queue_type=None):
        super().create(default_queue_type)
        for name, value in LIMITS.items():
            self.cluster.api("PUT", f"vhost-limits/{self.path}/{name}", {"value": value})
        self.cluster.ctl("rabbitmqctl", "set_operator_policy", "-p", self.name, "--apply-to", "queues", "provider", ".*",
                         '{"max-length": 8000000}')
        self._rmqha = self.login("policymaker")

    def login(self, tag, permissions=ALL_PERMISSIONS):
        """rmqha with the context of a new user, whose name is that of the vhost and the tag."""
        user = f"{self.name}-{tag}"
        self.cluster.add_user(user, "secret", self.name, permissions, tag)
        self.cluster.program(f"context set {user} user={user} vhost={self.name}", f"node={self.cluster.address()}",
                             f"password_file={self.password_file}")
        return self.cluster.program.using("--context", user)

    @property
    def rmqha(self):
        return self._rmqha
