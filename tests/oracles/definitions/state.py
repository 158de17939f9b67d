"""A cluster's definitions as a dictionary, read and written through the management API alone.

A key is (kind, vhost, *names), with the words of rmqha's JSON. The value has the object's fields, those within a table
as "limits.max-queues".
"""
import base64
import hashlib
import itertools
import json
import re

from lab.witness import quoted

PASSWORDS = ("first secret", "second", "drittes Paßwort")
ROUTING_KEYS = ("own.1", "other.1")
RIGHTS = ("configure", "write", "read")


def flat(name, table):
    return {f"{name}.{key}": value for key, value in (table or {}).items()}


def table_in(fields, name):
    return {key.removeprefix(name + "."): value for key, value in fields.items() if key.startswith(name + ".")}


def tags_of(tags):
    return sorted(filter(None, tags.split(",")) if isinstance(tags, str) else tags or [])


def password_of(user):
    stored = base64.b64decode(user["password_hash"])
    return next((one for one in PASSWORDS if hashlib.sha256(stored[:4] + one.encode()).digest() == stored[4:]), stored.hex())


def read_rights(broker):
    return {("permission", one["vhost"], one["user"]): {key: one[key] for key in RIGHTS}
            for one in broker.api("GET", "permissions")} | {
        ("topic permission", one["vhost"], one["user"], one["exchange"]): {key: one[key] for key in RIGHTS[1:]}
        for one in broker.api("GET", "topic-permissions")}


def read(broker):
    def listed(path):
        return broker.api("GET", path + "?disable_stats=true")

    state = read_rights(broker)
    limits = {one["vhost"]: one["value"] for one in listed("vhost-limits")}
    for one in listed("vhosts"):
        state["vhost", one["name"]] = {"description": one["description"], "tags": tags_of(one["tags"]),
                                       **flat("limits", limits.get(one["name"]))}
    for one in broker.users().values():
        state["user", None, one["name"]] = {"tags": tags_of(one["tags"]), "password_hash": password_of(one),
                                            **flat("limits", one.get("limits"))}
    for one in listed("exchanges"):
        if one["name"] and not one["name"].startswith("amq."):
            state["exchange", one["vhost"], one["name"]] = {"type": one["type"], "internal": one["internal"]}
    for one in listed("queues"):
        state["queue", one["vhost"], one["name"]] = {}
    for one in listed("bindings"):
        if one["source"]:
            state["binding", one["vhost"], one["source"], one["destination_type"], one["destination"], one["routing_key"],
                  json.dumps(one["arguments"], separators=",:", ensure_ascii=False)] = {}
    for one in listed("parameters"):
        if one["component"] not in ("vhost-limits", "operator_policy"):
            state["parameter", one["vhost"], one["component"], one["name"]] = flat("value", one["value"])
    for one in listed("global-parameters"):
        if one["name"] not in ("cluster_name", "cluster_tags", "internal_cluster_id"):
            state["global parameter", None, one["name"]] = flat("value", one["value"])
    for kind, path in (("policy", "policies"), ("operator_policy", "operator-policies")):
        for one in listed(path):
            state[kind, one["vhost"], one["name"]] = {"pattern": one["pattern"], "priority": one["priority"],
                                                      **flat("definition", one["definition"])}
    return state


def entry_of(key, fields):
    """The object as RabbitMQ's definitions have it."""
    kind, vhost, *names = key
    members = {"vhost": ["name"], "permission": ["vhost", "user"], "topic permission": ["vhost", "user", "exchange"],
               "parameter": ["vhost", "component", "name"],
               "binding": ["vhost", "source", "destination_type", "destination", "routing_key", "arguments"]}
    entry = {name: value for name, value in zip(members.get(kind, ["vhost", "name"]), [vhost, *names]) if value is not None}
    entry |= {name: value for name, value in fields.items() if "." not in name}
    for table in [name.partition(".")[0] for name in fields if "." in name] + ["limits"] * (kind in ("vhost", "user")):
        entry[table] = table_in(fields, table)
    if kind == "binding":
        entry["arguments"] = json.loads(entry["arguments"])
    elif kind == "user":
        entry["password"] = entry.pop("password_hash")
    elif kind.endswith("policy"):
        entry["apply-to"] = "queues"
    return entry


def create(broker, key, fields):
    kind, vhost, *names = key
    entry, place = entry_of(key, fields), [quoted(one) for one in key[1:] if one is not None]
    limits = entry.pop("limits", {})
    if "tags" in entry:
        entry["tags"] = ",".join(entry["tags"])
    if kind == "binding":
        broker.api("POST", f"bindings/{place[0]}/e/{place[1]}/{names[1][0]}/{place[3]}", entry)
        return
    path = {"topic permission": place[:2], "parameter": [*place[1:2], place[0], *place[2:]]}.get(kind, place)
    plural = re.sub("y$", "ie", kind).replace(" ", "-").replace("_", "-") + "s"
    broker.api("PUT", "/".join([plural, *path]), entry | {"durable": True})
    for name, value in limits.items():
        broker.api("PUT", f"{kind}-limits/{place[0]}/{name}", {"value": value})


def owners_of(key):
    """The objects without which this one cannot exist."""
    kind, vhost, *names = key
    owners = [("vhost", vhost)] * (kind != "vhost" and vhost is not None)
    if kind.endswith("permission"):
        owners.append(("user", None, names[0]))
    elif kind == "binding":
        owners += [("exchange", vhost, names[0]), (names[1], vhost, names[2])]
    return owners


def without_orphans(state):
    return {key: fields for key, fields in state.items() if all(owner in state for owner in owners_of(key))}


def allowed(state, names):
    """All that the users may do with exchanges of these names, as the broker decides it."""
    def matches(pattern, name):
        return re.search((pattern or "^$").encode(), name.encode())

    return {(*key[1:], right, name, routing_key)
            for key, patterns in state.items() if key[0] == "permission"
            for right, name, routing_key in itertools.product(RIGHTS, names, ROUTING_KEYS)
            if matches(patterns[right], name)
            and matches(state.get(("topic permission", *key[1:], name), {}).get(right, ".*"), routing_key)}
