"""Processes that are surely gone at the end, free ports, and waiting with a deadline."""
import ctypes
import os
import pathlib
import random
import signal
import socket
import subprocess
import time

PR_SET_PDEATHSIG = 1
# How many times slower an instrumented build is; what a test demands of the time is multiplied by it.
SLOWNESS = float(os.environ.get("MAINSTAY_TEST_SLOWNESS", "1"))
POLL_PAUSE_MAX = 0.5
# The nodes in the stored plants of tests/compat/released know each other by these ports, so no other test may draw them.
STORED_PORTS = frozenset({19252, 20012, 20090, 20985, 22579, 22922, 24087, 24268, 27608, 29135, 30911, 31829})
_reservations = []


def _reserve(port):
    """Claims a port among all tests on this machine until this process ends, also while no server listens on it. The claim is a name in
    the abstract socket namespace, which the kernel releases however the process ends."""
    claim = socket.socket(socket.AF_UNIX)
    try:
        claim.bind(f"\0mainstay-test-port-{port}")
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", port))
    except OSError:
        claim.close()
        return False
    _reservations.append(claim)
    return True


def free_ports(count):
    """`count` ports of loopback that belong to this test alone, below those that the kernel gives to connections: a server that is started
    again must find its own port free, whatever the clients and other tests did meanwhile."""
    first = int(pathlib.Path("/proc/sys/net/ipv4/ip_local_port_range").read_text(encoding="ascii").split()[0])
    found = []
    while len(found) < count:
        port = random.randint(max(2048, first // 2), first - 1)
        if port not in STORED_PORTS and _reserve(port):
            found.append(port)
    return found


def resident_mib(pid: int) -> float:
    """Memory of a process that is not a copy of a file: what remains when the page cache is given back."""
    status = pathlib.Path(f"/proc/{pid}/status").read_text(encoding="ascii", errors="replace")
    sizes = {line.split(":")[0]: int(line.split()[1]) for line in status.splitlines() if line.startswith("Rss")}
    return (sizes["RssAnon"] + sizes["RssShmem"]) / 1024


def cpu_seconds(pid: int) -> float:
    """User and system time of a process so far; 0 when it is gone."""
    try:
        with open(f"/proc/{pid}/stat", encoding="ascii") as file:
            fields = file.read().rsplit(")", 1)[1].split()
    except OSError:
        return 0.0
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def wait_until(check, seconds, what, pause=0.02):
    """Polls `check` until it is true and returns its value; raises TimeoutError naming `what`, which may be a function that
    tells it then, when the deadline has passed. The pause grows with the wait, to a quarter of it, so that a long wait costs little
    processor time and a short one ends promptly."""
    began = time.monotonic()
    deadline = began + seconds
    while True:
        value = check()
        if value:
            return value
        if time.monotonic() >= deadline:
            raise TimeoutError(f"not within {seconds} s: {what() if callable(what) else what}")
        time.sleep(max(pause, min((time.monotonic() - began) / 4, POLL_PAUSE_MAX)))


def can_trace():
    """Whether strace may change what system calls do here: not in every container."""
    try:
        return subprocess.run(["strace", "-D", "-f", "-qqq", "-o", "/dev/null", "-e", "inject=fsync:delay_enter=1", "true"],
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=10).returncode == 0
    except OSError:
        return False


def _prepare_child():
    """Gives the child a process group of its own, and ends it with its parent. A session of its own would be unfair, because Linux
    divides processor time equally among sessions."""
    os.setpgid(0, 0)
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


class Process:
    """One child process with its output in a file. Ends with the parent, whatever happens to that."""

    def __init__(self, command, log_path, env=None):
        self.command = [str(part) for part in command]
        self.log_path = str(log_path)
        with open(self.log_path, "ab") as log:
            self.popen = subprocess.Popen(
                self.command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=env,
                preexec_fn=_prepare_child)
        self.pid = self.popen.pid

    def running(self):
        return self.popen.poll() is None

    def frozen(self):
        """Whether all of its threads are stopped or have ended."""
        def state(task):
            try:
                return (task / "stat").read_text(encoding="utf-8").rpartition(")")[2].split()[0]
            except OSError:
                return "X"
        try:
            return all(state(task) in "TtZX" for task in pathlib.Path(f"/proc/{self.pid}/task").iterdir())
        except OSError:
            return True

    def signal(self, number):
        if self.running():
            os.kill(self.pid, number)

    def kill(self):
        """SIGKILL, and wait until it is gone."""
        self.signal(signal.SIGKILL)
        return self.popen.wait(10)

    def terminate(self, seconds=30):
        """SIGTERM; the exit code. Raises TimeoutExpired if it does not end."""
        self.signal(signal.SIGCONT)
        self.signal(signal.SIGTERM)
        return self.popen.wait(seconds)

    def end(self):
        """Whatever state it is in: gone afterwards."""
        if not self.running():
            return
        try:
            self.terminate(5)
        except subprocess.TimeoutExpired:
            self.kill()

    def cpu_seconds(self):
        return cpu_seconds(self.pid)

    def log_tail(self, lines=20):
        with open(self.log_path, encoding="utf-8", errors="replace") as file:
            return "".join(file.readlines()[-lines:])
