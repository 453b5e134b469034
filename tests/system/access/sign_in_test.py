"""People sign in to three real nodes through a mock provider. Each sign-in starts and ends on different nodes.

    python3 -m tests.system.access.sign_in_test --build DIR [-k name]
"""
import concurrent.futures
import json
import subprocess
import time

from tests.system.lab.cases import run_tests
from tests.system.lab.process import SLOWNESS, wait_until

from .case import ADMIN, OPTIONS, AccessCase, manual_block
from .provider import CLIENT, CONSOLE, Provider

PATIENCE = 60 * SLOWNESS
EXAMPLE = manual_block("Set up single sign-on", "toml")
GROUPS = "[groups." + EXAMPLE.split("[groups.", 1)[1] + '[groups."CN=仓库, OU=工厂"]\nrole = "writer"\ncollections = ["wms-*"]\n'
PLANNER = {"name": "张伟", "preferred_username": "zhang.wei", "groups": ["canteen", "planners"]}


class SignInTest(AccessCase):
    nodes = 3

    def setUp(self):
        self.provider = Provider(self.cluster)
        self.addCleanup(self.provider.close)
        self.configure()

    def configure(self, groups=GROUPS, **changes):
        self.provider.configure(self.services, groups, **changes)

    def start(self, status=200):
        return self.call(status, "POST /v1/sign-in/start", {"redirect_uri": CONSOLE})

    def visit(self, claims=PLANNER, **more):
        return self.provider.authorize(self.start(), claims, **more)

    def finish(self, callback):
        return self.call(200, "POST /v1/sign-in", callback, node=2)

    def tokens(self):
        return {token["id"] for token in self.call(200, "GET /v1/tokens", token=ADMIN)["tokens"]}

    def assert_denied(self, callback, reason, status=401, node=3):
        before = self.tokens()
        self.assertIn(reason, self.call(status, "POST /v1/sign-in", callback, node=node)["detail"])
        self.assertLessEqual(self.tokens(), before)

    def test_a_person_signs_in_works_and_signs_out(self):
        session = self.finish(self.visit())
        token = session["token"]
        self.call(201, "PUT /v1/collections/orders/records/1", {}, token, node=3)
        self.call(200, "GET /v1/collections/items/records", token=token)
        self.call(403, "PUT /v1/collections/items/records/1", {}, token)
        soon = time.strftime("%FT%TZ", time.gmtime(time.time() + 48 * 3600))
        scanner = self.call(201, "POST /v1/tokens", {"name": "scanner", "role": "reader", "expires": soon}, ADMIN)
        findings = json.dumps(self.call(200, "GET /v1/doctor", token=ADMIN))
        self.assertEqual((True, False), (scanner["id"] in findings, session["id"] in findings))
        for secret, revoked in ((token, True), (scanner["token"], False)):
            self.assertEqual({"revoked": revoked}, self.call(200, "POST /v1/sign-out", token=secret))
            self.call(401 if revoked else 200, "GET /v1/identity", token=secret)
        self.assertEqual([("张伟 (zhang.wei)", "sign out"), ("张伟 (zhang.wei)", "sign in")], self.audit(session["id"]))

    def test_a_leaver_is_revoked_and_erased_by_the_account(self):
        for account in ("mo.lin", "mo.li", "qzx"):
            session = self.finish(self.visit({"sub": f"id-{len(account)}", "preferred_username": account, "groups": ["plant-it"]}))["token"]
        own = self.call(201, "POST /v1/tokens", {"name": "laptop", "role": "admin"}, session)
        self.call(200, "POST /v1/sign-out", token=session)
        self.assertRaisesRegex(RuntimeError, own["id"], self.cluster.run_tool, "erase", "qzx")
        self.cluster.run_tool("token", "revoke", "--user", "QZX")
        self.assertNotIn(own["id"], self.tokens())
        for account in ("qzx", "mo.li"):
            self.assertIn(": erased", self.cluster.run_tool("erase", account))
        self.assertEqual([("mo.lin", "sign in")], self.audit("mo.li"))

    def test_a_leaver_has_former_names_and_a_personal_token(self):
        for account in ("k.neu", "k.alt", "k.neu"):
            self.finish(self.visit({"sub": "id-k", "preferred_username": account, "groups": ["plant-it"]}))
        own = self.call(201, "POST /v1/tokens", {"name": "k.neu", "role": "admin"}, ADMIN)
        self.call(201, "POST /v1/tokens", {"name": "printer", "role": "reader"}, own["token"])
        self.assertIn(own["id"], self.cluster.run_tool("token", "revoke", "--user", "id-k", check=False).stderr)
        self.assertRaisesRegex(RuntimeError, "signed in as 'k.alt'", self.cluster.run_tool, "erase", "k.neu")
        self.cluster.run_tool("erase", "k.alt")
        self.assertRaisesRegex(RuntimeError, "revoked token", self.cluster.run_tool, "erase", "k.neu")
        self.cluster.run_tool("token", "revoke", own["id"])
        self.cluster.run_tool("erase", "k.neu")
        self.assertEqual(([], []), (self.audit("k.neu"), self.audit("k.alt")))

    def test_an_account_can_pass_to_another_person(self):
        first, second = (self.finish(self.visit({"sub": f"id-{name}", "name": name, "preferred_username": "temp7", "groups": ["plant-it"]}))
                         for name in ("Ann", "Bob"))
        self.call(201, "POST /v1/tokens", {"name": "tablet", "role": "reader"}, first["token"])
        self.call(200, "POST /v1/sign-out", token=first["token"])
        self.assertRaisesRegex(RuntimeError, "id-Ann, id-Bob", self.cluster.run_tool, "token", "revoke", "--user", "temp7")
        self.cluster.run_tool("token", "revoke", "--user", "id-Ann")
        self.assertRaisesRegex(RuntimeError, "Ann.*Bob", self.cluster.run_tool, "erase", "temp7")
        self.cluster.run_tool("erase", "Ann (temp7)")
        self.assertEqual([("Bob (temp7)", "sign in")], self.audit("temp7"))

    def test_a_session_needs_its_groups(self):
        planner, auditor = (self.finish(self.visit({**PLANNER, "groups": [group]}))["token"] for group in ("planners", "auditors"))
        self.configure(GROUPS.replace("planners", "buyers"))
        buyer = self.finish(self.visit({**PLANNER, "groups": ["buyers"]}))["token"]
        for token, status in ((buyer, 200), (auditor, 200), (planner, 401)):
            self.call(status, "GET /v1/identity", token=token)

    def test_a_wrong_id_token_gives_no_access(self):
        for claim, value, reason in (("iss", self.provider.issuer + "/", "issuer"), ("iss", None, "issuer"), ("aud", "wiki", "audience"),
                                     ("aud", [CLIENT, "wiki"], "audience"), ("aud", None, "audience"), ("azp", "wiki", "audience"),
                                     ("nonce", "other", "nonce"), ("nonce", None, "nonce"), ("exp", time.time() - 61, "expired"),
                                     ("exp", None, "expired"), ("nbf", time.time() + 3600, "not valid yet"), ("sub", None, "subject"),
                                     ("iat", None, "time of issue")):
            with self.subTest(claim=claim, value=value):
                self.assert_denied(self.visit({**PLANNER, claim: value}), reason)
        self.assert_denied(self.visit(algorithm="none"), "unsigned")
        self.assert_denied(self.visit({}, info={**PLANNER, "sub": "u-18"}), "another subject")

    def test_the_token_response_must_have_a_bearer_token(self):
        for response in ({"token_type": "DPoP"}, {"token_type": None}, {"access_token": ""}):
            self.assert_denied(self.visit(**response), "of type Bearer")
        self.finish(self.visit(token_type="bearer"))

    def test_the_parts_of_another_attempt_give_no_access(self):
        other = {**self.visit(), "iss": CONSOLE, "redirect_uri": CONSOLE + "other"}
        for part, reason in dict(state="state", verifier="state", redirect_uri="state", code="invalid_grant", iss="issuer").items():
            with self.subTest(part):
                self.assert_denied({**self.visit(), part: other[part]}, reason)
        self.provider.metadata["authorization_response_iss_parameter_supported"] = True
        self.assert_denied(self.visit(), "'iss' is missing")

    def test_a_code_works_once_even_after_the_sign_out(self):
        for self.provider.is_lax, reason in ((False, "invalid_grant"), (True, "already used")):
            callback = self.visit()
            self.call(200, "POST /v1/sign-out", token=self.finish(callback)["token"])
            self.assert_denied(callback, reason)

    def test_an_unmapped_person_gets_no_access_and_is_audited(self):
        self.assert_denied(self.visit({"upn": "guest", "groups": ["canteen", "/guests/planners"]}), "[canteen, /guests/", 403, node=2)
        wait_until(lambda: ("guest", "denied") in self.audit("sign-in"), PATIENCE, "the denial is audited")
        self.assert_denied(self.visit({}), "claim 'groups': []", 403)
        self.assert_denied(self.visit({"_claim_names": {"groups": "src1"}}), "too many groups", 403)

    def test_the_forms_in_which_providers_send_groups_and_names(self):
        for claim, claims, info, name in (
                ("groups", {"groups": ["/planners"], "aud": [CLIENT], "azp": CLIENT, "name": "李\n雷"}, None, "李 雷"),
                ("resource_access.a.b.roles", {"resource_access": {"a.b": {"roles": ["planners"]}}}, None, "user u-17"),
                ("urn:plant.example/group", {"urn:plant.example/group": "CN=仓库, OU=工厂", "unique_name": "PLANT\\li"}, None, "PLANT\\li"),
                ("roles", {"roles": []}, {"roles": [{"code": "planners"}, None], "name": None, "username": "韩梅梅"}, "韩梅梅"),
                ("groups", {"groups": "planners", "name": "张伟"}, PLANNER, "张伟 (zhang.wei)"),
                ("groups", {**PLANNER, "name": "长" * 30}, None, "zhang.wei"),
                ("groups", {"groups": "planners", "name": "长" * 30}, None, "长" * 21),
                ("groups", {"groups": "planners", "name": "bootstrap"}, None, "user u-17")):
            with self.subTest(claims):
                self.configure(groups_claim=claim)
                session = self.finish(self.visit(claims, info=info))
                self.assertEqual((name, "writer"), (session["name"], session["role"]))
        self.configure(name_claim="badge")
        self.assertEqual("0815", self.finish(self.visit(info={"badge": "0815"}))["name"])

    def test_several_groups_never_widen_a_role(self):
        for groups, rights in ((["auditors", "planners"], ["writer", ["orders"], ["items", "*"], True]),
                               (["planners", "CN=仓库, OU=工厂"], ["writer", ["wms-*", "orders"], ["items"], None]),
                               (["planners", "plant-it"], ["admin", None, None, None])):
            session = self.finish(self.visit({**PLANNER, "groups": groups}))
            self.assertEqual(rights, [session.get(field) for field in ("role", "collections", "read", "audit")])

    def test_each_way_to_authenticate_the_client(self):
        self.provider.method = "basic"
        self.finish(self.visit())
        del self.provider.metadata["token_endpoint_auth_methods_supported"]
        self.finish(self.visit())
        self.configure(client_secret_file=None)
        self.assert_denied(self.visit(), "invalid_client", 503)
        self.provider.method = "none"
        self.finish(self.visit())

    def test_the_provider_must_prove_its_identity(self):
        self.configure(ca_file=None)
        self.assertIn("certificate", self.start(503)["detail"])
        self.configure(issuer=self.provider.issuer + "/")
        self.assertIn(f"issuer is '{self.provider.issuer}'", self.start(503)["detail"])
        self.configure()
        self.provider.metadata["token_endpoint"] = self.provider.issuer.replace("https", "http")
        self.assertIn("must start with https", self.start(503)["detail"])

    def test_a_session_expires_and_the_next_sign_in_removes_it(self):
        lasting = self.finish(self.visit())
        self.configure(session="1s")
        brief = self.finish(self.visit())
        wait_until(lambda: self.call(None, "GET /v1/identity", token=brief["token"]).get("status") == 401, PATIENCE, "the session ends")
        self.finish(self.visit())
        wait_until(lambda: brief["id"] not in self.tokens(), PATIENCE, "the session is removed")
        self.assertIn(lasting["id"], self.tokens())

    def test_the_node_works_while_the_provider_hangs(self):
        self.provider.awake.clear()
        with concurrent.futures.ThreadPoolExecutor(32) as pool:
            waiting = [pool.submit(self.start) for _ in range(32)]
            wait_until(lambda: len(self.provider.paths) == 32, PATIENCE, "all sign-ins wait")
            self.assertEqual("/errors/busy", self.start(503)["type"])
            self.call(201, "PUT /v1/collections/orders/records/meanwhile", {}, ADMIN)
            self.provider.awake.set()
            self.assertEqual(32, len({one.result()["verifier"] for one in waiting}))

    def test_the_configuration_check_knows_the_file(self):
        def check():
            return subprocess.run([self.cluster.daemon, "--config", self.cluster.node_directory(1) / "mainstayd.toml", "--check-config"],
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        for name, value in (("issuer", self.provider.issuer.replace("https", "http")), ("client_secret_file", "absent"),
                            ("ca_file", "sign-in.secret"), ("groups", '[groups.a]\nrole = "region"'),
                            ("groups", '[groups.a]\nrole = "writer"\ncollection = ["orders"]')):
            self.configure(**{name: value})
            self.assertIn(f"sign-in.conf: {name}", check().stdout)
            self.assertIn("--check-config", self.start(503)["detail"])
        (self.services / "sign-in.conf").write_text(EXAMPLE, encoding="utf-8")
        self.assertEqual(0, check().returncode)
        (self.services / "sign-in.conf").unlink()
        self.assertEqual({"enabled": False}, self.call(200, "GET /v1/sign-in"))
        self.start(404)


if __name__ == "__main__":
    run_tests(OPTIONS)
