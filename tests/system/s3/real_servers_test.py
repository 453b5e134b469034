"""Backs up to SeaweedFS and OpenSSH and restores from them, as docs/backup.md describes. ./check --integration installs both.

    python3 -m tests.system.s3.real_servers_test --build DIR [-k name]
"""
import datetime
import getpass
import shutil
import time

from tests.system.lab.cases import run_tests, skip_module
from tests.system.lab.process import wait_until
from tests.system.s3 import remote_case, seaweedfs
from tests.system.sftp import sftp_server

BUCKET = "plant-backups"


class RealServersTest(remote_case.RemoteStorageCase):
    def test_seaweedfs_with_object_lock(self):
        server = seaweedfs.SeaweedFs(self.place / "seaweedfs")
        self.addCleanup(server.stop)
        server.create_locked_bucket(BUCKET)
        repository = self.use_bucket(server.endpoint, BUCKET, seaweedfs)
        self.write_and_lose_the_cluster()
        self.check_records(self.restore("plain", repository)[0])

        before_attack = int(time.time()) + 1
        wait_until(lambda: time.time() > before_attack + 1, 5, "a later second, because the server's times may be whole seconds")
        self.attack(server)
        refused = self.restore("attacked", repository, check=False)[1]
        self.assertNotEqual(0, refused.returncode)
        self.assertIn("--s3-original-versions", refused.stderr)
        original = self.new_cluster("original")
        self.follow("Restore after a ransomware attack",
                    {"/etc/mainstay/mainstayd.toml": str(original.node_directory(1) / "mainstayd.toml")}, page="docs/disaster-recovery.md")
        self.check_records(original)
        as_of = datetime.datetime.fromtimestamp(before_attack, datetime.timezone.utc).isoformat()
        self.check_records(self.restore("as-of", [*repository, "--s3-as-of", as_of])[0])

    def attack(self, server):
        """Deletes, overwrites, or overwrites and deletes each object."""
        keys = server.keys(BUCKET)
        self.assertGreater(len(keys), 5)
        for number, key in enumerate(keys):
            if number % 3 != 0:
                server.insist("PUT", f"{BUCKET}/{key}", "pay us")
            if number % 3 != 1:
                server.insist("DELETE", f"{BUCKET}/{key}")

    def test_openssh(self):
        for folder in ("sshd", "vault"):
            (self.place / folder).mkdir()
        server = sftp_server.SftpServer(self.place / "sshd")
        self.addCleanup(server.stop)
        key, hosts = shutil.copy(server.key, self.place / "sftp.key"), shutil.copy(server.known_hosts, self.place / "sftp-known-hosts")
        url = f"sftp://{getpass.getuser()}@127.0.0.1:{server.port}{self.place / 'vault'}"
        self.follow("Back up to SFTP manually", {"sftp://backup@vault.plant.example/srv/mainstay": url})
        self.write_and_lose_the_cluster()
        self.check_records(self.restore("restored", [url, "--sftp-key", key, "--sftp-known-hosts", hosts])[0])


if __name__ == "__main__":
    if shutil.which("weed") is None or sftp_server.program() is None:
        skip_module("weed or sshd is missing. ./check --integration installs them")
    run_tests(remote_case.OPTIONS)
