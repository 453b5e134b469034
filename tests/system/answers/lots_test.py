"""A lot's quantities must add up, and its status belongs to whoever set it.

    python3 -m tests.system.answers.lots_test --build DIR
"""
import json
from typing import Any

from tests.system.answers.answers_test import Plant, gaps
from tests.system.answers.recall_test import ConnectedPlant, part, until
from tests.system.lab.cases import run_tests
from tests.system.records.harness import OPTIONS


class Conservation(Plant):
    def deliver(self, customer: str, quantity: int, source: str = "A", target: str = "CUSTOMER", lot: str = "L1", **data: str) -> None:
        number = f"S{self.moves}"
        self.ship(number, number, quantity, line={"lot": lot}, customer=customer)
        self.move(source, target, quantity, lot=lot, reason="ship", shipment=number, **data)

    def test_each_quantity_needs_an_origin_and_a_known_place(self) -> None:
        bought, sent = ("SUPPLIER", "A", 5, "receipt"), ("A", "SUPPLIER", 5, "transfer")
        for number, (code, *moves) in enumerate((
                ("opening_lots", ("SUPPLIER", "A", 5, "opening")), ("opening_lots", ("LOSS", "A", 5, "count")),
                ("unknown_origins", ("A", "LOSS", 5, "scrap")), ("", bought, ("LOSS", "A", 1, "count")),
                ("lots_at_suppliers", bought, sent), ("lots_at_suppliers", sent, bought), ("", bought, sent, bought),
                ("", bought, ("A", "SUPPLIER", 5, "return")), ("overdrawn_lots", bought, ("A", "LOSS", 6, "scrap")),
                ("overdrawn_lots", bought, ("PRODUCTION", "A", 1, "return")), ("untyped_locations", bought, ("A", "X", 1, "transfer")),
                ("", bought, ("A", "X", 1, "transfer"), ("X", "A", 1, "transfer")))):
            for source, target, quantity, reason in moves:
                self.move(source, target, quantity, f"I{number}", f"N{number}", reason=reason)
            answer = self.client.recall(f"N{number}")
            self.assertEqual((" ".join(gaps(answer)), answer.details["balanced"]), (code, not code), moves)
        self.move("SUPPLIER", "A", 5, lot="007")
        self.ship("S", "1", 6, line={"lot": "007"}, customer="C")
        self.move("A", "LOSS", 1, lot="7", reason="scrap")
        self.assertEqual(gaps(self.client.recall("007")), {"unknown_origins": ["7"], "unbooked_shipments": ["007"]})

    def report(self, job: str, lot: str, good: int, used: str = "", quantity: int = 0, **more: str) -> None:
        self.put("production_reports", job + str(good), report=job, order=job, lot=lot, good=str(good), unit="EA", **more,
                 consumed=[{"item": used, "lot": used, "quantity": str(quantity), "unit": "EA"}] if used else [])

    def doubts(self, lot: str) -> tuple[list[str], list[Any]]:
        answer = self.client.recall(lot)
        return list(gaps(answer)), part(answer, "remainders", "code", "quantity")

    def test_contract_manufacturing_adds_up(self) -> None:
        self.move("CUSTOMER", "A", 9, "OIL", "OIL", reason="receipt")
        self.move("A", "PRODUCTION", 9, "OIL", "OIL", production_order="mix")
        self.report("mix", "BULK", 5, "OIL", 3)
        self.report("fill", "L1", 21, "BULK", 5, segment="1")
        self.report("fill", "L1", 20, segment="2")
        self.move("PRODUCTION", "A", 12, reason="production", production_order="fill")
        self.assertEqual(self.doubts("OIL"), ([], [("left_in_production", "6")]))
        self.assertIn("left_in_production", self.cluster.run_tool("recall", "OIL", check=False).stderr)
        self.move("PRODUCTION", "A", 8, lot="-", reason="production", production_order="fill")
        self.assertEqual(self.doubts("L1")[0], ["untraced_lots"])
        self.move("A", "PRODUCTION", 8, lot="-", reverses=f"M{self.moves}")
        self.move("PRODUCTION", "A", 8, reason="production", production_order="fill")
        self.move("PRODUCTION", "A", 2, "OIL", "OIL", production_order="mix")
        self.report("spoilt", "DUMP", 0, "OIL", 4, scrap="4")
        self.move("SUPPLIER", "A", 7, "JAR", "JAR")
        for ends in (("A", "PRODUCTION"), ("PRODUCTION", "A")):
            self.move(*ends, 7, "JAR", "JAR", reason="transfer", production_order="fill")
        self.move("A", "LOSS", 1, reason="consumption")
        self.move("LOSS", "A", 2, lot="FOUND", reason="count")
        self.assertEqual(self.doubts("OIL"), ([], []))
        self.move("A", "LOSS", 19, reason="correction")
        self.move("LOSS", "A", 19, lot="BRAND", reason="correction")
        self.assertIn(("L1", "20"), part(self.client.recall("OIL"), "totals", "lot", "written_off"))

    def test_opening_stock_alone_does_not_fail_the_command(self) -> None:
        self.move("SUPPLIER", "A", 5, reason="opening")
        for code in (0, 1):
            for options in ((), ("--csv",), ("--json",)):
                done = self.cluster.run_tool("recall", "L1", *options, check=False)
                self.assertEqual((done.returncode, "opening stock" in done.stdout + done.stderr), (code, True))
            self.move("A", "PRODUCTION", 1)

    def test_consignment_stock_has_one_holder(self) -> None:
        for site, kind in (("H1", "customer"), ("H2", "customer"), ("OWN", "warehouse")):
            self.put("locations", site, location=site, type=kind)
        self.move("SUPPLIER", "A", 20, "RAW")
        self.send("POST", "collections/stock_moves/entries", {"id": "change", "quantity": "20", "lot": "L1", "unit": "EA", "location": "A",
                                                              "from": {"item": "RAW"}, "to": {"item": "F-02"}})
        for step in (("C1", 12, "A", "H1"), ("C1", 2, "H1"), ("C2", 5, "H1", "H2"), ("C2", 1, "H2")):
            self.deliver(*step)
        self.move("H2", "A", 3, reason="return")
        self.move("H1", "LOSS", 1, reason="count")
        answer = self.client.recall("L1")
        self.assertEqual((gaps(answer), part(answer, "totals", "shipped", "on_hand")), ({}, [("12", "11"), ("0", "0")]))
        self.assertEqual([(one[0]["shipped"], one[0]["returned"]) for one, in part(answer, "customers", "totals")],
                         [("7", "0"), ("5", "3")])
        self.move("H2", "A", 3, reason="return")
        self.deliver("C1", 1, target="OWN")
        unknown = self.move("CUSTOMER", "A", 1, reason="return")
        self.assertEqual(gaps(self.client.recall("L1")),
                         {"overdrawn_lots": ["L1"],  "unknown_customers": [unknown]})

    def test_a_lot_that_passes_through_a_job_is_affected_only_by_its_material(self) -> None:
        for job, place, reason in (("1", "PRODUCTION", "transfer"), ("2", "SUPPLIER", "receipt"), ("3", "PRODUCTION", "production")):
            for item in "XYZ":
                self.move("SUPPLIER", "A", 2, item, item + job)
                self.move("A", place, 2, item, item + job, reason="transfer", production_order=job)
            self.move(place, "A", 2, "X", "X" + job, reason=reason, production_order=job)
            self.move("PRODUCTION", "A", 2, "Y", "Y" + job, reason="production", production_order=job)
            self.assertIn("X" + job, self.client.recall("Z" + job).details["lots"])
            answer = self.client.recall("X" + job)
            self.assertEqual((answer.details["lots"], gaps(answer)), (["X" + job], {}))

    def test_an_unscanned_return_can_be_sold_again(self) -> None:
        for lot in ("L1", "L2"):
            self.move("SUPPLIER", "A", 5, lot=lot, time="2020-01-01T10:00:00Z")
            self.deliver("C1", 5, lot=lot, time="2020-01-02T10:00:00Z")
        self.move("CUSTOMER", "A", 1, lot="-", reason="return", shipment="S1", time="2020-03-01T10:00:00Z")
        self.ship("again", "2", shipped_at="2020-06-01T10:00:00Z")
        self.assertEqual([gaps(self.client.recall(lot)) for lot in ("L1", "L2")], [{"shipments_without_lot": ["again"]}] * 2)

    def test_a_purge_keeps_lots_in_stock_and_names_a_long_history(self) -> None:
        self.send("PUT", "collections/lot_status", {"retention": {"history_hours": 2400}})
        for item, target in (("A", "CUSTOMER"), ("AB", "A"), ("B", "TRANSIT")):
            self.move("SUPPLIER", target, 1, item, item)
            self.put("lot_status", item, lot=item, status="released")
        self.move("SUPPLIER", "LOSS", 1, "BULK", "AB")
        self.put("lot_status", "AB", lot="AB", item="BULK", status="released")
        self.move("SUPPLIER", "A", 2, "A", "A", "KGM")
        self.move("A", "LOSS", 2000, "A", "A", "GRM")
        self.assertIn("purge 0", self.cluster.run_tool("purge", "lot_status", "--before", "99999d", "--dry-run"))
        done = self.cluster.run_tool("purge", "lot_status", "--before", "0s", "--archive", self.cluster.directory / "old", check=False)
        self.assertIn("another 100 days", done.stderr)
        self.assertEqual([one.key for one in self.client.collection("lot_status").list()], ["AB", "B"])


class Trails(Plant):
    """Each test has a record that loses the trail, and a similar one that must not make the recall partial."""

    def job(self, number: str, *inputs: dict[str, str], status: str = "completed", item: str = "P", key: str = "", **more: str) -> None:
        self.put("production_orders", key or number, order=number, status=status, item=item, quantity="1", unit="EA", **more,
                 inputs=[{"item": "F-02", "quantity": "1", "unit": "EA", **one} for one in inputs])

    def make(self, job: str, used: str, **data: str) -> None:
        self.move("A", "PRODUCTION", 1, lot=used, reason="consumption", production_order=job, **data)
        self.move("PRODUCTION", "A", 1, "P", "P" + job, reason="production", production_order=job, **data)

    def test_a_started_job_has_used_what_its_order_lists(self) -> None:
        for lot in ("L1", "L2"):
            self.move("SUPPLIER", "A", 9, lot=lot, time="2020-06-01T10:00:00Z")
        self.job("planned", {}, status="firm")
        self.job("earlier", {}, end="2020-01-01T10:00:00Z")
        self.job("none", {"quantity": "0"})
        for number in ("scanned", "omitted"):
            self.job(number, {})
        self.make("scanned", "L2")
        self.put("production_reports", "R", report="R", order="omitted", good="1", unit="EA",
                 consumed=[{"item": "F-02", "quantity": "0", "unit": "EA"}])
        self.assertEqual(gaps(self.client.recall("L1")), {})
        self.job("unscanned", {})
        self.assertEqual(gaps(self.client.recall("L1")), {"uses_without_lot": ["unscanned"]})
        for key, expected in (("scanned", ["uses_without_lot"]), ("earlier", ["uses_without_lot"]), ("unscanned", ["purged"])):
            self.cluster.run_tool("purge", "production_orders", "--key", key, "--archive", self.cluster.directory / "archive")
            self.assertEqual(list(gaps(self.client.recall("L1"))), expected)

    def test_bulk_stays_in_production_until_it_is_used(self) -> None:
        self.put("production_reports", "mix", report="mix", order="mix", lot="L1", good="100", unit="EA")
        self.put("production_reports", "cans", report="cans", order="cans", good="1", unit="EA",
                 consumed=[{"item": "F-02", "lot": "L1", "quantity": "40", "unit": "EA"}])
        for job in ("cans", "drums"):
            self.move("PRODUCTION", "A", 1, "P", job, reason="production", production_order=job)
        self.assertIn(("L1", "60"), part(self.client.recall("L1"), "totals", "lot", "in_production"))
        self.job("drums", {"lot": "L1", "quantity": "57"})
        answer = self.client.recall("L1")
        self.assertEqual((gaps(answer), part(answer, "stock", "lot", "quantity")), ({}, [("L1", "3"), ("cans", "1"), ("drums", "1")]))

    def test_a_job_that_did_not_use_the_lot_is_left_out_or_doubted(self) -> None:
        for lot in ("L1", "L2"):
            self.move("SUPPLIER", "A", 9, lot=lot)
        self.make("J", "L2")
        self.move("A", "PRODUCTION", 2, reason="consumption", production_order="J")
        self.move("PRODUCTION", "A", 2, reason="correction", production_order="J")
        self.job("aborted", {"lot": "L1"}, status="aborted", lot="PJ")
        answer = self.client.recall("L1")
        self.assertEqual((answer.details["lots"], gaps(answer)), (["L1"], {}))
        for item in "PQ":
            self.job("J", item=item, key=item)
        self.assertEqual(gaps(self.client.recall("L2")), {})
        self.move("PRODUCTION", "A", 1, "Q", "Q1", reason="production", production_order="J")
        self.assertEqual(gaps(self.client.recall("L2")), {"shared_jobs": ["PJ", "Q1"]})

    def test_consumption_needs_a_production_location(self) -> None:
        self.move("SUPPLIER", "A", 9)
        self.move("A", "MIX", 1, reason="consumption", production_order="J")
        self.move("MIX", "A", 1, "P", "P1", reason="production", production_order="J")
        for kind, expected in (("machine", ["MIX"]), ("production", None)):
            self.put("locations", "MIX", location="MIX", type=kind)
            self.assertEqual(gaps(self.client.recall("L1")).get("untyped_locations"), expected)
        self.assertEqual(part(self.client.recall("L1"), "totals", "on_hand"), [("8",), ("1",)])


class WithoutAdapters(Plant):
    def test_each_item_of_a_lot_gets_its_status(self) -> None:
        self.cluster.run_tool("collection", "declare", "quality_results", "--standard")
        for item, verdict in (("A", "failed"), ("B", "passed")):
            self.put("quality_results", item, result=item, lot="L", item=item, verdict=verdict)
        until(lambda: [self.send("GET", f"collections/lot_status/records/{key}", statuses=(200, 404))["status"]
                       for key in ("L", "L%2FA", "L%2FB")] == ["rejected", "rejected", "released"])


class Ownership(ConnectedPlant):
    def settled(self, lot: str, *fields: str) -> list[Any]:
        """The export reads changes in order, so it has handled the lot when it has released a later one."""
        self.moves += 1
        later = f"later{self.moves}"
        self.inspect(later)
        until(lambda: self.send("GET", f"collections/lot_status/records/{later}", statuses=(200, 404))["status"] == "released")
        return [self.send("GET", f"collections/lot_status/records/{lot}").get(field) for field in ("status", *fields)]

    def inspect(self, lot: str, item: str = "A", verdict: str = "passed") -> None:
        self.put("quality_results", lot + item, result=lot + item, lot=lot, item=item, verdict=verdict, characteristic="size")

    def edit(self, collection: str, key: str, **fields: str) -> None:
        self.cluster.run_tool("patch", collection, key, json.dumps(fields))

    def test_results_and_messages_lift_no_decision_of_a_person(self) -> None:
        self.connect("mqtt/mes_quality", "lot_status")
        self.deliver("empty")
        self.put("lot_status", "K", lot="K", status="released", reason="cleared", derived=False)
        self.assertEqual(self.settled("K", "reason"), ["released", "cleared"])
        self.inspect("K", verdict="failed")
        self.assertEqual(self.settled("K"), ["rejected"])
        self.put("lot_status", "L", lot="L", status="hold")
        for item in "AB":
            self.inspect("L", item)
            self.assertEqual(self.settled("L", "item"), ["hold", None])
        self.edit("lot_status", "L", status="unknown")
        self.assertEqual(self.settled("L", "item"), ["released", None])
        for lot, disposition, verdict, status in (("M", "scrap", "passed", "rejected"), ("N", "released", "hold", "released"),
                                                  ("O", "released", "failed", "rejected")):
            self.deliver(lot, {"id": lot, "lot": lot, "verdict": "hold", "time": "2020-01-01T10:00:00Z"})
            self.edit("quality_results", f"wms/{lot}", disposition=disposition)
            for name in "12":
                self.deliver(lot + name, {"id": lot, "lot": lot, "verdict": verdict, "signed_by": name,
                                          "time": f"2020-02-0{name}T10:00:00Z"})
            self.assertEqual(self.settled(lot), [status])

    def test_a_block_reaches_the_goods_that_it_means(self) -> None:
        self.connect("mqtt/mes_quality", "lot_status")
        for verdict, day in (("failed", 2), ("passed", 1)):
            self.deliver(verdict, {"id": "Q", "lot": "J", "verdict": verdict, "time": f"2020-01-0{day}T10:00:00Z"})
        self.deliver("backdated", {"id": "Q", "lot": "J", "verdict": "hold", "time": "2020-01-01T11:00:00Z"})
        self.assertEqual(self.send("GET", "adapters/wms/letters")["letters"], [], "the contract shows that both messages are older")
        self.put("lot_status", "qa/K", lot="K", status="hold")
        for lot in "KM":
            self.inspect(lot)
        self.edit("quality_results", "MA", disposition="rework")
        self.assertEqual([self.settled(lot) for lot in "JKM"], [["rejected"], ["hold"], ["hold"]])
        self.edit("lot_status", "qa/K", status="unknown")
        self.assertEqual(self.settled("K"), ["released"])
        for item, moved, tested in (("JAR", "L", "L"), ("A", "007", "7")):
            self.move("PRODUCTION", "A", 1, item, moved)
            self.inspect(tested, verdict="failed")
        self.assertEqual(self.settled("L", "item"), ["rejected", "A"])
        self.assertIn("cover the lot '007'", json.dumps(self.send("GET", "collections/hub-letters/records")))
        self.edit("quality_results", "LA", disposition="released")
        self.assertEqual(self.settled("L", "item"), ["released", "A"])

    def connect_statuses(self) -> None:
        self.connect("mqtt/mes_quality", "lot_status", text=json.dumps({"mapping": "lots", "version": 1, "records": [
            {"collection": "lot_status", "key": "/lot", "value": {"lot": "/lot", "status": "/status"}}]}))

    def test_a_system_lifts_only_a_block_from_a_message(self) -> None:
        self.connect_statuses()
        self.deliver("block", {"lot": "K", "status": "hold"})
        self.put("lot_status", "L", lot="L", status="hold")
        self.inspect("K")
        self.assertEqual(self.settled("K"), ["hold"])
        self.deliver("lift", *({"lot": lot, "status": "released"} for lot in "KL"))
        self.assertEqual(self.settled("K") + self.settled("L"), ["released", "hold"])

    def test_a_new_status_is_no_repetition_of_an_old_message(self) -> None:
        self.connect_statuses()
        self.deliver("release", *({"lot": lot, "status": "released"} for lot in "KL"))
        self.inspect("K")
        self.edit("lot_status", "L", item="A")
        self.assertEqual(self.settled("K", "item"), ["released", "A"])
        self.deliver("block", *({"lot": lot, "status": "hold"} for lot in "KL"))
        self.assertEqual(self.settled("K") + self.settled("L"), ["hold", "hold"])


if __name__ == "__main__":
    run_tests(OPTIONS)
