"""Two external systems that the plant's owner has added: a shop that sends orders, and a depot that receives them. Unlike the systems of
the sample plant, they decide nothing by themselves, so the model knows what each of their orders must be."""
import collections
import http.server
import json
import os
import threading
import urllib.parse

from tests.system.lab.process import free_ports

from .model import Order


def order_of(document):
    """Reads a record of `orders`, or a document that the depot has received."""
    if document is None or "status" not in document:
        return None
    return Order(document["status"], tuple(int(line["quantity"]) for line in document["lines"]))


class Shop:
    def __init__(self, directory, clock):
        self.directory, self.clock = directory, clock
        (directory / "in").mkdir(parents=True)

    @staticmethod
    def text(number, revision, order, remark=""):
        lines = [{"no": str(line), "qty": str(quantity), "unit": "pcs"} for line, quantity in enumerate(order.quantities, 1)]
        return json.dumps({"remark": remark, "number": number, "revision": revision, "state": order.status, "lines": lines}) + "\n"

    def deliver(self, name, text, age=0):
        draft = self.directory / "draft"
        draft.write_text(text, encoding="utf-8")
        os.utime(draft, (self.clock.now() - age,) * 2)
        draft.rename(self.directory / "in" / name)


class Depot:
    """Takes documents from a directory and over HTTP. It applies each operation key once, and the latest document about a thing counts."""

    def __init__(self, directory):
        self.directory, self._unmounted = directory, directory.with_suffix(".away")
        for name in ("in", "out", "done"):
            (directory / name).mkdir(parents=True)
        self.documents, self.deliveries = {}, collections.Counter()
        self.contents = {}  # The first document of each operation key.
        self.is_away = False
        self.gateway_errors = []  # The statuses that replace the next responses, starting with that to a delivery.
        self.failing = set()      # Each delivery about one of these record keys gets status 500.
        self.failures = 0
        self.lock = threading.Lock()
        self.port = free_ports(1)[0]
        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", self.port), DepotRequest)
        self._server.depot = self
        self._server.handle_error = lambda *_: None  # Killed nodes break their connections.
        threading.Thread(target=self._server.serve_forever, daemon=True).start()

    def close(self):
        self._server.shutdown()
        self._server.server_close()

    def receive(self, key, document):
        with self.lock:
            self.deliveries[key] += 1
            if self.deliveries[key] == 1:
                self.contents[key] = document
                self.documents[document["collection"], document["key"]] = document
            with open(self.directory.with_suffix(".log"), "a", encoding="utf-8") as log:
                print(key, json.dumps(document), file=log)

    def collect(self):
        for path in sorted(self.directory.glob("out/*.json"), key=lambda path: (path.stat().st_mtime_ns, len(path.name), path.name)):
            self.receive(path.name, json.loads(path.read_text(encoding="utf-8")))
            path.rename(self.directory / "done" / path.name)

    def order(self, number):
        return order_of(self.documents.get(("orders", f"shop/{number}")))

    def leave(self):
        self.is_away = True
        self.directory.rename(self._unmounted)
        self.directory.write_text("the share is not mounted\n", encoding="ascii")

    def come_back(self):
        self.directory.unlink()
        self._unmounted.rename(self.directory)
        self.is_away = False


class DepotRequest(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def key(self):
        return urllib.parse.unquote(self.path.partition("?key=")[2])

    def do_GET(self):
        depot = self.server.depot
        if depot.is_away:
            return self.respond(503)
        if self.key() and depot.gateway_errors == [404]:
            return self.respond(depot.gateway_errors.pop())
        return self.respond(200, {"found": [{"key": self.key()}] if self.key() in depot.deliveries else []})

    def do_POST(self):
        depot, document = self.server.depot, json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if depot.is_away:
            return self.respond(503)
        if document["key"] in depot.failing:
            depot.failures += 1
            return self.respond(500, {"error": "The order is locked."})
        depot.receive(self.key(), document)
        return self.respond(depot.gateway_errors.pop(0)) if depot.gateway_errors else self.respond(201, {"key": self.key()})

    def respond(self, status, document=None):
        body = json.dumps(document).encode() if document else b"<html>The gateway has no route.</html>"
        self.send_response(status)
        self.send_header("Content-Type", "application/json" if document else "text/html")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
