"""Writers that keep books of what was acknowledged and when, and what a cluster made of a backup must hold by them.

Step n of a writer is one transaction: the record <name>-<n>, and the record <name> becomes n. So any moment of the cluster shows of each
writer its first steps, whole, and none that began after one that is missing was acknowledged."""
import dataclasses
import json
import threading
import time
from typing import Any

from tests.system.lab.client import Client
from tests.system.lab.cluster import Cluster

COLLECTION = "books"


class Book(threading.Thread):
    """One writer, and its book. start(), then stop()."""

    def __init__(self, name: str, endpoints: list[str], pause: float = 0.005) -> None:
        super().__init__(name=name, daemon=True)
        self.endpoints, self.pause = endpoints, pause
        self.begun: list[float] = []  # wall time of each step
        self.acknowledged: list[float] = []
        self.refused: list[str] = []
        self.longest = 0.0  # seconds that a step took
        self._enough = threading.Event()

    def run(self) -> None:
        client = Client(self.endpoints, timeout=5.0)
        while not self._enough.is_set() and not self.refused:
            self._step(client, len(self.begun) + 1)
            self._enough.wait(self.pause)
        client.close()

    def _step(self, client: Client, number: int) -> None:
        puts = [{"put": {"collection": COLLECTION, "key": key, "value": number}} for key in (f"{self.name}-{number:07}", self.name)]
        self.begun.append(time.time())
        while not self._enough.is_set():
            try:
                answer = client.request("POST", "/v1/transactions", json.dumps({"operations": puts}),
                                        {"Idempotency-Key": f"{self.name}-{number}"}, deadline=1.0)
            except TimeoutError:
                continue  # no node answers: the same step again, until somebody ends this
            if answer.status != 200:
                self.refused.append(f"{self.name}-{number}: {answer.status} {answer.body[:200]!r}")
                return
            self.acknowledged.append(time.time())
            self.longest = max(self.longest, self.acknowledged[-1] - self.begun[-1])
            return

    def stop(self) -> None:
        self._enough.set()
        self.join(30)


@dataclasses.dataclass
class Verdict:
    """`wrong`: in words, what no moment of the cluster can have shown. `missing_from`: when the first step that is not there was
    acknowledged; none: everything is there."""
    wrong: list[str]
    missing_from: float | None

    def lost_seconds(self, end: float) -> float:
        """How long before the end the first lost step was acknowledged."""
        return max(0.0, end - self.missing_from) if self.missing_from else 0.0


def open_books(cluster: Cluster, count: int = 4) -> list[Book]:
    """Running writers, spread over the nodes."""
    cluster.declare(COLLECTION)
    endpoints = cluster.endpoints
    books = [Book(f"w{i}", endpoints[i % len(endpoints):] + endpoints[:i % len(endpoints)]) for i in range(count)]
    for book in books:
        book.start()
    return books


def close_books(books: list[Book]) -> None:
    for book in books:
        book.stop()


def judge(books: list[Book], found: dict[str, Any]) -> Verdict:
    """`found`: the records of the collection, as Client.list_all gives them."""
    wrong = [refusal for book in books for refusal in book.refused]
    shown = {book.name: found.get(book.name, {"value": 0})["value"] for book in books}
    expected = {book.name: {f"{book.name}-{number:07}": number for number in range(1, shown[book.name] + 1)} for book in books}
    for book in books:
        there = {key: record["value"] for key, record in found.items() if key.startswith(f"{book.name}-")}
        if book.name in found and found[book.name]["version"] % 1_000_000 != shown[book.name]:
            wrong.append(f"{book.name} is at step {shown[book.name]} and was written {found[book.name]['version']} times")
        if there != expected[book.name]:
            wrong.append(f"{book.name} is at step {shown[book.name]}, and {len(there)} steps are there")
        if shown[book.name] > len(book.begun):
            wrong.append(f"{book.name} is at step {shown[book.name]}, and wrote {len(book.begun)}")
    began = max((book.begun[shown[book.name] - 1] for book in books if 0 < shown[book.name] <= len(book.begun)), default=0.0)
    missing = {book.name: book.acknowledged[shown[book.name]] for book in books if shown[book.name] < len(book.acknowledged)}
    wrong += [f"{name}-{shown[name] + 1} is missing, and a step is there that began {began - at:.3f} s after it was acknowledged"
              for name, at in missing.items() if at < began]
    return Verdict(wrong, min(missing.values(), default=None))
