"""A shop that sends orders as files, a depot that receives them over HTTP, and a service that can fail, for the browser tests."""
import http.server
import json
import threading

SHOP = """kind = "file"
[settings]
directory = "../shop"
identity = "content_and_time"
arrival = "rename"
[[settings.in]]
type = "order"
pattern = "*.ndjson"
format = "ndjson"
split = "row"
subject = "/number"
[[settings.observe]]
kind = "orders"
directory = "report"
pattern = "*.ndjson"
format = "ndjson"
[source]
poll = "200ms"
[source.types.order]
mapping = "in/shop-order.json"
messages = "states"
newer = "arrival"
[[reconcile]]
name = "orders"
collection = "shop_orders"
mapping = "in/shop-order.json"
where = {"/note" = ["audited"]}
every = "1h"
settle = "100ms"
"""

DEPOT = """kind = "http"
[settings]
url = "http://127.0.0.1:{port}"
[[settings.out]]
type = "order"
path = "/orders/{{key}}"
lookup = "/orders/{{key}}"
form = "plain"
[effects]
lanes = 1
backoff_min = "100ms"
backoff_max = "500ms"
breaker_pause = "500ms"
settle = "200ms"
[[export]]
collection = "shop_orders"
mapping = "out/depot-order.json"
"""

REORDER = """kind = "low-stock"
[settings]
levels = "reorder_levels"
proposals = "reorder_proposals"
"""

ORDER_IN = {"mapping": "shop-order", "version": 1, "tables": {"units": {"pcs": "EA"}}, "trace": "/number", "records": [
    {"collection": "shop_orders", "key": "/number",
     "value": {"number": "/number", "serial": "/serial", "note": "/note",
               "lines": {"$each": "/lines", "value": {"unit": {"$lookup": "unit", "table": "units"}}}}}]}

ORDER_OUT = {"mapping": "depot-order", "version": 1, "trace": "/number", "effects": [
    {"type": "order", "key": {"$format": "order/{/number}"}, "subject": "/number",
     "document": {"number": "/number", "serial": "/serial", "note": "/note"}}]}


class Depot(http.server.BaseHTTPRequestHandler):
    """Rejects an order with the note "reject". While the server is silent, it closes connections without a response."""

    def respond(self, status, body):
        if self.server.silent:
            return
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if json.loads(body)["note"] == "reject":
            self.server.rejections += 1
            return self.respond(422, b'{"error": "the customer is blocked"}')
        self.server.orders[self.path] = body
        return self.respond(201, body)

    def do_GET(self):
        self.respond(200 if self.path in self.server.orders else 404, self.server.orders.get(self.path, b"{}"))

    def log_message(self, *_):
        pass


def write_whole(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    partial = path.with_suffix(".tmp")
    partial.write_text(text, encoding="utf-8")
    partial.rename(path)


def open_shop(lab):
    """Defines the adapters shop and depot. The collection shop_orders must exist."""
    if hasattr(lab, "depot"):
        return
    lab.depot = lab.stack.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Depot))
    lab.depot.orders, lab.depot.silent, lab.depot.rejections = {}, False, 0
    threading.Thread(target=lab.depot.serve_forever, daemon=True).start()
    lab.stack.callback(lab.depot.shutdown)
    (lab.directory / "shop" / "in").mkdir(parents=True)
    shop_reports(lab, [])
    write_whole(lab.adapters / "in" / "shop-order.json", json.dumps(ORDER_IN))
    write_whole(lab.adapters / "out" / "depot-order.json", json.dumps(ORDER_OUT))
    write_whole(lab.adapters / "shop.toml", SHOP)
    write_whole(lab.adapters / "depot.toml", DEPOT.format(port=lab.depot.server_port))


def shop_sends(lab, name, orders):
    write_whole(lab.directory / "shop" / "in" / f"{name}.ndjson", "".join(f"{order}\n" for order in orders))


def shop_links(lab, name):
    (lab.directory / "shop" / "in" / f"{name}.ndjson").symlink_to("missing")


def shop_reports(lab, orders):
    write_whole(lab.directory / "shop" / "report" / "orders.ndjson", "".join(f"{order}\n" for order in orders))


def shop_learns_unit(lab, unit):
    write_whole(lab.adapters / "in" / "shop-order.json", json.dumps({**ORDER_IN, "tables": {"units": {"pcs": "EA", unit: "EA"}}}))


def put_file(lab, name, text):
    """Without a text, the file is removed."""
    if text is None:
        (lab.directory / name).unlink()
    else:
        write_whole(lab.directory / name, text)


def silence_depot(lab, silent):
    lab.depot.silent = silent


def depot_orders(lab):
    return [body.decode() for body in list(lab.depot.orders.values())]


def depot_rejections(lab):
    return lab.depot.rejections


def define_reorder_service(lab):
    write_whole(lab.services / "reorder.toml", REORDER)
