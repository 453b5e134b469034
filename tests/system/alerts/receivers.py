"""The systems that receive alerts in tests. All of them listen on loopback."""
import base64
import collections
import email
import email.policy
import hmac
import http.server
import json
import pathlib
import threading
import time
import urllib.parse

from tests.system.lab.process import Process, free_ports, wait_until

SIGNING_SECRET = "SEC-for-tests"


class MailServer:
    def __init__(self, cluster, tls):
        port, certificates = free_ports(1)[0], cluster.directory / "certs"
        self.address, self._maildir = f"127.0.0.1:{port}", cluster.directory / f"mail-{port}"
        # Only Debian's Python has the package python3-aiosmtpd.
        self.process = Process(["/usr/bin/python3", pathlib.Path(__file__).with_name("mail_server.py"), port, self._maildir, tls,
                                certificates / "node-1.pem", certificates / "node-1.key"], f"{self._maildir}.log")
        wait_until(lambda: "listening" in self.process.log_tail(100), 60, self.process.log_tail)

    def messages(self):
        files = sorted((self._maildir / "new").iterdir(), key=lambda file: file.stat().st_mtime_ns)
        return [email.message_from_bytes(file.read_bytes(), policy=email.policy.strict) for file in files]

    def texts(self):
        return [message.get_content() for message in self.messages()]


def signature(key, text):
    return base64.b64encode(hmac.digest(key.encode(), text.encode(), "sha256")).decode()


def chat_response(service, query, body):
    """Applies the service's documented rules for signatures and sizes."""
    if service == "dingtalk":
        stamp = query.get("timestamp", "0")
        valid = abs(int(stamp) / 1000 - time.time()) < 3600 and query.get("sign") == signature(SIGNING_SECRET, f"{stamp}\n{SIGNING_SECRET}")
        return {"errcode": 0 if valid and body["msgtype"] == "text" else 310000}
    if service == "feishu":
        stamp = body.get("timestamp", "0")
        valid = abs(int(stamp) - time.time()) < 3600 and body.get("sign") == signature(f"{stamp}\n{SIGNING_SECRET}", "")
        return {"code": 0 if valid and body["msg_type"] == "text" else 19021}
    if service == "wecom":
        return {"errcode": 0 if len(body["text"]["content"].encode()) <= 2048 else 40058}
    return {}


class WebHandler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        target = urllib.parse.urlsplit(self.path)
        service, body = target.path[1:], json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "null")
        response = self.server.errors.get(service) or chat_response(service, dict(urllib.parse.parse_qsl(target.query)), body)
        self.server.authorization[service] = self.headers["Authorization"]
        if not any(response.values()):
            self.server.accepted[service].append(body)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(response).encode())

    do_GET = do_POST

    def log_message(self, *_):
        pass


class WebServer(http.server.ThreadingHTTPServer):
    """The path names the service. `accepted` has the bodies by service, and an entry in `errors` replaces a service's response."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), WebHandler)
        self.accepted, self.errors, self.authorization = collections.defaultdict(list), {}, {}
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def url(self, service):
        return f"http://127.0.0.1:{self.server_port}/{service}?key=hidden"

    def open_alerts(self, service):
        """The code and the subject of each alert that a webhook has received and that is not resolved."""
        last = {alert["id"]: alert for body in list(self.accepted[service]) for alert in body["alerts"]}
        return {(alert["code"], alert["subject"]) for alert in last.values() if alert["status"] != "resolved"}

    def close(self):
        self.shutdown()
        self.server_close()
