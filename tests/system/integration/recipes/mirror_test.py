"""Follows docs/integration/reporting.md with a real PostgreSQL, and compares the mirror with the cluster after each failure."""
import concurrent.futures
import contextlib
import decimal
import functools
import json
import os
import pathlib
import signal
import sys
import threading
import time
import urllib.parse

from tests.system.integration.postgres.server import PostgresServer
from tests.system.integration.recipes.recipe import OPTIONS, RecipeTest
from tests.system.lab.cases import run_tests

exact = functools.partial(json.loads, parse_float=decimal.Decimal)


class MirrorTest(RecipeTest):
    def setUp(self):
        super().setUp()
        self.database = PostgresServer()
        self.addCleanup(self.database.stop)
        self.database.start()
        self.environment.update(PGHOST="127.0.0.1", PGPORT=str(self.database.port), PGUSER="postgres", PGCLIENTENCODING="UTF8",
                                PYTHONPATH=os.path.abspath("clients/python/src"))
        # The page's python3 must be this interpreter, which has psycopg2.
        self.environment["PATH"] = f"{self.cluster.tool.parent}:{os.path.dirname(sys.executable)}:{os.environ['PATH']}"
        self.follow(pathlib.Path("docs/integration/reporting.md").read_text(encoding="utf-8"))

    def sql(self, statement):
        with contextlib.closing(self.database.connect("reports", autocommit=True)) as connection, connection.cursor() as cursor:
            cursor.execute(statement)
            return cursor.description and cursor.fetchall()

    def send(self, method, path, text=None, operation=None):
        answer = self.client.request(method, f"/v1/{path}", text and text.encode(), operation and {"Idempotency-Key": operation})
        self.assertIn(answer.status, (200, 201), answer.body)

    def put(self, key, text):
        self.send("PUT" if text else "DELETE", "collections/customers/records/" + urllib.parse.quote(key, safe=""), text)

    def catch_up(self):
        now = self.sql("select now()")[0][0]
        self.becomes([(True,)], lambda: self.sql(f"select current_at > '{now}' from mainstay.status"))

    def mirrored(self, condition="true"):
        self.catch_up()
        rows = self.sql(f"select key, value::text from mainstay.records where collection = 'customers' and {condition}")
        return {key: exact(text) for key, text in rows}

    def test_every_value_arrives_by_the_feed_and_by_a_rebuild(self):
        plain = {"螺栓/'%s": '{"n": 12345678901234567890.123456789, "t": "\\\\u0000 %s 😀"}', "list": '["mix", true]', "null": "null",
                 "large": json.dumps("x" * (2**20 - 2)), "no entry": '{"quantity": "many", "from": 1}'}
        odd = {"nul": '{"a\\u0000": "b\\u0000"}', "numbers": f"[1e999999, 1e-999999, {'9' * 20000}]"}
        for key, text in {**plain, **odd}.items():
            self.put(key, text)
        for _ in ("feed", "rebuild"):
            self.assertEqual({key: exact(text) for key, text in plain.items()}, self.mirrored("not altered"))
            self.assertEqual({"nul": {"a\ufffd": "b\ufffd"}, "numbers": ["1E+999999", "1E-999999", "9" * 20000]},
                             self.mirrored("altered"))
            self.sql("update mainstay.status set history = null; delete from mainstay.records")
        self.catch_up()
        self.assertEqual([(2,)], self.sql("select count(*) from mainstay.balances where dimensions->>'item' = 'GLUE'"))

        for key in [*plain, "numbers"]:
            self.put(key, None)
        for number in range(50):
            self.put("nul", str(number))
        self.put("list", "[]")
        self.assertEqual({"nul": 49, "list": []}, self.mirrored())

        self.running["mirror"].kill()
        self.put("nul", None)
        self.put("list", None)
        self.send("DELETE", "collections/customers")
        self.cluster.declare("customers")
        self.put("again", "1")
        self.start("mirror")
        self.assertEqual({"again": 1}, self.mirrored())
        self.put("again", None)
        self.send("DELETE", "collections/customers")
        self.assertEqual({}, self.mirrored())

    def test_a_restore_removes_the_undone_writes(self):
        self.running["mirror"].kill()
        self.commands["mirror"] += " later"
        self.start("mirror")
        self.becomes(True, lambda: "later is not mirrored" in self.logs())
        self.cluster.declare("later")
        self.backups.wait_restorable(time.time(), 90)
        self.put("changed", "1")
        self.put("deleted", "1")
        entry = {"id": "R-2", "quantity": "100", "item": "GLUE", "lot": "L1", "unit": "KGM", "from": {"location": "SUPPLIER"},
                 "to": {"location": "R1"}}
        self.send("POST", "collections/stock_moves/entries", json.dumps(entry), "mistake")
        for key, text in (("changed", "2"), ("deleted", None), ("created", "2")):
            self.put(key, text)
        self.send("PUT", "collections/later/records/A", "1")
        stock = "select quantity, (select count(*) from mainstay.records where collection = 'later') from mainstay.stock where quantity > 0"
        self.assertEqual({"changed": 2, "created": 2}, self.mirrored())
        self.assertEqual([(105.5, 1)], self.sql(stock))

        self.restore_before("mistake")
        self.assertEqual({"changed": 1, "deleted": 1}, self.mirrored())
        self.assertEqual([(5.5, 0)], self.sql(stock))
        self.put("changed", "3")
        self.assertEqual({"changed": 3, "deleted": 1}, self.mirrored())

    def write_pairs(self, stop):
        """Each transaction gives the first and the last record the same value."""
        number = 0
        while not stop.wait(0.02):
            number += 1
            writes = [{"put": {"collection": "customers", "key": key, "value": number}} for key in ("a", f"n{number}", "z")]
            self.send("POST", "transactions", json.dumps({"operations": writes}), f"pair-{number}")

    def test_crashes_under_load_lose_nothing_and_show_only_whole_commits(self):
        (self.home / "many.json").write_text(json.dumps([{"key": f"m{number}", "value": number} for number in range(2500)]))
        self.cluster.run_tool("import", "customers", self.home / "many.json")
        self.catch_up()
        # The trigger sees every state that the mirror commits.
        self.sql("""create table seen (whole boolean);
            create function look() returns trigger language plpgsql as $$ begin
              insert into seen select count(*) >= 2500 and count(distinct value) filter (where key in ('a', 'z')) < 2 from mainstay.records;
              return null; end $$;
            create trigger look after update on mainstay.status execute function look()""")
        self.commands["second"] = self.commands["mirror"]
        self.start("second")
        stop = threading.Event()
        with concurrent.futures.ThreadPoolExecutor() as pool, contextlib.ExitStack() as ending:
            ending.callback(stop.set)
            writer = pool.submit(self.write_pairs, stop)
            for kill, start in ((self.running["mirror"].kill, lambda: self.start("mirror")), (self.database.kill, self.database.start),
                                (lambda: self.cluster.kill(1), lambda: self.cluster.start_node(1))):
                self.catch_up()
                kill()
                start()
                self.catch_up()
                self.assertEqual([(True,)], self.sql("select count(*) = max(value::int) from mainstay.records where key like 'n%'"))
                self.sql("update mainstay.status set history = null")
        writer.result()
        self.running["mirror"].signal(signal.SIGTERM)
        self.assertEqual({key: record["value"] for key, record in self.client.list_all("customers").items()}, self.mirrored())
        self.assertEqual([(True,)], self.sql("select distinct whole from seen"))


if __name__ == "__main__":
    run_tests(OPTIONS)
