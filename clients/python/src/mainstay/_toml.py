"""Reads TOML. Python 3.9 and 3.10 have no tomllib, so they get a reader for the values that a context file can hold."""
from __future__ import annotations

import ast
import re
import sys
from typing import Any

_STRING = r'''"(?:[^"\\\n\0]|\\[btnfr"\\]|\\u[0-9a-fA-F]{4}|\\U00(?:0[0-9a-fA-F]|10)[0-9a-fA-F]{4})*"|'[^'\n]*\''''
_LINE_END = r"(?:#.*)?\r?\n"


class _Reader:
    """Knows tables, arrays, Booleans and strings on one line, and rejects everything else."""

    def __init__(self, text: str):
        self._text, self._at = text + "\n", 0

    def document(self) -> dict[str, Any]:
        top: dict[str, Any] = {}
        table = top
        while self._skip_empty_lines():
            if self._take(r"\["):
                table = {}
                self._add(top, self._keys(), table)
                self._expect(r"\]")
            else:
                self._pair(table)
            self._expect(_LINE_END)
        return top

    def _pair(self, table: dict[str, Any]) -> None:
        keys = self._keys()
        self._expect("=")
        self._add(table, keys, self._value())

    def _add(self, table: Any, keys: list[str], value: object) -> None:
        for key in keys[:-1]:
            table = table.setdefault(key, {}) if isinstance(table, dict) else None
        if not isinstance(table, dict) or keys[-1] in table:
            raise self._error(f"'{'.'.join(keys)}' is defined twice")
        table[keys[-1]] = value

    def _keys(self) -> list[str]:
        key = self._take("[A-Za-z0-9_-]+") or self._string()
        return [key, *self._keys()] if self._take(r"\.") else [key]

    def _value(self) -> object:
        if self._take(r"\["):
            items = []
            while self._skip_empty_lines() and not self._take(r"\]"):
                items.append(self._value())
                self._skip_empty_lines()
                self._expect(r",|(?=\])")
            return items
        if self._take("{"):
            table: dict[str, Any] = {}
            while not self._take("}"):
                self._pair(table)
                self._expect(",|(?=})")
            return table
        word = self._take("true|false")
        return word == "true" if word else self._string()

    def _string(self) -> str:
        text = self._expect(_STRING)
        return text[1:-1] if text[0] == "'" else str(ast.literal_eval(text))  # These escapes mean the same in Python.

    def _skip_empty_lines(self) -> bool:
        """Returns whether anything follows."""
        while self._take(_LINE_END):
            pass
        return self._at < len(self._text)

    def _take(self, pattern: str) -> str | None:
        found = re.compile(rf"[ \t]*({pattern})").match(self._text, self._at)
        if found is None:
            return None
        self._at = found.end()
        return found[1]

    def _expect(self, pattern: str) -> str:
        text = self._take(pattern)
        if text is None:
            raise self._error("invalid syntax. Write each value as a quoted string on one line, or as a list of such strings")
        return text

    def _error(self, problem: str) -> ValueError:
        line = self._text.count("\n", 0, self._at) + 1
        return ValueError(f"line {line}: {problem}")


def loads(text: str) -> dict[str, Any]:
    """Raises ValueError."""
    if sys.version_info >= (3, 11):
        import tomllib
        return tomllib.loads(text)
    return _Reader(text).document()
