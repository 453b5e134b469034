"""The odbc adapter reads a large table with bounded memory. Prints the rate, the CPU time and the peak memory.

    /usr/bin/python3 -m tests.system.integration.odbc.volume_test --build DIR [--rows 1000000] [--orders 100000] [-k name]

"adapter" measures the adapter alone, in a process of its own. "hub" measures a node that also stores each row as a record.
"orders" measures the adapter alone on orders with ten lines each, and counts the statements that the server receives."""
import argparse
import json
import pathlib
import re
import time
import unittest

from tests.system.flows.hub_view import HubView
from tests.system.integration.driver import Adapter
from tests.system.integration.odbc.servers import MariaDb, Postgres, run
from tests.system.lab import scratch
from tests.system.lab.cases import run_cases
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import cpu_seconds, resident_mib, wait_until

OPTIONS = argparse.Namespace(build="build/check", rows=5000, orders=2000)
ADAPTER_MIB_MAX = 96
PAGE, STATEMENTS_PER_PAGE_MAX = 500, 30
POLL = {"type": "part", "table": "parts", "key": "id", "version_column": "version"}
MAPPING = {"mapping": "part", "version": 1, "records": [{"collection": "parts", "key": {"$text": "/id"}, "value": {
    "name": "/name", "amount": {"$decimal": "/amount"}, "changed": "/changed", "version": "/version"}}]}


def report(what, seconds, pid, mib):
    """The CPU time is that of Mainstay's process, without the database and this test."""
    print(f"\n    {what}: {OPTIONS.rows} rows in {seconds:.1f} s, {OPTIONS.rows / seconds:.0f} rows/s, {cpu_seconds(pid):.1f} s of CPU, "
          f"peak memory {mib:.0f} MiB", flush=True)


def peak_mib(pid):
    return int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text(encoding="ascii"))[1]) / 1024


def statements(server, connection):
    if server.name == "MariaDB":
        return int(run(connection, "show global status like 'Questions'")[0][1])
    run(connection, "alter database plant set log_statement = 'all'")
    return len(re.findall(rb"LOG:  (?:statement|execute)", pathlib.Path(server.directory, "log").read_bytes()))


class Volume(unittest.TestCase):
    def filled(self, server):
        self.addCleanup(server.stop)
        server.start().create("plant")
        connection = server.connect("plant")
        self.addCleanup(connection.close)
        run(connection, f"create table parts (id bigint primary key, version bigint not null, name varchar(60), amount decimal(18,4), "
                        f"changed {server.timestamp})")
        run(connection, "insert into parts select seq, seq, concat('六角螺栓 hexagon bolt ', seq), seq / 8.0, localtimestamp(6) "
                        f"from {server.numbers(OPTIONS.rows)}")
        run(connection, "create index by_version on parts (version, id)")
        run(connection, "analyze table parts" if server.name == "MariaDB" else "analyze parts")
        return server

    def read_alone(self, server):
        with Adapter(OPTIONS.build, "odbc", {"connection": server.odbc("plant"), "poll": [POLL]}, 60_000) as adapter:
            count, page, began = 0, {"position": "", "more": True}, time.monotonic()
            while page["more"]:
                page = adapter.fetch(page["position"])
                for message in page["messages"]:
                    count += 1
                    if message["id"] != f"part/{count}":
                        self.fail(f"message {count} is {message['id']}")
            seconds = time.monotonic() - began
            peak = peak_mib(adapter.popen.pid)
            report(f"adapter on {server.name}", seconds, adapter.popen.pid, peak)
        self.assertEqual(OPTIONS.rows, count)
        self.assertLess(peak, ADAPTER_MIB_MAX)

    def read_orders(self, server):
        self.addCleanup(server.stop)
        server.start().create("plant")
        connection = server.connect("plant")
        self.addCleanup(connection.close)
        for statement in ("create table heads (id bigint primary key, version bigint not null, customer varchar(40))",
                          "create table items (head bigint, no int, item varchar(40), quantity decimal(18,4), primary key (head, no))",
                          f"insert into heads select seq, seq, concat('customer ', seq) from {server.numbers(OPTIONS.orders)}",
                          f"insert into items select id, seq, concat('六角螺栓 ', seq), seq / 8.0 from heads, {server.numbers(10)} "
                          "order by id, seq", "create index by_version on heads (version, id)",
                          "analyze table heads, items" if server.name == "MariaDB" else "analyze heads, items"):
            run(connection, statement)
        poll = {**POLL, "table": "heads", "lines": [{"table": "items", "join": {"head": "id"}, "key": "no"}]}
        before = statements(server, connection)
        with Adapter(OPTIONS.build, "odbc", {"connection": server.odbc("plant"), "poll": [poll]}, 60_000) as adapter:
            count, page, began = 0, {"position": "", "more": True}, time.monotonic()
            while page["more"]:
                page = adapter.fetch(page["position"], PAGE)
                for message in page["messages"]:
                    count += 1
                    self.assertEqual([(count, no) for no in range(1, 11)],
                                     [(line["head"], line["no"]) for line in json.loads(message["body"])["lines"]])
            seconds, peak = time.monotonic() - began, peak_mib(adapter.popen.pid)
        used = statements(server, connection) - before
        print(f"\n    {server.name}: {count} orders with ten lines each in {seconds:.1f} s, {count / seconds:.0f} orders/s, "
              f"{used} statements, peak memory {peak:.0f} MiB", flush=True)
        self.assertEqual(OPTIONS.orders, count)
        self.assertLess(peak, ADAPTER_MIB_MAX)
        self.assertTrue(count / PAGE < used < (count / PAGE + 2) * STATEMENTS_PER_PAGE_MAX, used)

    def test_orders_on_mariadb(self):
        self.read_orders(MariaDb())

    def test_orders_on_postgresql(self):
        self.read_orders(Postgres())

    def test_adapter_on_mariadb(self):
        self.read_alone(self.filled(MariaDb()))

    def test_adapter_on_postgresql(self):
        self.read_alone(self.filled(Postgres()))

    def test_hub_on_mariadb(self):
        server = self.filled(MariaDb())
        directory = pathlib.Path(scratch.make("odbc-volume"))
        self.addCleanup(scratch.remove, directory)
        (directory / "adapters").mkdir()
        cluster = Cluster(directory / "cluster", nodes=1, build=OPTIONS.build,
                          options={"adapters.directory": str((directory / "adapters").resolve())})
        self.addCleanup(cluster.stop)
        cluster.prepare()
        cluster.start()
        cluster.declare("parts")
        hub, peak = HubView(cluster.endpoints), [0.0]
        (directory / "adapters" / "part.json").write_text(json.dumps(MAPPING), encoding="utf-8")
        poll = "".join(f'{name} = "{value}"\n' for name, value in POLL.items())
        (directory / "plant.toml").write_text(f'kind = "odbc"\n[settings]\nconnection = "{server.odbc("plant")}"\n[[settings.poll]]\n{poll}'
                                              '[source.types.part]\nmapping = "part.json"\nmessages = "states"\nnewer = "arrival"\n',
                                              encoding="utf-8")
        (directory / "plant.toml").rename(directory / "adapters" / "plant.toml")

        def stored():
            peak[0] = max(peak[0], resident_mib(cluster.processes[1].pid))
            return hub.ask("/v1/collections/parts")["records"]
        wait_until(lambda: "plant" in hub.placement(), 60, "the adapter is placed")
        began = time.monotonic()
        wait_until(lambda: stored() == OPTIONS.rows, 120 + OPTIONS.rows / 100, lambda: f"all records, of which {stored()} are there",
                   pause=0.2)
        report("hub on MariaDB, memory without mapped files", time.monotonic() - began, cluster.processes[1].pid, peak[0])
        self.assertEqual({}, hub.letters())


if __name__ == "__main__":
    PARSER = argparse.ArgumentParser()
    PARSER.add_argument("--build", default=OPTIONS.build)
    PARSER.add_argument("--rows", type=int, default=OPTIONS.rows)
    PARSER.add_argument("--orders", type=int, default=OPTIONS.orders)
    run_cases(PARSER.parse_known_args(namespace=OPTIONS)[1])
