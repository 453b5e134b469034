"""The Helm chart and the Kustomize base, against a real API server and controller manager. The test plays the part of the kubelets."""
import argparse
import os
import pathlib
import re
import subprocess
import tempfile
import textwrap
import tomllib
import unittest
import urllib.parse

import yaml

from tests.system.containers.manifests import BASE, as_documented
from tests.system.integration.kubernetes.control_plane import ControlPlane
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")
CHART = "config/helm/mainstay"
RESTORE = ("--set", "restore.enabled=true", "--set", "restore.args={--from=s3://plant-backups/mainstay}")
PODS = ["mainstay-1", "mainstay-2", "mainstay-3"]


def documented_values():
    page = pathlib.Path("docs/kubernetes.md").read_text(encoding="utf-8").partition("## Install with Helm")[2]
    return textwrap.dedent(re.search(r"^ *```yaml\n(.*?)^ *```", page, re.DOTALL | re.MULTILINE)[1])


class ChartTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.place = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (cls.place / "values.yaml").write_text(documented_values(), encoding="utf-8")
        cls.api = ControlPlane(cls.place)
        cls.addClassCleanup(cls.api.stop)
        cls.api.start()

    def setUp(self):
        self.namespace = self.api("POST", "/api/v1/namespaces", {"metadata": {
            "generateName": "plant-", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})["metadata"]["name"]
        self.core = f"/api/v1/namespaces/{self.namespace}"
        self.job = f"/apis/batch/v1/namespaces/{self.namespace}/jobs/mainstay-restore"

    def helm(self, *words, succeeds=True, release="mainstay", chart=CHART):
        return self.run_tool("helm", *words, release, chart, "--values", self.place / "values.yaml", succeeds=succeeds)

    def run_tool(self, *words, succeeds=True):
        done = subprocess.run([*words, "--namespace", self.namespace, "--kubeconfig", self.api.kubeconfig],
                              capture_output=True, text=True, timeout=180, check=False)
        self.assertEqual(succeeds, done.returncode == 0, done.stderr)
        return done.stdout if succeeds else done.stderr

    def install(self, *words, succeeds=True):
        return self.helm("upgrade", "--install", *words, succeeds=succeeds)

    def pods(self):
        return {pod["metadata"]["name"]: pod for pod in self.api("GET", f"{self.core}/pods")["items"]}

    def replicas(self):
        return self.api("GET", f"/apis/apps/v1/namespaces/{self.namespace}/statefulsets/mainstay")["spec"]["replicas"]

    def delete_all(self, kind, selector):
        """Does what `kubectl delete KIND -l SELECTOR` does."""
        path = f"{self.core}/{kind}?labelSelector={urllib.parse.quote(selector)}"
        self.api("DELETE", path)
        wait_until(lambda: not self.api("GET", path)["items"], 60, f"the {kind} are gone", pause=0.2)

    def end_restore_job(self, phase, counter):
        (pod,) = wait_until(self.pods, 60, "the pod of the job exists", pause=0.2)
        self.assertRegex(pod, "^mainstay-restore-")
        self.api("PATCH", f"{self.core}/pods/{pod}/status", {"status": {"phase": phase}})
        wait_until(lambda: self.api("GET", self.job)["status"].get(counter), 60, f"the job has {counter}", pause=0.2)

    def make_ready(self, *names):
        for name in names:
            self.api("PATCH", f"{self.core}/pods/{name}/status",
                     {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}})

    def start_pods(self):
        wait_until(lambda: sorted(self.pods()) == PODS, 90, "all three pods exist before any is ready", pause=0.2)
        self.make_ready(*PODS)
        return self.pods()

    def evict(self, name):
        return self.api.request("POST", f"{self.core}/pods/{name}/eviction",
                                {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}})[0]

    def check_only_one_eviction(self):
        wait_until(lambda: self.evict("mainstay-1") == 201, 60, "the first eviction is allowed", pause=0.2)
        self.assertEqual(429, self.evict("mainstay-2"))

    def test_the_base_is_the_chart_with_its_defaults(self):
        with tempfile.TemporaryDirectory() as folder:
            subprocess.run(["config/helm/make-base", folder], check=True, timeout=120)
            made = {file.name: file.read_text(encoding="utf-8") for file in pathlib.Path(folder).iterdir()}
        self.assertEqual(3, len(made))
        self.assertEqual(made, {name: (BASE / name).read_text(encoding="utf-8") for name in made}, "run config/helm/make-base")

    def test_the_documented_kustomization_creates_pods_that_are_evicted_singly(self):
        for document in as_documented():
            document["metadata"]["namespace"] = self.namespace
            if document["kind"] == "StatefulSet":
                document["spec"]["replicas"] = 3
            group = "api/v1" if document["apiVersion"] == "v1" else f"apis/{document['apiVersion']}"
            self.api("POST", f"/{group}/namespaces/{self.namespace}/{document['kind'].lower()}s?fieldValidation=Strict", document)
        self.start_pods()
        self.check_only_one_eviction()

    def test_the_documented_values_create_pods_that_are_evicted_singly(self):
        self.install()
        self.assertEqual(["1", "2", "3"], [pod["metadata"]["labels"]["apps.kubernetes.io/pod-index"] for pod in self.start_pods().values()])
        self.check_only_one_eviction()

    def test_a_changed_setting_replaces_one_pod_at_a_time(self):
        self.install()
        before = self.start_pods()

        def replaced():
            return [name for name, pod in self.pods().items() if pod["metadata"]["uid"] != before[name]["metadata"]["uid"]]
        numbers = self.place / "numbers.yaml"
        numbers.write_text("settings: {MAINSTAY_STORAGE_SNAPSHOT_ENTRIES: 1000000}\n", encoding="ascii")
        self.install("--values", numbers)
        for first in (2, 1, 0):
            wait_until(lambda first=first: PODS[first] in replaced(), 60, f"{PODS[first]} is replaced", pause=0.2)
            self.assertEqual(PODS[first:], replaced())
            self.make_ready(PODS[first])
        settings = self.api("GET", f"{self.core}/configmaps/mainstay-options")["data"]
        self.assertEqual("1000000", settings["MAINSTAY_STORAGE_SNAPSHOT_ENTRIES"])

    def test_definitions_and_priorities_reach_the_node(self):
        self.install("--set-file", "adapters.erp\\.toml=config/mainstayd.example.toml")
        node = self.start_pods()["mainstay-1"]["spec"]["containers"][0]
        files = {name: self.api("GET", f"{self.core}/configmaps/mainstay-{name}")["data"] for name in ("services", "adapters")}
        self.assertEqual({"kind": "backup", "settings": yaml.safe_load(documented_values())["backup"]},
                         tomllib.loads(files["services"]["backup.toml"]))
        self.assertEqual(pathlib.Path("config/mainstayd.example.toml").read_text(encoding="utf-8"), files["adapters"]["erp.toml"])
        script = node["command"][2].replace("exec mainstayd", 'echo "${MAINSTAY_NODE_PRIORITY-unset}"')
        for zone, priority in (("east", "100"), ("third", "0"), ("", "unset")):
            self.assertEqual(priority, subprocess.run(["sh", "-c", script], env={**os.environ, "MAINSTAY_NODE_ZONE": zone},
                                                      capture_output=True, text=True, check=True, timeout=30).stdout.strip())

    def test_a_restore_runs_alone_and_leaves_its_volume_to_the_first_pod(self):
        claim = f"{self.core}/persistentvolumeclaims/data-mainstay-1"
        self.install(*RESTORE)
        restored = self.api("GET", claim)["metadata"]["uid"]
        self.assertIn("has not succeeded", self.install(succeeds=False))
        self.end_restore_job("Succeeded", "succeeded")
        self.install()
        wait_until(lambda: set(PODS) <= set(self.pods()), 60, "the nodes exist", pause=0.2)
        self.assertEqual(restored, self.api("GET", claim)["metadata"]["uid"])
        self.assertNotIn("deletionTimestamp", self.api("GET", claim)["metadata"])
        self.delete_all("secrets", "owner=helm,name=mainstay,status!=deployed")
        self.run_tool("helm", "rollback", "mainstay", succeeds=False)
        self.install()
        self.assertEqual(3, self.replicas())

    def test_a_failed_restore_starts_no_pods_and_can_be_repeated(self):
        self.install(*RESTORE)
        self.end_restore_job("Failed", "failed")
        self.assertIn("has not succeeded", self.install(succeeds=False))
        self.api("DELETE", f"{self.job}?propagationPolicy=Background")
        self.assertIn("has not succeeded", self.install(succeeds=False))
        self.install(*RESTORE, "--set", "restore.args={--from=s3://other}")
        self.assertEqual(["--from=s3://other"], self.api("GET", self.job)["spec"]["template"]["spec"]["containers"][0]["args"])
        self.assertEqual(0, self.replicas())

    def test_a_restore_needs_the_old_volumes_deleted(self):
        self.install()
        self.start_pods()
        self.run_tool("helm", "uninstall", "mainstay")
        wait_until(lambda: not self.pods(), 60, "the pods are gone", pause=0.2)
        self.assertIn("data-mainstay-2 still exists", self.install(*RESTORE, succeeds=False))
        self.delete_all("persistentvolumeclaims", "app.kubernetes.io/name=mainstay")
        self.install(*RESTORE)

    def test_only_removed_nodes_can_be_scaled_away(self):
        self.install("--set", "replicas=5")
        wait_until(lambda: len(self.pods()) == 5, 60, "five pods exist", pause=0.2)
        self.assertIn("member remove 4", self.install(succeeds=False))
        self.assertIn("member remove 5", self.install("--set", "removedNodes={4}", succeeds=False))
        removed = self.place / "removed.yaml"
        removed.write_text("removedNodes: [4, 5]\n", encoding="ascii")
        self.install("--values", removed)
        self.assertEqual(3, self.replicas())
        self.assertIn("node 4 runs again", self.install("--values", removed, "--set", "replicas=5", succeeds=False))

    def test_settings_that_the_chart_determines_are_rejected(self):
        nodes = yaml.safe_load(self.helm("template", "--show-only", "templates/nodes.yaml"))
        names = {variable["name"] for variable in nodes["spec"]["template"]["spec"]["containers"][0]["env"]} - {"NAMESPACE"}
        for name in names | {"MAINSTAY_DATA_DIRECTORY", "MAINSTAY_API_LISTEN", "MAINSTAY_PEER_LISTEN", "MAINSTAY_PEER_ADVERTISE"}:
            self.assertIn(f"Remove {name} from", self.helm("template", "--set", f"settings.{name}=x", succeeds=False))

    def test_release_names_that_kubernetes_cannot_use_are_rejected(self):
        for name in ("b" * 53, "123", "2026-plant", "plant.a", "true", "no", "y", "null"):
            self.assertIn("Choose another release name", self.helm("template", release=name, succeeds=False))
        self.helm("install", *RESTORE, release="b" * 52)

    def test_values_of_a_parent_chart_and_of_the_pods_are_accepted(self):
        self.api("POST", "/apis/scheduling.k8s.io/v1/priorityclasses", {"metadata": {"name": "plant"}, "value": 1000})
        self.install("--set", "enabled=true,priorityClassName=plant,podAnnotations.team=a: b,actors.order\\.toml=x")
        pod = self.start_pods()["mainstay-1"]
        self.assertEqual((1000, "a: b"), (pod["spec"]["priority"], pod["metadata"]["annotations"]["team"]))
        self.assertIn("checksum/settings", pod["metadata"]["annotations"])
        self.assertIn("actors/order.toml", str(pod["spec"]["volumes"]))

    def test_a_repository_must_outlast_the_pods(self):
        share = "extraVolumeMounts[0].name=share,extraVolumeMounts[0].mountPath=/mnt/share,extraVolumes[0].name=share,backup.repository="
        for path in ("/tmp", "/var/lib/mainstay/b", "b", "/mnt/shared", "/mnt/share/..", "/mnt/share,extraVolumes[0].emptyDir.medium="):
            self.assertIn("would be lost", self.helm("template", "--set", share + path, succeeds=False))
        self.helm("template", "--set", share + "/mnt/share/plant,extraVolumes[0].persistentVolumeClaim.claimName=share")

    def test_a_larger_size_is_applied_without_replacing_the_pods(self):
        self.install()
        before = [pod["metadata"]["uid"] for pod in self.start_pods().values()]
        sets = f"/apis/apps/v1/namespaces/{self.namespace}/statefulsets"
        self.api("DELETE", f"{sets}/mainstay?propagationPolicy=Orphan")
        wait_until(lambda: not self.api("GET", sets)["items"], 60, "the StatefulSet is gone", pause=0.2)
        self.install("--set", "storage.size=200Gi")
        wait_until(lambda: self.api("GET", f"{sets}/mainstay")["status"].get("updatedReplicas") == 3, 60, "the pods are adopted", pause=0.2)
        self.assertEqual(before, [pod["metadata"]["uid"] for pod in self.pods().values()])

    def test_a_copy_of_the_chart_loads(self):
        subprocess.run(["cp", "-rL", CHART, self.place / "copy"], check=True, timeout=30)
        self.assertIn("MainstayUpgradeWaits", self.helm("template", "--set", "prometheus.enabled=true", chart=self.place / "copy"))

    def test_a_restore_does_not_stop_a_running_cluster(self):
        self.install()
        self.assertIn("The cluster is still running", self.install(*RESTORE, succeeds=False))

    def test_a_misspelled_value_is_rejected(self):
        self.assertIn("replicaCount", self.install("--set", "replicaCount=5", succeeds=False))
        self.assertIn("/storage/size", self.install("--set", "storage.size=100GB", succeeds=False))
        self.assertIn("/imagePullSecrets/0", self.install("--set", "imagePullSecrets={registry}", succeeds=False))

    def test_prometheus_accepts_the_rules(self):
        rendered = self.helm("template", "--set", "prometheus.enabled=true", "--show-only", "templates/prometheus.yaml")
        rules, scrape = sorted(yaml.safe_load_all(rendered), key=lambda document: document["kind"])
        self.assertEqual(yaml.safe_load(pathlib.Path("config/metrics/alerts.yaml").read_text(encoding="utf-8")), rules["spec"])
        (self.place / "rules.yaml").write_text(yaml.safe_dump(rules["spec"]), encoding="utf-8")
        subprocess.run(["promtool", "check", "rules", self.place / "rules.yaml"], check=True, capture_output=True, timeout=60)
        self.assertEqual([f"{pod}.mainstay-nodes.{self.namespace}.svc:7400" for pod in PODS], scrape["spec"]["staticConfigs"][0]["targets"])


if __name__ == "__main__":
    run_tests(OPTIONS)
