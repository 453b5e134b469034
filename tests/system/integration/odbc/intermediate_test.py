"""An ERP's intermediate tables on real servers: one row per line, rejections that are written back, and rows from a column table."""
import json
import pathlib
import unittest

from tests.system.flows.hub_view import HubView
from tests.system.integration.odbc.odbc_test import OPTIONS, Database, document_of, effect
from tests.system.integration.odbc.servers import MARKERS, MariaDb, Postgres
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until

MAPPING = {"mapping": "part", "version": 1, "records": [{"collection": "parts", "key": "/id", "value": {"name": "/name"}}]}
DEFINITION = """kind = "odbc"
[source]
poll = "100ms"
types = {{part = {{mapping = "part.json", messages = "states", newer = "arrival"}}}}
[settings]
connection = "{connection}"
[[settings.poll]]
type = "part"
table = "parts"
key = "id"
status_column = "flag"
pending = 0
done = 1
rejected = 2
reason_column = "错误信息"
"""


def lines_of(messages):
    return [[row["id"] for row in document_of(message)["rows"]] for message in messages]


class Cases(Database):
    def grouped(self, rows, **poll):
        self.sql("create table parts (id int primary key, no varchar(9), total int, flag int)")
        self.sql("insert into parts values " + rows)
        return self.reader(group_by="no", **(poll or {"status_column": "flag", "pending": 0, "done": 1}))

    def test_a_group_is_whole_wherever_the_page_ends(self):
        reader = self.grouped("(1, '单1', 3, 0), (2, '单2', 1, 0), (3, '单1', 3, 0), (4, '单1', 3, 0)")
        self.assertEqual([[1, 3, 4], [2]], lines_of(reader.messages(most=2)))
        self.assertEqual([(1,)], self.sql("select distinct flag from parts"))
        self.sql("update parts set flag = 0 where id = 3")
        self.assertEqual([[1, 3, 4]], lines_of(reader.messages()))
        self.assertEqual(["row/单1", "row/单2"], [item["id"] for item in reader.adapter.observe("row")])

    def test_a_group_waits_for_its_drafts_and_its_transaction(self):
        reader, clerk = self.grouped("(1, 'A', 2, 0), (2, 'A', 2, null)"), self.connect(autocommit=False)
        clerk.cursor().execute("insert into parts values (3, 'B', 2, 0)")
        self.assertEqual([], reader.messages())
        clerk.cursor().execute("insert into parts values (4, 'B', 2, 0)")
        clerk.commit()
        self.sql("update parts set flag = 0 where id = 2")
        self.assertEqual([[1, 2], [3, 4]], lines_of(reader.messages()))

    def test_a_group_can_wait_for_its_declared_number_of_rows(self):
        reader = self.grouped("(1, 'A', 2, 0)", status_column="flag", pending=0, done=1,
                              where="total = (select count(*) from parts o where o.no = t.no)")
        self.assertEqual([], reader.messages())
        self.sql("insert into parts values (2, 'A', 2, 0)")
        self.assertEqual([[1, 2]], lines_of(reader.messages()))
        self.assertEqual([(1,)], self.sql("select distinct flag from parts"))

    def test_a_row_that_arrives_before_the_mark_is_not_marked(self):
        reader = self.grouped("(1, 'A', 2, 0)")
        page = reader.adapter.fetch()
        self.sql("insert into parts values (2, 'A', 2, 0)")
        reader.adapter.ask("acknowledge", position=page["position"])
        self.assertEqual([(0,)], self.sql("select distinct flag from parts"))

    def test_the_database_decides_which_rows_form_a_group(self):
        reader = self.grouped("(1, 'a', 2, 0), (2, 'A', 2, 0)")
        (groups,), = self.sql("select count(distinct no) from parts")
        self.assertEqual([[1, 2]] if groups == 1 else [[1], [2]], sorted(lines_of(reader.messages())))

    def test_the_rows_of_a_document_are_inserted_together_and_once(self):
        self.sql(MARKERS)
        self.sql(f"create table 发货 (ref varchar(20), 物料 varchar(9) not null, 数量 decimal(9,2), 时间 {self.server.timestamp}, flag int)")
        rows = [{"物料": "螺栓", "数量": 1.5, "时间": "2026-01-09 07:05:00"}, {"物料": "螺母", "数量": 2, "时间": None}]
        for name, proof in (("a", {"marker_table": "markers"}), ("b", {"key_column": "ref"})):
            self.sql("delete from 发货")
            adapter = self.writer(zone=None, table="发货", constants={"flag": 0}, **proof)
            self.assert_verdict("refused", adapter.ask("apply", effect=effect(name, rows=[*rows, {"物料": "垫圈", "数量": 0.001}])))
            self.assert_verdict("refused", adapter.ask("apply", effect=effect(name, rows=[{"颜色": "红"}])), "颜色")
            for _ in range(2):
                self.assert_verdict("done", adapter.ask("apply", effect=effect(name, rows=rows)))
            self.assertEqual([("螺栓", "2026-01-09 07:05:00", 0), ("螺母", "None", 0)],
                             [(item, str(time), flag) for item, time, flag in self.sql("select 物料, 时间, flag from 发货 order by 数量")])

    def test_a_row_learns_of_its_rejection_and_is_read_again(self):
        self.sql("create table parts (id varchar(9) primary key, name varchar(20), flag int, 错误信息 varchar(30))")
        home = pathlib.Path(scratch.make("odbc-intermediate")).resolve()
        self.addCleanup(scratch.remove, home)
        (home / "adapters").mkdir()
        (home / "adapters/part.json").write_text(json.dumps(MAPPING), encoding="utf-8")
        (home / "adapters/erp.toml").write_text(DEFINITION.format(connection=self.server.odbc(self.database)), encoding="utf-8")
        cluster = Cluster(home / "cluster", nodes=1, build=OPTIONS.build, options={"adapters.directory": str(home / "adapters")})
        self.addCleanup(cluster.stop)
        cluster.start()
        hub = HubView(cluster.endpoints)

        def allow(length):
            cluster.declare("parts", schema={"type": "object", "properties": {"name": {"type": "string", "maxLength": length}}})

        def expect(flags):
            def state():
                return self.sql("select flag, 错误信息 is not null from parts order by id")
            wait_until(lambda: state() == [(flag, flag == 2) for flag in flags], 60, lambda: f"{flags}, but the rows are {state()}")

        allow(3)
        self.sql("insert into parts (id, name, flag) values ('a', '螺栓', 0), ('b', '六角头螺栓', 0), ('c', '六角头螺栓', 0), ('d', '六角头螺栓', 0)")
        expect([1, 2, 2, 2])
        reasons = [letter["reason"] for letter in hub.letters().values()]
        for shown, in self.sql("select 错误信息 from parts where flag = 2"):
            self.assertTrue(shown and any(reason.startswith(shown) and reason != shown for reason in reasons), (shown, reasons))

        cluster.kill(1)
        self.sql("update parts set name = '螺母', flag = 0 where id = 'b'")
        cluster.start_node(1)
        cluster.wait_ready()
        expect([1, 1, 2, 2])
        allow(9)
        self.sql("update parts set flag = 0 where id = 'c'")
        expect([1, 1, 1, 2])
        cluster.run_tool("flow", "replay", "erp", "--class", "refused")
        expect([1, 1, 1, 1])
        self.assertEqual({"a", "b", "c", "d"}, set(hub.records("parts")))
        self.assertEqual({"resolved"}, {letter["state"] for letter in hub.records("hub-letters").values()})


class OnMariaDb(Cases, unittest.TestCase):
    Server = MariaDb


class OnPostgres(Cases, unittest.TestCase):
    Server = Postgres


if __name__ == "__main__":
    run_tests(OPTIONS)
