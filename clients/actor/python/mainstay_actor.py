"""Durable actors for Mainstay. Deploy this file next to your program. It needs only Python 3.9 or later.

A handler may run more than once, but its effects commit once. It must therefore change nothing except through its Turn.
JSON numbers with a fraction are Decimal. A datetime is written as an RFC 3339 string, a dataclass as an object, a set as a
sorted array, an Enum as its value and a UUID as a string. They are read back in these forms. A key that the module json
rejects is written as str(key). A timedelta is written as a number of seconds.
"""
from __future__ import annotations

import builtins
import json
import os
import re
import sys
import threading
import time
from collections.abc import Callable, Coroutine, Mapping, Set
from contextlib import suppress
from copy import deepcopy
from datetime import date, datetime, time as time_of_day, timedelta, timezone
from decimal import Decimal
from enum import Enum
from functools import cached_property
from types import FrameType
from typing import Any, NamedTuple, NoReturn, cast
from urllib.parse import unquote

_EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
_MILLISECOND = timedelta(milliseconds=1)
_NODE = 3  # The file descriptor of the connection to the node.
_LISTED_MAX = 200  # A node rejects a higher limit.
_IS_FOR_TOOL = "MAINSTAY_ACTOR_TOOL" in os.environ  # The tool `mainstay` has started the program, to deploy or run it.
_encode = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":")).encode

Message = dict[str, Any]


class _Fraction(Decimal):
    """A Decimal that also calculates with floats, because an earlier turn may have stored it as one."""


def _accept_floats(name: str) -> None:
    def calculate(self: Decimal, *others: Any) -> Any:
        result = getattr(Decimal, name)(self, *(Decimal(str(one)) if isinstance(one, float) else one for one in others))
        return _Fraction(result) if isinstance(result, Decimal) else result
    setattr(_Fraction, name, calculate)


for _name in "add radd sub rsub mul rmul truediv rtruediv floordiv rfloordiv mod rmod pow rpow neg abs round lt le gt ge eq ne".split():
    _accept_floats(f"__{_name}__")
loads = json.JSONDecoder(parse_float=_Fraction).decode
_loads_decimals = json.JSONDecoder(parse_float=_Fraction, parse_int=_Fraction).decode


def _name_of(key: Any) -> str:
    if isinstance(key, str):
        return key
    return _encode(key) if key is None or isinstance(key, (int, float)) else str(key)


def _simplified(value: Any) -> Any:
    if isinstance(value, datetime):
        return value.astimezone(timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")
    if isinstance(value, (date, time_of_day)):
        return value.isoformat()
    if isinstance(value, timedelta):
        return value.total_seconds()
    import dataclasses  # These would slow down the start of every worker.
    from uuid import UUID
    if isinstance(value, UUID):
        return str(value)
    if isinstance(value, Enum):
        return value.value
    if isinstance(value, Set):  # The order must not depend on the process.
        return sorted(value, key=lambda item: (0, item) if isinstance(item, (int, float, Decimal)) else (1, dumps(item)))
    if dataclasses.is_dataclass(value):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    raise TypeError(f"a value of the type {type(value).__name__} cannot be written as JSON")


def dumps(value: Any) -> str:
    """Returns JSON in which each Decimal keeps its digits."""
    try:
        return _encode(value)
    except TypeError:
        pass
    if isinstance(value, Decimal) and value.is_finite():
        return str(value)
    if isinstance(value, Mapping):
        return "{" + ",".join(f"{_encode(_name_of(key))}:{dumps(item)}" for key, item in value.items()) + "}"
    if isinstance(value, (list, tuple)):
        return "[" + ",".join(map(dumps, value)) + "]"
    return dumps(_simplified(value))


class _Ended(BaseException):
    """Has the kind of end and its reason. `except Exception` in a handler does not catch it."""


def _end_in(error: BaseException) -> _Ended | None:
    # From Python 3.11 on, a task group of asyncio wraps the exceptions of its tasks.
    if isinstance(error, getattr(builtins, "BaseExceptionGroup", ())):
        return next(filter(None, map(_end_in, getattr(error, "exceptions"))), None)
    return error if isinstance(error, _Ended) else None


def _line_of(frame: FrameType, number: int) -> str:
    """Returns the FILE:LINE that the message of a failure names."""
    return f"{os.path.basename(frame.f_code.co_filename)}:{number}"


def _calling_line() -> str:
    frame = sys._getframe()
    while frame.f_back and frame.f_globals is globals():
        frame = frame.f_back
    return _line_of(frame, frame.f_lineno)


def _failing_line(error: BaseException) -> str:
    """Returns the innermost line of the traceback that belongs neither to Python nor to an installed package."""
    line, trace = "", error.__traceback__
    while trace:
        file = trace.tb_frame.f_code.co_filename
        is_library = file.startswith((os.path.dirname(os.__file__), "<")) or re.search(r"(site|dist)-packages", file)
        if not is_library and trace.tb_frame.f_globals is not globals():
            line = _line_of(trace.tb_frame, trace.tb_lineno)
        trace = trace.tb_next
    return line


class Turn:
    """One message to one actor. Its state and all its effects commit together after the handler returns."""

    class Page(dict[str, Any]):
        """Records by their keys. If `more` is set, pass the last key as `after` to get the next page."""

        more = False

    class Balance(NamedTuple):
        at: dict[str, str]
        quantity: Decimal

    def __init__(self, request: Message, settings: Any, ask: Callable[[Message], Message], decimals: bool = False) -> None:
        self._loads = _loads_decimals if decimals else loads
        self.key: str = request["key"]
        self.id: str = request["id"]  # The idempotency key, the message's ID or the timer's name.
        self.sender: str = request["sender"]  # KIND/KEY of an actor, COLLECTION/KEY of a followed record, or "".
        self.caller: dict[str, str] | None = request.get("caller")  # It has `kind`, `name` and perhaps `note`. None means unknown.
        self.now: datetime = _EPOCH + request["now"] * _MILLISECOND  # The cluster time.
        self.sent_at: datetime = _EPOCH + request["sent"] * _MILLISECOND  # For a timer, this is when it was due.
        self.initial: bool = request["initial"]  # The followed record existed before the following began.
        self._settings = settings
        self.body: Any = self._loads(request["body"])
        state = self._loads(request["state"])
        self.state: Any = {} if state is None else state  # None deletes the actor's record.
        self._ask = ask
        self._lock = threading.Lock()  # A handler may use threads.
        self._effects: list[Message] = []
        self._ended: _Ended | None = None

    @cached_property
    def settings(self) -> Any:
        """This turn's own copy of the table [settings.values] of the definition."""
        return deepcopy(self._settings) if self._loads is loads else self._loads(dumps(self._settings))

    def refuse(self, reason: str) -> NoReturn:
        """Discards all effects, even if the handler catches the exception. A caller, or a sender with `reply_to`, gets the error conflict.
        Other mail becomes a dead letter."""
        self._end("refused", reason)

    def retry_later(self, reason: str) -> NoReturn:
        """Discards all effects. A caller gets the error not_ready, and stored mail waits and is retried."""
        self._end("later", reason)

    def field(self, name: str, kind: type) -> Any:
        """Returns a field of the body, or ends the turn with the error invalid_argument. Decimal and float also accept 2 and "1.5"."""
        value = self.body.get(name) if isinstance(self.body, dict) else None
        is_number = re.fullmatch(r"-?[0-9]+(\.[0-9]+)?", value) if isinstance(value, str) else type(value) in (int, _Fraction)
        if is_number and kind in (Decimal, float):
            return _Fraction(str(value)) if kind is Decimal else float(str(value))
        if kind is int and isinstance(value, Decimal) and value.as_tuple().exponent == 0:
            return int(value)
        if type(value) is kind:
            return value
        is_missing = value is None and isinstance(kind, type)
        if not is_missing and kind not in (str, int, float, Decimal, _Fraction, bool, list, dict, type(None)):
            raise TypeError(f"a field cannot have the type {kind!r}. Use str, int, float, Decimal, bool, list or dict")
        raise _Ended("invalid", f"the field '{name}' must have the type {kind.__name__}")

    def get(self, collection: str, key: str) -> Any:
        """Returns a record or None. Reads see the turn's earlier writes. If a result changes before the commit, the turn runs again."""
        return self._loads(self._read(read="get", collection=collection, key=key)["value"])

    def balance(self, ledger: str, at: Mapping[str, str]) -> Decimal:
        """Returns the sum over the dimensions that `at` leaves out. The turn fails if the balances have different units."""
        return _Fraction(self._read(read="balance", collection=ledger, at=dict(at))["value"])

    def balances(self, ledger: str, at: Mapping[str, str]) -> list[Balance]:
        """Returns the balances that match `at` and are not zero, sorted by the ledger's dimensions."""
        rows = self._read(read="balances", collection=ledger, at=dict(at))["value"]
        return [Turn.Balance(row["at"], _Fraction(row["quantity"])) for row in rows]

    def find(self, collection: str, index: str, value: Any) -> dict[str, Any]:
        """Returns all records that have this value in the index, in the order of their keys."""
        return self._records(self._read(read="find", collection=collection, index=index, value=dumps(value)))

    def list(self, collection: str, prefix: str = "", after: str = "", limit: int | None = None) -> Page:
        """Returns records in the order of their keys. With a limit, it returns one page. Without one, it returns all or fails the turn."""
        wanted = _LISTED_MAX if limit is None else limit
        response = self._read(read="list", collection=collection, prefix=prefix, after=after, limit=wanted)
        page = Turn.Page(self._records(response))
        page.more = response["more"]
        if page.more and limit is None:
            self._end("failed", f"more than 200 records of '{collection}' match. To read a page, give list a limit (at {_calling_line()})")
        return page

    def put(self, collection: str, key: str, value: Any) -> None:
        self._add(do="put", collection=collection, key=key, value=dumps(value))

    def patch(self, collection: str, key: str, changes: Any) -> None:
        """Applies a JSON merge patch to an existing record."""
        self._add(do="patch", collection=collection, key=key, value=dumps(changes))

    def remove(self, collection: str, key: str) -> None:
        self._add(do="remove", collection=collection, key=key)

    def post(self, ledger: str, quantity: Decimal | int | str, source: Mapping[str, str], target: Mapping[str, str],
             data: Any = None) -> None:
        entry = {"quantity": quantity, "from": dict(source), "to": dict(target)}
        self._add(do="post", collection=ledger, value=dumps(entry if data is None else entry | {"data": data}))

    def send(self, kind: str, key: str, method: str, body: Any = None, reply_to: str | None = None) -> None:
        """This actor's method `reply_to` later gets {"reply": ...}. After a rejection, it gets
        {"error": {"code": ..., "message": ...}, "request": {"method": ..., "body": ...}}."""
        verb = {"do": "send"} if reply_to is None else {"do": "request", "reply_to": reply_to}
        self._add(**verb, kind=kind, key=key, method=method, value=dumps(body))

    def set_timer(self, name: str, when: datetime | timedelta | Decimal | float, body: Any = None) -> None:
        """The name is METHOD or METHOD/SUFFIX, and replaces the actor's timer of that name. A number is a delay in seconds."""
        if not isinstance(when, datetime):
            if isinstance(when, (date, time_of_day)):
                raise TypeError("a timer needs both a date and a time. Use datetime.combine")
            when = self.now + (when if isinstance(when, timedelta) else timedelta(seconds=float(when)))
        self._add(("due", -((_EPOCH - when.astimezone(timezone.utc)) // _MILLISECOND)), do="set_timer", name=name, value=dumps(body))

    def cancel_timer(self, name: str) -> None:
        self._add(do="cancel_timer", name=name)

    def count(self, name: str, more: int = 1) -> None:
        """Adds to the metric mainstay_service_actor_custom_NAME_total when the turn commits."""
        self._add(("by", int(more)), do="count", name=name)

    def log(self, text: str) -> None:
        """Writes to the node's log at once."""
        print(f"{self.key}: {text}", file=sys.stderr)

    def _end(self, how: str, reason: str) -> NoReturn:
        self._ended = self._ended or _Ended(how, str(reason))
        raise self._ended

    def _records(self, response: Message) -> dict[str, Any]:
        return {key: self._loads(value) for key, value in response["value"].items()}

    def _add(self, *numbers: tuple[str, int], **effect: Any) -> None:
        for name, value in effect.items():
            if not isinstance(value, str):
                raise TypeError(f"the {name} must be a str, not {value!r}")
        with self._lock:
            self._effects.append(effect | dict(numbers) | {"line": _calling_line()})

    def _read(self, **request: Any) -> Message:
        with self._lock:
            response = self._ask(request | {"effects": self._effects, "line": _calling_line()})
            self._effects = []
        if "error" in response:
            self._end("failed", response["error"])  # The node has already decided how the turn ends.
        return response


Handler = Callable[[Turn], Any]


class Kind:
    """The methods of one kind of actors. A handler's return value is its reply."""

    def __init__(self, name: str, *, decimals: bool = False) -> None:
        """With `decimals`, whole numbers in bodies, states, records and settings are Decimal too, so that dividing them gives no float."""
        self.name, self._decimals = name, decimals
        self.handlers: dict[str, Handler] = {}

    def on(self, handler: Handler, name: str | None = None) -> Handler:
        """A decorator that makes a function the method of the same name."""
        self.handlers[name or handler.__name__] = handler
        return handler

    def run(self, request: Message, settings: Any, ask: Callable[[Message], Message]) -> Message:
        """Internal. It runs a turn and returns the message that ends it."""
        turn = Turn(request, settings, ask, self._decimals)
        try:
            reply = self.handlers[request["method"]](turn)
        except BaseException as error:
            turn._ended = turn._ended or _end_in(error)
            if not turn._ended or isinstance(error, (MemoryError, SystemExit, KeyboardInterrupt)):
                raise
        if turn._ended:
            return {"end": turn._ended.args[0], "reason": turn._ended.args[1]}
        if isinstance(reply, Coroutine):
            reply.close()
            raise TypeError("a handler cannot be async. Define it with a plain def")
        last = {"end": "done", "reply": dumps(reply), "effects": turn._effects}
        state = dumps(turn.state)
        if state != ("{}" if request["state"] == "null" else request["state"]):
            last["state"] = state
        return last


def _run_caught(kind: Kind, request: Message, settings: Any, ask: Callable[[Message], Message]) -> Message:
    try:
        return kind.run(request, settings, ask)
    except MemoryError:
        os.write(_NODE, b'{"end":"out_of_memory"}\n')
        os._exit(1)
    except (SystemExit, KeyboardInterrupt):
        raise
    except BaseException as error:  # A cancelled task of asyncio is no Exception.
        sys.excepthook(type(error), error, error.__traceback__)
        return {"end": "failed", "reason": f"{type(error).__name__}: {error}", "line": _failing_line(error)}


def _run_group(kind: Kind, group: Message, settings: Any) -> list[Message]:
    until = time.monotonic() + group["within"] / 1000
    ends: list[Message] = []
    reads: list[Message] = []

    def decline(read: Message) -> Message:
        reads.append(read)
        return {"error": "the turn will run again alone"}

    for request in group["turns"]:
        if (began := time.monotonic()) >= until:
            return [*ends, {"end": "out_of_time"}]
        reads.clear()
        last = _run_caught(kind, request, settings, decline)
        ends.append({"end": "needs_read"} if reads else last | {"micros": round(1e6 * (time.monotonic() - began))})
    return ends


class _StartData:
    """Notes the files and directories that the program only reads before it serves. The node reloads it when they change."""

    def __init__(self) -> None:
        self._roots = (os.getcwd() + os.sep, os.path.abspath(sys.path[0]) + os.sep)
        self._is_written: dict[str, bool] = {}
        self._unsure: set[str] = set()  # Only their times show whether the start has written them.
        self._began = getattr(sys, "_mainstay_began", time.time()) - 0.02  # The clock of files is coarse.
        self._is_open = True
        for event, arguments in getattr(sys, "_mainstay_events", [])[:]:  # The node has noted what came before this import.
            self._note(event, arguments)
        self._is_written.update({os.path.dirname(path): True for path, is_written in self._is_written.items() if is_written})
        sys.addaudithook(self._note)

    def _note(self, event: str, arguments: tuple[Any, ...]) -> None:
        if not self._is_open:
            return
        if event == "open":
            self._add(arguments[0], bool(arguments[2] & (os.O_WRONLY | os.O_RDWR)))
        elif event == "os.rename":
            self._add(arguments[1], True)
        elif event in ("os.listdir", "os.scandir") and "importlib" not in sys._getframe(1).f_code.co_filename:
            self._add(arguments[0] or ".", False)
        elif event == "mainstay.missing" and arguments[0]:
            self._unsure.add(self._path_of(arguments[0]))
        elif event == "sqlite3.connect":
            name, options = os.fsdecode(arguments[0]), ""
            if name.startswith("file:"):
                name, _, options = map(unquote, name[5:].partition("?"))
            # The tool deploys every database. A node watches only those that no handler can write to.
            if _IS_FOR_TOOL or "mode=ro" in options.split("&"):
                self._add(name, False)

    def _path_of(self, file: Any) -> str:
        """Returns "" for a file that is not watched."""
        path = "" if isinstance(file, int) else os.path.normpath(os.path.join(self._roots[0], os.fsdecode(file)))
        is_utf8 = not any("\ud800" <= one <= "\udfff" for one in path)  # JSON needs it.
        return path if is_utf8 and (path + os.sep).startswith(self._roots) else ""

    def _add(self, file: Any, writes: bool) -> None:
        if path := self._path_of(file):
            self._is_written[path] = writes or self._is_written.get(path, False)
            if writes and not os.path.exists(path):  # Otherwise, each start could cause the next one.
                self._is_written[os.path.dirname(path)] = True

    def close(self) -> list[str]:
        self._is_open = False
        for path in sorted(self._unsure - {""}):
            self._add(path, os.path.exists(path) and os.path.getctime(path) >= self._began)
        return [path for path, is_written in self._is_written.items() if not is_written and not path.endswith((".py", ".pyc"))]


_start_data = _StartData()


def serve(*kinds: Kind) -> NoReturn:
    """Runs turns for the node that has started this program, and ends with the connection."""
    try:
        reader, writer = open(_NODE, "rb", closefd=False), open(os.dup(_NODE), "wb")
    except OSError:
        sys.exit("A Mainstay node must start this program. Use `mainstay actor deploy` or `mainstay actor run`.")
    os.set_inheritable(_NODE, False)
    # The original stream may hold output from startup, and pdb keeps writing to it. The program may have closed, detached or replaced it.
    with suppress(AttributeError, OSError, ValueError):
        cast(Any, sys.stdout).reconfigure(line_buffering=True)
    sys.stdout = sys.stderr  # This one is line-buffered.
    imported: set[str] = set()

    def receive(prefix: bytes = b"") -> Message:
        while not (line := reader.readline() or sys.exit(0)).startswith(prefix):
            pass
        message: Message = loads(line.decode())
        return message

    def ask(*messages: Message) -> Message:
        if len(imported) != len(sys.modules):  # The script of another kind reloads this program only if it is among them.
            imported.clear()
            imported.update(list(sys.modules))
            messages[0]["imports"] = [name.rpartition(".")[2] for name in imported]
        writer.write("\n".join(map(_encode, messages)).encode(errors="replace") + b"\n")
        writer.flush()
        return receive()

    # The tool `mainstay` first needs the kinds. A debugger may have run the program before, so both sides skip what that run has left.
    if _IS_FOR_TOOL:
        writer.write(b"\n" + _encode({"kinds": [one.name for one in kinds]}).encode() + b"\n")
        writer.flush()
    start = receive(b'{"tool":' if _IS_FOR_TOOL else b"")
    settings = loads(start["settings"])
    kind = next((one for one in kinds if one.name == start["kind"]), Kind(""))
    # The tool selects the files to deploy from these.
    paths = {str(getattr(module, "__file__", "")) for module in list(sys.modules.values())}
    files = sorted(path for path in paths if (_IS_FOR_TOOL or path.startswith(sys.path[0] + os.sep)) and "site-packages" not in path)
    request = ask({"protocol": 1, "groups": True, "methods": list(kind.handlers), "files": files, "data": _start_data.close()})
    while True:
        request = ask(*_run_group(kind, request, settings)) if "turns" in request else ask(_run_caught(kind, request, settings, ask))
