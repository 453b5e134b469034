"""Tryton's own figures about the stories, read through its API. A figure is a tuple that starts with its kind. Quantities are in the item's
base unit, as Tryton has converted them."""
import collections
from decimal import Decimal

from .month import MONTH_END, ZONES
from .office import date
from .story import SUPPLIERS


def exact(number):
    return Decimal(f"{number:.6f}")


def figures_of_tryton(month):
    figures = collections.Counter()
    for part in (_stock, _lots, _orders, _recalls, _purchases):
        for figure, quantity in part(month):
            figures[figure] += quantity
    return figures


def _stock(month):
    office, items = month.office, {item.code: item for item in month.all("items")}
    for place in office.rows("stock.location", ["code"], ("type", "=", "storage"), ("code", "!=", None)):
        here = {"locations": [place["id"]], "with_childs": False}
        for row in office.rows("product.product", ["code", "quantity"], ("code", "in", list(items)), **here,
                               stock_date_end=office.model("ir.date", "today")):
            yield ("stock", row["code"], place["code"], items[row["code"]].unit), exact(row["quantity"])
        if not month.plant.warehouse:  # The adapter posts neither the day of a move nor the lots of a job.
            for row in office.rows("stock.lot", ["number", "quantity"], **here, stock_date_end=date(MONTH_END)):
                for zone in ZONES:
                    yield ("month end", zone, row["number"], place["code"]), exact(row["quantity"])


def _lots(month):
    """If the WMS owns the stock, only the WMS knows the lots that a job used."""
    office, warehouse = month.office, month.plant.warehouse
    if warehouse:
        return [(("on hand", lot), quantity) for lot, quantity in warehouse.rows("select lot, quantity from wms_out.levels")]
    today = office.model("ir.date", "today")
    rows = office.rows("stock.lot", ["number", "quantity"], locations=[office.places["WH"]], stock_date_end=today)
    return [(("on hand", row["number"]), exact(row["quantity"])) for row in rows]


def _orders(month):
    fields = ["number", "reference", "shipment_state", "lines.quantity", "lines.product.code", "lines.moves.state",
              "lines.moves.internal_quantity", "lines.unit.factor"]
    for sale in month.office.rows("sale.sale", fields, ("party.code", "in", month.all("customers"))):
        number, web_number, has_shipped = sale["number"], sale["reference"].partition("HUB:order/shop/")[2], False
        for line in (line for line in sale["lines."] if line["quantity"] > 0):  # The others are returns.
            key, item = (number, str(line["id"])), line["product."]["code"]
            shipped, planned = (exact(sum(move["internal_quantity"] for move in line["moves."] if move["state"] in states))
                                for states in (["done"], ["draft", "assigned"]))
            has_shipped |= bool(shipped)
            yield from ((("shipped", *key), shipped), (("picked", *key), shipped), (("open", *key), planned))
            if month.plant.warehouse:
                yield ("told to the WMS", *key), min(shipped + planned, exact(line["quantity"] * line["unit."]["factor"]))
            if web_number:
                yield ("ordered in the shop", web_number, item), exact(line["quantity"] * line["unit."]["factor"])
                yield ("told to the shop", web_number, item), shipped
        if sale["shipment_state"] != "sent":
            yield ("progress", number, "partial" if has_shipped else "unshipped"), 1


def _recalls(month):
    moves = month.office.rows("stock.move", ["lot.number", "product.code", "internal_quantity", "from_location.type", "to_location.type",
                                             "sale.party.code", "production_input", "production_output"],
                              ("state", "=", "done"), ("lot", "!=", None))
    if month.plant.warehouse:
        made = {(job.material.lots[0], job.lot) for job in month.all("jobs")}
    else:
        made = {(used["lot."]["number"], output["lot."]["number"]) for used in moves if used["production_input"]
                for output in moves if output["production_output"] == used["production_input"]}
    for move in moves:
        lot, quantity = move["lot."]["number"], exact(move["internal_quantity"])
        for recalled in (lot, *(material for material, product in made if product == lot)):
            if move["to_location."]["type"] == "customer":
                customer = move["sale."]["party."]["code"]
                yield ("recall", recalled, customer, lot), quantity
                yield ("recall total", recalled, customer, move["product."]["code"]), quantity
            elif move["from_location."]["type"] == "customer":
                yield ("returned", recalled, lot), quantity


def _purchases(month):
    for row in month.office.rows("purchase.purchase", ["number", "party.code"], ("party.code", "in", SUPPLIERS)):
        yield ("told to a supplier", row["party."]["code"], row["number"]), 1
