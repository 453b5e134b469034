"""Stands in for a carrier. It gives each order one tracking number, and rejects postcodes that are not numbers."""
import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Carrier(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.respond(200, {})

    def do_POST(self) -> None:
        booking = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if booking["postcode"].isdigit():
            self.respond(201, {"tracking": f"TRACK-{booking['order']}"})
        else:
            self.respond(422, {"error": "unknown postcode"})

    def respond(self, status: int, value: object) -> None:
        body = json.dumps(value).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


if __name__ == "__main__":
    ThreadingHTTPServer(("127.0.0.1", 8099), Carrier).serve_forever()
