"""Takes every example through the lives of an order, a purchase and a shipment, and checks everything that it sends.

The ERPs' definitions read from the mocks in vendors.py. Careless definitions run too, which ignore units, cancellations and partners.
With them, the hub must send every document that is right, and report the others."""
import argparse
import collections
import dataclasses
import json
import pathlib
import re
import subprocess
import unittest

from tests.compat.declarations import with_filters
from tests.system.crash_kit.kinds.edi_counterpart import interchange
from tests.system.examples import vendors
from tests.system.examples.examples_test import EXAMPLES, sample_of
from tests.system.examples.plant import ExamplePlant, example_files
from tests.system.lab.cases import run_tests

OPTIONS = argparse.Namespace(build="build/check")
STOP = "stop"
# Each step has a change in the ERP, the message that a WMS must get, and the message that an MES must get. None means no message.
LIFE = [
    ("creation, blocked", {"block": 1}, None, None),
    ("first release", {"block": 0}, {"VALVE": 5, "GLUE": 4}, 5),
    ("change", {"valves": 8}, {"VALVE": 8, "GLUE": 4}, 8),
    ("block", {"block": 1}, STOP, STOP),
    ("release", {"block": 0}, {"VALVE": 8, "GLUE": 4}, 8),
    ("another kind of block", {"block": 2}, STOP, STOP),
    ("second release", {"block": 0}, {"VALVE": 8, "GLUE": 4}, 8),
    ("cancellation", {"cancelled": True}, STOP, STOP),
    ("reopening", {"cancelled": False}, {"VALVE": 8, "GLUE": 4}, 8),
    ("line cancellation", {"no_glue": True}, {"VALVE": 8}, None),
    ("partial shipment", {"shipped": 3}, None, None),
    ("change of the rest", {"valves": 7}, {"VALVE": 7}, 7),
    ("cancellation of the rest", {"cancelled": True}, STOP, STOP),
    ("reopening of the rest", {"cancelled": False}, {"VALVE": 7}, 7),
    ("closing at the shipped quantity", {"valves": 3}, {"VALVE": 3}, STOP),
]
ORDERS, JOBS = [*vendors.POLLED, "sap"], ["kingdee-1", "tryton"]
WAREHOUSES = ["wms", "mysql", "oracle", "sqlserver"]
CUSTOMERS = ["shop", "shopify", "partner", "partner-sftp"]
SUPPLIERS = {"supplier": ("SUPPLIER", ["00", "05", "01"]), "supplier-edifact": ("5412345000037", ["9", "5", "1"])}  # With purpose codes.
SHIPMENT_MAPPINGS = {"bc-shipped": "business-central", "odoo-shipped": "odoo", "kingdee-delivery": "kingdee", "s4hana-shipped": "s4hana",
                     "sap-confirmation": "sap", "erp-shipped": "erp", "odata-shipment": "odata", "shop-shipment": "shop",
                     "partner-shipment": "partner", "partner-notice": "partner", "partner-edifact-notice": "partner-sftp"}
EVERY = set(SHIPMENT_MAPPINGS)
WITH_BOXES = {"sap-confirmation", "partner-shipment", "partner-notice", "partner-edifact-notice"}
FOR_CUSTOMERS = {name for name, adapter in SHIPMENT_MAPPINGS.items() if adapter in CUSTOMERS}
SHOP = {"shop-shipment"}  # Only this one has revisions.
# Each step has a shipment, its status, its lots, and the pieces that a receiver must then be told. Two sets follow, for today's examples
# and for the careless ones. They name the mappings that must report the shipment instead.
SHIPMENT_LIFE = [
    ("picking", "S1", "picked", ["5 C62"], None, set(), set()),
    ("departure from two lots", "S1", "shipped", ["2 C62", "3 EA"], 5, set(), set()),
    ("arrival", "S1", "delivered", ["2 C62", "3 EA"], None, set(), set()),
    ("boxes and pieces", "S2", "shipped", ["2 BX", "3 C62"], 27, set(), EVERY - WITH_BOXES),
    ("cancellation", "S1", "cancelled", ["2 C62", "3 EA"], 0, EVERY - SHOP, EVERY),
    ("first seen as delivered", "S3", "delivered", ["4 C62"], 4, set(), EVERY),
    ("cancellation before the departure", "S4", "cancelled", ["1 C62"], None, set(), set()),
    ("departure", "S5", "shipped", ["6 C62"], 6, set(), set()),
    ("correction", "S5", "shipped", ["7 C62"], 7, EVERY - SHOP, EVERY - SHOP),
    ("last departure", "S6", "shipped", ["8 C62"], 8, set(), set()),
]


def meaning_of(document):
    if "header" in document:
        return document["header"]["status"]
    if "shipment" in document:
        return document["state"]
    if document.get("change") == "cancel" or document.get("command") == "abort":
        return STOP
    if "lines" in document:
        return {line["item"]: float(line["quantity"]) for line in document["lines"] if float(line["quantity"])}
    return float(document["quantity"])


def pieces_in(value):
    """What a receiver books. It counts a quantity as pieces, unless the unit beside it is a box of 12."""
    if isinstance(value, list):
        return sum(map(pieces_in, value))
    if not isinstance(value, dict):
        return 0
    for name in ("quantity", "qty", "shipped", "FRealQty", "ActualDeliveryQuantity", "LFIMG"):
        if isinstance(value.get(name), (str, int, float)):
            return float(value[name]) * (12 if '"BX"' in json.dumps(value) else 1)
    return pieces_in([field for name, field in value.items() if name != "totals"])


def bookings(operations):
    """The pieces for each version of the shipment that was sent."""
    pieces = collections.defaultdict(float)
    for one in operations:
        pieces[one["source"]["revision"]] += pieces_in(one["document"])
    return list(pieces.values())


def shipment(number, order, status, lots):
    lines = [{"line": str(line), "order_line": "1", "item": "VALVE", "lot": f"L{line}", "location": "A", "shipped": lot.split()[0],
              "unit": lot.split()[1]} for line, lot in enumerate(lots, 1)]
    time = {"delivered_at": "2025-03-06T08:00:00Z"} if status == "delivered" else {"shipped_at": "2025-03-04T08:00:00Z"}
    return {"shipment": number, "status": status, "lines": lines, **time,
            **{name: order[name] for name in ("order", "customer", "customer_reference") if name in order}}


class OrderTest(ExamplePlant):
    def definitions(self):
        """All ERPs run at once. So none can have the name "erp", and each exports only what belongs to its own order."""
        selects_all = re.compile(r"(?m)^where = {}.*\n")
        texts = {name: selects_all.sub("", self.definition(name, reads=True)) for name in ORDERS if name != "tryton"}
        polls = "".join(f'[[settings.poll]]\ntype = "{kind}"\npath = "/{kind}"\npaging = "none"\n'
                        for kind in ("order", "production_order"))
        tryton = re.sub(r'(collection = "orders"\n.*\n(input.*\n)?)(where.*\n)?', r'\1where = {"/order" = "tryton"}\n',
                        selects_all.sub("", self.definition("erp", system="tryton")))
        texts["tryton"] = (f'{tryton}{polls}[source]\npoll = "150ms"\n'
                           'types.order = {mapping = "erp_order.json", messages = "states", newer = "sequence"}\n'
                           'types.production_order = {mapping = "erp_production_order.json", messages = "states", newer = "sequence"}\n')
        texts = {name: with_filters(text.replace('= "shipments"\n', f'= "shipments"\nwhere = {{"/order" = "{name}"}}\n'))
                 for name, text in texts.items()}
        self.files = {name: text.replace('"equals": "erp"', '"exists": true') for name, text in self.files.items()}
        return texts | {name: self.definition(name).replace('= "erp"', f"= {ORDERS}") for name in [*WAREHOUSES, "mes", "warehouse"]}

    def change(self, step, fields):
        def versions():
            return {order["order"]: order["origin"] for order in self.hub.records("orders").values()}
        before = versions() if self.state.step else {}
        self.state = dataclasses.replace(self.state, step=self.state.step + 1, **fields)
        self.deliver("sap", f"ORDERS_{self.state.step}.xml", vendors.idoc(self.state))
        self.expect(step, dict.fromkeys(ORDERS, True), lambda: {name: origin != before.get(name) for name, origin in versions().items()})

    def sent(self):
        return {(adapter, sent[0]["trace"]): bookings(sent) if mapping in EVERY else [meaning_of(one["document"]) for one in sent]
                for (adapter, mapping, _), sent in self.operations().items()}

    def test_the_life_of_an_order(self):
        self.start(OPTIONS.build, self.definitions())
        expected = collections.defaultdict(list)
        for step, fields, to_wms, to_mes in LIFE:
            for order in self.hub.records("orders").values() if "shipped" in fields else ():
                number = order["order"]
                self.put("shipments", f"wms/{number}", shipment(number, order, "shipped", [f"{fields['shipped']} C62"]))
                if number != "yonyou":  # It has no export.
                    expected[number, number].append(fields["shipped"])
            self.change(step, fields)
            # The EDI warehouse gets S/4HANA's delivery as an X12 940, in which F cancels and N is an original.
            # Only the careless example cancels a delivery that it has never sent.
            is_release = "block" in fields and (self.is_careless or self.state.step > 1)
            if is_release and not self.is_careless:
                expected["wms", "4711"].append("cancelled" if fields["block"] else "requested")
            for receiver, numbers, message in [*((name, ORDERS, to_wms) for name in WAREHOUSES), ("mes", JOBS, to_mes),
                                               ("warehouse", ["4711"], "NFF"[fields["block"]] if is_release else None)]:
                for number in numbers if message else ():
                    expected[receiver, number].append(message)
            self.expect(step, expected, self.sent)
        self.assertEqual({}, self.hub.records("hub-letters"))
        orders = self.hub.records("orders")
        self.assertEqual({"closed"}, {order["status"] for order in orders.values() if order["order"] != "sap"})
        self.assertEqual("cancelled", orders["s4hana/s4hana"]["lines"][1]["status"])
        self.assertEqual("2025-03-10", orders["odoo/odoo"]["requested"])


class PartnerTest(ExamplePlant):
    def definitions(self):
        """The X12 and the EDIFACT customer have the same code here, so that one shipment reaches all mappings."""
        return {name: self.definition(name, reads=name == "shopify").replace('"/party" = "5412345000013"', '"/party" = "PARTNER"')
                for name in {*SHIPMENT_MAPPINGS.values(), *CUSTOMERS, *SUPPLIERS, "wms"}}

    def sent(self):
        found = {("letter", one.get("mapping", "").split("@")[0], one["subject"]): True for one in self.hub.records("hub-letters").values()}
        for (adapter, mapping, key), sent in self.operations().items():
            if mapping in EVERY:
                found[mapping, key] = bookings(sent)
            else:
                found[mapping, key] = [one["document"]["header"]["purpose"] for one in sent] if adapter in SUPPLIERS else len(sent)
        return found

    def take_orders(self):
        """Three customers use the same number. Each order goes to the ERP, and only the ERP's orders go to the warehouse."""
        self.deliver("shop", "orders_1.csv", "order_no;date;customer;sku;qty;unit;price\n7;03.03.2025;PARTNER;VALVE;99;Stk;1\n")
        self.deliver("partner", "a.edi", interchange(1, "850", "PO", ["BEG*00*SA*7**20250303", "PO1*1*9*EA*1**VP*VALVE", "CTT*1"]))
        self.deliver("partner-sftp", "a.edi", "UNB+UNOA:3+5412345000013:14+5412345000020:14+250303:0800+1'UNH+1+ORDERS:D:96A:UN'"
                     "BGM+220+7+9'DTM+137:20250303:102'LIN+1++VALVE:SA'QTY+21:9:PCE'UNS+S'UNT+7+1'UNZ+1+1'")
        self.expected = {("erp-ordered", key): 1 for key in ("shop/7", "partner/7", "partner-sftp/7", "shopify/1001")}
        self.expect("the customers' orders", self.expected, self.sent)
        self.put("items", "erp/VALVE", {"item": "VALVE", "unit": "C62", "conversions": [{"unit": "BX", "quantity": "12"}]})
        line = {"line": "1", "item": "VALVE", "quantity": "99", "unit": "C62", "extension": {"kingdee_id": 1, "kingdee_entry": 2}}
        common = {"status": "confirmed", "customer_reference": "7", "origin": {"system": "erp"}, "lines": [line]}
        orders = [{**common, "order": "A", "customer": "PARTNER", "extension": {"shipment_state": "none", "copy_of": "shop/7"}},
                  {**common, "order": "B", "customer": "RIVAL", "extension": {"shipment_state": "none"}}]
        for order in orders:
            self.put("orders", f"erp/{order['order']}", order)
        self.expected |= {("wms-item", "erp/VALVE"): 1, ("wms-order", "erp/A"): 1, ("wms-order", "erp/B"): 1}
        return orders

    def purchase(self):
        for party, _ in SUPPLIERS.values():
            for status, quantity in (("draft", "1"), ("confirmed", "5"), ("released", "8"), ("cancelled", "8")):
                self.put("purchase_orders", f"erp/{party}", {"order": party, "status": status, "supplier": party, "ordered": "2025-03-03",
                         "lines": [{"line": "1", "item": "VALVE", "quantity": quantity, "unit": "C62"}]})
            self.expected["wms-expected", f"erp/{party}"] = 3
            self.expected |= {(f"{name}-order", f"erp/{party}"): codes
                              for name, (own, codes) in SUPPLIERS.items() if own == party or self.is_careless}
        self.expect("purchases", self.expected, self.sent)

    def ship(self, step, record, pieces, receivers=EVERY, reporters=()):
        key = f"wms/{record['shipment']}"
        self.put("shipments", key, record)
        self.expected |= {("letter", name, key): True for name in reporters}
        for name in receivers if pieces is not None else ():
            self.expected.setdefault((name, key), []).append(pieces)
        self.expect(step, self.expected, self.sent)

    def switch_examples(self, order):
        self.cluster.stop()
        self.files = example_files()
        self.install(self.definitions())
        self.cluster.start()
        for collection in ("orders", "purchase_orders", "shipments"):
            for key, value in self.hub.records(collection).items():
                self.put(collection, key, {**value, "revision": 2})
        self.expected |= {(name, "wms/S2"): [27] for name in EVERY}  # Only the boxes that were held may go now.
        self.ship("arrival after the switch", shipment("S6", order, "delivered", ["8 C62"]), None)
        self.ship("departure after the switch", shipment("S7", order, "shipped", ["1 BX"]), 12)

    def test_the_lives_of_a_purchase_and_a_shipment(self):
        self.start(OPTIONS.build, self.definitions())
        order, foreign = self.take_orders()
        self.purchase()
        receivers = EVERY if self.is_careless else EVERY - FOR_CUSTOMERS
        self.ship("another customer", shipment("S0", foreign, "shipped", ["1 C62"]), 1, receivers)
        for step, number, status, lots, pieces, careful, careless in SHIPMENT_LIFE:
            reporters = careless if self.is_careless else careful
            self.ship(step, shipment(number, order, status, lots), pieces, EVERY - reporters, reporters)
        if self.is_careless:
            self.switch_examples(order)


class CarelessOrderTest(OrderTest):
    is_careless = True


class CarelessPartnerTest(PartnerTest):
    is_careless = True


class MappingTest(unittest.TestCase):
    def test_every_example_takes_part(self):
        files = example_files()
        texts = {name[:-5]: text for name, text in files.items() if name.endswith(".toml")}
        with_orders = {name for name, text in texts.items() if re.search(r'_order\.json|collection = "\w*orders"', text)}
        self.assertEqual(set(), with_orders - {"erp", "mes", *ORDERS, *WAREHOUSES, *CUSTOMERS, *SUPPLIERS})
        exported = re.findall(r'export]]\ncollection = "shipments"\nmapping = "(.*)"', "".join(texts.values()))
        self.assertEqual({"warehouse-release", "wms-delivery", *EVERY}, {json.loads(files[name])["mapping"] for name in exported})

    def mapped(self, mapping, **fields):
        record = json.dumps({**json.loads(sample_of(mapping).read_text(encoding="utf-8")), **fields})
        command = [pathlib.Path(OPTIONS.build, "bin/mainstay"), "map", "test", mapping, "-"]
        return subprocess.run(command, input=record, capture_output=True, text=True, check=False).stdout

    def test_an_empty_shipment_is_not_posted(self):
        for mapping in [*EXAMPLES.glob("*/*_shipped.json"), EXAMPLES / "kingdee/kingdee_delivery.json"]:
            self.assertRegex(self.mapped(mapping, lines=[{"shipped": "0"}]), "^nothing", mapping)
        odoo = EXAMPLES / "odoo/odoo_shipped.json"
        self.assertRegex(self.mapped(odoo, lines=[{}]), "^nothing")
        self.assertRegex(self.mapped(odoo, status="requested", lines=[{}]), "^nothing")

    def test_a_closed_order_is_reduced_if_the_erp_has_cut_it_short(self):
        good = {"quantity": "5", "open": "2"}
        for mapping in (EXAMPLES / "postgres/wms_order.json", EXAMPLES / "odbc/odbc_order.json"):
            for progress in ({}, {"derived": True}):
                self.assertRegex(self.mapped(mapping, status="closed", lines=[good], **progress), "^(trace|nothing)")
            reduced = self.mapped(mapping, status="closed", lines=[{**good, "cancelled": "2"}])
            self.assertRegex(reduced, r'"quantity": ?"?3')
            self.assertNotIn('"cancel"', reduced)
            self.assertIn('"cancel"', self.mapped(mapping, status="closed", lines=[{**good, "cancelled": "5"}]))


if __name__ == "__main__":
    run_tests(OPTIONS)
