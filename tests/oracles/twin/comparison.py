"""The differences between what the twins delivered, and what rmqha must have named for each. Asks no broker."""
from collections import defaultdict
from dataclasses import dataclass, field, replace

from lab.witness import CONFIRMED, REFUSED

_DEAD_LETTERING = ("dead-letters", "dead-letter-exchange", "dead-letter-routing-key")
_DISCARDING = ("message-ttl", "max-length")
_BY_PROBE = {"overflow": ("overflow",), "requeued": ("delivery-limit",)}
_ROUTING = ("route", "links", "alternate-exchange", "auto-delete", "x-consistent-hash")


@dataclass
class Difference:
    aspect: str
    text: str
    causes: set = field(default_factory=set)  # (key, name of a queue or exchange): naming one of these allows it
    is_loss: bool = False  # the subject has the message nowhere, which naming does not allow

    @property
    def may_pass(self):
        """Whether a message that is still on its way would explain it."""
        return self.aspect in ("lost", "misrouted", "duplicated", "not copied")


@dataclass
class Expectation:
    """What the commands that ran were meant to do."""
    named: set = field(default_factory=set)  # like Difference.causes; "deleted" and "replaced" are the user's own wish
    agreed: set = field(default_factory=set)  # the keys of --accept, and those of what the command is for
    passing: tuple = ()  # keys that can only be about the time of the command, and allow nothing in a probe
    unasked: bool = False  # a plan does not excuse the loss of messages that were on their way: only consent does
    duplicates: bool = False
    ordered: bool = True
    emptied: dict = field(default_factory=dict)  # places that no backlog may be left in -> deliveries until then
    abandoned: bool = False  # nobody reads these places any more, so no delayed message may arrive there either
    copy: tuple = None  # the place that gets copies
    copied: bool = False  # all of the backlog
    held: set = field(default_factory=set)  # numbers of the messages that a worker had, and that rmqha could not take
    returned: str = None  # the queue whose dead letters go back to their origin
    absent: dict = field(default_factory=dict)  # vhost -> queues that applications would have to declare there

    def name(self, key, name):
        self.named.add((key.removeprefix("x-"), name))

    def allows(self, difference):
        causes = {(key.removeprefix("x-"), name) for key, name in difference.causes} & self.named
        return any(key in self.agreed or not difference.is_loss for key, _ in causes)


def _causes(message, deliveries, expectation):
    """The changes that can send a message another way, given the ways that it took in both twins."""
    flow = message.flow
    causes = {(key, name) for key in _ROUTING for name in (flow.exchange, *flow.via)}
    passed = {death[0] for one in deliveries for death in one.deaths}
    held = passed | {flow.queue} | {one.queue for one in deliveries}
    causes |= {(key, name) for key in _DISCARDING + _BY_PROBE.get(message.phase, ()) for name in held}
    causes |= {(key, name) for key in _DEAD_LETTERING for name in passed}
    causes |= {("delivery-limit", death[0]) for one in deliveries for death in one.deaths if death[1] == "delivery_limit"}
    causes |= {(key, name) for key in ("deleted", "binding", "binding-arguments") for name in passed | {flow.queue}}
    if message.is_probe:
        return {cause for cause in causes if cause[0] not in expectation.passing}
    causes |= {(key, name) for key in ("deleted", "replaced") for name in held}
    if passed:  # the way of a dead letter is closed while its target is replaced
        causes |= {("dead-letters", name) for name in held}
    if message.phase == "live":
        causes |= {("expires", name) for name in held - passed - {flow.queue} if passed}  # a new delay queue before it
        causes |= {("replace", name) for name in (flow.exchange, *flow.via, *held)}
        causes |= set() if flow.exchange else {("default-exchange", flow.queue)}
    return causes


def _title(message):
    return f'message {message.number} ({message.phase}, exchange "{message.flow.exchange}", key "{message.flow.key}")'


def _way(delivery):
    return "".join(f"{queue} ({reason}) -> " for queue, reason, _ in reversed(delivery.deaths)) + delivery.queue


def _content(message, expected, got, expectation):
    where = f'{_title(message)} in "{got.queue}"'
    causes = _causes(message, [expected, got], expectation) if expected.deaths or got.deaths else set()
    if expected.key != got.key and (expected.key, got.key) != (expected.place[1], got.place[1]):  # both were sent by name
        yield Difference("routing key", f'{where}: "{expected.key}" became "{got.key}"', causes | {("routing-key", got.queue)})
    if expected.body != got.body:
        yield Difference("body", f"{where}: {got.body!r}")
    if expected.deaths[:1] != got.deaths[:1]:  # RabbitMQ 4 forgets older entries of a message that was published again
        yield Difference("x-death", f"{where}: {expected.deaths} became {got.deaths}", causes)
    changed = [f"{name}: {expected.fields.get(name)!r} became {got.fields.get(name)!r}"
               for name in sorted(expected.fields.keys() | got.fields.keys())
               if expected.fields.get(name) != got.fields.get(name)]
    if changed:
        only_expiration = len(changed) == 1 and changed[0].startswith("expiration")  # which dead-lettering removes
        yield Difference("properties", f"{where}: " + "; ".join(changed),
                         causes if only_expiration and expected.deaths != got.deaths else set())


def _by_queue(deliveries):
    groups = defaultdict(list)
    for one in deliveries:
        groups[one.queue].append(one)
    return groups


def _as_returned(expected, got, expectation):
    """The control's deliveries, with those dead letters in their origin that the subject no longer has as such."""
    if any(one.queue == expectation.returned for one in got):
        return expected
    return [replace(one, queue=one.deaths[0][0]) if one.queue == expectation.returned and one.deaths else one
            for one in expected]


def _of_message(message, expected, got, expectation):
    causes = _causes(message, expected + got, expectation)
    if message.outcomes["subject"] == REFUSED or message.phase == "overflow" and message.outcomes["control"] == REFUSED:
        return
    if message.outcomes["subject"] != CONFIRMED and not message.is_probe:
        return
    if message.outcomes["control"] == REFUSED:
        if not got:
            yield Difference("lost", f"{_title(message)} was confirmed, and is nowhere", causes, is_loss=True)
        return
    if expectation.unasked and not got and message.phase in ("backlog", "rejected"):
        causes = {cause for cause in causes if cause[0] in _DISCARDING}  # newer messages may have pushed it out
    if expectation.returned:
        expected = _as_returned(expected, got, expectation)
    absent = expectation.absent.get(message.vhost, set())
    starts = {message.flow.queue} | {one.deaths[-1][0] if one.deaths else one.queue for one in expected}
    wanted, found = _by_queue(expected), _by_queue(got)
    for queue, ones in wanted.items():
        if len(found[queue]) < len(ones) and (ones[0].deaths[-1][0] if ones[0].deaths else queue) not in absent:
            elsewhere = ", ".join(map(_way, got)) or "nowhere"
            yield Difference("lost", f"{_title(message)}: control {_way(ones[0])}, subject {elsewhere}", causes,
                             is_loss=not got)
        elif len(found[queue]) > len(ones) and (message.is_probe or not expectation.duplicates):
            yield Difference("duplicated", f'{_title(message)} is {len(found[queue])} times in "{queue}"', causes)
        for one in found[queue]:
            yield from min((list(_content(message, original, one, expectation)) for original in ones), key=len)
    for queue, ones in found.items():
        if ones and queue not in wanted and not starts & absent:
            if not (expectation.duplicates and queue == expectation.returned):
                yield Difference("misrouted", f"{_title(message)}: only the subject has {_way(ones[0])}", causes)


def _of_copies(message, expected, copies, expectation, queue):
    originals = [one for one in expected if one.queue == queue]
    due = expectation.copied and message.phase == "backlog" and message.number not in expectation.held
    if due and originals and not originals[0].deaths and not copies:
        yield Difference("not copied", _title(message), {(key, queue) for key in _DISCARDING})
    for one in copies:
        if originals and one.queue == queue:
            yield from _content(message, originals[0], one, expectation)


def _of_order(messages, control, subject, expectation):
    """Among the backlog that one queue of the subject delivered."""
    positions = defaultdict(list)
    for message in messages:
        originals = {one.queue: one for one in control.deliveries[message.number] if not one.deaths}
        firsts = {one.place: one for one in reversed(subject.deliveries[message.number])}
        for one in firsts.values():
            if message.phase == "backlog" and one.queue in originals:
                positions[one.place].append((one.position, originals[one.queue].position, message.number))
    for (vhost, name), rows in positions.items():
        rows.sort()
        if rows != sorted(rows, key=lambda row: row[1]):
            yield Difference("order", f'"{name}" in {vhost} delivered {[row[2] for row in rows]}')


def differences(traffic, expectation):
    control, subject = traffic.twins
    for message in traffic.messages:
        expected, got = control.deliveries[message.number], subject.deliveries[message.number]
        if expectation.copy:
            copies = [one for one in got if one.place == expectation.copy]
            got = [one for one in got if one.place != expectation.copy]
            yield from _of_copies(message, expected, copies, expectation, subject.logical(expectation.copy[1]))
        yield from _of_message(message, expected, got, expectation)
        for one in got:
            was_there = (message.phase == "backlog" and not one.deaths or message.phase == "rejected" and expectation.returned)
            was_due = expectation.abandoned and message.phase in ("backlog", "rejected") and one.has_expired
            stayed = one.position > expectation.emptied.get(one.place, one.position)
            if (was_there or was_due) and stayed and message.number not in expectation.held:
                yield Difference("left behind", f'{_title(message)} is still in "{one.place[1]}" of {one.place[0]}')
    for one in subject.deliveries[-1]:
        yield Difference("body", f'"{one.queue}" delivered {one.body!r}, which nobody sent')
    if expectation.ordered:
        yield from _of_order(traffic.messages, control, subject, expectation)
