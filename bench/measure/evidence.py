"""What a report says of the circumstances: the machine, versions, date, commit; and writing a report's files."""
import json
import os
import pathlib
import re
import subprocess
import sys
import time
from typing import Any

from bench.peers.peer import ROOT

from . import machine, table

_BEGAN, _STOLEN = time.monotonic(), machine.busy_seconds()[1]


def circumstances(**more):
    """Facts of this run, to be kept with its figures."""
    return {"date": time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime()), "commit": _commit(), **machine.description(),
            "command": " ".join([str(pathlib.Path(sys.argv[0]).resolve().relative_to(ROOT)), *sys.argv[1:]]), **more}


def concluded(facts: dict[str, Any], **more: Any) -> dict[str, Any]:
    """With what only the end of this run knows: the share of all processors' time that the hypervisor took from it."""
    share = (machine.busy_seconds()[1] - _STOLEN) / ((time.monotonic() - _BEGAN) * (os.cpu_count() or 1))
    return {**facts, "taken_by_the_hypervisor": f"{100 * share:.1f} %", **more}


def _commit():
    run = subprocess.run(["git", "-C", ROOT, "describe", "--always", "--dirty"], capture_output=True, text=True, timeout=20)
    return run.stdout.strip() or "unknown"


def generated_by(script: str) -> str:
    return f"`bench/{script}` generated this report. For the method and terms, see `docs/testing.md`."


def facts_table(facts):
    return table.markdown(["condition", "value"],
                          [(name.replace("_", " "), value) for name, value in facts.items() if isinstance(value, (str, int, float))])


_POINT = re.compile(r"\[\s+(-?[\d.e+-]+),\s+(-?[\d.e+-]+)\s+\]")
_BETWEEN_POINTS = re.compile(r"(?<=\d\]),\s+(?=\[-?\d)")


def _figures(data):
    """JSON that stays small: no digits that mean nothing, a series of points on one line."""
    rounded = json.loads(json.dumps(data), parse_float=lambda text: float(f"{float(text):.6g}"))
    return _BETWEEN_POINTS.sub(", ", _POINT.sub(r"[\1, \2]", json.dumps(rounded, indent=1))) + "\n"


class Report:
    """A Markdown file and the files beside it: FOLDER/NAME.md, FOLDER/NAME-<plot>.svg, FOLDER/NAME.json."""

    def __init__(self, path):
        self.path = pathlib.Path(path)
        self._parts = []

    def text(self, *paragraphs):
        self._parts += paragraphs

    def table(self, header, rows):
        if rows:
            self._parts.append(table.markdown(header, rows))

    def plot(self, name, alternative, svg):
        file = self.path.with_name(f"{self.path.stem}-{name}.svg")
        self.path.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(svg, encoding="utf-8")
        self._parts.append(f"![{alternative}]({file.name})")

    def write(self, data):
        """`data`: every figure of the report, for those who want to look closer."""
        file = self.path.with_suffix(".json")
        self._parts.append(f"The raw data is in [{file.name}]({file.name}).")
        self.path.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(_figures(data), encoding="utf-8")
        self.path.write_text("\n\n".join(self._parts) + "\n", encoding="utf-8")
