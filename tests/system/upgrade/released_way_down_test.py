"""Release 0.7.0 continues with the actors, tokens and fences that cluster version 5 has stored, and this release continues after it.

    python3 -m tests.system.upgrade.released_way_down_test --build DIR
"""
import argparse

from tests.compat.releases import build_of
from tests.system.actors.callers_test import ClerkCase
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")


class ReleasedWayDownTest(ClerkCase):
    def set_version(self, version):
        wait_until(lambda: self.http("POST /v1/cluster/version", {"to": version}).status == 200, 60, f"cluster version {version}")
        wait_until(lambda: self.cluster.view(1)["cluster_version_stored"] == version, 60, "the rows are converted")

    def restart_with(self, build):
        self.assertEqual(0, self.cluster.terminate(1))
        self.cluster.daemon = build / "bin/mainstayd"
        self.start(version=4)

    def pick(self, number):
        self.http("PUT /v1/collections/picks/records/P", number)
        wait_until(lambda: self.show("P")["state"] == {"seen": list(range(number + 1))}, 60, lambda: f"each pick once: {self.show('P')}")

    def test_nothing_is_lost_repeated_or_granted(self):
        self.prepare(OPTIONS.build, settings='follow = [{collection = "picks", method = "note"}]')
        self.start()
        for name in ("picks", "rules"):
            self.cluster.declare(name)
        self.pick(0)
        shop = self.tool("token", "create", "shop", "--role", "writer", "--call", "clerk/*").strip()
        self.call("A/note", 1, shop, Idempotency_Key="done")
        self.assertEqual("fenced", self.fence("late", shop))
        self.call("L/lend")
        wait_until(lambda: self.show("L")["dead_letters"], 60, "the timer has failed")
        self.call("Q/ask", "missing")
        self.assertIn("clerk/Q waits for an answer", self.http("POST /v1/cluster/version", {"to": 4}).json()["detail"])
        self.tool("service", "discard", "clerk", self.show("other")["messages"][0]["id"])

        self.set_version(4)
        self.restart_with(build_of("0.7.0"))
        self.pick(1)
        self.assertEqual([403, 403], [self.call("A/note", 2, shop).status, self.http("GET /v1/actors/clerk/A", token=shop).status])
        self.assertEqual(200, self.call("A/note", 1, Idempotency_Key="done").status)
        self.assertEqual(("fenced", []), (self.fence("late"), self.http("GET /v1/conflicts").json()["conflicts"]))
        self.http("PUT /v1/collections/rules/records/late", {"fee": 5})
        self.tool("service", "retry", "clerk", "--all")
        wait_until(lambda: self.show("L")["state"] == {"fee": 5} and self.show("Q")["state"], 60, "the timer and the answer have run")

        self.restart_with(self.cluster.build)
        self.pick(2)
        self.set_version(5)
        self.pick(3)
        self.assertEqual([409, 200], [self.call("A/note", 2, shop, Idempotency_Key=key).status for key in ("late", "new")])
        self.assertEqual(({"seen": [1, 2]}, []), (self.show("A")["state"], self.http("GET /v1/services/clerk/letters").json()["letters"]))


if __name__ == "__main__":
    run_tests(OPTIONS)
