"""The odbc adapter acknowledges only work that was done, and skips no row, on databases with awkward schemas and clocks."""
import functools
import json
import pathlib
import re
import unittest
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal

from tests.system.flows.hub_view import HubView
from tests.system.integration.odbc.odbc_test import OPTIONS, Database, Reader, document_of, effect
from tests.system.integration.odbc.servers import MARKERS, MariaDb, Postgres
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until

WARNING = "mainstay_warning"
ORDER = {"table": "heads", "columns": {"no": "/no"},
         "lines": [{"table": "items", "each": "/lines", "columns": {"unit": "unit"}}]}


def apply(adapter, key="order/1", **document):
    return adapter.ask("apply", effect=effect(key, **document))


class Cases(Database):
    def setUp(self):
        super().setUp()
        self.sql(MARKERS)
        self.sql("create table heads (no varchar(20) primary key)")

    def marking(self, **write):
        return self.writer(marker_table="markers", **write)

    def test_a_statement_that_changes_no_row_is_reported_or_refused(self):
        for key, statement in enumerate(("insert into heads select ? from heads", "insert into heads select ? from heads returning no",
                                         "/* cancel */ update heads set no = ?")):
            write = {"statement": statement, "parameters": ["/no"]}
            self.assert_verdict("refused", apply(self.marking(allow_no_rows=False, **write), f"a{key}"), "changed no row")
            self.assertIn(WARNING, apply(self.marking(**write), f"a{key}")["receipt"])
            self.assertIn(WARNING, self.marking(**write).ask("lookup", effect=effect(f"a{key}"))["receipt"], "as after a crash")
            self.assertNotIn(WARNING, apply(self.marking(allow_no_rows=True, **write), f"b{key}")["receipt"])
        for statement in ("insert into heads values (?) returning no", "delete from heads where no = ?"):
            self.assertNotIn(WARNING, apply(self.marking(statement=statement, parameters=["/no"]), statement)["receipt"])

    def test_an_idempotent_statement_may_change_no_row(self):
        self.sql("insert into heads values ('SO-1')")
        for statement in ("delete from heads where no <> ?", "delete from heads where no <> ? returning no", self.upsert,
                          "INSERT INTO heads SELECT ? WHERE NOT\n EXISTS(SELECT 1 FROM heads)"):
            self.assertNotIn(WARNING, apply(self.marking(statement=statement, parameters=["/no"]), statement)["receipt"])
        strict = self.marking(statement="delete from heads where no <> ? returning no", parameters=["/no"], allow_no_rows=False)
        self.assert_verdict("refused", apply(strict), "changed no row")
        from_table = "insert into heads select no from heads where not exists (select 1 from heads where no = ?)"
        self.assertIn(WARNING, apply(self.marking(statement=from_table, parameters=["/no"]))["receipt"])

    def test_version_zero_is_a_placeholder_unless_the_counter_continues_from_it(self):
        self.sql("create table parts (id int primary key, v int not null default 0)")
        for lowest in (1, 7):
            self.sql(f"insert into parts values (1, {lowest}), (2, 50), (3, 100)")
            reader = self.reader(version_column="v", overlap=5)
            reader.keys()
            for key in "45":
                self.sql(f"insert into parts (id) values ({key})")
                self.assertEqual([key], reader.keys())
            self.sql("insert into parts values (6, 1)")
            with self.assertRaisesRegex(Exception, "counter was reset"):
                reader.keys()
                reader.keys()
            self.sql("delete from parts")

    def test_a_renamed_adapter_finds_its_markers(self):
        write = [{"type": "order", "table": "heads", "columns": {"no": "/no"}, "marker_table": "markers"}]
        self.assert_verdict("done", apply(self.adapter(write=write)))
        self.assertEqual([True, False], [self.adapter(write=write, marker_name=name).ask("lookup", effect=effect())["found"]
                                         for name in ("driven", "other")])

    def test_rights_to_the_named_columns_are_enough(self):
        self.sql("create table parts (id varchar(20), name varchar(20), cost int, v int default 1)")
        self.sql(f"create user {self.user}")
        self.sql(f"grant select (id, name, v), insert (id, name) on parts to {self.user}")
        adapter = self.adapter(connection=self.server.odbc(self.database, "hub"),
                               poll=[{"type": "row", "table": "parts", "key": "ID", "columns": ["Name"], "version_column": "v"}],
                               write=[{"type": "order", "table": "parts", "key_column": "id", "columns": {"name": "/no"}}])
        self.assert_verdict("done", apply(adapter))
        self.assertEqual([{"name": "SO-1"}], [document_of(one) for one in Reader(adapter).messages()])

    def test_a_placeholder_is_read_like_null(self):
        for kind, placeholder in (*self.placeholders, (self.server.timestamp, "1900-01-01"), ("timestamp", "1970-01-01 08:00")):
            self.sql(f"create table parts (id int primary key, changed {kind} not null default '{placeholder}')")
            self.sql("insert into parts values (1, default), (2, '2025-01-01'), (3, '2025-02-01')")
            reader = self.reader(timestamp_column="changed")
            self.assertEqual(["1", "2", "3"], reader.keys() + reader.keys())
            self.sql("insert into parts (id) values (4)")
            self.sql("update parts set changed = '2025-02-02' where id = 1")
            self.assertEqual(["4", "1"], reader.keys(), (kind, placeholder))
            self.sql("drop table parts")

    def test_a_position_in_the_repeated_hour_hides_no_later_row(self):
        self.sql(f"create table parts (id int primary key, changed {self.server.timestamp} not null)")
        self.sql("insert into parts values (1, '2025-10-26 01:00'), (2, '2025-10-26 02:30'), (3, '2025-10-26 02:50')")
        reader = self.reader(timestamp_column="changed")
        reader.keys()
        self.sql("insert into parts values (4, '2025-10-26 02:10')")
        self.assertEqual(["4"], reader.keys())

    def test_a_restore_is_noticed_after_the_counter_has_caught_up(self):
        self.sql("create table parts (id int primary key, v int not null)")
        for restored in ("(4, 5), (5, 20), (6, 80), (7, 500)", "(5, 20), (6, 80), (7, 100), (8, 500)"):
            self.sql("insert into parts values (1, 1), (2, 20), (3, 80), (4, 100)")
            reader = self.reader(version_column="v", overlap=5)
            reader.keys()
            self.sql("delete from parts where id > 1")
            self.sql(f"insert into parts values {restored}")
            self.assertLessEqual({"5", "6", "7"}, set(self.reader(reader.position, version_column="v", overlap=5).keys()))
            self.sql("delete from parts")


class OnMariaDb(Cases, unittest.TestCase):
    Server, user = functools.partial(MariaDb, "Europe/Berlin"), "hub@'127.0.0.1'"
    upsert = "insert into heads values (?) on duplicate key update no = no"
    placeholders = [(kind, "0000-00-00") for kind in ("datetime", "timestamp", "date")]

    def test_an_error_with_the_state_of_a_warning_is_an_error(self):
        self.sql("create table items (unit enum('C62'))")
        self.sql("set sql_mode = 'STRICT_ALL_TABLES'")  # A procedure keeps the mode in which it was created.
        self.sql(self.server.procedure("book", "u text", "insert into heads values (u); select 1; insert into items values (u);"))
        for write in (ORDER, {"procedure": "book", "parameters": ["/no"]},
                      {"statement": "insert into items values (?)", "parameters": ["/no"]}):
            self.assert_verdict("refused", apply(self.marking(**write), lines=[{"unit": "C62"}, {"unit": "MTR"}]), "truncated")
        self.assertEqual([], self.sql("select 1 from heads union select 1 from items union select 1 from markers"))

    def test_a_real_warning_is_no_error(self):
        self.sql(self.server.procedure("book", "u text", "insert into heads values (u); signal sqlstate '01000';"))
        self.assert_verdict("done", apply(self.marking(procedure="book", parameters=["/no"])))

    def test_a_procedure_with_its_own_transaction_delivers_but_hides_no_failure(self):
        work = "start transaction; insert into heads values (n); commit;"
        self.sql(self.server.procedure("loud", "n text", work))
        self.sql(self.server.procedure("quiet", "n text", "declare exit handler for sqlexception rollback; " + work))
        for name, write in (("a", {"procedure": "loud"}), ("b", {"procedure": "quiet"}), ("c", {"statement": "call loud(?)"})):
            adapter = self.marking(parameters=["/no"], **write)
            for _ in range(2):
                self.assert_verdict("done", apply(adapter, name + "1"))
            self.assert_verdict("refused", apply(adapter, name))
            self.sql("delete from heads")
            self.assertFalse(adapter.ask("lookup", effect=effect(name))["found"])
            again = apply(adapter, name)
            self.assert_verdict("refused", again, "transaction of its own")
            self.sql(re.search("`(.*)`", again["detail"])[1])
            self.assert_verdict("done", apply(adapter, name))
            self.assertEqual([("SO-1",)], self.sql("delete from heads returning no"))

    def test_floating_point_with_a_scale_is_not_rounded(self):
        self.sql("create table parts (a double(10,2), b float(7,2) unsigned)")
        self.sql(self.server.procedure("book", "a double(10,2), b float(7,2)", "insert into parts values (a, b);"))
        for key, write in (("a", {"table": "parts", "columns": {"a": "/a", "b": "/b"}}),
                           ("b", {"procedure": "book", "parameters": ["/a", "/b"]})):
            adapter = self.marking(**write)
            self.assert_verdict("refused", apply(adapter, key, a="1.239"), "would round")
            self.assert_verdict("refused", apply(adapter, key, b=0.004), "would round")
            self.assert_verdict("done", apply(adapter, key, a="1.230", b=0.1))

    def test_a_trigger_may_change_a_value_but_not_round(self):
        self.sql("create table parts (ref text, no text, a decimal(9,3))")
        self.sql("create trigger tidy before insert on parts for each row "
                 "set new.no = lower(new.no), new.a = if(new.a, round(new.a), 0.05)")
        adapter = self.writer(table="parts", key_column="ref", columns={"no": "/no", "a": "/a"})
        self.assert_verdict("refused", apply(adapter, a="1.5"), "would round")
        self.assert_verdict("done", apply(adapter, a=0))

    def test_bits_take_a_number_as_a_number(self):
        self.sql("create table parts (ref text, a bit(8), b bit(8), c bit(16))")
        adapter = self.writer(table="parts", key_column="ref", columns={"a": "/a", "b": "/b"}, constants={"c": 12})
        self.assert_verdict("refused", apply(adapter, a=256))
        for _ in range(2):
            self.assert_verdict("done", apply(adapter, a=12, b="0c"))
        self.assertEqual([(12, 12, 12)], self.sql("select a + 0, b + 0, c + 0 from parts"))

    def test_text_continues_after_a_nul(self):
        self.sql("create table parts (id varchar(9) character set gbk, note text, v int)")
        rows = [{"id": f"件\0{n}", "note": "a\0" * 5000 * n, "v": 1} for n in range(3)]
        for row in rows:
            self.sql("insert into parts values (%s, %s, %s)", *row.values())
        self.assertEqual(rows, [document_of(one) for one in self.reader(version_column="v").messages(1)])

    def test_pages_that_end_in_the_repeated_hour_skip_no_row(self):
        self.sql("set time_zone = '+00:00'")
        self.sql("create table parts (id int primary key, v int default 1, changed timestamp(3) not null)")
        self.sql("insert into parts (id, changed) select seq, '2025-10-25 22:00:00.5' + interval (seq div 2) * 10 minute from seq_1_to_70")
        for _ in ("without an index", "with an index"):
            for poll in ({"timestamp_column": "changed"}, {"version_column": "v", "key": ["changed", "id"]}):
                rows = [document_of(one) for one in self.reader(**poll).messages()]
                self.assertEqual(list(range(1, 71)), [row["id"] for row in rows])
                self.assertEqual("2025-10-26T00:00:00.5", rows[0]["changed"], "documents have the local time")
            self.sql("alter table parts add key (changed, id)")
        self.assertEqual(["68", "69", "70"], self.reader('{"row": "2025-10-26T04:40:00"}', timestamp_column="changed").keys())


class OnPostgres(Cases, unittest.TestCase):
    Server, user, placeholders = Postgres, "hub", [("timestamptz", "-infinity")]
    upsert = "insert into heads values (?) on conflict do nothing"

    def test_a_trigger_that_drops_a_row_is_told_from_one_that_moves_it(self):
        self.sql("create table items (unit text); create table moved (unit text);"
                 "create function route() returns trigger language plpgsql as $$ begin "
                 "if new.unit = 'C62' then insert into moved values (new.unit); end if; return null; end $$;"
                 "create trigger route before insert on items for each row execute function route()")
        adapter = self.marking(**ORDER)
        self.assert_verdict("refused", apply(adapter, lines=[{"unit": "C62"}, {"unit": "MTR"}]), "did not insert")
        self.assertIn(WARNING, apply(adapter, lines=[{"unit": "C62"}])["receipt"])
        self.assertNotIn(WARNING, apply(self.marking(allow_no_rows=True, **ORDER), "b", no="b", lines=[{"unit": "C62"}])["receipt"])
        self.assertEqual([("C62",)] * 2, self.sql("select * from moved"))

    def test_an_order_that_outlasts_the_call_timeout_is_written_once(self):
        self.sql("create table items (unit text, slow text default pg_sleep(0.3)::text)")
        adapters = [self.adapter(1000, statement_timeout="30s", write=[{"type": "order", "marker_table": "markers", **ORDER}])
                    for _ in range(2)]
        with ThreadPoolExecutor() as pool:
            for result in pool.map(lambda adapter: apply(adapter, lines=[{"unit": "C62"}] * 5), adapters):
                self.assert_verdict("done", result)
        self.assertEqual([(5,)], self.sql("select count(*) from items"))

    def test_an_enum_can_be_pending_while_it_is_null(self):
        self.sql("create type state as enum ('new', 'sent'); create table parts (id int, state state);"
                 "insert into parts values (1, null), (2, 'new'), (3, 'sent')")
        reader = self.reader(status_column="state", pending=["", "new"], done="sent")
        self.assertEqual((["1", "2"], []), (reader.keys(), reader.keys()))

    def test_a_nested_domain_rounds_but_the_scale_of_a_parameter_does_not(self):
        self.sql("create domain cents as numeric(9,2); create domain price as cents; create table parts (a price, b numeric)")
        self.assert_verdict("refused", apply(self.marking(table="parts", columns={"a": "/a"}), a="1.239"), "would round")
        self.sql(self.server.procedure("book", "p price, q numeric(9,2)", "insert into parts values (p, q);"))
        adapter = self.marking(procedure="book", parameters=["/a", "/b"])
        self.assert_verdict("refused", apply(adapter, a="1.239"), "would round")
        self.assert_verdict("done", apply(adapter, b="1.239"))
        self.assertEqual([(Decimal("1.239"),)], self.sql("select b from parts"))

    def test_the_hub_reports_an_unreadable_table_and_an_empty_write_and_continues(self):
        directory = pathlib.Path(scratch.make("odbc-proof")).resolve()
        self.addCleanup(scratch.remove, directory)
        adapters = directory / "adapters"
        adapters.mkdir()
        cluster = Cluster(directory / "cluster", nodes=1, build=OPTIONS.build, options={"adapters.directory": str(adapters)})
        self.addCleanup(cluster.stop)
        cluster.prepare()
        cluster.start()
        cluster.declare("parts")
        self.sql("create table b as select generate_series(1, 2) as id")
        key = {"$text": "/id"}
        for name, rules in (("in", {"records": [{"collection": "parts", "key": key, "value": {"id": "/id"}}]}),
                            ("out", {"effects": [{"type": "order", "key": key, "subject": {"$const": "s"}, "document": {"id": "/id"}}]})):
            (adapters / f"{name}.json").write_text(json.dumps({"mapping": name, "version": 1, **rules}), encoding="utf-8")
        polls = "".join(f'[[settings.poll]]\ntype = "{name}"\ntable = "{name}"\nkey = "id"\nversion_column = "id"\n' for name in "ab")
        (directory / "wms.toml").write_text(
            f'kind = "odbc"\n[settings]\nconnection = "{self.server.odbc(self.database)}"\n{polls}'
            '[[settings.write]]\ntype = "order"\nstatement = "insert into heads select no from heads"\nmarker_table = "markers"\n'
            '[source]\npoll = "200ms"\ntypes.a = {mapping = "in.json", messages = "states", newer = "arrival"}\n'
            'types.b = {mapping = "in.json", messages = "states", newer = "arrival"}\n'
            '[[export]]\ncollection = "parts"\nmapping = "out.json"\n',
            encoding="utf-8")
        (directory / "wms.toml").rename(adapters / "wms.toml")
        hub = HubView(cluster.endpoints)

        def trouble():
            return "".join(path.get("trouble", "") for path in hub.ask("/v1/adapters/wms")["paths"])
        wait_until(lambda: [one["state"] for one in hub.effects().values()] == ["acknowledged"] * 2, 60, "both operations", pause=0.2)
        self.assertEqual([True] * 2, ["changed no row" in letter["reason"] for letter in hub.letters().values()])
        self.assertIn("cannot read table a", trouble())
        self.sql("create table a as select 3 as id")
        wait_until(lambda: "3" in hub.records("parts") and not trouble(), 60, "the repaired table", pause=0.2)


if __name__ == "__main__":
    run_tests(OPTIONS)
