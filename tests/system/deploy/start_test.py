"""How a node starts under systemd and in the container image: the start notification, early signals, permissions and IPv6."""
import argparse
import ctypes
import errno
import os
import pathlib
import platform
import re
import socket
import struct
import subprocess
import unittest

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import SLOWNESS, free_ports, wait_until

OPTIONS = argparse.Namespace(build="build/check")
SECONDS = 30 * SLOWNESS


def deny_ipv6():
    """Makes socket(AF_INET6, …) fail as on a kernel that was started with ipv6.disable=1."""
    load, jump_if_equal, give = 0x20, 0x15, 0x06
    call = {"x86_64": 41, "aarch64": 198}[platform.machine()]
    steps = [(load, 0, 0, 0), (jump_if_equal, 0, 3, call), (load, 0, 0, 16), (jump_if_equal, 0, 1, socket.AF_INET6),
             (give, 0, 0, 0x50000 | errno.EAFNOSUPPORT), (give, 0, 0, 0x7FFF0000)]
    program = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    no_new_privileges, seccomp, filter_mode = 38, 22, 2
    prctl = ctypes.CDLL(None).prctl
    assert prctl(no_new_privileges, 1, 0, 0, 0) == 0
    assert prctl(seccomp, filter_mode, struct.pack("HP", len(steps), ctypes.addressof(program)), 0, 0) == 0


def accepts(host, port):
    try:
        socket.create_connection((host, port), SECONDS).close()
    except OSError:
        return False
    return True


class StartTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(scratch.make("start"))
        self.addCleanup(scratch.remove, self.place)
        self.programs = pathlib.Path(OPTIONS.build).resolve() / "bin"
        self.systemd = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        self.systemd.bind(str(self.place / "notify"))
        self.systemd.settimeout(SECONDS)
        self.api, self.peer, other = free_ports(3)
        for words in (["init-ca"], ["node", "1"]):
            subprocess.run([self.programs / "mainstay", "certs", *words, "--directory", self.place], check=True, capture_output=True)
        # Node 2 never starts, so there is no quorum.
        settings = {"NODE_ID": 1, "DATA_DIRECTORY": self.place / "data", "AUTH_ENABLED": "false", "RELEASES": self.place / "releases",
                    "API_LISTEN": f"127.0.0.1:{self.api}", "PEER_LISTEN": f"127.0.0.1:{self.peer}",
                    "CLUSTER_PEERS": f"1@127.0.0.1:{self.peer},2@127.0.0.1:{other}", "TLS_CA": self.place / "ca.pem",
                    "TLS_CERTIFICATE": self.place / "node-1.pem", "TLS_KEY": self.place / "node-1.key"}
        self.environment = {"PATH": os.environ["PATH"], "NOTIFY_SOCKET": str(self.place / "notify"),
                            **{f"MAINSTAY_{name}": str(value) for name, value in settings.items()}}

    def start(self, program, **options):
        node = subprocess.Popen([self.programs / program], env=self.environment, **options)
        self.addCleanup(node.wait)
        self.addCleanup(node.kill)
        return node

    def install_release(self):
        program = self.place / "releases/9.0.0/mainstayd"
        program.parent.mkdir(parents=True)
        program.write_text(f'#!/bin/bash\nexec {self.programs}/mainstayd "$@"\n')
        program.chmod(0o755)

    def expect_notification(self):
        self.assertEqual(b"READY=1", self.systemd.recv(100))
        self.assertTrue(accepts("127.0.0.1", self.api))
        wait_until(lambda: accepts("127.0.0.1", self.peer), SECONDS, "the peer port")

    def listen_as_in_the_image(self):
        image = pathlib.Path("release/Containerfile").read_text(encoding="utf-8")
        self.environment["MAINSTAY_API_PLAIN_HTTP"] = "true"
        for name, port in (("MAINSTAY_API_LISTEN", self.api), ("MAINSTAY_PEER_LISTEN", self.peer)):
            self.environment[name] = re.search(name + r"=(\S+):\d+", image)[1] + f":{port}"

    def test_the_unit_waits_for_a_notification_and_never_kills_for_a_missing_one(self):
        unit = pathlib.Path("config/mainstayd.service").read_text(encoding="utf-8").splitlines()
        self.assertLessEqual({"Type=notify", "NotifyAccess=all", "TimeoutStartSec=infinity", "RestartForceExitStatus=SIGHUP"}, set(unit))
        self.start("mainstayd")
        self.expect_notification()

    def test_a_failed_start_is_not_reported(self):
        self.install_release()
        self.enterContext(socket.create_server(("127.0.0.1", self.api)))
        self.systemd.setblocking(False)
        for program in ("mainstayd", "mainstay-starter"):
            node = self.start(program, stderr=subprocess.PIPE)
            self.assertIn(b"cannot listen", node.communicate(timeout=SECONDS)[1])
            self.assertRaises(BlockingIOError, self.systemd.recv, 100)

    def test_the_image_accepts_ipv4_and_ipv6(self):
        self.listen_as_in_the_image()
        self.start("mainstayd")
        self.expect_notification()
        addresses = pathlib.Path("/proc/net/if_inet6")
        has_ipv6 = addresses.exists() and " lo\n" in addresses.read_text(encoding="ascii")
        self.assertEqual([has_ipv6, has_ipv6], [accepts("::1", self.api), accepts("::1", self.peer)])

    def test_the_image_runs_on_a_host_without_ipv6(self):
        self.listen_as_in_the_image()
        self.install_release()
        for program in ("mainstayd", "mainstay-starter"):
            node = self.start(program, preexec_fn=deny_ipv6)
            self.expect_notification()
            node.kill()
            node.wait()

    def test_root_checks_the_files_as_the_user_of_the_node(self):
        if os.geteuid() != 0 or subprocess.run(["unshare", "--mount", "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("checking as another user needs root and unshare")
        (self.place / "passwd").write_text("mainstay:x:7400:7400::/:/bin/false\n")
        services = self.place / "services"
        for directory in (services, self.place / "data"):
            directory.mkdir()
        (services / "levels.toml").write_bytes(pathlib.Path("config/examples/services/service-levels.toml").read_bytes())
        subprocess.run(f"chgrp -R 7400 . && chmod -R g+rX . && chown 7400 data && chmod 0640 {services}", shell=True, cwd=self.place,
                       check=True)

        def run(command):
            return subprocess.run(["unshare", "--mount", "sh", "-c", f"mount --bind passwd /etc/passwd && {self.programs}/{command}"],
                                  env={**self.environment, "MAINSTAY_SERVICES_DIRECTORY": str(services)}, cwd=self.place,
                                  capture_output=True, text=True, check=False)
        check = run("mainstayd --check-config")
        self.assertEqual(2, check.returncode)
        self.assertIn(f"user mainstay cannot access '{services}'", check.stderr)
        self.assertIn("user mainstay cannot read it", run("mainstay doctor --offline").stdout)
        services.chmod(0o750)
        self.assertEqual(0, run("mainstayd --check-config").returncode)
        self.assertNotIn("file-missing", run("mainstay doctor --offline").stdout)


if __name__ == "__main__":
    run_tests(OPTIONS)
