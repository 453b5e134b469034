"""`mainstay demo` as a user starts it, for the browser tests in demo/."""
import contextlib
import json
import pathlib
import subprocess
from typing import Any

from tests.system.docs_commands.docs_commands import plain_environment
from tests.system.lab.process import Process, wait_until

from .lab import PATIENCE_SECONDS


class DemoLab:
    """The demo has its own TMPDIR, so its actions find no other demo. `stack` stops it."""

    def __init__(self, directory: str, build: str, stack: contextlib.ExitStack, orders: int | None = None) -> None:
        self.options = ["--port", "0", *([] if orders is None else ["--orders", orders])]
        self.directory, self.stack = pathlib.Path(directory), stack
        self.data = self.directory / "demo"
        self.tool = pathlib.Path(build).resolve() / "bin/mainstay"
        self.environment = {**plain_environment(), "TMPDIR": directory, "XDG_CONFIG_HOME": directory}
        self.endpoints: list[str] = []

    def start(self) -> None:
        demo = Process([self.tool, "demo", *self.options, "--directory", self.data], self.directory / "demo.log", self.environment)
        self.stack.callback(demo.end)
        wait_until(lambda: not demo.running() or "The demo is running" in demo.log_tail(), PATIENCE_SECONDS, demo.log_tail)
        if not demo.running():
            raise RuntimeError(f"the demo has ended:\n{demo.log_tail()}")
        self.endpoints = json.loads(self.run_tool("demo", "status", "--json").stdout)["endpoints"]
        self.environment["MAINSTAY_ENDPOINTS"] = ",".join(self.endpoints)

    def run_tool(self, *words: object) -> subprocess.CompletedProcess[str]:
        return subprocess.run([self.tool, *map(str, words)], env=self.environment, stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=PATIENCE_SECONDS, check=False)

    def description(self) -> dict[str, Any]:
        origins = {node: f"http://{endpoint}" for node, endpoint in enumerate(self.endpoints, 1)}
        return {"origins": origins, "tokens": {"admin": ""}, "socket": str(self.directory / "control"), "folder": "demo"}
