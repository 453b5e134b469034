"""Real nodes send alerts.

    python3 -m tests.system.alerts.alerts_test --build DIR [-k name]
"""
import argparse
import json
import pathlib
import re
import shutil
import socket
import struct
import textwrap
import time
import unittest
import urllib.request

from clients.demo.plant.files import write_whole
from tests.system.alerts.receivers import SIGNING_SECRET, MailServer, WebServer
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.findings import MACHINE_FINDINGS
from tests.system.lab.process import SLOWNESS, wait_until

OPTIONS = argparse.Namespace(build="build/check")
PATIENCE = 90 * SLOWNESS
LAB = MACHINE_FINDINGS | {"shared-host", "disk-filling", "leader-flapping", "drill-none"}


def settings(**values):
    return "".join(f"{name} = {json.dumps(value, ensure_ascii=False)}\n" for name, value in values.items())


def channel(name, kind=None, **values):
    return f"[channels.{name}]\n" + settings(kind=kind or name, **values)


def mail_channel(server, name="email", **values):
    return channel(name, "email", **{"server": server.address, "tls": "none", "from": "a@example.org", "to": "b@example.org", **values})


class AlertsTest(unittest.TestCase):
    def prepare(self, nodes, tls="none"):
        directory = pathlib.Path(scratch.make("alerts"))
        self.addCleanup(scratch.remove, directory)
        self.services = directory / "services"
        self.services.mkdir()
        self.cluster = Cluster(directory, nodes, OPTIONS.build, {"services.directory": self.services}, token="bootstrap-token")
        self.addCleanup(self.cluster.stop)
        self.cluster.prepare()
        self.mail, self.web = self.mail_server(tls), WebServer()
        self.addCleanup(self.web.close)

    def mail_server(self, tls):
        server = MailServer(self.cluster, tls)
        self.addCleanup(server.process.end)
        return server

    def define(self, *channels, ignore=LAB | {"backup-none"}, **values):
        write_whole(self.services / "alerts.conf", settings(ignore=sorted(ignore), **values) + "".join(channels))

    def wait_for_mail(self, pattern, seconds=PATIENCE):
        return wait_until(lambda: [text for text in self.mail.texts() if re.search(pattern, text)], seconds,
                          lambda: f"a mail with {pattern} among {self.mail.texts()}")[0]

    def failed_test(self, code):
        run = self.cluster.run_tool("alerts", "test", check=False)
        self.assertEqual(run.returncode, code, run)
        self.assertNotIn("hidden", run.stdout + run.stderr + self.cluster.processes[1].log_tail(1000))
        return run.stdout + run.stderr

    def test_a_rolling_restart_is_silent_and_a_lost_node_is_not(self):
        self.prepare(3)
        self.cluster.start()
        self.define(mail_channel(self.mail), delay="20s", ignore=LAB)
        self.wait_for_mail("WARNING.*backup-none")
        for node in self.cluster.ids[::-1]:
            self.assertEqual(self.cluster.terminate(node), 0)
            self.cluster.start_node(node)
            self.cluster.wait_ready()
        time.sleep(30)
        self.assertEqual(self.mail.texts()[1:], [])
        self.cluster.kill(1)
        self.wait_for_mail("WARNING: node 1.*unreachable-node")
        self.cluster.start_node(1)
        self.wait_for_mail("RESOLVED: node 1.*unreachable-node")
        time.sleep(30)
        self.assertEqual([message["Subject"] for message in self.mail.messages()[1:]],
                         [f"[Mainstay lab] {word}: node 1: a cluster member does not respond (+1)" for word in ("WARNING", "RESOLVED")])

    def test_a_lost_quorum_is_mailed_within_a_minute(self):
        self.prepare(3)
        self.define(mail_channel(self.mail))
        self.cluster.start()
        self.cluster.kill(1)
        self.cluster.kill(2)
        self.wait_for_mail("CRITICAL.*no-quorum", 60)
        self.cluster.kill(3)
        self.cluster.start_node(2)
        self.wait_for_mail("(?s)CRITICAL.*no-quorum.*Sent by node 2", 60)
        self.assertEqual(len(self.mail.texts()), 2)
        self.assertIn("email: delivered", self.cluster.run_tool("alerts", "test"))

    def test_the_example_of_the_manual_works_and_mail_errors_are_explained(self):
        self.prepare(1, "starttls")
        self.cluster.start()
        self.assertIn("no alert definition", self.failed_test(3))
        section = pathlib.Path("docs/monitoring.md").read_text("utf-8").split("\n## Set up alerts\n")[1].split("\n## ")[0]
        example, command, output = map(textwrap.dedent, re.findall(r"(?s)```\w+\n(.*?) *```", section))
        ca = str(self.cluster.directory / "certs/ca.pem")
        local, count = re.subn(r"server = .*\n", settings(server=self.mail.address, ca_file=ca), example)
        self.assertEqual(count, 1)
        write_whole(self.services / "alerts.conf", local)
        self.assertIn("mail.password", self.failed_test(2))
        for name, text in {"mail.password": "correct horse", "dingtalk.url": self.web.url("dingtalk"), "dingtalk.secret": SIGNING_SECRET,
                           "watchdog.url": self.web.url("heartbeat"), "wrong": "hidden"}.items():
            write_whole(self.services / name, text + "\n")
        self.assertEqual(self.cluster.run_tool(*command.split()[1:]), output)
        self.assertEqual(self.mail.messages()[0]["Subject"], "[Mainstay lab] Test message")

        plain, implicit = self.mail_server("none"), self.mail_server("implicit")
        self.define(mail_channel(implicit, "implicit", tls="implicit", ca_file=ca), mail_channel(implicit, "untrusted", tls="implicit"),
                    mail_channel(plain, "plain", tls="starttls"), mail_channel(plain, "some", to=["departed@example.org", "b@example.org"]),
                    mail_channel(self.mail, "login", tls="starttls", ca_file=ca, user="mainstay", password_file="wrong"))
        report = self.failed_test(5)
        for line in ("implicit: delivered", "untrusted: .*certificate", "plain: .*no STARTTLS", "some: .*550 departed@", "login: .*535"):
            self.assertRegex(report, line)
        self.assertEqual([message["X-RcptTo"] for message in plain.messages()], ["b@example.org"])

    def test_all_channels_get_chinese_and_a_failed_one_catches_up(self):
        self.prepare(1)
        self.cluster.start()
        web, name = self.web, "扫码枪 <at user_id=all>"
        expires = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 2 * 86400))
        self.cluster.run_tool("token", "create", "visitor", "--expires", time.strftime("%FT%TZ", time.gmtime(time.time() + 8 * 3600)))
        self.cluster.run_tool("token", "create", name, "--role", "reader", "--expires", expires)
        write_whole(self.services / "secret", SIGNING_SECRET)
        web.errors["wecom"] = {"errcode": 45009, "errmsg": "too frequent"}
        self.define(mail_channel(self.mail), channel("webhook", url=web.url("webhook"), token_file="secret"),
                    *(channel(kind, url=web.url(kind), secret_file="secret") for kind in ("dingtalk", "feishu")),
                    *(channel(kind, url=web.url(kind)) for kind in ("wecom", "heartbeat")), language="zh", name="苏州工厂", delay="2s")
        self.wait_for_mail("告警渠道 wecom 投递失败")
        self.assertRegex(self.mail.messages()[0]["Subject"], rf"^\[Mainstay 苏州工厂\] 警告：令牌 {name} .* 过期$")
        self.assertIn("error 45009: too frequent", self.cluster.run_tool("doctor", check=False).stdout)
        web.errors.clear()
        self.wait_for_mail("已解决.*alerts-failing")
        for service, outer, inner in (("dingtalk", "text", "content"), ("wecom", "text", "content"), ("feishu", "content", "text")):
            self.assertIn("令牌 扫码枪 ＜at", web.accepted[service][0][outer][inner])
        wait_until(lambda: [code for code, _ in web.open_alerts("webhook")] == ["token-expiring"], PATIENCE, "one open alert")
        self.assertEqual(web.authorization["webhook"], f"Bearer {SIGNING_SECRET}")
        wait_until(lambda: len(web.accepted["heartbeat"]) > 1, PATIENCE, "repeated heartbeats")

    def test_a_low_disk_is_mailed_with_a_runbook_while_other_receivers_hang(self):
        self.prepare(1)
        self.cluster.write_configuration(1, {"storage.free_min": f"{(shutil.disk_usage(self.services).total >> 20) + 1}MiB"})
        with socket.create_server(("127.0.0.1", 0)) as silent:
            address = f"127.0.0.1:{silent.getsockname()[1]}"
            self.define(mail_channel(self.mail), channel("webhook", url=f"http://{address}"),
                        mail_channel(argparse.Namespace(address=address), "deaf"), delay="2s")
            self.cluster.start_node(1)
            console, page, anchor = re.search(r"Runbook: (\S+)#/manual/(\S+)/(\S+)", self.wait_for_mail("CRITICAL.*disk-low")).groups()
            with urllib.request.urlopen(console) as start:
                self.assertEqual("text/html", start.headers.get_content_type())
            with urllib.request.urlopen(f"{console}console/manual-{page}.txt") as manual:
                self.assertIn(f"#-{anchor}\n", manual.read().decode().lower().replace(" ", "-"))
            self.assertEqual(self.cluster.terminate(1), 0)

    def test_only_a_deferred_recipient_gets_the_mail_again(self):
        self.prepare(1)
        self.define(mail_channel(self.mail, to=["b@example.org", "greylisted@example.org", "departed@example.org"]), delay="2s",
                    ignore=LAB | {"alerts-failing"})
        self.cluster.start()

        def recipients():
            return [message["X-RcptTo"] for message in self.mail.messages() if "backup-none" in message.get_content()]
        wait_until(lambda: len(recipients()) > 1, PATIENCE, recipients)
        self.assertEqual(["b@example.org", "greylisted@example.org"], recipients())

    def test_a_slow_server_that_offers_kerberos_gets_one_mail(self):
        self.prepare(1, "starttls")
        write_whole(self.services / "password", "correct horse")
        self.define(mail_channel(self.mail, tls="starttls", ca_file=str(self.cluster.directory / "certs/ca.pem"), to="slow@example.org",
                                 user="mainstay@example.org", password_file="password"), delay="2s", ignore=LAB)
        self.cluster.start()
        self.wait_for_mail("backup-none")
        time.sleep(30)
        self.assertEqual(len(self.mail.texts()), 1)

    def test_crashes_and_a_repair_are_mailed_and_a_restart_forgets_no_alert(self):
        self.prepare(1)
        self.define(mail_channel(self.mail), delay="2s")
        self.cluster.start()
        data = self.cluster.node_directory(1) / "data"
        (data / "evidence/1").mkdir(parents=True)
        write_whole(data / "evidence/1/reason.txt", "a wrong checksum\n")
        self.wait_for_mail("(?s)node-repaired.*a wrong checksum")
        wait_until(lambda: "node-repaired" in (data / "health.json").read_text("utf-8"), PATIENCE, "the saved alert")
        for _ in range(3):
            self.cluster.kill(1)
            shutil.rmtree(data / "evidence", ignore_errors=True)
            self.cluster.start_node(1)
            self.cluster.wait_ready()
        self.wait_for_mail("RESOLVED.*node-repaired")
        self.wait_for_mail("(?s)node-crashing.*started 3 times")

    def test_a_stalled_disk_is_mailed(self):
        self.prepare(1)
        control = self.cluster.directory / "control"
        control.write_bytes(bytes(4096))
        self.cluster.node_environment[1] = {"LD_PRELOAD": str(self.cluster.build / "lib/mainstay/mainstay_torture_hook.so"),
                                            "TORTURE_CONTROL": str(control), "TORTURE_DATA": str(self.cluster.node_directory(1) / "data")}
        self.cluster.start()
        self.addCleanup(self.cluster.kill, 1)
        with open(control, "r+b") as page:
            page.write(struct.pack("=qI", 0, 3_600_000))  # Each flush takes an hour.
        self.assertNotEqual(self.cluster.run_tool("collection", "declare", "parts", "--deadline", "1s", check=False).returncode, 0)
        self.define(mail_channel(self.mail), delay="2s", ignore=LAB - {"slow-disk"})
        self.wait_for_mail("WARNING.*slow-disk")


if __name__ == "__main__":
    run_tests(OPTIONS)
