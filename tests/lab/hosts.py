"""Hosts with RabbitMQ, made of Linux namespaces: each has its own name, address, processes and disk.

    with Network() as network:
        operator = network.add_host("operator")
        rabbit1 = network.add_server("rabbit1", "4.1", upgrades=["4.2"])
        operator.run("ssh admin@rabbit1 sudo systemctl start rabbitmq-server", user=OPERATOR)

sshd, sudo, RabbitMQ and Debian's wrapper around its tools are real; systemctl and apt-get are the scripts in host/. A
host sees this machine's /etc, /home, /usr and /var through overlays, and the network has no route to the outside. All
hosts end when this process does.
"""
import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from lab.cluster import server_of
from lab.program import ANY, Unavailable, run
from lab.wait import wait_until

HERE = Path(__file__).resolve().parent
OPERATOR = "ops"  # on every host; may log in to the servers as admin, who has sudo
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
UNSHARE = ["unshare", "--net", "--mount", "--uts", "--pid", "--fork", "--kill-child", "--mount-proc"]
TOOLS = ["rabbitmqctl", "rabbitmq-diagnostics", "rabbitmq-plugins", "rabbitmq-queues", "rabbitmq-streams", "rabbitmq-upgrade"]

# Process 1 of a host: reaps orphans until its input is closed.
INIT = "import signal, sys; signal.signal(signal.SIGCHLD, signal.SIG_IGN); print(flush=True); sys.stdin.read()"

MOUNT_DISK = """
for tree in etc home usr var; do
    mkdir -p "$DISK/$tree/upper" "$DISK/$tree/work"
    mount -t overlay overlay -o "lowerdir=/$tree,upperdir=$DISK/$tree/upper,workdir=$DISK/$tree/work" "/$tree"
done
mount -t tmpfs -o mode=755 tmpfs /run
for own in /etc/rabbitmq /var/lib/rabbitmq /var/log/rabbitmq; do
    mkdir -p "$own" "$DISK/rabbitmq$own"
    mount --bind "$DISK/rabbitmq$own" "$own"
done
rm -f /etc/hosts /etc/hostname /etc/resolv.conf
touch /etc/hosts /etc/resolv.conf
echo "$NAME" >/etc/hostname
hostname "$NAME"
ip link set lo up
"""

ADD_USERS = f"""
for user in {OPERATOR} admin; do
    ! id "$user" >/dev/null 2>&1 || userdel "$user"
    rm -rf "/home/$user"
    useradd --no-log-init --create-home --no-user-group --password '*' --shell /bin/bash "$user"
    install -d -o "$user" -m 700 "/home/$user/.ssh"
done
install -o {OPERATOR} -m 600 "$KEYS/user" /home/{OPERATOR}/.ssh/id_ed25519
echo "* $(cat "$KEYS/host.pub")" >/etc/ssh/ssh_known_hosts
install -o admin -m 600 "$KEYS/user.pub" /home/admin/.ssh/authorized_keys
echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
"""

INSTALL_SERVER = """
chown rabbitmq: /etc/rabbitmq /var/lib/rabbitmq /var/log/rabbitmq
mkdir -p /usr/lib/rabbitmq/available
rm -f /etc/systemd/system/*.wants/rabbitmq-server.service
install "$SCRIPTS/systemctl" "$SCRIPTS/apt-get" /usr/local/sbin
install "$SCRIPTS/rabbitmq-tool" /usr/local/sbin/rabbitmq-server
cp -L /usr/sbin/rabbitmqctl /run/wrapper
for tool in $TOOLS; do
    rm -f "/usr/lib/rabbitmq/bin/$tool"
    install "$SCRIPTS/rabbitmq-tool" "/usr/lib/rabbitmq/bin/$tool"
    install /run/wrapper "/usr/local/sbin/$tool"
done
echo 'rabbitmq ALL=(root) NOPASSWD:SETENV: /usr/sbin/chroot' >/etc/sudoers.d/rabbitmq
"""

# conda-forge's build keeps its files below its own prefix; a package keeps them in /etc and /var.
OFFER_BUILD = """
sed 's/^SYS_PREFIX=.*/SYS_PREFIX=/' "$PREFIX/lib/rabbitmq/sbin/rabbitmq-defaults" >"/run/defaults-$VERSION"
mount --bind "/run/defaults-$VERSION" "$PREFIX/lib/rabbitmq/sbin/rabbitmq-defaults"
"""

# The package of a newer Debian needs that release's libraries: it runs in its own root, with the host's files mounted
# there.
OFFER_ROOT = """
for path in /etc/rabbitmq /var/lib/rabbitmq /var/log/rabbitmq /etc/hosts /etc/resolv.conf \\
        /etc/passwd /etc/group /proc /dev; do
    mount --rbind "$path" "$PREFIX$path"
done
"""


def broker_prefix(version):
    """Where scripts/brokers keeps a version: conda-forge's prefix with bin/erl and lib/rabbitmq, or a Debian root."""
    option, directory = server_of(version)
    if option == "--chroot":
        return Path(directory)
    if not directory.endswith("/lib/rabbitmq"):
        raise Unavailable(f"hosts cannot run this machine's own RabbitMQ {version}")
    return Path(directory).parent.parent


def require_namespaces(directory):
    if os.geteuid() != 0:
        raise Unavailable("namespaces and mounts need root")
    for program in ("unshare", "nsenter", "ip", "ssh", "sshd", "sudo", "rabbitmqctl"):
        if not shutil.which(program, path=PATH):
            raise Unavailable(f"{program} is not installed")
    probe = """mkdir upper work && mount -t overlay overlay -o lowerdir=/etc,upperdir=upper,workdir=work /etc &&
               ip link add br0 type bridge && ip link add veth0 type veth peer name veth1"""
    if (done := run([*UNSHARE, "sh", "-c", probe], ANY, cwd=directory, env={"PATH": PATH})).code:
        raise Unavailable(f"the kernel refuses namespaces, overlays, bridges or veth devices: {done.flat}")


class Namespaces:
    """One set of namespaces, and the commands that run in it."""

    def __init__(self):
        self.init = None

    def start(self):
        self.init = subprocess.Popen([*UNSHARE, sys.executable, "-c", INIT], stdin=subprocess.PIPE,
                                     stdout=subprocess.PIPE,
                                     start_new_session=True)
        if not self.init.stdout.readline():
            raise RuntimeError("unshare failed")

    def power_off(self):
        """Kills all processes at once. The disk stays."""
        if self.init:
            self.init.communicate()
            self.init = None

    def argv(self, words, user="root", **variables):
        """The command line that runs `words` here, in the user's home, with no environment but `variables`."""
        ns = f"/proc/{self.init.pid}/ns"
        home = "/" if user == "root" else f"/home/{user}"
        environment = {"PATH": PATH, "HOME": home, "USER": user, "LANG": "C.UTF-8", **variables}
        return ["nsenter", f"--net={ns}/net", f"--mount={ns}/mnt", f"--uts={ns}/uts", f"--pid={ns}/pid_for_children",
                "setpriv", f"--reuid={user}", f"--regid={'root' if user == 'root' else 'users'}", "--clear-groups",
                "env", "-i", "-C", home, *(f"{name}={value}" for name, value in environment.items()), *words]

    def run(self, script, user="root", stdin="", **variables):
        """Runs a shell script, and returns its output. Every command of it must succeed."""
        return run(self.argv(["sh", "-ec", script], user, **variables), stdin=stdin).out


class Host(Namespaces):
    def __init__(self, network, name):
        super().__init__()
        self.network = network
        self.name = name
        self.number = len(network.hosts) + 1
        self.address = f"10.0.0.{self.number}"
        self.disk = network.directory / name

    def boot(self):
        is_new = not self.disk.exists()
        self.start()
        self.run(MOUNT_DISK, DISK=self.disk, NAME=self.name)
        if is_new:
            self.run(ADD_USERS, KEYS=self.network.directory)
        self.network.connect(self)

    def write(self, path, text, user="root"):
        self.run('cat >"$FILE"', user, stdin=text, FILE=path)

    def await_listener(self, port):
        wait_until(f"{self.name} listens on port {port}", lambda: self.run(f"ss -Hltn sport = {port}"))


class Server(Host):
    """A host with sshd and RabbitMQ installed. After boot(), RabbitMQ is stopped."""

    def __init__(self, network, name, versions):
        super().__init__(network, name)
        self.prefixes = {version: broker_prefix(version) for version in versions}

    def boot(self):
        is_new = not self.disk.exists()
        super().boot()
        if is_new:
            self.run(INSTALL_SERVER, SCRIPTS=HERE / "host", TOOLS=" ".join(TOOLS))
        for version, prefix in self.prefixes.items():
            self.run('ln -sfn "$PREFIX" "/usr/lib/rabbitmq/available/$VERSION"\n'
                     + (OFFER_BUILD if (prefix / "conda-meta").exists() else OFFER_ROOT), VERSION=version,
                     PREFIX=prefix)
        if is_new:
            self.install(next(iter(self.prefixes)))
        # The default key exchange costs a tenth of a second of CPU for each login.
        self.run('mkdir /run/sshd; /usr/sbin/sshd -f /dev/null -h "$KEY" -o MaxStartups=50 -o KexAlgorithms=curve25519-sha256',
                 KEY=self.network.directory / "host")
        self.await_listener(22)

    def install(self, version):
        self.run(f"apt-get install -y 'rabbitmq-server={version}.*'")

    def start_broker(self):
        self.run("systemctl start --no-block rabbitmq-server")

    def runs_broker(self):
        return self.run("systemctl show --property=MainPID rabbitmq-server").strip() != "MainPID=0"

    def kill_broker(self):
        self.run("systemctl kill --signal=KILL rabbitmq-server")

    def start_and_wait(self):
        self.start_broker()
        self.await_listener(5672)
        self.run("rabbitmqctl await_startup")

    def ctl(self, command):
        """The answer of RabbitMQ's own tool."""
        return json.loads(self.run(f"rabbitmqctl -q {command} --formatter json"))

    def lengths(self):
        return {queue["name"]: queue["messages"] for queue in self.ctl("list_queues name messages")}

    def set_cookie(self, cookie):
        self.run(f"printf {cookie} | install -o rabbitmq -g rabbitmq -m 400 /dev/stdin /var/lib/rabbitmq/.erlang.cookie")


class Network:
    """Hosts on one switch, which know each other by name. Entering may raise Unavailable."""

    def __init__(self):
        self.hosts = {}
        self.names = {}  # all that resolve, with their hosts
        self.switch = Namespaces()
        self.directory = None

    def __enter__(self):
        self.directory = Path(tempfile.mkdtemp(prefix="rmqha-hosts-"))
        try:
            require_namespaces(self.directory)
            for key in ("user", "host"):
                run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.directory / key])
            self.switch.start()
            self.switch.run("ip link add br0 type bridge; ip link set br0 up")
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for namespaces in (*self.hosts.values(), self.switch):
            namespaces.power_off()
        shutil.rmtree(self.directory)

    def add_host(self, name):
        return self._add(Host(self, name))

    def add_server(self, name, version, upgrades=()):
        """`version` is installed, such as "4.1"; apt-get can install the `upgrades`."""
        return self._add(Server(self, name, [version, *upgrades]))

    def connect(self, host):
        port = f"port{host.init.pid}"  # a new name: the kernel removes the port of an earlier boot when it likes
        run(f"ip link add {port} netns {self.switch.init.pid} type veth peer name eth0 "
            f"address 02:00:00:00:00:{host.number:02x} netns {host.init.pid}", env={"PATH": PATH})
        self.switch.run(f"ip link set {port} master br0 up")
        host.run(f"ip address add {host.address}/24 dev eth0; ip link set eth0 up")
        self.add_name(host.name, host)

    def add_name(self, name, host):
        self.names[name] = host
        names = "127.0.0.1 localhost\n" + "".join(f"{each.address} {known}\n" for known, each in self.names.items())
        for each in self.hosts.values():
            if each.init:
                each.write("/etc/hosts", names)

    def _add(self, host):
        self.hosts[host.name] = host
        host.boot()
        return host
