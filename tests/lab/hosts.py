"""Hosts with RabbitMQ, made of Linux namespaces: each has its own name, address, processes and disk.

    with Network() as network:
        operator = network.add_host("operator")
        rabbit1 = network.add_server("rabbit1", "4.1", upgrades=["4.2"])
        operator.run("ssh admin@rabbit1 sudo systemctl start rabbitmq-server", user=OPERATOR)

systemd, journald, sshd, sudo, RabbitMQ, and Debian's unit and wrapper are real; apt-get is a script in host/. A host sees
this machine's /etc, /home, /usr and /var through overlays, and the network has no route to the outside. All hosts end
when this process does.
"""
import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from lab.cluster import server_of
from lab.program import ANY, ROOT, Unavailable, run
from lab.wait import wait_until

HERE = Path(__file__).resolve().parent
OPERATOR = "ops"  # on every host; may log in to the servers as admin, who has sudo
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
TOOLS = ["rabbitmqctl", "rabbitmq-diagnostics", "rabbitmq-plugins", "rabbitmq-queues", "rabbitmq-streams", "rabbitmq-upgrade"]

# Capabilities that would reach the machine itself: its clock, modules, devices, kernel log and audit.
DROPPED = ",".join("-" + name for name in """sys_module sys_rawio sys_time sys_boot sys_pacct sys_tty_config mknod syslog
    audit_control audit_read audit_write mac_admin mac_override wake_alarm block_suspend bpf perfmon""".split())

# Of the units that are installed on this machine, only those of the journal and D-Bus start.
INSTALL_SYSTEM = """
units=/usr/lib/systemd/system
rm -rf /etc/systemd/system/* "$units"/*.target.wants /usr/lib/systemd/system-generators
rm -f /etc/fstab /etc/hosts /etc/hostname /etc/resolv.conf /etc/machine-id /var/lib/dbus/machine-id /etc/sudoers.d/*
mkdir "$units/sysinit.target.wants" /var/log/journal
ln -s ../systemd-journald.service ../systemd-journal-flush.service ../dbus.socket "$units/sysinit.target.wants"
sed -i /pam_systemd/d /etc/pam.d/common-session
touch /etc/hosts /etc/resolv.conf
echo "$NAME" >/etc/hostname
tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
echo 'Defaults !log_allowed' >/etc/sudoers.d/quiet # or sudo warns that it cannot write to the audit log
# The default key exchange costs a tenth of a second of CPU for each login.
printf '%s\\n' "HostKey $KEYS/host" 'KexAlgorithms curve25519-sha256' >/etc/ssh/sshd_config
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
mkdir -p /var/log/rabbitmq /usr/lib/rabbitmq/available
chown rabbitmq: /etc/rabbitmq /var/lib/rabbitmq /var/log/rabbitmq
mkdir /etc/systemd/system/multi-user.target.wants
ln -s /usr/lib/systemd/system/ssh.service /etc/systemd/system/multi-user.target.wants
install "$SCRIPTS/apt-get" /usr/local/sbin
install -g rabbitmq -m 4750 /usr/sbin/chroot /usr/lib/rabbitmq
cp -L /usr/sbin/rabbitmqctl /run/wrapper
for tool in rabbitmq-server $TOOLS; do
    rm -f "/usr/lib/rabbitmq/bin/$tool"
    install "$SCRIPTS/rabbitmq-tool" "/usr/lib/rabbitmq/bin/$tool"
    install /run/wrapper "/usr/local/sbin/$tool"
done
"""

# Debian's unit, with umask 027, a sudo that warns at each call, and no erl_call.
HARDENED = """
rm /etc/sudoers.d/quiet /usr/bin/erl_call
echo 'Defaults umask=0027' >/etc/sudoers.d/umask
"""

# What differs in the unit of upstream's packages.
UPSTREAM_UNIT = """
mkdir /etc/systemd/system/rabbitmq-server.service.d
printf '%s\\n' [Service] StandardOutput=journal StandardError=inherit SyslogIdentifier= SuccessExitStatus=69 \\
    ExecStop= 'ExecStop=/usr/lib/rabbitmq/bin/rabbitmqctl shutdown' >/etc/systemd/system/rabbitmq-server.service.d/upstream.conf
"""

FILES_ELSEWHERE = UPSTREAM_UNIT + """
install -d -o rabbitmq -g rabbitmq /srv/rabbitmq /srv/rabbitmq/log
printf '%s\\n' 'VOLUME=/srv/rabbitmq' 'MNESIA_BASE="$VOLUME/mnesia"' >/etc/rabbitmq/rabbitmq-env.conf
echo Environment=RABBITMQ_LOG_BASE=/srv/rabbitmq/log >>/etc/systemd/system/rabbitmq-server.service.d/upstream.conf
"""

JOURNAL_ONLY = UPSTREAM_UNIT + """
mkdir /etc/rabbitmq/conf.d
printf '%s\\n' 'log.console = true' 'log.file = false' >/etc/rabbitmq/conf.d/10-logging.conf
"""

# The servers of a network take turns: how each is set up, the directory of its data, and a command that prints its log.
SERVERS = [(HARDENED, "/var/lib/rabbitmq/mnesia", "cat /var/log/rabbitmq/rabbit@*.log"),
           (FILES_ELSEWHERE, "/srv/rabbitmq/mnesia", "cat /srv/rabbitmq/log/rabbit@*.log"),
           (JOURNAL_ONLY, "/var/lib/rabbitmq/mnesia", "journalctl -a -o cat -u rabbitmq-server")]

# conda-forge's build keeps its files below its own prefix; a package keeps them in /etc and /var.
OFFER_BUILD = """
sed 's/^SYS_PREFIX=.*/SYS_PREFIX=/' "$PREFIX/lib/rabbitmq/sbin/rabbitmq-defaults" >"/run/defaults-$VERSION"
mount --bind "/run/defaults-$VERSION" "$PREFIX/lib/rabbitmq/sbin/rabbitmq-defaults"
"""

# The package of a newer Debian needs that release's libraries: it runs in its own root, with the host's files mounted
# there.
OFFER_ROOT = """
for path in /etc/rabbitmq /var/lib/rabbitmq /var/log/rabbitmq /etc/hosts /etc/resolv.conf \\
        /etc/passwd /etc/group /proc /dev /run /srv; do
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
    for program in ("unshare", "nsenter", "ip", "ssh", "sshd", "sudo", "rabbitmqctl", "systemctl", "dbus-daemon"):
        if not shutil.which(program, path=PATH):
            raise Unavailable(f"{program} is not installed")
    probe = """mkdir upper work && mount -t overlay overlay -o lowerdir=/etc,upperdir=upper,workdir=work /etc &&
               ip link add br0 type bridge && ip link add veth0 type veth peer name veth1"""
    if (done := run(["unshare", "--net", "--mount", "--pid", "--fork", "sh", "-c", probe], ANY, cwd=directory,
                    env={"PATH": PATH})).code:
        raise Unavailable(f"the kernel refuses namespaces, overlays, bridges or veth devices: {done.flat}")
    if "rw" not in run("findmnt -fnt cgroup2 -o OPTIONS || :").split(","):
        raise Unavailable("systemd needs a cgroup2 hierarchy that can be written to")


class Namespaces:
    """One set of namespaces, and the commands that run in it."""
    KINDS = {"net": "net"}  # options of nsenter, and their files

    def __init__(self):
        self.init = None
        self.pid = None

    def start(self, argv, **variables):
        """`argv` prints the id of a process in the namespaces, and an empty line when they are ready."""
        self.init = subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True,
                                     env={"PATH": PATH, **variables})
        self.pid = int(self.init.stdout.readline())
        if not self.init.stdout.readline():
            raise RuntimeError(f"{argv} failed")

    def power_off(self):
        """Kills all processes at once. The disk stays."""
        power_off(self)

    def argv(self, words, user="root", **variables):
        """The command line that runs `words` here, in the user's home, with no environment but `variables`."""
        home = "/" if user == "root" else f"/home/{user}"
        environment = {"PATH": PATH, "HOME": home, "USER": user, "LANG": "C.UTF-8", **variables}
        return ["nsenter", *(f"--{kind}=/proc/{self.pid}/ns/{file}" for kind, file in self.KINDS.items()),
                "setpriv", f"--reuid={user}", f"--regid={'root' if user == 'root' else 'users'}", "--clear-groups",
                f"--bounding-set={DROPPED}",
                "env", "-i", "-C", home, *(f"{name}={value}" for name, value in environment.items()), *words]

    def run(self, script, user="root", stdin="", **variables):
        """Runs a shell script, and returns its output. Every command of it must succeed."""
        return run(self.argv(["sh", "-ec", script], user, **variables), stdin=stdin).out


def power_off(*hosts):
    """All at the same moment."""
    running = [host for host in hosts if host.init]
    for host in running:
        host.init.stdin.close()
    for host in running:
        host.init.wait()
        host.init.stdout.close()
        host.init = None


class Host(Namespaces):
    KINDS = {"net": "net", "mount": "mnt", "uts": "uts", "ipc": "ipc", "pid": "pid_for_children"}

    def __init__(self, network, name):
        super().__init__()
        self.network = network
        self.name = name
        self.number = len(network.hosts) + 1
        self.address = f"10.0.0.{self.number}"
        self.disk = network.directory / name

    port = property(lambda self: f"port{self.pid}")  # at the switch; the kernel removes that of an earlier boot when it likes

    def boot(self):
        is_new = not self.disk.exists()
        self.start([HERE / "host/power"], DISK=self.disk, SHARED=self.network.directory, DROPPED=DROPPED,
                   READ_ONLY=":".join(map(str, (ROOT, *self.network.shared))))
        self.prepare(is_new)
        self.network.connect(self)
        self.run("hostname -F /etc/hostname; touch /run/connected")
        wait_until(f"{self.name} has booted", lambda: self.run("systemctl is-active basic.target || :") == "active\n")

    def prepare(self, is_new):
        """Before systemd starts."""
        if is_new:
            self.run(INSTALL_SYSTEM + ADD_USERS, NAME=self.name, KEYS=self.network.directory)

    def write(self, path, text, user="root"):
        self.run('cat >"$FILE"', user, stdin=text, FILE=path)

    def await_listener(self, port):
        wait_until(f"{self.name} listens on port {port}", lambda: self.run(f"ss -Hltn sport = {port}"))


class Server(Host):
    """A host with sshd and RabbitMQ installed, in one of the ways of SERVERS. Its unit is not enabled."""

    def __init__(self, network, name, versions):
        super().__init__(network, name)
        self.prefixes = {version: broker_prefix(version) for version in versions}
        network.shared.update(prefix for prefix in self.prefixes.values() if not prefix.is_relative_to("/var"))
        number = sum(isinstance(host, Server) for host in network.hosts.values())
        self.setup, self.data, self.print_log = SERVERS[number % len(SERVERS)]

    def boot(self):
        super().boot()
        self.await_listener(22)

    def prepare(self, is_new):
        super().prepare(is_new)
        if is_new:
            self.run(INSTALL_SERVER + self.setup, SCRIPTS=HERE / "host", TOOLS=" ".join(TOOLS))
        for version, prefix in self.prefixes.items():
            self.run('ln -sfn "$PREFIX" "/usr/lib/rabbitmq/available/$VERSION"\n'
                     + (OFFER_BUILD if (prefix / "conda-meta").exists() else OFFER_ROOT), VERSION=version,
                     PREFIX=prefix)
        if is_new:
            self.install(next(iter(self.prefixes)))

    def install(self, version):
        self.run(f"apt-get install -y 'rabbitmq-server={version}.*'")

    def start_broker(self):
        self.run("systemctl start --no-block rabbitmq-server")

    def unit(self, name):
        """A property of the broker's unit."""
        return self.run(f"systemctl show --value --property={name} rabbitmq-server").strip()

    def runs_broker(self):
        return self.unit("MainPID") != "0"

    def kill_broker(self):
        """It stays down: the restart that systemd has scheduled is cancelled."""
        self.run("systemctl kill --signal=KILL rabbitmq-server")
        wait_until("systemd has noticed", lambda: self.unit("SubState") != "running")
        self.run("systemctl stop rabbitmq-server")

    def start_and_wait(self):
        self.run("systemctl start rabbitmq-server; rabbitmqctl await_startup")

    def logins(self):
        """How often someone has logged in by ssh."""
        return self.run("journalctl --sync; journalctl -o cat -u ssh").count("Accepted publickey")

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
        self.shared = set()  # directories of this machine that hosts can read
        self.switch = Namespaces()
        self.directory = None

    def __enter__(self):
        self.directory = Path(tempfile.mkdtemp(prefix="rmqha-hosts-"))
        try:
            require_namespaces(self.directory)
            for key in ("user", "host"):
                run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.directory / key])
            self.switch.start(["unshare", "--net", "sh", "-c", "echo $$; echo; read -r _"])
            self.switch.run("ip link add br0 type bridge; ip link set br0 up")
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        power_off(*self.hosts.values(), self.switch)
        shutil.rmtree(self.directory)

    def add_host(self, name):
        return self._add(Host(self, name))

    def add_server(self, name, version, upgrades=()):
        """`version` is installed, such as "4.1"; apt-get can install the `upgrades`."""
        return self._add(Server(self, name, [version, *upgrades]))

    def connect(self, host):
        run(f"ip link add {host.port} netns {self.switch.pid} type veth peer name eth0 "
            f"address 02:00:00:00:00:{host.number:02x} netns {host.pid}", env={"PATH": PATH})
        self.switch.run(f"ip link set {host.port} master br0 up")
        host.run(f"ip link set lo up; ip address add {host.address}/24 dev eth0; ip link set eth0 up")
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
