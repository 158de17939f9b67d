"""Federation links with a backlog. A consumer of a higher priority holds the messages of the link's own queue, as a
slow line would."""
from lab.wait import wait_until
from lab.witness import Client

PREFIX = "federation: "


def _is_federated(vhost, upstream):
    policy = vhost.cluster.api("GET", f"exchanges/{vhost.path}/{upstream.downstream}").get("policy")
    return policy == upstream.downstream and vhost.cluster.api("GET", f"parameters/federation-upstream/{vhost.path}")


def wait_for_links(vhost, topology):
    """For those that are still defined."""
    for one in topology.upstreams:
        wait_until("the link takes messages", lambda one=one: not _is_federated(vhost, one) or vhost.cluster.api(
            "GET", f"exchanges/{vhost.path}/{one.exchange}/bindings/source") and any(
            link["status"] == "running" for link in vhost.cluster.api("GET", f"federation-links/{vhost.path}")))


def hold_back(vhost):
    """Until the client that it returns is closed."""
    client = Client(vhost)
    for name in vhost.queue_types():
        if name.startswith(PREFIX):
            client.channel.basic_consume(name, lambda *_: None, arguments={"x-priority": 10})
    return client
