"""The client for threads. Made from aio.py by make_sync.py: change that one."""
from __future__ import annotations

import random
import ssl
import time
from dataclasses import replace
from decimal import Decimal
from typing import Iterator, Callable, Iterable, Mapping, Sequence, TypeVar

from . import _answers, _calls, _feed, _json, errors
from ._sync_actors import ActorCalls
from ._sync_admin import AdminCalls
from ._sync_answers import AnswerCalls
from ._sync_discovery import Discovery
from ._sync_transport import SyncStream, SyncTransport
from ._calls import UNSET, ChangePage, Page
from ._context import find_context, token_now_in, trust
from ._core import (AttemptFailed, Attempts, Nodes, Pause, Policy, Request, Response, Session,
                    check_size, error_of, split_prefix)
from ._route import LeaderRoute
from .model import (JSON, Balance, BatchOutcome, Change, Cluster, Committed, Entry, Level,
                    OperationState, Posting, Quantity, Record, Region, RegionConflict, Reset, Token,
                    Transaction, Version, Written, decimal_text)

T = TypeVar("T")
Where = Mapping[str, str]


class Client(ActorCalls, AdminCalls, AnswerCalls):
    """Talks to a cluster through any of its nodes. A call is repeated, at other nodes too, under
    the same operation id until its time-out (seconds), so a failover shows as delay. Use it from
    any number of threads."""

    def __init__(self, nodes: str | Iterable[str] | None = None, *, token: str | None = None,
                 ca: str | None = None, tls: ssl.SSLContext | None = None,
                 context: str | None = None, timeout: float | None = None,
                 level: Level | str = Level.LINEARIZABLE,
                 discover: bool = True, shuffle: bool = True, policy: Policy = Policy(),
                 leader_writes: bool = True):
        """`nodes`: "host:port" or "https://host[:port][/prefix]". `token`: an API token. `ca`: a PEM file with
        the authority that the nodes' certificates are from, or `tls`: a context of your own. What is
        not given comes from the settings of the tool `mainstay`: $MAINSTAY_ENDPOINTS,
        $MAINSTAY_TOKEN, $MAINSTAY_TOKEN_FILE, $MAINSTAY_CA, then its context file, of which
        `context` or $MAINSTAY_CONTEXT names a section. If `context` has other addresses and another CA
        than the variables, the variables are ignored, with a warning. `level`: of reads that name none. `discover`:
        ask the cluster for its members. `shuffle`: begin at a random node, so that many clients
        spread over all. `leader_writes`: send writes to the leader if it is one of `nodes`.

        Without TLS, the token goes only to loopback addresses, unless `nodes` are written with http://."""
        found = find_context(nodes.split(",") if isinstance(nodes, str) else nodes, token=token,
                             ca=ca, name=context, own_tls=tls is not None)
        self._scheme = "https://" if found.secure else "http://" if found.token and not found.loopback_only else ""
        if not found.secure:
            tls = None
        elif tls is None:
            tls = trust(found.ca)
        self._policy = policy
        self._timeout = policy.timeout if timeout is None else timeout
        self._level = Level(level)
        # A path prefix names a gateway, which the members' own addresses would bypass.
        self._discover = discover and not any(split_prefix(node)[1] for node in found.nodes)
        self._token, self._token_file = found.token, found.token_file
        self._random = random.Random()
        self._nodes = Nodes(found.nodes, self._random, shuffle, found.loopback_only)
        self._route = LeaderRoute(found.nodes) if leader_writes else None
        self._session = Session()
        self._transport = SyncTransport(tls)
        self._discovery = Discovery(self._nodes, self._transport, policy)

    def close(self) -> None:
        self._transport.close()

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    # --- handles ---

    def collection(self, name: str) -> Collection:
        return Collection(self, name)

    def ledger(self, name: str) -> Ledger:
        return Ledger(self, name)

    @property
    def nodes(self) -> list[str]:
        """Known nodes, the one that is asked first in front; for another client, too."""
        return [self._scheme + node for node in self._nodes.all]

    @property
    def session(self) -> str | None:
        """What this client has seen, for reads with Level.SESSION. Give it to another client with
        join_session() and that one reads at least as new."""
        return self._session.token

    def join_session(self, session: str | None) -> None:
        self._session.saw(session)

    # --- several writes at once ---

    def commit(self, transaction: Transaction, *, operation: str | None = None,
                     timeout: float | None = None) -> Committed:
        """All or nothing. Raises Refused with `pointer` naming the part that was refused."""
        return self._run(_calls.commit(transaction, operation), timeout)

    def batch(self, writes: Sequence[Transaction], *, operation: str | None = None,
                    timeout: float | None = None) -> list[BatchOutcome]:
        """Independent writes, each a transaction with one operation; their outcomes in this order.
        What could not be done for now is sent again until the deadline; what is open then has an
        `error` with its own operation id. Raises Refused only when the first request is refused as
        a whole, before any write."""
        items = _calls.batch_items(writes, operation)
        sizes = [len(_json.dumps(item)) for item in items]
        until = time.monotonic() + (self._timeout if timeout is None else timeout)
        outcomes: dict[int, BatchOutcome] = {}
        pending = list(range(len(items)))
        while pending:
            count = _calls.batch_length(sizes[place] for place in pending)
            places, pending = pending[:count], pending[count:]
            sent = [items[place] for place in places]
            try:
                answer = self._run(_calls.batch(sent), until - time.monotonic())
            except errors.MainstayError as error:
                of_one_item = isinstance(error, errors.TooLarge) and count == 1 < len(items)
                wrong = _calls.invalid_item(error, count)
                if wrong is not None and len(items) > 1:
                    pending = places[:wrong] + places[wrong + 1:] + pending
                    places, sent, of_one_item = [places[wrong]], [sent[wrong]], True
                if not outcomes and isinstance(error, errors.Refused) and not of_one_item:
                    raise
                answer = [_calls.unanswered(item, error) for item in sent]
            for place, outcome in zip(places, answer):
                outcomes[place] = _calls.known(outcomes.get(place), outcome)
            left = [place for place in places if not _calls.is_settled(outcomes[place])]
            pending += left
            pause = self._random.uniform(0.02, 0.1) if left else 0.0
            if time.monotonic() + pause >= until:
                break
            self._transport.sleep(pause)
        return [outcomes.get(place) or _calls.unsent(item) for place, item in enumerate(items)]

    # --- outcomes ---

    def operation(self, operation: str, *,
                        timeout: float | None = None) -> OperationState | None:
        """What became of a write; None: it has not been carried out so far, or longer ago than
        the retention window (48 hours by default). Only fence() makes None final."""
        try:
            found: OperationState = self._run(_calls.operation(operation), timeout)
        except errors.NotFound:
            return None
        return found

    def fence(self, operation: str, *, timeout: float | None = None) -> OperationState:
        """Makes the outcome of a write final: afterwards it is "committed" or "refused", or "fenced"
        and will never happen. May be repeated. Raises Conflict if the outcome may have expired: the write
        may then have been applied."""
        return self._run(_calls.fence(operation), timeout)

    # --- the change feed ---

    def changes(self, after: int = 0, collection: str | Iterable[str] | None = None, *,
                      until: int | None = None,
                      history: str | None = None) -> Iterator[Change]:
        """Every change behind revision `after`, once and in order, through the loss of nodes;
        without end, or up to the revision `until`. Keep Change.resume and Change.history of what you
        have dealt with: they are `after` and `history` of the next time. Raises Compacted when the
        feed no longer goes back so far, or `after` is of another history."""
        place = _feed.FeedPlace(after, until, history)
        while not place.done:
            stream = self._open_feed(place, collection)
            reached = place.after
            try:
                while not place.done:
                    line = stream.line(self._policy.feed_silence)
                    if not line:
                        self._nodes.retire(stream.response.node)
                        break
                    change = place.take(line)
                    if change is not None:
                        yield change
            except AttemptFailed:
                self._nodes.failed(stream.response.node, time.monotonic())
            except errors.TryAgain:
                self._nodes.retire(stream.response.node)
            except errors.Unauthorized:
                if self._token_file is None:  # With a file, opening the feed again tries its token.
                    raise
            finally:
                stream.close()
            if place.after == reached and not place.done:
                self._transport.sleep(self._random.uniform(0.05, 0.2))

    def changes_page(self, after: int | str = 0,
                           collection: str | Iterable[str] | None = None, *,
                           wait: float | None = None, limit: int | None = None,
                           history: str | None = None,
                           timeout: float | None = None) -> ChangePage:
        """One page of the feed; waits up to `wait` seconds for the first change. `after` "now": only
        what is new."""
        if wait is not None and timeout is None:
            timeout = wait + self._timeout
        return self._run(_calls.changes_page(after, history, collection, wait, limit),
                               timeout, least=wait or 0.0)

    def follow(self, collection: str, after: int = 0, *,
                     until: int | None = None,
                     history: str | None = None) -> Iterator[Change | Reset]:
        """As changes() of one collection of documents, but where the feed no longer goes back so
        far it gives a Reset, then every record as it is now (changes with `snapshot` set), then the
        feed again. The last event of the snapshot has `snapshot_end` set. A program that resumes from
        an earlier event of the snapshot gets a new Reset."""
        hand_over = _feed.HandOver()
        while True:
            try:
                for change in self.changes(after, collection, until=until, history=history):
                    if hand_over.is_new(change):
                        yield change
                    after, history = change.resume, change.history
                return
            except errors.Compacted as compacted:
                after, history = compacted.snapshot_revision, compacted.history
            hand_over = _feed.HandOver(after, history)
            # Each event waits for the next record, which shows that the event is not the last one.
            # The pages are read linearizably, so none is older than the revision of the hand-over.
            held: Record | None = None
            for record in self.collection(collection).list(level=Level.LINEARIZABLE):
                yield hand_over.reset(False) if held is None else hand_over.record(held, False)
                held = record
            yield hand_over.reset(True) if held is None else hand_over.record(held, True)

    # --- collections, cluster, tokens ---

    def collections(self) -> Iterator[dict[str, JSON]]:
        """The declared collections that the token may read, with their declarations and sizes."""
        for item in self._items(lambda after: _calls.collections(after, self._level)):
            yield item

    def cluster(self, *, timeout: float | None = None) -> Cluster:
        """The cluster as the asked node sees it. If the usual node has not applied this client's
        newest write yet, the node that answered that write is asked."""
        until = time.monotonic() + (self._timeout if timeout is None else timeout)
        found = self._run(_calls.cluster(), timeout)
        if self._route and (ahead := self._route.node_ahead_of(found.revision)):
            found = self._run(_calls.cluster(ahead), until - time.monotonic())
        if self._discover:
            self._discovery.look(self._nodes.all[0], self._headers(None), found)
        return found

    def region(self, *, timeout: float | None = None) -> Region | None:
        """This cluster's region and its link to the peer, or None if the cluster is not paired."""
        return self._run(_calls.region(self._level), timeout)

    def conflicts(self, collection: str | None = None) -> Iterator[RegionConflict]:
        for item in self._items(lambda after: _calls.conflicts(collection, after, self._level)):
            yield item

    def conflict(self, id: str, *, timeout: float | None = None) -> RegionConflict:
        return self._run(_calls.conflict(id, self._level), timeout)

    def take_conflict(self, id: str, *, version: int | None = None,
                            timeout: float | None = None) -> str:
        """Writes the loser again. With `version`, only if the record has it (0: is absent)."""
        return self._run(_calls.settle(id, "take", version), timeout)

    def drop_conflict(self, id: str, *, timeout: float | None = None) -> str:
        return self._run(_calls.settle(id, "drop", None), timeout)

    def tokens(self) -> Iterator[Token]:
        for item in self._items(_calls.tokens):
            yield item

    def make_token(self, name: str, role: str | None = None, *, calls: Iterable[str] | None = None,
                         collections: Iterable[str] | None = None, expires: str | None = None,
                         read: Iterable[str] | None = None, audit: bool = False,
                         timeout: float | None = None) -> Token:
        """`secret` of the answer is the token, told this once. `expires`: an RFC 3339 time.
        The collections in `read` are only readable, and `collections` then defaults to none.
        With `audit`, the token can read the audit log without the operator role.
        `calls` grants methods of actors, such as "order/place", and needs no role."""
        return self._run(_calls.make_token(name, role, collections, expires, read, audit, calls), timeout)

    def audit(self, search: str | None = None) -> Iterator[dict[str, str]]:
        """Yields the entries of the audit log that contain the text, newest first."""
        for item in self._items(lambda after: _calls.audit(search, after)):
            yield item

    def delete_token(self, token: str, *, operation: str | None = None,
                           timeout: float | None = None) -> Written:
        """Takes it back, by its id."""
        return self._run(_calls.delete_token(token, operation), timeout)

    # --- how a call runs ---

    def _items(self, page_after: Callable[[str | None], _calls.Call[Page[T]]]) -> Iterator[T]:
        after: str | None = None
        while True:
            page = self._run(page_after(after), None)
            for item in page.items:
                yield item
            if (after := page.next) is None:
                return

    def _run(self, call: _calls.Call[T], timeout: float | None, *,
                   least: float = 0.0) -> T:
        """`least`: the first attempt may take so long in any case."""
        seconds = self._timeout if timeout is None else timeout
        check_size(call.request)
        headers = self._headers(call.level)
        request = call.request
        if call.level is Level.SESSION and "Mainstay-Session" not in headers:  # This read starts the session.
            request = replace(request, target=request.target.replace("level=session", "level=linearizable"))
        response = self._attempt(request, headers, seconds, least)
        if response.status >= 400:
            raise error_of(response, call.request.operation)
        self._session.saw(response.headers.get("mainstay-session"), wrote=request.operation is not None)
        try:
            result = call.read(response)
        except (KeyError, TypeError, ValueError) as error:
            raise errors.ProtocolError(f"the response to {call.request.method} "
                                       f"{call.request.target} lacks {error}") from error
        if self._discover and self._nodes.look(time.monotonic(), self._policy.refresh):
            self._discovery.look(response.node, self._headers(None))
        return result

    def _headers(self, level: Level | None) -> dict[str, str]:
        headers = {"User-Agent": "mainstay-python/0.10.0"}
        if self._token:
            headers["Authorization"] = f"Bearer {self._token}"
        if level is Level.SESSION and self._session.token:
            headers["Mainstay-Session"] = self._session.token
        return headers

    def _renew_token(self, response: Response, headers: dict[str, str]) -> bool:
        """True if the node rejected the token, and `headers` now has another from the token file."""
        token = token_now_in(self._token_file) if response.status == 401 else ""
        if not token or headers.get("Authorization") == f"Bearer {token}":
            return False
        self._token, headers["Authorization"] = token, f"Bearer {token}"
        return True

    def _attempt(self, request: Request, headers: dict[str, str], seconds: float,
                       least: float) -> Response:
        attempts = Attempts(request, self._nodes, self._policy, time.monotonic() + seconds,
                            self._random, least, self._route)
        while True:
            step = attempts.next(time.monotonic())
            if isinstance(step, Pause):
                self._transport.sleep(step.seconds)
                continue
            try:
                response = self._transport.send(
                    step.node, request, {**headers, **step.headers}, step.timeout, step.connect_timeout)
            except AttemptFailed as failure:
                attempts.failed(step.node, time.monotonic(), failure)
                continue
            if not self._renew_token(response, headers) and attempts.answered(time.monotonic(), response):
                return replace(response, unsure=attempts.may_happen)

    def _open_feed(self, place: _feed.FeedPlace,
                         collection: str | Iterable[str] | None) -> SyncStream:
        request = _calls.changes_stream(place.after, place.history, collection)
        headers = self._headers(None)
        attempts = Attempts(request, self._nodes, self._policy,
                            time.monotonic() + self._policy.feed_patience, self._random)
        while True:
            step = attempts.next(time.monotonic())
            if isinstance(step, Pause):
                self._transport.sleep(step.seconds)
                continue
            try:
                stream = self._transport.open(
                    step.node, request, {**headers, **step.headers}, step.timeout, step.connect_timeout)
            except AttemptFailed as failure:
                attempts.failed(step.node, time.monotonic(), failure)
                continue
            if not self._renew_token(stream.response, headers) and attempts.answered(time.monotonic(), stream.response):
                if stream.response.status == 200:
                    place.history = _calls.history_of(stream.response)
                    return stream
                stream.close()
                raise error_of(stream.response, None)
            stream.close()


class Collection:
    """Documents of one collection: `client.collection("orders")`."""

    def __init__(self, client: Client, name: str):
        self.client, self.name = client, name

    def declare(self, *, schema: JSON = None, indexes: Mapping[str, str | None] | None = None,
                      description: str | None = None, operation: str | None = None,
                      timeout: float | None = None, **more: JSON) -> Written:
        """Makes the collection, or changes how it is declared; the same again changes nothing.
        `indexes`: name -> JSON pointer. `more`: other members of a declaration, as the API has them
        (limits, retention, conflict). Stored settings and indexes that you omit stay. The pointer None
        removes an index, and patch_declaration() removes any other setting."""
        declaration: dict[str, JSON] = {"kind": "document", **more}
        if schema is not None:
            declaration["schema"] = schema
        if indexes is not None:
            declaration["indexes"] = [{"name": name, "pointer": pointer}
                                      for name, pointer in indexes.items()]
        if description is not None:
            declaration["description"] = description
        return self.client._run(_calls.declare(self.name, declaration, operation), timeout)

    def patch_declaration(self, patch: Mapping[str, JSON], *, version: int | None = None,
                                operation: str | None = None, timeout: float | None = None) -> Written:
        """Changes only the given settings, such as {"indexes": {"by-item": "/item"}}. None restores a
        default. With `version`, the declaration must have that version."""
        return self.client._run(_calls.patch_declaration(self.name, patch, version, operation), timeout)

    def declaration(self, *, timeout: float | None = None) -> dict[str, JSON]:
        """The declaration, the size and the indexes, as the API has them."""
        return self.client._run(_calls.declaration(self.name, self.client._level), timeout)

    def drop(self, *, operation: str | None = None,
                   timeout: float | None = None) -> Written:
        """Removes the collection, which must be empty."""
        return self.client._run(_calls.drop(self.name, operation), timeout)

    def put(self, key: str, value: JSON, *, version: int | None = None,
                  exists: bool | None = None, operation: str | None = None,
                  timeout: float | None = None) -> Written:
        """Writes the whole document. `version`: only over this one; `exists`: only where there is
        one (True) or none (False). Else raises PreconditionFailed."""
        return self._write("PUT", key, value, version, exists, operation, timeout)

    def patch(self, key: str, patch: JSON, *, version: int | None = None,
                    operation: str | None = None, timeout: float | None = None) -> Written:
        """Changes parts of a document that exists (RFC 7396: None removes a member)."""
        return self._write("PATCH", key, patch, version, None, operation, timeout)

    def delete(self, key: str, *, version: int | None = None,
                     operation: str | None = None, timeout: float | None = None) -> Written:
        return self._write("DELETE", key, None, version, None, operation, timeout)

    def get(self, key: str, *, revision: int | None = None,
                  level: Level | str | None = None, timeout: float | None = None) -> Record:
        """The document now, or as it was at `revision`. Raises NotFound."""
        call = _calls.get(self.name, key, revision=revision, level=self._level(level))
        return self.client._run(call, timeout)

    def find(self, key: str, *, revision: int | None = None,
                   level: Level | str | None = None,
                   timeout: float | None = None) -> Record | None:
        """As get(); None when there is none. A collection that is not declared looks the same."""
        try:
            return self.get(key, revision=revision, level=level, timeout=timeout)
        except errors.NotFound:
            return None

    def page(self, *, prefix: str = "", index: str | None = None, value: JSON = UNSET,
                   low: JSON = UNSET, high: JSON = UNSET, after: str | None = None,
                   limit: int | None = None, level: Level | str | None = None,
                   where: Mapping[str, JSON] | None = None, timeout: float | None = None) -> Page[Record]:
        """One page, a view of one moment. With `index`: records whose indexed value is `value`, or
        lies between `low` and `high`, both included. `where` maps JSON pointers to required values."""
        call = _calls.records(self.name, prefix=prefix, index=index, value=value, low=low,
                              high=high, after=after, limit=limit, level=self._level(level), where=where)
        return self.client._run(call, timeout)

    def list(self, *, prefix: str = "", index: str | None = None, value: JSON = UNSET,
                   low: JSON = UNSET, high: JSON = UNSET, where: Mapping[str, JSON] | None = None,
                   level: Level | str | None = None) -> Iterator[Record]:
        """Every record, page by page; each page is a view of its own moment."""
        for item in self.client._items(lambda after: _calls.records(
                self.name, prefix=prefix, index=index, value=value, low=low, high=high, where=where,
                after=after, limit=1000, level=self._level(level))):
            yield item

    def count(self, where: Mapping[str, JSON] | None = None, *, prefix: str = "", timeout: float = _answers.SECONDS) -> int:
        """The number of records that have these values, such as {"/status": "confirmed"}."""
        parameters = {"count": True, "prefix": prefix or None, **_calls.filters(where)}
        return self.client._ask(f"collections/{self.name}/records", parameters, _answers.count, timeout)

    def history(self, key: str, *, limit: int | None = None,
                      level: Level | str | None = None) -> Iterator[Version]:
        """The versions that are still held, newest first; at most `limit`."""
        before: int | None = None
        while limit is None or limit > 0:
            size = 1000 if limit is None else min(limit, 1000)
            page = self.client._run(_calls.history(
                self.name, key, before=before, limit=size, level=self._level(level)), None)
            for item in page.items:
                yield item
            if page.next is None:
                return
            before = int(page.next)
            limit = None if limit is None else limit - len(page.items)

    def changes(self, after: int = 0, *, until: int | None = None,
                      history: str | None = None) -> Iterator[Change]:
        """Client.changes of this collection."""
        for change in self.client.changes(after, self.name, until=until, history=history):
            yield change

    def _write(self, method: str, key: str, value: JSON, version: int | None,
                     exists: bool | None, operation: str | None,
                     timeout: float | None) -> Written:
        call = _calls.write(method, self.name, key, value, operation=operation, version=version,
                            exists=exists)
        return self.client._run(call, timeout)

    def _level(self, level: Level | str | None) -> Level:
        return self.client._level if level is None else Level(level)


class Ledger:
    """Entries and balances of one ledger: `client.ledger("stock")`."""

    def __init__(self, client: Client, name: str):
        self.client, self.name = client, name

    def declare(self, dimensions: Sequence[str], *, scale: int | None = None,
                      never_below: Quantity | None = None, unguarded: Iterable[Where] = (),
                      operation: str | None = None, timeout: float | None = None,
                      **more: JSON) -> Written:
        """`never_below`: no entry may bring a balance below this, but for those with all the values
        of one of `unguarded`. Stored settings that you omit stay. A new ledger has the `scale` 0."""
        ledger: dict[str, JSON] = {"dimensions": list(dimensions)}
        if scale is not None:
            ledger["scale"] = scale
        if never_below is not None:
            ledger["never_below"] = decimal_text(never_below)
        if excepted := [dict(one) for one in unguarded]:
            ledger["except"] = excepted
        declaration: dict[str, JSON] = {"kind": "ledger", "ledger": ledger, **more}
        return self.client._run(_calls.declare(self.name, declaration, operation), timeout)

    def patch_declaration(self, patch: Mapping[str, JSON], *, version: int | None = None,
                                operation: str | None = None, timeout: float | None = None) -> Written:
        """Changes only the given settings, such as {"ledger": {"never_below": "0"}}."""
        return self.client._run(_calls.patch_declaration(self.name, patch, version, operation), timeout)

    def post(self, entry: Entry, *entries: Entry, operation: str | None = None,
                   timeout: float | None = None) -> Posting:
        """One entry, or several all or nothing. The same entry again changes nothing; the same id
        with other content raises Conflict, as does a guarded balance that would fall too low."""
        return self.client._run(_calls.post(self.name, (entry, *entries), operation),
                                      timeout)

    def page(self, *, prefix: str = "", after: str | None = None, limit: int | None = None,
                   level: Level | str | None = None,
                   timeout: float | None = None, authors: bool = False) -> Page[Entry]:
        """One page of the entries, by id."""
        call = _calls.entries(self.name, prefix=prefix, after=after, limit=limit,
                              level=self._level(level), authors=authors)
        return self.client._run(call, timeout)

    def entries(self, *, prefix: str = "", authors: bool = False,
                      level: Level | str | None = None) -> Iterator[Entry]:
        """Every entry, by id, page by page. With `authors`, each has its `author`."""
        for item in self.client._items(lambda after: _calls.entries(
                self.name, prefix=prefix, after=after, limit=1000, level=self._level(level), authors=authors)):
            yield item

    def find(self, id: str, *, level: Level | str | None = None,
                   timeout: float | None = None, authors: bool = False) -> Entry | None:
        """The entry with this id, or None."""
        page = self.page(prefix=id, limit=1, level=level, timeout=timeout, authors=authors)
        return page.items[0] if page.items and page.items[0].id == id else None

    def balance(self, where: Where, *, level: Level | str | None = None) -> Decimal:
        """The sum of all balances with these values, at one moment. Raises TooLarge where more than
        200 000 balances have these values, or more than 2 000 000 would be looked at."""
        if not where:
            raise ValueError("pass at least one dimension, because all balances sum to 0")
        # The node returns one total at most. Any arithmetic here would round it to 28 digits.
        totals = [one.quantity for one in self.balances(where, by=where, level=level)]
        return totals[0] if totals else Decimal(0)

    def balances(self, where: Where = {}, *, by: Iterable[str] | None = None,
                       level: Level | str | None = None) -> Iterator[Balance]:
        """Balances with these values, one by one, or summed over all dimensions but `by`. A single
        balance of zero is left out. A sum is zero unless `where` or `by` has a dimension that entries change."""
        kept = None if by is None else (by,) if isinstance(by, str) else tuple(by)
        for item in self.client._items(lambda after: _calls.balances(
                self.name, where, by=kept, after=after, limit=1000, level=self._level(level))):
            yield item

    def _level(self, level: Level | str | None) -> Level:
        return self.client._level if level is None else Level(level)
