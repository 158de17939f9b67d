"""Random definitions, and random commands with the state that each one asks for."""
import json
from dataclasses import dataclass

from lab.names import names_for
from lab.witness import ALL_PERMISSIONS
from oracles.definitions.state import PASSWORDS, RIGHTS, entry_of, owners_of, table_in, without_orphans

LISTS = {"vhost": "vhosts", "user": "users", "permission": "permissions", "exchange": "exchanges",
         "topic permission": "topic_permissions", "queue": "queues", "binding": "bindings", "parameter": "parameters",
         "global parameter": "global_parameters", "policy": "policies", "operator_policy": "policies"}


@dataclass
class Command:
    words: list
    wanted: dict


class Generator:
    def __init__(self, random, cluster, folder):
        self.random, self.cluster, self.folder = random, cluster, folder
        names = [name for name in names_for(cluster.version) if len(name) < 100] + ["a", "a.b", "b"]
        self.vhosts, self.users, self.names = (random.sample(names, count) for count in (3, 3, 4))

    def fields(self, kind):
        pick = self.random.choice

        def some(table, *names):
            return {f"{table}.{name}": pick((100, 200, 300)) for name in names if pick((True, True, False))}

        def pattern():
            return pick(("", ".*", ".*", *(f"^{'[^' if pick((0, 1)) else '['}{name[0]}]"
                                           for name in self.names if name[0].isalpha())))

        tags = sorted(self.random.sample(("monitoring", "policymaker", "it's"), pick((0, 1, 2))))
        return {
            "vhost": lambda: {"description": pick(("", "shop", "a, b")), "tags": tags}
            | some("limits", "max-queues", "max-connections"),
            "user": lambda: {"tags": tags, "password_hash": pick(PASSWORDS)}
            | (some("limits", "max-channels", "max-connections") if self.cluster.version >= (3, 9) else {}),
            "permission": lambda: {right: pattern() for right in RIGHTS},
            "topic permission": lambda: {right: pick(("", "^own", "^own", ".*")) for right in RIGHTS[1:]},
            "exchange": lambda: {"type": pick(("topic", "topic", "headers")), "internal": pick((False, False, True))},
            "parameter": lambda: {"value.uri": "amqp://upstream"} | some("value", "prefetch-count", "max-hops"),
            "global parameter": lambda: {"value.site": pick(self.names)} | some("value", "weight"),
            "policy": lambda: {"pattern": pick(("^unused", ".", ".")), "priority": pick((0, 1, 2)),
                               "definition.max-length": pick((1, 2))} | some("definition", "message-ttl")
            | ({"definition.dead-letter-exchange": "amq.fanout"} if kind == "policy" and pick((True, False)) else {}),
        }.get(kind.removeprefix("operator_"), dict)()

    def key(self, kind):
        pick = self.random.choice
        vhost, user, name = pick(self.vhosts), pick(self.users), pick(self.names)
        return {"vhost": (kind, vhost), "user": (kind, None, user), "global parameter": (kind, None, name),
                "permission": (kind, vhost, user), "topic permission": (kind, vhost, user, name),
                "parameter": (kind, vhost, "federation-upstream", name),
                "binding": (kind, vhost, name, pick(("queue", "exchange")), pick(self.names), pick(("", "own.#", *self.names)),
                            pick(("{}", "{}", '{"region":"eu"}'))),
                }.get(kind, (kind, vhost, name))

    def fits(self, key, state):
        needs = owners_of(key) + [("exchange", key[1], key[-1])] * (key[0] == "topic permission")
        # RabbitMQ cannot list a binding with arguments that has a "~" in its key.
        return all(one in state for one in needs) and not (key[0] == "binding" and "~" in key[5] and key[6] != "{}")

    def filled(self, state, tries):
        """With more objects."""
        for kind in LISTS:
            for _ in range(tries * {"topic permission": 5, "binding": 5, "permission": 3, "exchange": 3}.get(kind, 1)):
                if self.fits(key := self.key(kind), state) and key not in state:
                    state = state | {key: self.fields(kind)}
        return state

    def state(self):
        """A vhost and a user are left for commands to create."""
        state = {("vhost", name): self.fields("vhost") for name in self.vhosts[:2]}
        state |= {("user", None, name): self.fields("user") for name in self.users[:2]}
        return {key: fields for key, fields in self.filled(state, 6).items()
                if not {("vhost", self.vhosts[2]), ("user", None, self.users[2])} & {key, *owners_of(key)}}

    def own(self, state, *kinds):
        """Not the administrator, nor its vhost."""
        return [key for key in state if key[0] in kinds and key[1] != "/" and self.cluster.user not in key[2:3]]

    def naming(self, verb, key):
        """The words up to the fields."""
        kind, vhost, *names = key
        more = {"topic permission": ["exchange"], "parameter": [],
                "binding": ["destination_type", "destination", "routing_key", "arguments"]}.get(kind, [])
        name = vhost if kind == "vhost" else names[kind == "parameter"]
        return ["setup", verb, *[f"--vhost={vhost}"] * (kind != "vhost" and vhost is not None), "--",
                "upstream" if kind == "parameter" else kind.replace(" ", "-"), name,
                *(f"{member}={value}" for member, value in zip(more, names[1:]))]

    def assignment(self, name, value):
        if name == "password_hash":
            (self.folder / "password").write_text(value + "\n")
            return f"password_file={self.folder}/password"
        text = ",".join(value) if isinstance(value, list) else value if isinstance(value, str) else json.dumps(value)
        return f"{name}={text}"

    def set(self, state, kind):
        key = next(key for key in iter(lambda: self.key(kind), None) if self.fits(key, state) or self.random.random() < 0.01)
        if not self.fits(key, state):
            return None
        old, given = state.get(key), self.fields(kind)
        if old is not None:
            names = [name for name in sorted(given | old) if self.random.random() < 0.6 and (
                kind != "vhost" or self.cluster.version >= (3, 10) or name.startswith("limits"))]
            given = {name: given.get(name, "") for name in names}
        wanted = state | {key: {name: value for name, value in ((old or {}) | given).items() if value != "" or "." not in name}}
        if kind == "vhost" and old is None:
            wanted["permission", key[1], self.cluster.user] = dict.fromkeys(RIGHTS, ".*")
        words = self.naming("set", key)
        return Command([*words[:2], "--replace", *words[2:], *(self.assignment(*one) for one in given.items())], wanted)

    def delete(self, state, kind):
        if not (keys := self.own(state, kind)):
            return None
        key = self.random.choice(keys)
        return Command(self.naming("delete", key), without_orphans({other: state[other] for other in state if other != key}))

    def delete_limit(self, state):
        key = self.random.choice(self.own(state, "vhost") or [("vhost", "/")])
        limits = list(table_in(state[key], "limits").items())
        named = limits[:self.random.choice((0, 1, 1))]
        left = {name: value for name, value in state[key].items() if name.removeprefix("limits.") not in dict(named or limits)}
        return Command(["setup", "delete", "--", "limits", key[1], *(f"{name}={value}" for name, value in named)],
                       state | {key: left})

    def policy(self, state, kind):
        options = ["--operator"] * (kind == "operator_policy")
        if (keys := self.own(state, kind)) and self.random.random() < 0.5:
            key = self.random.choice(keys)
            return Command(["policy", "delete", f"--vhost={key[1]}", *options, "--", key[2]],
                           {other: state[other] for other in state if other != key})
        return self.set_policy(state, self.key(kind), self.fields(kind), options)

    def set_policy(self, state, key, fields, options=()):
        return self.fits(key, state) and Command(
            ["policy", "set", f"--vhost={key[1]}", *options, "--apply-to", "queues", "--priority", fields["priority"],
             "--", key[2], fields["pattern"], *(f"{name}={value}" for name, value in table_in(fields, "definition").items())],
            state | {key: fields})

    def top_policy(self, state, name, priority, definition):
        """For all queues of the first vhost that has some."""
        vhost = min((key[1] for key in self.own(state, "queue")), default=None)
        return self.set_policy(state, ("policy", vhost, name), {"pattern": ".", "priority": priority} | definition)

    def delete_missing(self, state):
        kind = self.random.choice(list(LISTS))
        if (key := self.key(kind)) in state:
            return None
        words = ["policy", "delete", f"--vhost={key[1]}", *["--operator"] * (kind == "operator_policy"), "--", key[2]] \
            if kind.endswith("policy") else self.naming("delete", key)
        return Command([*words[:2], "--if-exists", *words[2:]], state)

    def patch_policy(self, state):
        if not (keys := self.own(state, "policy", "operator_policy")):
            return None
        key = self.random.choice(keys)
        added, dropped = self.random.sample(("max-length", "message-ttl", "max-length-bytes"), 2)
        fields = {name: value for name, value in state[key].items() if name != f"definition.{dropped}"}
        words = ["--drop", dropped]
        if not table_in(fields, "definition") or self.random.random() < 0.7:
            fields[f"definition.{added}"] = self.random.choice((100, 200))
            words += ["--add", f"{added}={fields[f'definition.{added}']}"]
        return Command(["policy", "set", f"--vhost={key[1]}", *["--operator"] * (key[0] == "operator_policy"), *words,
                        "--", key[2]], state | {key: fields})

    def clone(self, state, prune):
        """One vhost's objects go to another, which may be new. Upstreams stay behind."""
        source = self.random.choice(self.own(state, "vhost") or [("vhost", "/")])[1]
        target = self.random.choice([name for name in self.vhosts if name != source])
        kinds = [kind for kind in LISTS if kind not in ("vhost", "user", "global parameter")]
        file = {key: state[key] for key in self.own(state, *kinds) if key[1] == source}
        copies = {(key[0], target, *key[2:]): fields for key, fields in file.items() if key[0] != "parameter"}
        pruned = [kind for kind in kinds if prune and (kind != "parameter" or len(copies) == len(file))]
        kept = {key: fields for key, fields in state.items() if key[1] != target or key not in self.own(state, *pruned)}
        made = {} if ("vhost", target) in state else {
            ("vhost", target): {"description": "", "tags": []}, ("permission", target, self.cluster.user): ALL_PERMISSIONS}
        return Command(["setup", "apply", "--replace", *["--prune"] * prune, f"--to-vhost={target}",
                        self.saved(file, kinds, source)], without_orphans(kept | made | copies))

    def saved(self, objects, kinds, vhost):
        lists = {LISTS[kind]: [] for kind in kinds} | {"vhosts": [vhost]}
        for key, fields in objects.items():
            lists[LISTS[key[0]]].append(entry_of(key, fields) | ({"operator": True} if key[0] == "operator_policy" else {}))
        (path := self.folder / "definitions.json").write_text(json.dumps(lists))
        path.chmod(0o600)
        return path

    def apply(self, state, prune, kinds=tuple(LISTS)):
        """A file about one vhost: a part of its objects stays, a part changes, and some are new."""
        vhost = self.random.choice(self.own(state, "vhost") or [("vhost", "/")])[1]
        scope = {key for key in self.own(state, *kinds) if key[1] in (vhost, None) and key[0] != "vhost"}
        dropped = {key for key in sorted(scope, key=str) if key[1] and self.random.random() < 0.25}
        left = without_orphans({key: fields for key, fields in state.items() if key not in dropped})
        file = {key: self.fields(key[0]) if key in scope and self.random.random() < 0.4 else fields
                for key, fields in self.filled(left, 2).items()
                if key[0] in kinds and key[0] != "vhost" and key[1] in (vhost, None) and (key in scope or key not in state)}
        file = {key: fields for key, fields in file.items() if self.fits(key, left | file)}
        kept = {key: fields for key, fields in state.items() if not (prune and key in scope and key[1])}
        apply = ["setup", "apply", "--replace"] if "queue" in kinds else ["policy", "apply"]
        return Command([*apply, *["--prune"] * prune, self.saved(file, kinds, vhost)], without_orphans(kept | file))

    def commands(self):
        """Each makes a command for a state, or nothing if the state has no object for it."""
        kinds = [kind for kind in LISTS if not kind.endswith("policy")]
        policies = ("policy", "operator_policy")
        choices = [lambda state, kind=kind: self.set(state, kind) for kind in self.random.sample(kinds, 4)]
        choices += [lambda state, kind=kind: self.delete(state, kind)
                    for kind in ("topic permission", *self.random.sample(kinds, 2))]
        choices += [self.delete_limit, lambda state: self.policy(state, self.random.choice(policies)),
                    lambda state: self.apply(state, False), lambda state: self.apply(state, True),
                    lambda state: self.apply(state, self.random.random() < 0.5, policies)]
        choices += [self.delete_missing, self.patch_policy, lambda state: self.clone(state, self.random.random() < 0.5)]
        outranking = self.random.choice(("dead", "higher"))  # it replaces the policy for dead letters, or wins over it
        return [*self.random.sample(choices, len(choices)),
                lambda state: self.top_policy(state, "dead", 8, {"definition.dead-letter-exchange": "amq.fanout"}),
                lambda state: self.top_policy(state, outranking, 9, {"definition.max-length": 100})]
