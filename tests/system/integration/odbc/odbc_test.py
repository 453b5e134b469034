"""The odbc adapter on real MariaDB and PostgreSQL servers, through their own ODBC drivers.

    /usr/bin/python3 -m tests.system.integration.odbc.odbc_test --build DIR [-k name]"""
import argparse
import itertools
import json
import os
import signal
import tempfile
import unittest
from decimal import Decimal

from tests.system.integration.driver import Adapter, AdapterError
from tests.system.integration.odbc.servers import MARKERS, MariaDb, Postgres, run
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")
NUMBERS = itertools.count()
CHINESE = "六角螺栓 𠮷 M8'; --"
AMOUNT = "1234567890123456789012345678.0123456789"


def document_of(message):
    return json.loads(message["body"], parse_float=Decimal)


def effect(key="order/1", **document):
    return {"key": key, "type": "order", "subject": "1", "document": {"no": "SO-1", **document}}


class Reader:
    """Fetches as the hub does, and keeps the position."""

    def __init__(self, adapter, position=""):
        self.adapter, self.position = adapter, position

    def messages(self, most=3):
        found = []
        while True:
            page = self.adapter.fetch(self.position, most)
            found += page["messages"]
            self.position = page["position"]
            self.adapter.ask("acknowledge", position=self.position)
            if not page["more"]:
                return found

    def keys(self, most=3):
        return [message["id"].removeprefix("row/") for message in self.messages(most)]


class Database:
    """Each test has a database of its own."""

    @classmethod
    def setUpClass(cls):
        cls.server = cls.Server()
        cls.addClassCleanup(cls.server.stop)
        cls.server.start()

    def setUp(self):
        self.database = f"plant{next(NUMBERS)}"
        self.server.create(self.database)
        self.connection = self.connect()

    def connect(self, autocommit=True):
        connection = self.server.connect(self.database, autocommit)
        self.addCleanup(connection.close)
        return connection

    def sql(self, text, *values):
        return run(self.connection, text, *values)

    def adapter(self, call_timeout_ms=30_000, **settings):
        adapter = Adapter(OPTIONS.build, "odbc", {"connection": self.server.odbc(self.database), "connect_timeout": "30s", **settings},
                          call_timeout_ms)
        self.addCleanup(adapter.close)
        return adapter

    def reader(self, position="", **poll):
        return Reader(self.adapter(poll=[{"type": "row", "table": "parts", "key": "id", **poll}]), position)

    def writer(self, zone="+08:00", **write):
        return self.adapter(write=[{"type": "order", **write}], **({"zone": zone} if zone else {}))

    def assert_verdict(self, verdict, result, detail=""):
        self.assertEqual(verdict, result["verdict"], result)
        self.assertIn(detail, result["detail"])

    def assert_fails(self, text, call):
        with self.assertRaises(AdapterError) as raised:
            call()
        self.assertIn(text, str(raised.exception))


class Cases(Database):
    """What must hold for every database."""

    # --- polling ---

    def versioned(self, count, **poll):
        self.sql("create table parts (id bigint primary key, v bigint not null, note varchar(20))")
        self.sql(f"insert into parts (id, v) select seq, seq * 10 from {self.server.numbers(count)}")
        return self.reader(version_column="V", **poll)

    def test_values_are_read_exactly(self):
        self.sql(f"create table parts (id bigint, 名称 text, amount decimal(38,10), code char(6), seen {self.server.timestamp}, day date, "
                 f"raw {self.server.binary}, ratio double precision, nothing varchar(5), blank varchar(5))")
        long_text = CHINESE * 2000
        self.sql("insert into parts values (9007199254740993, %s, %s, '007', '2026-01-02 03:04:05.000600', '2026-01-02', %s, 0.1, "
                 "null, '')", long_text, Decimal(AMOUNT), b"\x00\xff")
        message, = self.reader(version_column="id").messages()
        self.assertEqual({"id": 9007199254740993, "名称": long_text, "amount": Decimal(AMOUNT), "code": "007", "day": "2026-01-02",
                          "seen": "2026-01-02T03:04:05.0006", "raw": "00ff", "ratio": Decimal("0.1"), "nothing": None, "blank": ""},
                         document_of(message))

    def test_pages_miss_no_row_of_one_version(self):
        """The keys need all their digits, and sort differently in the database than in bytes."""
        self.sql(f"create table parts (id bigint, line varchar(20), raw {self.server.binary}, v int not null)")
        keys = list(itertools.product([9007199254740992, 9007199254740993], ["a/b", "B", "c-1", CHINESE], [b"\x01", b"\xf0"]))
        for key in keys:
            self.sql("insert into parts values (%s, %s, %s, 7)", *key)
        reader = self.reader(version_column="v", key=["id", "line", "raw"])
        messages = reader.messages()
        self.assertEqual((len(keys), len(keys)), (len(messages), len({message["id"] for message in messages})))
        for message in messages:
            again = reader.adapter.ask("backfill", type="row", **{"from": message["id"], "to": message["id"]})
            self.assertEqual([message], again["messages"])
        self.assert_fails("several rows with the key", self.reader(version_column="v").messages)

    def test_a_late_commit_is_read_and_the_overlap_is_not_delivered_twice(self):
        reader = self.versioned(10, overlap=25)
        late = self.connect(autocommit=False)
        run(late, "insert into parts (id, v) values (11, 95)")
        self.assertEqual([str(number) for number in range(1, 11)], reader.keys())
        position = reader.position
        self.assertEqual(([], position), (reader.keys(), reader.position))
        late.commit()
        self.sql("update parts set v = 101, note = 'edited' where id = 2")
        self.assertEqual(["11", "2"], reader.keys())
        self.assertEqual(["8", "9", "11", "10", "2"], Reader(reader.adapter, position).keys(), "nothing depends on its memory")

    def test_rows_that_appear_before_the_window_are_read_with_a_warning(self):
        reader = self.versioned(10, overlap=5)
        self.sql("insert into parts (id, v) values (99, 1000000)")
        reader.keys()
        self.sql("insert into parts (id, v) values (11, 110)")
        self.assertEqual(["11"], reader.keys())
        self.assertIn("reading table parts again", reader.adapter.log_text())

    def test_deletions_do_not_stop_reading_but_a_restore_does(self):
        reader = self.versioned(10, overlap=5)
        reader.keys()
        self.sql("delete from parts where id > 8")
        reader.keys()
        self.sql("insert into parts (id, v) values (11, 110)")
        self.assertEqual(["11"], reader.keys())
        self.sql("delete from parts where id > 3")
        reader.keys()
        self.sql("insert into parts (id, v) values (20, 40)")
        self.assert_fails("mainstay flow position driven --reset", reader.keys)
        self.sql("insert into parts (id, v) values (21, 500)")
        self.assert_fails("was restored", self.reader(reader.position, version_column="v").keys)
        self.assertEqual(["1", "2", "3", "20", "21"], self.reader(version_column="v").keys())

    def test_a_position_can_be_set_and_belongs_to_its_column(self):
        reader = self.versioned(10, overlap=5)
        reader.position = '{"row": 90}'
        self.assertEqual(["9", "10"], reader.keys())
        self.assert_fails("the definition now polls", self.reader(reader.position, version_column="id").keys)
        self.assert_fails("Its columns are: id, v, note", self.reader(version_column="version").keys)

    def test_timestamps_may_be_missing_in_the_future_or_in_the_past(self):
        self.sql(f"create table parts (id int primary key, changed {self.server.timestamp} null)")
        self.sql(f"insert into parts select seq, localtimestamp(6) from {self.server.numbers(5)}")
        self.sql("insert into parts values (6, null), (7, '2099-01-01'), (8, '2020-01-01')")
        reader = self.reader(timestamp_column="changed", overlap="1h")
        self.assertEqual(["6", "8", "1", "2", "3", "4", "5", "7"], reader.keys())
        self.sql("insert into parts values (9, localtimestamp(6) - interval '10' minute), (10, null)")
        self.assertEqual(["10", "9"], reader.keys())
        self.sql("insert into parts values (11, '1970-01-01')")
        self.assertEqual(["11"], reader.keys())
        past = reader.adapter.ask("backfill", type="row", **{"from": "2019-12-31", "to": "2020-01-02"})
        self.assertEqual(["row/8"], [message["id"] for message in past["messages"]])

    def test_only_rows_that_were_read_and_have_not_changed_are_marked(self):
        self.sql("create table parts (id int primary key, state char(1), amount int)")
        self.sql("insert into parts values (2, 'N', 1), (3, 'N', 1), (4, 'X', 1), (6, 'N', 1), (7, 'N', 1)")
        poll = {"status_column": "state", "pending": "N", "done": "Y"}
        page = self.reader(**poll).adapter.fetch("", 3)
        self.sql("insert into parts values (1, 'N', 1), (5, 'N', 1)")
        self.sql("update parts set amount = 2 where id = 3")
        reader = self.reader(page["position"], **poll)
        reader.adapter.ask("acknowledge", position=page["position"])
        self.assertEqual([(2,), (6,)], self.sql("select id from parts where state = 'Y' order by id"))
        self.assertEqual(["7", "1", "3", "5"], reader.keys() + reader.keys())
        self.assertEqual([(4,)], self.sql("select id from parts where state <> 'Y'"))
        again = reader.adapter.ask("backfill", type="row")["messages"]
        self.assertEqual(6, len(again))
        self.assertIn(page["messages"][0], again, "a resync recognizes a marked row")

    def test_a_status_can_be_null_and_a_view_can_be_read_without_marking(self):
        self.sql("create table parts (id int primary key, sent int, plant int)")
        self.sql("insert into parts values (1, null, 1), (2, 0, 1), (3, 1, 1), (4, 0, 2)")
        self.sql("create view open_parts as select * from parts")
        reader = self.reader(table="open_parts", status_column="sent", pending=[0, ""], where="plant = 1")
        self.assertEqual((["1", "2"], []), (reader.keys(), reader.keys()))
        self.assertEqual(["1", "2", "4"], self.reader(status_column="sent", pending=[0, ""], done=1).keys())
        self.assertEqual([(4,)], self.sql("select count(*) from parts where sent = 1"))

    def test_a_row_stays_pending_while_its_truncated_dead_letter_is_open(self):
        self.sql("create table parts (id int primary key, state char(1), a text, b text, c text, d text)")
        self.sql("insert into parts (id, state) values (1, 'N'), (2, 'N')")
        self.sql("update parts set " + ", ".join(f"{name} = repeat('\"', 50000)" for name in "abcd"))
        reader = self.reader(status_column="state", pending="N", done="Y")
        page = reader.adapter.fetch("", 3)
        reader.adapter.ask("truncated", names=["{id}@{version}".format(**page["messages"][0])])
        reader.position = page["position"]
        reader.adapter.ask("acknowledge", position=reader.position)
        self.assertEqual((["1"], []), (reader.keys(), reader.keys()))
        self.assertEqual([(1,)], self.sql("select id from parts where state = 'N'"))
        reader.adapter.ask("truncated", names=[])
        self.assertEqual(["1"], reader.keys())
        self.assertEqual([], self.sql("select id from parts where state = 'N'"))

    def test_a_failure_to_mark_is_reported_by_the_next_fetch(self):
        self.sql("create table parts (id int primary key, state char(1) check (state <> 'Y'))")
        self.sql("insert into parts values (1, 'N')")
        reader = self.reader(status_column="state", pending="N", done="Y")
        self.assert_fails("cannot mark the rows of table parts", reader.keys)
        self.assert_fails("cannot mark", lambda: reader.adapter.fetch(reader.position))

    def test_reconciliation_sees_tables_and_queries(self):
        self.versioned(2500)
        adapter = self.adapter(poll=[{"type": "row", "table": "parts", "key": "id", "version_column": "v"}],
                               observe={"sums": "select mod(id, 2) as id, sum(v) as total from parts group by mod(id, 2);"})
        self.assertEqual(2500, len({item["id"] for item in adapter.observe("row")}))
        self.assertEqual([{"id": 0, "total": 15637500}, {"id": 1, "total": 15625000}],
                         [item["document"] for item in adapter.observe("sums")])

    # --- writing ---

    def staging(self, **write):
        self.sql(f"create table staging (id {self.server.serial}, ref varchar(100), no varchar(8), name varchar(40), "
                 f"amount decimal(38,10), due {self.server.timestamp} null, urgent boolean, body text, state char(1))")
        self.sql("create table staging_lines (ref varchar(100), item varchar(20) not null, pieces int)")
        self.sql(MARKERS)
        columns = {name: "/" + name for name in ("no", "name", "amount", "due", "urgent", "body")}
        return self.writer(**{"table": "staging", "columns": columns, "constants": {"state": "N"}, **write})

    def test_a_key_column_lets_an_operation_happen_once(self):
        adapter = self.staging(key_column="ref", receipt="id")
        order = effect(name=CHINESE, amount=AMOUNT, due="2026-01-02T03:04:05.5Z", urgent=True, body=CHINESE * 1000)
        self.assertFalse(adapter.ask("lookup", effect=order)["found"])
        self.assertEqual({"reference": "1"}, adapter.ask("apply", effect=order)["receipt"])
        self.sql("update staging set state = 'Y'")
        self.assertEqual({"reference": "1", "repeated": True}, adapter.ask("apply", effect=order)["receipt"])
        self.assertTrue(adapter.ask("lookup", effect=order)["found"])
        self.assert_verdict("conflict", adapter.ask("apply", effect=effect(name="other")), "different content")
        (name, amount, due, urgent, body), = self.sql("select name, amount, due, urgent, body from staging")
        self.assertEqual((CHINESE, Decimal(AMOUNT), "2026-01-02T11:04:05.500000", True, CHINESE * 1000),
                         (name, amount, due.isoformat(), urgent, body))
        self.assert_verdict("done", adapter.ask("apply", effect=effect("ORDER/1", name="")))
        self.assertEqual([("",)], self.sql("select name from staging where id > 1"), "a key in other case is another operation")

    def test_what_a_column_would_change_is_refused(self):
        adapter = self.staging(key_column="ref", zone=None)
        for document, detail in (({"amount": "0.00000000001"}, "would round"), ({"amount": "1,5"}, "requires a number"),
                                 ({"due": "2026-01-02T03:04:05Z"}, "zone ="), ({"due": "01.02.2026"}, "ISO date"),
                                 ({"due": "10.11.12"}, "ISO date"), ({"no": "much too long"}, "")):
            self.assert_verdict("refused", adapter.ask("apply", effect=effect(**document)), detail)
        self.assertEqual([], self.sql("select * from staging"))
        self.assert_verdict("refused", self.writer(table="absent", columns={"a": "/no"}, key_column="k").ask("apply", effect=effect()))

    def test_a_header_and_its_lines_are_written_together_with_their_marker(self):
        lines = [{"table": "staging_lines", "each": "/lines", "columns": {"ref": "/no", "item": "item", "pieces": "quantity"}}]
        adapter = self.staging(marker_table="markers", lines=lines)
        self.assert_verdict("refused", adapter.ask("apply", effect=effect(lines=[{"item": "A"}, {}])))
        self.assertEqual([], self.sql("select 1 from staging union select 1 from staging_lines union select 1 from markers"))
        order = effect(lines=[{"item": "A", "quantity": "12.000"}, {"item": "B", "quantity": 3}])
        self.assert_verdict("done", adapter.ask("apply", effect=order))
        self.sql("delete from staging")
        self.assertTrue(adapter.ask("apply", effect=order)["receipt"]["repeated"])
        self.assertEqual([("SO-1", "A", 12), ("SO-1", "B", 3)], self.sql("select * from staging_lines order by item"))
        self.assert_verdict("conflict", adapter.ask("apply", effect=effect(lines=[])))

    def booking(self, **write):
        self.sql(f"create table booked (id {self.server.serial}, ref varchar(100), name varchar(40), pieces int)")
        self.sql(self.server.procedure("book", "p_ref varchar(100), p_name varchar(40), p_pieces int",
                                       "insert into booked (ref, name, pieces) values (p_ref, p_name, p_pieces); "
                                       f"if p_pieces < 0 then {self.server.raise_error('no such stock')} end if;"))
        self.sql(MARKERS)
        return self.caller(**write)

    def caller(self, **write):
        return self.writer(procedure="book", parameters=["$key", "/name", "/pieces"], **write)

    def test_a_procedure_is_called_once(self):
        marked = self.booking(marker_table="markers")
        looked_up = self.caller(lookup="select id, ref from booked where ref = ?")
        for key, adapter in (("a", marked), ("b", looked_up)):
            self.assert_verdict("refused", adapter.ask("apply", effect=effect(key, pieces=-1)), "no such stock")
            self.assert_verdict("refused", adapter.ask("apply", effect=effect(key, pieces="1.5")), "whole numbers")
            for _ in range(2):
                self.assert_verdict("done", adapter.ask("apply", effect=effect(key, name=CHINESE, pieces="2.0")))
        self.assertEqual([("a", CHINESE, 2), ("b", CHINESE, 2)], self.sql("select ref, name, pieces from booked order by id"))

    def test_a_lookup_must_identify_the_operation(self):
        blind = self.booking(lookup="select ref from booked where ref = ? and 1 = 0")
        self.assert_verdict("refused", blind.ask("apply", effect=effect()), "cannot find what it has just written")
        self.sql("insert into booked (ref) values ('another')")
        for lookup in ("select count(*) from booked where ref = ?", "select ref from booked where ref <> ?"):
            adapter = self.caller(lookup=lookup)
            self.assert_verdict("unparsable", adapter.ask("apply", effect=effect()), "unknown whether")
            self.assertRaises(AdapterError, adapter.ask, "lookup", effect=effect())
        self.assertEqual([("another",)], self.sql("select ref from booked"))

    def test_a_statement_runs_once(self):
        self.booking(marker_table="markers")
        self.sql("insert into booked (ref, pieces) values ('SO-1', 1)")
        adapter = self.writer(statement="update booked set pieces = pieces + 1 where ref = ?", parameters=["/no"], marker_table="markers")
        for _ in range(2):
            self.assert_verdict("done", adapter.ask("apply", effect=effect()))
        self.assertEqual([(2,)], self.sql("select pieces from booked"))

    def test_an_update_must_find_its_row(self):
        self.booking(marker_table="markers")
        write = {"statement": "UPDATE booked set pieces = 1 where ref = ?", "parameters": ["/no"], "marker_table": "markers"}
        self.assert_verdict("refused", self.writer(**write).ask("apply", effect=effect()), "changed no row")
        self.assertEqual([], self.sql("select * from markers"))
        self.assert_verdict("done", self.writer(allow_no_rows=True, **write).ask("apply", effect=effect()))

    def test_simultaneous_calls_write_one_row_without_a_unique_index(self):
        first = self.staging(key_column="ref")
        adapters = [first, *(self.writer(table="staging", columns={"no": "/no"}, key_column="ref") for _ in range(3))]
        for number in range(10):
            for adapter in adapters:
                adapter.send("apply", effect=effect(f"order/{number}"))
            self.assertEqual(["done"] * 4, [adapter.answer()["verdict"] for adapter in adapters])
        self.assertEqual([(10,)], self.sql("select count(*) from staging"))

    def test_a_frozen_server_is_given_up_and_nothing_is_doubled(self):
        self.staging(key_column="ref")
        write = {"type": "order", "table": "staging", "columns": {"no": "/no"}, "key_column": "ref"}
        adapter = self.adapter(write=[write], statement_timeout="1s", connect_timeout="1s")

        def is_done(key):
            return adapter.ask("apply", effect=effect(key))["verdict"] == "done"
        wait_until(lambda: is_done("a"), 60, "the first operation")
        processes = self.server.processes()
        self.signal_all(processes, signal.SIGSTOP)
        try:
            for _ in ("on the open connection", "while connecting"):
                self.assert_verdict("transient", adapter.ask("apply", effect=effect("b")))
        finally:
            self.signal_all(processes, signal.SIGCONT)
        wait_until(lambda: is_done("b"), 60, "the operation after the pause")
        self.assertEqual([(2,)], self.sql("select count(*) from staging"))

    @staticmethod
    def signal_all(processes, number):
        for pid in processes:
            try:
                os.kill(pid, number)
            except ProcessLookupError:
                pass

    def test_a_lost_connection_is_transient(self):
        adapter = self.staging(key_column="ref")
        self.assert_verdict("done", adapter.ask("apply", effect=effect("a")))
        self.end_other_sessions()
        self.assertIn(adapter.ask("apply", effect=effect("b"))["verdict"], ("transient", "done"))
        self.assert_verdict("done", adapter.ask("apply", effect=effect("b")))


class OnMariaDb(Cases, unittest.TestCase):
    Server = MariaDb

    def end_other_sessions(self):
        for session, in self.sql("select id from information_schema.processlist where db = database() and id <> connection_id()"):
            self.sql(f"kill {session}")

    def test_old_tables_do_not_lose_text_or_half_an_operation(self):
        self.sql("create table legacy (ref varchar(40), name varchar(40), flag bit(1)) engine MyISAM character set latin1")
        self.sql(MARKERS)
        write = {"table": "legacy", "columns": {"name": "/name", "flag": "/flag"}}
        keyed = self.writer(key_column="ref", **write)
        self.assert_verdict("refused", keyed.ask("apply", effect=effect(name="螺栓")))
        self.assert_verdict("done", keyed.ask("apply", effect=effect(name="Müller", flag=True)))
        self.assert_verdict("refused", self.writer(marker_table="markers", **write).ask("apply", effect=effect()), "MyISAM")
        message, = self.reader(table="legacy", key="ref", status_column="flag", pending=True).messages()
        self.assertEqual({"ref": "order/1", "name": "Müller", "flag": True}, document_of(message))

    def test_an_enum_in_the_key_skips_no_row(self):
        self.sql("create table parts (area enum('raw', 'finished'), no int, v int not null, primary key (area, no))")
        self.sql("insert into parts select if(seq < 5, 'raw', 'finished'), seq, 1 from seq_1_to_7")
        self.assertEqual(["finished/5", "finished/6", "finished/7", "raw/1", "raw/2", "raw/3", "raw/4"],
                         self.reader(version_column="v", key=["area", "no"]).keys())

    def test_a_float_keeps_its_digits(self):
        self.sql("create table parts (id int primary key, amount float)")
        self.sql("insert into parts values (1, 1234569), (2, 12345.67), (3, 0.1)")
        self.assertEqual([1234569, Decimal("12345.67"), Decimal("0.1")],
                         [document_of(message)["amount"] for message in self.reader(version_column="id").messages()])

    def test_a_float_key_is_compared_exactly(self):
        self.sql("create table parts (size float, no int, v int not null default 1, state char(1) default 'N', primary key (size, no))")
        rows = [(size, no) for size in ("0.1", "0.7", "12345.67") for no in (1, 2)]
        self.sql("insert into parts (size, no) values " + ", ".join(f"({size}, {no})" for size, no in rows))
        keys = [f"{size}/{no}" for size, no in rows]
        self.assertEqual(keys, self.reader(version_column="v", key=["size", "no"]).keys())
        self.assertEqual(keys, self.reader(status_column="state", pending=["N"], done="Y", key=["size", "no"]).keys())
        self.assertEqual([("Y",)], self.sql("select distinct state from parts"))

    def test_a_timestamp_stores_the_instant_and_nothing_is_guessed(self):
        self.sql("set global time_zone = '+08:00'")
        self.addCleanup(self.sql, "set global time_zone = 'SYSTEM'")
        self.sql("create table parts (ref varchar(20), due timestamp null, clock datetime, area enum('a', '7'), built year, pieces int)")
        adapter = self.writer(table="parts", key_column="ref",
                              columns={"due": "/due", "clock": "/due", "area": "/area", "built": "/built", "pieces": "/pieces"})
        for document, detail in (({"area": 2}, "name of a member"), ({"built": 26}, "four digits"), ({"pieces": "1.5"}, "type int")):
            self.assert_verdict("refused", adapter.ask("apply", effect=effect(**document)), detail)
        for _ in range(2):
            self.assert_verdict("done", adapter.ask("apply", effect=effect(due="2026-01-01T10:00:00Z", area=7, built=2026)))
        self.assertEqual([(1767261600, 18, "7")], self.sql("select unix_timestamp(due), hour(clock), area from parts"))

    def test_a_zero_date_does_not_break_paging(self):
        self.sql("create table parts (id int primary key, changed datetime not null)")
        self.sql("insert into parts select seq, '0000-00-00' from seq_1_to_7")
        self.assertEqual(7, len(self.reader(timestamp_column="changed").keys()))

    def test_a_parameter_is_not_rounded(self):
        self.sql(MARKERS)
        self.sql(self.server.procedure("price", "p decimal(9,2), t datetime", "select p; select t;"))
        adapter = self.writer(procedure="price", parameters=["/price", "/time"], marker_table="markers")
        self.assert_verdict("refused", adapter.ask("apply", effect=effect(price="1.005")), "would round")
        self.assert_verdict("done", adapter.ask("apply", effect=effect(price="1.5", time="2026-01-02T03:04:05.5Z")))

    def test_the_password_comes_from_a_file(self):
        self.versioned(1)
        password = "p;w} =密"
        self.sql("create user hub@'127.0.0.1' identified by %s", password)
        self.sql("grant select on parts to hub@'127.0.0.1'")
        with tempfile.NamedTemporaryFile("w", encoding="utf-8") as file:
            adapter = self.adapter(connection=self.server.odbc(self.database, "hub"), password_file=file.name,
                                   poll=[{"type": "row", "table": "parts", "key": "id", "version_column": "v"}])
            self.assert_fails("unauthorized", adapter.fetch)
            print(password, file=file, flush=True)
            self.assertEqual(["1"], Reader(adapter).keys())


class OnPostgres(Cases, unittest.TestCase):
    Server = Postgres

    def end_other_sessions(self):
        self.sql("select pg_terminate_backend(pid) from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()")

    def test_money_is_a_number(self):
        self.sql("create table parts (id int primary key, price money)")
        self.sql("insert into parts values (1, 1234.56)")
        message, = self.reader(version_column="id").messages()
        self.assertEqual(Decimal("1234.56"), document_of(message)["price"])

    def test_time_zones_and_unlimited_numbers_are_exact(self):
        self.sql(f"alter database {self.database} set timezone = 'Asia/Shanghai'")
        self.sql("create table parts (id text, changed timestamptz, amount numeric, ok boolean, body jsonb)")
        adapter = self.writer(table="parts", key_column="id",
                              columns={"changed": "/time", "amount": "/amount", "ok": "/ok", "body": "$document"})
        for key, time in itertools.product("abcd", ["2026-01-02T08:00:00+08:00"] * 2):
            self.assert_verdict("done", adapter.ask("apply", effect=effect(key, time=time, amount=AMOUNT, ok=False)))
        reader = self.reader(timestamp_column="changed", columns=["changed", "amount", "ok"])
        self.assertEqual([{"changed": "2026-01-02T00:00:00Z", "amount": Decimal(AMOUNT), "ok": False}] * 4,
                         [document_of(message) for message in reader.messages()])
        self.sql("insert into parts (id, changed) values ('e', now())")
        self.assertEqual(["e"], reader.keys())


if __name__ == "__main__":
    run_tests(OPTIONS)
