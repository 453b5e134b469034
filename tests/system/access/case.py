"""A cluster with tokens that all cases of a test share."""
import argparse
import json
import pathlib
import textwrap
import unittest
from contextlib import closing

from tests.system.lab import scratch
from tests.system.lab.cluster import Cluster

OPTIONS = argparse.Namespace(build="build/check")
ADMIN = "bootstrap-token"


def manual_block(heading, language):
    """The first block in that language after a heading of the security guide."""
    section = pathlib.Path("docs/security.md").read_text(encoding="utf-8").split(f"# {heading}\n")[1]
    return textwrap.dedent(section.split(f"```{language}\n")[1].split("```")[0])


class AccessCase(unittest.TestCase):
    nodes = 1

    @classmethod
    def setUpClass(cls):
        directory = pathlib.Path(scratch.make("access"))
        cls.addClassCleanup(scratch.remove, directory)
        cls.services = directory / "services"
        cls.services.mkdir()
        cls.cluster = Cluster(directory, cls.nodes, OPTIONS.build, {"services.directory": cls.services, "api.deadline": "30s"}, token=ADMIN)
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.start()
        for name in ("orders", "items", "wages"):
            cls.cluster.declare(name)

    def call(self, status, request, body=None, token=None, node=1):
        """Checks the status unless it is None, and returns the response's JSON."""
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        with closing(self.cluster.client([node], 60)) as client:
            answer = client.request(*request.split(), None if body is None else json.dumps(body), headers)
        self.assertIn(status, (None, answer.status), f"{request}: {answer.body.decode()}")
        return answer.json()

    def audit(self, search):
        return [(entry["who"], entry["what"]) for entry in self.call(200, f"GET /v1/audit?search={search}", token=ADMIN)["entries"]]
