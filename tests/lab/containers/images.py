"""Images for the tests, as archives that `docker load` and `ctr images import` read. No registry is asked."""
import hashlib
import io
import json
import re
import tarfile
from pathlib import Path

from lab.program import run

MONITOR = "rmqha:test"
PAUSE = "pause:test"
UID = 999

# As in Docker's official image: root hands the data and the process over to the user rabbitmq.
ENTRYPOINT = f"""#!/bin/sh -e
if [ "$(id -u)" = 0 ] && [ "${{1#rabbitmq}}" != "$1" ]; then
    find /var/lib/rabbitmq ! -user rabbitmq -exec chown rabbitmq {{}} +
    exec setpriv --reuid {UID} --regid {UID} --init-groups "$@"
fi
exec "$@"
"""


def add(archive, name, text="", **attributes):
    member = tarfile.TarInfo(name)
    member.size = len(text.encode())
    for key, value in attributes.items():
        setattr(member, key, value)
    archive.addfile(member, io.BytesIO(text.encode()))


def pack(layer, name, settings):
    """Turns the archive of a file system into that of an image, beside it."""
    with open(layer, "rb") as content:
        digest = hashlib.file_digest(content, "sha256").hexdigest()
    config = {"architecture": run("dpkg --print-architecture").out.strip(), "os": "linux", "config": settings,
              "rootfs": {"type": "layers", "diff_ids": [f"sha256:{digest}"]}}
    image = layer.with_suffix(".image")
    with tarfile.open(image, "w") as archive:
        add(archive, "manifest.json", json.dumps([{"Config": "config.json", "RepoTags": [name], "Layers": ["layer.tar"]}]))
        add(archive, "config.json", json.dumps(config))
        archive.add(layer, "layer.tar")
    layer.unlink()
    return image


def name_of(image):
    with tarfile.open(image) as archive:
        return json.load(archive.extractfile("manifest.json"))[0]["RepoTags"][0]


def broker_image(work, root, series, conda_server=None):
    """Debian's RabbitMQ from the tree `root`, or conda-forge's on top of that tree, laid out like the official image."""
    layer = work / f"broker-{series}.tar"
    left_out = ["proc/*", "sys/*", "dev/*", "run/*", "tmp/*", "usr/share/doc", "usr/share/man", "usr/share/locale",
                "usr/sbin/rabbitmq*", "etc/passwd", "etc/group", "etc/rabbitmq", "var/lib/rabbitmq", "var/log/rabbitmq"]
    run(["tar", "-C", root, "--numeric-owner", "--anchored", *(f"--exclude=./{path}" for path in left_out), "-cf", layer, "."])
    server = next(Path(root, "usr/lib/rabbitmq/lib").glob("rabbitmq_server-*")).relative_to(root)
    own = {"uid": UID, "gid": UID}
    programs = f"/{server}/sbin"
    with tarfile.open(layer, "a") as archive:
        if conda_server:  # it works only where it was installed
            prefix = Path(conda_server).parents[1]
            archive.add(prefix)
            programs = f"{conda_server}/sbin:{prefix}/bin"
        add(archive, "etc/passwd", f"root:x:0:0::/root:/bin/sh\nrabbitmq:x:{UID}:{UID}::/var/lib/rabbitmq:/bin/sh\n")
        add(archive, "etc/group", f"root:x:0:\nrabbitmq:x:{UID}:\n")
        for directory in ("etc/rabbitmq", "etc/rabbitmq/conf.d", "var/lib/rabbitmq", "var/log/rabbitmq"):
            add(archive, directory, type=tarfile.DIRTYPE, mode=0o1777, **own)
        add(archive, "etc/rabbitmq/conf.d/10-defaults.conf", "loopback_users.guest = false\nlog.console = true\n", **own)
        add(archive, "etc/rabbitmq/enabled_plugins", "[rabbitmq_management,rabbitmq_prometheus].\n", **own)
        add(archive, "usr/local/bin/docker-entrypoint.sh", ENTRYPOINT, mode=0o755)
    return pack(layer, f"rabbitmq:{series}-management", {
        "Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["rabbitmq-server"], "Volumes": {"/var/lib/rabbitmq": {}},
        # With the last, the script rabbitmq-server makes Erlang the first process.
        "Env": [f"PATH={programs}:/usr/local/bin:/usr/sbin:/usr/bin", "HOME=/var/lib/rabbitmq", "LANG=C.UTF-8",
                "RUNNING_UNDER_SYSTEMD=true"]})


def program_image(work, name, program, settings, libraries=()):
    """One program of this machine as /program, with the libraries that it needs."""
    layer = work / f"{name.partition(':')[0]}.tar"
    needed = set(libraries)
    for file in (program, *libraries):
        needed.update(re.findall(r"(/\S+) \(0x", run(f"ldd '{file}' || true")))
    with tarfile.open(layer, "w", dereference=True) as archive:
        archive.add(program, "program")
        for library in sorted(needed):
            archive.add(library)
    # The image has no ld.so.cache, and the compiler's libraries need not be in the system's folders.
    folders = sorted({str(Path(library).parent) for library in needed})
    return pack(layer, name, {**settings, "Env": [f"LD_LIBRARY_PATH={':'.join(folders)}"]})


def monitor_image(work, program):
    """Runs as nobody, like the image of scripts/package."""
    loaded_later = re.findall(r"=> (\S+/lib(?:curl|microhttpd)\.so\.\d+)$", run("/sbin/ldconfig -p"), re.MULTILINE)
    return program_image(work, MONITOR, program, {"Entrypoint": ["/program"], "User": "65534:65534"}, loaded_later)


def pause_image(work, catatonit):
    return program_image(work, PAUSE, catatonit, {"Entrypoint": ["/program", "-P"], "User": "65535:65535"})
