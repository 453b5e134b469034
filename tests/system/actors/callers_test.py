"""Grants for calls, fences of calls, messages for a paused kind, and calls across a cut link."""
import argparse
import json
import pathlib
import shutil
import sys
import unittest
from contextlib import closing

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import free_ports, wait_until
from tests.system.lab.relay import Relay

OPTIONS = argparse.Namespace(build="build/check")
ADMIN = "bootstrap-token"


class CallersTest(unittest.TestCase):
    def prepare(self, build, nodes=1):
        place = pathlib.Path(self.enterContext(scratch.directory("callers"))).resolve()
        folder = place / "services/actors"
        folder.mkdir(parents=True)
        for source in ("tests/system/actors/clerk_actor.py", "clients/actor/python/mainstay_actor.py"):
            shutil.copy(source, folder)
        (folder / "clerk.toml").write_text(f'shards = 1\n[settings]\nprogram = ["{sys.executable}", "clerk_actor.py"]\n')
        self.cluster = Cluster(place / "cluster", nodes, build, {"services.directory": str(folder.parent)}, token=ADMIN)
        self.addCleanup(self.cluster.stop)
        self.tool = self.cluster.run_tool

    def start(self):
        self.cluster.start()
        wait_until(lambda: self.call("first/note").status == 200, 60, "a reply")

    def http(self, request, body=None, token=ADMIN, node=1, **headers):
        fields = {"Authorization": f"Bearer {token}", **{name.replace("_", "-"): text for name, text in headers.items()}}
        with closing(self.cluster.client([node], timeout=30)) as client:
            return client.request(*request.split(), None if body is None else json.dumps(body), fields)

    def call(self, path, *more, **options):
        return self.http(f"POST /v1/actors/clerk/{path}", *more, **options)

    def show(self, key):
        return self.http(f"GET /v1/actors/clerk/{key}").json()

    def fence(self, key, token=ADMIN):
        return self.http(f"POST /v1/operations/{key}/fence", token=token).json()["state"]

    def test_a_grant_permits_only_its_calls_with_their_results_and_fences(self):
        self.prepare(OPTIONS.build)
        self.start()
        shop = self.tool("token", "create", "shop", "--call", "clerk/note").strip()
        self.assertEqual(200, self.call("A/note", 1, shop, Idempotency_Key="own", Mainstay_Note="ticket%201").status)
        self.assertEqual(409, self.call("A/deny", Idempotency_Key="private").status)
        caller = self.http("GET /v1/actors/clerk/A/calls/own", token=shop).json()["caller"]
        self.assertEqual({"kind": "token", "name": "shop", "token": shop[4:12], "note": "ticket 1"}, caller)
        for request in ("POST /v1/actors/clerk/A/deny", "POST /v1/actors/clerks/A/note", "GET /v1/actors/clerk/A",
                        "GET /v1/actors/clerk/A/calls/private", "PUT /v1/collections/clerk/records/A", "GET /v1/services/clerk/letters"):
            self.assertEqual(403, self.http(request, token=shop).status, request)
        lead = self.tool("token", "create", "lead", "--role", "admin", "--call", "clerk/note").strip()
        for status, grant in ((201, "clerk/note"), (403, "clerk/*"), (400, "clerk"), (400, "*/note")):
            self.assertEqual(status, self.http("POST /v1/tokens", {"name": "made", "calls": [grant]}, lead).status, grant)

        self.assertEqual(["committed", "refused", "fenced"], [self.fence("own", shop), self.fence("private"), self.fence("late", shop)])
        self.assertEqual(200, self.call("A/note", 1, shop, Idempotency_Key="own").status)
        self.assertEqual(404, self.http("GET /v1/operations/late").status)
        self.assertEqual(201, self.http("PUT /v1/collections/clerk/records/B", {}, Idempotency_Key="late").status)
        self.assertEqual("/errors/operation_fenced", self.call("A/note", 2, shop, Idempotency_Key="late").json()["type"])
        self.assertEqual(("fenced", {"seen": [1]}), (self.fence("late", shop), self.show("A")["state"]))

    def test_a_paused_kind_stores_messages_in_order(self):
        self.prepare(OPTIONS.build)
        self.start()
        self.tool("service", "pause", "clerk")
        wait_until(lambda: self.call("first/note").status == 503, 30, "the kind is paused")
        self.fence("late")
        for status, method, key, body in ((202, "note", "z", 1), (202, "note", "t", 0), (202, "note", "a", 2), (202, "note", "z", 1),
                                          (422, "note", "z", 3), (409, "note", "late", 4), (202, "typo", "d", 0)):
            self.assertEqual(status, self.call(f"A/{method}", body, Idempotency_Key=key, Prefer="respond-async").status, key)
        self.tool("service", "discard", "clerk", "A/t")
        self.tool("service", "resume", "clerk")
        wait_until(lambda: self.show("A")["dead_letters"], 60, "the last message has run")
        self.assertEqual({"seen": [1, 2]}, self.show("A")["state"])
        self.assertRegex(self.tool("service", "dead-letters", "clerk"), "METHOD +SENDER.*\n.* typo ")

    def test_a_call_goes_around_a_cut_link(self):
        self.prepare(OPTIONS.build, 3)
        cluster = self.cluster
        # Only node 1 opens a connection to node 2.
        relay = self.enterContext(closing(Relay(free_ports(1)[0])))
        cluster.set_ports(2, free_ports(1)[0], relay.port)
        cluster.prepare()
        cluster.write_configuration(2, {"peer.listen": f"127.0.0.1:{relay.server_port}"})
        self.start()
        wait_until(lambda: self.http("POST /v1/cluster/transfer", {"to": 3}) and cluster.leader() == 3, 60, "node 3 leads")
        self.tool("service", "move", "clerk", 2)
        wait_until(lambda: self.show("A")["node"] == 2 and self.call("first/note").status == 200, 60, "node 2 runs the kind")
        relay.cut()
        self.assertEqual([200] * 3, [self.call("A/note", number).status for number in range(3)])
        self.assertEqual((2, {"seen": [0, 1, 2]}), (self.show("A")["node"], self.show("A")["state"]))


if __name__ == "__main__":
    run_tests(OPTIONS)
