"""Private instances of SAP's OData server, oidc-provider and tinyproxy, on loopback. npm installs the first two below build/npm."""
import json
import pathlib
import shutil
import socket
import subprocess
import urllib.request

from tests.system.lab.process import Process, free_ports, wait_until

PACKAGES = ["@sap/cds@10.2.2", "@cap-js/sqlite@3.1.2", "@cap-js-community/odata-v2-adapter@1.15.10", "express@5.3.0",
            "oidc-provider@9.17.0"]
SECRET = "a secret+with&signs:for/tests-0123456789"
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))
HERE = pathlib.Path(__file__).parent


def install():
    """Returns the directory that holds node_modules."""
    folder = pathlib.Path("build/npm/cloud_erp").resolve()
    stamp = folder / "installed"
    if not stamp.exists() or stamp.read_text(encoding="ascii").split() != PACKAGES:
        folder.mkdir(parents=True, exist_ok=True)
        subprocess.run(["npm", "install", "--prefix", ".", "--loglevel=error", "--no-audit", "--no-fund", "--ignore-scripts", *PACKAGES],
                       cwd=folder, check=True, timeout=400)
        stamp.write_text(" ".join(PACKAGES), encoding="ascii")
    return folder


def make_certificate(directory, name, *key):
    subprocess.run(["openssl", "req", "-x509", "-newkey", *key, "-nodes", "-days", "2", "-subj", f"/CN={name}", "-addext",
                    "subjectAltName=IP:127.0.0.1", "-keyout", directory / f"{name}.key", "-out", directory / f"{name}.pem"],
                   check=True, stderr=subprocess.DEVNULL)


def wait_for_port(process, port):
    def accepts():
        if not process.running():
            raise RuntimeError(f"{process.command[0]} ended: {process.log_tail()}")
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0
    wait_until(accepts, 180, f"{process.command[0]} listens", pause=0.1)


class Servers:
    """The certificate `rsa` is the hub's client certificate. The keys `rsa` and `ec` sign assertions."""

    def __init__(self, directory, cleanup):
        self.directory = pathlib.Path(directory).resolve()
        self.plain, self.tls, self.issuer, self.proxy = free_ports(4)
        make_certificate(self.directory, "rsa", "rsa:2048")
        for name in ("server", "ec"):
            make_certificate(self.directory, name, "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1")
        (self.directory / "client.secret").write_text(SECRET + "\n", encoding="ascii")
        (self.directory / "proxy.password").write_text("hush\n", encoding="ascii")
        (self.directory / "proxy.conf").write_text(
            f"Listen 127.0.0.1\nPort {self.proxy}\nAllow 127.0.0.1\nBasicAuth hub hush\nConnectPort {self.tls}\nLogLevel Connect\n"
            f'LogFile "{self.directory}/proxy.log"\n', encoding="ascii")
        project = install()
        for name in ("erp.js", "erp.cds"):
            shutil.copy(HERE / name, project)
        erp = Process(["env", "-C", project, "node", "erp.js", self.directory, self.plain, self.tls, self.issuer],
                      self.directory / "erp.log")
        cleanup(erp.end)
        proxy = Process(["tinyproxy", "-d", "-c", self.directory / "proxy.conf"], self.directory / "proxy.out")
        cleanup(proxy.end)
        wait_for_port(erp, self.plain)
        wait_for_port(proxy, self.proxy)

    def ask(self, path, body=None, method=None):
        """Calls the OData 4 form of a service, without a login."""
        request = urllib.request.Request(f"http://127.0.0.1:{self.plain}{path}", None if body is None else json.dumps(body).encode(),
                                         {"Content-Type": "application/json", "If-Match": "*"} if method else
                                         {"Content-Type": "application/json"}, method=method)
        with DIRECT.open(request, timeout=60) as response:
            return json.loads(response.read() or "null")

    def connection(self, without=()):
        """The settings with which the hub reaches the TLS port."""
        settings = {"authority": f"{self.directory}/server.pem", "client_certificate": f"{self.directory}/rsa.pem",
                    "client_key": f"{self.directory}/rsa.key", "proxy": f"http://127.0.0.1:{self.proxy}", "proxy_user": "hub",
                    "proxy_password_file": f"{self.directory}/proxy.password"}
        return "".join(f'{name} = "{value}"\n' for name, value in settings.items() if name not in without)
