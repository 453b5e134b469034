"""Which cluster and token a client takes, where the program does not say: as the tool does."""
import pathlib
import ssl
import tempfile
import unittest
from unittest import mock

from mainstay import Client
from mainstay._context import find_context
from mainstay._core import AttemptFailed, Attempts, Nodes, Policy, Request, not_connected
from mainstay.errors import Unavailable


class ContextTest(unittest.TestCase):
    def setUp(self):
        place = tempfile.TemporaryDirectory()
        self.addCleanup(place.cleanup)
        self.home = pathlib.Path(place.name)
        (self.home / "token").write_text("of a file\n", encoding="utf-8")

    def with_file(self, content, **environment):
        (self.home / "context.toml").write_text(content, encoding="utf-8")
        return {"HOME": str(self.home), "MAINSTAY_CONTEXT_FILE": str(self.home / "context.toml"), **environment}

    def test_the_program_overrules_the_environment_and_that_the_file(self):
        environment = self.with_file('endpoints = ["a:1", "b:2"]\nca = "~/ca.pem"\ntoken_file = "~/token"\n')
        found = find_context(None, environment=environment)
        self.assertEqual((["a:1", "b:2"], True, "of a file", str(self.home / "ca.pem")), (found.nodes, found.secure, found.token, found.ca))
        environment |= {"MAINSTAY_ENDPOINTS": "http://c:3", "MAINSTAY_TOKEN": "of the environment", "MAINSTAY_CA": "/e.pem"}
        found = find_context(None, environment=environment)
        self.assertEqual((["c:3"], False, "of the environment", "/e.pem"), (found.nodes, found.secure, found.token, found.ca))
        found = find_context(["https://d:4"], token="given", ca="/g.pem", environment=environment)
        self.assertEqual((["d:4"], True, "given", "/g.pem"), (found.nodes, found.secure, found.token, found.ca))

    def test_a_token_file_and_an_authority_of_the_environment(self):
        found = find_context(["a:1"], environment={"MAINSTAY_TOKEN_FILE": str(self.home / "token"), "MAINSTAY_CA": "/ca.pem"})
        self.assertEqual(("of a file", True), (found.token, found.secure))

    def test_a_token_leaves_this_machine_unencrypted_only_with_http(self) -> None:
        for address in ("a:1", "10.0.0.1:1", "127.example.org:1", "[2001:db8::1]:1", "a:1/127.0.0.1:1"):
            for environment in ({"MAINSTAY_TOKEN": "secret"}, {"MAINSTAY_TOKEN_FILE": str(self.home / "token")}):
                with self.assertRaisesRegex(ValueError, "would reach .* unencrypted"):
                    find_context(["localhost:1", address], environment=environment)
                for scheme in ("http://", "https://"):
                    self.assertFalse(find_context([scheme + address], environment=environment).loopback_only)
            self.assertFalse(find_context([address], environment={}).loopback_only)

    def test_discovery_leads_a_token_to_no_other_machine_without_http(self) -> None:
        local = ["localhost:1", "127.0.0.2:1", "[::1]:1"]
        for seed, known in (("localhost:1", local), ("http://localhost:1", [*local, "10.0.0.1:1"])):
            with Client(seed, token="secret") as client:
                client._nodes.learn([*local, "10.0.0.1:1"])
                self.assertCountEqual(known, client._nodes.all)
                with Client(client.nodes, token="secret") as other:
                    self.assertCountEqual(known, other._nodes.all)

    def test_sections_are_chosen_by_name(self):
        environment = self.with_file('endpoints = "a:1"\n[plant-b]\nendpoints = "b:2"\nca = "/b.pem"\n')
        for found in (find_context(None, name="plant-b", environment=environment),
                      find_context(None, environment={**environment, "MAINSTAY_CONTEXT": "plant-b"})):
            self.assertEqual((["b:2"], True), (found.nodes, found.secure))
        with self.assertRaisesRegex(ValueError, "plant-c"):
            find_context(None, name="plant-c", environment=environment)

    def test_a_named_context_wins_over_the_variables_of_another_cluster(self):
        environment = {**self.with_file('[south]\nendpoints = "s:1,s:2"\nca = "~/south.pem"\ntoken = "south"\n'), "MAINSTAY_TOKEN": "mine"}
        for name, bodies in (("north", ["Tk9S"]), ("south", ["U09V"]), ("bundle", ["Tk9S", "U0\r\n9V"])):
            (self.home / f"{name}.pem").write_text(
                "".join(f"-----BEGIN CERTIFICATE-----\n{body}\n-----END CERTIFICATE-----\n" for body in bodies), encoding="ascii")
        for given, nodes, ca, warning in (("~/north.pem", ["s:1", "s:2"], "south", "are ignored"), ("", ["other:1"], "south", "using"),
                                          ("~/south.pem", ["other:1"], "south", "using"), ("~/bundle.pem", ["other:1"], "bundle", "using")):
            environment.update(MAINSTAY_ENDPOINTS="other:1", MAINSTAY_CA=given)
            with self.assertLogs("mainstay", "WARNING") as logs:
                found = find_context(None, name="south", environment=environment)
            token = "south" if warning == "are ignored" else "mine"
            self.assertEqual((nodes, token, f"{self.home}/{ca}.pem"), (found.nodes, found.token, found.ca))
            self.assertIn(warning, logs.output[0])
        environment.update(MAINSTAY_ENDPOINTS="s:2")
        with mock.patch("logging.Logger.warning") as warn:
            self.assertEqual(["s:2"], find_context(None, name="south", environment=environment).nodes)
        warn.assert_not_called()

    def test_nodes_of_the_program_keep_their_scheme(self):
        environment = self.with_file('ca = "/ca.pem"\n')
        self.assertFalse(find_context(["a:1"], environment=environment).secure)
        self.assertFalse(find_context(None, environment={**environment, "MAINSTAY_ENDPOINTS": "a:1"}).secure)
        self.assertTrue(find_context(["https://a:1"], environment=environment).secure)
        self.assertFalse(find_context(["http://a:1"], ca="/ca.pem", environment=environment).secure)
        self.assertRaises(ValueError, find_context, ["http://a:1", "https://b:1"], environment={})

    def test_the_backup_settings_of_the_tool_are_accepted(self):
        environment = self.with_file('endpoints = "a:1"\nrepository = "s3://b/p"\ns3_region = "r"\nidentity = "key"\n')
        self.assertEqual(["a:1"], find_context(None, environment=environment).nodes)

    def test_mistakes_name_their_place(self):
        with self.assertRaisesRegex(ValueError, "context.toml: there is no 'endpoint'"):
            find_context(None, environment=self.with_file('endpoint = "a:1"\n'))
        with self.assertRaisesRegex(ValueError, "context.toml"):
            find_context(None, environment=self.with_file("endpoints = \n"))
        self.assertEqual(["a:1"], find_context(["a:1"], environment=self.with_file("endpoints = \n")).nodes, "the file is not needed")
        with self.assertRaisesRegex(FileNotFoundError, "nofile"):
            find_context(None, environment=self.with_file('token_file = "/nofile"\n'))
        with mock.patch.dict("os.environ", {"MAINSTAY_CA": str(self.home / "none.pem")}), self.assertRaisesRegex(OSError, "none.pem"):
            Client("https://a:1")

    def test_the_nodes_of_a_client_are_good_for_another(self):
        with Client("https://127.0.0.1:1", tls=ssl.create_default_context()) as client:
            self.assertEqual(["https://127.0.0.1:1"], client.nodes)
            with Client(client.nodes) as other:
                self.assertEqual(client.nodes, other.nodes)


class DistrustTest(unittest.TestCase):
    def test_a_call_ends_when_no_node_is_trusted(self):
        refusal = ssl.SSLCertVerificationError(1, "certificate verify failed")
        refusal.verify_code, refusal.verify_message = 62, "Hostname mismatch"
        failure = not_connected(refusal)
        self.assertIn("Hostname mismatch: use a host name from the certificate", str(failure))
        nodes = Nodes(["a:1", "b:1"], mock.Mock(), shuffle=False)
        attempts = Attempts(Request("GET", "/"), nodes, Policy(), 1000.0, mock.Mock(uniform=lambda low, high: high))
        attempts.failed("a:1", 0.0, failure)
        attempts.failed("b:1", 0.0, AttemptFailed("refused", sent=False))
        with self.assertRaisesRegex(Unavailable, "no node is trusted.*Hostname mismatch"):
            attempts.failed("b:1", 0.0, failure)


if __name__ == "__main__":
    unittest.main()
