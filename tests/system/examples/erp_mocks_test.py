"""The examples for Odoo, NetSuite and Yonyou, through the hub. No real server of these is available, so a mock checks each request
against the vendor's protocol."""
import argparse
import base64
import hashlib
import hmac
import json
import pathlib
import ssl
import subprocess
import threading
import unittest
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from tests.system.examples.examples_test import SAMPLES, Node
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")
SECRET = "a-secret-for-tests"
PATIENCE = 60
YONYOU_RATE_LIMITS = ["310032", "310046"]  # These replace the first responses to detail requests.


def sample(name):
    """Odoo writes false where the sample, which is what the mapping receives, has null."""
    return json.loads((SAMPLES / name).read_text(encoding="utf-8").replace("null", "false"))


class Odoo:
    def __init__(self):
        self.picking = {"id": 3, "sale_id.name": "S00017", "picking_type_code": "outgoing", "state": "assigned",
                        "carrier_tracking_ref": False}
        self.move = {"id": 4, "sale_line_id": 41, "uom_id.name": "Units", "state": "assigned"}
        self.validated = 0
        order = sample("odoo/odoo_order.json")
        self.lists = {"sale.order": [order, {**order, "id": 18, "name": "S00018", "client_order_ref": "PO-7"}],
                      "stock.quant": sample("odoo/odoo_level.json")["rows"]}

    def answer(self, path, _query, headers, body):
        if (headers["Authorization"], headers["X-Odoo-Database"]) != (f"Bearer {SECRET}", "production"):
            return 401, {"message": "Invalid apikey"}
        model, method = path.split("/")[-2:]
        row = self.picking if model == "stock.picking" else self.move
        if method == "web_search_read":
            return 200, {"length": len(self.lists[model]), "records": self.lists[model][body["offset"]:]}
        if method == "search_read":
            fields = {**row, "picking_id.carrier_tracking_ref": self.picking["carrier_tracking_ref"]}
            fits = all(fields[name] == value if test == "=" else fields[name] not in value for name, test, value in body["domain"])
            return 200, [{name: row[name] for name in ("id", *body["fields"])}] if fits else []
        if body["ids"] != [row["id"]]:
            return 404, {"message": "Record does not exist"}
        if method == "web_save":
            row.update(body["vals"])
            return 200, [{name: row[name] for name in ("id", *body["specification"])}]
        self.validated += 1
        self.picking["state"] = self.move["state"] = "done"
        return 502, "the response was lost"


def netsuite(path, query, headers, body):
    if path.endswith("/token"):
        claims = json.loads(base64.urlsafe_b64decode(body["client_assertion"].split(".")[1] + "=="))
        return (200, {"access_token": "n", "expires_in": "3600"}) if claims["scope"] == ["rest_webservices"] else (400, {})
    offset, limit = int(query["offset"]), int(query["limit"])
    if (headers["Authorization"], headers["Prefer"]) != ("Bearer n", "transient") or offset % limit or "SELECT" not in body["q"]:
        return 400, {"o:errorDetails": [{"detail": "Invalid request"}]}
    rows = [{**sample("netsuite/netsuite_customer.json"), "id": str(number)} for number in range(5)]
    return 200, {"items": rows[offset:offset + limit], "hasMore": offset + limit < 5, "totalResults": 5}


def yonyou(path, query, _headers, body):
    if path.endswith("/getAccessToken"):
        signed = "".join(name + query[name] for name in sorted(query) if name != "signature")
        good = base64.b64encode(hmac.new(SECRET.encode(), signed.encode(), hashlib.sha256).digest()).decode() == query["signature"]
        return 200, {"code": "00000", "data": {"access_token": "y+1", "expire": 7200}} if good else {"code": "10018"}
    if query.get("access_token") != "y+1":
        return 200, {"code": "310036"}
    order = sample("yonyou/yonyou_order.json")
    detail = order.pop("detail")
    if path.endswith("/detail") and YONYOU_RATE_LIMITS:
        return 200, {"code": YONYOU_RATE_LIMITS.pop()}
    if path.endswith("/detail"):
        return 200, {"code": "200", "data": detail} if query["id"] == str(order["id"]) else {"code": "999"}
    return 200, {"code": "200", "data": {"recordCount": 1, "recordList": [order] if body["pageIndex"] == 1 else []}}


def older_tls(key, certificate):
    """TLS 1.2 with AES-CBC only."""
    subprocess.run(["openssl", "req", "-x509", "-key", key, "-subj", "/CN=erp", "-addext", "subjectAltName=IP:127.0.0.1",
                    "-out", certificate], check=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)
    tls.maximum_version = ssl.TLSVersion.TLSv1_2
    tls.set_ciphers("ECDHE-RSA-AES256-SHA384")
    return tls


def serve(systems, tls=None):
    """`systems` maps the beginning of a path to the function that answers it."""
    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def log_message(self, *_):
            pass

        def do_POST(self):
            url = urllib.parse.urlsplit(self.path)
            text = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
            body = json.loads(text) if self.headers["Content-Type"] == "application/json" else dict(urllib.parse.parse_qsl(text))
            answer = next(one for start, one in systems.items() if url.path.startswith(start))
            status, document = answer(url.path, dict(urllib.parse.parse_qsl(url.query)), self.headers, body)
            content = json.dumps(document).encode()
            self.send_response(status)
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)

        do_GET = do_POST
    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    if tls:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()
    return server


class ErpMocksTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        directory = scratch.make("erp-mocks")
        cls.addClassCleanup(scratch.remove, directory)
        key = pathlib.Path(directory).resolve() / "netsuite.key"
        subprocess.run(["openssl", "genpkey", "-algorithm", "RSA", "-out", key], check=True, stderr=subprocess.DEVNULL)
        cls.odoo = Odoo()
        server = serve({"/json/2/": cls.odoo.answer, "/services/rest/": netsuite})
        older = serve({"/iuap-": yonyou}, older_tls(key, key.with_suffix(".pem")))
        for one in (server, older):
            cls.addClassCleanup(one.server_close)
            cls.addClassCleanup(one.shutdown)
        here = f"http://127.0.0.1:{server.server_port}"
        cls.node = Node(directory, {
            "odoo": [("https://odoo.example", here), ("odoo.key", "secret"), ('settle = "10m"', 'settle = "50ms"')],
            "netsuite": [("https://ACCOUNT_ID.suitetalk.api.netsuite.com", here), ("netsuite.key", str(key)), ("1000", "2")],
            "yonyou": [("yonyou.example", f"127.0.0.1:{older.server_port}"),
                       ("[settings]\n", f'[settings]\nauthority = "{key.with_suffix(".pem")}"\n'),
                       ("yonyou.secret", "secret")]}, OPTIONS.build, "odoo netsuite yonyou", SECRET)
        cls.addClassCleanup(cls.node.cluster.stop)
        wait_until(lambda: len(cls.node.hub.placement()) == 3, PATIENCE, "the adapters placed")

    def wait(self, check, what):
        return wait_until(check, PATIENCE, lambda: f"{what}: {self.node.story()}")

    def order(self, key):
        return self.wait(lambda: self.node.hub.records("orders").get(key), key)

    def test_odoo_orders_with_empty_fields(self):
        self.assertNotIn("customer_reference", self.order("odoo/S00017"))
        self.assertEqual(self.order("odoo/S00018")["customer_reference"], "PO-7")

    def test_odoo_validates_a_transfer_once_although_the_response_is_lost(self):
        self.order("odoo/S00017")
        self.node.put("shipments", "wms/s-1", sample("odoo/odoo_shipped.json"))
        self.wait(lambda: [effect["state"] for effect in self.node.hub.effects("odoo").values()] == ["acknowledged"] * 3, "three steps")
        self.assertEqual((self.odoo.validated, self.odoo.picking["carrier_tracking_ref"], self.odoo.move["quantity"]), (1, "s-1", 8))

    def test_odoo_stock_is_compared(self):
        self.node.hub.client.request("POST", "/v1/adapters/odoo/reconcile", json.dumps({"name": "stock"}))
        found = self.wait(lambda: self.node.hub.records("hub-discrepancies"), "the level that the empty ledger lacks")
        self.assertIn("12.000000", json.dumps(found))

    def test_netsuite_customers_come_in_pages(self):
        self.wait(lambda: len(self.node.hub.records("parties")) == 5, "five customers")

    def test_yonyou_orders_come_with_their_details_despite_a_rate_limit_and_older_tls(self):
        self.assertEqual(self.order("yonyou/UO-2025-0001")["lines"][0]["item"], "VALVE-1")
        self.assertEqual(self.node.hub.records("hub-letters"), {})


if __name__ == "__main__":
    run_tests(OPTIONS)
