"""Kept connections to the nodes, with http.client; for threads."""
from __future__ import annotations

import http.client
import os
import select
import socket
import ssl
import time
from typing import Mapping

from ._core import AttemptFailed, Request, Response, check_belongs, not_connected, split_prefix
from ._lock import ProcessLock

LINE_BYTES_MAX = 8 * 1024 * 1024


class SyncTransport:
    """Any number of threads; each call has a connection to itself while it lasts."""

    IDLE_MAX = 16  # kept a node

    def __init__(self, tls: ssl.SSLContext | None):
        self._tls = tls
        self._idle: dict[str, list[http.client.HTTPConnection]] = {}
        self._process = os.getpid()  # The idle connections belong to this process.
        self._lock = ProcessLock()

    def send(self, node: str, request: Request, headers: Mapping[str, str],
             timeout: float, connect_timeout: float) -> Response:
        """The whole answer within `timeout` seconds. Raises AttemptFailed."""
        until = time.monotonic() + timeout
        if self._process != os.getpid():
            self.close()  # This closes only the child's copies of the sockets, and sends nothing.
        # A kept connection may be closed already; what must not be sent twice takes a new one.
        connection, kept = (self._connect(node, connect_timeout), False) if request.once else \
            self._connection(node, connect_timeout)
        try:
            answer = _ask(connection, kept, request, headers, node, until)
            response = Response(answer.status, _names(answer), _body(connection, answer, until), node)
            check_belongs(request, response)
        except BaseException:
            connection.close()
            raise
        if answer.will_close:
            connection.close()
        else:
            self._keep(node, connection)
        return response

    def open(self, node: str, request: Request, headers: Mapping[str, str],
             timeout: float, connect_timeout: float) -> SyncStream:
        """An answer whose body is read line by line, on a connection of its own."""
        connection = self._connect(node, connect_timeout)
        until = time.monotonic() + timeout
        try:
            answer = _ask(connection, False, request, headers, node, until)
            body = b"" if answer.status == 200 else _body(connection, answer, until)
        except BaseException:
            connection.close()
            raise
        return SyncStream(connection, answer,
                          Response(answer.status, _names(answer), body, node))

    def resolve(self, host: str) -> set[str]:
        """The host's IP addresses, or none if it is unknown."""
        try:
            return {str(one[4][0]) for one in socket.getaddrinfo(host, None, type=socket.SOCK_STREAM)}
        except OSError:
            return set()

    def sleep(self, seconds: float) -> None:
        time.sleep(seconds)

    def close(self) -> None:
        with self._lock:
            kept = [connection for pool in self._idle.values() for connection in pool]
            self._idle.clear()
            self._process = os.getpid()
        for connection in kept:
            connection.close()

    def _connection(self, node: str, timeout: float) -> tuple[http.client.HTTPConnection, bool]:
        with self._lock:
            pool = self._idle.get(node)
            while pool:
                connection = pool.pop()
                if _is_idle(connection):
                    return connection, True
                connection.close()
        return self._connect(node, timeout), False

    def _connect(self, node: str, timeout: float) -> http.client.HTTPConnection:
        host, _, port = split_prefix(node)[0].rpartition(":")
        connection = http.client.HTTPConnection(host.strip("[]"), int(port), timeout=timeout) \
            if self._tls is None else \
            http.client.HTTPSConnection(host.strip("[]"), int(port), timeout=timeout,
                                        context=self._tls)
        try:
            connection.connect()
        except OSError as error:
            connection.close()
            raise not_connected(error) from error
        return connection

    def _keep(self, node: str, connection: http.client.HTTPConnection) -> None:
        with self._lock:
            pool = self._idle.setdefault(node, [])
            if len(pool) < self.IDLE_MAX:
                pool.append(connection)
                return
        connection.close()


class SyncStream:
    def __init__(self, connection: http.client.HTTPConnection, answer: http.client.HTTPResponse,
                 response: Response):
        self._connection, self._answer, self.response = connection, answer, response
        self._process = os.getpid()

    def line(self, timeout: float) -> bytes:
        """The next whole line; b"" at the end of the stream. Raises AttemptFailed."""
        if self._process != os.getpid():
            return b""  # The lines are the parent's, so the caller must open another stream.
        try:
            _allow(self._connection, time.monotonic() + timeout)
            line = self._answer.readline(LINE_BYTES_MAX)
        except (OSError, http.client.HTTPException, ValueError) as error:
            raise AttemptFailed(f"the stream failed: {error or type(error).__name__}",
                                sent=True) from error
        return line if line.endswith(b"\n") else b""

    def close(self) -> None:
        self._answer.close()
        self._connection.close()


def _is_idle(connection: http.client.HTTPConnection) -> bool:
    """False if the node has hung up. A write on that connection would needlessly count as sent."""
    if not hasattr(select, "poll"):  # Windows has only select(), which elsewhere fails for high descriptors.
        return not select.select([connection.sock], [], [], 0)[0]
    poll = select.poll()
    poll.register(connection.sock, select.POLLIN)
    return not poll.poll(0)


def _ask(connection: http.client.HTTPConnection, kept: bool, request: Request,
         headers: Mapping[str, str], node: str, until: float) -> http.client.HTTPResponse:
    try:
        _allow(connection, until)
        connection.request(request.method, split_prefix(node)[1] + request.target, request.body, dict(headers))
        return connection.getresponse()
    except (TimeoutError, socket.timeout) as error:
        raise AttemptFailed("the node did not respond in time", sent=True) from error
    except (OSError, http.client.HTTPException) as error:
        raise AttemptFailed(f"the connection failed: {error or type(error).__name__}", sent=True,
                            stale=kept) from error


def _body(connection: http.client.HTTPConnection, answer: http.client.HTTPResponse,
          until: float) -> bytes:
    parts: list[bytes] = []
    try:
        while True:
            _allow(connection, until)
            part = answer.read1(1 << 20)
            if not part:
                break
            parts.append(part)
        if answer.length:
            raise http.client.IncompleteRead(b"", answer.length)
        answer.close()  # lets the connection take the next request
    except (TimeoutError, socket.timeout) as error:
        raise AttemptFailed("the response did not finish in time", sent=True) from error
    except (OSError, http.client.HTTPException, ValueError) as error:
        raise AttemptFailed(f"the response was interrupted: {error or type(error).__name__}",
                            sent=True) from error
    return b"".join(parts)


def _allow(connection: http.client.HTTPConnection, until: float) -> None:
    """Lets the next step of the socket take until then."""
    sock: socket.socket | None = connection.sock
    if sock is None:
        return  # the answer says Connection: close, and http.client has let go of the socket
    left = until - time.monotonic()
    if left <= 0:
        raise TimeoutError
    sock.settimeout(left)


def _names(answer: http.client.HTTPResponse) -> dict[str, str]:
    return {name.lower(): value for name, value in answer.getheaders()}
