"""Hosts with a real systemd, sshd and apt, each in its own namespaces. The test process is the admin machine, on a bridge with them."""
import os
import pathlib
import shutil
import subprocess
import sys

from tests.system.lab.cases import skip_module
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.sftp import sftp_server

NAMESPACES = ["unshare", "--mount", "--net", "--pid", "--kill-child"]
SHARE = "/var/backups"  # Only inside the namespaces, this is an empty file system.


def own_control_group() -> pathlib.Path | None:
    mount = subprocess.run(["findmnt", "-nf", "-t", "cgroup2", "-o", "TARGET"], capture_output=True, text=True, check=False).stdout.strip()
    own = pathlib.Path("/proc/self/cgroup").read_text(encoding="utf-8").rpartition("0::")[2].strip()
    return pathlib.Path(mount + own) if mount and os.access(mount + own, os.W_OK) else None


def become_admin_machine(module: str) -> None:
    """Runs the test module again in new namespaces, so that it can reach only its own hosts, and they end with it."""
    if os.getpid() == 1 and os.environ.pop("IS_ADMIN_MACHINE", None):
        subprocess.run("ip link set lo up && ip link add lan address 02:00:00:00:00:01 up type bridge && ip address add 10.9.0.1/8 dev lan",
                       shell=True, check=True)
        return
    if not (os.path.exists("/lib/systemd/systemd") and own_control_group()
            and subprocess.run([*NAMESPACES, "true"], capture_output=True, check=False).returncode == 0):
        skip_module("the hosts need systemd, root, namespaces and a writable cgroup2")
    environment = {**os.environ, "IS_ADMIN_MACHINE": "1", "PATH": f"{os.environ['PATH']}:/usr/sbin:{os.path.abspath('build/tools')}"}
    os.execvpe("unshare", [*NAMESPACES, "--mount-proc", sys.executable, "-B", "-m", module, *sys.argv[1:]], environment)


class Machines:
    def __init__(self, place: pathlib.Path, build: pathlib.Path, system: pathlib.Path | str = "") -> None:
        """`system` is the root directory of the hosts' operating system, if that is not this machine's."""
        self.system = system
        self.place, self.programs, self.home = place, build / "bin", place / "admin"
        self.hosts: dict[str, tuple[subprocess.Popen[bytes], pathlib.Path]] = {}
        self.environment = {"PATH": f"{place}/bin:{self.programs}:/usr/sbin:/usr/bin", "HOME": str(self.home), "TMPDIR": f"{place}/tmp"}
        for name in ("admin/build/packages", "bin", "host", "tmp"):
            (place / name).mkdir(parents=True)
        self.must(f"mount -t tmpfs -o mode=755 share {SHARE}")
        self.set_up_ssh()
        self.make_package()

    def set_up_ssh(self) -> None:
        shutil.copy(sftp_server.program(), self.place / "sshd")
        self.must("cd .. && for key in host-key admin-key; do ssh-keygen -q -t ed25519 -N '' -f $key; done &&"
                  ' echo "10.* $(cat host-key.pub)" >known')
        ssh = self.place / "bin/ssh"
        # With STALL_DATA set, a transfer of restored data waits until its caller is killed.
        stall = 'case $STALL_DATA$* in 1*" data.sh receive "*) exec tail --pid $PPID -f /dev/null ;; esac'
        ssh.write_text(f"#!/bin/sh\n{stall}\nexec /usr/bin/ssh -F none -i {self.place}/admin-key -o UserKnownHostsFile={self.place}/known "
                       '-o KexAlgorithms=curve25519-sha256 "$@"\n', encoding="utf-8")
        ssh.chmod(0o755)

    def make_package(self) -> None:
        """It has the release's unit, user and directories, and links to the programs of the build."""
        package = self.place / "package"
        for name in ("DEBIAN", "usr/bin", "units"):
            (package / name).mkdir(parents=True)
        for name in ("mainstay", "mainstayd"):
            (package / "usr/bin" / name).symlink_to(f"/opt/{name}")
        for name in ("config/mainstayd.service", "release/debian/mainstay.sysusers", "release/debian/mainstay.tmpfiles"):
            shutil.copy(name, package / "units")
        (package / "DEBIAN/control").write_text("Package: mainstay\nVersion: 1\nArchitecture: all\nMaintainer: none\nDescription: test\n")
        (package / "DEBIAN/postinst").write_text("#!/bin/sh -e\nsystemd-sysusers /units/*.sysusers\n"
                                                 "systemd-tmpfiles --create /units/*.tmpfiles\nsystemctl daemon-reload\n")
        self.must("chmod 755 ../package/DEBIAN/postinst && dpkg-deb --build ../package build/packages")

    def boot(self, *addresses: str) -> None:
        for address in addresses:
            group = own_control_group() / f"{self.place.name}-{address}"
            group.mkdir()
            host = subprocess.Popen(["sh", "-c", 'echo 0 >"$0/cgroup.procs" && exec "$@"', group, *NAMESPACES, "--cgroup", "--ipc", "--uts",
                                     pathlib.Path(__file__).with_name("boot.sh"), self.place, self.programs, SHARE, address, self.system],
                                    stdin=subprocess.PIPE, stdout=subprocess.PIPE)
            self.hosts[address] = host, group
            with host.stdin, host.stdout:
                host.stdout.readline()
                hardware = ":".join(f"{int(part):02x}" for part in f"2.0.{address}".split("."))
                self.must(f"ip link add to{host.pid} master lan up type veth peer name eth0 address {hardware} netns {host.pid}")
                host.stdin.write(b"\n")
        for address in addresses:
            wait_until(lambda at=address: self.run(f"ssh {at} true").returncode == 0, 60 * SLOWNESS, f"sshd on {address}")

    def destroy(self, *addresses: str) -> None:
        """Kills the hosts' processes at once. Their disks go with them."""
        for address in addresses:
            self.hosts[address][0].kill()
        for address in addresses:
            host, group = self.hosts.pop(address)
            host.wait()
            wait_until(lambda events=group / "cgroup.events": "populated 0" in events.read_text(), 60 * SLOWNESS, f"the end of {address}")
            for directory, _, _ in os.walk(group, topdown=False):
                os.rmdir(directory)

    def close(self) -> None:
        self.destroy(*self.hosts)

    def run(self, command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(command, shell=True, env=self.environment, cwd=self.home, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, check=False)

    def must(self, command: str, code: int = 0) -> str:
        done = self.run(command)
        assert done.returncode == code, f"{command} exited with {done.returncode}:\n{done.stdout}"
        return done.stdout
