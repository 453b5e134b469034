"""A reader of the change feed that counts what it receives."""
import http.client
import threading
import time

from tests.system.lab.cluster import Cluster

IDLE_MS = 1000  # A stream ends after this long without a change.


class FeedReader(threading.Thread):
    """Follows one collection on one node, starting with the changes after `revision`."""

    def __init__(self, cluster: Cluster, node: int, collection: str, revision: int) -> None:
        super().__init__(daemon=True)
        self.changes, self.failure, self.cpu_seconds = 0, "", 0.0
        self._cluster, self._node, self._collection, self._revision = cluster, node, collection, revision
        self._ending = threading.Event()
        self.start()

    def run(self) -> None:
        try:
            while not self._ending.is_set():
                self._stream()
            self._stream()
        except (OSError, http.client.HTTPException, RuntimeError) as error:
            self.failure = f"the feed of node {self._node} failed: {error}"

    def finish(self) -> int:
        """Reads the remaining changes, and returns the number of all. Call it after the last write."""
        self._ending.set()
        self.join(60)
        if self.failure or self.is_alive():
            raise RuntimeError(self.failure or f"the feed of node {self._node} did not catch up within a minute")
        return self.changes

    def _stream(self) -> None:
        connection = self._cluster.client([self._node], timeout=30).connect()
        try:
            connection.request("GET", f"/v1/changes?collection={self._collection}&after={self._revision}&wait={IDLE_MS}",
                               headers={"Accept": "application/x-ndjson", **self._cluster.authorization()})
            response, rest = connection.getresponse(), b""
            if response.status != 200:
                raise RuntimeError(response.read().decode())
            while received := response.read1(1 << 20):
                *lines, rest = (rest + received).split(b"\n")
                for line in lines:
                    if line:
                        self._count(line)
                self.cpu_seconds = time.thread_time()
        finally:
            connection.close()

    def _count(self, line: bytes) -> None:
        """Does not parse the JSON, because the reader shares the processors with the nodes."""
        name, _, revision = line[:line.find(b",")].partition(b":")
        if name != b'{"revision"':
            raise RuntimeError(line.decode())
        self._revision = int(revision)
        self.changes += 1
