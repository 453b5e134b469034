"""A plant with named items and customers, on a node of its own. It has no adapters, so its records stay as they are."""
import datetime
import json
import pathlib
import secrets

from clients.demo.api import Api
from tests.system.console import lab as console_lab
from tests.system.lab.cluster import Cluster

GRANTS = {"Stock clerk": ["stock_moves", "items", "locations"], "Sales": ["orders"], "Toolroom": ["tools"], "Buyer": ["parties"]}


def day_from_today(days):
    """The browser is in Shanghai."""
    return (datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=days, hours=8)).date().isoformat()


def staff_records():
    """The first field of each record is its number."""
    def line(number, item, quantity, unit="C62", **more):
        return {"line": number, "item": item, "quantity": quantity, "unit": unit, **more}

    def order(number, customer, due, *lines, **more):
        return {"order": number, "status": "confirmed", "customer": customer, "ordered": day_from_today(-20),
                "requested": day_from_today(due), "lines": lines, **more}

    def shipment(number, sale, customer, quantity, unit):
        return {"shipment": number, "order": sale, "customer": customer, "status": "shipped", "shipped_at": "2026-03-02T01:30:00Z",
                "tracking": f"TRACK{number[-1]}", "lines": [{"line": "1", "item": "V-25", "lot": "L-7", "shipped": quantity, "unit": unit}]}

    return {
        "items": [{"item": "V-25", "description": "Ball valve DN25", "unit": "C62", "gtin": "4012345678901",
                   "conversions": [{"unit": "CT", "quantity": "12"}]},
                  {"item": "P-100", "description": "不锈钢离心泵 <b>", "unit": "C62"},
                  {"item": "R-1", "description": "Brass rod, 25 mm, drawn and annealed, in lengths of three metres", "unit": "KGM"}],
        "parties": [{"party": "C-1", "name": "Müller Hydraulik GmbH"}, {"party": "C-2", "name": "华东机械有限公司"}],
        "locations": [{"location": "A-1", "name": "High rack", "type": "bin"}, {"location": "A-2", "type": "bin"},
                      {"location": "TRUCK", "type": "transit"}],
        "orders": [order("SO-1", "C-1", -3, line("1", "V-25", "30", price="12.50", amount="375.00"),
                         line("2", "P-100", "1", price="990.00", amount="990.00"),
                         customer_reference="PO 4711", total="1365.00", currency="EUR", note="Deliver to gate 2."),
                   order("SO-2", "C-2", -3, line("1", "V-25", "1", "CT")),
                   order("SO-3", "C-2", 5, line("1", "R-1", "2.5", "KGM"), line("2", "X-9", "4", "Q9"))],
        "shipments": [shipment("S-1", "SO-1", "C-1", "24", "C62"), shipment("S-2", "SO-2", "C-2", "1", "CT")],
        "production_orders": [{"order": "J-1", "item": "V-25", "lot": "L-7", "quantity": "132", "unit": "C62", "status": "closed"},
                              {"order": "J-3", "item": "P-100", "lot": "L-9", "quantity": "1", "unit": "C62", "status": "planned"}],
        "lot_status": [{"lot": "L-9", "status": "released"}],
    }


STAFF_MOVES = [
    ("R-1", "B-1", "500", "KGM", "SUPPLIER", "A-2", {"reason": "receipt"}),
    ("R-1", "B-1", "40", "KGM", "A-2", "PRODUCTION", {"reason": "consumption", "production_order": "J-1"}),
    ("R-1", "B-1", "7.5", "KGM", "A-2", "PRODUCTION", {"reason": "consumption", "production_order": "J-2"}),
    ("V-25", "L-7", "11", "CT", "PRODUCTION", "A-1", {"reason": "production", "production_order": "J-1"}),
    ("V-25", "L-7", "24", "C62", "A-1", "CUSTOMER", {"reason": "ship", "shipment": "S-1"}),
    ("V-25", "L-7", "1", "CT", "A-1", "CUSTOMER", {"reason": "ship", "shipment": "S-2"}),
    ("V-25", "L-7", "2", "C62", "CUSTOMER", "A-1", {"reason": "return", "shipment": "S-1", "extension": {"owed_again": True}}),
    ("V-25", "L-7", "5", "EA", "A-1", "TRUCK", {"reason": "transfer"}),
    ("V-25", "L-7", "2", "CT", "A-1", "A-2", {"reason": "transfer"}),
    ("P-100", "-", "1", "C62", "SUPPLIER", "A-1", {"reason": "receipt"}),
]


def fill_staff_plant(api):
    """Returns the tokens of the staff."""
    def write(method, path, value):
        status, body = api.request(method, f"/v1/{path}", value, {"Mainstay-Deadline-Ms": "50000"})
        assert status < 300, (path, body)
        return json.loads(body)

    for path in pathlib.Path("schemas/records").glob("*.json"):
        standard = json.loads(path.read_text(encoding="utf-8"))
        write("PUT", f"collections/{path.stem}", {key: standard[key] for key in ("kind", "ledger", "schema", "indexes") if key in standard})
    write("PUT", "collections/tools", {"kind": "ledger", "ledger": {"dimensions": ["tool", "place"]}})
    for collection, records in staff_records().items():
        for record in records:
            write("PUT", f"collections/{collection}/records/erp%2F{next(iter(record.values()))}", record)
    for number, (item, lot, quantity, unit, source, target, data) in enumerate(STAFF_MOVES):
        write("POST", "collections/stock_moves/entries", {"id": f"M-{number}", "item": item, "lot": lot, "quantity": quantity, "unit": unit,
                                                          "from": {"location": source}, "to": {"location": target}, "data": data})
    grants = {"Manager": {}, **{name: {"collections": collections} for name, collections in GRANTS.items()}}
    return {name: write("POST", "tokens", {"name": name, "role": "reader", **grant})["token"] for name, grant in grants.items()}


def staff_plant(lab):
    if not hasattr(lab, "staff"):
        node = Cluster(lab.directory / "staff", nodes=1, build=lab.cluster.build, token=f"mst_bootstrp_{secrets.token_urlsafe(32)}")
        lab.stack.callback(node.stop)
        node.start(console_lab.PATIENCE_SECONDS)
        tokens = fill_staff_plant(Api(node.endpoints, 60, token=node.token))
        lab.staff = {"origin": f"http://{node.endpoint(1)}", "tokens": {**tokens, "Administrator": node.token}}
    return lab.staff
