"""The Java, .NET and Python clients behave alike against real clusters. Run it with: ./check --stage clients conformance"""
import collections
import concurrent.futures
import itertools
import json
import time
from decimal import Decimal

from tests.system.balancer.regions_test import start_region_balancer
from tests.system.lab.backups import Backups
from tests.system.lab.cases import run_tests
from tests.system.lab.flood import Flood
from tests.system.lab.process import free_ports, wait_until
from tests.system.lab.regions import Regions

from .drivers import Failed, start_drivers
from .proxy import (Proxy, bad_gateway, cut_response, deliver, deliver_in_chunks, deliver_until_close, drop_request, lose_response, problem,
                    stall_response)
from .site import OPTIONS, SiteTest, addresses, install_counter, wait_for_counter
from .workload import Workload

KEYS = ["..", ".", "-", "a/b", "a b", "a+b", "%2F", "/", "a/../b", "a\\b", "?x=1&y#z", "订单／甲 1", "𠮷", "\u00e9", "e\u0301", "I", '"', "a."]
ONE = {"amount": 1}
BUSY = problem(503, "busy", {"Retry-After": "1"})
HANDING_OVER = problem(409, "wrong_region", {"Mainstay-Balancer": "primary"})


class ConformanceTest(SiteTest):
    def setUp(self):
        super().setUp()
        self.java, self.dotnet, self.python = self.drivers = start_drivers()
        for driver in self.drivers:
            self.addCleanup(driver.close)

    def start(self, cluster=None):
        cluster = cluster or self.prepare()
        cluster.start(120)
        self.declare(cluster)
        self.each(self.connect)
        wait_for_counter(self.cluster)

    def declare(self, cluster, **settings):
        self.cluster, self.token = cluster, cluster.make_token("writer")
        cluster.declare("stock", kind="ledger", ledger={"dimensions": ["item", "level"], "scale": 3})
        for driver in self.drivers:
            cluster.declare(driver.name, indexes=[{"name": "by-n", "pointer": "/n"}], **settings)

    def connect(self, driver, **changes):
        driver("connect", **{"nodes": addresses(self.cluster), "token": self.token, "ca": str(self.cluster.ca), **changes})

    def proxy_for(self, driver):
        proxy = Proxy(self.cluster)
        self.addCleanup(proxy.close)
        self.connect(driver, nodes=proxy.address, ca=None)
        return proxy

    def load(self, driver):
        workload = Workload(driver)
        self.addCleanup(workload.stop)
        return workload

    def each(self, check, drivers=None):
        """Runs the check for all clients at once, and returns the result for each driver."""
        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            runs = {driver: pool.submit(check, driver) for driver in drivers or self.drivers}
        failures = {driver.name: run.exception() for driver, run in runs.items() if run.exception()}
        if failures:
            raise ExceptionGroup(", ".join(failures), list(failures.values()))
        return {driver: run.result() for driver, run in runs.items()}

    def fails(self, kind, driver, *arguments, **options):
        with self.assertRaises(Failed) as raised:
            driver(*arguments, **options)
        self.assertEqual(kind, raised.exception.kind, raised.exception)
        return raised.exception

    def commit(self, operations):
        answer = self.cluster.client(timeout=90).request("POST", "/v1/transactions", json.dumps({"operations": operations}),
                                                         {**self.cluster.authorization(), "Mainstay-Deadline-Ms": "60000"})
        self.assertEqual(200, answer.status, answer.body)

    def test_keys_and_numbers_arrive_unchanged(self):
        value = {"price": Decimal("100.10"), "long": Decimal("0." + "123456789" * 4), "big": 2 ** 64 + 1, "文本": '甲\n"\\\u2028𠮷',
                 "time": "2030-01-02T03:04:05+08:00", "rest": [None, True, {}, []], "huge": [10 * 2 ** 64, -10 ** 2000, "9" * 30]}
        quantity = Decimal("9007199254740.993")

        def check(driver):
            for key in KEYS:
                self.assertEqual([1, True], driver("put", key, value), key)
                self.assertEqual(repr([key, 1, value]), repr(driver("find", key)))
                self.assertEqual({"total": 1}, driver("call", driver.name + key, ONE))
            self.assertCountEqual(KEYS, [key for key, _, _ in driver("list", "")])
            self.assertEqual([["a b", 1, value]], driver("list", "a "))
            driver("put", "escapes", '\\"' * 10 ** 5)
            position = driver("end")
            for key in KEYS:
                self.assertEqual([2, False], driver("patch", key, {"big": None}, version=1))
                self.fails("refused precondition_failed", driver, "delete", key, version=1)
                driver("delete", key)
                self.assertIsNone(driver("find", key))
            self.assertEqual([[key, 3, None] for key in KEYS], driver("poll", value=position)[0][1::2])
            driver("receive", "收货", quantity)
            self.assertEqual("/conditions/0", self.fails("refused precondition_failed", driver, "receive", "收货", quantity).data)
            self.assertEqual(quantity, driver("balance"))
            self.assertEqual([True, False, 0], [driver("reverse", "收货"), driver("reverse", "收货"), driver("balance")])
            self.fails("refused conflict", driver, "call", "..", {"amount": -1})
            self.cluster.run_tool("put", "counter", "broken", '{"total": "text"}')
            self.fails("refused turn_failed", driver, "call", "broken", ONE)
            message = driver("send", driver.name, ONE)
            self.assertEqual({"total": 1}, wait_until(lambda: driver("result", driver.name, operation=message), 60, "the reply"))
        self.start()
        self.each(check)

    def test_native_values_and_invalid_input(self):
        def check(driver):
            driver("encode", "numbers")
            self.assertEqual(repr([Decimal("-1234.50"), Decimal("-0.1"), -2 ** 63, {"I": None}]), repr(driver("find", "numbers")[2]))
            self.assertRaisesRegex(Failed, "^(refused )?invalid", driver, "encode", "nan")
            self.fails("invalid", driver, "encode", "surrogate")
            for patch in ('{"n": 1}', [{"op": "remove", "path": "/n"}]):
                self.fails("invalid", driver, "patch", "numbers", patch)
            self.fails("invalid", driver, "put", "k", "x" * 2 ** 21)
            self.fails("invalid", driver, "put", "k" * 20000, 1)
            self.fails("invalid", driver, "put", "k", 1, name="..")
            self.fails("refused invalid_argument", driver, "put", "", 1)
            for operation in ("", "a b", "a\r\nb", "键", "..", '"a"', "k" * 129):
                self.fails("invalid", driver, "put", "k", 1, operation=operation)
            self.assertEqual(1, len(driver("list", "")))
            for nodes in (self.cluster.endpoint(1), f"http://{self.cluster.endpoint(1)}"):
                self.fails("invalid", self.connect, driver, nodes=nodes)
        self.start()
        for sample in ("anonymous", "field", "duration", "optional", "ticket", "calendar", "slot", "dated"):
            self.fails("invalid", self.java, "encode", sample)
        self.java("encode", "board", name="python")
        self.assertEqual({"parts": [{"volts": 50}]}, self.python("find", "board")[2])
        for text in ("1970-01-01T00:00:01.5Z", "1970-01-01T08:00:01.5000000+08:00"):
            self.python("put", "instant", text)
            self.assertEqual(1500, self.java("instant", "instant", name="python"))
            self.assertEqual(1500, self.java("date", "instant", name="python"))
        self.assertEqual([True, True], self.java("strict", "instant", name="python"))
        self.java("encode", "day", name="python")
        self.assertEqual("2030-01-02", self.python("find", "day")[2])
        self.assertTrue(self.java("day", "day", name="python"))
        for sample in ("attribute", "today", "form", "memory", "ticket", "hidden", "slot"):
            self.fails("invalid", self.dotnet, "encode", sample)
        self.dotnet("encode", "weights", name="python")
        self.assertEqual([14.5], self.python("find", "weights")[2])
        self.dotnet("encode", "times", name="python")
        self.assertEqual(["2030-01-02T00:00:00.0000000Z", "2030-01-02"], self.python("find", "times")[2])
        self.java("encode", "times", name="python")
        self.assertEqual(["1970-01-01T00:00:00.000000000Z", "2030-01-02T03:04:00", "2030-01-02"], self.python("find", "times")[2])
        self.java("encode", "afternoon", name="python")
        self.assertEqual("15:04:05.25", self.python("find", "afternoon")[2])
        self.assertTrue(self.java("time", "afternoon", name="python"))
        self.python("put", "date", "2030-02-01")
        self.assertEqual(32, self.java("decode", "date", name="python"))
        self.dotnet("encode", "others", name="python")
        self.assertEqual(["2030-01-02T03:04:05.0000000Z", "Friday", "AQ==", "c"], self.python("find", "others")[2])
        for text in ("", "[1,]", "[,1]", '{"a":1,}', '{"a" 1}', "01", "1.", "[1 2]", '"\\x"', '"\\u12"', '"\n"', "nul", "[" * 10000):
            self.assertRaisesRegex(Failed, "FormatException", self.dotnet, "parse", text)
        self.assertEqual({"𠮷/\t": [-100]}, self.dotnet("parse", ' { "\\ud842\\udfb7\\/\\t" : [ -1e+2 ] } '))
        for number in ("1e-30", "1e30", "0." + "1" * 30):
            self.assertRaisesRegex(Failed, "OverflowException", self.dotnet, "decimal", value=Decimal(number))
        self.each(check, [self.java, self.dotnet])

    def test_time_bounds_and_repeated_declarations(self):
        def check(driver):
            driver("put", "Z", {"n": "2030-01-02T08:00:00"})
            self.assertEqual(1, driver("at", "local"))
            self.fails("refused invalid_argument", driver, "at", "moment")
            for end in ("Z", ".0000000Z", ".000000000Z", "+00:00", ".5Z"):
                driver("put", end, {"n": "2030-01-02T08:00:00" + end})
            self.assertEqual(4, driver("at", "moment"))
            self.fails("refused invalid_argument", driver, "at", "local")
            self.fails("refused invalid_argument", driver, "range", "by-n", 50)
            driver("put", "migrated", {"n": "2030-01-02"})
            self.assertEqual(4, driver("at", "moment"))
            self.connect(driver, token=self.cluster.token)
            for more in ({}, {"never_below": "0", "except": [{"bin": "S"}]}, {}):
                driver("declare", name=driver.name + "-bins", value={"kind": "ledger", "ledger": {"dimensions": ["bin"], **more}})
            self.assertRegex(self.cluster.run_tool("collection", "show", driver.name + "-bins", "--json"), "never_below.*except")
        self.start()
        self.each(check, [self.java, self.dotnet])

    def test_long_listings_and_a_large_commit(self):
        self.start()
        keys = [f"零件 +{number:04}" for number in range(1200)]
        for driver, first in itertools.product(self.drivers, range(0, 1200, 200)):
            self.commit([{"put": {"collection": driver.name, "key": keys[n], "value": {"n": n}}} for n in range(first, first + 200)])
        self.each(lambda driver: self.assertEqual(keys, [key for key, _, _ in driver("list", "")]))
        self.each(lambda driver: self.assertEqual(keys[50:], driver("range", "by-n", 50)))

        large = [f"large {number}" for number in range(15)]
        for key in large:
            self.python("put", key, {"text": "x" * 520000})
        position = self.python("end")
        self.commit([{"patch": {"collection": "python", "key": key, "value": {"m": "x" * 9000}}} for key in large])
        page = self.python("poll", value=position)
        self.assertEqual(large, [key for key, _, _ in page[0]])
        for driver in (self.java, self.dotnet):
            self.assertTrue(page == driver("poll", value=position, name="python"), driver.name)

    def test_certificates_and_tokens_are_checked(self):
        def check(driver):
            for wrong in ({"ca": str(namesake.ca)}, {"ca": None}, {"nodes": addresses(self.cluster).replace("127.0.0.1", "localhost")}):
                self.connect(driver, **wrong)
                self.assertRegex(str(self.fails("try again", driver, "put", "k", 1)), "(?i)certif|SSLHandshake")
            for token, kind in ((None, "unauthorized"), (namesake.token, "unauthorized"), (reader, "forbidden")):
                self.connect(driver, token=token)
                self.fails(f"refused {kind}", driver, "put", "k", 1)
            self.connect(driver, ca=str(both))
            self.assertEqual([1, True], driver("put", "k", 1))
        self.start()
        namesake, reader, both = self.prepare(name="namesake"), self.cluster.make_token("reader"), self.place / "both.pem"
        both.write_bytes(namesake.ca.read_bytes() + self.cluster.ca.read_bytes())
        self.each(check)

    def test_leaders_are_killed_and_frozen(self):
        cluster = self.prepare(3)
        self.start(cluster)
        if cluster.leader() != 1:  # The clients use node 1 first.
            cluster.run_tool("transfer", "--to", 1)
        loads = self.each(self.load)
        for fail, recover in [(cluster.kill, cluster.start_node)] * 2 + [(cluster.hang, cluster.resume)]:
            self.each(lambda driver: loads[driver].advance())
            leader = cluster.leader(60)
            fail(leader)
            self.each(lambda driver: loads[driver].advance())
            recover(leader)
            cluster.wait_ready(120)
        self.each(lambda driver: loads[driver].verify(self))
        self.each(self.connect)
        self.each(lambda driver: driver("end"))
        cluster.hang(1)
        self.each(lambda driver: self.assertEqual([1, True], driver("put", "upload to a frozen node", "x" * 10 ** 6)))

    def test_responses_are_lost(self):
        def check(driver):
            faults = itertools.cycle([lose_response, cut_response, bad_gateway, drop_request, stall_response])
            scripts = collections.defaultdict(lambda: iter([next(faults)]))
            proxy = self.proxy_for(driver)
            proxy.choose = lambda request: next(scripts[request.headers["Idempotency-Key"] or request.path], deliver)
            load = self.load(driver)
            load.advance()
            load.advance()
            load.verify(self)
            self.assertEqual(3 * sum(load.rounds) + 1, len(set(proxy.keys) - {None}), "each write keeps its idempotency key")
            driver("put", "number", 1234)
            proxy.script(cut_response, deliver)
            self.assertEqual(1234, driver("find", "number")[2])
            for reframe in (deliver_in_chunks, deliver_until_close):
                proxy.script(reframe)
                self.assertEqual(1234, driver("find", "number")[2])
            proxy.script(lose_response, deliver)
            self.assertEqual([2, False], driver("delete", "number"))
        self.start()
        self.each(check)

    def test_refused_and_unknown_are_told_apart(self):
        def check(driver):
            proxy = self.proxy_for(driver)
            rejections = [(BUSY, "try again"), (problem(503, "not_ready"), "try again"), (HANDING_OVER, "refused wrong_region")]
            rejections += [(problem(status, kind), f"refused {kind}") for status, kind in
                           ((401, "unauthorized"), (403, "forbidden"), (409, "wrong_region"), (507, "storage_full"))]
            rejections += [(lambda request: request.respond(404, {}, b"The gateway has no such route"), "refused ")]
            keys = []
            for total, (rejection, kind) in enumerate(rejections, 1):
                proxy.script(deliver)
                driver("end")  # HTTP libraries retry silently only on a connection that they have used before.
                proxy.script(rejection)
                self.fails(kind, driver, "call", driver.name, ONE, timeout=3)
                self.assertLess(len(proxy.keys), 30, "the client pauses between attempts")
                proxy.script(lose_response, rejection)
                keys.append(self.fails("unknown", driver, "call", driver.name, ONE, timeout=3).data)
                proxy.script(HANDING_OVER, BUSY, deliver)
                self.assertEqual({"total": total}, driver("call", driver.name, ONE, operation=keys[-1]))
                self.assertEqual("committed", driver("fence", operation=keys[-1]))
            self.assertEqual(sorted(keys), keys, "idempotency keys are ordered by time")

            proxy.script(lose_response, deliver)
            self.fails("refused precondition_failed", driver, "put", "k", 1, version=7)
            proxy.script(drop_request)
            key = self.fails("unknown", driver, "put", "k", 1, timeout=2, operation=f"{driver.name}/%2F,+?#").data
            self.fails("try again", driver, "find", "k", timeout=1)
            proxy.script(lose_response, deliver)
            self.assertEqual([None, "fenced", False], [driver(command, operation=key) for command in ("outcome", "fence", "outcome")])
            self.fails("refused operation_fenced", driver, "put", "k", 1, operation=key)
            self.connect(driver, nodes=f"https://127.0.0.1:{free_ports(1)[0]}")
            self.fails("try again", driver, "put", "k", 1, timeout=1)
        self.start()
        self.each(check)

    def test_waiting_calls_block_no_others_and_can_be_cancelled(self):
        def check(driver):
            position, proxy = driver("end"), self.proxy_for(driver)
            with concurrent.futures.ThreadPoolExecutor(12) as pool:
                polls = [pool.submit(driver, "poll", value=position, wait=60) for _ in range(12)]
                wait_until(lambda: len(proxy.keys) >= 12, 30, "all polls wait at once")
                driver("put", "k", 1)
                self.assertEqual([[["k", 1, 1]]] * 12, [poll.result()[0] for poll in polls])
            if driver is not self.python:
                proxy.script(stall_response)
                began = time.monotonic()
                self.fails("unknown", driver, "put", "k", 2, cancel_ms=2000)
                self.fails("cancelled", driver, "find", "k", cancel_ms=500)
                self.assertLess(time.monotonic() - began, 60)
        self.start()
        self.each(check)

    def test_the_node_is_overloaded(self):
        def check(driver):
            proxy, load, numbers = self.proxy_for(driver), self.load(driver), itertools.count()

            def was_rejected():  # A node rejects large writes first.
                load.create("put", f"large {next(numbers)}", "x" * 20000)
                return proxy.saw_busy
            wait_until(was_rejected, 150, "the node rejects a write with busy")
            load.advance()
            return load
        self.start()
        self.cluster.declare("flood")
        with Flood(self.cluster, "flood", rate=2000, chained=True, deadline=60):
            loads = self.each(check)
        self.each(lambda driver: loads[driver].verify(self))

    def test_a_hand_over_behind_haproxy(self):
        pair = Regions(self.place / "regions", OPTIONS.build, short_times=False)
        self.addCleanup(pair.stop)
        for region in (pair.north, pair.south):
            install_counter(region)
        pair.start_north()
        self.declare(pair.north, conflict="home_region")
        pair.join()
        wait_for_counter(self.cluster)
        for driver in self.drivers:
            self.connect(driver, nodes=addresses(pair.south), ca=str(pair.south.ca))
            self.fails("refused wrong_region", driver, "put", "k", 1)
        balancer, port = start_region_balancer(self.place, pair.north, pair.south)
        self.addCleanup(balancer.end)
        wait_until(lambda: all(f"south-{node} is DOWN" in balancer.log_tail() for node in (1, 2, 3)), 60, balancer.log_tail)
        self.each(lambda driver: self.connect(driver, nodes=f"https://127.0.0.1:{port}"))
        loads = self.each(self.load)
        self.each(lambda driver: loads[driver].advance())
        pair.north.give_homes("hand-over")
        self.each(lambda driver: loads[driver].advance())
        self.assertTrue(pair.south.status()["is_primary"])
        self.each(lambda driver: loads[driver].verify(self, resets=1))
        pair.wait_caught_up()
        self.assertEqual([], pair.north.conflicts() + pair.south.conflicts())

    def test_a_restore_expires_the_feed_and_raises_the_versions(self):
        def check(driver):
            position = self.fails("expired", driver, "poll", value=before[driver]).data
            self.assertNotEqual(before[driver][1], position[1])
            self.fails("expired", driver, "poll", value=[position[0], before[driver][1]])
            self.assertEqual([["k", 1, "old"]], driver("list", ""))
            version, _ = driver("put", "k", "new")
            self.assertGreater(version, 2 ** 32)
            self.assertEqual(["k", version, "new"], driver("find", "k"))
            driver("delete", "k", version=version)
            self.assertEqual([["k", version, "new"], ["k", version + 1, None]], driver("poll", value=position)[0])
        cluster = self.prepare()
        backups = Backups(self.place / "backups", cluster)
        self.start(cluster)
        self.each(lambda driver: driver("put", "k", "old"))
        before = self.each(lambda driver: driver("end"))
        backups.wait_restorable(time.time(), 120)
        backups.lose_site()
        backups.restore_site()
        self.each(check)


if __name__ == "__main__":
    run_tests(OPTIONS)
