"""What the Python applications share. __init__.py describes their roles."""
import json
import os
import sys

SETTINGS = json.loads(os.environ["APPLICATION"])
ADDRESS = "{user}:{password}@{host}:{port}/{vhost}".format(**SETTINGS)


def note(event, name):
    with open(SETTINGS["ledger"], "a") as ledger:
        ledger.write(f"{event} {name}\n")


def jobs():
    """Yields the kind and the name of each job. It is accepted when the caller has sent it without an error."""
    note("ready", "producer")
    for line in sys.stdin:
        yield line.partition("-")[0], line.strip()
        note("accepted", line.strip())


def main(**roles):
    roles[sys.argv[1]]()
