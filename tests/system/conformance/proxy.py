"""An HTTP gateway in front of a lab cluster, which loses or replaces responses as a test tells it to."""
import contextlib
import http.server
import itertools
import json
import threading

PREFIX = "/plant"


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        with contextlib.closing(self.server.cluster.client(timeout=120)) as self.upstream, contextlib.suppress(OSError):
            super().handle()

    def do_GET(self):
        length = int(self.headers.get("Content-Length", 0))
        self.body = self.rfile.read(length)
        if len(self.body) == length:
            self.server.keys.append(self.headers["Idempotency-Key"])
            self.server.choose(self)(self)

    do_PUT = do_POST = do_PATCH = do_DELETE = do_GET

    def forward(self):
        answer = self.upstream.request(self.command, self.path[len(PREFIX):], self.body or None, self.headers)
        self.server.saw_busy |= b"/errors/busy" in answer.body
        return answer.status, answer.headers, answer.body

    def respond(self, status, headers, body, missing=0, framing=None):
        self.send_response_only(status)
        for name, value in headers.items():
            if name.lower() not in ("content-length", "transfer-encoding"):
                self.send_header(name.lower(), value)
        self.send_header(*(framing or ("content-length", len(body))))
        self.end_headers()
        self.wfile.write(body[:len(body) - missing])


def deliver(request):
    request.respond(*request.forward())


def deliver_in_chunks(request):
    status, headers, body = request.forward()
    chunks = b"".join(b"1\r\n%c\r\n" % byte for byte in body) + b"0\r\n\r\n"
    request.respond(status, headers, chunks, framing=("transfer-encoding", "chunked"))


def deliver_until_close(request):
    request.respond(*request.forward(), framing=("connection", "close"))


def drop_request(request):
    request.close_connection = True


def lose_response(request):
    request.forward()
    request.close_connection = True


def cut_response(request):
    request.respond(*request.forward(), missing=1)
    request.close_connection = True


def stall_response(request):
    cut_response(request)
    request.rfile.read()


def bad_gateway(request):
    request.forward()
    request.respond(502, {"Content-Type": "text/html"}, b"<h1>Bad gateway</h1>")


def problem(status, kind, headers=()):
    """Responds like a node that rejects the request."""
    body = json.dumps({"type": f"/errors/{kind}", "title": kind, "status": status, "detail": kind}).encode()
    return lambda request: request.respond(status, {"Content-Type": "application/problem+json", **dict(headers)}, body)


class Proxy(http.server.ThreadingHTTPServer):
    """`choose(request)` returns one of the actions above. `keys` has the idempotency key of each request."""

    request_queue_size = 64

    def __init__(self, cluster):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.cluster, self.saw_busy = cluster, False
        self.address = f"http://127.0.0.1:{self.server_port}{PREFIX}"
        self.script(deliver)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def script(self, *actions):
        """Takes these actions in turn, and then repeats the last one."""
        remaining = itertools.chain(actions, itertools.repeat(actions[-1]))
        self.keys, self.choose = [], lambda request: next(remaining)

    def close(self):
        self.shutdown()
        self.server_close()
