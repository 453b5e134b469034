"""The values that Python handlers read and write."""
import asyncio
import builtins
import contextlib
import dataclasses
import enum
import json
import os
import subprocess
import sys
import tempfile
import unittest
import uuid
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from unittest import mock

sys.path[:0] = ["clients/actor/python", "clients/python/src"]
from mainstay import _json  # noqa: E402
from mainstay_actor import Kind, _run_caught, dumps  # noqa: E402
from mainstay_sandbox import Refused, Sandbox  # noqa: E402


def replies(handler, *bodies, **options):
    kind = Kind("probe", **options)
    kind.on(handler, "do")
    sandbox = Sandbox(kind)
    return [sandbox.call("probe", "A", "do", body) for body in bodies]


class LibraryTest(unittest.TestCase):
    def test_a_stored_float_still_calculates_with_floats(self):
        def smooth(turn):
            turn.state["mean"] = 0.5 * turn.state.get("mean", 0) + 0.1
            return [turn.state["mean"], turn.state["mean"] == 0.15]
        self.assertEqual(replies(smooth, None, None), [[Decimal("0.1"), False], [Decimal("0.15"), True]])

    def test_a_number_field_accepts_the_forms_that_adapters_write(self):
        for kind in (Decimal, float):
            def double(turn):
                self.assertIsInstance(turn.field("q", kind), kind)
                return 2 * turn.field("q", kind)
            self.assertEqual(replies(double, {"q": 2}, {"q": 1.5}, {"q": "-1.25"}), [4, 3, Decimal("-2.5")])
            for wrong in (True, None, "NaN", "1,5"):
                self.assertRaisesRegex(Refused, "the field 'q'", replies, double, {"q": wrong})

    def test_a_type_that_no_field_can_have_is_a_mistake_in_the_code(self):
        for kind, value in ((list[dict], [{}]), (datetime, "2030-01-01T00:00:00Z"), (int | None, None)):
            self.assertRaisesRegex(TypeError, "cannot have the type", replies, lambda turn: turn.field("q", kind), {"q": value})

    def test_a_field_may_be_asked_for_with_the_type_of_another_value(self):
        def like(turn):
            return turn.field("new", type(turn.body["old"]))
        self.assertEqual(replies(like, {"old": 1.5, "new": 2.5}), [Decimal("2.5")])
        self.assertRaisesRegex(Refused, "the field 'new'", replies, like, {"old": 1.5, "new": True})

    def test_a_field_that_the_handler_has_converted_has_its_new_type(self):
        def year(turn):
            if "on" in turn.body:
                turn.body["on"] = date.fromisoformat(turn.field("on", str))
            return turn.field("on", date).year
        self.assertEqual(replies(year, {"on": "2030-01-01"}), [2030])
        self.assertRaisesRegex(Refused, "the field 'on' must have the type date", replies, year, {})

    def test_a_turn_cannot_change_the_settings_of_another(self):
        kind = Kind("probe")
        kind.on(lambda turn: turn.settings["rates"].pop() * 2.0, "do")
        sandbox = Sandbox(kind, settings={"rates": [0.5, 1.5]})
        self.assertEqual([sandbox.call("probe", key, "do") for key in "AB"], [3, 3])

    def test_only_files_that_the_start_reads_are_its_data(self):
        script = ("import os; del os.O_ACCMODE; "  # Windows lacks it.
                  "gbk = bytes([0xb1, 0xed]); open(gbk, 'w'); open('table', 'w'); import mainstay_actor; "
                  "open(gbk); open('table'); open('new', 'w'); os.replace('new', 'cache'); "
                  "import csv, glob; os.mkdir('recipes'); glob.glob('recipes/*'); os.listdir(); "
                  "import sqlite3; sqlite3.connect('own.db').execute('create table t(a)'); sqlite3.connect(''); "
                  "open('cache'); print(*map(os.path.basename, mainstay_actor._start_data.close()))")
        with tempfile.TemporaryDirectory() as place:
            library = {"PYTHONPATH": os.path.abspath("clients/actor/python")}
            self.assertEqual(subprocess.check_output([sys.executable, "-Bc", script], cwd=place, env=library), b"table recipes\n")

    def test_errors_need_no_exception_groups(self):
        with mock.patch.dict(vars(builtins)):
            del builtins.BaseExceptionGroup
            self.assertRaisesRegex(Refused, "the field 'q'", replies, lambda turn: turn.field("q", int), {})

    def test_dates_and_local_times_are_accepted(self):
        def plan(turn):
            turn.set_timer("do", datetime(2031, 1, 1))
            return {"day": date(2031, 1, 1), "at": time(16), "soak": date(2031, 1, 2) - date(2031, 1, 1)}
        self.assertEqual(replies(plan, None), [{"day": "2031-01-01", "at": "16:00:00", "soak": 86400}])

    def test_an_async_handler_is_named_as_the_error(self):
        async def wait(turn):
            pass
        self.assertRaisesRegex(TypeError, "cannot be async", replies, wait, None)

    def test_keys_do_not_depend_on_the_values(self):
        for key in (enum.Enum("Grade", {"GOOD": "good"}, type=str).GOOD, enum.Enum("Shift", "EARLY", type=int).EARLY, True, None, 7, 1.5):
            self.assertEqual(dumps({key: Decimal("2.5")}), json.dumps({key: 2.5}, separators=(",", ":")))

    def test_common_types_are_written(self):
        line = dataclasses.make_dataclass("Line", ["price", "tags"])(Decimal("0.10"), {"b", 10, "a", 9})
        self.assertEqual(dumps([line, uuid.UUID(int=1), enum.Enum("Shift", "EARLY").EARLY]),
                         '[{"price":0.10,"tags":[9,10,"a","b"]},"00000000-0000-0000-0000-000000000001",1]')
        for wrong in (object(), Decimal("NaN"), b"bytes"):
            self.assertRaises(TypeError, dumps, [wrong])

    def test_the_client_writes_values_as_an_actor_does(self):
        values = [datetime(2030, 1, 1, tzinfo=timezone(timedelta(hours=8))), date(2030, 1, 1), time(6), timedelta(minutes=1),
                  uuid.UUID(int=1), enum.Enum("Status", {"OPEN": "open"}).OPEN, {"b", 2, "a"}, ("件",),
                  dataclasses.make_dataclass("Line", ["price"])(Decimal("1.50")), {1: Decimal("0.10"), None: 2, date(2030, 1, 1): 3}]
        self.assertEqual(_json.dumps(values).decode(), dumps(values))

    def test_whole_numbers_stay_exact_on_request(self):
        def share(turn):
            return turn.state.setdefault("price", Decimal(3)) / 10 * turn.field("parts", int)
        self.assertEqual(replies(share, {"parts": 3}, {"parts": 3}, decimals=True), [Decimal("0.9")] * 2)
        self.assertEqual(replies(lambda turn: round(turn.body["paid"] / 40, 2), {"paid": 107}, decimals=True), [Decimal("2.68")])

    def test_a_caught_or_wrapped_end_still_ends_the_turn(self):
        def swallow(turn):
            with contextlib.suppress(BaseException):
                getattr(turn, turn.body[0])(*turn.body[1:])

        def wrap(turn):
            swallow(turn)
            raise ValueError("another error")
        for handler in (swallow, wrap):
            for body in (["refuse", "planted"], ["retry_later", "planted"], ["find", "probe", "planted", 1]):
                self.assertRaisesRegex(Refused, "planted", replies, handler, body)

    def test_a_task_group_passes_on_the_end_of_the_turn(self):
        async def task(turn):
            turn.refuse(turn.field("reason", str))

        async def group(turn):
            async with asyncio.TaskGroup() as tasks:
                tasks.create_task(task(turn))
        for body, reason in (({"reason": "planted"}, "planted"), ({}, "the field 'reason'")):
            self.assertRaisesRegex(Refused, reason, replies, lambda turn: asyncio.run(group(turn)), body)

    def test_the_first_entry_shapes_a_ledger_without_declared_dimensions(self):
        sandbox = Sandbox()
        sandbox.declare("stock")
        sandbox.post("stock", "0.00001", {"at": "A"}, {"at": "B"})
        self.assertRaisesRegex(Refused, "dimensions", sandbox.post, "stock", 1, {"bin": "A"}, {"bin": "B"})
        self.assertRaisesRegex(Refused, "is a ledger", sandbox.put, "stock", "A", 1)

    def test_a_failure_names_the_line_of_the_handler_and_not_that_of_a_library(self):
        kind = Kind("probe")
        kind.on(lambda turn: json.loads("{"), "throw")
        kind.on(lambda turn: turn.cancel_timer("any"), "effect")
        request = {"key": "A", "id": "1", "sender": "", "now": 0, "sent": 0, "initial": False, "body": "null", "state": "null"}
        with mock.patch("sys.excepthook"):
            ends = {method: _run_caught(kind, request | {"method": method}, {}, None) for method in kind.handlers}
        self.assertEqual([ends["throw"]["line"], ends["effect"]["effects"][0]["line"]],
                         [f"library_test.py:{handler.__code__.co_firstlineno}" for handler in kind.handlers.values()])

    def test_only_a_rejection_is_an_answer(self):
        kind = Kind("probe")
        kind.on(lambda turn: turn.send("probe", "B", turn.body, 7, reply_to="hear"), "ask")
        kind.on(lambda turn: turn.state.update(turn.body), "hear")
        kind.on(lambda turn: turn.refuse("no"), "refuse")
        kind.on(lambda turn: turn.set_timer("misspelt", 1), "bug")
        sandbox = Sandbox(kind)
        sandbox.call("probe", "A", "ask", "bug")
        self.assertEqual((sandbox.get("probe", "A"), len(sandbox.dead_letters)), (None, 1))
        sandbox.call("probe", "A", "ask", "refuse")
        self.assertEqual(sandbox.get("probe", "A")["request"], {"method": "refuse", "body": 7})

    def test_a_list_without_a_limit_is_complete_or_fails_the_turn(self):
        kind = Kind("probe")
        kind.on(lambda turn: len(turn.list("things", "a/", limit=turn.body)), "count")
        kind.on(lambda turn: len(turn.find("things", "n", 1)), "find")
        sandbox = Sandbox(kind)
        sandbox.declare("things", indexes={"n": "/n"})
        for key in range(200):
            sandbox.put("things", f"a/{key}", {"n": 1})
        self.assertEqual([sandbox.call("probe", "A", method) for method in ("count", "find")], [200, 200])
        sandbox.put("things", "a/more", {"n": 1})
        self.assertEqual(sandbox.call("probe", "A", "count", 100), 100)
        for method in ("count", "find"):
            with self.assertRaisesRegex(Refused, "200 records") as raised:
                sandbox.call("probe", "A", method)
            self.assertTrue(raised.exception.failed)

    def test_a_balance_across_units_fails_the_turn(self):
        def total(turn):
            for unit in turn.body:
                turn.post("stock", 10, {"at": "A", "unit": unit}, {"at": "B", "unit": unit})
            return turn.balance("stock", {"at": "B"})
        kind = Kind("probe")
        kind.on(total)
        sandbox = Sandbox(kind)
        sandbox.declare("stock", dimensions=["at", "unit"])
        self.assertEqual(sandbox.call("probe", "A", "total", ["EA", "EA"]), 20)
        self.assertRaisesRegex(Refused, "different units", sandbox.call, "probe", "A", "total", ["BX"])

    def test_a_repeated_declaration_keeps_the_minimum(self):
        kind = Kind("probe")
        kind.on(lambda turn: turn.post("stock", 1, {"at": "A"}, {"at": "B"}), "ship")
        sandbox = Sandbox(kind)
        sandbox.declare("stock", never_below=0, dimensions=["at"])
        sandbox.declare("stock", dimensions=["at"])
        self.assertRaisesRegex(Refused, "below 0", sandbox.call, "probe", "A", "ship")

    def test_a_turn_has_at_most_200_effects(self):
        def count(turn):
            for _ in range(turn.body):
                turn.count("n")
                turn.get("probe", "B")
        self.assertEqual(replies(count, 200), [None])
        self.assertRaisesRegex(Refused, "200 effects", replies, count, 201)

    def test_past_deadlines_follow_the_waiting_inputs_in_their_own_order(self):
        kind, seen = Kind("probe"), []

        @kind.on
        def place(turn):
            for name, delay in ("a", 0), ("b", -1), ("z", -3), ("paid", -9):
                turn.set_timer(f"ring/{name}", delay)
            turn.send("probe", "A", "pay")

        @kind.on
        def ring(turn):
            seen.append((turn.now - turn.sent_at).seconds)
            if turn.id == "ring/z":
                turn.set_timer("ring/y", -2)
        kind.on(lambda turn: turn.cancel_timer("ring/paid"), "pay")
        Sandbox(kind).call("probe", "A", "place")
        self.assertEqual(seen, [3, 2, 1, 0])


class FollowTest(unittest.TestCase):
    def setUp(self):
        self.got, self.kind = [], Kind("probe")
        for name in ("add", "drop"):
            self.kind.on(lambda turn, name=name: self.got.append((name, turn.key, turn.sender, turn.initial)), name)
        self.sandbox = Sandbox(self.kind)
        self.sandbox.declare("orders")

    def test_records_arrive_move_and_leave(self):
        self.sandbox.put("orders", "1", {"to": "A"})
        self.sandbox.follow("probe", "orders", "add", key="/to", deleted="drop")
        for value in ({"to": Decimal("7.0")}, {"to": None}, {}, {"to": "B"}):
            self.sandbox.put("orders", "1", value)
        self.sandbox.remove("orders", "1")
        self.sandbox.run()
        self.assertEqual([f"{name} {key}" for name, key, _, _ in self.got], ["add A", "drop A", "add 7", "drop 7", "add B", "drop B"])
        self.assertEqual([one[2:] for one in self.got[:2]], [("orders/1", True), ("orders/1", False)])

    def test_an_echo_ends_and_writes_precede_messages(self):
        self.kind.on(lambda turn: turn.send("probe", "A", "drop") or turn.patch("orders", "1", {"seen": True}), "mark")
        self.sandbox.follow("probe", "orders", "mark")
        self.sandbox.follow("probe", "orders", "add")
        self.sandbox.put("orders", "1", {})
        self.sandbox.run()
        self.assertEqual([one[0] for one in self.got], ["add", "add", "drop", "drop"])

    def test_an_entry_names_its_actor_by_a_shared_dimension(self):
        self.sandbox.declare("stock", dimensions=["item", "at"])
        self.sandbox.follow("probe", "stock", "add", key="/to/item")
        self.sandbox.post("stock", 1, {"item": "BOLT", "at": "A"}, {"item": "BOLT", "at": "B"})
        self.sandbox.call("probe", "X", "drop")
        self.assertEqual([one[:2] for one in self.got], [("add", "BOLT"), ("drop", "X")])
