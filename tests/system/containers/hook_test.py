"""When the preStop hook of the Kubernetes manifests stops waiting for the quorum. The stage `kubernetes` runs it in real pods."""
import os
import pathlib
import runpy
import socket
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

import yaml

from tests.system.lab.cases import run_cases

SCRIPT = pathlib.Path("config/helm/mainstay/await_cluster_stop.py")
NODES = yaml.safe_load(pathlib.Path("config/kubernetes/nodes.yaml").read_text(encoding="utf-8"))
HOOK = NODES["spec"]["template"]["spec"]["containers"][0]["lifecycle"]["preStop"]["exec"]["command"]


def stops(*seconds, service="mainstay-{}"):
    """Each second lists the services that DNS knows. A question mark makes the query for that service fail."""
    remaining, known = iter(seconds), []
    words = {"kubernetes.default": "api"} | {f"{service.format(word)}.plant": word for word in ("ready", "all", "nodes")}

    def sleep(_):
        known[:] = next(remaining).split()

    def resolve(name, _):
        word = words[name.removesuffix(".svc.k8s.example.")]
        if word in known:
            return ["an address"]
        raise socket.gaierror(socket.EAI_AGAIN if f"{word}?" in known else socket.EAI_NONAME, "")
    pod = f"mainstay-1.{service.format('nodes')}.plant.svc.k8s.example"
    with mock.patch.multiple(socket, getaddrinfo=resolve, getfqdn=lambda: pod), mock.patch("time.sleep", sleep):
        try:
            runpy.run_path(str(SCRIPT), run_name="__main__")
        except StopIteration:
            return False
    return True


class HookTest(unittest.TestCase):
    def test_the_base_holds_the_script_of_the_chart(self):
        self.assertEqual(SCRIPT.read_text(encoding="utf-8"), HOOK[-1], "run config/helm/make-base")

    def test_scaling_to_zero_and_uninstalling_end_the_wait(self):
        for service in ("mainstay-{}", "edge-nodes-{}", "test-mainstay-{}-b"):
            for known in ("api all nodes", "api"):
                self.assertTrue(stops(*[known] * 3, service=service))
                self.assertTrue(stops("api ready all nodes", *[known] * 40, service=service))

    def test_a_ready_pod_missing_services_and_dns_failures_do_not(self):
        for known in ("api ready all nodes", "api nodes", "api ready? all nodes", "api all? nodes", "api nodes?", "api?", ""):
            self.assertFalse(stops(*[known] * 100), known)

    def test_a_short_gap_that_dns_caches_does_not(self):
        self.assertFalse(stops(*["api ready all nodes", *["api all nodes"] * 35] * 3))

    def test_only_a_successful_script_overrules_can_stop(self):
        for python, can_stop, code in (("exit 1", "/bin/sleep 1; exit 5", 5), ("exit 0", "exec /bin/sleep 100", 0),
                                       ("exit 1", "exit 0", 0)):
            with tempfile.TemporaryDirectory() as place:
                for name, body in {"sleep": "", "python3": python, "mainstay": can_stop}.items():
                    pathlib.Path(place, name).write_text(f"#!/bin/sh\n{body}\n", encoding="ascii")
                    pathlib.Path(place, name).chmod(0o755)
                done = subprocess.run(HOOK, env={"PATH": f"{place}:{os.defpath}"}, capture_output=True, timeout=60, check=False)
                self.assertEqual(code, done.returncode)


if __name__ == "__main__":
    run_cases(sys.argv[1:])
