"""Namespaces and control groups in which container tools cannot reach, or change, the rest of the machine."""
import contextlib
import os
import socket
import subprocess
from pathlib import Path

from lab.program import Unavailable, run
from lab.wait import wait_until

ADDRESS = "10.77.0.1"  # of the sandbox, for its containers
CGROUPS = Path("/sys/fs/cgroup")
# The kubelet insists on these values, which hold for a whole machine. It is shown files that have them.
KUBELET_SYSCTLS = {"vm/overcommit_memory": 1, "vm/panic_on_oom": 0, "kernel/panic": 10, "kernel/panic_on_oops": 1,
                   "kernel/keys/root_maxkeys": 1000000, "kernel/keys/root_maxbytes": 25000000}


def hierarchies():
    """For each hierarchy of control groups: its directory, its mount options, and this process's group."""
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, group = line.split(":", 2)
        directory = CGROUPS / (controllers.removeprefix("name=") or "unified")
        yield directory, controllers, group.lstrip("/")


def require_kernel():
    if os.geteuid() != 0:
        raise Unavailable("it takes root")
    if not all(directory.is_dir() for directory, _, _ in hierarchies()):
        raise Unavailable("it takes control groups v1 in the hybrid layout")
    try:
        run(["unshare", "--net", "--mount", "--pid", "--cgroup", "--fork", "sh", "-ec",
            "ip link add type bridge; ip link add type veth; iptables -t nat -S; grep -w overlay /proc/filesystems"])
    except AssertionError as error:
        raise Unavailable(f"the kernel refuses namespaces, bridges, NAT or overlays: {error}") from error


def remove_group(group):
    def removed():
        for state in group.rglob("freezer.state"):  # a paused container does not die
            state.write_text("THAWED")
        for directory, _, _ in os.walk(group, topdown=False):
            os.rmdir(directory)
        return True

    wait_until(f"the end of all processes in {group}", removed, 60, ignoring=OSError)


def run_inside(command, init):
    """Runs the command in new namespaces, and returns its exit code. Whatever it has started ends with it."""
    with contextlib.ExitStack() as cleanup:
        groups = []
        for directory, controllers, own in hierarchies():
            group = directory / own / f"rmqha-containers-{os.getpid()}"  # below ours, whose limits keep applying
            try:
                group.mkdir()
            except OSError as error:
                raise Unavailable(f"cannot create a control group: {error}") from error
            groups.append(group)
            cleanup.callback(remove_group, group)
            if "cpuset" in controllers:
                for name in ("cpuset.cpus", "cpuset.mems"):
                    (group / name).write_text((group.parent / name).read_text())
            if "cpu" in controllers.split(","):  # a group has the share of a single process
                (group / "cpu.shares").write_text("4096")
        groups.sort(key=lambda group: "freezer" not in str(group))
        cleanup.callback(remove_group, groups[0])  # first, since it thaws

        def join_groups():
            for group in groups:
                (group / "cgroup.procs").write_text("0")

        child = subprocess.Popen(["unshare", "--net", "--mount", "--uts", "--ipc", "--cgroup", "--pid", "--mount-proc",
                                  "--propagation", "private", "--kill-child", init, "--", *command],
                                 preexec_fn=join_groups)
        cleanup.callback(child.kill)
        return child.wait()


def furnish(work):
    """Makes the new namespaces a small machine without a route out, whose files are in the directory `work`."""
    interfaces = [name for _, name in socket.if_nameindex() if name.startswith(("eth", "en"))]
    assert os.getppid() == 1 and not interfaces, "not inside the sandbox"
    socket.sethostname("sandbox")
    run(f"ip link set lo up && ip address add {ADDRESS}/32 dev lo")
    # The sockets of this machine's own tools are in /run.
    run("mount -t tmpfs tmpfs /run && mount -t tmpfs tmpfs /dev/shm")
    for name in ("etc", "etc-work", "lib", "log"):
        (work / name).mkdir()
    run(["mount", "-t", "overlay", "-o", f"lowerdir=/etc,upperdir={work}/etc,workdir={work}/etc-work", "overlay", "/etc"])
    run(["mount", "--bind", work / "lib", "/var/lib"])
    run(["mount", "--bind", work / "log", "/var/log"])
    for name, text in {"hosts": f"127.0.0.1 localhost\n{ADDRESS} sandbox\n", "resolv.conf": ""}.items():
        Path("/etc", name).unlink(missing_ok=True)
        Path("/etc", name).write_text(text)

    layout = list(hierarchies())
    run(f"mount -t sysfs sysfs /sys && mount -t tmpfs tmpfs {CGROUPS}")
    for directory, controllers, _ in layout:
        directory.mkdir()
        options = f"none,{controllers}" if controllers.startswith("name=") else controllers
        run(["mount", *(["-t", "cgroup", "-o", options] if controllers else ["-t", "cgroup2"]), "cgroup", directory])

    for tree in Path("/proc/sys").iterdir():
        if tree.name != "net":  # only that belongs to a namespace
            run(["mount", "--bind", "-o", "ro", tree, tree])
    for name, value in KUBELET_SYSCTLS.items():
        if (setting := Path("/proc/sys", name)).exists():
            (stand_in := Path("/run", setting.name)).write_text(f"{value}\n")
            run(["mount", "--bind", stand_in, setting])
    run("mount --make-rshared /")  # within the sandbox: its mounts were separated from the machine's when it began


def start_daemon(work, *command):
    with open(work / f"{command[0]}.log", "wb") as log:
        return subprocess.Popen([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                start_new_session=True)
