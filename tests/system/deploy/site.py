"""Three hosts for `mainstay deploy` inside the test's own namespaces. Each host has its own /etc, /var/lib and /srv."""
import os
import pathlib
import shutil
import subprocess
import sys

from tests.system.lab.cases import skip_module
from tests.system.lab.process import SLOWNESS

HOSTS = {1: "127.0.0.21", 2: "127.0.0.22", 3: "127.0.0.23"}
NAMESPACES = ["unshare", "--map-root-user", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"]
CONFIGURATION = "etc/mainstay/mainstayd.toml"

PROGRAMS = {
    "ssh": r"""while [ "$1" = -o ]; do shift 2; done
export HOST="$SITE/$1"
exec unshare --mount sh -c 'for d in etc var/lib srv; do mount --bind "$HOST/$d" "/$d" || exit; done; exec sh -c "$0"' "$2"
""",
    # Logs each restart. The file `interrupt` kills the deployment just before one.
    "systemctl": r"""active() { pid=$(cat "$HOST/pid" 2>/dev/null) && [ -e "/proc/$pid/exe" ]; }
stop() { ! active || kill "$pid"; while active; do /bin/sleep 0.05; done; }
case $* in
  *is-active*) active ;;
  stop*) stop ;;
  daemon-reload) if rm "$HOST/interrupt" 2>/dev/null; then kill -9 $PPID; fi ;;
  restart*)
    echo "${HOST##*.2}" >>"$SITE/restarts"
    stop
    mainstayd --config /etc/mainstay/mainstayd.toml </dev/null >>"$HOST/log" 2>&1 &
    echo $! >"$HOST/pid" ;;
esac
""",
    "dpkg-query": "",
    "apt-get": 'echo "$*" >>"$SITE/apt"\n[ "$1" = update ] || { echo " mainstay : Depends: libabsent1"; echo "E: Broken"; exit 100; }\n',
    # Polling is faster while the file `hurry` exists.
    "sleep": f'[ -e "$SITE/hurry" ] && exit\nexec /bin/sleep {0.3 * SLOWNESS}\n',
}


def enter_namespaces(module: str) -> None:
    """Runs the test module again as process 1 of new namespaces, so that all nodes end with it."""
    if os.getpid() == 1:
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True, env={"PATH": "/usr/sbin:/usr/bin"})
    elif subprocess.run([*NAMESPACES, "true"], capture_output=True, check=False).returncode != 0:
        skip_module("hosts for deploy need namespaces (unshare)")
    else:
        os.execvp("unshare", [*NAMESPACES, sys.executable, "-B", "-m", module, *sys.argv[1:]])


class Site:
    def __init__(self, place: pathlib.Path, build: pathlib.Path) -> None:
        self.place, self.plant = place, place / "plant"
        self.environment = {"PATH": f"{place}/bin:{build}/bin:/usr/sbin:/usr/bin", "SITE": str(place), "HOME": str(place)}
        (place / "bin").mkdir()
        for name, script in PROGRAMS.items():
            (place / "bin" / name).write_text("#!/bin/sh\n" + script, encoding="utf-8")
            (place / "bin" / name).chmod(0o755)
        for node in HOSTS:
            for directory in ("etc/mainstay", "var/lib/mainstay", "srv"):
                self.file(node, directory).mkdir(parents=True)
            shutil.copytree("/etc/alternatives", self.file(node, "etc/alternatives"), symlinks=True)
            shutil.copy("/etc/ld.so.cache", self.file(node, "etc"))  # It finds the compiler's runtime, which is newer than Debian's.
            for name, text in {"os-release": "ID=debian\nVERSION_ID=12\n", "group": "mainstay:x:0:\n",
                               "passwd": "mainstay:x:0:0::/:/bin/sh\n"}.items():
                self.file(node, f"etc/{name}").write_text(text, encoding="utf-8")
        self.deploy("--output", "plant")
        for node, host in HOSTS.items():
            self.replace(node, "0.0.0.0", host)

    def close(self) -> None:
        for node in HOSTS:
            self.on(node, "systemctl stop mainstayd")

    def file(self, node: int, path: str) -> pathlib.Path:
        return self.place / HOSTS[node] / path

    def run(self, *command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(command, env=self.environment, cwd=self.place, capture_output=True, text=True, check=False)

    def on(self, node: int, command: str) -> subprocess.CompletedProcess[str]:
        return self.run("ssh", HOSTS[node], command)

    def deploy(self, *words: str) -> subprocess.CompletedProcess[str]:
        return self.run("mainstay", "deploy", "--hosts", ",".join(HOSTS.values()), "--cluster", "plant", *words)

    def tool(self, *words: str) -> subprocess.CompletedProcess[str]:
        return self.run("mainstay", *words, "--ca", "plant/ca.pem", "--token-file", "plant/token",
                        *(f"--endpoint={host}:7400" for host in HOSTS.values()))

    def replace(self, node: int, old: str, new: str) -> None:
        """Edits the node's configuration in the deployment directory."""
        file = self.plant / f"node-{node}.toml"
        file.write_text(file.read_text(encoding="utf-8").replace(old, new), encoding="utf-8")

    def add(self, section: str, *nodes: int) -> None:
        for node in nodes or HOSTS:
            self.replace(node, "[auth]", f"{section}\n\n[auth]")

    def take_restarts(self) -> list[int]:
        """The nodes that were started since the last call, in order."""
        log = self.place / "restarts"
        log.touch()
        nodes = [int(node) for node in log.read_text(encoding="ascii").split()]
        log.unlink()
        return nodes
