"""With one column table, `mainstay import` and the file adapter make the same records of a stock list and an order file, however the files
were saved."""
import argparse
import csv
import datetime
import io
import json
import pathlib
import unittest
from collections.abc import Callable
from typing import Any

import openpyxl

from tests.system.flows.hub_view import HubView
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import wait_until

Rows = list[list[Any]]
OPTIONS = argparse.Namespace(build="build/check")
STYLE = 'time_zone = "Asia/Shanghai"\nunits = {"个" = "C62", "千克" = "KGM"}\n'
HEADERS = {"orders": ["单号", "日期", "行号", "物料", "数量", "单位"], "stock_moves": ["单号", "时间", "库位", "物料", "数量", "单位"]}
TABLES = {
    "orders": """constants = {status = "confirmed"}
columns = {"单号" = "order", "日期" = "ordered", "行号" = "lines.line", "物料" = "lines.item", "数量" = "lines.quantity", "单位" = "lines.unit"}
""",
    "stock_moves": """key = ["单号"]
constants = {"from.location" = "SUPPLIER", "data.reason" = "count"}
columns = {"时间" = "data.time", "库位" = "to.location", "物料" = "item", "数量" = "quantity", "单位" = "unit"}
"""}
CONTRACTS = {"orders": 'messages = "states"\nnewer = "arrival"\n', "stock_moves": 'messages = "events"\n'}
DAY, MOMENT = datetime.date(2026, 1, 9), datetime.datetime(2026, 1, 9, 7, 5)
ROWS: dict[str, Rows] = {
    "orders": [["A", DAY, 1, "螺栓", 1200, "个"], ["A", DAY, 2, "0042", 2.5, "千克"], ["B", DAY, 1, "螺栓", 7, "个"]],
    "stock_moves": [["A", MOMENT, "R1", "螺栓", 1200, "个"], ["B", MOMENT, "R2", "0042", 0.125, "千克"]]}


def line(number: str, item: str, quantity: str, unit: str) -> dict[str, str]:
    return {"line": number, "item": item, "quantity": quantity, "unit": unit}


def expected_orders(name: str) -> dict[str, Any]:
    lines = {"A": [line("1", "螺栓", "1200", "C62"), line("2", "0042", "2.5", "KGM")], "B": [line("1", "螺栓", "7", "C62")]}
    return {key: {"order": f"{name}-{key}", "ordered": "2026-01-09", "status": "confirmed", "lines": lines[key]} for key in lines}


def text_of(rows: Rows, encoding: str = "gbk", cell: Callable[[Any], Any] = str, **dialect: Any) -> bytes:
    out = io.StringIO()
    csv.writer(out, **dialect).writerows([cell(value) for value in row] for row in rows)
    return out.getvalue().encode(encoding)


def local_cell(value: Any) -> str:
    """Writes a cell with slashes in a date, and with a decimal comma and grouped digits in a number."""
    if isinstance(value, datetime.date):
        return "2026/1/9 7:05" if isinstance(value, datetime.datetime) else "2026/1/9"
    return f"{value:,}".replace(",", " ").replace(".", ",") if isinstance(value, (int, float)) else value


def workbook_of(rows: Rows) -> bytes:
    book, out = openpyxl.Workbook(), io.BytesIO()
    for row in rows:
        book.active.append(row)
    book.save(out)
    return out.getvalue()


VARIANTS: dict[str, Callable[[Rows], bytes]] = {
    "plain.csv": text_of,
    "utf8.csv": lambda rows: text_of(rows, "utf-8-sig", lineterminator="\n"),
    "unicode.csv": lambda rows: text_of(rows, "utf-16", delimiter="\t"),
    "quoted.csv": lambda rows: text_of(rows, quoting=csv.QUOTE_ALL),
    "local.csv": lambda rows: text_of(rows, cell=local_cell, delimiter=";"),
    "titled.csv": lambda rows: text_of([["一月报表"], [], *rows, [""] * 6]),
    "reversed.csv": lambda rows: text_of([row[::-1] for row in rows]),
    "sorted.csv": lambda rows: text_of([rows[0], *sorted(rows[1:], key=lambda row: row[2])]),
    "book.xlsx": workbook_of,
    "report.xlsx": lambda rows: workbook_of([["一月报表"], [], *rows]),
}


def definition(folder: pathlib.Path) -> str:
    text = f'kind = "file"\n{STYLE}[settings]\ndirectory = "{folder}"\narrival = "rename"\nidentity = "content_and_time"\n'
    text += '[source]\npoll = "1s"\n'
    for collection, table in TABLES.items():
        for ending in ("csv", "xlsx"):
            text += (f'[[settings.in]]\ntype = "{collection}_{ending}"\npattern = "{collection}_*.{ending}"\nformat = "{ending}"\n'
                     f'split = "row"\ncolumns = {json.dumps(HEADERS[collection])}\n')
            text += 'encoding = "gbk"\n' if ending == "csv" else ""
            text += 'group_by = ["单号"]\ngroup_columns = ["日期"]\n' if collection == "orders" else ""
            text += f'[source.types.{collection}_{ending}]\ncollection = "{collection}"\n{CONTRACTS[collection]}{table}'
    return text


class SameRecordsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = pathlib.Path(scratch.make("same-records")).resolve()
        self.addCleanup(scratch.remove, self.directory)
        for name in ("adapters", "erp/in"):
            (self.directory / name).mkdir(parents=True)
        (self.directory / "adapters/erp.toml").write_text(definition(self.directory / "erp"), encoding="utf-8")
        self.cluster = Cluster(self.directory / "cluster", nodes=1, build=OPTIONS.build,
                               options={"adapters.directory": str(self.directory / "adapters")})
        self.addCleanup(self.cluster.stop)
        self.cluster.prepare()
        self.cluster.start()
        self.hub = HubView(self.cluster.endpoints)

    def stored(self, collection: str, prefix: str) -> dict[str, Any]:
        """Returns the records or entries by the rest of their keys, without the origin that only an adapter adds."""
        found = {}
        for row in map(json.loads, self.cluster.run_tool("export", collection, "--prefix", prefix, check=False).stdout.splitlines()):
            value = row.get("value") or row["entry"]
            value.get("data", value).pop("origin", None)
            found[(row.get("key") or row["id"]).removeprefix(prefix)] = value
        return found

    def read_both_ways(self, collection: str, variant: str) -> dict[str, Any]:
        name = variant.split(".")[0]
        content = VARIANTS[variant]([HEADERS[collection], *([f"{name}-{row[0]}", *row[1:]] for row in ROWS[collection])])
        file, table = self.directory / f"{collection}_{variant}", self.directory / "table.toml"
        file.write_bytes(content)
        file.rename(self.directory / "erp/in" / file.name)
        wait_until(lambda: len(self.stored(collection, f"erp/{name}-")) == 2, 30, lambda: f"{file.name}: {self.hub.letters()}")
        file.write_bytes(content)
        table.write_text(f'system = "hand"\n{STYLE}{TABLES[collection]}', encoding="utf-8")
        self.cluster.run_tool("import", collection, file, "--column-table", table, "--encoding", "gbk")
        imported = self.stored(collection, f"hand/{name}-")
        self.assertEqual(imported, self.stored(collection, f"erp/{name}-"))
        return imported

    def test_an_order_file(self) -> None:
        for variant in VARIANTS:
            with self.subTest(variant):
                self.assertEqual(self.read_both_ways("orders", variant), expected_orders(variant.split(".")[0]))
        self.assertFalse(self.hub.letters())

    def test_a_stock_list(self) -> None:
        for variant in VARIANTS:
            with self.subTest(variant):
                entries = self.read_both_ways("stock_moves", variant)
                found = [(one["to"].get("item", one.get("item")), one["quantity"], one["data"]["time"]) for one in entries.values()]
                self.assertEqual(found, [("螺栓", "1200.000000", "2026-01-08T23:05:00Z"), ("0042", "0.125000", "2026-01-08T23:05:00Z")])
        self.assertFalse(self.hub.letters())


if __name__ == "__main__":
    run_tests(OPTIONS)
