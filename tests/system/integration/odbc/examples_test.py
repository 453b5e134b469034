"""The example definitions of the odbc adapter, through the hub. All three run on MariaDB, with tables that stand in for those of SQL Server
and Oracle, so this tests their settings and mappings but not those dialects."""
import argparse
import json
import unittest
from decimal import Decimal

from tests.system.examples.examples_test import SAMPLES, Node
from tests.system.integration.odbc.servers import MariaDb, Postgres, run
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")
SCHEMA = """
create table dbo.Items (ItemNo varchar(20) primary key, Description text, Unit char(3), IsActive bit(1), RowVer bigint not null)
create table dbo.OrderImport (ExternalRef varchar(100), OrderNo varchar(20), Customer varchar(20), ImportStatus varchar(6), ShipTo text)
create table dbo.OrderImportLine (ExternalRef varchar(100), LineNumber int, ItemNo varchar(20), Quantity decimal(18,4), Unit varchar(3))
create table WMS.IF_MOVES (MOVE_ID int primary key, ITEM text, LOT text, FROM_LOC text, TO_LOC text, QTY decimal(18,3), UOM text, \
  MOVED_AT datetime, IF_STATUS char(1))
create table WMS.ORDERS (NO text, CUSTOMER text, ITEMS text)
create procedure WMS.IMPORT_ORDER(a text, b text, c text, d text) insert into WMS.ORDERS values (a, b, c)
create table MAINSTAY.OPERATIONS (operation_id char(32) primary key, operation_key varchar(400), content_hash char(32))
create table locations (warehouse varchar(9), code varchar(9), name text, locked tinyint, \
  updated_at timestamp not null default now() on update now(), primary key (warehouse, code))
create table outbound_orders (id serial, source_ref varchar(100), no text)
create procedure create_outbound_order(r text, n text, c text, l text, s text) \
  insert into outbound_orders (source_ref, no) values (r, n)
create table order_cancellations (id serial, source_ref varchar(100), no text)
create procedure cancel_outbound_order(r text, n text) insert into order_cancellations (source_ref, no) values (r, n)
create procedure WMS.CANCEL_ORDER(a text) delete from WMS.ORDERS where NO = a
"""


class ExamplesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        server = MariaDb()
        cls.addClassCleanup(server.stop)
        server.start()
        for database in ("plant", "dbo", "WMS", "MAINSTAY"):
            server.create(database)
        cls.connection = server.connect("plant")
        cls.addClassCleanup(cls.connection.close)
        for statement in [*SCHEMA.strip().splitlines(), "create user hub@'127.0.0.1' identified by 'a-secret-for-tests'",
                          "grant all on *.* to hub@'127.0.0.1'"]:
            run(cls.connection, statement)
        directory = scratch.make("odbc-examples")
        cls.addClassCleanup(scratch.remove, directory)
        changes = {name: [(f"DSN={source};UID=mainstay", server.odbc("plant", "hub")), ('poll = "5s"', 'poll = "200ms"')]
                   for name, source in (("sqlserver", "mes-sqlserver"), ("oracle", "wms-oracle"), ("mysql", "wms-mysql"))}
        for name in ("oracle", "mysql"):
            changes[name].append(("wms.password", "mes.password"))
        changes["mysql"].append(('every = "15m"', 'every = "1s"\nsettle = "500ms"'))
        cls.node = Node(directory, changes, OPTIONS.build, "odbc")
        cls.addClassCleanup(cls.node.cluster.stop)
        wait_until(lambda: cls.node.hub.placement().keys() >= changes.keys(), 60, "the adapters are placed")

    def sql(self, text, *values):
        return run(self.connection, text, *values)

    def wait(self, check, what):
        return wait_until(check, 60, lambda: f"{what}: {self.node.story()}", pause=0.1)

    def test_items_come_by_version_and_a_position_can_be_set_while_the_adapter_runs(self):
        def ask(body):
            command = self.node.hub.client.request("POST", "/v1/adapters/sqlserver/position", json.dumps(body),
                                                   {"Content-Type": "application/json"}).json()["command"]

            def finished():
                row = self.node.hub.records("hub-commands").get(f"sqlserver/{command}", {})
                return row.get("state") in ("done", "failed") and row
            return self.wait(finished, "the command")
        self.sql("insert into dbo.Items values ('BOLT-8', '六角螺栓 M8', 'C62', 1, 50000)")
        item = self.node.wait_record("items/sqlserver/BOLT-8")
        self.assertEqual(("六角螺栓 M8", "active"), (item["description"], item["status"]))
        self.assertIn("not a valid read position", ask({"position": "yesterday"})["detail"])
        self.assertEqual('{"item":"40000"}', ask({"position": '{"item": 45000}'})["progress"]["previous"])
        # The first poll from the new position records the rows below it. Only a later change can count as a restore.
        self.sql("insert into dbo.Items values ('WASHER-8', '垫圈', 'C62', 1, 50001)")
        self.node.wait_record("items/sqlserver/WASHER-8")
        self.sql("delete from dbo.Items")
        self.sql("insert into dbo.Items values ('NUT-8', '螺母', 'C62', 0, 1)")
        self.wait(lambda: any("flow position sqlserver --reset" in line for line in self.node.story()), "the adapter stops")
        self.assertEqual("done", ask({"reset": True})["state"])
        self.assertEqual("archived", self.node.wait_record("items/sqlserver/NUT-8")["status"])

    def test_moves_come_by_status_and_are_marked(self):
        self.sql("insert into WMS.IF_MOVES select seq, 'STEEL', null, 'A-01', 'B-02', 0.101, 'KGM', now(), 'N' from seq_1_to_30")
        self.wait(lambda: not self.sql("select 1 from WMS.IF_MOVES where IF_STATUS = 'N'"), "the moves are marked")
        self.assertEqual({("A-01", Decimal("-3.03")), ("B-02", Decimal("3.03"))},
                         {(row["location"], Decimal(row["quantity"])) for row in self.node.hub.balances()})

    def test_locations_come_by_time_and_reconciliation_finds_a_deletion(self):
        def discrepancies():
            return {row["key"]: row["kind"] for row in self.node.hub.records("hub-discrepancies").values() if row["state"] == "open"}
        self.sql("insert into locations (warehouse, code, name, locked) values ('W1', 'A', '原料区', 0), ('W1', 'B', '成品区', 0)")
        self.node.wait_record("locations/mysql/W1/B")
        self.sql("update locations set locked = 1 where code = 'A'")
        self.sql("delete from locations where code = 'B'")
        self.wait(lambda: self.node.hub.records("locations")["mysql/W1/A"]["status"] == "blocked", "the update")
        self.wait(lambda: discrepancies() == {"mysql/W1/B": "missing_there"}, "the deletion")

    def test_an_order_reaches_each_database_once(self):
        order = json.loads((SAMPLES / "odbc" / "odbc_order.json").read_text(encoding="utf-8"))
        del order["_record"]
        self.wait(lambda: self.node.hub.ask("/v1/collections/orders"), "the collection")
        self.node.put("orders", "erp/SO-1", order)
        self.wait(lambda: [effect["state"] for effect in self.node.hub.effects().values()] == ["acknowledged"] * 3, "three operations")
        self.assertEqual([("order/SO-1/1", "SO-1", "C", "NEW", None)], self.sql("select * from dbo.OrderImport"))
        self.assertEqual([("order/SO-1/1", 1, "A", 5, "C62")], self.sql("select * from dbo.OrderImportLine"))
        self.assertEqual([order["lines"]], [json.loads(lines) for lines, in self.sql("select ITEMS from WMS.ORDERS")])
        self.assertEqual([(1, "order/SO-1/1", "SO-1")], self.sql("select * from outbound_orders"))
        self.node.put("orders", "erp/SO-1", {**order, "status": "cancelled"})
        self.wait(lambda: [effect["state"] for effect in self.node.hub.effects().values()] == ["acknowledged"] * 6, "the cancellations")
        self.assertIn(("order/SO-1/2", "SO-1", None, "CANCEL", None), self.sql("select * from dbo.OrderImport"))
        self.assertEqual([], self.sql("select * from WMS.ORDERS"))
        self.assertEqual([(1, "order/SO-1/2", "SO-1")], self.sql("select * from order_cancellations"))


class StatusPollTest(unittest.TestCase):
    """A table in an old PostgreSQL database, polled by its status."""

    def setUp(self):
        server = Postgres()
        self.addCleanup(server.stop)
        server.start()
        admin = server.connect("postgres")
        run(admin, "create database plant encoding 'SQL_ASCII' template template0")
        admin.close()
        self.connection, self.odbc = server.connect("plant"), server.odbc("plant")
        self.addCleanup(self.connection.close)
        run(self.connection, "create table bins (id text primary key, name text, state text)")
        run(self.connection, "insert into bins select id, 'bin', 'open' from unnest(array['A', 'B', 'C']) id")
        directory = scratch.make("odbc-status")
        self.addCleanup(scratch.remove, directory)
        self.node = Node(directory, {}, OPTIONS.build, "")
        self.addCleanup(self.node.cluster.stop)
        self.map(1, "/id")
        (self.node.adapters / "wms.toml").write_text(f"""kind = "odbc"
            source = {{poll = "200ms", look_back = "1s", types.bin = {{mapping = "bin.json", messages = "states", newer = "arrival"}}}}
            [settings]
            connection = "{server.odbc("plant")}"
            poll = [{{type = "bin", table = "bins", key = "id", status_column = "state", pending = "open"}}]""")
        self.wait(lambda: self.names() == {"A": "A", "B": "B", "C": "C"})

    def map(self, version, name):
        (self.node.adapters / "bin.json").write_text(json.dumps({"mapping": "bin", "version": version, "records": [
            {"collection": "locations", "key": "/id", "value": {"location": "/id", "type": {"$const": "bin"}, "name": name}}]}))

    def wait(self, check):
        return wait_until(check, 60, lambda: f"{self.names()} {self.node.story()}", pause=0.1)

    def names(self):
        return {key: row["name"] for key, row in self.node.hub.records("locations").items()}

    def backfill(self, **body):
        command = self.node.hub.client.request("POST", "/v1/adapters/wms/backfill", json.dumps(body)).json()["command"]
        self.wait(lambda: self.node.hub.records("hub-commands")[f"wms/{command}"]["state"] == "done")
        return self.node.hub.records("hub-commands")[f"wms/{command}"]["detail"]

    def test_a_deleted_row_is_held_but_not_one_with_another_status(self):
        run(self.connection, "update bins set state = 'full' where id = 'A'")
        run(self.connection, "delete from bins where id = 'B'")
        self.assertEqual(["vanished/locations/B"], self.wait(lambda: [one["id"] for one in self.node.hub.letters("wms").values()]))

    def test_a_bad_byte_stops_only_its_row(self):
        run(self.connection, r"insert into bins values ('D', convert_from('\x4be4', 'SQL_ASCII'), 'open'), ('E', 'bin', 'open')")
        self.wait(lambda: "E" in self.names())
        self.assertIn("the row (D) of bins", "".join(self.node.story()))
        run(self.connection, "update bins set name = 'bin' where id = 'D'")
        self.wait(lambda: "D" in self.names() and self.node.hub.open()["letters"] == 0)

    def test_a_backfill_says_that_it_skips_known_rows(self):
        self.map(2, "/name")

        def is_loaded():
            run(self.connection, "insert into bins values ('N' || gen_random_uuid(), 'bin', 'open')")
            return "bin" in self.names().values()
        self.wait(is_loaded)
        self.assertIn("already processed were skipped (3)", self.backfill(**{"from": "A", "to": "C"}))
        self.assertEqual("A", self.names()["A"])
        self.assertIn("corrected", self.node.cluster.run_tool("flow", "remap", "wms"))
        self.assertEqual({"bin"}, set(self.names().values()))

    def test_lines_of_an_open_order_arrive_although_its_header_is_unchanged(self):
        def quantities():
            return {key: [line["quantity"] for line in order["lines"]] for key, order in self.node.hub.records("orders").items()}
        run(self.connection, "create table heads as select id, 1 as version from unnest(array['A/1', 'B', 'C']) id")
        run(self.connection, "update heads set version = 100000 where id = 'C'")
        run(self.connection, "create table lines as select id as head, n, 10 as qty from heads, generate_series(1, 2) n")
        line = {"line": "n", "item": {"$const": "FRAME"}, "quantity": {"$decimal": "qty"}, "unit": {"$const": "EA"}}
        (self.node.adapters / "order.json").write_text(json.dumps({"mapping": "order", "version": 1, "records": [
            {"collection": "orders", "key": "/id",
             "value": {"order": "/id", "status": {"$const": "confirmed"}, "lines": {"$each": "/lines", "value": line}}}]}))
        (self.node.adapters / "erp.toml").write_text(f"""kind = "odbc"
            source = {{poll = "200ms", types = {{order = {{mapping = "order.json", messages = "states", newer = "arrival"}}}}}}
            [settings]
            connection = "{self.odbc}"
            [[settings.poll]]
            type = "order"
            table = "heads"
            key = "id"
            version_column = "version"
            lines = [{{table = "lines", join = {{head = "id"}}, key = "n"}}]""")
        self.wait(lambda: len(quantities()) == 3)
        run(self.connection, "update lines set qty = 4 where head = 'A/1' and n = 1")
        run(self.connection, "delete from lines where head = 'B' and n = 2")
        wait_until(lambda: quantities() == {"A/1": ["4", "10"], "B": ["10"], "C": ["10", "10"]}, 120, quantities, pause=1)


if __name__ == "__main__":
    run_tests(OPTIONS)
