"""Runs Python actors in a unit test, without a cluster. It models state, records, indexes, balances, messages, timers and follow rules.

It does not check schemas or sizes in bytes. The C++ sandbox does, and can also run a Python program.
"""
from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from copy import deepcopy
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from decimal import Decimal, InvalidOperation
from typing import Any

from mainstay_actor import Kind, Message, dumps, loads

Position = frozenset[tuple[str, str]]
_CODES = {"refused": "conflict", "invalid": "invalid_argument", "later": "not_ready", "failed": "conflict"}
_TURN_ROWS_MAX = 200  # A turn has at most this many effects, and reads at most this many records.
_UNIT_DIMENSIONS = "unit", "units", "uom", "unit_of_measure", "einheit", "meins"  # As on a node.
_CAUSES_MAX = 16  # An unchanged write is recognized as an echo through this many messages.


class Refused(Exception):
    """A client would get an error. Other exceptions of a handler reach the test unchanged."""

    def __init__(self, reason: str = "", code: str = "conflict", failed: bool = False) -> None:
        super().__init__(reason)
        self.code = code
        self.failed = failed  # True if the turn has failed, and false if the message was rejected.


def _require(condition: object, reason: str, code: str = "invalid_argument") -> None:
    if not condition:
        raise Refused(reason, code)


@contextmanager
def _as_failure() -> Iterator[None]:
    """A read or effect that a node cannot perform is a mistake in the code, unless the turn only has to wait."""
    try:
        yield
    except Refused as error:
        raise error if error.code == "not_ready" else Refused(str(error), failed=True) from None


def _check_key(key: str) -> None:
    _require(key, "the key is empty")
    _require(not any(one < " " or "\x7f" <= one <= "\x9f" for one in key), "the key contains a control character")


def _comparable(value: Any) -> Any:
    """A number equals its shortest text, and a time equals its other forms."""
    if isinstance(value, (int, Decimal)) and not isinstance(value, bool):
        text = f"{Decimal(value or 0):f}"
        return text.rstrip("0").rstrip(".") if "." in text else text
    if isinstance(value, str) and (time := re.fullmatch(r"(.{10}T.{8})(?:\.(\d+))?(Z|[+-]\d\d:\d\d)", value)):
        with suppress(ValueError):
            return datetime.fromisoformat(f"{time[1]}.{time[2] or '':0<3.3}{time[3].replace('Z', '+00:00')}")
    return value


_MISSING = object()


def _value_at(document: Any, pointer: str) -> Any:
    for step in pointer.split("/")[1:]:
        if isinstance(document, list):
            document = {str(place): item for place, item in enumerate(document)}
        name = step.replace("~1", "/").replace("~0", "~")
        if not isinstance(document, dict) or name not in document:
            return _MISSING
        document = document[name]
    return document


def _has_value(document: Any, pointer: str, value: Any) -> bool:
    return bool(_comparable(_value_at(document, pointer)) == _comparable(value))


def _place_of(message: Message) -> int:
    """Returns the time by which the input is ordered."""
    return int(message.get("place", message["sent"]))


def _merged(target: Any, patch: Any) -> Any:
    if not isinstance(patch, dict):
        return patch
    old = target if isinstance(target, dict) else {}
    return {name: value for name, value in old.items() if name not in patch} | \
        {name: _merged(old.get(name), value) for name, value in patch.items() if value is not None}


@dataclass
class _Ledger:
    dimensions: Sequence[str] = ()
    scale: int | None = None
    never_below: Decimal | int | None = None
    exempt: Sequence[Position] = ()

    def position(self, at: Mapping[str, str], is_whole: bool) -> Position:
        _require(all(isinstance(value, str) and value for value in at.values()), "a dimension must be a string that is not empty")
        fits = set(at) == set(self.dimensions) if is_whole else set(at) <= set(self.dimensions or at)
        _require(fits, f"the ledger has the dimensions {list(self.dimensions)}, not {list(at)}")
        return frozenset(at.items())

    def text(self, quantity: Decimal) -> str:
        return str(quantity) if self.scale is None else f"{quantity:.{self.scale}f}"


@dataclass
class _Rule:
    kind: str
    collection: str
    method: str
    key: str
    deleted: str | None

    def actor(self, record: str, text: str | None, is_entry: bool) -> str:
        """Returns the key of the actor that a record names, or "" if it names none."""
        if text is None or not self.key:
            return "" if text is None else record
        value = _value_at(loads(text), self.key)
        if value is _MISSING and is_entry:  # A dimension that both ends share is stored once.
            value = _value_at(loads(text), re.sub("^/(from|to)/", "/", self.key))
        is_number = isinstance(value, (int, Decimal)) and not isinstance(value, bool)
        return str(_comparable(value)) if is_number else value if isinstance(value, str) else ""


@dataclass
class _Data:
    records: dict[str, dict[str, str]] = field(default_factory=dict)
    ledgers: dict[str, _Ledger] = field(default_factory=dict)
    balances: dict[tuple[str, Position], Decimal] = field(default_factory=dict)
    messages: list[Message] = field(default_factory=list)
    timers: dict[tuple[str, str, str], Message] = field(default_factory=dict)
    # The writes that the follow rules have not seen yet, each with the record's text before and after.
    changes: dict[tuple[str, str], tuple[str | None, str | None]] = field(default_factory=dict)


class Sandbox:
    """The clock starts at 2030-01-01T00:00:00Z. `settings` is the table [settings.values]."""

    def __init__(self, *kinds: Kind, settings: Any = None) -> None:
        self.dead_letters: list[Message] = []  # Each has kind, key, method, body and error.
        self._kinds = {kind.name: kind for kind in kinds}
        self._settings = loads(dumps(settings or {}))
        self._data = _Data({name: {} for name in self._kinds})
        self._indexes: dict[str, Mapping[str, str]] = {}
        self._now = 1_893_456_000_000
        self._count = 0
        self._failed: dict[tuple[str, str, str], Message] = {}  # The dead letters before the current turn.
        self._rules: list[_Rule] = []
        self._causes: dict[str, list[str]] = {}  # By the ID of a message, the senders of the messages that have led to it.

    @property
    def waiting(self) -> list[Message]:
        """The messages that are held up, for example by `retry_later` or by an unknown method."""
        return list(self._data.messages)

    def declare(self, collection: str, never_below: Decimal | int | None = None, exempt: Iterable[Mapping[str, str]] = (), *,
                dimensions: Sequence[str] = (), scale: int | None = None, indexes: Mapping[str, str] | None = None) -> None:
        """Creates a collection or ledger. `never_below` applies to all balances that match nothing in `exempt`. `indexes` has JSON
        pointers by name. With `dimensions`, the default scale is 0, as on a node. Without them, the first entry sets them.
        A repeated declaration keeps what it omits."""
        self._data.records.setdefault(collection, {})
        self._indexes[collection] = {**self._indexes.get(collection, {}), **(indexes or {})}
        if not dimensions and scale is None and never_below is None:
            return
        ledger = self._data.ledgers.setdefault(collection, _Ledger(scale=0 if dimensions else None))
        ledger.dimensions = dimensions or ledger.dimensions
        ledger.scale = ledger.scale if scale is None else scale
        ledger.never_below = ledger.never_below if never_below is None else never_below
        ledger.exempt = [frozenset(one.items()) for one in exempt] or ledger.exempt

    def follow(self, kind: str, collection: str, method: str, key: str = "", deleted: str | None = None) -> None:
        """Adds a rule of [[settings.follow]], and delivers the existing documents. The next run() or call() delivers later writes."""
        for name in filter(None, (method, deleted)):
            self._check_method(kind, name)
        self._rules.append(rule := _Rule(kind, collection, method, key, deleted))
        for record, text in self._records(collection).items():
            self._data.messages += [one | {"initial": True} for one in self._followed(rule, record, None, text, None)]
        self.run()

    def put(self, collection: str, key: str, value: Any) -> None:
        self._store(collection, key, dumps(value))
        self._data.messages += self._route()

    def remove(self, collection: str, key: str) -> None:
        self._store(collection, key, None)
        self._data.messages += self._route()

    def get(self, collection: str, key: str) -> Any:
        """An actor's state is the record `key` of the collection that is named after its kind."""
        return loads(self._records(collection).get(key, "null"))

    def post(self, ledger: str, quantity: Decimal | int | str, source: Mapping[str, str], target: Mapping[str, str]) -> None:
        self._post(ledger, {"quantity": quantity, "from": source, "to": target})
        self._data.messages += self._route()

    def balance(self, ledger: str, at: Mapping[str, str]) -> Decimal:
        """Returns the sum over the dimensions that `at` leaves out."""
        return sum((Decimal(row["quantity"]) for row in self._balances(ledger, at)), Decimal(self._ledger(ledger).text(Decimal(0))))

    def call(self, kind: str, key: str, method: str, body: Any = None, *, caller: Mapping[str, str] | None = None) -> Any:
        """Also delivers all messages that follow from the call. `caller` becomes `turn.caller`."""
        self._check_method(kind, method)
        if self._rules:
            self.run()
        try:
            reply = self._turn(self._message(kind, key, method, dumps(body), "", caller))
        finally:
            self.run()
        return loads(reply)

    def send(self, kind: str, key: str, method: str, body: Any = None, sender: str = "", *,
             caller: Mapping[str, str] | None = None, initial: bool = False) -> None:
        self._check_method(kind, method)
        self._data.messages.append(self._message(kind, key, method, dumps(body), sender, caller) | {"initial": initial})
        self.run()

    def run(self, time: timedelta | float = 0) -> None:
        """Advances the clock by a time or by seconds. Meanwhile timers fire. Postponed mail is retried in the next run."""
        end = self._now + round(1000 * (time.total_seconds() if isinstance(time, timedelta) else time))
        blocked: set[tuple[str, str]] = set()
        while True:
            mail = self._data.messages + [timer for _, timer in sorted(self._data.timers.items(), key=lambda one: (one[1]["sent"], one[0]))]
            due = [one for one in mail if _place_of(one) <= end and (one["kind"], one["key"]) not in blocked]
            if not due:
                break
            message = min(due, key=_place_of)
            self._now = max(self._now, _place_of(message))
            if not self._deliver(message):
                blocked.add((message["kind"], message["key"]))
        self._now = end

    def _records(self, collection: str) -> dict[str, str]:
        if collection not in self._data.records:
            raise LookupError(f"the collection '{collection}' does not exist. Call declare()")
        return self._data.records[collection]

    def _documents(self, collection: str) -> dict[str, str]:
        _require(collection not in self._data.ledgers, f"'{collection}' is a ledger. Use post")
        return self._records(collection)

    def _ledger(self, name: str) -> _Ledger:
        _require(not (self._records(name) or self._indexes.get(name) or name in self._kinds), f"the collection '{name}' is not a ledger")
        return self._data.ledgers.setdefault(name, _Ledger())

    def _post(self, ledger: str, entry: Message) -> None:
        declared, quantity, source, target = self._ledger(ledger), entry["quantity"], entry["from"], entry["to"]
        declared.dimensions = declared.dimensions or list(source)
        ends = declared.position(source, True), declared.position(target, True)
        try:
            amount = Decimal(str(quantity))
        except InvalidOperation:
            amount = Decimal(0)
        _require(amount.is_finite() and amount > 0 and source != target, "an entry must move a positive quantity between two positions")
        _require(Decimal(declared.text(amount)) == amount, f"the quantity {amount} has more than {declared.scale} decimal places")
        for at, change in zip(ends, (-amount, amount)):
            self._data.balances[ledger, at] = self._data.balances.get((ledger, at), 0) + change
        shared = dict(ends[0] & ends[1])
        own = {end: dict(at - (ends[0] & ends[1])) for end, at in zip(("from", "to"), ends)}
        self._data.changes[ledger, self._new_id()] = None, dumps(entry | shared | own | {"quantity": declared.text(amount)})

    def _balances(self, ledger: str, at: Mapping[str, str]) -> list[Message]:
        declared = self._ledger(ledger)
        wanted = declared.position(at, False)
        rows = sorted(([(dimension, dict(position)[dimension]) for dimension in declared.dimensions], quantity)
                      for (name, position), quantity in self._data.balances.items() if name == ledger and wanted <= position and quantity)
        return [{"at": dict(position), "quantity": declared.text(quantity)} for position, quantity in rows]

    def _check_method(self, kind: str, method: str, code: str = "not_found") -> None:
        is_known = kind in self._kinds and method in self._kinds[kind].handlers
        _require(is_known, f"the sandbox has no kind '{kind}' with the method '{method}'", code)

    def _new_id(self) -> str:
        self._count += 1
        return f"sandbox-{self._count}"

    def _store(self, collection: str, key: str, text: str | None) -> None:
        records = self._documents(collection)
        before, _ = self._data.changes.get((collection, key), (records.get(key), None))
        self._data.changes[collection, key] = before, text
        if text is None:
            records.pop(key, None)
        else:
            records[key] = text

    def _route(self, causes: Sequence[str] = (), caller: Mapping[str, str] | None = None) -> list[Message]:
        """Turns the new changes into messages. A record that is stored unchanged because of its own change is left out."""
        changes, self._data.changes = self._data.changes, {}
        messages = []
        for (collection, key), (before, after) in changes.items():
            if f"{collection}/{key}" in causes and loads(before or "null") == loads(after or "null"):
                continue
            for rule in self._rules:
                if rule.collection == collection:
                    messages += self._followed(rule, key, before, after, caller)
        return messages

    def _followed(self, rule: _Rule, key: str, before: str | None, after: str | None, caller: Mapping[str, str] | None) -> list[Message]:
        former, actor = (rule.actor(key, text, rule.collection in self._data.ledgers) for text in (before, after))
        wanted = (former if former != actor else "", rule.deleted, before), (actor, rule.method, after)
        sender = f"{rule.collection}/{key}"
        return [self._message(rule.kind, to, method, body, sender, caller) for to, method, body in wanted if to and method and body]

    def _message(self, kind: str, key: str, method: str, body: str, sender: str, caller: Mapping[str, str] | None) -> Message:
        return {"kind": kind, "key": key, "method": method, "body": body, "sender": sender, "sent": self._now, "initial": False,
                "id": self._new_id(), "caller": dict(caller) if caller else None}

    def _take(self, message: Message) -> None:
        self._data.messages = [one for one in self._data.messages if one != message]
        self._data.timers.pop((message["kind"], message["key"], message["id"]), None)

    def _deliver(self, message: Message) -> bool:
        """Returns False if the message must wait."""
        kind, key = message["kind"], message["key"]
        try:
            self._check_method(kind, message["method"], "not_ready")
            answer = {"reply": loads(self._turn(message))}
        except Refused as refused:
            if refused.code == "not_ready":
                return False
            self._take(message)
            if refused.failed or "reply_to" not in message:
                self.dead_letters.append(message | {"error": str(refused)})
                return True
            answer = {"error": {"code": refused.code, "message": str(refused)},
                      "request": {"method": message["method"], "body": loads(message["body"])}}
        if "reply_to" in message:
            asking_kind, _, asking_key = message["sender"].partition("/")
            self._send(kind, key, {"kind": asking_kind, "key": asking_key, "method": message["reply_to"], "value": dumps(answer)})
            self._causes[self._data.messages[-1]["id"]] = self._causes_of(message)
        return True

    def _causes_of(self, message: Message) -> list[str]:
        return [*self._causes.get(message["id"], []), message["sender"]][-_CAUSES_MAX:]

    def _turn(self, message: Message) -> str:
        """Returns the reply. After an exception, nothing has changed."""
        kind, key = message["kind"], message["key"]
        before, letters, self._data = self._data, list(self.dead_letters), deepcopy(self._data)
        self._failed = {(one["kind"], one["key"], one["id"]): one for one in letters}
        errors: list[Refused | LookupError] = []
        effects: list[Message] = []
        read: set[tuple[str, str]] = {(kind, key)}

        def apply(more: list[Message]) -> None:
            effects.extend(more)
            _require(len(effects) <= _TURN_ROWS_MAX, "a turn can have at most 200 effects")
            self._apply(message, more)

        def ask(asked: Message) -> Message:
            try:
                with _as_failure():
                    apply(asked["effects"])
                    response = self._read(asked)
                    keys = [asked["key"]] if asked["read"] == "get" else response["value"] if asked["read"] in ("list", "find") else []
                    written = {(one["collection"], one["key"]) for one in effects if one["do"] in ("put", "patch", "remove")}
                    read.update({(asked["collection"], one) for one in keys} - written)
                    _require(len(read) - 1 <= _TURN_ROWS_MAX, "a turn can read at most 200 records")
                    return response
            except (Refused, LookupError) as error:
                errors.append(error)
                return {"error": str(error)}
        try:
            self._take(message)
            earlier = len(self._data.messages)
            request = message | {"now": self._now, "state": self._records(kind).get(key, "null")}
            last = self._kinds[kind].run(request, self._settings, ask)
            if last["end"] != "done":
                raise errors[0] if errors else Refused(last["reason"], _CODES[last["end"]], last["end"] == "failed")
            with _as_failure():
                apply(last["effects"])
            if "state" in last:
                self._store(kind, key, None if last["state"] == "null" else last["state"])
            self._check_minimums(before)
        except BaseException:
            self._data, self.dead_letters[:] = before, letters
            raise
        # Followers get the turn's writes before its messages.
        self._data.messages[earlier:earlier] = self._route(self._causes_of(message), {"kind": "actor", "name": kind})
        self._causes.update({one["id"]: self._causes_of(message) for one in self._data.messages[earlier:]})
        return str(last["reply"])

    def _check_minimums(self, before: _Data) -> None:
        for (ledger, at), quantity in self._data.balances.items():
            declared = self._data.ledgers[ledger]
            if declared.never_below is not None and not any(one <= at for one in declared.exempt):
                if quantity < min(Decimal(declared.never_below), before.balances.get((ledger, at), Decimal(0))):
                    raise Refused(f"the balance of {dict(at)} would become {quantity}, below {declared.never_below}")

    def _read(self, asked: Message) -> Message:
        verb, collection = asked["read"], asked["collection"]
        records = self._records(collection)
        for name in ("key", "prefix", "after"):
            _require(isinstance(asked.get(name), (str, type(None))), f"the argument '{name}' must be a string")
        if verb == "get":
            _check_key(asked["key"])
            return {"value": records.get(asked["key"], "null")}
        if verb == "balance":
            rows = self._balances(collection, asked["at"])
            for name in _UNIT_DIMENSIONS:
                _require(len({row["at"].get(name) for row in rows}) <= 1,
                         f"the balance would add quantities in different units. Give the dimension '{name}', or use balances")
            return {"value": str(self.balance(collection, asked["at"]))}
        if verb == "balances":
            return {"value": self._balances(collection, asked["at"])}
        if verb == "find":
            indexes, value = self._indexes.get(collection, {}), loads(asked["value"])
            _require(asked["index"] in indexes, f"'{collection}' has no index '{asked['index']}'", "not_ready")
            _require(not isinstance(value, (dict, list)), "an index holds no objects or arrays")
            pointer = indexes[asked["index"]]
            return {"value": {key: text for key, text in sorted(records.items()) if _has_value(loads(text), pointer, value)}}
        _require(1 <= asked["limit"] <= 200, "the limit of a list must be from 1 to 200")
        keys = sorted(one for one in records if one.startswith(asked["prefix"] or "") and one > (asked["after"] or ""))
        return {"value": {one: records[one] for one in keys[:asked["limit"]]}, "more": len(keys) > asked["limit"]}

    def _apply(self, message: Message, effects: list[Message]) -> None:
        kind, key = message["kind"], message["key"]
        for effect in effects:
            if effect["do"] in ("put", "patch", "remove"):
                _require((effect["collection"], effect["key"]) != (kind, key), "use turn.state to change the actor's own record")
                self._write(effect["collection"], effect["key"], effect)
            elif effect["do"] == "post":
                self._post(effect["collection"], loads(effect["value"]))
            elif effect["do"] in ("send", "request"):
                self._send(kind, key, effect)
            elif effect["do"] in ("set_timer", "cancel_timer"):
                self._change_timer(message, effect)

    def _write(self, collection: str, key: str, effect: Message) -> None:
        _check_key(key)
        records = self._documents(collection)
        text = effect.get("value")
        if effect["do"] == "patch":
            _require(key in records, f"'{collection}' has no record '{key}' to patch")
            text = dumps(_merged(loads(records[key]), loads(effect["value"])))
        self._store(collection, key, text)

    def _send(self, kind: str, key: str, effect: Message) -> None:
        _check_key(effect["key"])
        _require(effect["kind"] in self._kinds, f"the sandbox has no kind '{effect['kind']}'", "not_ready")
        caller = {"kind": "actor", "name": kind}
        message = self._message(effect["kind"], effect["key"], effect["method"], effect["value"], f"{kind}/{key}", caller)
        if "reply_to" in effect:
            self._check_method(kind, effect["reply_to"])
            message["reply_to"] = effect["reply_to"]
        self._data.messages.append(message)

    def _change_timer(self, cause: Message, effect: Message) -> None:
        """If the timer has become a dead letter, its last failure stays without a method."""
        kind, key = cause["kind"], cause["key"]
        address, method = (kind, key, effect["name"]), effect["name"].partition("/")[0]
        self._data.timers.pop(address, None)
        self.dead_letters[:] = [one for one in self.dead_letters if (one["kind"], one["key"], one["id"]) != address]
        if address in self._failed:
            report = {"kind": kind, "key": key, "id": "/" + effect["name"], "method": ""}  # No timer has such a name.
            self.dead_letters[:] = [one for one in self.dead_letters if one | report != one]
            self.dead_letters.append(self._failed.pop(address) | report)
        if effect["do"] == "set_timer":
            self._check_method(kind, method)
            timer = self._message(kind, key, method, effect["value"], "", {"kind": "actor", "name": kind})
            # A timer that was due before its cause follows all waiting inputs, because one of them may have met that deadline.
            place = max(effect["due"], self._now if effect["due"] < cause["sent"] else _place_of(cause))
            self._data.timers[address] = timer | {"id": effect["name"], "sent": effect["due"], "place": place}
