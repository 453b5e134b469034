"""Postings of several steps that an ERP refuses, that an operator discards, or that meet another document."""
import json
import urllib.parse

from tests.system.examples import vendors
from tests.system.examples.examples_test import OPTIONS, main
from tests.system.examples.plant import ExamplePlant
from tests.system.lab.process import wait_until


def line(quantity: int, **more: str) -> dict:
    return {"line": "10", "item": "VALVE", "shipped": str(quantity), "unit": "C62", "location": "CK01", **more}


class Postings(ExamplePlant):
    def ship(self, number: str, *lines: dict, order: str = "kingdee") -> None:
        self.put("shipments", f"wms/{number}",
                 {"shipment": number, "order": order, "status": "shipped", "shipped_at": "2025-12-30T23:30:00Z", "lines": lines})

    def move(self, source: str, target: str, reason: str) -> None:
        entry = {"item": "VALVE", "lot": "-", "quantity": "5", "unit": "C62", "from": {"location": source}, "to": {"location": target},
                 "data": {"reason": reason, "origin": {"system": "wms", "id": source + target}}}
        answer = self.hub.client.request("POST", "/v1/collections/stock_moves/entries", json.dumps({"id": source + target, **entry}))
        self.assertLess(answer.status, 300, answer.body)

    def open_letters(self) -> dict:
        return {key: one for key, one in self.hub.records("hub-letters").items() if "open" in one}

    def letter(self, words: str) -> str:
        def find() -> list[str]:
            return [key for key, one in self.open_letters().items() if one["state"] == "parked" and words in one["reason"]]
        return wait_until(find, 30, lambda: f"{words}: {self.open_letters()}")[0]

    def decide(self, action: str, words: str) -> None:
        name = urllib.parse.quote(self.letter(words).removeprefix("erp/"), safe="")
        answer = self.hub.client.request("POST", f"/v1/adapters/erp/letters/{name}/{action}", "{}")
        self.assertLess(answer.status, 300, answer.body)


class Tryton(Postings):
    def test_returns_reach_the_adapter_and_block_no_other_move(self) -> None:
        self.start(OPTIONS.build, {"erp": self.definition("erp")})
        for source, target in (("PRODUCTION", "A"), ("CUSTOMER", "A"), ("A", "SUPPLIER")):
            self.move(source, target, "return")
        self.expect("the returns", {"CUSTOMERA": True, "ASUPPLIER": True},
                    lambda: {one["subject"]: one["document"].get("return") for one in self.hub.effects().values()})


class S4hana(Postings):
    def setUp(self) -> None:
        super().setUp()
        self.state, self.taken = vendors.State(), []
        self.start(OPTIONS.build, {"erp": self.definition("s4hana", reads=True).replace("[source]\n", '[source]\nlook_back = "1s"\n')})

    def respond(self, path: str, query: dict, headers: dict, body: dict) -> tuple:
        if "BAD" in json.dumps(body):
            return 400, {"error": "no such batch"}
        if path.endswith("/sent"):
            self.taken.append(next(iter(body.get("changes", {"": "call"}).values())))
        if path.endswith("Header") and self.taken:
            return 200, {"d": {"results": []}}
        return super().respond(path, query, headers, body)

    def test_picks_add_up_and_only_an_unshipped_delivery_vanishes(self) -> None:
        request = wait_until(lambda: self.hub.records("shipments").get("erp/80000001"), 30, "the delivery")
        self.put("shipments", "erp/9", {**request, "shipment": "9"})
        self.ship("80000001", line(5), line(5, location="B"), order="4711")
        self.expect("the steps", {0: ["10", "/Date(1767139200000)/", "call", "call"]}, lambda: {0: self.taken})
        self.put("shipments", "erp/99", {**request, "shipment": "99"})
        self.expect("the look-back", {0: ["vanished/shipments/erp/9", "vanished/shipments/erp/99"]},
                    lambda: {0: sorted(one["id"] for one in self.open_letters().values())})

    def test_a_discarded_step_holds_back_the_rest(self) -> None:
        for number, action in (("1", "discard"), ("2", "replay")):
            self.ship(number, line(6, lot="BAD"))
            self.decide("discard", "no such batch")
            self.decide(action, "was discarded")
        self.ship("3", line(5, lot="A"), line(5, lot="B"))
        self.letter("cannot be sent")
        self.expect("the steps", {0: ["refused"] * 5 + ["acknowledged"] * 3},
                    lambda: {0: [one["state"] for _, one in sorted(self.hub.effects().items())]})

    def test_a_replay_corrects_all_steps_that_wait(self) -> None:
        self.ship("1", line(6, lot="BAD"), line(7, line="20"))
        for first in (line(5, lot="BAD"), line(4)):
            self.letter("no such batch")
            self.ship("1", first, line(3, line="20"))
            wait_until(lambda: any(f'"shipped":"{first["shipped"]}"' in one["body"] for one in self.open_letters().values()),
                       30, "the correction's dead letter")
            self.decide("replay", "already used")
            self.decide("replay", "no such batch")
        self.expect("the quantities", {0: ["4", "3"]}, lambda: {0: self.taken[:2]})
        self.expect("the letters", {}, self.open_letters)


class Kingdee(Postings):
    def setUp(self) -> None:
        super().setUp()
        self.state, self.bills, self.approved, self.organization, self.failures = vendors.State(), {}, [], "100", []
        text = self.files["kingdee.toml"].replace("https://erp.example", f"{self.url}/kingdee").replace("erp.password", "secret")
        text = text.replace('Pcs = "C62"', 'ge = "C62"\nPcs = "C62"') + 'every = "300ms"\nsettle = "50ms"\n'
        self.texts = {"erp": text.replace('settle = "2m"', 'call_timeout = "2s"\nsettle = "50ms"')}
        self.start(OPTIONS.build, self.texts)
        wait_until(lambda: self.hub.records("orders"), 30, "the order")

    def respond(self, path: str, query: dict, headers: dict, body: dict) -> tuple:
        data, errors = body.get("data", {}), []
        if data.get("FormId") == "SAL_OUTSTOCK":
            return 200, [[number] for number in self.bills if f"'{number}'" in data["FilterString"]]
        if data.get("FormId") == "STK_Inventory":
            return 200, [["VALVE", "CK01", "Pcs", 10]][data["StartRow"]:]
        if "FormId" in data or "AuthService" in path:
            return super().respond(path, query, headers, body)
        if bill := data.get("Model"):
            if self.failures:
                return self.failures.pop(), {}
            if bill["FSaleOrgId"]["FNumber"] != self.organization:
                errors = [{"Message": "no such organization"}]
            elif self.bills.setdefault(bill["FBillNo"], bill) is not bill:
                errors = [{"FieldName": "FBillNo", "Message": "必须唯一"}]
        self.approved += data["Numbers"] if "Audit" in path else []
        return 200, {"Result": {"ResponseStatus": {"IsSuccess": not errors, "Errors": errors}}}

    def posted(self) -> dict:
        wait_until(lambda: self.approved, 30, lambda: f"the approval: {self.open_letters()}")
        return self.bills["S"]["FEntity"][0]

    def edit_mapping(self, old: str, new: str) -> None:
        self.cluster.stop()
        self.files["kingdee_delivery.json"] = self.files["kingdee_delivery.json"].replace(old, new)
        self.install(self.texts)
        self.cluster.start()

    def test_bins_count_for_their_warehouse_and_the_order_gives_the_unit(self) -> None:
        for code, more in (("CK01", {"type": "warehouse"}), ("Z", {"parent": "CK01"}), ("A", {"parent": "Z"})):
            self.put("locations", f"erp/{code}", {"location": code, **more})
        self.ship("S", line(2, location="A", order_line="101"))
        self.assertEqual(["CK01", "Pcs"], [self.posted()[name]["FNumber"] for name in ("FStockID", "FUnitID")])
        for place in ("A", "Z", "ELSEWHERE"):
            self.move("SUPPLIER", place, "receipt")
        self.expect("the stock", {"VALVE/ELSEWHERE/C62": "missing_there"},
                    lambda: {one["key"]: one["kind"] for one in self.hub.records("hub-discrepancies").values() if "open" in one})

    def test_another_bill_with_the_number_is_never_approved(self) -> None:
        self.bills["S"], self.failures = {}, [429]
        self.ship("S", line(2))
        self.decide("replay", "already has a document")
        self.letter("already has a document")
        self.assertEqual([], self.approved)
        self.bills.clear()
        self.decide("replay", "already has a document")
        self.assertEqual(2, self.posted()["FRealQty"])

    def test_a_revision_is_not_taken_for_the_posted_bill(self) -> None:
        self.ship("S", line(3))
        self.posted()
        self.ship("S", line(2))
        self.letter("already used")
        self.edit_mapping('"type": "delivery",', '"type": "delivery", "revisions": true,')
        self.failures = [502]
        self.decide("replay", "already used")
        self.decide("replay", "cannot tell this revision")
        self.letter("already has a document")

    def test_a_replay_uses_the_corrected_mapping(self) -> None:
        self.organization = "200"
        self.ship("S", line(2))
        self.letter("no such organization")
        self.edit_mapping('"100"', '"200"')
        self.decide("replay", "no such organization")
        self.posted()


if __name__ == "__main__":
    main()
