"""Clients that write through the Kubernetes service, and remember the outcome of every write."""
import contextlib
import itertools
import threading

from mainstay import Entry, OutcomeUnknown, Transaction, TryAgain

from tests.system.lab.process import wait_until

WRITERS, PAUSE_SECONDS = 3, 0.2


class Load:
    def __init__(self, client):
        self.client, self.numbers = client, itertools.count()
        self.applied, self.unknown = [], {}
        client.collection("receipts").declare()
        client.ledger("bolts").declare(["location"])

    @contextlib.contextmanager
    def running(self, outage=False):
        """Writes before, during and after the block, and then checks the data. Without `outage`, every write must succeed."""
        enough, errors = threading.Event(), []
        writers = [threading.Thread(target=self._write, args=(enough, errors, outage), daemon=True) for _ in range(WRITERS)]
        for writer in writers:
            writer.start()
        try:
            self.wait_for_writes()
            yield
            self.wait_for_writes()
        finally:
            enough.set()
            for writer in writers:
                writer.join()
            if errors:
                raise AssertionError(f"{len(errors)} writes failed: {errors[:3]!r}")
        self.check()

    def wait_for_writes(self):
        wanted = len(self.applied) + 5 * WRITERS
        wait_until(lambda: len(self.applied) >= wanted, 120, "the cluster accepts writes")

    def check(self):
        while self.unknown:
            key, operation = self.unknown.popitem()
            if self.client.fence(operation).committed:
                self.applied.append(key)
        found, expected = {record.key for record in self.client.collection("receipts").list()}, set(self.applied)
        assert found == expected, f"lost writes: {sorted(expected - found)}; writes that should not exist: {sorted(found - expected)}"
        stock = self.client.ledger("bolts").balance({"location": "STORE"})
        assert stock == len(expected), f"{len(expected)} bolts were received, but the stock is {stock}"

    def _write(self, enough, errors, outage):
        while not enough.wait(PAUSE_SECONDS):
            key = f"R-{next(self.numbers)}"
            # If the cluster executed a retry a second time, the condition would fail.
            receipt = Transaction().require("receipts", key, exists=False).put("receipts", key, {"quantity": 1})
            try:
                self.client.commit(receipt.post("bolts", Entry(key, 1, {}, {"location": "SUPPLIER"}, {"location": "STORE"})))
                self.applied.append(key)
            except Exception as error:
                if isinstance(error, OutcomeUnknown):
                    self.unknown[key] = error.operation
                if not (outage and isinstance(error, (OutcomeUnknown, TryAgain))):
                    errors.append(error)
