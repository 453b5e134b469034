"""A counterpart that speaks over HTTP:

    GET  /messages?type=T&after=N&limit=M  what it says, as OData: {"value": [each with "seq", "message", "message_version"],
                                           "@odata.nextLink": only if there are more}, with an ETag; 304 while nothing is new
    POST /documents/<type>/<id>            what the hub says to it, a CloudEvent; 201 with a number of its own. A repetition is a duplicate
    GET  /documents/<type>/<id>            200 if it has it, else 404
    GET  /stock                            what it has where

With the address of a webhook it sends quality results there by itself, each until it is taken.
"""
import contextlib
import hmac
import http.client
import json
import socket
import sqlite3
import threading
import time
import urllib.parse
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from .counterpart import Counterpart
from .faults import harmed
from .store import Document

HOLD_SECONDS = 60  # how long a half-open connection is held at most
SECRET = "sample-plant"  # signs what goes to the webhook

Response = tuple[int, Document | None, dict[str, str]]  # The status, the body and the headers.


class Server(ThreadingHTTPServer):
    daemon_threads = True
    allow_reuse_address = True
    request_queue_size = 64


class WebLink:
    """The HTTP interface of one counterpart, on a port of its own."""

    def __init__(self, counterpart: Counterpart, port: int, lock: "threading.RLock", hook: str = "") -> None:
        self.counterpart, self.port, self.lock, self.hook = counterpart, port, lock, hook
        self.server: Server | None = None
        self.closing = threading.Event()

    def start(self) -> None:
        link = self

        class Handler(Requests):
            owner = link
        self.server = Server(("127.0.0.1", self.port), Handler)
        self.port = self.server.server_address[1]
        self.closing = threading.Event()
        threading.Thread(target=self.server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()
        if self.hook:
            threading.Thread(target=self.tell, args=(self.closing,), daemon=True).start()

    def stop(self) -> None:
        self.closing.set()
        if self.server is not None:
            self.server.shutdown()
            self.server.server_close()
            self.server = None

    def step(self) -> int:
        down = self.counterpart.faults.value("down") is not None
        if down and self.server is not None:
            self.stop()
        elif not down and self.server is None:
            self.start()
        return 0

    def write_stock(self, rows: list[Document]) -> None:
        pass

    # --- the webhook ---

    def tell(self, closing: threading.Event) -> None:
        party = self.counterpart
        while not closing.wait(0.05):
            try:
                rows = party.store.rows("select seq, name, document, harm from outbox where system = ? and type = 'quality'"
                                        " and written = 0 and hidden_until <= ? order by seq limit 1", party.name, party.ticks)
                for seq, name, text, harm in rows:
                    if all([self.post(one) for one in self.copies(seq, name, json.loads(text), harm)]):
                        party.store.run("update outbox set written = 1 where seq = ?", seq)
            except sqlite3.ProgrammingError:  # the plant has ended meanwhile
                return

    def post(self, document: Document) -> bool:
        """True when the hub has it for good."""
        body, stamp = json.dumps(document).encode(), str(int(time.time()))
        signature = hmac.new(SECRET.encode(), stamp.encode() + b"." + body, "sha256").hexdigest()
        headers = {"Content-Type": "application/json", "X-Timestamp": stamp, "X-Signature": "sha256=" + signature}
        try:
            with urllib.request.urlopen(urllib.request.Request(self.hook, body, headers), timeout=15) as answer:
                return bool(answer.status == 202)
        except (OSError, http.client.HTTPException):
            return False

    # --- answers: (status, document, headers) ---

    def messages(self, query: dict[str, list[str]]) -> Response:
        party = self.counterpart
        after, limit = max(0, int(query.get("after", ["0"])[0] or 0)), min(1000, int(query.get("limit", ["200"])[0]))
        kind = query.get("type", ["%"])[0]
        with self.lock:
            rows = party.store.rows("select seq, name, document, harm, hidden_until from outbox where system = ? and seq > ?"
                                    " and type like ? order by seq limit ?", party.name, after, kind, limit + 1)
            ticks = party.ticks
        messages = []
        for seq, name, text, harm, hidden in rows[:limit]:
            if hidden <= ticks:  # else committed later than its number says: a reader without overlap misses it
                messages += self.copies(seq, name, json.loads(text), harm)
        following = rows[:limit][-1][0] if rows else after
        page: Document = {"value": messages}
        if len(rows) > limit:
            page["@odata.nextLink"] = f"/messages?type={urllib.parse.quote(kind)}&limit={limit}&after={following}"
        return 200, page, {"ETag": f'"{following}"'}

    @staticmethod
    def copies(seq: int, name: str, document: Document, harm: str) -> list[Document]:
        """The document as it is told: with its number, its name and a version; spoilt if that was asked for."""
        about = {"seq": seq, "message": name, "message_version": "2" if harm == "mended" else "1"}
        if harm == "poison":
            return [{**about, "text": json.dumps(document)[:40]}]
        if harm in ("drift", "extra", "unit"):
            return [{**harmed(document, harm), **about}]
        told = [{**document, **about}]
        if harm == "duplicate":
            told.append(told[0])
        if harm == "edit":
            told.append({**harmed(document, harm), **about, "message_version": "2"})
        return told

    def take(self, kind: str, key: str, event: Document) -> Response:
        if (event["specversion"], event["type"], event["id"]) != ("1.0", kind, key):
            raise ValueError("no CloudEvent of this document")
        with self.lock:
            try:
                first = self.counterpart.receive(kind, key, event["data"]["document"])
            except (ValueError, KeyError, TypeError) as error:
                return 422, {"error": repr(error)}, {}
        return 201, {"number": f"{self.counterpart.name}-{key}", "first": first}, {}

    def look(self, kind: str, key: str) -> Response:
        with self.lock:
            found = self.counterpart.has_received(kind, key)
        return (200, {"number": f"{self.counterpart.name}-{key}"}, {}) if found else (404, {"error": "no such document"}, {})

    def mended(self) -> None:
        """Mended documents are sent once more: they get new numbers at the end."""
        party = self.counterpart
        with self.lock, party.store.transaction():
            rows = party.store.rows("select seq, type, name, revision, document from outbox where system = ? and harm = 'mended'"
                                    " and written = 0", party.name)
            for seq, kind, name, revision, document in rows:
                party.store.run("delete from outbox where seq = ?", seq)
                to_tell = self.hook and kind == "quality"
                party.store.run("insert into outbox(system, type, name, revision, document, harm, written)"
                                " values(?, ?, ?, ?, ?, 'mended', ?)", party.name, kind, name, revision, document, 0 if to_tell else 1)


class Requests(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    owner: WebLink
    wbufsize = -1  # one write an answer

    def log_message(self, *_: object) -> None:
        pass

    def setup(self) -> None:
        super().setup()
        self.connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):  # A killed node breaks its connections.
            super().handle()

    def do_GET(self) -> None:
        self.serve(None)

    def do_POST(self) -> None:
        self.serve(self.rfile.read(int(self.headers.get("Content-Length") or 0)))

    do_PUT = do_POST

    def serve(self, body: bytes | None) -> None:
        faults = self.owner.counterpart.faults
        if (slow := faults.use("slow")) is not None:
            time.sleep(float(slow))
        if faults.use("half_open") is not None:
            self.owner.closing.wait(HOLD_SECONDS)
            return self.break_off()
        if faults.use("errors") is not None:
            return self.answer(500, {"error": "as asked for"}, {})
        try:
            found = self.route(body)
        except (ValueError, KeyError) as error:
            found = 400, {"error": repr(error)}, {}
        except sqlite3.ProgrammingError:  # the plant has ended meanwhile
            return self.break_off()
        if body is not None and faults.use("lost_answer") is not None:
            return self.break_off()
        if body is not None and faults.use("errors_after") is not None:
            found = 500, {"error": "as asked for, too late"}, {}
        return self.answer(*found)

    def route(self, body: bytes | None) -> Response:
        url = urllib.parse.urlsplit(self.path)
        parts = [urllib.parse.unquote(part) for part in url.path.strip("/").split("/")]
        if parts == ["messages"]:
            status, document, headers = self.owner.messages(urllib.parse.parse_qs(url.query))
            if self.headers.get("If-None-Match") == headers["ETag"] and not (document and document["value"]):
                return 304, None, headers
            return status, document, headers
        if parts[0] == "documents" and len(parts) == 3:
            if body is None:
                return self.owner.look(parts[1], parts[2])
            return self.owner.take(parts[1], parts[2], json.loads(body))
        if parts == ["stock"] and hasattr(self.owner.counterpart, "stock_rows"):
            return 200, {"stock": self.owner.counterpart.stock_rows()}, {}
        return 404, {"error": "there is no such thing here"}, {}

    def answer(self, status: int, document: Document | None, headers: dict[str, str]) -> None:
        data = b"" if document is None else json.dumps(document).encode()
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name, value)
        if status != 304:
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def break_off(self) -> None:
        self.close_connection = True
        self.connection.close()
