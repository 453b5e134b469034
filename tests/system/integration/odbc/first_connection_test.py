"""The guide "Send CSV orders to a database", and the checks of a set-up, with real database servers."""
import argparse
import pathlib
import shutil
import subprocess
import unittest

from tests.system.docs_commands import docs_commands
from tests.system.integration.odbc.servers import MariaDb, Postgres, run
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster

OPTIONS = argparse.Namespace(build="build/check")
GUIDE = pathlib.Path("docs/integration/csv-to-database.md")
MISHAPS = """
<!-- test: run cp draft/orders_1.csv upload.tmp && mv upload.tmp exchange/in/orders_3.csv -->
<!-- test: wait mainstay flow dead-letters warehouse | grep "4711.*no longer meets the setting 'replace_where'" -->
<!-- test: run test "$(sudo mariadb warehouse -NBe 'select sum(qty) from order_lines')" = 80.000 -->

<!-- test: run mv adapters/warehouse.toml adapters/depot.toml -->
<!-- test: wait mainstay doctor | grep "the removed adapter 'warehouse'" -->
<!-- test: run mainstay flow status depot | grep -x 'out backlog: 1 changed record' -->
<!-- test: run test "$(sudo mariadb warehouse -NBe 'select count(*) from mainstay_operations')" = 3 -->

<!-- test: run sudo mariadb warehouse -e 'drop table mainstay_operations'; mv adapters/depot.toml adapters/warehouse.toml -->
<!-- test: run mainstay adapter check draft/warehouse.toml | grep '^error   tables for orders: .*mainstay_operations' -->
<!-- test: wait mainstay flow status warehouse --json | grep '"misconfigured".*mainstay_operations' -->
<!-- test: run mainstay doctor > findings; grep mainstay_operations findings && ! grep adapter-renamed findings -->
<!-- test: run grep mainstay_operations draft/warehouse.sql | sudo mariadb warehouse -->
<!-- test: wait mainstay flow status warehouse --json | jq -e '.state == "running" and .notices == null' -->
"""


class FirstConnectionTest(unittest.TestCase):
    def setUp(self):
        self.home = pathlib.Path(scratch.make("first-connection")).resolve()
        self.addCleanup(scratch.remove, self.home)

    def started(self, server):
        self.addCleanup(server.stop)
        server.start()
        return server

    def test_the_guide_works_and_mishaps_are_reported(self):
        server = self.started(MariaDb())
        example = shutil.copytree("config/examples/first-connection", self.home / "first-connection")
        lines = [line for path in example.iterdir() if path.suffix in (".toml", ".json") for line in path.read_text().splitlines()]
        self.assertLessEqual(len(lines), 42)
        definition = example / "warehouse.toml"
        definition.write_text('heartbeat = "1s"\n' + definition.read_text().replace("3306", str(server.port)))
        (self.home / "adapters").mkdir()
        cluster = Cluster(self.home / "cluster", nodes=1, build=OPTIONS.build, options={"adapters.directory": str(self.home / "adapters")})
        self.addCleanup(cluster.stop)
        cluster.start()
        text = "<!-- test: run export EXAMPLES=adapters -->\n" + GUIDE.read_text(encoding="utf-8") + MISHAPS
        client = f"mariadb --no-defaults -uroot --socket={server.directory}/socket"
        for command, expected in docs_commands.commands(text):
            self.assertIsNone(docs_commands.run(command.replace("sudo mariadb", client), expected, cluster, self.home), command)

    def test_postgres_tables_are_compared_with_what_the_adapter_needs(self):
        server = self.started(Postgres())
        connection = server.connect("postgres")
        self.addCleanup(connection.close)
        example = pathlib.Path("config/examples/adapters/postgres").resolve()
        run(connection, (example / "wms_schema.sql").read_text(encoding="utf-8"))
        (self.home / "wms.toml").write_text(f"""kind = "postgres"
            source = {{types = {{move = {{mapping = "{example}/wms_move.json", messages = "events"}}}}}}
            [settings]
            connection = "{server.conninfo('postgres', 'postgres')}"
            outbox = [{{type = "move", table = "wms_out.moves"}}]
            inbox = [{{type = "order", table = "wms_in.orders"}}]""")
        for change, code, said in (
                ("select 1", 0, "ok      wms_in.orders"),
                ("alter sequence wms_out.message_number cache 20", 1, "CACHE 1"),
                ("drop sequence wms_out.message_number cascade", 0, "ok      wms_out.moves"),
                ("alter table wms_out.moves alter id add generated always as identity (cache 5)", 1, "CACHE 1"),
                ("alter table wms_out.moves alter id set cache 1, disable trigger row_changed", 1, "misses edits"),
                ("drop trigger row_changed on wms_out.moves", 1, "misses edits"),
                ("alter table wms_in.orders drop constraint orders_message_id_key", 7, "no unique or exclusion constraint"),
                ("drop table wms_out.moves cascade", 7, "error   source of move")):
            run(connection, change)
            checked = subprocess.run([pathlib.Path(OPTIONS.build) / "bin/mainstay", "adapter", "check", self.home / "wms.toml"],
                                     capture_output=True, text=True, timeout=60, check=False)
            self.assertIn(said, checked.stdout, checked.stderr)
            self.assertEqual(code, checked.returncode, checked.stdout)
        self.assertEqual([], run(connection, "select * from wms_in.orders"))


if __name__ == "__main__":
    run_tests(OPTIONS)
