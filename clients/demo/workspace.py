"""The demo's temporary directory and its child processes. Neither outlives the demo, even if the demo is killed with SIGKILL."""
import ctypes
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
from typing import IO

PREFIX = "mainstay-demo-"
PR_SET_PDEATHSIG = 1


class Workspace:
    def __init__(self) -> None:
        self.path = pathlib.Path(tempfile.mkdtemp(prefix=PREFIX)).resolve()
        # The demo and all its children hold the write end of this pipe. The shell deletes the directory when the last of them is gone.
        reader, self._alive = os.pipe()
        self._janitor = subprocess.Popen(["/bin/sh", "-c", 'read -r _; rm -rf -- "$0"', self.path], stdin=reader,
                                         stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, cwd="/", start_new_session=True)
        os.close(reader)
        self._children: list[subprocess.Popen[bytes]] = []
        # The user's own settings must never direct the demo's nodes or commands at a real cluster.
        self._environment = {name: value for name, value in os.environ.items() if not name.startswith("MAINSTAY_")}
        self._environment["MAINSTAY_CONTEXT_FILE"] = str(self.path / "no-context.toml")
        self._environment["TMPDIR"] = str(self.path)

    def spawn(self, command: list[str], output: int | IO[bytes]) -> "subprocess.Popen[bytes]":
        """Only the main thread may call this, because the kernel kills the child when the calling thread ends."""
        prctl = ctypes.CDLL(None).prctl

        def prepare() -> None:
            os.setpgid(0, 0)  # Ctrl-C must reach only the demo, which then stops its children.
            prctl(PR_SET_PDEATHSIG, int(signal.SIGKILL))
        child = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, env=self._environment,
                                 pass_fds=[self._alive], preexec_fn=prepare)
        self._children = [*(other for other in self._children if other.poll() is None), child]
        return child

    def close(self) -> None:
        for child in self._children:
            child.kill()
            child.wait()
        shutil.rmtree(self.path, ignore_errors=True)
        os.close(self._alive)
        self._janitor.kill()
        self._janitor.wait()
