"""Inside the sandbox: starts the engine that test_containers.py has chosen."""
import os
from pathlib import Path

from lab.containers import engines, images, sandbox

SERIES = "4.3"
MNESIA_SERIES = "4.1"


def start_engine(with_mnesia=False):
    """Returns the directory for logs, and the name of rmqha's image."""
    work, tools, broker = (Path(os.environ[name]) for name in ("WORK", "TOOLS", "BROKER"))
    sandbox.furnish(work)
    monitor = work / "given.image"
    if not monitor.exists():
        monitor = images.monitor_image(work, work / "bin/rmqha")
    loaded = [images.broker_image(work, broker, SERIES), monitor]
    if with_mnesia:
        loaded.append(images.broker_image(work, broker, MNESIA_SERIES, os.environ["MNESIA_BROKER"]))
    if os.environ["PLATFORM"] == "docker":
        engines.start_docker(work, tools, loaded)
    else:
        engines.start_kubernetes(work, tools, [*loaded, images.pause_image(work, tools / "debian/usr/bin/catatonit")])
    os.chdir(os.environ["HOME"])
    return work, images.name_of(monitor)
