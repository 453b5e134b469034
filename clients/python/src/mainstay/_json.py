"""JSON with exact numbers: what has a fraction or an exponent comes as decimal.Decimal and goes as
the same digits. No number passes through a double on its way in or out."""
from __future__ import annotations

import dataclasses
import json
from collections.abc import Mapping, Set
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from enum import Enum
from typing import Any
from uuid import UUID

from .errors import ProtocolError


def loads(text: bytes | str) -> Any:
    """Raises ValueError."""
    return json.loads(text, parse_float=Decimal)


def loads_answer(text: bytes) -> Any:
    """Of an answer of a node: raises ProtocolError."""
    try:
        return loads(text)
    except ValueError as error:
        raise ProtocolError(f"the response is not JSON: {error}") from error


_encode = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":")).encode


def dumps(value: Any) -> bytes:
    """Returns compact UTF-8, in the forms that mainstay_actor.py writes. Raises TypeError for what
    cannot be encoded as JSON, and ValueError for NaN."""
    return _text(value).encode()


def _text(value: Any) -> str:
    try:
        return _encode(value)
    except TypeError:
        pass
    if isinstance(value, Decimal):
        if not value.is_finite():
            raise ValueError(f"{value} cannot be encoded as JSON")
        return str(value)
    if isinstance(value, Mapping):
        return "{" + ",".join(f"{_encode(_name(key))}:{_text(item)}" for key, item in value.items()) + "}"
    if isinstance(value, (list, tuple)):
        return "[" + ",".join(map(_text, value)) + "]"
    return _text(_simplified(value))


def _name(key: Any) -> str:
    if isinstance(key, str):
        return key
    return _encode(key) if key is None or isinstance(key, (int, float)) else str(key)


def _simplified(value: Any) -> Any:
    if isinstance(value, datetime):
        if value.utcoffset() is None:
            raise TypeError(f"the time {value} cannot be encoded as JSON, because it has no zone")
        return value.astimezone(timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")
    if isinstance(value, (date, time)):
        return value.isoformat()
    if isinstance(value, timedelta):
        return value.total_seconds()
    if isinstance(value, UUID):
        return str(value)
    if isinstance(value, Enum):
        return value.value
    if isinstance(value, Set):  # A retry from another process must send the same text.
        return sorted(value, key=lambda item: (0, item) if isinstance(item, (int, float, Decimal)) else (1, _text(item)))
    if dataclasses.is_dataclass(value):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    raise TypeError(f"{type(value).__name__} cannot be encoded as JSON: {value!r}")
