"""Stands in for the planning system: serves the work orders of a JSON file in pages. Usage: planning_api.py PORT FILE"""
import json
import pathlib
import sys
import urllib.parse
from http.server import BaseHTTPRequestHandler, HTTPServer

PAGE_SIZE = 2


class Pages(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        orders = json.loads(pathlib.Path(sys.argv[2]).read_bytes())
        query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(self.path).query))
        first = (int(query.get("page", "1")) - 1) * PAGE_SIZE
        body = json.dumps({"total": len(orders), "rows": orders[first:first + PAGE_SIZE]}).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


if __name__ == "__main__":
    HTTPServer(("127.0.0.1", int(sys.argv[1])), Pages).serve_forever()
