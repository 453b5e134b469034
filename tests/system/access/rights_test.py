"""Tokens that only read some collections, auditors, and writers that repeat a declaration.

    python3 -m tests.system.access.rights_test --build DIR [-k name]
"""
import re
import shlex

from clients.python.src import mainstay
from tests.system.lab.cases import run_tests
from tests.system.lab.process import SLOWNESS, wait_until

from .case import ADMIN, OPTIONS, AccessCase, manual_block


class RightsTest(AccessCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        commands = manual_block("Narrow a token's rights", "console").splitlines()
        cls.shop, cls.auditor = (cls.cluster.run_tool(*shlex.split(line)[2:]).strip() for line in commands)

    def client(self, token):
        return self.enterContext(mainstay.Client(self.cluster.endpoints, token=token))

    def tool(self, token, *words):
        file = self.cluster.directory / "token"
        file.write_text(token, encoding="utf-8")
        return self.cluster.run_tool(*words, "--token-file", file)

    def test_a_readable_collection_serves_reads_and_conditions(self):
        for name in ("items", "wages"):
            self.call(201, f"PUT /v1/collections/{name}/records/1", {}, ADMIN)
        listed = self.call(200, "GET /v1/collections", token=self.shop)["collections"]
        self.assertEqual(["items", "orders"], [one["name"] for one in listed])
        self.assertEqual({"items"}, {one["collection"] for one in self.call(200, "GET /v1/changes", token=self.shop)["changes"]})
        for status, checked, written in ((200, "items", "orders"), (403, "wages", "orders"), (403, "orders", "items")):
            conditions = [{"collection": checked, "key": "2", "absent": True}]
            put = {"put": {"collection": written, "key": "1", "value": 1}}
            self.call(status, "POST /v1/transactions", {"conditions": conditions, "operations": [put]}, self.shop)
            self.call(status, "POST /v1/batch", {"operations": [{"conditions": conditions, **put}]}, self.shop)
        self.assertIn("orders, items (read only)", self.tool(self.shop, "whoami"))
        self.assertRegex(self.cluster.run_tool("token", "list"), "READ +AUDIT\n")

    def test_no_route_changes_a_readable_collection(self):
        made = self.client(ADMIN).make_token("viewer", "operator", read=["*"])
        self.assertEqual(((), ("*",)), (made.collections, made.read))
        routes = self.call(200, "GET /v1/identity?collection=items", token=made.secret)["permissions"]
        routes = {route: told for route, told in routes.items() if re.search(r"\{(collection|kind|adapter|service)\}", route)}
        self.assertGreater(len(routes), 40)
        for route, told in routes.items():
            with self.subTest(route):
                changes = not route.startswith("GET") and not route.endswith("/preview")
                status = self.call(None, re.sub(r"\{\w+\}", "items", route.replace("{letter}", "in%2Fa")), token=made.secret).get("status")
                self.assertEqual((changes, changes), (status == 403, not told["allowed"]), status)

    def test_a_restricted_admin_passes_on_only_its_own_rights(self):
        admin = self.client(ADMIN).make_token("lead", "admin", collections=["orders"], read=["items"]).secret
        for status, rights in ((201, {"read": ["items", "orders"]}), (403, {"read": ["wages"]}), (403, {"read": ["items*"]}),
                               (403, {"collections": ["items"]}), (400, {"read": ["items"], "subject": "u-17"})):
            self.call(status, "POST /v1/tokens", {"name": "clerk", "role": "writer", **rights}, admin)

    def test_an_auditor_reads_the_audit_log_and_operates_nothing(self):
        self.assertEqual(["make token"], [entry["what"] for entry in self.client(self.auditor).audit("(shop, writer)")])
        self.assertIn("make token", self.tool(self.auditor, "audit"))
        for request in ("GET /v1/audit", "GET /v1/changes?collection=_audit"):
            self.call(200, request, token=self.auditor)
            self.call(403, request, token=self.shop)
        for request in ("GET /v1/tokens", "GET /v1/collections/_tokens/records", "POST /v1/nodes/1/drain", "PUT /v1/collections/orders"):
            self.call(403, request, token=self.auditor)

    def test_a_writer_repeats_a_declaration_but_changes_none(self):
        self.client(ADMIN).collection("parts").declare(indexes={"size": "/size"}, retention={"history_hours": 9000})
        before = self.call(200, "GET /v1/collections/parts", token=ADMIN)
        writer = self.cluster.make_token("writer")
        self.client(writer).collection("parts").declare(indexes={"size": "/size"})
        self.call(200, "PATCH /v1/collections/parts", {"indexes": {"size": "/size"}}, writer)
        self.call(403, "PATCH /v1/collections/parts", {"retention": None}, writer)
        self.call(200, "PUT /v1/collections/parts", {}, writer)
        for change in ({"indexes": None}, {"indexes": [{"name": "size", "pointer": None}]}, {"description": "mine"}):
            self.call(403, "PUT /v1/collections/parts", change, writer)
        for request in ("PUT /v1/collections/new", "DELETE /v1/collections/parts"):
            self.call(403, request, {}, writer)
        self.call(403, "PUT /v1/collections/wages", {}, self.shop)
        self.assertEqual(before, self.call(200, "GET /v1/collections/parts", token=ADMIN))

    def test_the_fence_of_a_restricted_writer_is_limited_and_audited(self):
        self.assertEqual("fenced", self.client(self.shop).fence("payday").state)
        with self.assertRaises(mainstay.OperationFenced):
            self.client(ADMIN).collection("orders").put("2", {}, operation="payday")
        self.client(ADMIN).collection("wages").put("3", {}, operation="payday")
        wait_until(lambda: self.audit("payday") == [("shop", "fence operation")], 60 * SLOWNESS, "the fence is audited")


if __name__ == "__main__":
    run_tests(OPTIONS)
