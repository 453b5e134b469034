"""Asks one real node about records that were written without any adapter. flows/business_test.py compares with the sample plant.

    python3 -m tests.system.answers.answers_test --build DIR
"""
import csv
import datetime
import io
import json
import pathlib
import re
import shlex
import subprocess
import unittest
from decimal import Decimal
from unittest import mock

from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.records.harness import OPTIONS, mainstay


def table(content):
    return list(csv.DictReader(io.StringIO(content.decode("utf-8-sig"), newline="")))


def gaps(answer):
    assert answer.complete == (not answer.gaps)
    return {gap["code"]: gap["names"] for gap in answer.gaps}


def cells(answer, *names):
    return [tuple(row[name] for name in names) for row in answer.rows]


class Plant(unittest.TestCase):
    def setUp(self):
        directory = scratch.make("answers")
        self.addCleanup(scratch.remove, directory)
        self.adapters = pathlib.Path(directory, "adapters").resolve()
        self.adapters.mkdir()
        self.cluster = Cluster(directory, 1, OPTIONS.build, {"adapters.directory": str(self.adapters)}, token="mst_answers1_" + "a" * 43)
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.http, self.client, self.moves = self.cluster.client(), self.client_with(self.cluster.token), 0
        self.addCleanup(self.http.close)
        for name in ("items", "locations", "orders", "order_responses", "shipments", "production_orders", "production_reports",
                     "stock_moves"):
            declaration = json.loads(pathlib.Path(f"schemas/records/{name}.json").read_text(encoding="utf-8"))
            self.send("PUT", f"collections/{name}", {key: one for key, one in declaration.items() if key not in ("name", "relations")})
        self.put("locations", "wms/A", location="A", type="bin")

    def client_with(self, token):
        client = mainstay.Client(self.cluster.endpoints, token=token, ca=self.cluster.ca and str(self.cluster.ca), timeout=60)
        self.addCleanup(client.close)
        return client

    def send(self, method, path, body=None, statuses=(200, 201)):
        response = self.http.request(method, "/v1/" + path, body and json.dumps(body, indent=1), self.cluster.authorization())
        self.assertIn(response.status, statuses, f"{path}: {response.body[:400]}")
        return response.json()

    def put(self, collection, key, **value):
        """The stored text has spaces and escape sequences."""
        self.send("PUT", f"collections/{collection}/records/{key.replace('/', '%2F')}", value)

    def move(self, source, target, quantity, item="F-02", lot="L1", unit="EA", new_lot=None, reverses=None, **data):
        self.moves += 1
        self.send("POST", "collections/stock_moves/entries", {
            "id": f"M{self.moves}", "item": item, "unit": unit, "quantity": str(quantity), "from": {"location": source, "lot": lot},
            "to": {"location": target, "lot": new_lot or lot}, "data": data, **({"reverses": reverses} if reverses else {})})
        return f"M{self.moves}"

    def order(self, number, system="erp", **more):
        self.put("orders", f"{system}/{number}", **{"order": number, "status": "confirmed", "customer": "C-100", "lines": [
            {"line": "10", "item": "F-02", "quantity": "10.000", "unit": "EA"}], **more})

    def ship(self, number, order, quantity=1, status="shipped", line=None, **more):
        self.put("shipments", f"wms/{number}", shipment=number, order=order, status=status, **more, lines=[
            {"line": "1", "order_line": "10", "item": "F-02", "unit": "EA", "shipped": str(quantity), **(line or {})}])


class Answers(Plant):
    def test_stock_counts_only_what_is_on_hand(self):
        self.put("locations", "wms/BUYERS", location="客户", type="customer")
        self.put("locations", "wms/ACME", location="ACME", parent="客户")
        self.move("SUPPLIER", "A", 100)
        self.move("SUPPLIER", "A", "2.5", unit="KGM")
        self.move("PRODUCTION", "A", 7, lot="L2")
        self.move("A", "ACME", 7)
        for when in ({}, {"at": "2199-01", "zone": "UTC"}):
            answer = self.client.stock("F-02", **when)
            self.assertEqual(cells(answer, "location", "unit", "quantity"), [("A", "EA", 100), ("A", "KGM", Decimal("2.5"))])
            self.assertEqual(gaps(answer), {})
            self.assertEqual(cells(self.client.stock(lot="L2", by=["item"], **when), "quantity"), [(7,)])
            self.assertEqual(cells(self.client.stock(location="客户", **when), "location_type", "quantity"), [("customer", 7)])
            self.assertEqual(self.client.stock(all=True, **when).count, 6)
        self.assertEqual(self.send("GET", "stock?dimensions[unit]=KGM")["count"], 1)
        self.move("A", "SHED", 1)
        self.assertEqual(gaps(self.client.stock()), {"untyped_locations": ["SHED"]})
        self.assertRegex(table(self.client.csv("stock"))[-1]["item"], "^INCOMPLETE.*SHED")
        with self.assertRaisesRegex(RuntimeError, "incomplete"):
            self.cluster.run_tool("stock")

    def test_a_month_ends_in_the_plants_zone_and_includes_late_postings(self):
        for quantity, time in ((1, "15:59:59.9999"), (2, "16:00:00"), (4, "21:59:59"), (8, "22:00:00")):
            self.move("SUPPLIER", "A", quantity, time=f"2024-03-31T{time}Z")  # Berlin's summer time began that morning.
        self.move("SUPPLIER", "A", 16)
        for at, zone, quantity in (("2024-03", "Asia/Shanghai", 1), ("2024-03", "Europe/Berlin", 7), ("2024-12", "+08:00", 15),
                                   (datetime.date(2024, 3, 31), "UTC", 15), ("2024-04-01T00:00:00+08:00", None, 3), ("2199-01", "Z", 31)):
            self.assertEqual(cells(self.client.stock(at=at, zone=zone), "quantity"), [(quantity,)], (at, zone))
        self.assertEqual(self.client.stock(at="2024-03", zone="Europe/Berlin").details,
                         {"until": "2024-03-31T22:00:00.000Z", "late": 3, "undated": 1})
        self.assertEqual(self.client.stock(at="2024-03", zone="UTC", basis="commit").rows, [])

    def test_progress_follows_from_shipments_and_responses(self):
        self.put("items", "erp/F-02", item="F-02", unit="EA", conversions=[{"unit": "CS", "quantity": "5"}])
        for number in "123456":
            self.order(number, revision=2, ordered=f"2026-11-0{number}")
        self.order("7", status="cancelled")
        self.order("8", customer="100")
        self.ship("S1", "1", 10, "picked")
        self.ship("S2", "2", 4)
        self.ship("S3", "3", 2, line={"unit": "CS"})
        self.ship("S4", "8", 10, line={"order": "4"})
        for number, revision in (("5", 2), ("6", 1)):
            self.put("order_responses", number, order=number, revision=revision, answer="refused",
                     lines=[{"line": "10", "cancelled": "10"}])
        for _ in ("with indexes", "without"):
            answer = self.client.orders("C-100", open=True)
            self.assertEqual(cells(answer, "order", "progress", "percent"),
                             [("1", "unshipped", 0), ("2", "partial", 40), ("6", "unshipped", 0)])
            self.assertEqual((gaps(answer), answer.rows[1]["lines"][0]["open"]), ({}, 6))
            self.assertEqual(self.client.orders(count=True).details["counts"], {"unshipped": 3, "partial": 1, "shipped": 2, "cancelled": 2})
            self.assertEqual(cells(self.client.orders("100"), "order"), [("8",)])
            for name in ("orders", "shipments", "order_responses"):
                self.client.collection(name).patch_declaration({"indexes": []})
        dated = self.client.orders(since="2026-11-02", until="2026-11-03", item="F-02")
        self.assertEqual((dated.count, gaps(dated)), (2, {"undated_orders": ["erp/7", "erp/8"]}))
        page = self.client.orders(open=True, limit=2)
        rest = self.client.orders(open=True, limit=2, after=page.details["next"])
        self.assertEqual((page.complete, rest.complete, cells(rest, "order")), (False, True, [("6",), ("8",)]))
        self.order("3", system="shop")
        self.ship("S5", "1", line={"unit": "KGM"})
        self.assertEqual(gaps(self.client.orders(open=True)), {"unknown_progress": ["erp/1", "erp/3", "shop/3"]})

    def test_each_line_is_due_on_its_own_local_date(self):
        east = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=14))).date()
        early = str(east - datetime.timedelta(days=1))
        self.order("1", requested=early, lines=[{"line": "1", "item": "A", "quantity": "1", "unit": "EA"},
                                                {"line": "2", "item": "B", "quantity": "1", "unit": "EA", "requested": "2199-01-01"}])
        for zone, count in (("<+14>-14", "1"), ("<-12>+12", "0")):
            with mock.patch.dict("os.environ", TZ=zone):
                self.assertEqual(self.cluster.run_tool("orders", "--overdue", "--count").strip(), count)
        rows = table(self.client.csv("orders", {"names": True, "today": east}))
        self.assertEqual([(row["due"], row["overdue"]) for row in rows], [(early, "true"), ("2199-01-01", "false")])
        self.assertEqual(self.client.orders(overdue=True, today=east, item="B").rows, [])
        self.order("2")
        self.assertEqual((gaps(self.client.orders(overdue=True)), gaps(self.client.orders())), ({"unknown_due_dates": ["erp/2"]}, {}))

    def test_an_order_that_began_partial_lacks_its_first_shipments(self):
        self.order("begun", status="partial")
        self.ship("begun", "begun")
        self.assertEqual(gaps(self.client.orders(open=True)), {"unknown_progress": ["erp/begun"]})

    def test_frozen_returned_and_repeated_lines_stay_visible(self):
        line = {"line": "10", "item": "F-02", "quantity": "10", "unit": "EA", "extension": {"shipped": "0"}}
        self.order("frozen", lines=[{**line, "cancelled": "10", "extension": {"blocked": True}}])
        for number in ("lagging", "returned"):
            self.order(number, lines=[line])
            self.ship(number, number, 10)
        self.move("CUSTOMER", "A", 10, reason="return", shipment="returned", extension={"owed_again": True})
        self.assertEqual(gaps(self.client.orders(open=True)), {})
        for number, quantity in (("generous", "11"), ("twice", "20")):
            self.order(number, lines=[line, {**line, "line": "20"}])
            self.put("shipments", number, shipment=number, order=number, status="shipped",
                     lines=[{"line": "10", "item": "F-02", "unit": "EA", "shipped": quantity}])
        self.assertEqual(dict(cells(self.client.orders(open=True), "order", "progress")),
                         {"frozen": "unshipped", "generous": "partial", "twice": "partial", "returned": "unshipped"})

    def test_a_bin_without_a_record_may_be_in_any_warehouse(self):
        self.put("locations", "W", location="W", type="warehouse")
        self.move("SUPPLIER", "TENT", 1)
        self.assertEqual([gaps(self.client.stock(location=area)) for area in "WA"], [{"unknown_locations": ["TENT"]}, {}])

    def test_a_purge_changes_no_open_order(self):
        def purge(*options):
            before = self.client.orders(open=True).rows
            self.cluster.run_tool("purge", "orders", *options, "--archive", self.cluster.directory / "archive")
            self.assertEqual(self.client.orders(open=True).rows, before)
            return [row["key"] for row in self.send("GET", "collections/shipments/records")["records"]]
        for system in ("erp", "shop"):
            self.order("1", system, customer=system)
            self.ship(f"1-{system}", "1", 10 if system == "erp" else 3, customer=system)
            self.order("2", system, status="closed")
        self.ship("2", "2", status="requested")
        self.assertEqual(purge("--key", "erp/1"), ["wms/1-shop", "wms/2"])
        self.ship("3", "3", 10)
        self.order("3", status="partial")
        self.order("W4", "shop", status="closed")
        self.ship("4", "W4", 6)
        self.order("4", customer_reference="PO 9", extension={"copy_of": "W4"})
        self.order("5")
        self.ship("5", "0", 10, line={"order": "5"})
        self.assertEqual(purge("--before", "0s"), ["wms/1-shop", "wms/3", "wms/4"])

    def test_a_purge_takes_the_orders_that_the_list_calls_finished(self):
        line = {"line": "10", "item": "F-02", "quantity": "9", "unit": "EA"}
        other = {**line, "line": "20", "item": "G"}
        frozen = {**other, "cancelled": "9", "extension": {"blocked": True}}
        self.order("frozen", lines=[line, frozen])
        self.order("exported", derived=True, lines=[{**line, "status": "closed", "shipped": "9"}, {**frozen, "status": "closed"}])
        self.order("rest", lines=[{**line, "quantity": "10", "cancelled": "1", "extension": {"shipped": "9"}}])
        self.order("short", lines=[line, {**other, "status": "closed"}])
        self.order("response")
        self.put("order_responses", "1", order="response", answer="accepted", lines=[{"line": "10", "cancelled": "1"}])
        for number in ("frozen", "exported", "rest", "short", "response"):
            self.ship(number, number, 9)
        before = self.client.orders(open=True).rows
        self.cluster.run_tool("purge", "orders", "--before", "0s", "--archive", self.cluster.directory / "archive")
        self.assertEqual((self.client.orders().rows, [row["order"] for row in before]), (before, ["exported", "frozen"]))

    def test_past_stock_knows_the_reversals_of_mappings(self):
        dated = self.move("SUPPLIER", "A", 9, time="2020-01-01T10:00:00Z")
        undated = self.move("SUPPLIER", "A", 5, reason="opening")
        self.move("A", "SUPPLIER", 4, note=f"reverses {dated}")
        for quantity, expected in ((2, {"undated_entries": [undated]}), (3, {})):
            last = self.move("A", "SUPPLIER", quantity, extension={"reverses": undated})
            answer = self.client.stock(at="2020-01", zone="UTC")
            self.assertEqual((cells(answer, "quantity"), gaps(answer)), ([(5,)], expected))
        self.move("SUPPLIER", "A", 3, reverses=last)
        self.assertEqual(gaps(self.client.stock(at="2020-01", zone="UTC")), {"undated_entries": [undated]})

    def test_the_reversal_of_a_missing_entry_counts_as_an_entry(self):
        undated = self.move("SUPPLIER", "A", 5, reason="opening", extension={"reverses": "before-go-live"})
        self.assertEqual(gaps(self.client.stock(at="2020-01", zone="UTC")), {"undated_entries": [undated]})

    def test_names_match_in_any_case(self):
        self.send("PUT", "collections/notes", {"description": "Notes"})
        for number, name in enumerate(("Łódź", "Groß Jörg", "Şahin Yıldız", "Nguyễn", "Ёлкин", "Νικος")):
            self.put("items", str(number), item=str(number), unit="EA", description=name.upper())
            self.put("notes", str(number), signed={name.upper(): "today"})
            self.assertEqual(cells(self.client.search(name), "key"), [(str(number),)])
            self.assertEqual([(one["collection"], one["key"]) for one in self.send("POST", "erase", {"text": name})["matches"]],
                             [("items", str(number)), ("notes", str(number))])
        self.assertEqual(self.send("POST", "erase", {"text": "sign"})["matches"], [])
        self.send("PUT", "collections/offers", {"schema": {"type": "object", "required": ["price"]}})
        self.put("offers", "1", price=5)
        self.assertEqual(self.send("POST", "erase", {"text": "Price"})["matches"], [])

    def test_an_operator_sees_replaced_factors(self):
        for size in ("120", "12"):
            self.put("items", "erp/F-02", item="F-02", unit="EA", conversions=[{"unit": "BX", "quantity": size}])
        self.move("SUPPLIER", "A", 2, unit="BX", time="2020-01-01T10:00:00Z")
        self.assertEqual(self.send("GET", "stock?units=base")["rows"][0]["quantity"], "240")
        self.assertRegex(self.cluster.run_tool("flow", "factors", "erp/F-02"), "BX +120 +EA")

    def test_an_old_response_closes_nothing_but_the_erp_can(self):
        self.order("1")
        self.put("order_responses", "1", order="1", answer="accepted", lines=[{"line": "10", "ordered": "5"}])
        self.ship("S1", "1", 5)
        self.order("2", lines=[{"line": "10", "item": "F-02", "quantity": "1", "unit": "EA", "status": "closed"}])
        self.assertEqual(cells(self.client.orders(), "progress"), [("partial",), ("closed",)])

    def test_a_recall_follows_production_and_the_ledger(self):
        for source, lot in (("SUPPLIER", "原料"), ("PRODUCTION", "L1"), ("PRODUCTION", "L2"), ("PRODUCTION", "L3")):
            self.move(source, "A", 5, lot=lot)
        self.move("A", "PRODUCTION", 1, reason="consumption", production_order="J2")
        job = {"item": "F-02", "quantity": "1", "unit": "EA"}
        self.put("production_orders", "1", order="J1", status="firm", lot="L1", inputs=[{**job, "lot": "原料"}], **job)
        self.put("production_reports", "1", report="1", order="J2", good="1", unit="EA", lot="L2", consumed=[{**job, "lot": "L1"}])
        self.move("A", "PRODUCTION", 1, lot="L2", reason="consumption", production_order="J3")
        self.move("PRODUCTION", "A", 1, lot="L3", reason="production", production_order="J3")
        self.move("A", "A", 2, lot="L3", new_lot="L4")
        self.move("A", "A", 1, lot="L4", new_lot="L3")
        self.order("1")
        self.ship("S1", "1", line={"lot": "L4"})
        self.move("A", "CUSTOMER", 1, lot="L4")
        self.ship("S2", "2", status="picked", line={"lot": "L1"}, customer="C-2")
        self.ship("S3", "3", status="cancelled", line={"lot": "L1"}, customer="C-3")
        self.ship("S4", "4", line={"lot": "OTHER"}, customer="C-4")
        self.ship("S5", "5", customer="C-5")
        self.move("A", "CUSTOMER", 1, lot="L2", shipment="S5")
        self.move("CUSTOMER", "A", 1, reverses=self.move("A", "CUSTOMER", 1, shipment="S6"))
        answer = self.client.recall("原料")
        self.assertEqual(cells(answer, "shipment", "lot", "customer"), [("S1", "L4", "C-100"), ("S2", "L1", "C-2"), ("S5", "L2", "C-5")])
        self.assertEqual((gaps(answer), [one["customer"] for one in answer.details["customers"]]), ({}, ["C-100", "C-5"]))
        self.assertEqual(self.client.recall("L3").details["lots"], ["L3", "L4"])
        self.assertFalse(self.client.recall("L9").details["known"])
        self.assertIn(b"INCOMPLETE", self.client.csv("recall", {"lot": "L9"}))
        self.move("A", "TRUCK", 1, reason="ship", shipment="S2")
        self.assertEqual([row["status"] for row in self.client.recall("L1").rows if row["customer"] == "C-2"], ["shipped"])
        self.move("A", "PRODUCTION", 1, lot="L3", production_order="J9")
        self.move("A", "CUSTOMER", 1, lot="L3", shipment="S7")
        self.assertEqual(gaps(self.client.recall("L3")), {"untraced_lots": ["L3"], "unknown_customers": ["S7"]})

    def test_a_shipment_without_a_lot_makes_the_recall_of_its_item_partial(self):
        self.move("SUPPLIER", "A", 9)
        self.ship("S1", "1")
        self.ship("S2", "2", line={"item": "F-03"})
        self.ship("S3", "3", status="requested")
        self.ship("S4", "4", 0)
        self.move("A", "CUSTOMER", 1, lot="-", shipment="S1")
        self.assertEqual(gaps(self.client.recall("L1")), {"shipments_without_lot": ["S1"]})
        self.move("SUPPLIER", "A", 1, lot="L2")
        self.move("A", "CUSTOMER", 1, lot="L2", shipment="S1")
        self.assertEqual(gaps(self.client.recall("L1")), {})

    def test_a_reported_lot_has_the_item_of_its_production_order(self):
        self.put("production_orders", "1", order="J1", status="firm", item="F-02", quantity="1", unit="EA")
        self.put("production_reports", "1", report="1", order="J1", good="1", unit="EA", lot="L1")
        self.ship("S1", "1")
        self.assertEqual(gaps(self.client.recall("L1")), {"shipments_without_lot": ["S1"], "unknown_origins": ["L1"]})

    def test_answers_are_partial_from_a_purge_until_the_import_of_its_archive(self):
        for number in "12":
            self.order(f"SO-{number}", status="closed", customer_reference=f"PO {number}")
        self.ship("S1", "SO-1", line={"lot": "L1"})
        archive = self.cluster.directory / "archive"

        def partial():
            answers = (self.client.orders(), self.client.recall("L1"), *map(self.client.search, ("SO-1", "PO 1", "C-100", "SO-2")))
            return ["purged" in gaps(answer) for answer in answers]
        self.cluster.run_tool("purge", "orders", "--key", "erp/SO-1", "--archive", archive)
        self.assertEqual(partial(), [True] * 5 + [False])
        for name in ("shipments", "orders"):
            self.cluster.run_tool("import", name, archive / f"{name}.ndjson")
        self.assertEqual(partial(), [False] * 6)

    def test_a_purge_spares_unrelated_answers(self):
        self.put("items", "erp/F-02", item="F-02", unit="EA", description="Gear pump")
        for number, year in (("7", 2026), ("70", 2020)):
            self.order(f"SO-{number}", status="closed", ordered=f"{year}-03-01")
            self.ship(f"S{number}", f"SO-{number}", line={"lot": f"L{number}"})
            self.move("SUPPLIER", "A", 1, lot=f"L{number}")
        self.cluster.run_tool("purge", "orders", "--key", "erp/SO-70", "--archive", self.cluster.directory / "archive")
        for path, spared, affected in (("search?q=", "pump", "C-100"), ("search?q=", "L7", "L70"), ("search?q=", "SO-7", "SO-"),
                                       ("orders?key=erp/", "SO-7", "SO-70"), ("orders?from=", "2020-03-02", "2020-03-01")):
            self.assertEqual([self.send("GET", path + text)["complete"] for text in (spared, affected)], [True, False], spared)

    def test_search_access_and_the_manual(self):
        self.put("items", "erp/F-02", item="F-02", unit="EA")
        self.order("SO-000004", customer_reference="PO 000004")
        self.order("SO-000005", system="shop")
        self.ship("S1", "SO-000004", line={"lot": "L000001"})
        self.move("SUPPLIER", "A", 5, lot="L000001", time="2026-11-01T00:00:00Z")
        for number, found in ((" so-000004 ", [("erp/SO-000004", "key"), ("wms/S1", "index")]), ("F-02", [("erp/F-02", "key")]),
                              ("PO 000004", [("erp/SO-000004", "index")]), ("M1", [("M1", "key")]), ("none", []),
                              ("ｓＯ－０００００５", [("shop/SO-000005", "key")]),
                              ("SO-", [("erp/SO-000004", "prefix"), ("shop/SO-000005", "prefix")])):
            self.assertEqual(cells(self.client.search(number), "key", "match"), found)
        self.assertEqual(gaps(self.client.search("C-100", limit=1)), {"limit": ["orders"]})

        commands = re.findall(r"(?m)^\$ mainstay ([^>\n]*)", pathlib.Path("docs/answers.md").read_text(encoding="utf-8"))
        for command, output in zip(commands, ("EA +5", "F-02,A,bin,EA,5", "partial +10", "S1 +shipped +C-100", "erp/SO-000004", "^2$"),
                                   strict=True):
            self.assertRegex(self.cluster.run_tool(*shlex.split(command)), output)

        sales = self.client_with(self.send("POST", "tokens", {"name": "sales", "role": "reader", "collections": ["orders"]})["token"])
        self.assertEqual(cells(sales.search("SO-000004"), "collection"), [("orders",)])
        self.assertEqual(cells(sales.orders(), "percent"), [(0,), (0,)])
        self.assertEqual(sales.recall("L000001").rows, [])
        for answer in (sales.orders(), sales.recall("L000001")):
            self.assertIn("shipments", gaps(answer)["no_access"])
        for route in ("stock", "collections/shipments/records"):
            self.assertRaises(mainstay.Forbidden, sales.csv, route)

    def test_what_is_not_understood_is_refused(self):
        for path in ("stock?itme=A", "stock?item=", "stock?by=colour", "stock?dimensions[colour]=red", "stock?item=A&dimensions[item]=B",
                     "stock?at=2026-11", "stock?at=2026-13&zone=UTC", "stock?at=2026-11&zone=Mars", "stock?format=xls", "orders?open=yes",
                     "orders?status=open", "orders?from=1.2.2026", "recall", "recall?lot=%FF", "search?q=%20",
                     *("collections/orders/records?" + query for query in (
                         "where[/stauts]=a", "where[status]=a", "where=a", "where[/lines/item]=a", "where[/origin/sytem]=a",
                         "where[/status]=a&deleted=true", "count=true&limit=1", "count=true&format=csv"))):
            self.send("GET", path, statuses=[400])

    def test_csv_keeps_text_as_text_and_amounts_as_numbers(self):
        self.order("007", customer="华东机械", customer_reference='=1+1,"x"\n', origin={"system": "erp"},
                   extension={"quantity": "-1-1", "id": 1234567890123456789, "a.b": 1, "a": {"b": 2}})
        self.move("SUPPLIER", "A", "1.5", lot="1.10")
        content = self.client.csv("orders")
        self.assertTrue(content.startswith(b"\xef\xbb\xbf"))
        self.assertLessEqual({"order": "'007", "customer": "华东机械", "customer_reference": '\'=1+1,"x"\n', "open": "10"}.items(),
                             table(content)[0].items())
        nested = {"origin.system": "erp", "extension.quantity": "'-1-1", "extension.id": "'1234567890123456789", "extension.[a.b]": "1",
                  "extension.a.b": "2"}
        for command, expected in (("export orders --format csv --spreadsheet --flatten", nested),
                                  ("list orders --csv", {"value." + name: cell for name, cell in nested.items()}),
                                  ("ledger entries stock_moves --csv", {"entry.to.location": "A"}),
                                  ("ledger balances stock_moves location=SUPPLIER --csv", {"lot": "'1.10", "quantity": "-1.500000"})):
            (row,) = table(self.cluster.run_tool(*command.split()).encode())
            self.assertLessEqual(expected.items(), row.items())

    def test_answers_continue_over_many_slices(self):
        padding = {"text": "x" * 500_000}
        for number in range(20):
            self.order(str(number), extension=padding, priority=number % 2)
            self.ship(f"S{number}", str(number), 10 - number % 2, line={"lot": "L1"}, extension=padding)
            self.move("SUPPLIER", "A", 1, extension=padding)
        self.assertEqual(cells(self.client.stock(at="2199-01", zone="UTC"), "quantity"), [(20,)])
        self.assertEqual((self.client.orders(open=True).count, self.client.recall("L1").count), (10, 20))
        orders = self.client.collection("orders")
        self.assertEqual((orders.count(), orders.count({"/priority": 1}), orders.count({"/priority": "1"})), (20, 10, 0))
        self.assertEqual([one.key for one in orders.list(index="customer", value="C-100", where={"/order": "9"})], ["erp/9"])

    def test_current_stock_and_csv_continue_over_many_balances(self):
        for item in range(36):
            self.send("POST", "collections/stock_moves/entries", {"entries": [
                {"id": f"{item}-{lot}", "item": f"I{item}", "lot": str(lot), "unit": "EA", "quantity": "1", "data": {},
                 "from": {"location": "SUPPLIER"}, "to": {"location": "A"}} for lot in range(250)]})
        self.assertEqual(cells(self.client.stock(), "quantity"), [(250,)] * 36)
        self.assertEqual(len(table(self.client.csv("collections/stock_moves/entries", {"prefix": "3"}))), 7 * 250)
        self.client.ledger("stock_moves").post(mainstay.Entry("wms/X-1", 1, {}, *(
            {"item": "I", "lot": "-", "unit": "EA", "location": place} for place in ("SUPPLIER", "A")), data={}))
        self.assertEqual(cells(self.client.search("X-1"), "key"), [("wms/X-1",)])

    def test_declare_keeps_the_indexes_of_others(self):
        parts = self.client.collection("parts")
        parts.declare(indexes={"mine": "/a"})
        parts.declare(indexes={"theirs": "/b"})
        for _ in range(2):
            parts.declare(indexes={"mine": "/c"}, operation="start-1")
        self.assertEqual(parts.declare().revision, 0)
        self.assertEqual({one["name"]: one["pointer"] for one in parts.declaration()["declaration"]["indexes"]},
                         {"mine": "/c", "theirs": "/b"})
        parts.declare(indexes={"mine": None, "theirs": None})
        self.assertEqual(parts.declaration()["declaration"]["indexes"], [])


class Benchmark(unittest.TestCase):
    def test_it_checks_every_answer_at_both_sizes(self):
        figures = json.loads(subprocess.check_output(["bench/answers", "--quick", "--json", "--build", OPTIONS.build], timeout=300))
        self.assertEqual([[one["orders"] for one in run] for run in figures["runs"]], [[30] * 5, [300] * 5])


if __name__ == "__main__":
    run_tests(OPTIONS)
