"""Threads that write through one client and follow its feed. No call may fail, and every write must count exactly once."""
import concurrent.futures
import itertools
from decimal import Decimal

from tests.system.lab.process import wait_until

from .drivers import Failed

WRITERS = 3
QUANTITY = Decimal("0.001")


class Workload:
    def __init__(self, driver):
        self.driver, self.rounds, self.resets = driver, [0] * WRITERS, 0
        self._actor = f"计数/{driver.name}"
        self._totals, self._keys, self._seen = [], [], []
        self._writing = self._following = True
        pool = concurrent.futures.ThreadPoolExecutor(WRITERS + 1)
        self._follower = pool.submit(self._follow, driver("end"))
        self._writers = [pool.submit(self._write, writer) for writer in range(WRITERS)]

    def create(self, command, name, value):
        key = f"工单 {command}/{name}"
        _, created = self.driver(command, key, value)
        assert created, f"{self.driver.name} wrote {key} twice"
        self._keys.append(key)

    def _write(self, writer):
        for number in itertools.takewhile(lambda _: self._writing, itertools.count()):
            for command in ("put", "receive"):
                self.create(command, f"{writer}-{number}", QUANTITY)
            self._totals.append(self.driver("call", self._actor, {"amount": 1})["total"])
            self.rounds[writer] += 1

    def _follow(self, position):
        listed = set()
        while self._following:
            try:
                changes, position = self.driver("poll", value=position, wait=1)
                self._seen += [key for key, _, _ in changes if key not in listed]
            except Failed as failure:
                if failure.kind != "expired":
                    raise
                listed = {key for key, _, _ in self.driver("list", "工单")}
                self._seen, position = list(listed), failure.data
                self.resets += 1

    def _wait(self, condition, what):
        def holds():
            for thread in (self._follower, *self._writers):
                if thread.done():
                    thread.result()
            return condition()
        wait_until(holds, 150, f"{self.driver.name}: {what}")

    def advance(self):
        """Waits until each writer has begun and finished another round."""
        before = list(self.rounds)
        self._wait(lambda: all(now >= then + 2 for now, then in zip(self.rounds, before)), "all writers make progress")

    def stop(self):
        self._writing = self._following = False

    def verify(self, test, resets=0):
        self._writing = False
        for writer in self._writers:
            writer.result()
        self._wait(lambda: set(self._seen) >= set(self._keys), "the feed delivers every write")
        self.stop()
        self._follower.result()
        rounds = sum(self.rounds)
        test.assertCountEqual(self._keys, self._seen)
        test.assertEqual(resets, self.resets)
        test.assertCountEqual(self._keys, [key for key, _, _ in self.driver("list", "工单")])
        test.assertCountEqual(range(1, rounds + 1), self._totals)
        test.assertEqual({"total": rounds}, self.driver("call", self._actor, {"amount": 0}))
        test.assertEqual(rounds * QUANTITY, self.driver("balance"))
        print(f"{self.driver.name}: {len(self._keys) + rounds} writes counted once", flush=True)
