"""The nodes' access tests against real servers. They tell a good host from a bad one, and they do not log in.

    python3 -m tests.system.integration.access.access_test --build DIR

Node 1 runs the work. Node 2 has what it needs, but its user "spare" would be rejected. Node 3 lacks something.
"""
import argparse
import contextlib
import getpass
import json
import pathlib
import unittest

from tests.system.integration.mosquitto.broker import Broker
from tests.system.integration.odbc.servers import MariaDb, Postgres
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, free_ports, wait_until
from tests.system.s3 import seaweedfs
from tests.system.sftp import sftp_server

OPTIONS = argparse.Namespace(build="build/check")
MAPPING = {"mapping": "in", "version": 1, "records": [{"collection": "things", "key": "/id", "value": {"id": "/id"}}]}
SOURCE = '[source]\npoll = "1s"\ntypes = {thing = {mapping = "in.json", messages = "events"}}\n'
TABLES = {
    "postgres": '[[settings.outbox]]\ntype = "thing"\ntable = "things"\n' + SOURCE,
    "odbc": '[[settings.poll]]\ntype = "thing"\ntable = "things"\nkey = "id"\nstatus_column = "s"\npending = "a"\ndone = "b"\n' + SOURCE,
    "file": 'arrival = "rename"\n[[settings.in]]\ntype = "thing"\npattern = "*.json"\nformat = "json"\n' + SOURCE,
    "mqtt": '[[settings.reports]]\ntype = "thing"\ntopic = "things"\nid = "/id"\nacknowledge_topic = "acks"\n' + SOURCE,
    "backup": "",
}


class AccessTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.place = pathlib.Path(scratch.make("access")).resolve()
        cls.addClassCleanup(scratch.remove, cls.place)
        cls.cluster = Cluster(cls.place / "cluster", build=OPTIONS.build, options={"adapters.directory": "unused"})
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.prepare()
        for node in cls.cluster.ids:
            folders = {f"{kind}.directory": cls.place / f"{kind}-{node}" for kind in ("adapters", "services")}
            for folder in folders.values():
                folder.mkdir()
            (folders["adapters.directory"] / "in.json").write_text(json.dumps(MAPPING), encoding="utf-8")
            cls.cluster.write_configuration(node, {name: str(folder) for name, folder in folders.items()})
        cls.cluster.start()
        cls.recipients = [cls.cluster.run_tool("backup", "keygen", "--out", cls.place / "recovery.key").strip()]
        cls.closed_port = free_ports(1)[0]

    def started(self, server):
        self.addCleanup(server.stop)
        return server.start()

    def file(self, name, text):
        (self.place / name).write_text(text, encoding="utf-8")
        (self.place / name).chmod(0o600)
        return str(self.place / name)

    def problems(self, name, kind, runner, spare, lacking):
        """Gives the nodes 1 to 3 these settings. Returns the problems of the nodes 2 and 3, or None for one that passes."""
        folder, subject = ("services", "service") if kind == "backup" else ("adapters", "adapter")

        def define(node, settings):
            lines = "".join(f"{key} = {json.dumps(value)}\n" for key, value in settings.items())
            draft = pathlib.Path(self.file("draft", f'kind = "{kind}"\n[settings]\n{lines}{TABLES[kind]}'))
            self.addCleanup(draft.rename(self.place / f"{folder}-{node}/{name}.toml").unlink)

        def shown():
            with contextlib.closing(Client(self.cluster.endpoints)) as client:
                return next((one for one in client.request("GET", f"/v1/{folder}").json()[folder] if one[subject] == name), {})

        def results():
            found = {one["node"]: one["access"] for one in shown().get("candidates", []) if "access" in one}
            return len(found) == 3 and found

        define(1, runner)
        wait_until(lambda: shown().get("node") == 1, 30 * SLOWNESS, lambda: f"node 1 has the work: {shown()}")
        define(2, runner | spare)
        define(3, runner | lacking)
        found = wait_until(results, 30 * SLOWNESS, lambda: f"three results: {shown()}")
        self.assertTrue(found[1]["passed"], found)
        return found[2].get("problem"), found[3].get("problem")

    def expect(self, problem, *definition):
        of_spare, of_lacking = self.problems(*definition)
        self.assertIsNone(of_spare)
        self.assertIn(problem, of_lacking or "")

    def test_postgresql(self):
        server = self.started(Postgres())
        good, spare = ({"connection": server.conninfo("postgres", user)} for user in ("postgres", "spare"))
        self.expect("refused", "route", "postgres", good, spare, {"connection": f"host=127.0.0.1 port={self.closed_port}"})
        self.expect("absent", "passfile", "postgres", good, spare, {"connection": f"{spare['connection']} passfile={self.place}/absent"})
        shared = self.file("shared.pgpass", "*:*:*:*:secret")
        pathlib.Path(shared).chmod(0o644)
        self.expect("other users", "mode", "postgres", good, spare, {"connection": f"{spare['connection']} passfile={shared}"})
        self.assertNotIn("spare", server.process.log_tail(1000))
        self.expect('"spare" does not exist', "login", "postgres", good | {"test_login": True}, {}, spare)

    def test_odbc(self):
        server = self.started(MariaDb())
        good, spare = ({"connection": server.odbc("mysql", user) + more} for user, more in (("root", ""), ("spare", ";PWD={a;DSN=b}")))
        self.expect("driver 'Absent' is not", "driver", "odbc", good, spare, {"connection": "UID=spare; DRIVER={Absent}"})
        cut_off = {"connection": spare["connection"].replace(f"Port={server.port}", f"Port={self.closed_port}")}
        self.expect("cannot be reached", "cut-off", "odbc", good, spare, cut_off)
        self.expect("data source 'absent' is not", "source", "odbc", good, spare, {"connection": "DSN=absent;UID=spare"})
        self.assertNotIn("spare", server.process.log_tail(1000))
        self.expect("Access denied", "denied", "odbc", good | {"test_login": True}, {}, spare)
        self.assertIn("spare", server.process.log_tail(1000))

    def test_sftp(self):
        for folder in ("sshd", "exchange", "vault"):
            (self.place / folder).mkdir()
        server = sftp_server.SftpServer(self.place / "sshd")
        self.addCleanup(server.stop)
        own, spare = (f"sftp://{user}@127.0.0.1:{server.port}{self.place}" for user in (getpass.getuser(), "spare"))
        other_hosts = str(sftp_server.known(self.place / "other-hosts", server.port, server.key))
        good = {"url": f"{own}/exchange", "key_file": str(server.key), "known_hosts": str(server.known_hosts)}
        self.expect("key does not match", "host", "file", good, {"url": f"{spare}/exchange"}, {"known_hosts": other_hosts})
        self.expect("private key", "key", "file", good, {"url": f"{spare}/exchange"}, {"key_file": "absent"})
        self.expect("contains no private key", "empty", "file", good, {"url": f"{spare}/exchange"}, {"key_file": self.file("empty", "")})
        good = {"repository": f"{own}/vault", "recipients": self.recipients, "sftp_key": str(server.key),
                "sftp_known_hosts": str(server.known_hosts)}
        self.expect("key does not match", "vault", "backup", good, {"repository": f"{spare}/vault"}, {"sftp_known_hosts": other_hosts})
        self.assertNotIn("spare", server.log())

    def test_mqtt(self):
        broker = self.started(Broker(password="right", tls=True))
        good = {"host": "127.0.0.1", "port": broker.port, "ca_file": broker.ca_file, "username": "hub",
                "password_file": self.file("right", "right")}
        self.expect("cannot be reached", "press", "mqtt", good, {"password_file": self.file("wrong", "wrong")}, {"port": self.closed_port})
        self.assertNotIn("not authorised", broker.process.log_tail(1000))

    def test_s3(self):
        server = seaweedfs.SeaweedFs(self.place / "seaweedfs")
        self.addCleanup(server.stop)
        server.insist("PUT", "backups")
        keys = f"[default]\naws_access_key_id = {seaweedfs.KEY_ID}\naws_secret_access_key = "
        good = {"repository": "s3://backups/plant", "recipients": self.recipients, "s3_endpoint": server.endpoint,
                "s3_region": seaweedfs.REGION, "s3_credentials": self.file("s3-right", keys + seaweedfs.SECRET)}
        self.expect("SignatureDoesNotMatch", "bucket", "backup", good, {}, {"s3_credentials": self.file("s3-wrong", keys + "wrong")})


if __name__ == "__main__":
    run_tests(OPTIONS)
