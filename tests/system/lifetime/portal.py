"""A customer's portal, which the hub polls for call-offs by a change counter. Each call-off is meant for one of two depots."""
import http.server
import json
import threading
import urllib.parse

from tests.system.lab.process import free_ports

DEPOTS = ("east", "west")


class Portal:
    def __init__(self):
        self._changes, self._created = [], 0
        self.undone = set()  # The call-offs that a restore has changed or removed.
        self.lost = set()    # The ID, depot and quantity of each change that a restore has undone.
        self.port = free_ports(1)[0]
        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", self.port), PortalRequest)
        self._server.portal = self
        self._server.handle_error = lambda *_: None  # Killed nodes break their connections.
        threading.Thread(target=self._server.serve_forever, daemon=True).start()

    def close(self):
        self._server.shutdown()
        self._server.server_close()

    def rows(self):
        return {row["id"]: row for row in list(self._changes)}

    def add(self, quantity):
        self._created += 1
        self.change({"id": f"CALL-{self._created}", "depot": DEPOTS[self._created % 2]}, quantity)

    def change(self, row, quantity):
        self._changes.append({**row, "quantity": quantity, "counter": len(self._changes) + 1})

    def restore(self, lost):
        """Returns the undone call-offs. The next changes get the counter values of the lost ones."""
        undone = {row["id"] for row in self._changes[-lost:]}
        self.undone |= undone
        self.lost.update((row["id"], row["depot"], row["quantity"]) for row in self._changes[-lost:])
        del self._changes[-lost:]
        return undone


class PortalRequest(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def do_GET(self):
        since = int(dict(urllib.parse.parse_qsl(self.path.partition("?")[2])).get("since", 0))
        rows = [row for row in self.server.portal.rows().values() if row["counter"] >= since]
        body = json.dumps(sorted(rows, key=lambda row: row["counter"])).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
