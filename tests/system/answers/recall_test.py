"""Recalls, searches and files in an untidy plant.

    python3 -m tests.system.answers.recall_test --build DIR
"""
import json
import pathlib
import shutil
import time

from tests.system.answers.answers_test import Plant, cells, gaps, table
from tests.system.lab.cases import run_tests
from tests.system.records.harness import OPTIONS


def part(answer, name, *fields):
    return [tuple(row[field] for field in fields) for row in answer.details[name]]


class Recalls(Plant):
    def report(self, number, job, lot, used=None, **more):
        self.put("production_reports", number, report=number, order=job, good="1", unit="EA", lot=lot, **more,
                 consumed=[{"item": "F-02", "lot": "L1", "quantity": str(used), "unit": "EA"}] if used else [])

    def remainders(self, lot="L1"):
        answer = self.client.recall(lot)
        self.assertEqual((answer.complete, answer.details["balanced"]), (not answer.details["remainders"],) * 2, answer.gaps)
        return part(answer, "remainders", "code", "document", "quantity")

    def test_jobs_must_account_for_all_issues(self):
        self.move("SUPPLIER", "A", 200)
        self.move("A", "PRODUCTION", 100, reason="consumption")
        for number, used in (("R1", 30), ("R2", 50)):
            self.report(number, "J1", "P1", used, cumulative=True)
        self.report("R0", "J1", "P1", 50, segment="20")
        line = {"item": "F-02", "quantity": "50", "unit": "EA"}
        self.put("production_orders", "J4", order="J4", status="planned", lot="P4", inputs=[{**line, "lot": "L1"}], **line)
        self.assertEqual(self.remainders(), [("untraced_lots", "", "50")])
        self.assertIn("L1 (50 EA)", self.client.recall("L1").gaps[0]["text"])
        self.move("PRODUCTION", "A", 10, reason="return")
        self.report("R3", "J2", "P2", 40)
        self.assertEqual(self.remainders(), [])
        wrong = self.move("A", "PRODUCTION", 7, production_order="J3")
        self.assertEqual(self.remainders(), [("untraced_lots", "J3", "7")])
        self.report("R4", "J3", "P3")
        self.assertIn("P3", self.client.recall("L1").details["lots"])
        self.move("PRODUCTION", "A", 7, reverses=wrong)
        self.assertCountEqual(self.client.recall("L1").details["lots"], ["L1", "P1", "P2", "P4"])
        self.move("PRODUCTION", "A", 5, lot="P1", reason="production")
        self.move("A", "PRODUCTION", 5, lot="P1", reason="consumption")
        self.assertEqual(self.remainders(), [("untraced_lots", "", "5")])

    def test_shipments_must_account_for_all_departures_in_any_unit(self):
        self.order("1")
        self.ship("S1", "1", 2, line={"lot": "L1", "unit": "BX"})
        answer = self.client.recall("L1")
        self.assertEqual((answer.complete, answer.details["balanced"]), (True, False))
        self.move("SUPPLIER", "A", 100)
        self.move("A", "CUSTOMER", 24, shipment="S1")
        self.assertIn("unconverted_units", gaps(self.client.recall("L1")))
        self.put("items", "erp/F-02", item="F-02", unit="EA", conversions=[{"unit": "BX", "quantity": "12"}])
        self.move("CUSTOMER", "A", 3, reason="return", order="1")
        self.move("A", "TRANSIT", 1, unit="BX")
        self.assertEqual(self.remainders(), [])
        answer = self.client.recall("L1")
        self.assertEqual(part(answer, "totals", "shipped", "returned", "in_transit", "on_hand"), [("24", "3", "12", "67")])
        self.assertEqual(part(answer, "returns", "customer", "quantity"), [("C-100", "3")])
        self.assertEqual(answer.details["customers"][0]["totals"], [{"item": "F-02", "unit": "EA", "shipped": "24", "returned": "3"}])
        self.move("A", "CUSTOMER", 5, shipment="S1")
        self.move("A", "CUSTOMER", 4)
        self.assertEqual(self.remainders(), [("unlisted_deliveries", "", "4"), ("unlisted_deliveries", "S1", "5")])

    def test_moves_are_netted_by_direction(self):
        self.order("1")
        sale = {"reason": "ship", "order": "1", "shipment": "S1"}
        for lot, place, back, link in (("L1", "CUSTOMER", 5, "note"), ("L2", "CUSTOMER", 2, ""), ("L3", "ACME", 2, "extension"),
                                       ("L4", "ACME", 2, "")):
            wrong = self.move("A", place, 5, lot=lot, **sale)
            links = {"note": f"reverses {wrong}", "extension": {"reverses": wrong}}
            self.move(place, "A", back, lot=lot, **sale, **({link: links[link]} if link else {}))
            self.assertEqual(cells(self.client.recall(lot), "customer", "quantity"), [("C-100", 3)] * (back == 2), lot)
        self.move("A", "TRANSIT", 5, lot="L5", **sale)
        self.move("TRANSIT", "CUSTOMER", 5, lot="L5", **sale)
        self.assertEqual(cells(self.client.recall("L5"), "quantity"), [(5,)])

    def test_the_order_of_a_line_names_its_customer(self):
        self.ship("S1", "1", line={"lot": "L1", "order": "2"}, customer="C-1")
        self.ship("S2", "1", line={"order": "2"}, customer="C-1")
        self.move("A", "CUSTOMER", 1, shipment="S2")
        self.assertEqual(gaps(self.client.recall("L1")), {"unknown_customers": ["S1", "S2"]})
        self.order("2", customer="C-2")
        self.assertEqual(cells(self.client.recall("L1"), "order", "customer"), [("2", "C-2")] * 2)

    def test_the_erps_copy_counts_once(self):
        self.ship("S1", "1", 10, line={"lot": "L1"}, customer="C-1")
        for quantity, expected in (("10", {}), ("9", {"differing_copies": ["wms/S1"]})):
            self.put("shipments", "erp/7", shipment="7", status="shipped", customer="C-1", extension={"copy_of": "S1"},
                     lines=[{"line": "1", "item": "F-02", "lot": "L1", "unit": "EA", "shipped": quantity}])
            answer = self.client.recall("L1")
            self.assertEqual((cells(answer, "key", "quantity"), gaps(answer)), ([("wms/S1", 10)], expected))
        self.ship("S1", "1", 10, "cancelled", line={"lot": "L1"})
        self.assertEqual(cells(self.client.recall("L1"), "key", "customer"), [("erp/7", "C-1")])

    def test_moves_must_confirm_each_line_that_is_in_doubt(self):
        line = {"line": "1", "item": "F-02", "unit": "EA", "shipped": "10"}
        head = {"order": "1", "status": "shipped", "customer": "C-1"}
        self.put("shipments", "wms/S1", shipment="S1", **head, lines=[{**line, "lot": "L1"}, line])
        self.put("shipments", "erp/7", shipment="7", **head, lines=[{**line, "lot": "L1"}])
        self.move("A", "CUSTOMER", 10, shipment="S1")
        answer = self.client.recall("L1")
        self.assertEqual(gaps(answer), {"shipments_without_lot": ["S1"], "repeated_shipments": ["erp/7", "wms/S1"]})
        self.assertFalse(answer.details["balanced"])
        self.move("A", "CUSTOMER", 10, shipment="S1", lot="L2")
        self.put("shipments", "erp/8", shipment="8", **head, lines=[line, line], extension={"copy_of": "S1"})
        self.assertEqual(self.remainders(), [])
        self.client.collection("shipments").delete("erp/8")
        self.move("A", "CUSTOMER", 10, shipment="7")
        self.assertEqual(self.remainders(), [])

    def test_a_purge_affects_only_its_own_lots_and_its_customer(self):
        self.cluster.run_tool("collection", "declare", "parties", "--standard")
        self.put("parties", "erp/C-100", party="C-100")
        for n in "12":
            self.order(n, status="closed")
            self.ship(f"S{n}", n, line={"lot": f"L{n}"})
            self.move("SUPPLIER", "A", 1, lot=f"L{n}")
            self.move("A", "CUSTOMER", 1, lot=f"L{n}", shipment=f"S{n}")
        self.cluster.run_tool("purge", "orders", "--key", "erp/1", "--archive", self.cluster.directory / "archive")
        self.assertEqual(["purged" in gaps(self.client.recall(lot)) for lot in ("L1", "L2", "L3")], [True, False, True])
        self.assertIn("purged", gaps(self.client.search("C-100")))

    def test_names_and_search_stay_within_the_tokens_rights(self):
        self.cluster.run_tool("collection", "declare", "parties", "--standard")
        self.put("parties", "erp/C-100", party="C-100", name="Müller 华东机械")
        self.put("items", "F-02", item="F-02", unit="EA", description="Gear pump", gtin="02000000000015")
        self.order("SO-1")
        self.ship("S1", "SO-1", line={"lot": "批1"}, tracking="SF123")
        self.move("SUPPLIER", "A", 1, lot="批1")
        sales = self.client_with(self.send("POST", "tokens", {"name": "sales", "role": "reader", "collections": ["orders"]})["token"])
        for text, keys in (("MÜLLER", ["erp/C-100"]), ("华东", ["erp/C-100"]), ("PUMP", ["F-02"]), ("2000000000015", ["F-02"]),
                           ("sf123", ["wms/S1"]), ("批1", ["wms/S1", "M1"]), ("批", [])):
            self.assertEqual(cells(self.client.search(text), "key", "match"), [(key, "field") for key in keys], text)
            self.assertEqual(sales.search(text).rows, [])
        self.assertEqual(self.client.orders().details["names"],
                         {"items": {"F-02": "Gear pump"}, "parties": {"C-100": "Müller 华东机械"}, "locations": {}})
        self.assertNotIn("names", sales.orders().details)
        self.assertRegex(self.cluster.run_tool("recall", "批1", "--names"), "F-02 +Gear pump")
        self.assertEqual(table(self.client.csv("stock", {"names": True}))[0]["item_name"], "Gear pump")
        self.client.collection("orders").patch_declaration({"indexes": []})
        self.assertEqual(cells(sales.search("C-100"), "key"), [("erp/SO-1",)])

    def until(self, condition):
        deadline = time.monotonic() + 60
        while not condition():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.1)

    def test_missing_messages_make_only_their_own_answers_partial(self):
        folder = self.cluster.directory / "wms"
        (folder / "in").mkdir(parents=True)
        (folder / "in/day.ndjson").write_text(json.dumps({
            "shipment": "S-9", "order": "SO-9", "state": "shipped", "time": "2026-11-28T09:00:00Z",
            "lines": [{"line": 1, "item": "F-02", "lot": "批12", "quantity": "-5", "unit": "EA"}]}) + "\n")
        shutil.copy("config/examples/adapters/postgres/wms_shipment.json", self.adapters)
        (self.adapters / "wms.toml").write_text(
            f'kind = "file"\n[settings]\ndirectory = "{folder}"\narrival = "rename"\n'
            'in = [{type = "shipment", pattern = "*.ndjson", format = "ndjson", split = "row"}, '
            '{type = "shipment", pattern = "*.csv", format = "csv", split = "row"}]\n'
            '[source]\npoll = "100ms"\ntypes = {shipment = "wms_shipment.json"}\n')
        self.until(lambda: list(gaps(self.client.recall("批12"))) == ["dead_letters"])
        (letter,) = gaps(self.client.recall("批12"))["dead_letters"]
        self.assertEqual(cells(self.client.search("S-9"), "key", "match"), [(letter, "rejected")])
        self.assertEqual((gaps(self.client.recall("批1")), gaps(self.client.stock())), ({}, {}))
        self.cluster.run_tool("flow", "pause", "wms")
        self.assertEqual((gaps(self.client.recall("批1")), gaps(self.client.stock())), ({"stopped_sources": ["wms"]}, {}))
        clerk = self.client_with(self.send("POST", "tokens", {"name": "clerk", "role": "reader", "collections": ["shipments"]})["token"])
        answer = clerk.search("S-9")
        self.assertEqual((answer.rows, gaps(answer)), ([], {"dead_letters": ["shipments"], "stopped_sources": ["shipments"]}))
        self.move("SUPPLIER", "A", 1, lot="5")
        self.assertNotIn("dead_letters", gaps(self.client.recall("5")))
        (folder / "in/no-lot.ndjson").write_text('{"shipment": "S-8", "lines": [{"item": "F-02"}, {"item": "V", "lot": "V9"}]}\n')
        self.cluster.run_tool("flow", "resume", "wms")
        self.until(lambda: "dead_letters" in gaps(self.client.recall("5")))
        for item in "XY":
            self.move("SUPPLIER", "A", 1, item=item, lot=f"{item}1")
        (folder / "in/rows.csv").write_text("item,lot,time\nX,X2,never\nY,,never\n")
        self.until(lambda: "dead_letters" in gaps(self.client.recall("Y1")))
        self.assertNotIn("dead_letters", gaps(self.client.recall("X1")))
        (folder / "in/torn.ndjson").write_text('{"shipment": \n')
        self.until(lambda: list(gaps(self.client.recall("批1"))) == ["dead_letters"])

    def test_a_removed_adapter_counts_only_if_it_had_a_source_and_is_not_paused(self):
        shutil.copy("config/examples/adapters/postgres/wms_shipment.json", self.adapters)
        (self.adapters / "sink.json").write_text(json.dumps({
            "mapping": "sink", "version": 1, "effects": [{"type": "o", "key": "/order", "document": {"order": "/order"}}]}))
        for name, rest in (("sink", 'out = [{type = "o", name = "{key}.json", format = "json"}]\n'
                                    '[[export]]\ncollection = "orders"\nmapping = "sink.json"\n'),
                           ("wms", 'arrival = "rename"\nin = [{type = "a", pattern = "*", format = "ndjson"}]\n'
                                   '[source]\ntypes = {a = "wms_shipment.json"}\n')):
            (self.cluster.directory / name / "in").mkdir(parents=True)
            (self.cluster.directory / name / "out").mkdir()
            file = self.adapters / f"{name}.toml"
            file.write_text(f'kind = "file"\n[settings]\ndirectory = "{self.cluster.directory / name}"\n{rest}')
            self.until(lambda: self.send("GET", f"adapters/{name}", statuses=(200, 404)).get("paths"))
            file.unlink()
            self.until(lambda: self.send("GET", f"adapters/{name}")["state"] == "not_defined")
        self.assertEqual(gaps(self.client.stock()), {"stopped_sources": ["wms"]})
        self.cluster.run_tool(*self.client.stock().gaps[0]["text"].split("`")[1].split()[1:])
        self.assertEqual(gaps(self.client.stock()), {})


class Files(Plant):
    def load(self, collection, content, *options):
        file = pathlib.Path(self.cluster.directory, f"{collection}.csv")
        file.write_text(content)
        return self.cluster.run_tool("import", collection, file, *options)

    def test_the_numbers_of_a_column_have_one_type(self):
        self.send("PUT", "collections/tests", {"description": "Measurements"})
        columns = {"value": ["20", "20.40"], "width": ["19", "-23.75"], "lot": ["'4711", "'1.5"], "batch": ["'12", "'0012"],
                   "note": ["'DEC-26", "PO 7;=6*7"]}
        for row in range(2):
            self.put("tests", f"T{row}", **{name: column[row].lstrip("'") for name, column in columns.items()})
        for command, prefix in (("list tests --csv", "value."), ("export tests --format csv --spreadsheet", "")):
            content = self.cluster.run_tool(*command.split())
            self.assertEqual({name: [row[prefix + name] for row in table(content.encode())] for name in columns}, columns)
            self.assertIn('"PO 7;=6*7"', content)

    def test_import_fits_rows_to_the_schema(self):
        items = "item,gtin,description,unit\nB-1,,,C62\n"
        self.assertIn("1 records into items, and refuse 2", self.load("items", items + "B-2,,,pieces\nB-3,,,\n", "--key=item", "--dry-run"))
        self.load("items", items, "--key=item")
        self.assertEqual(self.client.collection("items").get("B-1").value, {"item": "B-1", "description": "", "unit": "C62"})
        self.client.collection("stock_moves").patch_declaration({"schema": {"type": "object"}})  # As earlier releases declared it.
        stock = 'id,quantity,item,lot,unit,reverses,from,to\nO-1,%s,B-1,-,C62,,"{""location"":""SUPPLIER""}","{""location"":""A""}"\n'
        self.assertIn("and refuse 1", self.load("stock_moves", stock % -5, "--as-json=from,to", "--dry-run"))
        self.load("stock_moves", stock % 5, "--as-json=from,to")
        self.assertEqual(cells(self.client.stock(), "quantity"), [(5,)])

    def test_a_bare_collection_can_become_the_standard_one(self):
        self.assertRaisesRegex(RuntimeError, "declare parties --standard", self.load, "parties", "party\nC-1\n")
        for options, status in (((), 201), (("--standard",), 400)):
            self.cluster.run_tool("collection", "declare", "parties", *options)
            self.send("PUT", f"collections/parties/records/{status}", {"role": "friend"}, [status])

    def test_the_tool_lists_more_orders_than_one_answer_holds(self):
        self.client.collection("orders").patch_declaration({"schema": None})
        for number in range(40):
            self.order(f"SO-{number}", lines=[{"line": "x" * 900_000, "item": "F-02", "quantity": "1", "unit": "EA"}])
        self.send("GET", "orders", statuses=[413])
        self.assertEqual(self.cluster.run_tool("orders").count("SO-"), 40)


if __name__ == "__main__":
    run_tests(OPTIONS)
