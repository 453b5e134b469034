"""Runs the manuals' deploy commands against hosts with SSH and systemd: sets up a pair, destroys a site and rebuilds it.

    python3 -m tests.system.deploy.pair_test --build DIR [-k name]
"""
import argparse
import json
import os
import pathlib
import shlex
import shutil
import signal
import subprocess
import time
import unittest

from tests.system.deploy.machines import SHARE, Machines, become_admin_machine
from tests.system.docs_commands.procedures import shell_procedures
from tests.system.lab import scratch
from tests.system.lab.backups import time_of
from tests.system.lab.cases import run_tests
from tests.system.lab.process import SLOWNESS, wait_until

OPTIONS = argparse.Namespace(build="build/check")
PAGE = shell_procedures("docs/sites.md") | shell_procedures("docs/site-incidents.md")
NORTH, SOUTH, SPARE = ([f"10.{site}.0.{node}" for node in (1, 2, 3)] for site in (0, 1, 3))
ARBITER = "10.2.0.1"
ACTORS = "north/services/actors"


def commands_of(lines):
    return "\n".join(lines).replace("\\\n", "").replace("/mnt/backups", SHARE).splitlines()


class PairTest(unittest.TestCase):
    def setUp(self):
        place = pathlib.Path(scratch.make("pair"))
        self.addCleanup(scratch.remove, place)
        self.machines = Machines(place, pathlib.Path(OPTIONS.build).resolve())
        self.addCleanup(self.machines.close)
        self.home = self.machines.home
        self.first, self.second, *self.checks = commands_of(PAGE["Set up regions"])

    def do(self, command, *texts, code=0):
        began = time.monotonic()
        output = self.machines.must(command, code)
        print(f"$ {command}  # {time.monotonic() - began:.0f} s\n{output}", flush=True)
        for text in texts:
            self.assertIn(text, output)
        return output

    def until(self, command, text=""):
        wait_until(lambda: (done := self.machines.run(command)).returncode == 0 and text in done.stdout, 90 * SLOWNESS,
                   lambda: f"{command}: {self.machines.run(command).stdout}")

    def interrupt(self, command, *texts, **variables):
        """Kills the command when it has printed these texts, in this order."""
        texts, output = list(texts), ""
        with subprocess.Popen(shlex.split(command), env=self.machines.environment | variables, cwd=self.home, stderr=subprocess.PIPE,
                              text=True, start_new_session=True) as deploy:
            for line in deploy.stderr:
                output += line
                if texts and texts[0] in line and texts.pop(0) and not texts:
                    os.killpg(deploy.pid, signal.SIGKILL)
        print(f"$ {command}  # killed\n{output}", flush=True)
        self.assertEqual(-signal.SIGKILL, deploy.returncode)

    def changes_nothing(self, command, text, code=0):
        def state():
            listing = "find /etc/mainstay /var/lib/mainstay/identity.json -type f | sort | xargs -r cksum; cat /var/lib/mainstay/lock"
            return ({file: file.read_bytes() for file in self.home.rglob("*") if file.is_file()},
                    [self.machines.run(f"ssh {host} '{listing}' 2>/dev/null").stdout for host in self.machines.hosts])
        before = state()
        self.do(command, text, code=code)
        self.assertEqual(before, state())

    def wait_for_backup(self, site):
        now = time.time()
        wait_until(lambda: time_of(json.loads(self.machines.must(f"mainstay --context {site} backup status --json"))["restorable_until"])
                   >= now, 60 * SLOWNESS, "the archived log")

    def add_actor(self, directory):
        (self.home / directory).mkdir(parents=True)
        for name in ("mainstay_actor.py", "my_kind_actor.py", "my-kind.toml"):
            shutil.copy(f"clients/actor/python/{name}", self.home / directory)

    def add_one(self, site, total):
        self.do(f"""mainstay --context {site} --deadline 60s actor call my-kind A add '{{"amount": 1}}'""", f'{{"total":{total}}}')

    def test_a_pair_is_set_up_and_a_destroyed_region_is_rebuilt(self):
        self.machines.boot(*NORTH, *SOUTH, ARBITER)
        self.add_actor(ACTORS)
        self.changes_nothing(f"{self.first} --dry-run", "would write north/recovery.key")
        self.do(self.first, "the cluster is backed up")
        self.do("mainstay --context north collection declare parts && mainstay --context north put parts before 1")
        self.do("""mainstay --context north collection declare readings '{"conflict": "last_writer_wins"}'""")
        self.add_one("north", 1)

        self.changes_nothing(f"{self.second} --dry-run", "in the other: readings. To review each losing write")
        self.interrupt(self.second, "sending the restored data", STALL_DATA="1")
        self.do(self.second.partition(" --join")[0], "was interrupted", code=4)
        self.interrupt(self.second, "start or update", f"setting up {SOUTH[1]}")
        self.assertNotIn("sending", self.do(self.second, "north and south are paired", "found no difference"))
        for command in self.checks:
            self.until(command)
        self.changes_nothing(f"{self.second} --replace", "are paired")
        self.do(f"""sed -i 's/turn.field("amount", int)/10 * &/' {ACTORS}/my_kind_actor.py && {self.first}""", f"done on {SOUTH[2]}")

        token = json.loads(self.machines.must("mainstay --context north token create leaked --json"))["id"]
        self.until("mainstay --context south token list", token)
        for host in NORTH:
            self.do(f"ssh {host} ip route add blackhole 10.1.0.0/16")
        self.do(f"mainstay --context north put parts unsent 2 && mainstay --context north token revoke {token}")
        self.wait_for_backup("north")
        self.machines.destroy(*NORTH)
        self.until("mainstay --context south region status --json || true", '"is_primary":true')
        self.add_one("south", 11)

        self.machines.boot(*SPARE)
        rebuild, give_back, compare = commands_of(PAGE["Join a region again"])
        self.changes_nothing(rebuild.replace(" --replace", ""), "If that region is lost, add --replace", 4)
        self.do("cp north/token former-token")
        self.do(rebuild, "south and north are paired")
        self.do("mainstay --context north --token-file former-token token list", code=7)
        self.assertNotIn("rivals", self.do("mainstay --context north backup status --json"))
        self.do(f"ssh {SPARE[0]} 'ls {SHARE}/*/catalogue/retired-*.json'")
        self.assertIn('"key":"unsent"', (self.home / "north/unsent-1.ndjson").read_text())
        self.assertNotIn(token, self.do("mainstay --context north token list"))
        self.until(give_back)
        self.do(compare)
        self.do("mainstay --context north get parts before", "1")
        self.add_one("north", 21)
        self.assertIn(f"server north-3 {SPARE[2]}:7400", (self.home / "south/haproxy-regions.cfg").read_text())
        for host in self.machines.hosts:
            self.do(f"ssh {host} 'systemctl is-enabled mainstayd && ! grep -rlI AGE-SECRET-KEY /etc /tmp /var'")

    def test_a_destroyed_site_is_rebuilt_from_its_backups(self):
        (install,) = commands_of(shell_procedures("docs/install.md")["Install with mainstay deploy"])
        self.assertEqual([install], commands_of(shell_procedures("docs/backup.md")["Set up backups"]))
        rebuild, resume = commands_of(shell_procedures("docs/disaster-recovery.md")["Recover from the loss of the site"])
        self.machines.boot(*NORTH)
        self.add_actor("plant/services/actors")
        self.do(install)
        self.add_one("plant", 1)

        program = self.home / "plant/services/actors/my_kind_actor.py"
        good = program.read_text()
        program.write_text(good + "def broken(:\n")
        self.changes_nothing(install, "SyntaxError", 4)
        # Only the unit forbids memory that is both writable and executable.
        program.write_text("import mmap\nmmap.mmap(-1, 1, prot=7)\n" + good)
        self.changes_nothing(install, "the previous programs keep running", 4)
        library, unit = self.home / "plant/services/shared.py", self.home / "plant/unit.conf"
        library.touch()
        program.write_text("import sys\nsys.path.append('..')\nimport shared\n" + good)
        self.do(install)
        library.write_text("def broken(:\n")
        self.changes_nothing(install, "SyntaxError", 4)
        library.write_text("")
        unit.write_text("[Service]\nInaccessiblePaths=/etc/mainstay/services/shared.py\n")
        self.do(install, "the actor my-kind cannot start on node 1", "the node is running again", code=4)
        unit.unlink()
        self.add_one("plant", 2)

        self.changes_nothing(rebuild + " --replace", "nothing was restored")
        self.wait_for_backup("plant")
        self.machines.destroy(*NORTH)
        self.machines.boot(*NORTH)
        self.changes_nothing(install, "To rebuild it, add --restore", 4)
        self.interrupt(rebuild, "start or update")
        self.do(rebuild, "continuing an interrupted restore", "restored the cluster plant")
        self.do(resume, "my-kind")
        self.add_one("plant", 3)

    def test_an_ordinary_user_runs_a_site_with_two_repositories(self):
        self.machines.boot(*NORTH)
        self.do(f"mkdir {SHARE}/near {SHARE}/far && chmod 755 .. && chown -R nobody . ../tmp ../admin-key")
        user = "setpriv --reuid nobody --regid nogroup --clear-groups"
        deploy = f"{user} mainstay deploy --cluster plant --packages build/packages --hosts " + ",".join(f"root@{host}" for host in NORTH)
        tool = "mainstay --context plant"
        self.do(f"{deploy} --backup {SHARE}/near", "the cluster is backed up")
        self.changes_nothing(f"{deploy} --backup {SHARE}/far", "names a new repository", 4)
        for local, reason in (("/var/no-share", "this machine does not have"), ("/var/log", "is on this host's system disk")):
            self.do(f"sed s,{SHARE}/near,{local}, plant/services/backup.toml >plant/services/far.toml")
            self.changes_nothing(deploy, reason, 4)
        self.do(f"sed s,/near,/far, plant/services/backup.toml >plant/services/far.toml && {deploy}", "the cluster is backed up")
        self.changes_nothing(f"{deploy} --backup {SHARE}/far", "the cluster is backed up")
        self.do(f"ssh {NORTH[0]} systemctl show mainstayd --property ProtectSystem", "strict")
        self.assertNotIn(SHARE, self.do(f"ssh {NORTH[0]} systemctl show mainstayd"), "systemd must not depend on a share")

        self.machines.destroy(NORTH[2])
        self.do(f"{user} mainstay certs api api --directory plant --renew && {deploy}", "did not get the current files", code=5)
        self.do(f"ssh {NORTH[0]} cat /etc/mainstay/api.pem | cmp - plant/api.pem")
        self.machines.boot(NORTH[2])
        self.do(f"ssh {NORTH[2]} mount -t tmpfs local {SHARE}/far && {deploy}", "Mount the share on this host", code=4)

        self.do(f"{tool} service pause backup && {tool} collection declare parts && {tool} put parts late 1")
        self.until(f"{tool} backup run far --full --wait")
        self.machines.destroy(*NORTH)
        self.machines.boot(*SPARE)
        self.do("cp -a plant copy")
        rebuild = deploy.replace("@10.0.", "@10.3.") + " --directory copy --restore"
        self.do(f"chmod g-rx {SHARE}/far/*/ && {rebuild}; chmod g+rx {SHARE}/far/*/", "another repository may have later writes")
        self.do(f"{rebuild} --backup {SHARE}/near --accept-loss --dry-run", f"using the backups in {SHARE}/far")
        output = self.do(rebuild, f"using the backups in {SHARE}/far")
        self.do(output.rpartition("run: ")[2].splitlines()[0].replace("restore resume", "get parts late"))
        self.assertNotIn(SPARE[0], (self.home / ".config/mainstay/context.toml").read_text())

    def test_the_playbook_remembers_the_site(self):
        self.machines.boot(*NORTH)
        self.machines.environment |= {"LC_ALL": "C.UTF-8", "ANSIBLE_PIPELINING": "1", "ANSIBLE_SSH_TRANSFER_METHOD": "piped",
                                      "ANSIBLE_PYTHON_INTERPRETER": "/usr/bin/python3", "ANSIBLE_SSH_ARGS": "-o ControlMaster=no",
                                      "ANSIBLE_REMOTE_TMP": "$HOME/.ansible/tmp"}
        deploy = f"mainstay deploy --cluster plant --packages build/packages --hosts {','.join(NORTH)}"
        play = "cd plant && ansible-playbook -i hosts playbook.yaml -e ansible_become=false"
        self.do(f"{deploy} --output plant --backup {SHARE} && {deploy} --output plant && cp -a plant early && {play}")
        self.until(f"mainstay --endpoint {NORTH[0]}:7400 --ca plant/ca.pem --token-file plant/token backup run --wait")
        site, previous = self.home / "plant/deployment.json", "1" * 32
        site.write_text(site.read_text().replace(json.loads(site.read_text())["cluster"], previous))
        self.do(f"mainstay certs rotate 1 --directory plant && {deploy} --output plant && {play} --limit {NORTH[0]}",
                f"was deployed to the cluster {previous}")
        self.assertEqual(previous, json.loads(site.read_text())["cluster"])
        self.do(f"ssh {NORTH[0]} cat /etc/mainstay/node-1.pem | cmp - plant/node-1.pem")
        self.machines.destroy(*NORTH)
        self.machines.boot(*NORTH)
        self.changes_nothing(play, "No host has the cluster's data", 2)
        self.changes_nothing(f"{deploy} --directory early", "To rebuild it, add --restore", 4)

    def test_a_pair_goes_back_in_time(self):
        self.machines.boot(*NORTH, *SOUTH)
        self.do(self.first)
        self.do(self.second.replace(f" --arbiter {ARBITER}", ""))
        self.do("mainstay --context north collection declare parts && mainstay --context north put parts P '\"good\"'")
        moment = json.loads(self.machines.must("mainstay --context north history parts P --json"))["time"]
        self.do("mainstay --context north put parts P '\"bad\"'")
        save, stop, restore, join = (line.replace("TIME", moment) for line in commands_of(PAGE["Take a pair back to an earlier time"]))
        former_south = json.loads((self.home / "south/deployment.json").read_text())["cluster"]
        self.do(save)
        self.changes_nothing(restore, "would create a second primary", 4)
        self.do(stop.replace("sudo ", ""))
        for command in (restore, join):
            self.changes_nothing(command.replace(" --replace", ""), "add --replace", 4)
            self.do(command, "moved the old data to /var/lib/mainstay/replaced-")
        self.do("mainstay --context south get parts P", "good")
        # The former cluster of north stays, because it has the writes that the restore has undone.
        self.assertEqual([former_south], [file.parent.parent.name for file in pathlib.Path(SHARE).glob("*/catalogue/retired-*.json")])
        for host in self.machines.hosts:
            self.do(f"ssh {host} 'test -s /var/lib/mainstay/replaced-*/identity.json'")

        # Without the pairing and the hosts, only the backups of south can have its unsent writes.
        self.machines.destroy(*SOUTH)
        self.machines.boot(*SOUTH)
        self.until("mainstay --context north region remove")
        plan = self.do(self.second.replace(f" --arbiter {ARBITER}", "") + " --dry-run", "pair north with south")
        self.assertNotIn("retire the old cluster", plan)


if __name__ == "__main__":
    become_admin_machine(__spec__.name)
    run_tests(OPTIONS)
