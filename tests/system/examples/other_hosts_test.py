"""Files from Windows work, and a missing system module causes an error that names it.

    python3 -m tests.system.examples.other_hosts_test --build DIR
"""
import argparse
import json
import os
import pathlib
import subprocess
import unittest

from tests.system.flows.hub_view import HubView
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")
MAPPING = json.dumps({"mapping": "part", "version": 1, "records": [{"collection": "parts", "key": "/id", "value": {"name": "/name"}}]})
SOURCE = '[source]\npoll = "100ms"\ntypes = {part = {mapping = "part.json", messages = "events"}}\n'


class OtherHosts(unittest.TestCase):
    def setUp(self):
        self.home = pathlib.Path(scratch.make("hosts")).resolve()
        self.addCleanup(scratch.remove, str(self.home))
        self.save("adapters/part.json", MAPPING)

    def save(self, name, text, encoding="utf-8", newline="\n"):
        path = self.home / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding=encoding, newline=newline)
        return path

    def start(self, token=None, **environment):
        cluster = Cluster(self.home / "cluster", nodes=1, build=OPTIONS.build,
                          options={"adapters.directory": str(self.home / "adapters")}, token=token)
        cluster.node_environment[1] = environment
        self.addCleanup(cluster.stop)
        cluster.start()
        return cluster

    def run_program(self, program, *words, **environment):
        return subprocess.run([pathlib.Path(OPTIONS.build) / "bin" / program, *words], env={**os.environ, **environment},
                              capture_output=True, text=True, timeout=60)

    def check_config(self, text="", **environment):
        file = self.save("node.toml", f'[node]\nid = 1\n[data]\ndirectory = "{self.home}/data"\n{text}', "utf-16", "\r\n")
        return self.run_program("mainstayd", "--config", file, "--check-config", **environment)

    def assert_rejected(self, ran, cause):
        self.assertEqual(2, ran.returncode, ran.stderr)
        self.assertIn(cause, ran.stderr)

    def test_a_node_keeps_running_without_iconv_modules_and_odbc_drivers(self):
        # glibc prefers these modules, which do not exist, to its own.
        self.save("gconv/gconv-modules", "".join(f"module {name}// INTERNAL missing 0\n" for name in ("GB18030", "UTF-16LE", "CP1252")))
        files = {"gbk": ("gbk", "gbk"), "marked": ("utf-8", "utf-16"), "western": ("cp1252", "gbk"), "undeclared": ("utf-8", "gbk")}
        for name, (setting, encoding) in files.items():
            self.save(f"adapters/{name}/in/a.csv", "id,name\n1,螺栓\n", encoding)
            self.save(f"adapters/{name}.toml", f'kind = "file"\n[settings]\ndirectory = "{name}"\narrival = "rename"\n[[settings.in]]\n'
                      f'type = "part"\npattern = "*.csv"\nformat = "csv"\nsplit = "row"\nencoding = "{setting}"\n{SOURCE}', "utf-16")
        self.save("adapters/sql.toml", 'kind = "odbc"\n[settings]\nconnection = "Driver=NoSuchDriver"\n[[settings.poll]]\ntype = "part"\n'
                  f'table = "parts"\nkey = ["id"]\ntimestamp_column = "at"\n{SOURCE}')
        hub = HubView(self.start(GCONV_PATH=str(self.home / "gconv")).endpoints)

        def problems():
            return json.dumps([hub.letters(), hub.ask("/v1/adapters")])
        for cause in ("module for the encoding GB18030", "module for the encoding UTF-16LE", "module for the encoding CP1252",
                      "the byte C2 is not utf-8", "NoSuchDriver"):
            wait_until(lambda: cause in problems(), 30, lambda: f"'{cause}' in {problems()}")

    def test_missing_time_zones_and_openssl_algorithms_are_named(self):
        made = self.run_program("mainstay", "backup", "keygen", "--out", self.home / "key", "--json")
        self.save("services/backup.toml", f'kind = "backup"\n[settings]\nrepository = "{self.home}/backups"\ntime_zone = "Asia/Shanghai"\n'
                  f'recipients = ["{json.loads(made.stdout)["recipient"]}"]\n')
        services = f'[services]\ndirectory = "{self.home}/services"\n'
        complete = self.check_config(services)
        self.assertEqual(0, complete.returncode, complete.stderr)
        self.assert_rejected(self.check_config(services, TZDIR=str(self.home)), "tzdata")
        fips = str(self.save("openssl.cnf", "openssl_conf = a\n[a]\nalg_section = b\n[b]\ndefault_properties = fips=yes\n"))
        self.assert_rejected(self.check_config(services, OPENSSL_CONF=fips), "OpenSSL does not provide SHA-256")
        self.assert_rejected(self.run_program("mainstay", "backup", "keygen", "--out", self.home / "other", OPENSSL_CONF=fips), "OpenSSL")

    def test_the_tool_reads_schemas_and_tokens_from_windows(self):
        cluster = self.start(token="mst_" + "a" * 43)
        schemas = sorted(pathlib.Path("schemas/records").glob("*.json"))
        self.assertTrue(schemas)
        for schema in schemas:
            fields = {key: value for key, value in json.loads(schema.read_bytes()).items() if key not in ("name", "relations")}
            text, declared = json.dumps(fields, indent=1, ensure_ascii=False), set()
            for encoding, newline in (("utf-8", "\n"), ("utf-8-sig", "\r\n"), ("utf-16", "\r\n")):
                name = f"{schema.stem}-{encoding}"
                cluster.run_tool("collection", "declare", name, "--file", self.save(name, text, encoding, newline),
                                 "--token-file", self.save("token", cluster.token + "\n", encoding, newline))
                declared.add(json.dumps(json.loads(cluster.run_tool("collection", "show", name, "--json"))["declaration"]))
            self.assertEqual(1, len(declared), schema)

    def test_certificates_from_windows_work_unless_they_are_utf16(self):
        Cluster(self.home / "cluster", nodes=1, build=OPTIONS.build).prepare()

        def check(encoding):
            certificate, key = (self.save(name, (self.home / "cluster/certs" / name).read_text("ascii"), encoding, "\r\n")
                                for name in ("node-1.pem", "node-1.key"))
            return self.check_config(f'[api]\ntls_certificate = "{certificate}"\ntls_key = "{key}"\n')
        marked = check("utf-8-sig")
        self.assertEqual(0, marked.returncode, marked.stderr)
        self.assert_rejected(check("utf-16"), "node-1.pem' is encoded as UTF-16")


if __name__ == "__main__":
    run_tests(OPTIONS)
