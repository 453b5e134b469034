"""Files that repeat their names, show an earlier state, or have only a part of a record."""
import itertools
import json
import os
import re
import time

from tests.system.examples.examples_test import EXAMPLES, OPTIONS, main
from tests.system.examples.plant import ExamplePlant
from tests.system.lab.process import wait_until

SERIAL = itertools.count(1)
DEPOT = """kind = "file"
units = {u = "C62"}
source.poll = "100ms"
source.types.move = {mapping = "wms_move.json", messages = "events"}
source.types.count = {mapping = "mes_production.json", messages = "states", newer = "sequence"}
export = [{collection = "stock_moves", mapping = "erp_moved.json", input = "instruction"}]
[[reconcile]]
name = "stock"
mapping = "shop_level.json"
collection = "stock_moves"
balances = true
where = {"/location" = "SHOP"}
every = "200ms"
settle = "100ms"
[[reconcile]]
name = "jobs"
mapping = "mes_job_shown.json"
collection = "production_orders"
every = "200ms"
settle = "100ms"
[settings]
arrival = "rename"
in = [{type = "move", pattern = "move*", format = "json"}, {type = "count", pattern = "count*", format = "json"}]
out = [{type = "stock_move", name = "{key}.json", format = "json"}]
observe = [{kind = "stock", directory = "held", pattern = "stock*", format = "json"},
           {kind = "jobs", directory = "held", pattern = "jobs*", format = "json"}]
"""


class DailyFiles(ExamplePlant):
    def open_depot(self) -> None:
        for name in ("in", "held"):
            (self.directory / "depot" / name).mkdir(parents=True)
        self.start(OPTIONS.build, {"depot": f'{DEPOT}directory = "{self.directory / "depot"}"\n'})

    def read(self, adapter: str, name: str, text: str) -> None:
        self.deliver(adapter, name, text)
        wait_until(lambda: not (self.directory / adapter / "in" / name).exists(), 30, "the file is read")

    def move(self, **more: str) -> None:
        self.read("depot", "move.json", json.dumps({"move": f"M{next(SERIAL)}", "item": "A", "lot": "", "from": "SUPPLIER", "to": "SHOP",
                                                    "quantity": "5", "unit": "C62", **more}))

    def show(self, name: str, written: float, **row: str) -> None:
        path = self.directory / "next"
        path.write_text(json.dumps([row]))
        os.utime(path, (written, written))
        path.rename(self.directory / "depot/held" / f"{name}.json")

    def expect_run(self, name: str, **expected: object) -> None:
        self.expect(name, expected, lambda: {field: self.hub.records("hub-reconciliations").get(f"depot/{name}", {}).get(field)
                                             for field in expected})

    def test_stock_is_compared_at_the_time_of_its_file(self) -> None:
        self.open_depot()
        self.move(time="2023-01-01T08:00:00Z")
        self.move()
        wait_until(lambda: len(self.hub.effects()) == 2, 30, "equal moves from files of one name are both sent")
        self.move(time="2023-11-14T00:00:00Z")  # It has only the day of the stock file.
        self.show("stock", 1_700_000_000, sku="A", qty="5", unit="Stk")
        self.expect_run("stock", equal=1, open=0, verified_through="2023-11-14T22:13:20.000Z")
        self.show("stock", 1_700_000_001, sku="A", qty="4", unit="Stk")
        self.expect_run("stock", equal=0, open=1)

    def test_a_key_from_the_message_id_loses_no_move_silently(self) -> None:
        mapping = json.loads(self.files["erp_moved.json"])
        mapping["effects"][0]["key"] = "/data/origin/id"
        self.files["erp_moved.json"] = json.dumps(mapping)
        self.open_depot()
        self.move()
        self.move()
        wait_until(lambda: "same operation key" in str(self.hub.letters()), 30, "a dead letter")

    def test_a_job_is_found_by_its_number(self) -> None:
        self.open_depot()
        self.put("production_orders", "erp/J/1", {"order": "J-1", "item": "7", "quantity": "5", "unit": "C62", "status": "firm"})
        for item, differing in (("7", 0), ("7.0", 1)):
            self.show("jobs", time.time(), order="J-1", item=item, quantity="5.000", unit="EA")
            self.expect_run("jobs", compared=1, equal=1 - differing, open=differing)

    def test_a_corrected_count_keeps_the_sequence_that_older_releases_compare(self) -> None:
        self.open_depot()
        # The fourth count is late. The fifth lacks the sum of the corrections, as it does after an older release has run.
        for second, good, corrected, total in ((1, 400, 0, 400), (3, 300, 200, 300), (4, 310, 200, 310), (2, 405, 0, 310),
                                               (5, 350, 0, 350), (6, 340, 20, 340)):
            self.read("depot", "count.json", json.dumps({"device": "d", "session": "s", "order": "J-1", "good": good,
                                                         "time_ms": 1_700_000_000_000 + 1000 * second,
                                                         **({"corrected": corrected} if corrected else {})}))
            report, = self.hub.records("production_reports").values()
            self.assertEqual((total, str(total)), (int(report["good"]), report["origin"]["sequence"]))
            self.assertEqual(total in (300, 310, 340), "extension" in report)

    def test_changing_a_contract_sends_nothing_and_a_second_part_is_then_held(self) -> None:
        def define(identity: str, shipment: str) -> dict[str, str]:
            return {"depot": f'kind = "file"\nsource = {{poll = "100ms", types = {{shipment = {shipment}}}}}\n'
                             f'export = [{{collection = "shipments", where = {{}}}}]\n'
                             f'[settings]\ndirectory = "{self.directory / "depot"}"\n'
                             f'arrival = "rename"\nidentity = "{identity}"\nin = [{{type = "shipment", pattern = "*", format = "json"}}]\n'
                             'out = [{type = "shipments", name = "{key}.json", format = "json"}]\n'}

        def ship(quantity: str) -> None:
            self.read("depot", "part.json", json.dumps({"shipment": "S", "order": "O", "state": "shipped", "time": "2026-01-01T08:00:00Z",
                                                        "lines": [{"line": 1, "item": "A", "quantity": quantity, "unit": "C62"}]}))

        (self.directory / "depot/in").mkdir(parents=True)
        self.start(OPTIONS.build, define("content", '{mapping = "wms_shipment.json", messages = "states", newer = "sequence"}'))
        self.put("orders", "erp/O", {"order": "O", "status": "confirmed",
                                     "lines": [{"line": "1", "item": "A", "quantity": "100", "unit": "C62"}]})
        ship("60")
        wait_until(self.operations, 30, "the shipment is sent")
        before = [self.hub.records(name).keys() for name in ("hub-effects", "hub-inbox")], self.hub.records("shipments")
        epoch = self.hub.records("hub-adapters")["depot"]["epoch"]
        self.install(define("content_and_time",
                            '{mapping = "wms_shipment.json", messages = "states", newer = "arrival", fixed = ["/lines/*/shipped"]}'))
        wait_until(lambda: self.hub.records("hub-adapters")["depot"]["epoch"] != epoch, 30, "the adapter has the new definition")
        self.hub.client.request("POST", "/v1/adapters/depot/sweep", {})
        wait_until(lambda: any(one["state"] == "done" for one in self.hub.records("hub-commands").values()), 30, "the resync ends")
        self.assertEqual(before, ([self.hub.records(name).keys() for name in ("hub-effects", "hub-inbox")], self.hub.records("shipments")))
        self.assertTrue(self.hub.ask("/v1/orders?open=true")["complete"])

        ship("40")
        self.assertEqual(["conflict"], [one["class"] for one in self.hub.letters().values()])
        self.assertEqual(before[1], self.hub.records("shipments"))
        self.assertFalse(self.hub.ask("/v1/orders?open=true")["complete"])

    def material(self, *units: tuple[str, int, int]) -> None:
        rows = "".join("<E1MARMM><MEINH>{}</MEINH><UMREZ>{}</UMREZ><UMREN>{}</UMREN></E1MARMM>".format(*unit) for unit in units)
        self.read("sap", "MATMAS.xml", f"<MATMAS05><IDOC><EDI_DC40><DOCNUM>{next(SERIAL):016}</DOCNUM></EDI_DC40><E1MARAM>"
                                       f"<MATNR>4711</MATNR><MEINS>CT</MEINS>{rows}</E1MARAM></IDOC></MATMAS05>")

    def test_partial_and_late_idocs(self) -> None:
        self.start(OPTIONS.build, {"sap": self.definition("sap")})
        self.material(("CT", 1, 1), ("PCE", 1, 12))
        self.material(("BX", 5, 2))
        self.material()
        for unit, quantity in (("C62", "24"), ("BX", "2")):
            self.hub.client.request("POST", "/v1/collections/stock_moves/entries", json.dumps(
                {"id": unit, "item": "4711", "lot": "-", "unit": unit, "quantity": quantity, "from": {"location": "SUPPLIER"},
                 "to": {"location": "A"}, "data": {"reason": "receipt"}}))
        row, = self.hub.ask("/v1/stock?item=4711&units=base")["rows"]
        self.assertRegex(row["quantity"], r"^7(\.0+)?$")
        self.read("sap", "ORDERS.xml", (EXAMPLES / "sap/samples/ORDERS_12345.xml").read_text())
        delivery = (EXAMPLES / "sap/samples/DELVRY_80001234.xml").read_text()
        self.read("sap", "DELVRY_2.xml", delivery.replace("3</DOCNUM", "4</DOCNUM").replace("48.000", "6"))
        self.assertEqual({}, self.hub.letters())
        self.read("sap", "DELVRY_1.xml", delivery)
        self.assertEqual("6", self.hub.records("shipments")["sap/80001234"]["lines"][0]["requested"])
        self.put("shipments", "wms/S", {"shipment": "80001234", "order": "12345", "status": "shipped", "shipped_at": "2025-03-04T08:00:00Z",
                                        "lines": [{"line": "10", "item": "4711", "lot": lot, "shipped": "3", "unit": "C62"}
                                                  for lot in "AB"]})
        sent, = wait_until(lambda: list(self.directory.glob("sap/out/WHSCON*.xml")), 30, "the confirmation")
        self.assertEqual(["900001", "000010", "900002", "000010"], re.findall(r"<(?:POSNR|HIPOS)>(\d+)", sent.read_text()))

    def test_a_long_confirmation_has_each_item_and_lot_once(self) -> None:
        self.start(OPTIONS.build, {"sap": self.definition("sap")})
        self.material(("CT", 1, 1), ("BX", 5, 1))
        rest = [str(number) for number in range(4, 900)]
        lines = [{"line": "1"}, {"line": "2", "lot": "A"}, {"line": "1"}, {"line": "2", "lot": "A", "unit": "BX"},
                 {"line": "3"}, {"line": "3", "lot": "A"}, *({"line": number, "lot": "A"} for number in rest)]
        self.put("shipments", "wms/S", {"shipment": "8", "order": "1", "status": "shipped", "shipped_at": "2025-03-04T08:00:00Z",
                                        "lines": [{"item": "4711", "shipped": "3", "unit": "CT", **line} for line in lines]})
        sent, = wait_until(lambda: list(self.directory.glob("sap/out/WHSCON*.xml")), 30, lambda: f"a confirmation: {self.hub.letters()}")
        self.assertEqual([("1", "6"), ("2", "18"), *((number, "3") for number in ("3", "900004", *rest))],
                         re.findall(r"(?s)<POSNR>0*(\d+).*?<LFIMG>([^<]+)", sent.read_text()))


if __name__ == "__main__":
    main()
