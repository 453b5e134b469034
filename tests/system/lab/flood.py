"""A bulk writer that sends batches to all nodes without waiting for the responses."""
import asyncio
import collections
import contextlib
import dataclasses
import random
import ssl
import threading
import time

from .cluster import Cluster

BATCH = 100
HANDSHAKES_MAX = 4  # On a slow machine, TLS handshakes would otherwise take the place of the writes.
Connection = tuple[asyncio.StreamReader, asyncio.StreamWriter]


@dataclasses.dataclass
class Tally:
    """Counts writes. Those that are neither written nor rejected have timed out."""
    offered: int = 0
    written: int = 0
    rejected: int = 0  # at once, with busy and Retry-After


@dataclasses.dataclass
class Flood:
    """Runs for the length of a `with` block. It starts `clients` batches at once, and `rate` writes per second on a schedule. With
    `chained`, each written batch starts another, so any rate exceeds the capacity. With `keys` of 0, each write has a new key."""
    cluster: Cluster
    collection: str
    rate: float = 0
    clients: int = 0
    chained: bool = False
    deadline: float = 1
    keys: int = 0
    value_bytes: int = 8
    nodes: list[int] | None = None  # The default is all nodes.

    def __enter__(self) -> "Flood":
        self.tally, self.seconds = Tally(), 0.0
        self._ending, self._handshakes = False, asyncio.Semaphore(HANDSHAKES_MAX)
        self._failure: Exception | None = None
        self._idle: dict[str, list[Connection]] = collections.defaultdict(list)
        self._tls = ssl.create_default_context(cafile=self.cluster.ca) if self.cluster.ca else None
        self._thread = threading.Thread(target=lambda: asyncio.run(self._run()), daemon=True)
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._ending = True
        self._thread.join()
        if self._failure:
            raise self._failure

    async def _run(self) -> None:
        began, started = time.monotonic(), 0
        endpoints = [self.cluster.endpoint(node) for node in self.nodes or self.cluster.ids]
        try:
            async with asyncio.TaskGroup() as tasks:
                while not self._ending:
                    while started < self.clients + (time.monotonic() - began) * self.rate / BATCH:
                        if not self._handshakes.locked():
                            tasks.create_task(self._write(endpoints[started % len(endpoints)]))
                        started += 1
                    await asyncio.sleep(0.005)
        except Exception as error:  # __exit__ raises it.
            self._failure = error
        self.seconds = time.monotonic() - began
        for connections in self._idle.values():
            for _, writer in connections:
                writer.close()

    async def _write(self, endpoint: str) -> None:
        with contextlib.suppress(TimeoutError):
            while await asyncio.wait_for(self._exchange(endpoint), self.deadline) and self.chained and not self._ending:
                pass

    def _request(self, endpoint: str) -> bytes:
        first = self.tally.offered
        self.tally.offered += BATCH
        keys = random.choices(range(self.keys), k=BATCH) if self.keys else range(first, first + BATCH)
        value = f"{random.getrandbits(32):x}".ljust(self.value_bytes, "v")
        body = '{"operations":[' + ",".join(f'{{"put":{{"collection":"{self.collection}","key":"k{key:08}","value":"{value}"}}}}'
                                            for key in keys) + "]}"
        headers = {"Host": endpoint, "Content-Type": "application/json", "Content-Length": len(body),
                   "Mainstay-Deadline-Ms": round(1000 * self.deadline), **self.cluster.authorization()}
        return "\r\n".join(["POST /v1/batch HTTP/1.1", *(f"{name}: {text}" for name, text in headers.items()), "", body]).encode()

    async def _connect(self, endpoint: str) -> Connection:
        async with self._handshakes if self._tls else contextlib.nullcontext():
            return await asyncio.open_connection(*endpoint.rsplit(":", 1), ssl=self._tls)

    async def _exchange(self, endpoint: str) -> bool:
        request, idle = self._request(endpoint), self._idle[endpoint]
        while idle and idle[-1][0].at_eof():
            idle.pop()[1].close()
        reader, writer = idle.pop() if idle else await self._connect(endpoint)
        with contextlib.ExitStack() as unless_answered:
            unless_answered.callback(writer.close)
            writer.write(request)
            head = (await reader.readuntil(b"\r\n\r\n")).lower()
            body = await reader.readexactly(int(head.partition(b"content-length:")[2].split()[0]))
            unless_answered.pop_all()
        idle.append((reader, writer))
        if head.startswith(b"http/1.1 503") and b"retry-after:" in head and b"/errors/busy" in body:
            self.tally.rejected += BATCH
            return False
        if not head.startswith(b"http/1.1 200"):
            raise RuntimeError(f"{endpoint} responded to a batch with {head[:12]!r} {body[:300]!r}")
        self.tally.written += body.count(b'"status":20')
        return True
