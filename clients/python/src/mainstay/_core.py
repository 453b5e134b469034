"""The logic of a call without any input or output: what is sent, to which node, how often, and what
an answer means. Client and AsyncClient carry its decisions out; tests drive it by hand."""
from __future__ import annotations

import re
import secrets
import socket
import ssl
import time
from dataclasses import dataclass, field
from enum import Enum
from random import Random
from typing import Collection, Iterable, Mapping
from urllib.parse import quote, urlencode

from . import _json, errors
from ._author import note_header
from ._lock import ProcessLock
from ._route import LeaderRoute
from .errors import MainstayError

OPERATION_BYTES_MAX = 128
BODY_BYTES_MAX = 2 * 1024 * 1024  # Every release of the nodes has this limit.
DEADLINE_MS_MAX = 60_000
JSON_TYPE = "application/json"
ROUTED_BYTES_MAX = 64 * 1024  # A larger write may need more time than the leader's attempt gets.
REVISIONS_PER_HISTORY = 10**12  # Each region and each restore counts in its own range of this size.
BALANCER_HEADER = "mainstay-balancer"  # A load balancer that follows the primary region adds it.
BALANCER_PAUSE = 0.25


@dataclass(frozen=True)
class Policy:
    """Times in seconds."""

    timeout: float = 10.0           # of a call that names none
    connect_timeout: float = 0.5    # to a node, TLS included; doubled while no node can be reached
    first_attempt: float = 0.6      # then the next node, under the same operation id; doubled
    pause_first: float = 0.02       # after every node failed, doubled each round, jittered
    pause_max: float = 1.0
    refresh: float = 30.0           # between two looks at who the members are; 0: never
    feed_silence: float = 12.0      # a feed says something every 5 s
    feed_patience: float = 60.0     # without any node, a feed gives up
    leader_attempt: float = 0.3     # for a write that goes to the leader first


@dataclass(frozen=True)
class Request:
    method: str
    target: str                     # path and query
    body: bytes | None = None
    headers: Mapping[str, str] = field(default_factory=dict)
    operation: str | None = None    # of a write
    once: bool = False              # must not be sent again when it may have arrived
    node: str | None = None         # is asked first, instead of the usual node


@dataclass(frozen=True)
class Response:
    status: int
    headers: Mapping[str, str]      # names in lower case
    body: bytes
    node: str
    unsure: bool = False            # an attempt before this answer may have been carried out


class AttemptFailed(Exception):
    """No whole answer came. `sent`: the request may have reached the node. `stale`: a kept
    connection turned out to be closed, which says nothing about the node. `distrusted`: its
    certificate is refused, which time does not cure. `slow_connect`: connecting timed out."""

    def __init__(self, detail: str, *, sent: bool, stale: bool = False, distrusted: bool = False,
                 slow_connect: bool = False):
        super().__init__(detail)
        self.slow_connect = slow_connect
        self.sent, self.stale, self.distrusted = sent, stale, distrusted


_WRONG_NAME = "use a host name from the certificate, or issue a new certificate"
_WRONG_AUTHORITY = "set ca= or MAINSTAY_CA to the CA that signed the certificate"
_NO_ISSUER = (_WRONG_AUTHORITY + ". If that is an intermediate CA, the node must send the CA "
              "certificate after its own")
# By OpenSSL's numbers of what is wrong with a certificate (X509_V_ERR_…).
_ADVICE = {2: _NO_ISSUER, 18: _WRONG_AUTHORITY, 19: _WRONG_AUTHORITY, 20: _NO_ISSUER,
           21: _NO_ISSUER, 62: _WRONG_NAME, 64: _WRONG_NAME}


def not_connected(error: OSError) -> AttemptFailed:
    """Why there is no connection; time-outs and TLS refusals too."""
    if isinstance(error, ssl.SSLCertVerificationError):
        advice = _ADVICE.get(error.verify_code)
        return AttemptFailed(f"the certificate is not trusted: {error.verify_message}"
                             + (f": {advice}" if advice else ""), sent=False, distrusted=True)
    if isinstance(error, (TimeoutError, socket.timeout)):  # They differ in Python 3.9.
        return AttemptFailed("cannot connect: timed out", sent=False, slow_connect=True)
    return AttemptFailed(f"cannot connect: {str(error) or type(error).__name__}", sent=False)


def path(*segments: str) -> str:
    for segment in segments:
        if not isinstance(segment, (str, bytes)):
            raise TypeError(f"a key or name must be a str: {segment!r}")
    return "/v1/" + "/".join(quote(segment, safe="") for segment in segments)


def query(parameters: Mapping[str, str | int | None]) -> str:
    """With the '?', without what is None."""
    given = {name: str(value.value if isinstance(value, Enum) else value) for name, value in parameters.items() if value is not None}
    return "?" + urlencode(given, quote_via=quote) if given else ""


def new_operation() -> str:
    """The time in milliseconds, then 80 random bits. The nodes store keys in order, so keys that
    begin with the time share pages, and random keys cost one page each."""
    return f"py-{time.time_ns() // 1_000_000:012x}{secrets.token_hex(10)}"


def checked_operation(operation: str | None) -> str:
    """`operation`, or a new one. Raises ValueError for what the server would refuse."""
    if operation is None:
        return new_operation()
    if not 1 <= len(operation) <= OPERATION_BYTES_MAX or \
            not all(" " < character <= "~" for character in operation):
        raise ValueError("an idempotency key needs 1 to 128 printable ASCII characters, no spaces")
    return operation


def check_size(request: Request) -> None:
    """Raises TooLarge. A node hangs up on such a request, which would look like a lost response."""
    size = max(len(request.body or b""), len(request.target))
    if size > BODY_BYTES_MAX:
        raise errors.from_problem(413, {
            "type": "/errors/too_large", "title": "The request was not sent", "status": 413,
            "detail": f"it has {size} bytes, and a node accepts at most {BODY_BYTES_MAX}"},
            operation=request.operation)


def check_belongs(request: Request, response: Response) -> None:
    """Raises AttemptFailed if the response is that of another write."""
    named = response.headers.get("mainstay-operation")
    if request.operation and named and request.operation not in named.split(", "):
        raise AttemptFailed(f"the response belongs to another operation, {named}", sent=True)


_ADDRESS = re.compile(r"(?:(https?)://)?([^/@?#\s]+?)(?::([0-9]+))?(/[^?#]*)?")


def address_of(text: str) -> tuple[str, str]:
    """("host:port", "https"); the scheme is "" where there is none. A gateway's path prefix follows
    the port."""
    found = _ADDRESS.fullmatch(text.strip())
    scheme, host, port, prefix = found.groups("") if found else ("", "", "", "")
    if not port and (":" not in host or host.endswith("]")):
        port = {"http": "80", "https": "443"}.get(scheme, "")
    if not port or not 0 < int(port) < 65536:
        raise ValueError(f"{text}: expected an address as host:port or http(s)://host[:port][/prefix]")
    return f"{host}:{port}" + quote(prefix.rstrip("/"), safe="/%:@+=;"), scheme


def split_prefix(node: str) -> tuple[str, str]:
    """("host:port", "/prefix") of an address. The prefix is usually empty."""
    authority, slash, rest = node.partition("/")
    return authority, slash + rest


def is_loopback(node: str) -> bool:
    """No name is resolved, so any name other than localhost counts as another machine."""
    host = split_prefix(node)[0].rpartition(":")[0]
    return host in ("localhost", "[::1]") or re.fullmatch(r"127(\.[0-9]+){3}", host) is not None


class Session:
    """The newest state that this client has seen or made, as the servers name it."""

    def __init__(self) -> None:
        self.token: str | None = None
        self._lock = ProcessLock()

    def saw(self, token: str | None, *, wrote: bool = False) -> None:
        """The revisions of two regions have no order, so a write in another region starts anew."""
        if not token:
            return
        with self._lock:
            new, old = _age(token), _age(self.token or "")
            if new >= old or (wrote and new // REVISIONS_PER_HISTORY != old // REVISIONS_PER_HISTORY):
                self.token = token


def _age(token: str) -> int:
    return int(token[1:]) if token[:1] == "r" and token[1:].isdigit() else 0


class Nodes:
    """Which node is asked first. A node that fails goes behind the others, and comes back to the
    front only when those fail. Thread-safe; times are of any monotonic clock."""

    BEHIND_FIRST, BEHIND_MAX = 0.25, 8.0

    def __init__(self, seeds: Iterable[str], random: Random, shuffle: bool, loopback_only: bool = False):
        self._loopback_only = loopback_only
        self._seeds = list(dict.fromkeys(seeds))
        if not self._seeds:
            raise ValueError("pass at least one node address")
        if shuffle:
            random.shuffle(self._seeds)
        self._order = list(self._seeds)
        self._failures: dict[str, int] = {}
        self._behind: dict[str, float] = {}
        self._looked = float("-inf")
        self._random = random
        self._lock = ProcessLock()

    @property
    def all(self) -> list[str]:
        with self._lock:
            return list(self._order)

    @property
    def seeds(self) -> list[str]:
        return list(self._seeds)

    def pick(self, now: float, avoid: Collection[str]) -> str:
        """The first that is neither to be avoided nor behind; else the one that is least so."""
        with self._lock:
            return min(self._order, key=lambda node: (
                node in avoid, max(self._behind.get(node, now) - now, 0.0)))

    def failed(self, node: str, now: float) -> None:
        with self._lock:
            count = self._failures[node] = self._failures.get(node, 0) + 1
            away = min(self.BEHIND_FIRST * 2 ** min(count - 1, 10), self.BEHIND_MAX)
            self._behind[node] = now + away
            if node in self._order:
                self._order.remove(node)
                self._order.append(node)

    def answered(self, node: str) -> None:
        if self._failures.get(node):
            with self._lock:
                self._failures.pop(node, None)
                self._behind.pop(node, None)

    def retire(self, node: str) -> None:
        """It still answers but is about to go: others first."""
        with self._lock:
            if node in self._order:
                self._order.remove(node)
                self._order.append(node)

    def look(self, now: float, every: float) -> bool:
        """True once every `every` seconds: time to ask who the members are."""
        with self._lock:
            if every <= 0 or now - self._looked < every:
                return False
            self._looked = now
            return True

    def learn(self, members: Iterable[str]) -> None:
        """The members' addresses; the seeds stay, in case these cannot be reached from here."""
        known = [node for node in dict.fromkeys(members) if _is_reachable(node) and (is_loopback(node) or not self._loopback_only)]
        if not known:
            return
        with self._lock:
            wanted = dict.fromkeys(known + self._seeds)
            new = [node for node in wanted if node not in self._order]
            self._random.shuffle(new)
            self._order = [node for node in self._order if node in wanted] + new


def _is_reachable(node: str) -> bool:
    host, _, port = node.rpartition(":")
    return host not in ("", "0.0.0.0", "[::]", "*") and port.isdigit() and port != "0"


# Seconds. With less, a repeated attempt would hang up before a node can answer, and turn what is
# known of the last one into an unknown outcome.
ATTEMPT_LEAST = 0.05


@dataclass(frozen=True)
class Send:
    node: str
    timeout: float
    headers: Mapping[str, str]
    connect_timeout: float


@dataclass(frozen=True)
class Pause:
    seconds: float


def _may_route(request: Request) -> bool:
    is_data = request.target.startswith(("/v1/collections/", "/v1/transactions", "/v1/batch"))
    return (is_data and request.operation is not None and not request.once
            and len(request.body or b"") <= ROUTED_BYTES_MAX)


def _is_local_read(request: Request) -> bool:
    return "level=local" in request.target.partition("?")[2].split("&")


def _ignores_earlier_attempts(refusal: MainstayError) -> bool:
    """Whether a proxy or a node may have rejected the request without looking up its idempotency key."""
    return not refusal.problem or isinstance(refusal, (errors.Unauthorized, errors.Forbidden, errors.WrongRegion))


class Attempts:
    """One call until its deadline. The caller does what next() says and reports how it went."""

    def __init__(self, request: Request, nodes: Nodes, policy: Policy, deadline: float,
                 random: Random, least: float = 0.0, route: LeaderRoute | None = None):
        """`least`: an attempt may take so long in any case. With `route`, a write goes to the leader
        first."""
        self._route = route
        self._is_routed = False    # the current attempt goes where the route says
        self._request, self._nodes, self._policy = request, nodes, policy
        self._deadline, self._random = deadline, random
        self._count = 0            # attempts so far
        self._length = policy.first_attempt + least
        self._connect_timeout = policy.connect_timeout
        self._reached = False      # a node accepted a connection in this round
        self._slow_connect = False  # connecting timed out in this round
        self._round = 0            # how often every node has failed
        self._tried: set[str] = set()
        self._again = route.pick_for_local_read() if route and _is_local_read(request) else request.node
        self._pause_until = float("-inf")
        self.may_happen = False    # an attempt was sent whose end is not known
        self._last: MainstayError | None = None
        self._troubles: dict[str, str] = {}
        self._distrusted: set[str] = set()

    def next(self, now: float) -> Send | Pause:
        """Raises what the call ends with when its time is over."""
        left = self._deadline - now
        if self._count and left <= ATTEMPT_LEAST:
            raise self._end()
        if self._pause_until > now:
            return Pause(min(self._pause_until - now, max(left, 0.0)))
        node = self._again or self._nodes.pick(now, self._tried)
        if self._again is None:
            leader = self._leader_instead_of(node, now)
            node, self._is_routed = leader or node, leader is not None
        self._again = None
        self._count += 1
        # A request that cannot be repeated gains nothing from a short attempt.
        timeout = max(left if self._request.once else min(self._length, left), 0.001)
        # The node shall answer "not yet" before we hang up: then we know that it lives.
        told = timeout - min(0.1, timeout / 8)
        milliseconds = max(1, min(int(told * 1000), DEADLINE_MS_MAX))
        headers = {**self._request.headers, "Mainstay-Deadline-Ms": str(milliseconds)}
        if self._request.operation is not None:
            headers["Idempotency-Key"] = self._request.operation
            headers.update(note_header())
        if self._request.body is not None:
            headers.setdefault("Content-Type", JSON_TYPE)
        if self._is_routed:  # The node has the usual deadline, so it counts no slow write as failed.
            timeout = min(timeout, self._policy.leader_attempt)
        return Send(node, timeout, headers, min(timeout, self._connect_timeout))

    def _leader_instead_of(self, usual: str, now: float) -> str | None:
        has_time = self._deadline - now >= self._policy.leader_attempt + self._length
        if self._route is None or self._count or not has_time or not _may_route(self._request):
            return None
        return self._route.pick(usual, now)

    def _avoid_for_routing(self, node: str, now: float) -> None:
        if self._route is not None:
            self._route.failed(node, now)

    def _learn_route(self, now: float, response: Response) -> None:
        if self._route is None or self._request.operation is None:
            return
        if _may_route(self._request):
            self._route.answered(response.node, now, response.status, response.headers)
        if token := response.headers.get("mainstay-session"):
            self._route.wrote(_age(token), response.node if self._is_routed else None)

    def failed(self, node: str, now: float, failure: AttemptFailed) -> None:
        if failure.sent and self._request.operation is not None:
            self.may_happen = True
        if failure.stale and not self._request.once:
            self._again = node
            return
        self._nodes.failed(node, now)
        self._avoid_for_routing(node, now)
        if failure.sent and self._request.once:
            raise errors.OutcomeUnknown(
                f"{self._request.method} {self._request.target}: {node}: {failure}. The request may "
                "have been applied. Check before you retry it")
        if failure.sent and not self._is_routed:
            self._length *= 2
        self._reached |= failure.sent
        self._slow_connect |= failure.slow_connect
        self._next_node(node, now, str(failure))
        if failure.distrusted:
            self._distrusted.add(node)
            if self._distrusted.issuperset(self._nodes.all):
                raise self._end()

    def answered(self, now: float, response: Response) -> bool:
        """True: this is the answer. False: go on with next()."""
        if response.headers.get("connection", "").lower() == "close":
            self._nodes.retire(response.node)
        error = None
        if response.status == 409 and BALANCER_HEADER in response.headers and not self._request.once:
            refusal = error_of(response, self._request.operation)
            if isinstance(refusal, errors.WrongRegion):  # The balancer has not noticed a hand-over yet.
                self._last = refusal
                self._pause(now, BALANCER_PAUSE)
                return False
        if self.may_happen and 400 <= response.status < 500 and response.status != 429:
            refusal = error_of(response, self._request.operation)
            if _ignores_earlier_attempts(refusal):
                self._last, self._troubles[response.node] = refusal, refusal.detail
                raise self._end("a retry was rejected")
        if response.status == 429 or response.status >= 500:
            error = error_of(response, self._request.operation)
        # A full disk is told without a look at whether an earlier attempt was carried out.
        unlooked = self.may_happen and isinstance(error, errors.StorageFull)
        final = self._request.once or response.status in (501, 505)
        if error is None or final or (isinstance(error, errors.Refused) and not unlooked):
            self._nodes.answered(response.node)
            self._learn_route(now, response)
            return True
        self._avoid_for_routing(response.node, now)
        self._last = error
        self._reached = True
        if isinstance(error, errors.Busy):
            wait = error.retry_after if error.retry_after is not None else 1.0
            self._pause(now, self._random.uniform(0.5, 1.0) * wait)
            return False
        if isinstance(error, (errors.OutcomeUnknown, errors.DeadlineExceeded)):
            self._length *= 2
        else:
            self._nodes.failed(response.node, now)
        # What may still happen: the node lost sight of it, or is broken, or is only a proxy.
        if not isinstance(error, errors.TryAgain) or not error.problem:
            self.may_happen = self._request.operation is not None
        self._next_node(response.node, now, error.detail)
        return False

    def _next_node(self, node: str, now: float, trouble: str) -> None:
        self._troubles[node] = trouble
        self._tried.add(node)
        if self._tried.issuperset(self._nodes.all):
            self._tried.clear()
            # If no node can be reached in time, the network or this process is slow. A single
            # silent host must not raise the limit, because that would delay every failover.
            if self._slow_connect and not self._reached:
                self._connect_timeout *= 2
                self._length = max(self._length, self._connect_timeout)
            self._reached = self._slow_connect = False
            pause = min(self._policy.pause_first * 2 ** self._round, self._policy.pause_max)
            self._round = min(self._round + 1, 16)
            self._pause(now, self._random.uniform(0.5, 1.0) * pause)

    def _pause(self, now: float, seconds: float) -> None:
        # Never beyond the deadline: the last word is an attempt, not a pause.
        self._pause_until = now + min(seconds, max((self._deadline - now) / 2, 0.005))

    def _end(self, cause: str = "the deadline expired") -> MainstayError:
        operation = self._request.operation
        told = "; ".join(f"{node}: {trouble}" for node, trouble in self._troubles.items())
        what = f"{self._request.method} {self._request.target}"
        if self.may_happen:
            return errors.OutcomeUnknown(
                f"{what}: {cause} before the outcome was known. The write may still "
                f"be applied. Look up or fence the operation {operation}. {told}",
                operation=operation, problem=self._last.problem if self._last else None)
        if self._last is not None:
            return self._last
        why = "no node is trusted" if self._distrusted.issuperset(self._nodes.all) else \
            "no node responded before the deadline"
        return errors.Unavailable(f"{what}: {why}. {told}", operation=operation)


def error_of(response: Response, operation: str | None) -> MainstayError:
    """The exception for an answer with a status of 400 or more."""
    problem: object = None
    if response.headers.get("content-type", "").startswith("application/problem+json"):
        try:
            problem = _json.loads(response.body)
        except ValueError:
            problem = None
    waiting = response.headers.get("retry-after", "")
    error = errors.from_problem(
        response.status, problem if isinstance(problem, dict) else {}, operation=operation,
        retry_after=float(waiting) if waiting.isdigit() else None)
    if isinstance(error, errors.PreconditionFailed):
        found = response.headers.get("etag", "").strip('"')
        error.found_version = int(found) if found.isdigit() else None
    if isinstance(error, errors.Compacted):
        error.history = response.headers.get("mainstay-history")
    return error
