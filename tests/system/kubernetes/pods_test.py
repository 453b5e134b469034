"""Follows docs/kubernetes.md with real pods of the release image, under load. ./check --stage kubernetes prepares and runs it:

    tests/system/kubernetes/isolate python3 -B -m tests.system.kubernetes.pods_test --build build [-k name]
"""
import argparse
import contextlib
import http.server
import json
import os
import pathlib
import socket
import tempfile
import threading
import time
import unittest
from unittest import mock

from mainstay import Client

from tests.system.kubernetes import images
from tests.system.kubernetes.cluster import Cluster, insist, shell
from tests.system.kubernetes.load import Load
from tests.system.kubernetes.manual import S3_ADDRESS, TOP, Helm, Kustomize, follow, shown
from tests.system.lab.backups import time_of
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until
from tests.system.s3 import stand_in

OPTIONS = argparse.Namespace(build="build")
PREVIOUS = "0.9.0"
HOST, PORT = "mainstay.plant.svc", 7400
SERVICE = f"https://{HOST}:{PORT}"
DNS_SECONDS = 30  # Most clusters cache names for this long.
# A hook that wrongly stops waiting would end within these times: at its start, and after it has seen a ready pod.
EARLY_SECONDS, LATE_SECONDS = 15, 50 + DNS_SECONDS


class Bucket(stand_in.Handler):
    def handle(self):
        with contextlib.suppress(ConnectionError):  # The test kills nodes.
            super().handle()


def daemons():
    """The process ID of each running node, whatever Kubernetes says about its pod."""
    pids = shell("pgrep -x mainstayd || [ $? = 1 ]").split()
    return {shell(f"nsenter --target {pid} --uts uname -n || echo ending").strip(): int(pid) for pid in pids}


def evict(pod):
    shell(f"kubectl create --raw /api/v1/namespaces/plant/pods/{pod}/eviction -f -",
          json.dumps({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}))


@contextlib.contextmanager
def missing(pod):
    """Evicts a pod, and keeps its replacement from starting. With three running pods, all hooks could pass at the same moment."""
    shell("kubectl wait -n plant pdb/mainstay --for jsonpath={.status.disruptionsAllowed}=1 --timeout 2m; kubectl cordon worker")
    try:
        evict(pod)
        insist(f"kubectl wait -n plant pod/{pod} --for jsonpath={{.status.phase}}=Pending")
        yield
    finally:
        shell("kubectl uncordon worker")


class PodsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        build = pathlib.Path(OPTIONS.build).resolve()
        os.environ["PATH"] = f"{build}/release/bin:{os.environ['PATH']}"
        cls.release, cls.previous = shell("mainstayd --version").strip(), build / "released" / PREVIOUS
        cls.cluster = Cluster(pathlib.Path(tempfile.gettempdir()), DNS_SECONDS)
        cls.cluster.start()
        images.load(cls.cluster.place / "images", build / f"image/mainstay-{cls.release}.tar", cls.release, PREVIOUS,
                    cls.previous / "build/check/bin")
        threading.Thread(target=http.server.ThreadingHTTPServer(S3_ADDRESS, Bucket).serve_forever, daemon=True).start()

    def setUp(self):
        self.enterContext(contextlib.chdir(tempfile.mkdtemp()))
        self.enterContext(mock.patch.dict(os.environ))
        Bucket.buckets["plant-backups"] = {}
        self.addCleanup(self.delete_namespace)

    def test_kustomize(self):
        self.live(Kustomize())

    def test_helm(self):
        self.live(Helm())

    def test_a_needed_pod_waits_for_the_quorum(self):
        self.install(Helm(), TOP, self.release)
        with self.step("restart while a pod is missing"), self.load.running():
            with missing("mainstay-1"):
                self.assertRaisesRegex(AssertionError, "disruption budget", evict, "mainstay-2")
                restart, wait = shown("How pods restart", "rollout restart").splitlines()
                before = daemons()
                shell(restart)
                self.check_last_pod_waits(before)
                with self.without_dns():
                    self.check_last_pod_waits(before, LATE_SECONDS)
            shell(wait)
            self.wait_until_ready()
            self.assertFalse(set(before.values()) & set(daemons().values()))
        with self.step("stop the pods while DNS is down"), self.load.running(outage=True):
            with missing("mainstay-1"), self.without_dns():
                before = daemons()
                shell(shown("Stop the cluster", "--replicas 0").splitlines()[0])
                self.check_last_pod_waits(before)
                follow("Stop the cluster", "kubectl exec")
                self.assertEqual({}, daemons())
            follow("Stop the cluster", "--replicas 3")

    def live(self, installer):
        self.install(installer, self.previous, PREVIOUS)
        with self.step("upgrade"), self.load.running():
            self.upgrade(installer)
        with self.step("delete the leader's pod, and kill the next leader"), self.load.running():
            self.lose_leader(lambda pod: f"kubectl delete pod -n plant {pod}")
            self.lose_leader(lambda pod: f"kill -KILL {daemons()[pod]}; kubectl delete pod -n plant {pod} --now")
        with self.step("stop and start"), self.load.running(outage=True):
            with missing("mainstay-3"):
                self.stop()
            follow("Stop the cluster", "--replicas 3")
            self.wait_until_ready()
        installer.use(TOP, self.release)
        with self.step("restore"):
            self.restore(installer)
        with self.step("uninstall, and install on the same volumes"), self.load.running(outage=True):
            with missing("mainstay-2"):
                installer.uninstall()
                self.assertEqual({}, daemons())
            self.assertEqual("", shell("kubectl get all,pdb -n plant -o name"))
            installer.apply()
            self.wait_until_ready()
        with self.step("uninstall a healthy cluster"):
            installer.uninstall()
            self.assertEqual({}, daemons())

    def install(self, installer, checkout, tag):
        with self.step(f"install {tag}"):
            installer.use(checkout, tag)
            installer.apply()
            self.wait_until_ready()
            os.environ.update(MAINSTAY_ENDPOINTS=SERVICE, MAINSTAY_CA="plant-certs/ca.pem", MAINSTAY_TOKEN_FILE="plant-certs/token")
            self.client = self.enterContext(Client(discover=False, leader_writes=False))
            self.load = Load(self.client)

    def upgrade(self, installer):
        installer.use(TOP, images.BOTH)
        installer.apply()
        self.wait_until_ready()
        self.check_release(PREVIOUS)
        follow("Run a rolling upgrade", "backup run", "upgrade check", page="upgrade.md")
        shell(shown("Run a rolling upgrade", "upgrade run", "upgrade.md").replace("--wait", "--watch 1s --wait"))
        follow("Finalize the upgrade", "finalize", page="upgrade.md")
        self.check_release(self.release)

    def lose_leader(self, commands):
        before = self.client.cluster()
        shell(commands(f"mainstay-{before.leader}"))
        self.wait_until_ready()
        self.assertGreater(self.client.cluster().term, before.term)

    def stop(self):
        follow("Stop the cluster", "--replicas 0")
        self.assertEqual({}, daemons())

    def restore(self, installer):
        """The clients pause, because a backup does not promise to hold the writes of the last seconds."""
        old = self.client.cluster().cluster
        self.wait_for_backup()
        self.stop()
        self.assertIn("node 1 is ready to start", installer.restore())
        self.wait_until_ready()
        self.assertNotEqual(old, self.client.cluster().cluster)
        with self.load.running():
            follow("Restore the cluster", "restore resume", page="disaster-recovery.md")
            self.wait_for_backup()

    def delete_namespace(self):
        shell("kubectl delete statefulset,job -n plant --all")
        for pid in daemons().values():  # After a failure, the hooks may hang.
            shell(f"kill -KILL {pid}", check=False)
        shell("kubectl delete pod -n plant --all --now; kubectl delete namespace plant")

    def check_release(self, release):
        self.assertEqual([release] * 3, [pathlib.Path(f"/proc/{pid}/exe").readlink().parent.name for pid in daemons().values()])

    def check_last_pod_waits(self, running, seconds=EARLY_SECONDS):
        shell("kubectl wait -n plant pod/mainstay-3 --for jsonpath={.metadata.deletionTimestamp}")
        time.sleep(seconds)
        self.assertEqual({pod: running[pod] for pod in ("mainstay-2", "mainstay-3")}, daemons())
        self.load.wait_for_writes()

    def wait_until_ready(self):
        insist("kubectl wait -n plant pod/mainstay-{1,2,3} --for condition=Ready\n"
               + shown("Install the cluster", "mainstay status").strip() + " | grep '3 of 3 nodes ready$'")

    def wait_for_backup(self):
        now = time.time()

        def is_saved():
            until = json.loads(shell("mainstay backup status --json || true") or "{}").get("restorable_until")
            return until and time_of(until) >= now
        wait_until(is_saved, 180, lambda: shell("mainstay backup status"), pause=1)

    @contextlib.contextmanager
    def without_dns(self):
        """The writers keep the address of the service, because they reconnect after a slow response."""
        with mock.patch.object(socket, "getaddrinfo", return_value=socket.getaddrinfo(HOST, PORT, type=socket.SOCK_STREAM)):
            self.cluster.stop_dns()
            try:
                yield
            finally:
                self.cluster.start_dns()

    @contextlib.contextmanager
    def step(self, name):
        began = time.monotonic()
        try:
            yield
        except Exception:
            print(shell("""set +e; kubectl get pods,pvc -n plant; kubectl events -n plant | tail -n 20
                           kubectl logs -n plant -l '!none' --prefix --tail 25; true"""), flush=True)
            print(self.cluster.processes["kubelet"].log_tail(), flush=True)
            raise
        print(f"\n  {name}: {time.monotonic() - began:.0f} s, {len(self.load.applied)} writes so far", end=" ", flush=True)


if __name__ == "__main__":
    run_tests(OPTIONS)
