"""Recalls, searches and files in an untidy plant.

    python3 -m tests.system.answers.recall_test --build DIR
"""
import json
import pathlib
import shutil
import time
from unittest import mock

from tests.system.answers.answers_test import Plant, cells, gaps, table
from tests.system.lab.cases import run_tests
from tests.system.lab.contracts import declared_type
from tests.system.records.harness import OPTIONS, mainstay


def part(answer, name, *fields):
    return [tuple(row[field] for field in fields) for row in answer.details[name]]


def until(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.1)


class Recalls(Plant):
    def report(self, number, job, lot, used=None, **more):
        self.put("production_reports", number, report=number, order=job, good="1", unit="EA", lot=lot, **more,
                 consumed=[{"item": "F-02", "lot": "L1", "quantity": str(used), "unit": "EA"}] if used else [])

    def made(self, *lots):
        for lot in lots:
            self.move("PRODUCTION", "A", 1, "P", lot, reason="production")

    def remainders(self, lot="L1"):
        answer = self.client.recall(lot)
        self.assertEqual((answer.complete, answer.details["balanced"]), (not answer.details["remainders"],) * 2, answer.gaps)
        return part(answer, "remainders", "code", "document", "quantity")

    def test_jobs_must_account_for_all_issues(self):
        self.move("SUPPLIER", "A", 200)
        self.made("P1", "P2")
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
        self.assertEqual((gaps(answer), answer.details["balanced"]), ({"unknown_origins": ["L1"]}, False))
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
        answer = self.client.recall("L1")
        self.assertEqual((cells(answer, "customer", "quantity"), gaps(answer)),
                         ([("C-100", 2), ("C-100", 5), ("", 4)], {"unknown_customers": ["M6"]}))

    def test_moves_are_netted_by_direction(self):
        self.order("1")
        sale = {"reason": "ship", "order": "1", "shipment": "S1"}
        for lot, place, back, link in (("L1", "CUSTOMER", 5, "note"), ("L2", "CUSTOMER", 2, ""), ("L3", "ACME", 2, "extension")):
            wrong = self.move("A", place, 5, lot=lot, **sale)
            links = {"note": f"reverses {wrong}", "extension": {"reverses": wrong}}
            self.move(place, "A", back, lot=lot, **sale, **({link: links[link]} if link else {}))
            self.assertEqual(cells(self.client.recall(lot), "customer", "quantity"), [("C-100", 3)] * (back == 2), lot)
        self.move("A", "TRANSIT", 5, lot="L5", **sale)
        self.move("TRANSIT", "CUSTOMER", 5, lot="L5", **sale)
        self.assertEqual(cells(self.client.recall("L5"), "quantity"), [(5,)])

    def test_the_order_of_a_line_names_its_customer(self):
        self.move("SUPPLIER", "A", 50)
        self.ship("S1", "1", line={"lot": "L1", "order": "2"}, customer="C-1")
        self.ship("S2", "1", line={"order": "2"}, customer="C-1")
        self.move("A", "CUSTOMER", 1, shipment="S1")
        self.move("A", "CUSTOMER", 1, shipment="S2")
        self.assertEqual(gaps(self.client.recall("L1")), {"unknown_customers": ["S1", "S2"]})
        self.order("2", customer="C-2")
        self.assertEqual(cells(self.client.recall("L1"), "order", "customer"), [("2", "C-2")] * 2)

    def test_the_erps_copy_counts_once(self):
        self.move("SUPPLIER", "A", 50)
        self.ship("S1", "1", 10, line={"lot": "L1"}, customer="C-1")
        for quantity, expected in (("10", {}), ("9", {"differing_copies": ["wms/S1"]})):
            self.put("shipments", "erp/7", shipment="7", status="shipped", customer="C-1", extension={"copy_of": "S1"},
                     lines=[{"line": "1", "item": "F-02", "lot": "L1", "unit": "EA", "shipped": quantity}])
            answer = self.client.recall("L1")
            self.assertEqual((cells(answer, "key", "quantity"), gaps(answer)), ([("wms/S1", 10)], expected))
        self.ship("S1", "1", 10, "cancelled", line={"lot": "L1"})
        self.assertEqual(cells(self.client.recall("L1"), "key", "customer"), [("erp/7", "C-1")])

    def test_opening_stock_already_lacks_the_earlier_shipments(self):
        self.move("SUPPLIER", "A", 50, reason="opening", time="2020-02-01T08:00:00Z")
        self.move("A", "CUSTOMER", 1, shipment="S0")
        self.ship("S0", "1", 1, line={"lot": "L1"}, customer="C-1")
        self.ship("S1", "1", 2, line={"lot": "L1"}, customer="C-1", shipped_at="2020-01-20T08:00:00Z")
        self.ship("S2", "1", 3, line={"lot": "L1"}, customer="C-1")
        self.assertEqual(gaps(self.client.recall("L1")), {"opening_lots": ["L1"]})
        self.ship("S3", "1", 4, line={"lot": "L1"}, customer="C-1", shipped_at="2020-02-02T08:00:00Z")
        self.assertEqual([(one["code"], one["document"]) for one in self.client.recall("L1").details["remainders"]],
                         [("unbooked_shipments", "S3")])

    def test_moves_must_confirm_each_line_that_is_in_doubt(self):
        self.move("SUPPLIER", "A", 50)
        line = {"line": "1", "item": "F-02", "unit": "EA", "shipped": "10"}
        head = {"order": "1", "status": "shipped", "customer": "C-1"}
        self.put("shipments", "wms/S1", shipment="S1", **head, lines=[{**line, "lot": "L1"}, line])
        self.put("shipments", "erp/7", shipment="7", **head, lines=[{**line, "lot": "L1"}])
        self.move("A", "CUSTOMER", 10, shipment="S1")
        answer = self.client.recall("L1")
        self.assertEqual(gaps(answer), {"shipments_without_lot": ["S1"], "unbooked_shipments": ["L1"]})
        self.assertFalse(answer.details["balanced"])
        self.move("SUPPLIER", "CUSTOMER", 10, shipment="S1", lot="L2")
        self.put("shipments", "erp/8", shipment="8", **head, lines=[line, line], extension={"copy_of": "S1"})
        self.assertEqual(gaps(self.client.recall("L1")), {"unbooked_shipments": ["L1"]})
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

    def make(self, job, used, made):
        """Both are an item and its lot."""
        self.move("A", "PRODUCTION", 5, *used, reason="consumption", production_order=job)
        self.move("PRODUCTION", "A", 5, *made, reason="production", production_order=job)

    def test_a_lost_trail_leaves_a_gap(self):
        self.move("SUPPLIER", "A", 100)
        self.make("J1", ("F-02", "-"), ("P", "P1"))
        self.ship("S1", "1", line={"lot": "L1"}, customer="C-1")
        self.ship("S2", "1", line={"lot": "ｌ１ "})
        self.move("A", "CUSTOMER", 1, lot="l1")
        self.assertEqual(gaps(self.client.recall("L1")),
                         {"uses_without_lot": ["J1"], "unbooked_shipments": ["L1"], "unknown_origins": ["l1"]})
        self.report("R1", "J1", "P1", 5)
        self.move("A", "CUSTOMER", 1, shipment="S1")
        self.ship("S2", "1", line={"lot": "l1"})
        self.move("SUPPLIER", "A", 1, lot="l1")
        answer = self.client.recall("L1")
        self.assertEqual((gaps(answer), part(answer, "remainders", "code", "quantity")),
                         ({"unbooked_uses": ["L1"]}, [("unbooked_uses", "5")]))

    def test_products_include_subcontracted_goods_but_no_leftovers_or_namesakes(self):
        for day in (1, 2):
            self.move("SUPPLIER", "A", 9, "MILK", f"D{day}")
            self.make(f"J{day}", ("MILK", f"D{day}"), ("CURD", f"D{day + 1}"))
        self.move("A", "PRODUCTION", 5, "SALT", "Z", production_order="J1")
        self.move("PRODUCTION", "A", 1, "SALT", "Z", production_order="J1")
        self.move("SUPPLIER", "A", 1, "CUPS", "C", reason="receipt", production_order="J1")
        self.move("A", "SUPPLIER", 4, "MILK", "D1", production_order="J3")
        self.move("SUPPLIER", "A", 1, "POWDER", "P", reason="receipt", production_order="J3")
        self.put("production_orders", "old", order="J0", status="closed", item="X", quantity="1", unit="EA")
        self.cluster.run_tool("purge", "production_orders", "--key", "old", "--archive", self.cluster.directory / "archive")
        answer = self.client.recall("D1")
        self.assertEqual((sorted(answer.details["lots"]), gaps(answer)), (["D1", "D2", "P"], {}))
        self.make("J4", ("SALT", "Z"), ("BRINE", "D2"))
        answer = self.client.recall("D1")
        self.assertEqual((sorted(part(answer, "totals", "item")), gaps(answer)), ([("CURD",), ("MILK",), ("POWDER",)], {}))

    def test_purchased_goods_with_the_number_of_a_product_are_another_lot(self):
        self.move("SUPPLIER", "A", 50)
        self.make("J1", ("F-02", "L1"), ("BULK", "P1"))
        self.move("A", "SUPPLIER", 5, "BULK", "P1")
        self.put("production_orders", "J2", order="J2", status="closed", item="BULK", quantity="1", unit="EA")
        self.move("A", "PRODUCTION", 5, reason="consumption", production_order="J2")
        self.report("R2", "J2", "P2", 5)
        for lot in ("P1", "P2"):
            self.move("SUPPLIER", "A", 5, "PACK", lot)
        self.move("LOSS", "A", 5, "BASE", "P3", reason="return")
        self.move("A", "PRODUCTION", 5, "BASE", "P3", production_order="J1")
        self.move("PRODUCTION", "A", 4, "PACK", "P3", production_order="J1")
        for lot in ("P1", "P2", "P3"):
            self.ship(lot, "1", line={"item": "PACK", "lot": lot}, customer="C-1")
        answer = self.client.recall("L1")
        self.assertEqual((cells(answer, "lot"), gaps(answer)), ([("P3",)], {"lots_at_suppliers": ["P1"]}))

    def test_a_reference_tells_equal_order_numbers_apart(self):
        for system in ("erp", "shop"):
            self.order("1", system, customer=system, customer_reference=f"{system}-7")
        self.ship("S1", "1", line={"lot": "L1"}, customer_reference="shop-7")
        self.assertEqual(cells(self.client.recall("L1"), "customer"), [("shop",)])

    def test_boxes_outlast_their_size(self):
        def stock(lot):
            answer = self.send("GET", f"stock?units=base&lot={lot}")
            return [gap["code"] for gap in answer["gaps"]] or [row["quantity"] for row in answer["rows"]]
        self.put("locations", "B", location="B", type="bin")
        for size in ("12", "10"):
            self.put("items", "F-02", item="F-02", unit="EA", conversions=[{"unit": "BX", "quantity": size}])
            for lot in ("L1", "-") * (size == "12"):
                self.move("SUPPLIER", "A", 3, lot=lot, unit="BX", time="2020-01-01T10:00:00Z")
        for lot in ("L1", "-"):
            for target in ("LOSS", "B"):
                self.move("A", target, 1, lot=lot, unit="BX")
            self.assertEqual(stock(lot), ["12", "12"])
        self.assertEqual((self.remainders(), part(self.client.recall("L1"), "totals", "on_hand")), ([], [("24",)]))
        for lot, later in (("L1", ["changed_factors"]), ("-", ["50"])):
            self.move("SUPPLIER", "A", 5, lot=lot, unit="BX")
            self.assertEqual(stock(lot), ["changed_factors"])
            for source in "AB":
                self.move(source, "LOSS", 1, lot=lot, unit="BX")
            self.assertEqual(stock(lot), later)
        self.move("A", "LOSS", 5, unit="BX")
        self.assertEqual((stock("L1"), list(gaps(self.client.recall("L1")))), ([], ["changed_factors"]))

    def test_a_purge_counts_the_shipments_that_the_progress_counts(self):
        for number in "123":
            self.order(number)
        self.order("W4", "shop")
        self.order("4", customer_reference="W4", extension={"copy_of": "shop/W4"})
        self.ship("S1", "1", 9)
        self.ship("S2", "2", "10.04")
        self.ship("S3", "0", 10, line={"order": "3"})
        self.ship("S4", "W4", 10)
        self.assertIn("4 of orders, 3 of shipments",
                      self.cluster.run_tool("purge", "orders", "--before", "0s", "--archive", self.cluster.directory / "archive"))
        answer = self.client.orders(progress="partial")
        self.assertEqual((cells(answer, "order"), gaps(answer)), ([("1",)], {}))

    def test_a_lot_is_found_without_its_order_and_beside_a_sale(self):
        self.put("production_orders", "job", order="J1", status="firm", item="F-02", quantity="1", unit="EA")
        self.report("R1", "J1", "SO 7")
        self.assertLessEqual({"job", "R1"}, {event.get("key") for event in self.send("GET", "trace/SO%207")["events"]})
        self.put("orders", "sale", order="SO 7", status="confirmed", customer="C-1", lines=[])
        self.make("J1", ("A", "A1"), ("F-02", "SO 7"))
        self.assertEqual(cells(self.client.search("so\u30007"), "key"), [("sale",), ("R1",), ("M2",)])

    def test_a_reversed_mistake_leaves_no_trace(self):
        self.move("SUPPLIER", "A", 50)
        self.make("J1", ("F-02", "L1"), ("P", "P1"))
        for source, item, lot in (("LOSS", "P", "p1"), ("PRODUCTION", "Q", "P1")):
            self.move("A", source, 2, item, lot, reverses=self.move(source, "A", 2, item, lot, production_order="J2"))
        self.assertEqual(self.remainders(), [])

    def test_plans_reports_and_moves_must_agree(self):
        self.move("SUPPLIER", "A", 20)
        self.make("filling", ("F-02", "L1"), ("CAN", "L1"))
        self.assertEqual(self.remainders(), [])
        self.made("P1")
        self.report("R1", "J1", "P1", 6)
        self.assertEqual(self.remainders(), [("unbooked_uses", "J1", "6")])
        self.make("J1", ("F-02", "L1"), ("P", "P1"))
        self.move("SUPPLIER", "A", 5, lot="L2")
        self.make("J2", ("F-02", "L2"), ("P", "P2"))
        line = {"item": "F-02", "quantity": "5", "unit": "EA"}
        self.put("production_orders", "J2", order="J2", status="closed", inputs=[{**line, "lot": "L1"}], **line)
        answer = self.client.recall("L1")
        self.assertEqual((gaps(answer), part(answer, "remainders", "quantity")), ({"replaced_lots": ["J2"]}, [("1",)]))

    def test_a_purged_report_affects_only_the_lots_that_it_names(self):
        for n in "12":
            self.move("SUPPLIER", "A", 5, lot=f"L{n}")
            self.make(f"J{n}", ("F-02", f"L{n}"), ("P", f"P{n}"))
        self.report("R3", "J3", "P3", 1)
        self.cluster.run_tool("purge", "production_reports", "--key", "R3", "--archive", self.cluster.directory / "archive")
        self.assertEqual([gaps(self.client.recall(lot)) for lot in ("L1", "L2")], [{"purged": ["production_reports"]}, {}])

    def test_a_missed_scan_affects_only_the_lots_of_its_time(self):
        days = {"gone": "01-01", "left": "01-01", "written off": "01-01", "later": "03-03"}
        for lot, day in days.items():
            self.move("SUPPLIER", "A", 5, lot=lot, time=f"2020-{day}T10:00:00Z")
        self.move("A", "SUPPLIER", 5, lot="gone", reason="return", time="2020-02-28T10:00:00Z")
        self.move("A", "LOSS", 5, lot="written off", time="2020-02-01T10:00:00Z")
        self.move("SUPPLIER", "A", 5, lot="undated")
        self.move("A", "PRODUCTION", 1, lot="-", production_order="J1", time="2020-03-01T10:00:00Z")
        self.ship("S1", "1", shipped_at="2020-03-01T10:00:00Z")
        for _ in ("stored", "purged"):
            self.assertEqual([len(gaps(self.client.recall(lot))) for lot in (*days, "undated")], [0, 2, 2, 0, 2])
            self.cluster.run_tool("purge", "shipments", "--before", "0s", "--archive", self.cluster.directory / "archive")

    def test_the_rest_of_an_issue_can_stay_at_the_line(self):
        then = {"time": "2020-01-01T10:00:00Z"}
        self.move("SUPPLIER", "A", 5, **then)
        self.move("A", "PRODUCTION", 5, production_order="J1", **then)
        self.report("R1", "J1", "P1", **then)
        self.put("production_reports", "R2", report="R2", order="J2", good="1", unit="EA", time="2020-03-01T10:00:00Z",
                 consumed=[{"item": "F-02", "quantity": "2", "unit": "EA"}])
        self.move("PRODUCTION", "A", 1, "P", "P1", reason="production", production_order="J1", **then)
        self.assertEqual(gaps(self.client.recall("L1")), {"uses_without_lot": ["J2"]})
        self.cluster.run_tool("purge", "production_reports", "--key", "R2", "--archive", self.cluster.directory / "archive")
        self.assertEqual(gaps(self.client.recall("L1")), {"purged": ["production_reports"]})
        self.report("R1", "J1", "P1", 5, **then)
        self.assertEqual(gaps(self.client.recall("L1")), {})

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
            '[source]\npoll = "100ms"\ntypes = {shipment = {mapping = "wms_shipment.json", messages = "states", newer = "sequence"}}\n')
        until(lambda: list(gaps(self.client.recall("批12"))) == ["dead_letters"])
        (letter,) = gaps(self.client.recall("批12"))["dead_letters"]
        self.assertEqual(cells(self.client.search("S-9"), "key", "match"), [(letter, "rejected")])
        self.assertEqual((gaps(self.client.recall("批1")), gaps(self.client.stock())), ({}, {}))
        self.cluster.run_tool("flow", "pause", "wms")
        self.assertEqual((gaps(self.client.recall("批1")), gaps(self.client.stock())), ({"stopped_sources": ["wms"]}, {}))
        clerk = self.client_with(self.send("POST", "tokens", {"name": "clerk", "role": "reader", "collections": ["shipments"]})["token"])
        answer = clerk.search("S-9")
        self.assertEqual((answer.rows, gaps(answer)), ([], {"dead_letters": ["shipments"], "stopped_sources": ["shipments"],
                                                            "no_access": mock.ANY}))
        self.move("SUPPLIER", "A", 1, lot="5")
        self.assertIn("stopped_sources", gaps(self.client.search("5")))
        self.assertNotIn("dead_letters", gaps(self.client.recall("5")))
        (folder / "in/no-lot.ndjson").write_text('{"shipment": "S-8", "lines": [{"item": "F-02"}, {"item": "V", "lot": "V9"}]}\n')
        self.cluster.run_tool("flow", "resume", "wms")
        until(lambda: "dead_letters" in gaps(self.client.recall("5")))
        for item in "XY":
            self.move("SUPPLIER", "A", 1, item=item, lot=f"{item}1")
        (folder / "in/rows.csv").write_text("item,lot,time\nX,X2,never\nY,,never\n")
        until(lambda: "dead_letters" in gaps(self.client.recall("Y1")))
        self.assertNotIn("dead_letters", gaps(self.client.recall("X1")))
        (folder / "in/torn.ndjson").write_text('{"shipment": \n')
        until(lambda: list(gaps(self.client.recall("批1"))) == ["dead_letters"])

    def test_a_removed_adapter_counts_only_if_it_had_a_source_and_is_not_paused(self):
        shutil.copy("config/examples/adapters/postgres/wms_shipment.json", self.adapters)
        (self.adapters / "sink.json").write_text(json.dumps({
            "mapping": "sink", "version": 1, "effects": [{"type": "o", "key": "/order", "document": {"order": "/order"}}]}))
        for name, rest in (("sink", 'out = [{type = "o", name = "{key}.json", format = "json"}]\n'
                                    '[[export]]\ncollection = "orders"\nmapping = "sink.json"\nwhere = {}\n'),
                           ("wms", 'arrival = "rename"\nin = [{type = "a", pattern = "*", format = "ndjson"}]\n'
                                   '[source]\ntypes = {a = {mapping = "wms_shipment.json", messages = "events"}}\n')):
            (self.cluster.directory / name / "in").mkdir(parents=True)
            (self.cluster.directory / name / "out").mkdir()
            file = self.adapters / f"{name}.toml"
            file.write_text(f'kind = "file"\n[settings]\ndirectory = "{self.cluster.directory / name}"\n{rest}')
            until(lambda: self.send("GET", f"adapters/{name}", statuses=(200, 404)).get("paths"))
            file.unlink()
            until(lambda: self.send("GET", f"adapters/{name}")["state"] == "not_defined")
        self.assertEqual(gaps(self.client.stock()), {"stopped_sources": ["wms"]})
        self.cluster.run_tool(*self.client.stock().gaps[0]["text"].split("`")[1].split()[1:])
        self.assertEqual(gaps(self.client.stock()), {})


class ConnectedPlant(Plant):
    def connect(self, mapping, exported=None, more_types="", text=None):
        self.folder = self.cluster.directory / "wms"
        (self.folder / "in").mkdir(parents=True)
        (self.adapters / "in.json").write_text(text or pathlib.Path(f"config/examples/adapters/{mapping}.json").read_text())
        (self.adapters / "out.json").write_text(json.dumps({"mapping": "out", "version": 1, "effects": [
            {"type": "o", "key": "/_record/key", "revisions": True, "document": {"status": "/status", "customer": "/customer"}}]}))
        (self.adapters / "wms.toml").write_text(
            f'kind = "file"\n[settings]\ndirectory = "{self.folder}"\narrival = "rename"\nidentity = "content_and_time"\n'
            'in = [{type = "i", pattern = "*", format = "json", rows = "/rows", split = "row"}]\n'
            'out = [{type = "o", name = "{key}.json", format = "json"}]\n[source]\npoll = "100ms"\n'
            f'types = {{i = {declared_type("in.json", (self.adapters / "in.json").read_text())}{more_types}}}\n'
            + (f'[[export]]\ncollection = "{exported}"\nmapping = "out.json"\nwhere = {{}}\n' if exported else ""))

    def deliver(self, name, *rows, cut=None):
        (self.folder / "upload").write_text(json.dumps({"rows": rows})[:cut])
        file = (self.folder / "upload").rename(self.folder / "in" / name)
        until(lambda: not file.exists())


class Adapters(ConnectedPlant):
    def test_an_overlap_leaves_no_gap_but_an_unread_file_does(self):
        self.connect("postgres/wms_move")
        moves = [{"move": n, "item": "F-02", "from": "SUPPLIER", "to": "A", "quantity": "1", "unit": "EA"} for n in "123"]
        self.deliver("day", moves[0], cut=-5)
        self.deliver("day", moves[1])
        self.deliver("week", *moves)
        until(lambda: list(gaps(self.client.stock())) == ["quarantined_files"])
        for file in (self.folder / "quarantine").iterdir():
            file.unlink()
        until(lambda: self.client.stock().complete)
        self.assertEqual(cells(self.client.stock(), "quantity"), [(3,)])

    def test_an_unread_file_concerns_only_the_answers_of_its_type(self):
        shutil.copy("config/examples/adapters/postgres/wms_move.json", self.adapters)
        self.connect("file/shop_order", more_types=', m = {mapping = "wms_move.json", messages = "events"}')
        for name in ("day", "day.1.json"):
            self.deliver(name, {}, cut=-2)
        self.assertEqual((gaps(self.client.stock()), list(gaps(self.client.orders()))), ({}, ["dead_letters"]))

    def test_a_customer_depends_on_the_source_of_its_order(self):
        self.connect("file/shop_order")
        self.order("W-1")
        self.ship("S1", "W-1", line={"lot": "L1"})
        self.ship("S2", "W-1", line={"lot": "L2"}, customer="C-1")
        self.deliver("day", {"order_no": "W-1"})
        self.assertEqual(["dead_letters" in gaps(self.client.recall(lot)) for lot in ("L1", "L2")], [True, False])

    def test_steps_that_the_order_lacks_are_reported(self):
        self.connect("postgres/wms_move", "production_orders")
        self.deliver("empty")
        self.put("production_orders", "J", order="J", status="firm", item="A", quantity="9", unit="EA")
        for step in "12":
            self.put("production_reports", step, report=step, order="J", good="4", unit="EA", segment=step)
        until(lambda: "second machine or step" in str(self.send("GET", "collections/hub-letters/records")))

    def test_erasing_spares_the_document_of_a_longer_name(self):
        self.connect("postgres/wms_move", "orders")
        self.deliver("empty")
        self.order("1", customer="王明华")
        until(lambda: "acknowledged" in str(self.send("GET", "collections/hub-effects/records")))
        self.assertEqual([match["erased"] for match in self.send("POST", "erase", {"text": "王明"})["matches"]], [False, False])

    def test_a_release_covers_no_later_test_other_item_or_manual_hold(self):
        def report(name, lot, day, verdict="passed", **more):
            self.deliver(name, {"id": name, "lot": lot, "item": "A", "run": 1, "verdict": verdict, "time": f"2020-01-0{day}T10:00:00Z",
                                **more})

        def expect(lot, **fields):
            until(lambda: fields.items() <= self.send("GET", f"collections/lot_status/records/{lot}", statuses=(200, 404)).items())
        self.connect("mqtt/mes_quality", "lot_status")
        for lot, day, more in (("L1", 3, {}), ("L2", 1, {"item": "B"}), ("L3", 1, {"sample": "2"}), ("L4", 1, {})):
            report(f"{lot}-release", lot, 2, run=2, disposition="released")
            report(f"{lot}-failure", lot, day, "failed", **more)
            expect(lot, status="released" if lot == "L4" else "rejected")
        self.cluster.run_tool("patch", "lot_status", "L4", '{"status": "hold"}')
        expect("L4", status="hold", derived=False)
        report("routine", "L4", 4)
        report("barrier", "L5", 4, "hold")
        expect("L5", status="hold")
        expect("L4", status="hold")
        self.cluster.run_tool("patch", "lot_status", "L4", '{"status": "unknown"}')
        self.cluster.run_tool("patch", "lot_status", "L5", '{"expires": "2030-01-01"}')
        report("decision", "L5", 5, run=2, disposition="released")
        for lot in ("L4", "L5"):
            expect(lot, status="released", derived=True)
        self.put("lot_status", "L6", lot="L6", status="rejected")
        report("first", "L/7", 1)
        expect("L%252F7", status="released")
        self.put("lot_status", "L/7", lot="L/7", status="hold", reason="complaint")
        expect("L%252F7", status="hold")
        report("density", "L6", 6)
        self.cluster.run_tool("patch", "lot_status", "L1", '{"status": "released"}')
        expect("L1", status="rejected")
        self.put("lot_status", "L/7", lot="L/7", status="unknown")
        expect("L%252F7", status="released")
        expect("L6", status="rejected")
        until(lambda: [row["value"]["subject"] for row in self.send("GET", "collections/hub-letters/records")["records"]
                       if row["value"]["state"] == "parked"] == ["L1", "L2", "L6"])


class Files(Plant):
    def load(self, collection, content, *options, check=True):
        file = pathlib.Path(self.cluster.directory, f"{collection}.csv")
        file.write_text(content)
        return self.cluster.run_tool("import", collection, file, *options, check=check)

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
        plan = self.load("items", items + "B-2,,,pieces\nB-3,,,\n", "--key=item", "--dry-run", check=False)
        self.assertIn("1 records into items, and refuse 2", plan.stdout)
        self.load("items", items, "--key=item")
        self.assertEqual(self.client.collection("items").get("B-1").value, {"item": "B-1", "description": "", "unit": "C62"})
        self.client.collection("stock_moves").patch_declaration({"schema": {"type": "object"}})  # As earlier releases declared it.
        stock = 'id,quantity,item,lot,unit,reverses,from,to\nO-1,%s,B-1,-,C62,,"{""location"":""SUPPLIER""}","{""location"":""A""}"\n'
        self.assertIn("and refuse 1", self.load("stock_moves", stock % -5, "--as-json=from,to", "--dry-run", check=False).stdout)
        self.load("stock_moves", stock % 5, "--as-json=from,to")
        self.assertEqual(cells(self.client.stock(), "quantity"), [(5,)])

    def test_corrections_reach_dated_opening_stock(self):
        for size in ("120", "12"):
            self.put("items", "B", item="B", unit="C62", conversions=[{"unit": "BX", "quantity": size}])
        ledger = self.client.ledger("stock_moves")
        for quantity in (1000, 10):
            ledger.post(mainstay.Entry(str(quantity), quantity, {"item": "B", "lot": "-", "unit": "BX"}, {"location": "SUPPLIER"},
                                       {"location": "A"}, {"reason": "opening", "time": "2020-01-01T08:00:00Z"}))
        ledger.post(ledger.find("1000").reversal("back", {}))
        self.assertEqual(cells(self.client.stock(units="base"), "quantity"), [(1200,)])
        self.cluster.run_tool("flow", "factors", "B", "--drop", "BX=120")
        answer = self.client.stock(at="2020-01", zone="UTC", units="base")
        self.assertEqual((cells(answer, "quantity"), gaps(answer)), ([(120,)], {}))

    def test_an_undated_reversal_counts_from_the_commit_of_its_original(self):
        ledger = self.client.ledger("stock_moves")
        ledger.post(mainstay.Entry("1", 5, {"item": "B", "lot": "-", "unit": "BX"}, {"location": "SUPPLIER"}, {"location": "A"}, {}))
        for number in range(70):  # These codes must not hide the ERP's factor.
            self.put("items", f"PIC{number}/SN", item=f"PIC{number}/SN", unit="C62")
        self.put("items", "erp/B", item="B", unit="C62", conversions=[{"unit": "BX", "quantity": "12"}])
        self.assertEqual(cells(self.client.stock(units="base"), "quantity"), [(60,)])
        ledger.post(ledger.find("1").reversal("back", {}))
        self.assertEqual(cells(self.client.stock(at=ledger.find("1").time.isoformat()), "quantity"), [])

    def test_migrated_stock_keeps_its_units_and_doubts_its_dates(self):
        ledger = self.client.ledger("coils")
        ledger.declare(["item", "location", "uom"])
        for unit, data in (("TNE", {"reason": "opening"}), ("KGM", {"extension": {"day": "31.12.2020"}})):
            ledger.post(mainstay.Entry(unit, 5, {"item": "B", "uom": unit}, {"location": "SUPPLIER"}, {"location": "A"}, data))
        self.assertEqual(self.send("GET", "stock?ledger=coils&by=item")["count"], 2)
        gaps = self.send("GET", "stock?ledger=coils&at=2020-12&zone=UTC")["gaps"]
        self.assertLessEqual({"undated_entries", "unreadable_times"}, {gap["code"] for gap in gaps})

    def test_a_migrated_order_needs_its_earlier_shipments(self):
        line = {"line": "1", "item": "B", "unit": "TNE", "shipped": "30"}
        self.put("orders", "M", order="M", status="released", customer="K", lines=[{**line, "quantity": "100"}])
        for year, progress in (("2100", "unknown"), ("2020", "partial")):
            self.put("shipments", year, shipment=year, order="M", status="shipped", shipped_at=year + "-01-01T08:00:00Z", lines=[line])
            self.assertEqual(self.send("GET", "orders?customer=K")["rows"][0]["progress"], progress)

    def test_a_ledger_without_locations_reports_netted_stock(self):
        ledger = self.client.ledger("bins")
        ledger.declare(["item", "lot", "bin"])
        ledger.post(mainstay.Entry("1", 5, {"item": "B", "lot": "L"}, {"bin": "SUPPLIER"}, {"bin": "A"}))
        for past in ("", "&at=2100-01&zone=UTC"):
            self.assertIn("no_locations", str(self.send("GET", "stock?ledger=bins&by=item" + past)["gaps"]))
            self.assertEqual(self.send("GET", "stock?ledger=bins&by=item,bin" + past)["gaps"], [])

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
