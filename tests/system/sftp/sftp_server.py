"""Starts an OpenSSH server of its own on a free port, with keys of its own, and runs sftp_check against it.

Without sshd, the test is skipped. ./check unpacks sshd into build/tools and does not accept that skip.
"""
import argparse
import getpass
import itertools
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import time

from tests.system.lab.cases import skip_module
from tests.system.sftp.relay import Relay


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def environment_for(place):
    """A server that runs as root needs the user sshd, which only an installed package creates. nss_wrapper gives it users of its own."""
    if os.geteuid() != 0:
        return None
    (place / "passwd").write_text(f"root:x:0:0::{place}:/bin/sh\nsshd:x:65534:65534::/run/sshd:/usr/sbin/nologin\n", encoding="utf-8")
    return dict(os.environ, LD_PRELOAD="libnss_wrapper.so", NSS_WRAPPER_PASSWD=str(place / "passwd"), NSS_WRAPPER_GROUP="/etc/group")


def new_key(path, kind=("-t", "ed25519")):
    subprocess.run(["ssh-keygen", "-q", *kind, "-N", "", "-f", path], check=True)
    return path


def known(path, port, key):
    kind, text = pathlib.Path(f"{key}.pub").read_text().split()[:2]
    path.write_text(f"[127.0.0.1]:{port} {kind} {text}\n")
    return path


def wait_for(port, server):
    deadline = time.monotonic() + 20
    while time.monotonic() < deadline and server.poll() is None:
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) == 0:
                return True
    return False


class SftpServer:
    """Serves below `place`, on a free port; `key`, `known_hosts`: what a client needs. For whoever may log in by that key: the caller.
    With `file_bytes_max`, a write beyond that size fails as it does on a full disk."""

    def __init__(self, place, file_bytes_max=None):
        self.place, self.port = place, free_port()
        if os.geteuid() == 0:
            os.makedirs("/run/sshd", exist_ok=True)  # a server of root insists on it
        host, self.key = new_key(place / "host"), new_key(place / "user")
        self.known_hosts = known(place / "known", self.port, host)
        shutil.copy(place / "user.pub", place / "authorized")
        (place / "sshd_config").write_text(
            f"Port {self.port}\nListenAddress 127.0.0.1\nHostKey {host}\nAuthorizedKeysFile {place / 'authorized'}\nStrictModes no\n"
            f"PasswordAuthentication no\nUsePAM no\nPidFile none\nPermitRootLogin yes\nMaxStartups 100\nSubsystem sftp internal-sftp\n")
        with open(place / "log", "w", encoding="utf-8") as log:
            limit = ["env", "--ignore-signal=XFSZ", "prlimit", f"--fsize={file_bytes_max}"] if file_bytes_max else []
            self.popen = subprocess.Popen([*limit, program(), "-D", "-e", "-f", place / "sshd_config"], stderr=log,
                                          env=environment_for(place))
        if not wait_for(self.port, self.popen):
            self.stop()
            raise RuntimeError("the server does not start: " + self.log())

    def log(self):
        return (self.place / "log").read_text(encoding="utf-8")

    def stop(self):
        self.popen.terminate()
        self.popen.wait(10)


def program():
    return shutil.which("sshd", path=os.environ.get("PATH", "") + ":/usr/sbin:/sbin")


def rsa_files(place, server):
    """The variables for an authorized RSA key, and for known hosts files with an RSA key before the server's key and instead of it."""
    key = new_key(place / "rsa", ("-t", "rsa", "-b", "2048"))
    with open(place / "authorized", "a", encoding="utf-8") as authorized:
        authorized.write((place / "rsa.pub").read_text())
    only, first = known(place / "only-rsa", server.port, key), place / "rsa-first"
    first.write_text(only.read_text() + server.known_hosts.read_text())
    subprocess.run(["ssh-keygen", "-H", "-f", first], check=True, capture_output=True)
    return {"SFTP_RSA_KEY": str(key), "SFTP_ONLY_RSA_HOSTS": str(only), "SFTP_RSA_FIRST_HOSTS": str(first)}


def relayed(place, relays):
    """The variables for reaching the server through each relay."""
    hosts = place / "relayed"
    hosts.write_text("".join(known(place / "one", relay.port, place / "host").read_text() for relay in relays.values()))
    urls = {name: f"sftp://{getpass.getuser()}@127.0.0.1:{relay.port}" for name, relay in relays.items()}
    return {"SFTP_RELAYED_HOSTS": str(hosts), **urls}


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--build", type=pathlib.Path, required=True)
    build = parser.parse_args().build.resolve()
    if program() is None or shutil.which("ssh-keygen") is None:
        skip_module("sshd or ssh-keygen is missing (Debian packages openssh-server and openssh-client)")
    with tempfile.TemporaryDirectory() as directory:
        place = pathlib.Path(directory)
        (place / "files").mkdir()
        server = SftpServer(place, file_bytes_max=4_000_000)
        try:
            relays = {"SFTP_BREAKING_URL": Relay(server.port, itertools.count(30_000, 1_700)),
                      "SFTP_SWEEPING_URL": Relay(server.port, itertools.count(12_000, 48)),
                      "SFTP_HANGING_URL": Relay(server.port, itertools.repeat(30_000), hangs=True)}
            other = new_key(place / "other")
            environment = dict(os.environ, SFTP_URL=f"sftp://{getpass.getuser()}@127.0.0.1:{server.port}", SFTP_KEY=str(server.key),
                               SFTP_OTHER_KEY=str(other), SFTP_KNOWN_HOSTS=str(server.known_hosts),
                               SFTP_OTHER_HOSTS=str(known(place / "others", server.port, other)), SFTP_ROOT=str(place / "files"),
                               **rsa_files(place, server), **relayed(place, relays))
            code = subprocess.run([build / "tests/system/sftp/sftp_check"], env=environment, timeout=100, check=False).returncode
            if code != 0:
                print(server.log()[-3000:])
            return code
        finally:
            server.stop()


if __name__ == "__main__":
    sys.exit(main())
