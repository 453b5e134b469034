"""Both clients as applications deploy them: in worker processes, behind gateways, with rotated tokens and with large data."""
import asyncio
import contextlib
import datetime
import gc
import json
import multiprocessing
import os
import pathlib
import tempfile
import unittest
import warnings
from unittest import mock

from mainstay import AsyncClient, Client, Entry, Policy, TooLarge, Transaction, Unauthorized, _calls, _core

from .fake_node import Blocking, FakeNode, answer, chunks, problem, written
from .test_faults import batch, line

UNHURRIED = Policy(timeout=120.0, connect_timeout=60.0, first_attempt=60.0, refresh=0)


class Deployment:
    def node(self, script):
        node = FakeNode(script)
        self.addCleanup(node.stop)
        return node

    def in_child(self, work):
        child = multiprocessing.get_context("fork").Process(target=work)
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", DeprecationWarning)  # The fake node has threads.
            child.start()
        self.addCleanup(child.kill)
        child.join(120)
        self.assertEqual(0, child.exitcode)

    def test_a_child_process_leaves_its_parents_connection_alone(self):
        node = self.node(lambda _: written())
        with self.make(node.address) as client:
            client.collection("orders").put("A", 1)

            def work():
                with self.inherit(client) as own:
                    own.collection("orders").put("B", 1)
            with client._nodes._lock, client._session._lock, client._route._lock:  # As if other threads were in a call.
                self.in_child(work)
            self.assertEqual(2, node.connections)
            client.collection("orders").put("C", 1)
        self.assertEqual((2, 3), (node.connections, len(node.asked)))

    def test_the_response_to_another_write_is_not_believed(self):
        answers = [written(version=7, **{"Mainstay-Operation": "other"}), written(version=2, **{"Mainstay-Operation": "mine"})]
        node = self.node(lambda _: answers.pop(0))
        with self.make(node.address) as client:
            self.assertEqual(2, client.collection("orders").put("A", 1, operation="mine").version)
        self.assertEqual(2, node.connections)

    def test_a_gateways_prefix_precedes_every_path(self):
        node = self.node(lambda asked: written() if asked.method == "PUT" else chunks(line(1)))
        with self.make(f"http://{node.address}/it/mainstay/") as client:
            client.collection("orders").put("A", 1)
            list(client.changes(until=1))
            self.assertEqual([f"{node.address}/it/mainstay"], client.nodes)
        self.assertEqual(["/it/mainstay/v1/collections/orders/records/A", "/it/mainstay/v1/changes?after=0"],
                         [asked.target for asked in node.asked])
        self.assertEqual({node.address}, {asked.headers["host"] for asked in node.asked})

    def token_file(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        file = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()), "token")
        file.write_text("old\n")
        stack.enter_context(mock.patch.dict(os.environ, {"MAINSTAY_TOKEN_FILE": str(file)}, clear=True))
        return file

    def test_a_rejected_token_is_replaced_from_its_file(self):
        file = self.token_file()
        node = self.node(lambda asked: written() if asked.headers["authorization"] == "Bearer new" else problem(401, "unauthorized"))
        with self.make(node.address) as client:
            put = client.collection("orders").put
            self.assertRaises(Unauthorized, put, "A", 1)
            file.unlink()
            self.assertRaises(Unauthorized, put, "A", 1)
            file.write_text("new\n")
            put("A", 1)
            put("A", 2)
        self.assertEqual(["Bearer old"] * 3 + ["Bearer new"] * 2, [asked.headers["authorization"] for asked in node.asked])

    def test_a_feed_outlives_its_token(self):
        file = self.token_file()
        expiry = b'{"problem":{"type":"/errors/unauthorized","status":401}}\n'
        old = [chunks(line(1), expiry), problem(401, "unauthorized")]
        node = self.node(lambda asked: chunks(line(2)) if asked.headers["authorization"] == "Bearer new" else old.pop(0))
        with self.make(node.address) as client:
            file.write_text("new")
            self.assertEqual([1, 2], [change.revision for change in client.changes(until=2)])

    def test_an_oversized_write_is_refused_without_being_sent(self):
        node = self.node(lambda _: written())
        with self.make(node.address) as client:
            self.assertRaises(TooLarge, client.collection("scans").put, "A", "x" * _core.BODY_BYTES_MAX)
            self.assertRaises(TooLarge, client.commit, Transaction().put("scans", "A", "图" * 700_000))
        self.assertEqual([], node.asked)

    def test_a_batch_is_split_by_bytes_and_a_large_item_fails_alone(self):
        def script(asked):
            longest = max(len(item["put"]["value"]) for item in json.loads(asked.body)["operations"])
            return problem(413, "too_large") if longest > _calls.VALUE_BYTES_MAX else batch(None)(asked)
        values = ["x" * 3_000_000, "small", "x" * 1_100_000] + ["图" * 1000] * 900
        node = self.node(script)
        with self.make(node.address) as client:
            outcomes = client.batch([Transaction().put("scans", str(n), value) for n, value in enumerate(values)])
        self.assertEqual({0: TooLarge, 2: TooLarge}, {n: type(one.error) for n, one in enumerate(outcomes) if one.error})
        self.assertEqual(4, len(node.asked))

    def test_an_entry_has_its_time(self):
        entry = Entry("R", 5, {}, {"bin": "A"}, {"bin": "B"})
        page = {"entries": [{"id": "R", "time": "2026-01-31T16:00:00.000Z", "entry": entry.content()}], "next": None}
        with self.make(self.node(lambda _: answer(200, page)).address) as client:
            found = client.ledger("stock").find("R")
        self.assertEqual((entry, datetime.datetime(2026, 1, 31, 16, tzinfo=datetime.timezone.utc)), (found, found.time))

    def test_a_balance_keeps_all_its_digits(self):
        digits = "1234567890" * 3 + ".12345678"
        page = {"balances": [{"bin": "B", "quantity": digits, "revision": 1}], "next": None}
        with self.make(self.node(lambda _: answer(200, page)).address) as client:
            self.assertEqual(digits, str(client.ledger("stock").balance({"bin": "B"})))
            self.assertRaises(ValueError, client.ledger("stock").balance, {"bin": "B", "lot": None})

    def test_an_invalid_item_of_a_batch_fails_alone(self):
        node = self.node(lambda asked: problem(400, "invalid_argument", pointer="/operations/1") if b'"?"' in asked.body
                         else batch(None)(asked))
        with self.make(node.address) as client:
            outcomes = client.batch([Transaction().put("scans", key, 1) for key in "A?B"])
        self.assertEqual([True, False, True], [one.error is None for one in outcomes])

    def test_a_declaration_sends_only_the_given_settings(self):
        node = self.node(lambda _: written())
        with self.make(node.address) as client:
            client.ledger("stock").declare(["bin"])
            client.collection("orders").declare(indexes={"new": "/a", "old": None})
        self.assertEqual([{"kind": "ledger", "ledger": {"dimensions": ["bin"]}},
                          {"kind": "document", "indexes": [{"name": "new", "pointer": "/a"}, {"name": "old", "pointer": None}]}],
                         [json.loads(asked.body) for asked in node.asked])

    def test_a_mistaken_patch_is_not_sent(self):
        node = self.node(lambda _: written())
        with self.make(node.address) as client:
            for patch in ('{"n": 1}', [{"op": "remove", "path": "/n"}]):
                self.assertRaises(TypeError, client.collection("orders").patch, "A", patch)
                self.assertRaises(TypeError, Transaction().patch, "orders", "A", patch)
            for patch in (5, "{3F25-04E0}", [{"op": 10}]):
                with self.assertLogs("mainstay"):
                    client.collection("orders").patch("A", patch)
        self.assertEqual([b"5", b'"{3F25-04E0}"', b'[{"op":10}]'], [asked.body for asked in node.asked])

    def test_a_declaration_is_patched(self):
        node = self.node(lambda _: written())
        with self.make(node.address) as client:
            for handle in (client.collection("stock"), client.ledger("stock")):
                handle.patch_declaration({"indexes": {"old": None}}, version=3)
        self.assertEqual([("PATCH", "/v1/collections/stock", '"3"', b'{"indexes":{"old":null}}')] * 2,
                         [(asked.method, asked.target, asked.headers["if-match"], asked.body) for asked in node.asked])


class ClientDeployment(Deployment, unittest.TestCase):
    def make(self, address):
        return Client(address, policy=UNHURRIED)

    def inherit(self, client):
        return client

    def test_a_child_process_continues_a_feed_on_its_own_connection(self):
        node = self.node(lambda _: chunks(line(1), line(2)))
        with self.make(node.address) as client:
            feed = client.changes(until=2)
            next(feed)

            def finish():
                self.assertEqual([2], [change.revision for change in feed])
            self.in_child(finish)
            finish()
        self.assertEqual(["/v1/changes?after=0", "/v1/changes?after=1"], [asked.target for asked in node.asked])

    def test_a_scheme_implies_its_port(self):
        for text, address in (("https://h", "h:443"), ("http://[::1]/", "[::1]:80"), ("https://h/a b:1", "h:443/a%20b:1")):
            self.assertEqual(address, _core.address_of(text)[0])
        for wrong in ("https://", "https://h:", "https://h:x", "https://h/a?b", "https://user@h", "h/a"):
            self.assertRaises(ValueError, _core.address_of, wrong)


class AsyncClientDeployment(Deployment, unittest.TestCase):
    def make(self, address):
        return Blocking(AsyncClient(address, policy=UNHURRIED))

    def inherit(self, client):
        return Blocking(client._inner)

    def test_each_event_loop_gets_its_own_connection(self):
        node = self.node(lambda _: written())
        client = AsyncClient(node.address, policy=UNHURRIED)
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", ResourceWarning)  # Each loop ends with an open connection.
            for value in range(2):
                asyncio.run(client.collection("orders").put("A", value))
            asyncio.run(client.close())
            gc.collect()
        self.assertEqual((2, 2), (node.connections, len(node.asked)))
