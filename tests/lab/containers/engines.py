"""Docker and a Kubernetes of one node, inside the sandbox."""
import json
import os
import resource
import secrets
import socket
import ssl
import struct
import threading
import urllib.request
from pathlib import Path

from lab.containers.images import PAUSE
from lab.containers.sandbox import ADDRESS, start_daemon
from lab.program import ANY, run
from lab.wait import wait_until

CONTAINERD = "/run/containerd/containerd.sock"
CONTEXT = "sandbox"
API_SERVER = "https://127.0.0.1:6443"
VOLUMES = 128  # none is used twice, and an incident takes three to seven
# Nothing may ask for more than this process has: the kernel refuses that without CAP_SYS_RESOURCE.
OPEN_FILES = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
OOM_SCORE = int(Path("/proc/self/oom_score_adj").read_text())


def write_yaml(path, *documents):
    path.write_text("".join(f"---\n{json.dumps(document)}\n" for document in documents))
    return path


def start_containerd(work, tools):
    (work / "containerd.toml").write_text(f"""version = 2
[plugins."io.containerd.internal.v1.opt"]
path = "/var/lib/containerd-opt"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{PAUSE}"
restrict_oom_score_adj = true
disable_apparmor = true
cni = {{bin_dir = "{tools}/debian/usr/lib/cni", conf_dir = "{work}/cni"}}
""")
    start_daemon(work, "containerd", "--config", work / "containerd.toml")
    wait_until("containerd", lambda: run("ctr version", ANY).code == 0)


def start_docker(work, tools, images):
    start_containerd(work, tools)
    plugins = Path(os.environ["HOME"], ".docker/cli-plugins")
    plugins.mkdir(parents=True)
    (plugins / "docker-compose").symlink_to(tools / "conda/bin/docker-compose")
    (work / "docker.json").write_text("{}")
    start_daemon(work, "dockerd", "--config-file", work / "docker.json", "--containerd", CONTAINERD)
    wait_until("Docker", lambda: run("docker info", ANY).code == 0)
    for image in images:
        run(["docker", "load", "--input", image])


class PodNames:
    """A DNS server for POD.SERVICE.NAMESPACE.svc.cluster.local."""

    def __init__(self, token, certificate):
        self.token, self.tls = token, ssl.create_default_context(cafile=certificate)
        self.slices = {}  # for each EndpointSlice, its addresses by name
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.bind((ADDRESS, 53))

    def start(self):
        for work in (self.watch, self.serve):
            threading.Thread(target=work, daemon=True).start()

    def watch(self):
        request = urllib.request.Request(f"{API_SERVER}/apis/discovery.k8s.io/v1/endpointslices?watch=true",
                                         headers={"Authorization": f"Bearer {self.token}"})
        while True:  # the API server ends a watch after a while
            with urllib.request.urlopen(request, context=self.tls) as events:
                for event in map(json.loads, events):
                    if event["type"] in ("BOOKMARK", "ERROR"):  # about the watch itself
                        continue
                    about = event["object"]["metadata"]
                    domain = f"{about['labels']['kubernetes.io/service-name']}.{about['namespace']}.svc.cluster.local"
                    endpoints = event["object"]["endpoints"] if event["type"] != "DELETED" else None
                    self.slices[about["uid"]] = {f"{one['hostname']}.{domain}": one["addresses"][0]
                                                 for one in endpoints or []
                                                 if "hostname" in one and one["conditions"]["ready"]}

    def address_of(self, name):
        return next((names[name] for names in list(self.slices.values()) if name in names), None)

    def serve(self):
        while True:
            query, client = self.socket.recvfrom(512)
            labels, end = [], 12
            while length := query[end]:
                labels.append(query[end + 1:end + 1 + length].decode())
                end += 1 + length
            wants_ipv4 = query[end + 1:end + 3] == b"\0\1"
            address = self.address_of(".".join(labels))
            record = struct.pack("!3HIH", 0xC00C, 1, 1, 0, 4) + socket.inet_aton(address) if address and wants_ipv4 else b""
            header = struct.pack("!5H", 0x8580 if address else 0x8583, 1, 1 if record else 0, 0, 0)  # or: no such name
            self.socket.sendto(query[:2] + header + query[12:end + 5] + record, client)


def start_control_plane(work):
    token, key, certificate = secrets.token_hex(), work / "api.key", work / "api.crt"
    run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=sandbox", "-addext",
        "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate])
    (work / "tokens").write_text(f"{token},tester,tester,system:masters\n")
    start_daemon(work, "etcd", "--data-dir", "/run/etcd")
    start_daemon(work, "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", f"--advertise-address={ADDRESS}",
                 f"--tls-cert-file={certificate}", f"--tls-private-key-file={key}", f"--token-auth-file={work}/tokens",
                 f"--service-account-key-file={certificate}", f"--service-account-signing-key-file={key}",
                 "--authorization-mode=RBAC", "--service-account-issuer=sandbox",
                 "--service-cluster-ip-range=10.79.0.0/24")
    # The daemons have a file of their own, since tests change the user's.
    config = {"apiVersion": "v1", "kind": "Config", "current-context": CONTEXT,
              "clusters": [{"name": CONTEXT, "cluster": {"server": API_SERVER, "certificate-authority": str(certificate)}}],
              "users": [{"name": "tester", "user": {"token": token}}],
              "contexts": [{"name": CONTEXT, "context": {"cluster": CONTEXT, "user": "tester"}}]}
    write_yaml(Path(os.environ["KUBECONFIG"]), config)
    kubeconfig = write_yaml(work / "daemons.yaml", config)
    wait_until("the API server", lambda: run("kubectl get --raw /readyz", ANY).code == 0)
    start_daemon(work, "kube-controller-manager", f"--kubeconfig={kubeconfig}", "--leader-elect=false",
                 "--secure-port=0",
                 f"--service-account-private-key-file={key}", f"--root-ca-file={certificate}",
                 "--node-monitor-grace-period=1h", "--flex-volume-plugin-dir=/var/lib/flex")
    start_daemon(work, "kube-scheduler", "--secure-port=0", "--config", write_yaml(work / "scheduler.yaml", {
        "apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration",
        "clientConnection": {"kubeconfig": str(kubeconfig)}, "leaderElection": {"leaderElect": False},
        "profiles": [{"plugins": {"multiPoint": {"disabled": [{"name": "InterPodAffinity"}]}}}]}))  # there is one host
    PodNames(token, certificate).start()
    Path("/etc/resolv.conf").write_text(f"nameserver {ADDRESS}\nsearch svc.cluster.local\noptions ndots:5\n")
    return kubeconfig


def volume(work, number):
    """A local volume, to which a pod's fsGroup applies."""
    (directory := work / "volumes" / str(number)).mkdir(parents=True)
    anywhere = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]}
    return {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": f"volume-{number}"},
            "spec": {"capacity": {"storage": "100Gi"}, "accessModes": ["ReadWriteOnce"],
                     "local": {"path": str(directory)},
                     "nodeAffinity": {"required": {"nodeSelectorTerms": [anywhere]}}}}


def start_kubernetes(work, tools, images):
    (work / "cni").mkdir()
    (work / "cni/pods.conf").write_text(json.dumps({
        "cniVersion": "0.4.0", "name": "pods", "type": "bridge", "isDefaultGateway": True,
        "ipam": {"type": "host-local", "subnet": "10.78.0.0/24"}}))
    start_containerd(work, tools)
    kubeconfig = start_control_plane(work)
    for image in images:
        run(["ctr", "--namespace", "k8s.io", "images", "import", image])
    start_daemon(work, "kubelet", f"--kubeconfig={kubeconfig}", f"--node-ip={ADDRESS}", "--config", write_yaml(
        work / "kubelet.yaml", {
            "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
            "containerRuntimeEndpoint": f"unix://{CONTAINERD}", "volumePluginDir": "/var/lib/flex",
            "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
            "authorization": {"mode": "AlwaysAllow"}, "clusterDNS": [ADDRESS], "clusterDomain": "cluster.local",
            "resolvConf": "", "failSwapOn": False, "makeIPTablesUtilChains": False, "maxOpenFiles": OPEN_FILES,
            "oomScoreAdj": OOM_SCORE, "evictionHard": {"memory.available": "1Mi"}, "imageGCHighThresholdPercent": 100}))
    run(["kubectl", "apply", "-f", write_yaml(work / "volumes.yaml", *(volume(work, i) for i in range(VOLUMES)))])
    wait_until("the kubelet", lambda: run("kubectl wait --for condition=Ready node/sandbox --timeout 5s", ANY).code == 0)


def delete_pods(space, which, **patience):
    """kubectl's own wait can miss that a pod is gone, if one of the same name replaces it at once."""
    def uids():
        pods = json.loads(run(f"kubectl -n {space} get pods -o json").out)["items"]
        return {f"pod/{pod['metadata']['name']}": pod["metadata"]["uid"] for pod in pods}

    before = uids()
    old = {before[name] for name in run(f"kubectl -n {space} delete pod --wait=false -o name {which}").out.split()}
    wait_until("the pods are gone", lambda: old.isdisjoint(uids().values()), **patience)
