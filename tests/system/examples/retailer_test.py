"""Untidy messages of retailers, warehouses and machines either give the right record or are reported."""
import itertools
import json
import pathlib
import shutil
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import quote

from tests.system.crash_kit.kinds.edi_counterpart import interchange
from tests.system.examples.examples_test import EXAMPLES, OPTIONS, main
from tests.system.examples.plant import ExamplePlant
from tests.system.flows.hub_view import HubView
from tests.system.lab import scratch
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until

SERIAL = itertools.count(1)
MAPPINGS = {"answer": "postgres/wms_answer.json", "shipment": "postgres/wms_shipment.json", "count": "mqtt/mes_production.json",
            "order": "file/shop_order.json", "850": "edi/partner_order.json", "860": "edi/partner_change.json",
            "receipt": "postgres/wms_receipt.json", "855": "edi/supplier_answer.json", "856": "edi/supplier_notice.json"}
IDENTITY = 'identity = "content_and_time"\n'
BY_ARRIVAL, BY_SEQUENCE = 'messages = "states", newer = "arrival"', 'messages = "states", newer = "sequence"'
CONTRACTS = {"860": 'messages = "changes", newer = "sequence"', "count": BY_SEQUENCE,
             **dict.fromkeys(("shipment", "receipt"), f'{BY_SEQUENCE}, fixed = ["/order"]')}


def x12(kind: str, segments: str) -> str:
    return interchange(next(SERIAL), kind, "PO", segments.split("~"))


def order(number: str, purpose: str = "00") -> str:
    return x12("850", f"BEG*{purpose}*SA*{number}**20261128~N1*ST*Shop*92*7~N3*Old Road~PO1*1*9*EA***VN*A")


def change(number: str, segments: str, sequence: int = 1) -> str:
    return x12("860", f"BCH*04*SA*{number}**{sequence}*20261128~{segments}")


class Gateway(BaseHTTPRequestHandler):
    """It finds every order, and leaves the outcome of every call unknown."""

    def do_GET(self, status: int = 200) -> None:
        self.send_response(status)
        self.end_headers()
        self.wfile.write(b'{"order": "W"}')

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.do_GET(502)

    def log_message(self, *_: object) -> None:
        pass


class Retailers(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        directory = scratch.make("retailers")
        cls.addClassCleanup(scratch.remove, directory)
        cls.place = pathlib.Path(directory).resolve()
        adapters = cls.place / "adapters"
        adapters.mkdir()
        for kind in ("edi", "file"):
            (cls.place / kind / "in").mkdir(parents=True)
            types = [name for name in MAPPINGS if name.isdigit() == (kind == "edi")]
            text = f'kind = "{kind}"\nsource.poll = "100ms"\n' + "".join(
                f'source.types.{name} = {{mapping = "{name}.json", {CONTRACTS.get(name, BY_ARRIVAL)}}}\n' for name in types)
            text += f'[settings]\ndirectory = "{cls.place / kind}"\narrival = "rename"\n'
            text += 'envelope = {own_id = "WAREHOUSE", partner_id = "PARTNER"}\n' if kind == "edi" else IDENTITY + "".join(
                f'[[settings.in]]\ntype = "{name}"\npattern = "*.{name}"\nformat = "json"\n' for name in types)
            (adapters / f"{kind}.toml").write_text(text)
        for name, path in MAPPINGS.items():
            shutil.copy(EXAMPLES / path, adapters / f"{name}.json")
        server = ThreadingHTTPServer(("127.0.0.1", 0), Gateway)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        cls.addClassCleanup(server.server_close)
        cls.addClassCleanup(server.shutdown)
        (adapters / "web.toml").write_text(
            'kind = "http"\nexport = [{collection = "purchase_orders", where = {}}]\neffects = {call_timeout = "2s", settle = "100ms"}\n'
            f'[settings]\nurl = "http://127.0.0.1:{server.server_port}"\n'
            'out = [{type = "purchase_orders", path = "/orders", lookup = "/orders/{/order}"}]\n')
        cluster = Cluster(cls.place / "cluster", nodes=1, build=OPTIONS.build, options={"adapters.directory": str(adapters)})
        cls.addClassCleanup(cluster.stop)
        cluster.prepare()
        cluster.start()
        cluster.declare("supplier_answers")
        cls.hub = HubView(cluster.endpoints)

    def deliver(self, *texts: str, adapter: str = "edi", suffix: str = "edi") -> None:
        for text in texts:
            (self.place / "next").write_text(text)
            path = (self.place / "next").rename(self.place / adapter / "in" / f"{next(SERIAL):04}.{suffix}")
            wait_until(lambda: not path.exists(), 30, "the file is read")

    def tell(self, kind: str, **document: object) -> None:
        self.deliver(json.dumps(document), adapter="file", suffix=kind)

    def line(self, number: str) -> dict:
        return self.hub.records("orders")[f"edi/{number}"]["lines"][0]

    def notices(self, kind: str, adapter: str = "file") -> list[str]:
        return [one["document"] for one in self.hub.ask(f"/v1/adapters/{adapter}/notices")["notices"] if one["kind"] == kind]

    def test_a_change_survives_a_duplicate_of_its_order(self) -> None:
        self.deliver(order("A", "07"), change("A", "N1*ST*Shop*92*8~POC*1*QD*5*4*EA***VN*B~DTM*002*20261224"), order("A", "07"))
        self.assertEqual((self.line("A")["quantity"], self.line("A")["requested"]), ("5", "2026-12-24"))
        self.assertNotIn("Old Road", str(self.hub.records("orders")["edi/A"]))

    def test_doubtful_changes_become_dead_letters(self) -> None:
        for number, text, cause in (("B", change("B", "POC*1*QD*5*3*EA", 3), "new quantity"),
                                    ("C", change("C", "POC*1*QD*7**EA"), "the change has the sequence"),
                                    ("D", change("D", "POC*1*DI*0", 3).replace("PARTNER", "ANOTHER"), "ANOTHER")):
            self.deliver(order(number), change(number, "POC*1*QD*5**EA", 2), text)
            self.assertEqual(self.line(number)["quantity"], "5")
            self.assertIn(cause, str([one["reason"] for one in self.hub.letters().values() if one["subject"] == number]))

    def reasons(self, number: str) -> str:
        return str([one["reason"] for one in self.hub.letters().values() if one.get("trace") == number])

    def test_an_original_undoes_no_later_message(self) -> None:
        for number, later in (("O1", change("O1", "POC*1*QD*5**EA")), ("O2", order("O2", "01")),
                              ("O3", order("O3", "05").replace("*9*EA", "*5*EA"))):
            self.deliver(order(number), order(number), later)
            self.assertEqual(self.reasons(number), "[]")
            before = self.hub.records("orders")[f"edi/{number}"]
            self.deliver(order(number))
            self.assertEqual(self.hub.records("orders")[f"edi/{number}"], before)
            self.assertRegex(self.reasons(number), "would undo|stored status")
        self.deliver(order("O4"), order("O4").replace("*9*EA", "*5*EA"))
        self.assertEqual(self.line("O4")["quantity"], "5")

    def test_the_code_of_a_change_decides(self) -> None:
        for number, segments, quantity, cause in (
                ("P1", "POC*001*QD*5**EA", "5", "[]"), ("P2", "POC*1*PC*0*0*EA*2", "9", "[]"), ("P3", "POC*1*CA*9*9*EA", "9", "[]"),
                ("P4", "POC*1*DI*9~POC*1*AI*6**EA***VN*A", "6", "[]"), ("P5", "POC*1*CA*9*4*EA", "9", "new quantity"),
                ("P6", "POC*1*RQ*9*4*EA", "9", "new quantity"), ("P7", "POC*1*AI*6**EA***VN*A", "9", "already has that line")):
            self.deliver(order(number), change(number, segments))
            lines = self.hub.records("orders")[f"edi/{number}"]["lines"]
            self.assertEqual([(one["line"], one["quantity"], one.get("status")) for one in lines], [("1", quantity, None)], number)
            self.assertIn(cause, self.reasons(number))

    def test_the_details_of_a_line_are_kept_or_reported(self) -> None:
        self.deliver(x12("850", "BEG*00*SA*Q**20261128~PO1*1*9*EA***VN*A*VE*RED~MEA*PD*WD*60*IN~SCH*4*EA***002*20261215~"
                                "SCH*5*EA***002*20270301~N1*ST*Plant*92*99"))
        line = self.line("Q")
        self.assertEqual((line["requested"], len(line["extension"]["schedules"]), line["extension"]["ship_to"]["id"]),
                         ("2026-12-15", 2, "99"))
        self.assertEqual(line["extension"]["variant"], [{"qualifier": "VE", "value": "RED"}])
        self.assertIn("850 /lines/*/measures/*", self.notices("unmapped_segment", "edi"))

    def test_a_change_that_repeats_its_destination_keeps_the_address(self) -> None:
        self.deliver(order("I"), change("I", "N1*ST*Shop*92*7~POC*1*QD*5**EA"))
        self.assertEqual(self.line("I")["quantity"], "5")
        self.assertIn("Old Road", str(self.hub.records("orders")["edi/I"]))

    def test_a_replay_confirms_an_unchanged_quantity(self) -> None:
        self.deliver(order("J"), change("J", "POC*1*QD*9*9*EA~DTM*002*20261224"))
        letter, = [key for key, one in self.hub.letters().items() if one.get("trace") == "J"]
        self.hub.client.request("POST", f"/v1/adapters/edi/letters/{quote(letter.removeprefix('edi/'), safe='')}/replay")
        wait_until(lambda: self.line("J").get("requested") == "2026-12-24", 30, "the rest of the change is applied")

    def test_a_resync_keeps_the_order_of_different_types(self) -> None:
        self.deliver(order("E"), change("E", "POC*1*QD*5**EA"), order("E", "05"))
        # Copies stand for the lost messages. The adapter would read a file again that changes while it is being archived.
        for path in sorted((self.place / "edi" / "archive").iterdir())[-3:]:
            path.with_name(f"lost-{path.name}").write_text(path.read_text().replace("*SA*E*", "*SA*LOST*"))
        self.hub.client.request("POST", "/v1/adapters/edi/sweep", {})
        wait_until(lambda: any(one["state"] == "done" for one in self.hub.records("hub-commands").values()), 30, "the resync ends")
        self.assertEqual(self.line("LOST")["quantity"], "9")

    def test_a_repeated_document_keeps_an_edit(self) -> None:
        row = {"order_no": "F", "date": "28.11.2026", "customer": "C", "sku": "A", "qty": "1", "unit": "Stk"}
        self.tell("order", rows=[row])
        self.hub.client.put("orders", "file%2FF", {**self.hub.records("orders")["file/F"], "customer": "EDITED"})
        for customer, expected in (("C", "EDITED"), ("C", "EDITED"), ("D", "D"), ("C", "C")):
            self.tell("order", rows=[{**row, "customer": customer}], run=next(SERIAL))
            self.assertEqual(self.hub.records("orders")["file/F"]["customer"], expected)

    def test_a_refusal_is_a_notice_until_the_order_is_accepted(self) -> None:
        self.tell("answer", answers="order/7/26/1", accepted=False)
        self.tell("answer", answers="purchase/7/26/1", accepted=True)
        self.assertEqual(self.notices("refused_order"), ["7/26"])
        self.tell("answer", answers="order/7/26/2", accepted=True)
        self.assertEqual(self.notices("refused_order"), [])
        self.tell("answer", answers="item/A/1", accepted=False)
        self.assertEqual(self.notices("refused_order"), ["item/A/1"])

    def test_a_suppliers_refusal_is_a_notice(self) -> None:
        for whole, line, expected in (("RJ", "IR", ["P"]), ("AD", "IA", []), ("AD", "IR", ["P"])):
            self.deliver(x12("855", f"BAK*00*{whole}*P*20261128~PO1*1*9*EA***BP*A~ACK*{line}*9*EA"))
            self.assertEqual(self.notices("refused_purchase", "edi"), expected)

    def test_an_older_state_of_a_receipt_is_skipped(self) -> None:
        for day, state in ((3, "put_away"), (2, "received")):
            self.tell("receipt", receipt="K", order="K", state=state, time=f"2024-01-0{day}T09:00:00Z",
                      lines=[{"line": 1, "order": "L", "item": "A", "quantity": day, "unit": "EA"}])
        self.assertEqual((self.hub.records("receipts")["file/K"]["status"], self.reasons("K")), ("put_away", "[]"))
        self.assertEqual(self.hub.records("receipts")["file/K"]["lines"][0]["extension"], {"order": "L"})

    def test_an_earlier_revision_proves_no_later_one(self) -> None:
        for supplier in "AB":
            self.hub.client.put("purchase_orders", "W", {"order": "W", "status": "confirmed", "supplier": supplier})
        parked = wait_until(lambda: [one["id"] for one in self.hub.letters().values() if one["adapter"] == "web"], 30, "a dead letter")
        self.assertEqual(parked, ["purchase_orders/W/2"])

    def test_a_reused_shipment_number_is_held(self) -> None:
        for number in "GH":
            self.tell("shipment", shipment="S", order=number, state="shipped", time="2024-01-01T09:00:00Z")
            self.tell("receipt", receipt="R", order=number, state="received", time="2024-01-01T09:00:00Z")
        self.assertEqual([self.hub.records(name)[key]["order"] for name, key in (("shipments", "file/S"), ("receipts", "file/R"))],
                         ["G", "G"])
        self.assertEqual(sum("fixed field '/order'" in one["reason"] for one in self.hub.letters().values()), 2)

    def test_output_that_counts_for_no_order_is_reported(self) -> None:
        for number, good in (("M", 500), ("M", 10), ("N", 5)):
            self.tell("count", device="d", session="1", order=number, good=good, scrap=0, time_ms=1_700_000_000_000 + next(SERIAL))
            self.hub.client.put("production_orders", "M", {"order": "M", "item": "A", "quantity": "9", "unit": "EA", "status": "firm"})
        wait_until(lambda: any("fell from 500 to 10" in one["reason"] for one in self.hub.letters().values()), 30, "a dead letter")
        self.assertEqual(self.notices("unknown_order"), ["N"])


class Mill(ExamplePlant):
    """The examples for two customers and a warehouse. A clerk enters each customer's order in the ERP."""

    def setUp(self) -> None:
        super().setUp()
        texts = {name: self.definition(name) for name in ("partner", "partner-sftp", "warehouse")}
        texts["partner"] = texts["partner"].replace('"/party" = "PARTNER"', '"/party" = ["PARTNER", "C-100"]')
        for name, exported in (("progress", ("orders", "production_orders")), ("books", ("shipments",))):
            texts[name] = f'kind = "http"\n[settings]\nurl = "{self.url}/{name}"\nidempotent = true\n' + "".join(
                f'[[settings.out]]\ntype = "{one}"\npath = "/sent"\n[[export]]\ncollection = "{one}"\nwhere = {{}}\n' for one in exported)
        texts["books"] += 'mapping = "books.json"\ninput = "instruction"\n'
        self.files["books.json"] = json.dumps({"mapping": "books", "version": 1, "effects": [{
            "type": "shipments", "key": "/shipment",
            "document": {"order_lines": {"$each": "/order_lines", "value": {"line": "line", "item": "item", "quantity": "quantity"}}}}]})
        texts["whole"] = texts["books"].partition("mapping = ")[0].replace("/books", "/whole")
        self.start(OPTIONS.build, texts)

    def send(self, adapter: str, text: str) -> None:
        name = f"{next(SERIAL):04}.edi"
        self.deliver(adapter, name, text)
        wait_until(lambda: not (self.directory / adapter / "in" / name).exists(), 30, "the file is read")

    def warehouse(self, kind: str, segments: str) -> None:
        text = x12(kind, segments).replace("WAREHOUSE", "PLANT    ").replace("PARTNER  ", "WAREHOUSE")
        self.send("warehouse", text.replace("*PARTNER*PLANT    *", "*WAREHOUSE*PLANT*"))

    def edifact(self, kind: str, segments: str) -> None:
        serial, count = next(SERIAL), segments.count("'") + 5
        self.send("partner-sftp", f"UNB+UNOC:3+5412345000013:14+5412345000020:14+261128:0715+{serial}'UNH+1+{kind}:D:96A:UN'"
                  + segments.replace("'", "'DTM+137:20261128:102'", 1) + f"'UNS+S'UNT+{count}+1'UNZ+1+{serial}'")

    def enter(self, number: str, customer: str, *lines: tuple[str, str]) -> None:
        self.put("orders", f"erp/S{number}", {
            "order": f"S{number}", "status": "confirmed", "customer": customer, "customer_reference": number,
            "lines": [{"line": f"{n}0", "item": item, "quantity": amount, "unit": "MTR"} for n, (item, amount) in enumerate(lines, 1)]})

    def notices(self, adapter: str, kind: str) -> list[str]:
        return sorted(one["document"] for one in self.hub.ask(f"/v1/adapters/{adapter}/notices")["notices"] if one["kind"] == kind)

    def await_letter(self, cause: str) -> None:
        wait_until(lambda: cause in str(self.hub.letters()), 30, lambda: f"'{cause}' in {self.hub.letters()}")

    def test_a_ship_notice_names_the_customers_line(self) -> None:
        for number, customer, codes, lines, expected in (
                ("A", "PARTNER", ("BP*X", "BP*Y"), [("T", "700"), ("D", "300")], "2"),
                ("B", "C-100", ("VN*D", "VN*T"), [("T", "700"), ("D", "300")], "2"),
                ("C", "PARTNER", ("VN*T", "VN*T"), [("T", "700"), ("T", "300")], "2"),
                ("D", "PARTNER", ("VN*T", "VN*T"), [("T", "650"), ("T", "350")], "1")):
            self.send("partner", x12("850", f"BEG*00*SA*{number}**20261128~PO1*1*300*MR***{codes[0]}~PO1*2*700*MR***{codes[1]}"))
            self.enter(number, customer, *lines)
            self.warehouse("945", f"W06*F*R{number}*20261203*{number}**S{number}~LX*1~W12*CC*9*9**MR**VN*T~N9*LI*10")
            path = self.directory / "partner" / "out" / f"856_notice_{number}.edi"
            wait_until(path.exists, 30, lambda: f"the ship notice: {self.hub.letters()}")
            self.assertIn(f"SN1*{expected}*9*MR", path.read_text(), number)

    def test_another_customers_order_with_the_same_number_stays_apart(self) -> None:
        self.send("partner", x12("850", "BEG*00*SA*A**20261128~PO1*1*300*MR***VN*T"))
        for number, customer in (("R", "RIVAL"), ("C", "C-100")):
            self.enter("A", customer, ("T", "300"))
            self.warehouse("945", f"W06*F*{number}*20261203*{number}**SA~LX*1~W12*CC*9*9**MR**VN*T~N9*LI*10")
            if customer == "RIVAL":
                self.expect("the posting", {"shipments/warehouse/R": True}, lambda: {
                    f"shipments/{key}": True for adapter, _, key in self.operations() if adapter == "books"})
                self.hub.client.request("DELETE", "/v1/collections/shipments/records/warehouse%2FR")
        wait_until((self.directory / "partner/out/856_notice_C.edi").exists, 30, "the ship notice")
        self.assertFalse((self.directory / "partner/out/856_notice_R.edi").exists())

    def test_a_shipping_advice_that_may_be_a_further_part_is_held(self) -> None:
        for request, header, second in (("A", "20261203***SA", "20261210***SA"), ("B", "20261203***SA", "20261203***SA"),
                                        ("C", "20261203*C1**SA", "20261203*C1**SB"), ("D", "20261203*D1**SA", "20261203*D1**SA")):
            self.warehouse("945", f"W06*F*{request}*{header}~LX*1~W12*CC*6*6**MR**VN*T")
            self.warehouse("945", f"W06*F*{request}*{second}~LX*1~W12*CC*4*4**MR**VN*T")
        self.assertEqual([one["lines"][0]["shipped"] for one in self.hub.records("shipments").values()], ["6", "6", "6", "6"])
        held = [one["trace"] for one in self.hub.letters().values() if one["adapter"] == "warehouse" and one["class"] == "conflict"]
        self.assertEqual(sorted(held), ["A", "B", "C", "D"])

    def test_marks_and_descriptions_of_a_shipping_advice_are_no_news(self) -> None:
        self.warehouse("945", "W06*F*A*20261203*A1**SA~LX*1~MAN*GM*00012345678901234567~W12*CC*6*6**MR**VN*T~G69*Twill")
        self.assertIn("warehouse/A1", self.hub.records("shipments"))
        self.assertEqual(self.notices("warehouse", "unmapped_segment"), [])

    def test_ordinary_reports_of_a_warehouse(self) -> None:
        self.warehouse("945", "W06*F*A*20261203*A1**SA~N9*CN*1~N9*CN*2~LX*1~N9*LT*L~W12*CC*6*6**MR**VN*T~W12*CU*4**4*MR**VN*D")
        shipment = self.hub.records("shipments")["warehouse/A1"]
        self.assertEqual((shipment["tracking"], shipment["extension"]["more_tracking"]), ("1", ["2"]))
        self.assertEqual([(one["lot"], one["shipped"]) for one in shipment["lines"]], [("L", "6"), ("L", "0")])
        self.warehouse("846", "BIA*00*DD*S*20261204~LIN*1*VN*T~QTY*17*10*RL~QTY*17*512.3*MR~N1*WH*North*92*N")
        stock = self.hub.records("stock_observations")["warehouse/S/1"]
        self.assertEqual((stock["quantity"], stock["unit"], stock["location"]), ("512.3", "MTR", "N"))

    def test_a_shipping_order_serves_one_order(self) -> None:
        self.put("shipments", "erp/R", {"shipment": "R", "order": "A", "status": "requested", "lines": [
            {"line": number, "order": number, "item": "T", "requested": "5", "unit": "MTR"} for number in "AB"]})
        self.await_letter("one_order_for_each_940")

    def test_edifact_lines(self) -> None:
        self.edifact("ORDERS", "BGM+220+A+9'LIN+1++T:SA'QTY+21:12,5:MTR'QTY+21:1:RO'PRI+AAA:2,5'SCC+1'QTY+113:5:MTR'DTM+2:20261215:102'"
                     "SCC+1'QTY+113:7,5:MTR'DTM+2:20261215:102'LIN+2++D:SA'SCC+1'QTY+21:8:MTR'DTM+2:20261216:102'LIN+3++E:SA+1:2'QTY+21:8")
        order = self.hub.records("orders")["partner-sftp/A"]
        self.assertEqual([(one["quantity"], one["unit"], one.get("price"), one["requested"]) for one in order["lines"]],
                         [("12.5", "MTR", "2.5", "2026-12-15"), ("8", "MTR", None, "2026-12-16")])
        self.assertEqual(order["extension"]["sublines"][0]["item"]["id"], "E")
        wait_until(lambda: "/lines/*/unexpected/*" in str(self.notices("partner-sftp", "unmapped_segment")), 30, "SCC is reported")
        self.edifact("ORDCHG", "BGM+230+C+4'RFF+ON:A'LIN+1+2+D:SA'RFF+LI::2")
        self.edifact("ORDCHG", "BGM+230+D+4'RFF+ON:A'LIN+1+1+T:SA'QTY+21:50:MTR")
        self.await_letter("already has that line")
        self.assertEqual([one["quantity"] for one in self.hub.records("orders")["partner-sftp/A"]["lines"]], ["12.5", "0"])

    def test_an_edifact_schedule_with_several_dates_is_held(self) -> None:
        self.edifact("ORDERS", "BGM+220+A+9'LIN+1++T:SA'QTY+21:9:MTR'SCC+1'QTY+113:5:MTR'DTM+2:20261215:102'"
                     "SCC+1'QTY+113:4:MTR'DTM+2:20270301:102")
        self.await_letter("several items match")
        self.assertEqual(self.hub.records("orders"), {})

    def test_a_comma_that_may_separate_thousands_is_rejected(self) -> None:
        self.edifact("ORDERS", "BGM+220+A+9'LIN+1++T:SA'QTY+21:1,250:MTR")
        self.await_letter("1,250")
        self.assertEqual(self.hub.records("orders"), {})

    def test_goods_that_were_not_ordered(self) -> None:
        self.put("items", "erp/PALLET", {"item": "PALLET", "unit": "EA"})
        for number, goods in (("A", "T~N9*LI*10~W12*CC*2*2**EA**VN*PALLET"), ("B", "D~N9*LI*10")):
            self.enter(number, "OTHER", ("T", "9"))
            self.warehouse("945", f"W06*F*{number}*20261203*{number}**S{number}~LX*1~W12*CC*9*9**MR**VN*{goods}")
        self.enter("C", "OTHER", ("T", "9"))
        self.put("shipments", "warehouse/C", {"shipment": "C", "order": "SC", "status": "shipped",
                                              "lines": [{"line": "10", "item": "D", "shipped": "9", "unit": "MTR"}]})
        self.expect("the postings", {"warehouse/A": ["T"], "warehouse/B": ["T"], "warehouse/C": ["T"]}, lambda: {
            key: [line["item"] for line in sent[0]["document"]["order_lines"]]
            for (adapter, _, key), sent in self.operations().items() if adapter == "books"})
        sent, = wait_until(lambda: [one for key, one in self.operations().items() if key[::2] == ("whole", "warehouse/A")], 30, "the copy")
        self.assertEqual([line["item"] for line in sent[0]["document"]["lines"]], ["T", "PALLET"])
        wait_until(lambda: self.hub.records("orders")["erp/SA"]["lines"][0].get("open") == "0", 30, "the order is shipped")
        self.assertEqual(self.hub.letters(), {})

    def test_the_lots_of_a_counter(self) -> None:
        for job, counts in (("RESET", (("1/L1", "300"), ("1/L2", "200"))), ("RUNS", (("1", "300"), ("1", "500")))):
            self.put("production_orders", f"erp/{job}", {"order": job, "item": "T", "quantity": "500", "unit": "MTR", "status": "firm"})
            for lot, (session, good) in zip(("L1", "L2"), counts):
                self.put("production_reports", f"mes/m/1/{job}/{lot}", {
                    "report": "m#1", "order": job, "machine": "m", "session": session, "lot": lot,
                    "cumulative": True, "good": good, "unit": "MTR"})
            self.expect("the output", {"good": "500"}, lambda: {"good": self.hub.records("production_orders")[f"erp/{job}"].get("good")})
        self.await_letter("shares its counting session")
        self.assertNotIn("RESET", str(self.hub.letters()))


if __name__ == "__main__":
    main()
