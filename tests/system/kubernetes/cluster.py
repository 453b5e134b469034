"""A Kubernetes cluster with one node that runs real pods. It starts only under the script `isolate`, which also ends it."""
import json
import os
import pathlib
import resource
import secrets
import subprocess

from tests.system.lab.process import Process, wait_until

ADDRESS, PODS, SERVICES = "10.244.0.1", "10.244.0.0/24", "10.96.0.0/24"
SANDBOX_IMAGE = "registry.example/sandbox:1"
VOLUMES = 24  # A volume is not used again after its claim is deleted.
CONTAINERD = """version = 2
root = "{place}/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{sandbox}"
disable_apparmor = true
disable_cgroup = true
restrict_oom_score_adj = true
cni = {{bin_dir = "/usr/lib/cni", conf_dir = "{place}/cni"}}
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options = {{BinaryName = "{place}/crun"}}
"""
# As in a plant without access to the Internet, queries for other domains fail.
COREDNS = """cluster.local {{
  kubernetes {{
    kubeconfig {place}/kubeconfig test
    ttl {seconds}
  }}
  cache {seconds}
}}
"""


def shell(script, stdin="", check=True, seconds=600):
    """Returns the output. If a command fails, raises an error, or returns None without `check`."""
    done = subprocess.run(["timeout", str(seconds), "bash", "-euo", "pipefail", "-c", script], input=stdin, capture_output=True, text=True,
                          check=False)
    if check and done.returncode != 0:
        raise AssertionError(f"exit code {done.returncode} of:\n{script}\n{done.stdout}{done.stderr}")
    return done.stdout if done.returncode == 0 else None


def insist(script, seconds=300):
    """Repeats the commands until they succeed."""
    wait_until(lambda: shell(script, check=False) is not None, seconds, script, pause=2)


class Cluster:
    def __init__(self, place, dns_seconds):
        is_read_only = all(os.statvfs(path).f_flag & os.ST_RDONLY for path in ("/", "/tmp", "/var", "/proc/sys/kernel", "/sys/fs/cgroup"))
        if not is_read_only or b"--inside" not in pathlib.Path("/proc/1/cmdline").read_bytes():
            raise SystemExit("A kubelet would change this host. Run the test with: ./check --stage kubernetes")
        self.place, self.dns_seconds, self.processes = place, dns_seconds, {}
        self.kubeconfig = f"--kubeconfig={place}/kubeconfig"
        os.environ.update(KUBECONFIG=f"{place}/kubeconfig", CONTAINERD_NAMESPACE="k8s.io")

    def start(self):
        shell(f"""ip link set lo up
                  ip link add pods address 02:00:00:00:00:01 type bridge
                  ip address add {ADDRESS}/24 dev pods
                  ip link set pods up
                  ip route add {SERVICES} dev pods
                  printf 'nameserver {ADDRESS}\\nsearch cluster.local\\noptions ndots:5\\n' >/etc/resolv.conf""")
        self._start_runtime()
        self._start_api_server()
        self._start_controllers()
        self._start_node()
        self.start_dns()
        self._wait_for("kubectl wait node/worker --for condition=Ready")
        self._create_volumes()

    def start_dns(self):
        self._run("coredns", "-conf", self._write("Corefile", COREDNS.format(place=self.place, seconds=self.dns_seconds)))
        self._wait_for("getent hosts kubernetes.default.svc")

    def stop_dns(self):
        self.processes.pop("coredns").kill()

    def _start_runtime(self):
        self._write("crun", '#!/bin/sh\nexec crun --cgroup-manager=disabled "$@"\n').chmod(0o755)
        self._write("cni/pods.conflist", {"cniVersion": "0.4.0", "name": "pods", "plugins": [{
            "type": "bridge", "bridge": "pods", "isGateway": True,
            "ipam": {"type": "host-local", "subnet": PODS, "routes": [{"dst": SERVICES}]}}]})
        self._run("containerd", "--config", self._write("containerd.toml", CONTAINERD.format(place=self.place, sandbox=SANDBOX_IMAGE)))

    def _start_api_server(self):
        token, key, certificate = secrets.token_hex(16), self.place / "api.key", self.place / "api.pem"
        shell(f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:{ADDRESS} "
              f"-keyout {key} -out {certificate}")
        self._write("kubeconfig", {
            "apiVersion": "v1", "kind": "Config", "current-context": "test", "users": [{"name": "test", "user": {"token": token}}],
            "clusters": [{"name": "test", "cluster": {"server": f"https://{ADDRESS}:6443", "certificate-authority": str(certificate)}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]})
        self._run("etcd", "--data-dir=/run/etcd")
        self._run("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", f"--advertise-address={ADDRESS}",
                  f"--tls-cert-file={certificate}", f"--tls-private-key-file={key}", f"--service-cluster-ip-range={SERVICES}",
                  "--token-auth-file", self._write("tokens.csv", f"{token},admin,1,system:masters\n"),
                  f"--service-account-key-file={key}", f"--service-account-signing-key-file={key}", "--service-account-issuer=test",
                  "--kubelet-preferred-address-types=InternalIP")
        self._wait_for("kubectl get --raw /readyz")

    def _start_controllers(self):
        self._run("kube-controller-manager", self.kubeconfig, "--secure-port=0", "--leader-elect=false",
                  f"--flex-volume-plugin-dir={self.place}/plugins")
        # The scheduler ignores the rules that spread the pods, so that the unchanged manifests fit on one node.
        self._run("kube-scheduler", "--secure-port=0", "--config", self._write("scheduler.json", {
            "apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration", "leaderElection": {"leaderElect": False},
            "clientConnection": {"kubeconfig": os.environ["KUBECONFIG"]},
            "profiles": [{"plugins": {"multiPoint": {"disabled": [{"name": "InterPodAffinity"}, {"name": "PodTopologySpread"}]}}}]}))

    def _start_node(self):
        settings = self._write("kubelet.json", {
            "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
            "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}}, "authorization": {"mode": "AlwaysAllow"},
            "cgroupsPerQOS": False, "enforceNodeAllocatable": [], "failSwapOn": False, "oomScoreAdj": 0,
            "maxOpenFiles": resource.getrlimit(resource.RLIMIT_NOFILE)[1], "volumePluginDir": f"{self.place}/plugins",
            "evictionHard": {"nodefs.available": "100Mi"}, "imageGCHighThresholdPercent": 100,
            "clusterDNS": [ADDRESS], "clusterDomain": "cluster.local", "resolvConf": ""})
        self._run("kubelet", self.kubeconfig, f"--config={settings}", f"--root-dir={self.place}/kubelet", f"--node-ip={ADDRESS}")
        self._run("kube-proxy", self.kubeconfig, f"--cluster-cidr={PODS}", "--conntrack-max-per-core=0", "--oom-score-adj=0")

    def _create_volumes(self):
        volumes = []
        anywhere = {"required": {"nodeSelectorTerms": [{"matchExpressions": [{"key": "kubernetes.io/os", "operator": "Exists"}]}]}}
        for number in range(VOLUMES):
            disk = self.place / f"disk-{number}"
            disk.mkdir()
            volumes.append({"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": disk.name}, "spec": {
                "storageClassName": "local-disks", "capacity": {"storage": "100Gi"}, "accessModes": ["ReadWriteOnce"],
                "local": {"path": str(disk)}, "nodeAffinity": anywhere}})
        shell("kubectl create --validate=false -f -", json.dumps({"apiVersion": "v1", "kind": "List", "items": volumes}))

    def _wait_for(self, command):
        def succeeds():
            for name, process in self.processes.items():
                if not process.running():
                    raise AssertionError(f"{name} has ended: {process.log_tail()}")
            return shell(command, check=False) is not None
        wait_until(succeeds, 300, lambda: "\n".join([command, *(process.log_tail(5) for process in self.processes.values())]), pause=2)

    def _write(self, name, content):
        file = self.place / name
        file.parent.mkdir(exist_ok=True)
        file.write_text(content if isinstance(content, str) else json.dumps(content), encoding="utf-8")
        return file

    def _run(self, *command):
        self.processes[command[0]] = Process(command, self.place / f"{command[0]}.log")
