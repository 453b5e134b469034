"""Kept connections to the nodes, with asyncio streams."""
from __future__ import annotations

import asyncio
import contextlib
import os
import socket
import ssl
import sys
from typing import Awaitable, Mapping, TypeVar

from . import _http1
from ._core import AttemptFailed, Request, Response, check_belongs, not_connected, split_prefix

LINE_BYTES_MAX = 8 * 1024 * 1024
T = TypeVar("T")
_Owner = tuple[int, asyncio.AbstractEventLoop]


def _caller() -> _Owner:
    return os.getpid(), asyncio.get_running_loop()


async def _within(seconds: float, work: Awaitable[T]) -> T:
    """Raises TimeoutError."""
    if sys.version_info >= (3, 11):
        async with asyncio.timeout(seconds):
            return await work
    # asyncio.wait_for() would lose a cancellation that arrives together with the result.
    task = asyncio.ensure_future(work)
    task.add_done_callback(lambda ended: ended.cancelled() or ended.exception())  # Else asyncio logs an error that nobody reads.
    try:
        await asyncio.wait([task], timeout=seconds)
    finally:
        if task.cancel():
            await asyncio.wait([task])
    if task.cancelled():
        raise TimeoutError
    return task.result()


class _Connection:
    """Only the process and the event loop that opened a connection may use it."""

    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter):
        self.reader, self.writer, self.owner = reader, writer, _caller()

    def close(self) -> None:
        # A child shares its parent's selector, and would remove the socket from it for both.
        if self.owner[0] == os.getpid():
            with contextlib.suppress(RuntimeError):  # The loop is closed.
                self.writer.transport.abort()


class AsyncTransport:
    """Each call has a connection to itself while it lasts."""

    IDLE_MAX = 16  # kept a node

    def __init__(self, tls: ssl.SSLContext | None):
        self._tls = tls
        self._pools: dict[_Owner, dict[str, list[_Connection]]] = {}

    @property
    def _idle(self) -> dict[str, list[_Connection]]:
        """The caller's idle connections, by node. Those of closed event loops are dropped."""
        for owner in list(self._pools):
            if owner[1].is_closed():
                for pool in self._pools.pop(owner, {}).values():
                    for connection in pool:
                        connection.close()
        return self._pools.setdefault(_caller(), {})

    async def send(self, node: str, request: Request, headers: Mapping[str, str],
                   timeout: float, connect_timeout: float) -> Response:
        """The whole answer within `timeout` seconds. Raises AttemptFailed."""
        # A kept connection may be closed already; what must not be sent twice takes a new one.
        connection, kept = (await self._connect(node, connect_timeout), False) if request.once else \
            await self._connection(node, connect_timeout)

        async def exchange() -> tuple[Response, int | None, bytes]:
            response, left = await _ask(connection, kept, request, headers, node)
            check_belongs(request, response)
            return response, left, await _body(connection, left)
        try:
            response, left, body = await _within(timeout, exchange())
        except BaseException as error:
            connection.close()
            if isinstance(error, TimeoutError):
                raise AttemptFailed("the node did not respond in time", sent=True) from error
            raise
        response = Response(response.status, response.headers, body, node)
        if left is None or response.headers.get("connection", "").lower() == "close":
            connection.close()
        else:
            self._keep(node, connection)
        return response

    async def open(self, node: str, request: Request, headers: Mapping[str, str],
                   timeout: float, connect_timeout: float) -> AsyncStream:
        """An answer whose body is read line by line, on a connection of its own."""
        connection = await self._connect(node, connect_timeout)

        async def exchange() -> tuple[Response, int | None]:
            response, left = await _ask(connection, False, request, headers, node)
            if response.status != 200:
                response = Response(response.status, response.headers, await _body(connection, left), node)
            return response, left
        try:
            response, left = await _within(timeout, exchange())
        except BaseException as error:
            connection.close()
            if isinstance(error, TimeoutError):
                raise AttemptFailed("the node did not respond in time", sent=True) from error
            raise
        return AsyncStream(connection, response, left)

    async def resolve(self, host: str) -> set[str]:
        """The host's IP addresses, or none if it is unknown."""
        try:
            found = await asyncio.get_running_loop().getaddrinfo(host, None, type=socket.SOCK_STREAM)
        except OSError:
            return set()
        return {str(one[4][0]) for one in found}

    async def sleep(self, seconds: float) -> None:
        await asyncio.sleep(seconds)

    async def close(self) -> None:
        kept = [connection for pool in self._idle.values() for connection in pool]
        self._idle.clear()
        for connection in kept:
            connection.close()
        await asyncio.sleep(0)  # the transports end in the next round of the loop

    async def _connection(self, node: str, timeout: float) -> tuple[_Connection, bool]:
        pool = self._idle.get(node)
        while pool:
            connection = pool.pop()
            if not connection.reader.at_eof() and not connection.writer.is_closing():
                return connection, True
            connection.close()
        return await self._connect(node, timeout), False

    async def _connect(self, node: str, timeout: float) -> _Connection:
        host, _, port = split_prefix(node)[0].rpartition(":")
        try:
            reader, writer = await _within(timeout, asyncio.open_connection(
                host.strip("[]"), int(port), ssl=self._tls, limit=LINE_BYTES_MAX))
        except OSError as error:
            raise not_connected(error) from error
        return _Connection(reader, writer)

    def _keep(self, node: str, connection: _Connection) -> None:
        pool = self._idle.setdefault(node, [])
        if len(pool) < self.IDLE_MAX:
            pool.append(connection)
        else:
            connection.close()


class AsyncStream:
    def __init__(self, connection: _Connection, response: Response, left: int | None):
        self._connection, self.response, self._left = connection, response, left
        self._buffer = bytearray()

    async def line(self, timeout: float) -> bytes:
        """The next whole line; b"" at the end of the stream. Raises AttemptFailed."""
        if self._connection.owner != _caller():
            return b""  # The caller must open a stream of its own.
        try:
            if b"\n" not in self._buffer:
                await _within(timeout, self._fill())
        except TimeoutError as error:
            raise AttemptFailed("the stream timed out", sent=True) from error
        line = bytes(self._buffer[:self._buffer.find(b"\n") + 1])
        del self._buffer[:len(line)]
        return line

    async def _fill(self) -> None:
        """Reads until the buffer has a whole line, or the stream ends."""
        while b"\n" not in self._buffer:
            if len(self._buffer) > LINE_BYTES_MAX:
                raise AttemptFailed("a line of the stream is too long", sent=True)
            part = await _whole(self._part())
            if not part:
                return
            self._buffer += part

    async def _part(self) -> bytes:
        reader = self._connection.reader
        if self._left == -1:
            return await _chunk(reader)
        part = await reader.read(1 << 20 if self._left is None else self._left)
        if self._left is not None:
            self._left -= len(part)
        return part

    async def close(self) -> None:
        self._connection.close()


async def _ask(connection: _Connection, kept: bool, request: Request, headers: Mapping[str, str],
               node: str) -> tuple[Response, int | None]:
    """The head of the answer, and how much of its body is to come (see body_length)."""
    host, prefix = split_prefix(node)
    head = _http1.request_head(request.method, prefix + request.target, host, headers, request.body)
    try:
        connection.writer.write(head + (request.body or b""))
        await connection.writer.drain()
        while True:
            text = await connection.reader.readuntil(b"\r\n\r\n")
            if len(text) > _http1.HEAD_BYTES_MAX:
                raise _http1.Malformed("the response headers are too long")
            status, fields = _http1.response_head(text)
            if status >= 200:
                break
        return (Response(status, fields, b"", node),
                _http1.body_length(request.method, status, fields))
    except TimeoutError:
        raise
    except (OSError, EOFError, asyncio.LimitOverrunError, _http1.Malformed) as error:
        raise AttemptFailed(f"the connection failed: {error or type(error).__name__}", sent=True,
                            stale=kept and not isinstance(error, _http1.Malformed)) from error


async def _body(connection: _Connection, left: int | None) -> bytes:
    return await _whole(_read_body(connection.reader, left))


async def _read_body(reader: asyncio.StreamReader, left: int | None) -> bytes:
    if left is None:
        return await reader.read()
    if left >= 0:
        return await reader.readexactly(left)
    parts: list[bytes] = []
    while part := await _chunk(reader):
        parts.append(part)
    return b"".join(parts)


async def _chunk(reader: asyncio.StreamReader) -> bytes:
    """b"" after the last one."""
    length = _http1.chunk_length(await reader.readuntil(b"\r\n"))
    if length > LINE_BYTES_MAX:
        raise _http1.Malformed(f"invalid chunk of {length} bytes")
    if length == 0:
        while await reader.readuntil(b"\r\n") != b"\r\n":
            pass
        return b""
    return (await reader.readexactly(length + 2))[:length]


async def _whole(part: Awaitable[T]) -> T:
    try:
        return await part
    except TimeoutError:
        raise
    except (OSError, EOFError, asyncio.LimitOverrunError, _http1.Malformed) as error:
        raise AttemptFailed(f"the response was interrupted: {error or type(error).__name__}",
                            sent=True) from error
