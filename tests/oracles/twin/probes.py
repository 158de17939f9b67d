"""How the twins treat new messages and declares after the command. Each probe starts with an empty queue."""
from lab.topology import Flow
from lab.wait import DEADLINE, poll
from lab.witness import CONFIRMED, REFUSED
from oracles.twin.comparison import Difference
from oracles.twin.traffic import number_of

_MORE_THAN_DEFAULT_DELIVERY_LIMIT = 23


def _direct(queue, **properties):
    return Flow("", queue.name, queue.name, {"delivery-mode": 2, **properties})


def _declares(traffic, queue):
    untyped = {key: value for key, value in queue.arguments.items() if key != "x-queue-type"}
    forms = [{**untyped, "x-queue-type": queue.type}] + [untyped] * (queue.type == "classic")
    return [[twin.home.client.declare(queue.name, form, queue.auto_delete) or "accepted" for form in forms]
            for twin in traffic.twins]


def _overflow(traffic, queue):
    """A quorum queue refuses a little later than a classic one, so the exact number is not compared."""
    limit = queue.settings.get("max-length", 0)
    for twin in traffic.twins:
        twin.home.client.renew_channel()
    sent = [traffic.send(_direct(queue), "overflow") for _ in range(limit + 6)]
    results = []
    for twin in traffic.twins:
        poll(lambda: twin.home.client.ready(queue.name), DEADLINE / 8)  # a busy quorum queue says that it is empty
        kept = set(twin.consume((twin.home, queue.name)))
        outcomes = [message.outcomes[twin.name] for message in sent]
        results.append({
            "takes its limit": REFUSED not in outcomes[:limit],
            "refuses": REFUSED in outcomes,
            "drops": sum(one.number not in kept for one in sent if one.outcomes[twin.name] == CONFIRMED)})
        twin.home.client.renew_channel()
    return results


def _priorities(traffic, queue):
    sent = {traffic.send(_direct(queue, priority=level), "priority").number: level for level in (1, 3, 2)}
    return [[sent[number] for number in twin.consume((twin.home, queue.name)) if number in sent] for twin in traffic.twins]


def _active_consumers(traffic, queue):
    for _ in range(2):
        traffic.send(_direct(queue), "consumers")
    results = []
    for twin in traffic.twins:
        client = twin.home.client
        client.subscribe(queue.name, 1)
        client.subscribe(queue.name, 1)
        results.append("one at a time" if client.ready(queue.name) else "several")
        client.renew_channel()
    return results


def _deliveries(traffic, queue):
    """The channel keeps a reject and the next get in order, so "empty" is final."""
    number = traffic.send(_direct(queue), "requeued").number
    results = []
    for twin in traffic.twins:
        channel, count = twin.home.client.channel, 0
        while count < _MORE_THAN_DEFAULT_DELIVERY_LIMIT and (got := channel.basic_get(queue.name))[0]:
            count += number_of(got[2]) == number
            if number_of(got[2]) == number and count < _MORE_THAN_DEFAULT_DELIVERY_LIMIT:
                channel.basic_reject(got[0].delivery_tag, requeue=True)
            else:
                twin.record((twin.home, queue.name), *got)
                channel.basic_ack(got[0].delivery_tag)
        results.append(count)
    return results


def probe(traffic, queues, random):
    """Probes these queues, and then sends a message on every way. Returns the differences that show at once; where the
    messages end up is for the comparison."""
    found = []

    def compare(aspect, keys, queue, results):
        if results[0] != results[1]:
            found.append(Difference(aspect, f'queue "{queue.name}": control {results[0]}, subject {results[1]}',
                                    {(key, queue.name) for key in keys}))

    present = traffic.subject.home.queue_types()
    queues = [queue for queue in queues if queue.name in present]
    consumed = [queue for queue in queues if queue.role in ("work", "alternate", "session") and not queue.auto_delete]
    for queue in queues:
        compare("declare", ("declare", "overflow", "replaced"), queue, _declares(traffic, queue))
    for queue in consumed:
        compare("limit", ("max-length", "overflow"), queue, _overflow(traffic, queue))
        if "x-max-priority" in queue.arguments:
            compare("priorities", ("max-priority", "max-length"), queue, _priorities(traffic, queue))
        if "x-single-active-consumer" in queue.arguments:
            compare("consumers", ("single-active-consumer",), queue, _active_consumers(traffic, queue))
    if candidates := [queue for queue in consumed if "x-single-active-consumer" not in queue.arguments]:
        queue = random.choice(candidates)
        compare("deliveries", ("delivery-limit", "max-length"), queue, _deliveries(traffic, queue))
    flows = traffic.control.topology.flows
    for flow in flows:
        if flow.queue in present and any(queue.name == flow.queue for queue in consumed):
            traffic.send_and_reject(flow, "dead letter", 1)
    for flow in flows:
        traffic.send(flow, "route")
    return found
