"""The archive with glibc on systems that are older than Debian 12. `./check --stage old-linux` makes what this test needs."""
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from unittest import mock

from tests.system.deploy.machines import SHARE, Machines, become_admin_machine
from tests.system.integration.postgres.server import PostgresServer
from tests.system.lab import scratch
from tests.system.lab.process import wait_until

TOP = pathlib.Path(__file__).resolve().parents[3]
BUILD, HERE = TOP / "build", TOP / "tests/system/packages"
(ARCHIVE,) = BUILD.glob("packages/mainstay-*-with-glibc-*.tar.gz")
STANDARD = ARCHIVE.with_name(ARCHIVE.name.replace("with-glibc", "linux"))
RELEASE, PREVIOUS = ARCHIVE.name.split("-")[1], "0.9.0"
HOSTS = ("10.0.0.1", "10.0.0.2", "10.0.0.3")
FIRST = HOSTS[0]
DEPLOY = f"mainstay deploy --cluster plant --hosts {','.join(HOSTS)} --backup {SHARE}/repository"
# Linux 4.18 and systemd 239 do not have these calls. glibc 2.36 or Mainstay tries them first.
OLD_SYSTEM_CALLS = "[Service]\nSystemCallFilter=~clone3 close_range faccessat2 openat2 epoll_pwait2\n"


def from_manual(words, archive=ARCHIVE.name):
    """The first block of commands in "Install from the archive" that has these words."""
    section = (TOP / "docs/install.md").read_text(encoding="utf-8").partition("\n## Install from the archive\n")[2]
    block = next(block for block in re.findall(r"```sh\n(.*?)```", section, re.DOTALL) if words in block)
    return re.sub(r"mainstay-\S+\.tar\.gz", archive, block)


class EnterpriseLinux8(unittest.TestCase):
    """Its glibc in Red Hat's layout, with BusyBox for the other programs."""

    def test_demo_actor_and_gbk_file(self):
        with scratch.directory("glibc") as root:
            done = subprocess.run(["unshare", "--mount", "bash", "-ec", r"""
                tar -c -C "$1"/conda/glibc-2.28/x86_64-conda-linux-gnu/sysroot --exclude={include,locale,'*.a'} . | tar -x
                mkdir dev opt proc tmp && ln -s usr/bin bin && cp -a /dev/{null,urandom} dev && mount -t proc proc proc
                cp "$1/tools/busybox" "$2" bin && chroot . /bin/busybox --install -s /bin
                printf '#!/bin/sh\necho "This stands for Python 3.6." >&2; exit 1\n' >bin/python3 && chmod +x bin/python3
                [ "$(chroot . /bin/getconf GNU_LIBC_VERSION)" = 'glibc 2.28' ]
                tar -xzf "$3" -C opt
                chroot . /bin/env -i /bin/archive_uses.sh /opt/mainstay""", "-", BUILD, HERE / "archive_uses.sh", ARCHIVE],
                                  cwd=root, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        self.assertEqual(0, done.returncode, done.stdout)


class Debian11(unittest.TestCase):
    """Hosts with that system's systemd, sshd, Python and ODBC driver."""

    def setUp(self):
        self.machines = Machines(pathlib.Path(self.enterContext(scratch.directory("debian"))), BUILD / "release", BUILD / "debian-11")
        self.addCleanup(self.machines.close)
        self.must, self.plant = self.machines.must, self.machines.home / "plant"
        for file in (ARCHIVE, STANDARD, HERE / "archive_uses.sh", HERE / "counting_job.py"):
            shutil.copy(file, SHARE)
        subprocess.run(["cp", "-r", "--parents", "clients/actor", "clients/python", "CMakeLists.txt", "runtime/base/errc.def", SHARE],
                       cwd=TOP, check=True)
        os.mkdir(f"{SHARE}/repository")
        self.machines.boot(FIRST)

    def on(self, host, commands):
        return self.must(f"ssh {host} " + shlex.quote(f"set -e; cd {SHARE}; {commands}"))

    def on_all(self, commands):
        return {self.on(host, commands).strip() for host in HOSTS}

    def tool(self, words):
        return self.must(f"mainstay --context plant {words}")

    def wait_for(self, words, text):
        command = f"sleep 1; mainstay --context plant {words}"
        wait_until(lambda: (done := self.machines.run(command)).returncode == 0 and text in done.stdout, 300, f"'{text}' from {words}")

    def expect_running(self, release):
        self.assertEqual({f"/opt/mainstay/lib/mainstay/releases/{release}/glibc/libc.so.6"},
                         self.on_all("grep -om1 '/.*/libc.so.6' /proc/$(systemctl show --value -p MainPID mainstayd)/maps"))

    def test_demo_actor_and_gbk_file(self):
        self.on(FIRST, from_manual("useradd") + "./archive_uses.sh /opt/mainstay")

    def test_libraries_of_the_host_load(self):
        # Like the drivers of many vendors, this one has its own search path.
        self.must(f"cc -shared -x c /dev/null -o {SHARE}/driver.so -Wl,-rpath,/opt/vendor,--no-as-needed "
                  "-l:libdl.so.2 -l:libpthread.so.0 -l:librt.so.1 -l:libresolv.so.2")
        program = "import ctypes, socket; ctypes.CDLL('./driver.so'); print(socket.gethostbyname('plant.localhost'))"
        self.on(FIRST, from_manual("useradd") + "echo 'hosts: myhostname' >/etc/nsswitch.conf")
        self.assertEqual("127.0.0.1\n", self.on(FIRST, f'/opt/mainstay/lib/mainstay/python/bin/python3 -c "{program}"'))

    def test_python_3_9(self):
        self.assertIn("Python 3.9.", self.on(FIRST, "python3 --version"))
        self.on(FIRST, "cd clients/python; PYTHONPATH=src python3 -W error -m unittest")
        self.on(FIRST, "cd clients/actor; for test in python/*_test.py examples/*/*_test.py; do PYTHONPATH=python python3 $test; done")

    def test_deploy_names_what_a_host_lacks(self):
        self.machines.boot(*HOSTS[1:])
        for change, problem in (("true", "To deploy without packages"),
                                (from_manual("useradd", STANDARD.name), "the installed archive does not run"),
                                (f"tar -xzf {ARCHIVE.name} -C /opt; userdel mainstay", "the user mainstay"),
                                ("rm /usr/bin/cmp", "the program cmp is missing")):
            self.on(FIRST, change)
            done = self.machines.run(f"{DEPLOY} --dry-run")
            self.assertNotEqual(0, done.returncode)
            self.assertIn(problem, done.stdout)

    def test_life_of_a_cluster(self):
        self.machines.boot(*HOSTS[1:])
        self.install_previous_release()
        with ThreadPoolExecutor() as pool:
            writes = pool.submit(self.write_with_python_3_9)
            try:
                self.upgrade()
                self.roll_back()
                self.upgrade()
                self.tool("upgrade finalize")
            finally:
                pathlib.Path(SHARE, "stop").touch()
        self.assertGreater(writes.result(), 50)
        self.assertEqual({"0"}, self.on_all("systemctl show --value -p NRestarts mainstayd"))
        self.use_odbc_driver()
        self.use_actors()

    def install_previous_release(self):
        """That release had no archive with glibc, so its real daemon is put into one."""
        releases = "mainstay/lib/mainstay/releases"
        daemon = shlex.quote(f"{BUILD}/released/{PREVIOUS}/build/check/bin/mainstayd")
        self.must(f"tar -xzf {SHARE}/{STANDARD.name} && mv {releases}/{RELEASE} {releases}/{PREVIOUS} && "
                  rf"ldd {daemon} | grep -oP '=> \K/\S+' | xargs cp -nL -t {releases}/{PREVIOUS}/lib && "
                  f"install --strip {daemon} {releases}/{PREVIOUS} && {shlex.quote(str(TOP))}/release/bundle-glibc mainstay && "
                  f"tar -c -I 'gzip -1' -f {SHARE}/previous.tar.gz mainstay")
        self.on_all(from_manual("useradd", "previous.tar.gz"))
        self.on_all(f"echo '{OLD_SYSTEM_CALLS}' >/units/mainstayd.service.d/old.conf")
        self.must(from_manual("mainstay deploy").replace("/mnt/backups", f"{SHARE}/repository"))
        self.expect_running(PREVIOUS)

    def write_with_python_3_9(self):
        self.must(f"cp plant/ca.pem plant/token {SHARE}")
        pathlib.Path(SHARE, "context.toml").write_text(f"endpoints = ['{FIRST}:7400']\nca = 'ca.pem'\ntoken_file = 'token'\n")
        return int(self.on(FIRST, "python3 clients/python/wheel_backend.py . >/dev/null; "
                                  "PYTHONPATH=$(echo mainstay-*.whl) MAINSTAY_CONTEXT_FILE=context.toml python3 counting_job.py stop"))

    def upgrade(self):
        self.on_all(from_manual("daemon-reload"))
        self.expect_running(PREVIOUS)
        self.wait_for(f"upgrade check --to {RELEASE}", "")
        self.tool(f"upgrade run --to {RELEASE} --watch 2s --wait")
        self.expect_running(RELEASE)

    def roll_back(self):
        self.tool("upgrade rollback")
        self.wait_for("upgrade status", "taken back:")
        self.expect_running(PREVIOUS)
        self.on_all(from_manual("rm -r", "previous.tar.gz"))
        self.assertEqual({PREVIOUS}, self.on_all("mainstayd --version"))

    def use_odbc_driver(self):
        with mock.patch.object(tempfile, "tempdir", SHARE):  # The hosts reach its socket there.
            server = PostgresServer()
        self.addCleanup(server.stop)
        os.chmod(server.directory, 0o755)
        database = self.enterContext(closing(server.start().connect("postgres", autocommit=True))).cursor()
        database.execute("create table parts (id text primary key, name text, state text); insert into parts values ('1', '螺栓', 'new')")
        self.tool("collection declare parts")
        (self.plant / "adapters").mkdir(exist_ok=True)
        (self.plant / "adapters/part.json").write_text(
            '{"mapping": "part", "version": 1, "records": [{"collection": "parts", "key": "/id", "value": {"name": "/name"}}]}')
        (self.plant / "adapters/erp.toml").write_text(
            'kind = "odbc"\nsource.types = {part = {mapping = "part.json", messages = "events"}}\n[settings]\n'
            f'connection = "Driver=PostgreSQL Unicode;Server={server.directory};Port={server.port};Database=postgres;UID=postgres"\n'
            'poll = [{type = "part", table = "parts", key = "id", status_column = "state", pending = "new", done = "已读"}]\n', "utf-8")
        self.must(DEPLOY)
        self.wait_for("get parts 1", "螺栓")
        wait_until(lambda: database.execute("select state from parts") or database.fetchone() == ("已读",), 60, "the row's new status")

    def use_actors(self):
        actors = self.plant / "services/actors"
        shutil.copytree(TOP / "clients/actor/python", actors)
        subprocess.run(["install", "--strip", BUILD / "optimized/tests/system/actors/probe_actor", actors / "tally"], check=True)
        (actors / "probe.toml").write_text('settings.program = ["./tally"]\n')
        self.must("set -e\n" + from_manual("patchelf") + DEPLOY)
        self.assertEqual('{"total":2}\n', self.tool("""--deadline 60s actor call my-kind A add '{"amount": 2}'"""))
        self.assertRegex(self.tool("--deadline 60s actor call probe A pid"), r"^\d+$")
        workers = "ps --no-headers -o args -C python3 | cut -d ' ' -f 1 | sort -u"
        self.assertEqual({"/opt/mainstay/lib/mainstay/python/bin/python3"}, self.on_all(workers) - {""})

        self.on_all("mkdir -p /opt/venv/bin; ln -s /usr/bin/python3 /opt/venv/bin")
        self.must("set -e\n" + from_manual("unit.conf") + DEPLOY)
        self.assertEqual('{"total":5}\n', self.tool("""--deadline 60s actor call my-kind A add '{"amount": 3}'"""))
        self.assertEqual({"/opt/venv/bin/python3"}, self.on_all(workers) - {""})


if __name__ == "__main__":
    become_admin_machine("tests.system.packages.old_linux_test")
    unittest.main(verbosity=2)
