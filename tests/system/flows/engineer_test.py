"""The routes for integration engineers: definitions without secrets, tests of sample files, and previews of changes."""
import argparse
import base64
import io
import json
import pathlib
import shutil
import unittest
import zipfile

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import free_ports, wait_until

OPTIONS = argparse.Namespace(build="build/check")
SHOP = """kind = "file"  # The password of the share is SESAME.
[settings]
directory = "../shop"
arrival = "rename"
in = [{type = "part", pattern = "parts_*.csv", format = "csv", encoding = "gbk", split = "row"},
      {type = "part", pattern = "*.xlsx", format = "xlsx", split = "row", columns = ["no"]},
      {type = "other", pattern = "*.json", format = "json"}]
out = [{type = "part", name = "{key}.json", format = "json"}]
observe = [{kind = "stock", directory = "PLACE/reports", pattern = "*.csv", format = "csv"}]
[source]
poll = "100ms"
types = {part = {mapping = "in.json", messages = "events"}}
[[export]]
collection = "parts"
mapping = "out.json"
[[export]]
collection = "orders"
mapping = "out.json"
where = {}
[[reconcile]]
name = "stock"
collection = "parts"
mapping = "in.json"
"""
SOURCE = '\n[source]\npoll = "1h"\ntypes = {part = {mapping = "in.json", messages = "events"}}\n'
EXPORT = '\n[[export]]\ncollection = "unused"\nmapping = "out.json"\n'
ODBC = 'kind = "odbc"\n[settings]\nwrite = [{type = "part", procedure = "add_part", parameters = ["$key"], marker_table = "marks"}]\n'
POSTGRES = 'kind = "postgres"\n[settings]\ninbox = [{type = "part", table = "inbox"}]\n'
# Each definition has the secret SESAME in several places, and a text that must stay readable.
WITH_SECRETS = {
    "web": ("""kind = "http"
[settings]
url = "http://127.0.0.1:PORT/hook/SESAME0123456789ab"
headers = {X-Custom = "SESAME"}
login = {url = "http://127.0.0.1:PORT/in?k=SESAME", body = {id = "SESAME", p = "{password}"}, password_file = "password", token = "/token"}
[[settings.poll]]
type = "part"
path = "/parts?$orderby=id&code=SESAME&SESAME"
paging = "none"
id = "/no"
body = {args = ["db", 2, "SESAME"]}""" + SOURCE, "/parts?$orderby=id&code=***&***"),
    "odbc": (ODBC + 'connection = "Driver=/none.so;UID=hub;Auth={a;Server=SESAME}"' + EXPORT, "UID=hub;***"),
    "words": (POSTGRES + '''connection = "host=127.0.0.1 port=PORT password = 'a user=SESAME'"''' + EXPORT, "host=127.0.0.1"),
    "uri": (POSTGRES + 'connection = "postgresql://hub:SESAME@127.0.0.1:PORT/wms?password=SESAME"' + EXPORT, "/wms?password=***"),
    "tryton": ('kind = "tryton"\n[settings]\nurl = "http://127.0.0.1:PORT/erp/"\nuser = "hub"\npassword = "SESAME"' + EXPORT, "/erp/"),
    "broker": ('kind = "mqtt"\n[settings]\nhost = "127.0.0.1"\nport = PORT\nusername = "SESAME"\n'
               'reports = [{type = "part", topic = "mes/reports", acknowledge_topic = "mes/acks"}]' + SOURCE, "mes/reports"),
    "own": ('kind = "line-printer"\nlibrary = "LIBRARY"\n[settings]\nin = "PLACE/SESAME"\nout = "PLACE/out"\nmore = [{x = "SESAME"}]\n'
            '[source]\ntypes = {line = {mapping = "line.json", messages = "events"}}', '"x": "***"'),
}
REMOVED = {"value": "/_record/removed", "equals": True}
MAPPINGS = {
    "in": {"tables": {"units": {"件": "EA"}},
           "records": [{"collection": "parts", "key": "/no", "value": {"unit": {"$lookup": "/unit", "table": "units"}}}]},
    "line": {"records": [{"collection": "parts", "key": "/text", "value": {
        "pass": {"$const": "SESAME"}, "pair": {"name": {"$const": "password"}, "value": {"$const": "SESAME"}},
        "header": {"$const": "Basic SESAME12"}, "link": {"$const": "See https://hub:SESAME@erp.example/SESAMEabcdefGHij"}}}]},
    "out": {"effects": [{"type": "part", "key": {"$format": "{/_record/key}"}, "when": {"not": REMOVED},
                         "document": {"unit": "/unit", "apiKey": {"$const": "SESAME"}}},
                        {"type": "part", "key": {"$format": "{/_record/key}-gone"}, "when": REMOVED,
                         "document": {"gone": "/_record/key"}}]},
}


def workbook(rows):
    def cell(text):
        return f'<c t="e"><v>{text}</v></c>' if text.startswith("#") else f'<c t="inlineStr"><is><t>{text}</t></is></c>'

    def link(kind, target):
        return f'<Relationships><Relationship Id="r1" Type="{office}/{kind}" Target="{target}"/></Relationships>'
    office, file = "http://schemas.openxmlformats.org/officeDocument/2006/relationships", io.BytesIO()
    cells = "".join(f"<row>{''.join(map(cell, row))}</row>" for row in rows)
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as parts:
        parts.writestr("_rels/.rels", link("officeDocument", "xl/workbook.xml"))
        parts.writestr("xl/_rels/workbook.xml.rels", link("worksheet", "sheet.xml"))
        parts.writestr("xl/workbook.xml", f'<workbook xmlns:r="{office}"><sheets><sheet name="A" r:id="r1"/></sheets></workbook>')
        parts.writestr("xl/sheet.xml", f"<worksheet><sheetData>{cells}</sheetData></worksheet>")
    return file.getvalue()


def outcome_of(message):
    return message["documents"][0]["outcome"]


class EngineerTest(unittest.TestCase):
    def setUp(self):
        self.place = pathlib.Path(scratch.make("engineer")).resolve()
        self.addCleanup(scratch.remove, self.place)
        self.adapters = self.place / "adapters"
        for name in ("adapters", "shop", "reports"):
            (self.place / name).mkdir()
        for name, rules in MAPPINGS.items():
            self.write(f"{name}.json", json.dumps({"mapping": name, "version": 1, **rules}))
        self.write("password", "SESAME")
        self.write("shop.toml", SHOP)

    def write(self, name, text):
        library = pathlib.Path(OPTIONS.build, "tests/system/crash_kit/libcrash_kit_line_printer.so").resolve()
        for word, value in {"PORT": free_ports(1)[0], "PLACE": self.place, "LIBRARY": library}.items():
            text = text.replace(word, str(value))
        (self.adapters / name).write_text(text, encoding="utf-8")

    def start(self, *adapters):
        for name in adapters:
            self.write(f"{name}.toml", WITH_SECRETS[name][0])
        self.cluster = Cluster(self.place / "cluster", 1, OPTIONS.build, {"adapters.directory": str(self.adapters)}, token="bootstrap")
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.client = self.cluster.client(timeout=60)
        self.addCleanup(self.client.close)
        self.ask("PUT", "collections/parts", {"schema": {"type": "object"}}, 201)
        wait_until(lambda: self.state("shop") == "running", 60, "the shop runs")
        wait_until((self.place / "shop/in").is_dir, 60, "the first poll has created the input folder")

    def ask(self, method, path, body=None, status=200, token="bootstrap"):
        answer = self.client.request(method, f"/v1/{path}", None if body is None else json.dumps(body),
                                     {"Authorization": f"Bearer {token}"})
        self.assertEqual(answer.status, status, answer.body)
        return answer.json()

    def state(self, adapter):
        return {flow["adapter"]: flow["state"] for flow in self.ask("GET", "flows")["adapters"]}.get(adapter)

    def sample(self, name, content, adapter="shop", status=200, **more):
        return self.ask("POST", f"adapters/{adapter}/test", {"name": name, "content": base64.b64encode(content).decode(), **more}, status)

    def preview(self, value, collection="parts", **more):
        body = {"delete": True} if value is None else {"body": json.dumps(value)}
        found = self.ask("POST", f"collections/{collection}/records/-/preview?key=P-1", body, **more)
        return found["outcome"], [json.loads(sent["body"]) for sent in found["sends"]], [each["code"] for each in found["warnings"]]

    def files(self, directory):
        return sorted(path for path in (self.place / directory).rglob("[!.]*.*") if path.suffix != ".tmp")

    def test_no_definition_shows_a_secret(self):
        self.start(*WITH_SECRETS)
        for name, (_, readable) in {**WITH_SECRETS, "shop": (SHOP, "parts_*.csv")}.items():
            with self.subTest(name):
                self.assertIsNone(self.ask("GET", f"adapters/{name}").get("mistakes"))
                shown = json.dumps(self.ask("GET", f"adapters/{name}/definition"))
                self.assertNotIn("SESAME", shown)
                self.assertIn(readable, shown)
        self.ask("GET", "adapters/missing/definition", status=404)

    def test_the_loaded_definition_is_shown_while_its_files_are_invalid(self):
        self.start()
        before = self.ask("GET", "adapters/shop/definition")
        self.assertEqual(json.loads(before["mappings"]["in.json"])["records"], MAPPINGS["in"]["records"])
        self.write("in.json", "{")
        wait_until(lambda: self.ask("GET", "adapters/shop/definition") == {**before, "outdated": True}, 60, "the node sees the error")

    def test_a_sample_is_read_like_a_delivered_file_and_changes_nothing(self):
        self.start()
        samples = {"parts_1.csv": f"no,unit,note\r\n甲,件,x\r\n乙,{'箱' * 30},y\r\n".encode("gbk"),
                   "零件.xlsx": workbook([["no", "unit"], ["丙", "件"], ["丁", "#N/A"]])}
        records, reasons = {}, {}
        for name, content in samples.items():
            result = self.sample(name, content)
            self.assertEqual((result["tested"], result["failed"], result["complete"]), (2, 1, True), result)
            bad, good = result["messages"]
            reasons[bad["message"]] = "invalid_argument: " + (bad.get("unreadable") or outcome_of(bad)["refused"])
            records.update({record["key"]: record["value"]["unit"] for record in outcome_of(good)["records"]})
        self.assertEqual(self.sample("stock.csv", "no,unit\n1,件\n".encode(), reconcile="stock")["failed"], 0)
        effect, = outcome_of(self.sample("P-9.json", '{"unit":"EA"}'.encode("utf-16"), export="parts")["messages"][0])["effects"]
        self.assertEqual((effect["key"], effect["document"]), ("P-9", {"unit": "EA", "apiKey": "***"}))
        self.assertEqual(self.files("shop") + self.files("reports") + self.ask("GET", "collections/parts/records")["records"], [])
        self.assertEqual(self.ask("GET", "adapters/shop/letters")["letters"], [])

        for name, content in samples.items():
            (self.place / name).write_bytes(content)
            (self.place / name).rename(self.place / "shop/in" / name)
        wait_until(lambda: len(self.files("shop/archive")) == 2, 60, "the adapter has read the files")
        self.assertEqual({one["key"]: one["value"]["unit"] for one in self.ask("GET", "collections/parts/records")["records"]}, records)
        self.assertEqual({one["id"]: one["reason"] for one in self.ask("GET", "adapters/shop/letters")["letters"]}, reasons)

    def test_names_and_limits_of_samples(self):
        self.start()
        self.assertTrue(self.sample("part_1.csv", b"no,unit\n1,x\n")["ignored"])
        self.assertEqual(self.sample("parts_1.csv", b"no,unit\n"), dict(ignored=False, complete=True, tested=0, failed=0, messages=[]))
        self.assertIn("no mapping", self.sample("a.json", b"{}")["messages"][0]["unreadable"])
        self.assertIn("not an Excel workbook", self.sample("a.xlsx", b"\xff" * 2**20)["messages"][0]["unreadable"])
        self.assertIn("1 MiB", self.sample("a.xlsx", b"x" * (2**20 + 1), status=413)["detail"])
        many = self.sample("parts_1.csv", b"no,unit\n" + b"1,x\n" * 10_001)
        self.assertEqual((many["complete"], len(many["messages"])), (False, 20))
        for name in ("", "..", "in/a.json", "a\0.json", "a" * 300):
            self.sample(name, b"{}", status=400)
        for more in ({"type": "part"}, {"export": "x"}, {"reconcile": "x"}, {"export": "parts", "reconcile": "stock"}):
            self.sample("a.json", b"{}", status=400, **more)
        self.ask("POST", "adapters/shop/test", {"name": "a.json", "content": "{}"}, 400)

    def test_samples_for_other_kinds(self):
        examples = pathlib.Path("config/examples/adapters/edi")
        for mapping in examples.glob("*.json"):
            shutil.copy(mapping, self.adapters)
        self.write("partner.toml", (examples / "partner.toml").read_text(encoding="utf-8").replace("/var/lib/exchange", "PLACE"))
        self.start("web", "own")
        for adapter, content, collection in [("web", '{"no":"1","unit":"件"}'.encode("utf-8-sig"), "parts"), ("own", b"A-1", "parts"),
                                             ("partner", (examples / "samples/850.edi").read_bytes(), "orders")]:
            self.assertEqual(outcome_of(self.sample("a.edi", content, adapter)["messages"][0])["records"][0]["collection"], collection)
        self.assertEqual(self.files("partner"), [])

    def test_a_preview_says_what_the_change_then_sends(self):
        self.start()
        outcome, sends, warnings = self.preview({"unit": "EA"})
        self.assertEqual((outcome, len(sends), warnings), ("accepted", 1, []))
        self.ask("GET", "collections/parts/records/P-1", status=404)
        self.ask("PUT", "collections/parts/records/P-1", {"unit": "EA"}, 201)
        sent, = wait_until(lambda: self.files("shop/out"), 60, "the change is sent")
        self.assertEqual([{**json.loads(sent.read_bytes()), "apiKey": "***"}], sends)
        self.assertEqual(self.preview({"unit": "EA", "note": "not exported"}), ("accepted", [], []))
        self.assertEqual(self.preview({"unit": "KGM"}), ("accepted", [], ["export_fails"]))
        self.assertEqual(self.preview(None), ("accepted", [{"gone": "P-1"}], []))
        self.assertEqual(self.preview([]), ("fails", [], []))

    def test_a_preview_says_when_it_does_not_know(self):
        self.start()
        token = self.cluster.run_tool("token", "create", "clerk", "--role", "writer", "--collection", "parts").strip()
        self.assertEqual(self.preview({"unit": "EA"}, token=token), ("unknown", [], ["exports_hidden"]))
        self.ask("GET", "adapters/shop/definition", None, 403, token)
        self.ask("POST", "adapters/shop/test", {}, 403, token)
        shipment = json.loads(pathlib.Path("config/examples/records/shipments.json").read_bytes())["valid"]["wms/S-17"]
        self.assertEqual(self.preview(shipment, "shipments"), ("unknown", [], ["derived"]))
        self.cluster.run_tool("flow", "pause", "shop")
        self.write("broken.toml", "kind = ")
        wait_until(lambda: self.state("broken"), 60, "the node sees the invalid definition")
        self.assertEqual(self.preview({"unit": "EA"})[::2], ("unknown", ["definition_missing", "adapter_stalled"]))


if __name__ == "__main__":
    run_tests(OPTIONS)
