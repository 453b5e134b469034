"""`mainstay deploy` changes a running cluster without taking it down."""
import argparse
import hashlib
import json
import pathlib
import shutil
import time
import tomllib
import unittest

from tests.system.alerts.receivers import WebServer
from tests.system.deploy.site import CONFIGURATION, HOSTS, Site, enter_namespaces
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import SLOWNESS, wait_until

OPTIONS = argparse.Namespace(build="build/check")
JSON_LOG = '[log]\nformat = "json"'
SERVICES = '[services]\ndirectory = "/etc/mainstay/services"'


class DeployTest(unittest.TestCase):
    def setUp(self):
        place = scratch.make("deploy")
        self.addCleanup(scratch.remove, place)
        self.site = Site(pathlib.Path(place), pathlib.Path(OPTIONS.build).resolve())
        self.addCleanup(self.site.close)
        self.deploy(0, "all nodes are ready")
        self.assertEqual([1, 2, 3], self.site.take_restarts())

    def deploy(self, code, *texts, words=()):
        done = self.site.deploy(*words)
        self.assertEqual(code, done.returncode, done.stdout + done.stderr)
        for text in texts:
            self.assertIn(text, done.stdout + done.stderr)

    def installed(self, node):
        return self.site.file(node, CONFIGURATION).read_text()

    def wait_for(self, text, *command):
        wait_until(lambda: text in self.site.tool(*command).stdout, 30 * SLOWNESS, f"{text} in the output of {command}")

    def shell(self, *commands):
        done = self.site.run("sh", "-c", " && ".join(commands))
        self.assertEqual(0, done.returncode, done.stderr)

    def protect(self):
        share = self.site.place / "share"
        share.mkdir()
        self.site.run("mount", "-t", "tmpfs", "share", share)
        self.addCleanup(self.site.run, "umount", "--lazy", share)
        self.deploy(0, "the cluster is backed up", words=["--backup", share])
        return share

    def test_an_actor_reaches_all_hosts_or_none(self):
        site, program = self.site, self.site.place / "counter/counter_actor.py"
        deploy = ("mainstay", "actor", "deploy", "counter", "--directory", "plant")
        site.run("mainstay", "actor", "new", "counter")
        self.assertIn("has no services.directory", site.run(*deploy).stderr)
        site.add(SERVICES)
        done = site.run(*deploy)
        self.assertEqual("deployed counter on 3 nodes\n", done.stdout, done.stderr)
        good = program.read_text()
        definitions = [site.plant / "services/actors/counter.toml",
                       *(site.file(node, "etc/mainstay/services/actors/counter.toml") for node in HOSTS)]
        installed = definitions[0].read_text()
        # The check before the installation uses another directory, so only the node of the last host rejects this program.
        site.file(3, "srv/picky").touch()
        program.write_text("import os\nassert not (os.path.exists('/srv/picky') and '/etc/mainstay/' in os.getcwd()), 'planted'\n" + good)
        done = site.run(*deploy)
        self.assertEqual(4, done.returncode, done.stderr)
        self.assertIn("planted", done.stderr)
        self.assertEqual([installed] * 4, [file.read_text() for file in definitions])
        self.assertEqual('{"total":2}\n', site.tool("actor", "call", "counter", "A", "add", '{"amount": 2}').stdout)

    def test_definitions_are_checked_installed_and_removed(self):
        site, before = self.site, self.installed(1)
        site.add(SERVICES)
        for words in ([], ["--dry-run"]):
            self.deploy(4, "services.directory '/etc/mainstay/services' cannot be read", "no host was changed", words=words)
        (site.plant / "services").mkdir()
        definition = site.plant / "services/levels.toml"
        definition.write_text('kind = "no-such-kind"\n')
        self.deploy(4, "/etc/mainstay/services/levels.toml", "no-such-kind")
        self.assertEqual((before, []), (self.installed(1), site.take_restarts()))

        shutil.copy("config/examples/services/service-levels.toml", definition)
        self.deploy(0, "write /etc/mainstay/services/levels.toml")
        self.assertEqual([1, 2, 3], site.take_restarts())
        self.wait_for("levels", "service", "list")

        odd = "services/maps\\new.txt"  # as unpacked from a Windows archive
        (site.plant / odd).touch()
        self.deploy(0)
        self.assertTrue(site.file(1, f"etc/mainstay/{odd}").exists())
        (site.plant / odd).unlink()

        own = site.file(1, "etc/mainstay/services/notes.txt")
        own.write_text("copied by hand")
        definition.unlink()
        self.deploy(0, "remove /etc/mainstay/services/levels.toml")
        self.assertEqual(([own], []), (list(own.parent.iterdir()), site.take_restarts()))
        self.deploy(0, *(f"node {node}: nothing" for node in HOSTS))

    def test_edits_on_a_host_are_not_lost(self):
        site, services = self.site, self.site.plant / "services"
        share = self.protect()
        (services / "password").write_text("old")
        self.deploy(0)
        site.file(2, "etc/mainstay/services/password").write_text("new")
        installed = site.file(3, "etc/mainstay/services/backup.toml")
        installed.write_text(installed.read_text() + 'full = "Friday 03:00"\n')
        self.deploy(0, "warning: /etc/mainstay/services/password was edited", "backup.toml was edited on this host and is not replaced")
        self.deploy(0, "backup.toml was edited on this host and is not replaced")
        self.assertIn("Friday", installed.read_text())
        shutil.copy(installed, services)
        self.deploy(0, "record the definitions")
        self.assertEqual("new", site.file(2, "etc/mainstay/.deploy/edited/services/password").read_text())
        self.shell("sed -i s/Friday/Sunday/ plant/services/backup.toml")
        self.deploy(0, "the cluster is backed up", words=["--backup", share])

        site.file(3, "etc/mainstay/.deploy/hashes").unlink()  # as after a deployment with release 0.7
        self.shell("sed -i s/Sunday/Monday/ plant/services/backup.toml")
        self.deploy(0, "write /etc/mainstay/services/backup.toml")
        site.file(3, "etc/mainstay/.deploy/hashes").unlink()
        installed.write_text(installed.read_text().replace("Monday", "Friday"))
        for _ in range(2):
            self.deploy(0, "backup.toml was edited on this host and is not replaced")
            self.assertIn("Friday", installed.read_text())

        # A deployment with release 0.7 replaces definitions, but leaves their hashes.
        self.shell("sed -i s/Monday/Tuesday/ plant/services/backup.toml")
        site.file(3, "etc/mainstay/.deploy/definitions").touch()
        self.deploy(0, "write /etc/mainstay/services/backup.toml")
        self.assertIn("Tuesday", installed.read_text())

    def test_a_token_that_was_disabled_on_the_hosts_stays_disabled(self):
        site = self.site
        self.shell(*(f"sed -i /bootstrap_token_hash/d {host}/{CONFIGURATION}" for host in HOSTS.values()))
        site.file(3, "etc/mainstay/.deploy/history").unlink()  # as after a deployment with release 0.7
        site.add(JSON_LOG)
        for _ in range(2):
            self.deploy(0, *(f"the bootstrap token in node-{node}.toml stays disabled" for node in HOSTS))
            self.assertEqual([(True, False)] * 3, [(JSON_LOG in text, "bootstrap" in text) for text in map(self.installed, HOSTS)])
        self.assertEqual(7, site.tool("token", "list").returncode)

        (site.plant / "token").write_text("a new token")
        self.shell(f"sed -i 's/sha256:[0-9a-f]*/sha256:{hashlib.sha256(b'a new token').hexdigest()}/' plant/node-?.toml")
        self.deploy(0, "all nodes are ready")

    def statuses(self, token):
        """The exit code of a request with this token file, for each node."""
        command = ("mainstay", "token", "list", "--ca", "plant/ca.pem", "--token-file", token)
        return [self.site.run(*command, f"--endpoint={host}:7400").returncode for host in HOSTS.values()]

    def replace_hosts(self, *nodes):
        for node in nodes:
            self.site.on(node, "systemctl stop mainstayd && find /etc/mainstay /var/lib/mainstay -mindepth 1 -delete")

    def test_an_older_directory_gives_no_new_host_a_disabled_token(self):
        site = self.site
        self.protect()
        self.shell("cp -a plant old", "cp -a plant twin", "cp -a plant personal", "cp plant/token leaked")
        (site.place / "alice").write_text(site.tool("token", "create", "alice", "--role", "admin").stdout)
        self.shell("cp alice plant/token", "cp alice personal/token", "sed -i /bootstrap_token_hash/d plant/node-?.toml")
        self.deploy(0, "all nodes are ready")
        self.assertEqual([7] * 3, self.statuses("leaked"))
        self.assertEqual(0, site.tool("backup", "run", "--full", "--wait").returncode)

        self.replace_hosts(3)
        for words in ([], ["--restore", "--replace"]):
            self.deploy(4, f"was retired on {HOSTS[1]}", "no host was changed", words=["--directory", "old", *words])
        self.assertFalse(site.file(3, CONFIGURATION).exists())

        self.replace_hosts(*HOSTS)
        self.deploy(0, "Use the new one in", "restored the cluster plant", words=["--directory", "old", "--restore"])
        self.assertEqual([[7] * 3, [0] * 3, [0] * 3], [self.statuses(token) for token in ("leaked", "old/token", "alice")])
        site.deploy("--directory", "twin")
        self.assertEqual([7] * 3, self.statuses("leaked"))

        self.replace_hosts(*HOSTS)
        self.shell("cp old/deployment.json personal")
        self.deploy(0, "Use the admin token in", "restored the cluster plant", words=["--directory", "personal", "--restore"])
        self.assertEqual([[7] * 3, [7] * 3, [0] * 3], [self.statuses(token) for token in ("leaked", "old/token", "alice")])

    def test_an_edited_host_without_a_history_takes_no_other_token_unconfirmed(self):
        site, new = self.site, hashlib.sha256(b"a new token").hexdigest()
        self.shell(*(f"echo '# edited' >>{host}/{CONFIGURATION} && rm {host}/etc/mainstay/.deploy/history" for host in HOSTS.values()))
        (site.plant / "token").write_text("a new token")
        self.shell(f"sed -i 's/sha256:[0-9a-f]*/sha256:{new}/' plant/node-?.toml")
        self.deploy(4, "node-1.toml would replace the bootstrap token", "into both files")
        self.assertEqual([False] * 3, [new in self.installed(node) for node in HOSTS])
        self.shell(*(f"sed -i 's/sha256:[0-9a-f]*/sha256:{new}/' {host}/{CONFIGURATION}" for host in HOSTS.values()))
        self.deploy(0, "all nodes are ready")
        self.assertEqual([True] * 3, [new in self.installed(node) for node in HOSTS])

    def test_added_recipients_are_not_mistaken_for_retired_ones(self):
        site, share = self.site, self.protect()
        added, third = (site.run("mainstay", "backup", "keygen", "--out", name).stdout.strip() for name in ("added.key", "third.key"))
        backup, second = (site.file(1, f"etc/mainstay/services/{name}.toml") for name in ("backup", "second"))
        self.shell("cp -a plant old", f"""sed -i 's/"age1/"{added}", &/' plant/services/backup.toml""")
        self.deploy(0)
        self.deploy(0, "these files undo a later deployment", words=["--directory", "old"])
        self.assertNotIn(added, backup.read_text())
        self.assertNotIn("warning", site.deploy("--directory", "old").stdout)
        self.shell("touch plant/services/notes")
        self.deploy(0, "has a retired recipient", "write /etc/mainstay/services/notes")
        self.assertNotIn(added, backup.read_text())
        for node in HOSTS:
            site.file(node, "etc/mainstay/services/backup.toml").unlink()
        self.deploy(0)
        self.assertIn(added, backup.read_text())

        (share / "second").mkdir()
        self.shell(f"sed 's,{share},&/second,; s/{added}/{third}/' plant/services/backup.toml >plant/services/second.toml")
        self.deploy(0)
        self.shell(f"""sed -i 's/"age1/"{added}", &/' plant/services/second.toml""")
        self.deploy(0)
        self.assertIn(added, second.read_text())

    def test_an_older_directory_brings_no_retired_key_back(self):
        site, installed = self.site, self.site.file(1, "etc/mainstay/services")
        share = self.protect()
        self.shell("cp -a plant old", "touch plant/services/notes")
        self.deploy(0)
        self.deploy(0, "warning: these files undo a later deployment", "remove /etc/mainstay/services/notes", words=["--directory", "old"])

        retired = tomllib.loads((installed / "backup.toml").read_text())["settings"]["recipients"][0]
        self.shell(f"sed -i s/{retired}/$(mainstay backup keygen --out new.key)/ plant/services/backup.toml")
        self.deploy(0, "the cluster is backed up", words=["--backup", share])
        self.shell("mainstay certs rotate 1 --directory old")
        self.deploy(0, "only certificates are deployed", "write /etc/mainstay/node-1.pem", words=["--directory", "old"])
        self.assertTrue((installed / "notes").exists())
        self.shell("touch old/services/other")
        self.deploy(0, "has a retired recipient", "write /etc/mainstay/services/other", words=["--directory", "old"])
        self.assertNotIn(retired, (installed / "backup.toml").read_text())

        site.tool("collection", "declare", "parts")
        site.tool("backup", "run", "--full", "--wait")
        site.close()
        restore = ["--directory", "old", "--restore", "--replace", "--dry-run"]
        self.deploy(4, "backup.toml has other recipients", "Use the current directory", words=restore)
        self.deploy(0, "would restore", words=restore[2:])
        self.deploy(0, "would restore", words=[*restore, "--accept-loss"])  # with spare.key
        self.deploy(4, "would lose data", "give the new key with --identity", words=[*restore[2:], "--identity", "old/recovery.key"])
        self.deploy(0, "has a retired recipient", "restored the cluster plant", words=[*restore[:-1], "--accept-loss"])

    def test_hosts_that_start_without_their_data_are_reported(self):
        site, share = self.site, self.protect()
        original = json.loads((site.plant / "deployment.json").read_text())["cluster"]
        site.close()
        for node in HOSTS:
            site.on(node, "find /var/lib/mainstay -mindepth 1 -delete && systemctl restart mainstayd")
        wait_until(lambda: "data-incarnation shows that it has had data" in site.file(1, "log").read_text(), 30 * SLOWNESS, "the refusal")
        self.deploy(4, "stop all nodes and mount them", "--restore --replace")
        site.file(1, "var/lib/mainstay/new-cluster").touch()
        self.wait_for(f"the related cluster {original}", "doctor")
        self.assertIn("separate cluster with the same keys, leave both running", " ".join(site.tool("doctor").stdout.split()))
        self.deploy(0, f"was deployed to the cluster {original}", "--restore --replace", "--restore still selects the previous cluster",
                    words=["--backup", share])
        self.assertIn(original, (site.plant / "deployment.json").read_text())
        self.shell(f"mainstay backup retire {share} --cluster {original}")
        self.deploy(0, "the cluster is backed up", words=["--backup", share])
        self.assertNotIn("warning", site.deploy().stderr)
        self.assertNotIn("backup-rivals", site.tool("doctor").stdout)

    def test_hosts_without_backups_form_an_empty_cluster_only_when_they_are_deployed(self):
        site = self.site
        self.assertNotIn("--backup", site.deploy().stderr)
        for command in ("systemctl restart mainstayd", "true"):
            site.close()
            for node in HOSTS:
                site.on(node, f"find /var/lib/mainstay -mindepth 1 -delete && {command}")
            wait_until(lambda: "no cluster is formed" in site.file(1, "log").read_text(), 30 * SLOWNESS, "the refusal")
        self.deploy(0, "all nodes are ready", "--backup REPOSITORY --keep 35d --drill")

    def test_retention_and_drills_are_set_up(self):
        site, share = self.site, self.protect()
        self.deploy(0, "add --keep 35d", "add --drill", words=["--backup", share])
        self.deploy(2, "Give a number of days", words=["--backup", share, "--keep", "5w"])
        care = ["--backup", share, "--keep", "35d", "--drill"]
        self.deploy(0, "would write plant/services/drill.toml", words=[*care, "--dry-run"])
        self.assertFalse((site.plant / "services/drill.key").exists())
        self.deploy(0, "a drill has restored the backup", words=care)
        self.assertNotIn("drill-", site.tool("doctor", "--strict").stdout)
        self.wait_for('"keep_days":35', "backup", "status", "--json")
        again = site.deploy(*care)
        self.assertEqual((0, False, False), (again.returncode, "wrote" in again.stdout, "add --" in again.stderr), again)

    def test_a_removed_node_does_not_speak_for_the_cluster(self):
        site = self.site
        self.assertEqual(0, site.tool("member", "remove", "1").returncode)
        wait_until(lambda: site.tool("member", "list").stdout.count("voter") == 2, 30 * SLOWNESS, "two voters")
        added = site.tool("member", "add", "4", "127.0.0.24:7401", "127.0.0.24:7400", "--incarnation", "7")
        self.assertEqual(0, added.returncode, added.stderr)
        self.wait_for("127.0.0.24", "member", "list")

    def test_a_named_context_wins_over_the_variables_of_another_cluster(self):
        self.protect()
        self.shell("mainstay certs init-ca --directory other", "cat other/ca.pem plant/ca.pem >bundle.pem",
                   f"sed -i '/^endpoints/s/=.*/= \"{HOSTS[1]}:7400\"/' .config/mainstay/context.toml")
        own, other = (f"MAINSTAY_ENDPOINTS={HOSTS[node]}:7400" for node in (1, 2))
        kept, ignored, token = "warning: using MAINSTAY_ENDPOINTS", "variables are ignored", "MAINSTAY_TOKEN=unknown"
        for code, notices, *variables in ((0, [kept], other), (0, [ignored], other, "MAINSTAY_CA=other/ca.pem"), (0, [], own),
                                          (0, [ignored], other, "MAINSTAY_CA=other/ca.pem", token), (7, [], token),
                                          (7, [kept], other, "MAINSTAY_CA=bundle.pem", token)):
            done = self.site.run("env", *variables, "mainstay", "--context", "plant", "token", "list")
            self.assertEqual((code, notices), (done.returncode, [text for text in (kept, ignored) if text in done.stderr]), done)

    def test_only_a_new_backup_confirms_a_repository(self):
        share = self.protect()
        before = self.site.run("mainstay", "backup", "list", share).stdout
        self.deploy(0, "the cluster is backed up", words=["--backup", share])
        self.assertGreater(len(self.site.run("mainstay", "backup", "list", share).stdout.splitlines()), len(before.splitlines()))

    def test_unusable_certificate_files_are_reported_and_replaced(self):
        site = self.site
        self.shell("mainstay certs rotate 1 --directory plant", f"cp plant/node-1.pem {HOSTS[1]}/etc/mainstay",
                   f"rm {HOSTS[2]}/etc/mainstay/api.key", "mainstay certs init-ca --directory other",
                   f"cp other/ca.pem {HOSTS[3]}/etc/mainstay")
        for text in ("certificate-unusable", "is not the private key", "api.key", "has issued"):
            self.wait_for(text, "doctor")
        for refusal in (site.tool("can-stop", "1"), site.on(1, f"mainstay can-stop --ca plant/ca.pem --endpoint {HOSTS[1]}:7400")):
            self.assertEqual((5, True), (refusal.returncode, "certificate files are unusable" in refusal.stdout), refusal)
        restart = site.tool("restart", "--rolling", "--wait", "1s", "--command", "false {host}")
        self.assertIn("certificate files are unusable", restart.stderr)
        site.add(JSON_LOG, 1)
        self.deploy(0, "restart the node", "all nodes are ready")
        wait_until(lambda: "certificate" not in site.tool("doctor").stdout, 30 * SLOWNESS, "the end of the findings")

    def test_an_alert_definition_is_checked_and_installed_with_its_credential(self):
        site, services = self.site, self.site.plant / "services"
        site.add(SERVICES)
        services.mkdir()
        (services / "alerts.conf").write_text('[channels.pager]\nkind = "webhook"\nurl_file = "/etc/mainstay/services/pager.url"\n')
        self.deploy(4, "/etc/mainstay/services/alerts.conf: channels.pager.url_file")
        pager = WebServer()
        self.addCleanup(pager.close)
        (services / "pager.url").write_text(pager.url("webhook"))
        self.deploy(0, "write /etc/mainstay/services/alerts.conf")
        self.assertIn("pager: delivered", site.tool("alerts", "test").stdout)

    def test_the_sign_in_settings_are_checked_and_installed_with_their_secret(self):
        services = self.site.plant / "services"
        self.site.add(SERVICES)
        services.mkdir()
        (services / "sign-in.conf").write_text('issuer = "https://127.0.0.1"\nclient_id = "mainstay"\ngroups.it.role = "admin"\n'
                                               'client_secret_file = "/etc/mainstay/services/sign-in.secret"\n')
        self.deploy(4, "/etc/mainstay/services/sign-in.conf: client_secret_file")
        (services / "sign-in.secret").write_text("secret")
        self.deploy(0, "write /etc/mainstay/services/sign-in.conf")

    def test_a_node_that_does_not_start_gets_its_previous_files_back(self):
        before = self.installed(1)
        for node, host in HOSTS.items():  # only a start finds out that the host lacks this address
            self.site.replace(node, f'listen = "{host}:7401"', 'listen = "192.0.2.1:7401"')
        for _ in range(2):
            self.deploy(4, "The previous files were restored, and the node is running again")
            self.assertEqual((before, [1, 1]), (self.installed(1), self.site.take_restarts()))
        self.wait_for("3 of 3 nodes ready", "status")

    def test_certificates_that_lock_clients_out_are_not_installed(self):
        site, installed = self.site, self.site.file(1, "etc/mainstay/api.pem")
        before = installed.read_text()
        site.run("mainstay", "certs", "api", "api", "--directory", "plant", "--renew", "--host", "balancer")
        self.deploy(4, f"api.pem is not valid for {HOSTS[1]}")
        expired = site.run("openssl", "x509", "-in", "plant/api.pem", "-key", "plant/api.key", "-days", "-1")
        (site.plant / "api.pem").write_text(expired.stdout)
        self.deploy(4, "api.pem has expired")
        self.assertEqual(before, installed.read_text())

    def test_a_given_ca_counts_only_for_a_foreign_certificate(self):
        site, words = self.site, ["--ca", "company/ca.pem"]
        site.run("mainstay", "certs", "init-ca", "--directory", "company")
        site.run("mainstay", "certs", "api", "api", "--directory", "company", *(f"--host={host}" for host in HOSTS.values()))
        self.deploy(0, "all nodes are ready", words=words)
        site.run("cp", "company/api.pem", "company/api.key", "plant")
        self.deploy(0, words=words)  # The nodes load the certificate a moment later.
        wait_until(lambda: "all nodes are ready" in site.deploy(*words).stderr, 30 * SLOWNESS, "the company's certificate")

    def test_a_company_certificate_needs_its_chain(self):
        new = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
        leaf = (f"{new} -subj /CN=api -CA sub.pem -CAkey sub.key -keyout plant/api.key -out plant/api.pem -addext subjectAltName="
                + ",".join(f"IP:{host}" for host in HOSTS.values()))
        self.shell(f"{new} -subj /CN=root -keyout root.key -out root.pem",
                   f"{new} -subj /CN=sub -CA root.pem -CAkey root.key -keyout sub.key -out sub.pem", leaf, "cat sub.pem >>plant/api.pem")
        self.deploy(0, words=["--ca", "root.pem"])
        self.shell(leaf)
        self.deploy(4, "lacks the issuer", "no host was changed")
        self.deploy(4, "does not trust the new api.pem", words=["--ca", "root.pem"])
        self.shell("mainstay certs api api --directory plant --renew")
        self.deploy(4, "does not trust the new api.pem", words=["--ca", "root.pem"])

    def test_a_host_that_missed_a_new_ca_gets_it(self):
        self.shell("cp -a plant old", f"mainstay deploy --cluster plant --hosts {','.join(HOSTS.values())} --output new",
                   "cp new/*.pem new/*.key plant")
        self.deploy(4, "belong to another cluster")
        self.shell(*(f"cp new/ca.pem new/api.* new/node-{node}.pem new/node-{node}.key {HOSTS[node]}/etc/mainstay" for node in (1, 2)))
        self.deploy(4, "belong to another cluster", words=["--directory", "old"])
        self.deploy(0, "write /etc/mainstay/ca.pem")
        self.wait_for("3 of 3 nodes ready", "status")

    def test_expired_certificates_are_reported_and_replaced_before_any_start(self):
        site = self.site
        (site.place / "ca.conf").write_text("[own]\ndatabase=index\nserial=serial\nnew_certs_dir=.\npolicy=any\ncopy_extensions=copy\n"
                                            "[any]\ncommonName=supplied\n")
        end = time.strftime("%y%m%d%H%M%SZ", time.gmtime(time.time() + 15 * SLOWNESS))
        for node, host in HOSTS.items():
            self.shell("touch index",
                       f"openssl x509 -x509toreq -copy_extensions copy -in plant/node-{node}.pem -key plant/node-{node}.key -out request",
                       "openssl ca -batch -config ca.conf -name own -rand_serial -md sha256 -notext -preserveDN -cert plant/ca.pem "
                       f"-keyfile plant/ca.key -enddate {end} -in request -out {host}/etc/mainstay/node-{node}.pem")
        wait_until(lambda: "has expired" in site.tool("status").stderr, 60 * SLOWNESS, "the expiry")
        status = site.tool("status")
        self.assertIn("3 of 3 nodes ready", status.stdout)
        self.assertEqual(5, status.returncode)
        site.on(3, "systemctl stop mainstayd")
        site.add(JSON_LOG, 1)
        self.deploy(0, "write /etc/mainstay/node-1.pem", "all nodes are ready")
        self.assertEqual([3, 1], site.take_restarts())

    def test_the_node_ids_come_from_the_directory(self):
        site = self.site
        shutil.copy(site.plant / "node-1.toml", site.plant / "node-4.toml")
        for node in (2, 3, 4):
            site.replace(node, "id = 1", "id = 4")
        (site.plant / "services").mkdir()
        (site.plant / "services/drill.toml").write_text('settings.identity = "/etc/mainstay/drill.key"')
        self.deploy(0, "drill.key, which a new host would not get", words=["--output", "plant", "--zones", "a,b,c"])
        self.assertIn(f"{HOSTS[1]} node=4", (site.plant / "hosts").read_text())
        self.assertIn('zone = "a"', (site.plant / "node-4.toml").read_text())

    def test_a_new_node_gets_the_shared_settings_and_no_other_token(self):
        site, new = self.site, self.site.plant / "node-3.toml"
        site.add(JSON_LOG)
        (site.plant / "token").write_text(site.tool("token", "create", "alice", "--role", "admin").stdout)
        for auth in (tomllib.loads(new.read_text())["auth"], {}):
            new.unlink()
            self.deploy(0, words=["--output", "plant"])
            made = tomllib.loads(new.read_text())
            self.assertEqual((auth, "json", "0.0.0.0:7400"), (made["auth"], made["log"]["format"], made["api"]["listen"]))
            for node in (1, 2):
                site.replace(node, "bootstrap_token_hash", "# disabled")

    def test_an_interrupted_run_is_finished(self):
        self.site.add(JSON_LOG, 2)
        self.site.file(2, "interrupt").touch()
        self.deploy(1)
        self.assertIn(JSON_LOG, self.installed(2))
        self.assertEqual([], self.site.take_restarts())
        self.deploy(0, "restart the node")
        self.assertEqual([2], self.site.take_restarts())

        self.site.add(JSON_LOG, 3)  # release 0.5 left no record of an interrupted run
        shutil.copy(self.site.plant / "node-3.toml", self.site.file(3, CONFIGURATION))
        self.deploy(0)
        self.deploy(0)
        self.assertEqual([3], self.site.take_restarts())

    def test_a_node_is_stopped_only_if_it_can_be_spared(self):
        site = self.site
        site.add(JSON_LOG)
        site.deploy("--output", "plant")
        site.on(3, "systemctl stop mainstayd")
        self.wait_for("2 of 3 nodes ready", "status")
        wait_until(lambda: site.tool("can-stop", "1").returncode == 5, 30 * SLOWNESS, "the leader to miss node 3")
        (site.place / "hurry").touch()
        played = site.on(1, f"sh plant/node-1/host.sh apply 1 /var/lib/mainstay {HOSTS[1]}:7400")  # as the playbook does
        (site.place / "hurry").unlink()
        self.assertEqual(5, played.returncode, played.stderr)
        self.assertIn("the cluster cannot spare it", played.stderr)
        self.assertNotIn(JSON_LOG, self.installed(1))
        self.deploy(0, "all nodes are ready")
        self.assertEqual([3, 1, 2], site.take_restarts())

    def test_a_cluster_without_a_quorum_can_be_repaired(self):
        for node in (2, 3):
            self.site.on(node, "systemctl stop mainstayd")
        self.site.file(2, CONFIGURATION).write_text("damaged")
        self.wait_for("0 of 3 nodes ready", "status")
        self.site.add(JSON_LOG)
        self.deploy(0, "all nodes are ready")
        self.assertEqual([1, 2, 3], self.site.take_restarts())

    def test_the_unit_may_write_to_another_data_directory(self):
        drop_in = self.site.file(3, "etc/systemd/system/mainstayd.service.d/data-directory.conf")
        self.site.add("[data]\ndirectory = '/srv/plant data \"5%\" a\\b'", 3)
        self.deploy(0, "create /srv/plant data", "all nodes are ready")
        self.assertIn(r'ReadWritePaths="/srv/plant data \"5%%\" a\\b"' + "\n", drop_in.read_text())
        self.assertTrue(self.site.file(3, r'srv/plant data "5%" a\b/identity.json').exists())

        self.site.close()  # stops all nodes
        self.site.replace(3, "/srv/plant data", "/srv/other")
        self.deploy(4, "the node's data is in /srv/plant data", "no host was changed")

    def test_the_data_of_a_protected_cluster_moves_on_all_hosts(self):
        site = self.site
        site.tool("collection", "declare", "parts")
        self.protect()
        site.add('[data]\ndirectory = "/srv/large"')
        self.deploy(4, "add --replace", words=["--restore", "--entry", "1"])
        self.deploy(0, "all nodes are ready")
        self.assertTrue(all(site.file(node, "srv/large/identity.json").exists() for node in HOSTS))
        self.wait_for("parts", "collection", "list")

    def test_running_nodes_without_a_quorum_are_restored(self):
        self.site.tool("collection", "declare", "parts")
        self.protect()
        for command in ("systemctl stop mainstayd && find /var/lib/mainstay -mindepth 1 -delete", "systemctl restart mainstayd"):
            for node in (2, 3):
                self.site.on(node, command)
        self.wait_for("majority-lost", "doctor")
        self.deploy(0, "restored the cluster plant", words=["--restore", "--replace"])
        self.wait_for("parts", "collection", "list")

    def test_the_tool_on_a_host_and_failing_packages(self):
        site = self.site
        doctor = site.on(1, f"mainstay doctor --interval 100ms --config /{CONFIGURATION}")
        self.assertEqual(7, doctor.returncode)
        self.assertIn("warning: token-missing", doctor.stdout)
        self.assertNotIn("critical", doctor.stdout)
        site.on(1, f"mainstay debug bundle --config /{CONFIGURATION} --token-file plant/token --output bundle")
        findings = site.run("tar", "-xOf", "bundle", "mainstay-debug/nodes/node-1/readyz.txt", "mainstay-debug/doctor.txt")
        self.assertEqual(0, findings.returncode, findings.stderr)
        self.assertNotIn("critical", findings.stdout)
        self.assertIn("3 of 3 nodes ready", site.on(1, "mainstay status --token-file plant/token").stdout)

        (site.place / "packages").mkdir()
        (site.place / "packages/mainstay_0.5.1_amd64.deb").touch()
        self.deploy(1, "this step failed: install mainstay_0.5.1_amd64.deb", "libabsent1", words=["--packages", "packages"])
        self.assertIn("--allow-downgrades", (site.place / "apt").read_text())


if __name__ == "__main__":
    enter_namespaces(__spec__.name)
    run_tests(OPTIONS)
