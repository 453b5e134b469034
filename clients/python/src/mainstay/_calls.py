"""Each call of the API: what is asked, and how the answer is read. No input or output."""
from __future__ import annotations

from dataclasses import dataclass
from decimal import Decimal
from typing import Any, Callable, Generic, Iterable, Mapping, Sequence, TypeVar

from . import _json, errors, model
from ._author import author_of
from ._core import BALANCER_HEADER, BALANCER_PAUSE, BODY_BYTES_MAX, JSON_TYPE, Request, Response, checked_operation, path, query
from ._feed import change_of, cluster_of, time_of, was_read
from .model import JSON, Entry, Level, Transaction

T = TypeVar("T")


@dataclass(frozen=True)
class Call(Generic[T]):
    request: Request
    read: Callable[[Response], T]
    level: Level | None = None  # of a read


@dataclass(frozen=True)
class Page(Generic[T]):
    """`next` is what asks for the page behind this one; None: there is none."""

    items: tuple[T, ...]
    next: str | None


def _get(target: str, read: Callable[[Response], T], level: Level | None) -> Call[T]:
    return Call(Request("GET", target), read, level)


def _level(level: Level) -> str | None:
    return None if level is Level.LINEARIZABLE else level.value


def _conditions(version: int | None, exists: bool | None) -> dict[str, str]:
    if version is not None:
        if exists is not None:
            raise ValueError("pass either version or exists, not both")
        return {"If-Match": f'"{version}"'}
    if exists is None:
        return {}
    return {"If-Match": "*"} if exists else {"If-None-Match": "*"}


def _object(response: Response) -> dict[str, Any]:
    found = _json.loads_answer(response.body)
    if not isinstance(found, dict):
        raise errors.ProtocolError("the response is not a JSON object")
    return found


def _replayed(response: Response) -> bool:
    return response.headers.get("mainstay-replayed") == "true"


# --- actors ---


def actor_call(kind: str, key: str, method: str, body: JSON, operation: str | None,
               headers: Mapping[str, str]) -> Call[JSON]:
    target = path("actors", kind, "-", method) + query({"key": key})
    return Call(Request("POST", target, _json.dumps(body), headers, checked_operation(operation)),
                lambda response: _json.loads_answer(response.body))


def actor(kind: str, key: str, *rest: str) -> Call[dict[str, JSON]]:
    return _get(path("actors", kind, "-", *rest) + query({"key": key}), _object, None)


# --- documents ---


def _written(response: Response) -> model.Written:
    said = _object(response)
    return model.Written(said["version"], said["revision"], said["created"], said["operation"],
                         _replayed(response))


def write(method: str, collection: str, key: str, value: JSON, *, operation: str | None,
          version: int | None, exists: bool | None) -> Call[model.Written]:
    headers = _conditions(version, exists)
    body = None if method == "DELETE" else _json.dumps(value)
    if method == "PATCH":
        model.checked_patch(value)
        headers["Content-Type"] = "application/merge-patch+json"
    return Call(Request(method, path("collections", collection, "records", key), body, headers,
                        checked_operation(operation)), _written)


def get(collection: str, key: str, *, revision: int | None, level: Level) -> Call[model.Record]:
    def read(response: Response) -> model.Record:
        author = _json.loads_answer(response.headers.get("mainstay-author", "null").encode())
        return model.Record(collection, key, _json.loads_answer(response.body),
                            int(response.headers["etag"].strip('"')),
                            int(response.headers["mainstay-revision"]), author_of(author))
    target = path("collections", collection, "records", key)
    return _get(target + query({"revision": revision, "level": _level(level)}), read, level)


def records(collection: str, *, prefix: str | None, index: str | None, value: JSON, low: JSON,
            high: JSON, after: str | None, limit: int | None,
            level: Level, where: Mapping[str, JSON] | None = None) -> Call[Page[model.Record]]:
    def read(response: Response) -> Page[model.Record]:
        said = _object(response)
        return Page(tuple(model.Record(collection, record["key"], record["value"],
                                       record["version"], record["revision"])
                          for record in said["records"]), said["next"])
    if high is None:  # Null sorts first, so it cannot end a range.
        high = UNSET
    target = path("collections", collection, "records") + query({
        "prefix": prefix or None, "index": index, "value": _scalar(value), "from": _scalar(low),
        "to": _scalar(high), "after": after, "limit": limit, "level": _level(level), **filters(where)})
    return _get(target, read, level)


def filters(where: Mapping[str, JSON] | None) -> dict[str, str | None]:
    return {f"where[{pointer}]": _scalar(value) for pointer, value in (where or {}).items()}


class _Unset:
    """Stands for "not given" where None is a value."""

    def __repr__(self) -> str:
        return "UNSET"


UNSET: Any = _Unset()


def _scalar(value: JSON) -> str | None:
    if value is UNSET:
        return None
    if isinstance(value, (dict, list, tuple)):
        raise TypeError("an index query needs a scalar value")
    return _json.dumps(value).decode()


def history(collection: str, key: str, *, before: int | None, limit: int | None,
            level: Level) -> Call[Page[model.Version]]:
    def read(response: Response) -> Page[model.Version]:
        said = _object(response)
        following = said["next"]
        return Page(tuple(model.Version(version["version"], version["revision"], version["type"],
                                        time_of(version.get("time")), version.get("value"),
                                        author_of(version.get("author")))
                          for version in said["versions"]),
                    None if following is None else str(following))
    target = path("collections", collection, "records", key, "history")
    asked = query({"before": before, "limit": limit, "level": _level(level)})
    return _get(target + asked, read, level)


# --- ledgers ---


def post(ledger: str, entries: Sequence[Entry], operation: str | None) -> Call[model.Posting]:
    def read(response: Response) -> model.Posting:
        said = _object(response)
        return model.Posting(said["revision"], said["operation"],
                             tuple(model.Posted(one["id"], one["created"])
                                   for one in said["results"]), _replayed(response))
    listed = model.entries_of(entries)
    body = listed[0] if len(listed) == 1 else {"entries": listed}
    return Call(Request("POST", path("collections", ledger, "entries"), _json.dumps(body),
                        operation=checked_operation(operation)), read)


_ENTRY_MEMBERS = {"quantity", "from", "to", "reverses", "data"}


def _entry(said: Mapping[str, Any]) -> Entry:
    content = said["entry"]
    shared = {name: value for name, value in content.items() if name not in _ENTRY_MEMBERS}
    return Entry(said["id"], Decimal(content["quantity"]), shared, content.get("from", {}),
                 content.get("to", {}), content.get("data"), content.get("reverses"),
                 said.get("revision", 0), time_of(said.get("time")), author_of(said.get("author")))


def entries(ledger: str, *, prefix: str | None, after: str | None, limit: int | None,
            level: Level, authors: bool = False) -> Call[Page[Entry]]:
    def read(response: Response) -> Page[Entry]:
        said = _object(response)
        return Page(tuple(map(_entry, said["entries"])), said["next"])
    asked = query({"prefix": prefix or None, "after": after, "limit": limit,
                   "level": _level(level), "authors": "true" if authors else None})
    return _get(path("collections", ledger, "entries") + asked, read, level)


def balances(ledger: str, where: Mapping[str, str], *, by: Iterable[str] | None,
             after: str | None, limit: int | None, level: Level) -> Call[Page[model.Balance]]:
    def read(response: Response) -> Page[model.Balance]:
        said = _object(response)
        return Page(tuple(map(_balance, said["balances"])), said["next"])
    for name, value in where.items():
        if value is None:
            raise ValueError(f"the dimension {name!r} is None. Give it a value, or leave it out to include all values")
        if isinstance(value, (list, tuple, set, dict)):
            raise TypeError(f"the dimension {name!r} needs a single value")
    own = {"by": ",".join(by) if by is not None else None, "after": after, "limit": limit,
           "level": _level(level)}
    # A dimension that has the name of a parameter needs the long form.
    filters = {f"dimensions[{name}]" if name in own else name: value for name, value in where.items()}
    return _get(path("collections", ledger, "balances") + query({**own, **filters}), read, level)


def _balance(said: Mapping[str, Any]) -> model.Balance:
    dimensions = {name.removeprefix("dimensions[").removesuffix("]"): value
                  for name, value in said.items() if name not in ("quantity", "revision")}
    return model.Balance(dimensions, Decimal(said["quantity"]), said["revision"])


# --- several at once ---


def _result(said: Mapping[str, Any]) -> model.ActionResult:
    return model.ActionResult(said["version"], said["created"], said["changed"])


def commit(transaction: Transaction, operation: str | None) -> Call[model.Committed]:
    def read(response: Response) -> model.Committed:
        said = _object(response)
        return model.Committed(said["revision"], said["operation"],
                               tuple(map(_result, said["results"])), _replayed(response))
    return Call(Request("POST", path("transactions"), _json.dumps(transaction.body()),
                        operation=checked_operation(operation)), read)


BATCH_MAX = 1000
VALUE_BYTES_MAX = 1024 * 1024


def batch_items(writes: Sequence[Transaction], operation: str | None) -> list[dict[str, JSON]]:
    """Each with an operation id of its own, so that any of them can be sent again."""
    base = checked_operation(operation)
    items: list[dict[str, JSON]] = []
    for place, one in enumerate(writes):
        if len(one.operations) != 1:
            raise ValueError("a batch item must have one operation. For several, use commit()")
        item = dict(one.operations[0])
        if one.conditions:
            item["conditions"] = one.conditions
        item["operation"] = checked_operation(f"{base}/{place}")
        items.append(item)
    return items


def batch_length(sizes: Iterable[int]) -> int:
    """How many of the items with these encoded sizes the next request takes. An item whose value may
    be too large goes alone, because the node would reject the other items with it."""
    count, room = 0, BODY_BYTES_MAX - len('{"operations":[]}')
    for size in sizes:
        if count == BATCH_MAX or size > min(room, VALUE_BYTES_MAX):
            break
        count, room = count + 1, room - size - len(",")
    return max(count, 1)


def batch(items: Sequence[Mapping[str, JSON]]) -> Call[list[model.BatchOutcome]]:
    def read(response: Response) -> list[model.BatchOutcome]:
        outcomes = _object(response)["outcomes"]
        if len(outcomes) != len(items):
            raise errors.ProtocolError("the batch response has the wrong number of outcomes")
        found = [_outcome(said, str(item["operation"])) for said, item in zip(outcomes, items)]
        for one in found:
            if isinstance(one.error, errors.WrongRegion) and BALANCER_HEADER in response.headers:
                one.error.retry_after = BALANCER_PAUSE
        return [known(_unknown(one.operation), one) for one in found] if response.unsure else found
    # The items carry the ids; the request itself may be sent again and again.
    return Call(Request("POST", path("batch"), _json.dumps({"operations": items}),
                        operation=checked_operation(None)), read)


def _outcome(said: Mapping[str, Any], operation: str) -> model.BatchOutcome:
    if "problem" in said:
        return model.BatchOutcome(operation, None, errors.from_problem(
            said["status"], said["problem"], operation=operation))
    result = model.ActionResult(said.get("version", 0), said.get("created", False),
                                said.get("changed", True))
    return model.BatchOutcome(operation, model.Committed(
        said.get("revision", 0), operation, (result,)), None)


def _unknown(operation: str) -> model.BatchOutcome:
    return model.BatchOutcome(operation, None, errors.OutcomeUnknown(
        "the response was lost, so the write may still be applied. Look up or fence the "
        f"operation {operation}", operation=operation))


def invalid_item(error: errors.MainstayError, count: int) -> int | None:
    """The place of the item for which the node rejected a whole request of `count` items."""
    place = (error.pointer or "").removeprefix("/operations/").partition("/")[0]
    return int(place) if isinstance(error, errors.InvalidArgument) and place.isdecimal() and int(place) < count else None


def unanswered(item: Mapping[str, JSON], error: errors.MainstayError) -> model.BatchOutcome:
    """Of an item whose request ended with `error`, which names the id of the request."""
    operation = str(item["operation"])
    return model.BatchOutcome(operation, None, type(error)(
        error.detail.replace(error.operation or operation, operation), status=error.status,
        operation=operation, problem=error.problem, retry_after=error.retry_after))


def unsent(item: Mapping[str, JSON]) -> model.BatchOutcome:
    operation = str(item["operation"])
    return model.BatchOutcome(operation, None, errors.DeadlineExceeded(
        "the deadline expired before the write was sent", operation=operation))


def is_settled(outcome: model.BatchOutcome) -> bool:
    if isinstance(outcome.error, errors.WrongRegion):
        return outcome.error.retry_after is None
    return outcome.error is None or isinstance(outcome.error, errors.Refused)


# What a node says of one attempt without a look at those before it.
_UNLOOKED = (errors.TryAgain, errors.StorageFull, errors.Unauthorized, errors.Forbidden)


def _ignores_earlier_attempts(error: errors.MainstayError | None) -> bool:
    if isinstance(error, errors.WrongRegion):  # Behind a balancer, an earlier attempt may have reached the other region.
        return error.retry_after is not None
    is_from_proxy = isinstance(error, errors.Refused) and not error.problem
    return is_from_proxy or isinstance(error, _UNLOOKED)


def known(before: model.BatchOutcome | None, outcome: model.BatchOutcome) -> model.BatchOutcome:
    """What is known of an item that was sent again, since it was not settled `before`: what may
    have happened then is not undone by a refusal now."""
    if before is None or isinstance(before.error, errors.TryAgain):
        return outcome
    return before if _ignores_earlier_attempts(outcome.error) else outcome


# --- collections, operations ---


def declare(name: str, declaration: Mapping[str, JSON], operation: str | None) -> Call[model.Written]:
    return Call(Request("PUT", path("collections", name), _json.dumps(dict(declaration)),
                        operation=checked_operation(operation)), _written)


def patch_declaration(name: str, patch: Mapping[str, JSON], version: int | None,
                      operation: str | None) -> Call[model.Written]:
    headers = {**_conditions(version, None), "Content-Type": "application/merge-patch+json"}
    return Call(Request("PATCH", path("collections", name), _json.dumps(dict(patch)), headers,
                        checked_operation(operation)), _written)


def drop(name: str, operation: str | None) -> Call[model.Written]:
    return Call(Request("DELETE", path("collections", name),
                        operation=checked_operation(operation)), _written)


def declaration(name: str, level: Level) -> Call[dict[str, JSON]]:
    return _get(path("collections", name) + query({"level": _level(level)}), _object, level)


def collections(after: str | None, level: Level) -> Call[Page[dict[str, JSON]]]:
    def read(response: Response) -> Page[dict[str, JSON]]:
        said = _object(response)
        return Page(tuple(said["collections"]), said["next"])
    return _get(path("collections") + query({"after": after, "level": _level(level)}), read,
                level)


def _state(response: Response) -> model.OperationState:
    said = _object(response)
    return model.OperationState(said["operation"], said["state"], said.get("revision", 0),
                                said.get("error"), said)


def operation(id: str) -> Call[model.OperationState]:
    return _get(path("operations", id), _state, Level.LINEARIZABLE)


def fence(id: str) -> Call[model.OperationState]:
    return Call(Request("POST", path("operations", checked_operation(id), "fence")), _state)


# --- the feed ---


@dataclass(frozen=True)
class ChangePage:
    """`next` is the revision to go on after. A page without changes is not the end of the feed:
    there may have been changes of other collections only, and more behind them."""

    changes: tuple[model.Change, ...]
    next: int
    history: str | None = None  # to be given beside `next`


def _names(collection: str | Iterable[str] | None) -> str | None:
    if collection is None or isinstance(collection, str):
        return collection
    return ",".join(collection)


def history_of(response: Response) -> str | None:
    """Whose revisions a feed shows; None: the node is of a release that does not tell."""
    return response.headers.get("mainstay-history")


def changes_page(after: int | str, history: str | None, collection: str | Iterable[str] | None,
                 wait: float | None, limit: int | None) -> Call[ChangePage]:
    def read(response: Response) -> ChangePage:
        said, found = _object(response), history_of(response)
        changes = (change_of(change, found) for change in said["changes"])
        return ChangePage(tuple(one for one in changes if not was_read(one, after, history)), said["next"], found)
    target = path("changes") + query({
        "after": after, "history": cluster_of(history), "collection": _names(collection), "limit": limit,
        "wait": None if wait is None else int(wait * 1000)})
    return Call(Request("GET", target, headers={"Accept": JSON_TYPE}), read)


def changes_stream(after: int, history: str | None,
                   collection: str | Iterable[str] | None) -> Request:
    target = path("changes") + query({"after": after, "history": history,
                                      "collection": _names(collection)})
    return Request("GET", target, headers={"Accept": "application/x-ndjson"})


# --- cluster, tokens ---


def _cluster(response: Response) -> model.Cluster:
    said = _object(response)
    return model.Cluster(
        said["cluster"], said["node"], said["role"], said["leader"], said["term"],
        said["revision"], tuple(model.Member(one["id"], one["role"], one["peer_address"],
                                             one["api_address"], one["connected"])
                                for one in said["members"]), said)


def cluster(node: str | None = None) -> Call[model.Cluster]:
    return Call(Request("GET", path("cluster"), node=node), _cluster)


def _done(response: Response) -> str:
    return str(_object(response)["result"])


def administer(method: str, segments: Sequence[str], body: Mapping[str, JSON] | None) -> Call[str]:
    return Call(Request(method, path(*segments), None if body is None else _json.dumps(body),
                        once=True), _done)


def _token(said: Mapping[str, Any]) -> model.Token:
    granted = said.get("collections")
    return model.Token(said["id"], said["name"], said["role"],
                       None if granted is None else tuple(granted), said["expires"],
                       said.get("token"), tuple(said.get("read", ())), said.get("audit", False), said.get("subject"),
                       tuple(said.get("calls", ())))


def tokens(after: str | None) -> Call[Page[model.Token]]:
    def read(response: Response) -> Page[model.Token]:
        said = _object(response)
        return Page(tuple(map(_token, said["tokens"])), said["next"])
    return _get(path("tokens") + query({"after": after}), read, Level.LINEARIZABLE)


def make_token(name: str, role: str | None, collections: Iterable[str] | None,
               expires: str | None, read: Iterable[str] | None = None, audit: bool = False,
               calls: Iterable[str] | None = None) -> Call[model.Token]:
    body: dict[str, JSON] = {"name": name} if role is None else {"name": name, "role": role}
    if calls is not None:
        body["calls"] = [calls] if isinstance(calls, str) else list(calls)
    if collections is not None:
        body["collections"] = [collections] if isinstance(collections, str) else list(collections)
    if read is not None:
        body["read"] = [read] if isinstance(read, str) else list(read)
    if audit:
        body["audit"] = True
    if expires is not None:
        body["expires"] = expires
    # Each request makes another secret, which is told once: never sent twice.
    return Call(Request("POST", path("tokens"), _json.dumps(body), once=True),
                lambda response: _token(_object(response)))


def audit(search: str | None, after: str | None) -> Call[Page[dict[str, str]]]:
    def read(response: Response) -> Page[dict[str, str]]:
        said = _object(response)
        return Page(tuple(said["entries"]), said["next"])
    return _get(path("audit") + query({"search": search, "after": after}), read, Level.LINEARIZABLE)


def delete_token(id: str, operation: str | None) -> Call[model.Written]:
    return Call(Request("DELETE", path("tokens", id), operation=checked_operation(operation)),
                _written)


# --- regions ---


def _region(response: Response) -> model.Region | None:
    said = _object(response)
    if not said["paired"]:
        return None
    lag = said["link"]["lag_ms"]
    return model.Region(said["region"], said["peer"]["region"], said["primary"], said["healthy"],
                        said["link"]["state"], None if lag is None else lag / 1000, said)


def region(level: Level) -> Call[model.Region | None]:
    return _get(path("region") + query({"level": _level(level)}), _region, level)


def _conflict(said: Mapping[str, Any]) -> model.RegionConflict:
    return model.RegionConflict(said["id"], said["collection"], said["key"], said["kind"],
                                said["undecided"], said["loser"]["deleted"],
                                said["loser"].get("value"), said)


def conflicts(collection: str | None, after: str | None,
              level: Level) -> Call[Page[model.RegionConflict]]:
    def read(response: Response) -> Page[model.RegionConflict]:
        said = _object(response)
        return Page(tuple(map(_conflict, said["conflicts"])), said["next"])
    asked = query({"collection": collection, "after": after, "level": _level(level)})
    return _get(path("conflicts") + asked, read, level)


def conflict(id: str, level: Level) -> Call[model.RegionConflict]:
    return _get(path("conflicts", id) + query({"level": _level(level)}),
                lambda response: _conflict(_object(response)), level)


def settle(id: str, verb: str, version: int | None) -> Call[str]:
    body = _json.dumps({} if version is None else {"version": version})
    return Call(Request("POST", path("conflicts", id, verb), body,
                        operation=checked_operation(None)), _done)
