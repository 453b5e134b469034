"""Workbooks that openpyxl and LibreOffice save during the test, read by `mainstay import`, `mainstay map test` and the file adapter."""
import argparse
import datetime
import json
import os
import pathlib
import shutil
import subprocess
import unittest

import openpyxl
from openpyxl.utils.datetime import CALENDAR_MAC_1904

from tests.system.examples.examples_test import Node
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")
WRITERS = ("openpyxl", "libreoffice")
PARTS = {
    "00012": {"name": "螺栓 M8, verzinkt", "ean": "4012345678901", "price": 1234.56, "due": "2025-03-03", "at": "2025-03-03T14:30:00",
              "stocked": "TRUE"},
    "00345": {"name": "Größe L\n\"neu\"", "ean": "340123456789012345", "price": 0.3, "due": "2024-02-29", "at": "2025-12-31T00:00:00",
              "stocked": "FALSE"}}
ORDERS_CSV = """order_no;date;customer;sku;qty;unit;price
77;03.03.2025;C-1;BOLT-8;100;Stk;1,5
77;03.03.2025;C-1;STEEL;1,234;kg;2,25
78;04.03.2025;C-2;NUT-8;5;Stk;0,1
"""


def book_of(rows, title="Data"):
    book = openpyxl.Workbook()
    book.active.title = title
    for row in rows:
        book.active.append(row)
    return book


def parts(above=(), left=0):
    table = [["sku", "name", "ean", "price", "due", "at", "stocked"],
             [12, "螺栓 M8, verzinkt", 4012345678901, 1234.56, datetime.date(2025, 3, 3), datetime.datetime(2025, 3, 3, 14, 30), True],
             [345, "Größe L\n\"neu\"", "340123456789012345", 0.1 + 0.2, datetime.date(2024, 2, 29), datetime.datetime(2025, 12, 31), False]]
    book = book_of([*above, *([None] * left + row for row in table)], "Parts")
    for row in book.active.iter_rows(min_row=len(above) + 2, min_col=left + 1):
        row[0].number_format, row[3].number_format, row[4].number_format = "00000", '#,##0.0 "EUR"', 'yyyy"年"m"月"d"日"'
    return book


def forms_of_parts():
    """The same table, as people lay it out."""
    books = {"clean": parts(), "mac": parts(), "iso": parts(), "offset": parts([[]], left=2), "notes": parts(),
             "titled": parts([["Stock list"], ["Exported", datetime.date(2025, 3, 1)], []])}
    books["mac"].epoch = CALENDAR_MAC_1904
    books["iso"].iso_dates = True
    books["titled"].active.merge_cells("A1:G1")
    books["notes"].create_sheet("Read me", 0).append(["Exported by the planning department"])
    books["notes"].copy_worksheet(books["notes"]["Parts"]).sheet_state = "hidden"
    return books


def orders():
    book = book_of([["Orders of March"], ["Order No", "Date", "Customer", "SKU", "Qty", "Unit", "Price"],
                    [77, datetime.date(2025, 3, 3), "C-1", "BOLT-8", 100, "Stk", 1.5], [None, None, None, "STEEL", 1.234, "kg", 2.25],
                    [78, datetime.date(2025, 3, 4), "C-2", "NUT-8", 5, "Stk", 0.1], [None, None, None, "Total", 106.234]])
    for cells in ("A1:G1", "A3:A4", "B3:B4", "C3:C4"):
        book.active.merge_cells(cells)
    return book


class SpreadsheetsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.directory = pathlib.Path(scratch.make("spreadsheets")).resolve()
        cls.addClassCleanup(scratch.remove, cls.directory)
        cls.save_books()
        cls.shop = cls.directory / "shop"
        (cls.shop / "in").mkdir(parents=True)
        sheet = ('pattern = "orders_*.csv"\nformat = "csv"', 'pattern = "orders_*.xlsx"\nformat = "xlsx"\ndate_format = "%d.%m.%Y"')
        cls.node = Node(cls.directory, {"shop": [("/var/lib/exchange/shop", str(cls.shop)), sheet]}, OPTIONS.build, "file")
        cls.addClassCleanup(cls.node.cluster.stop)

    @classmethod
    def save_books(cls):
        two = parts()
        two.copy_worksheet(two.active).title = "More"
        two["More"]["A2"] = 99
        books = {**forms_of_parts(), "orders_1": orders(), "two": two,
                 "formulas": book_of([["sku", "total"], ["A", "=2*3.5"], ["B", '="x"&"y"'], ["C", '=""'], ["D", "=1/0"]]),
                 "typed": book_of([["sku", "due"], ["A", "3.1.2025"]]),
                 "long": book_of([["sku", "sscc"], ["A", 340123456789012345]])}
        saved = cls.directory / "openpyxl"
        saved.mkdir()
        for name, book in books.items():
            book.save(saved / f"{name}.xlsx")
        subprocess.run(["soffice", f"-env:UserInstallation={(cls.directory / 'profile').as_uri()}", "--headless", "--convert-to", "xlsx",
                        "--outdir", cls.directory / "libreoffice", *sorted(saved.iterdir())], check=True, timeout=240,
                       stdout=subprocess.DEVNULL, env={**os.environ, "LC_ALL": "C.UTF-8"})

    def imported(self, writer, name, *more):
        collection = f"{writer}-{name}".replace("_", "-")
        self.node.cluster.declare(collection)
        run = self.node.cluster.run_tool("import", collection, self.directory / writer / f"{name}.xlsx", "--key", "sku", *more, check=False)
        lines = map(json.loads, self.node.cluster.run_tool("export", collection).splitlines())
        return run, {line["key"]: line["value"] for line in lines}

    def test_every_form_gives_the_same_records(self):
        for writer in WRITERS:
            for name in forms_of_parts():
                with self.subTest(writer=writer, form=name):
                    run, records = self.imported(writer, name, "--as-json", "price", "--decimal", "comma")
                    self.assertEqual((run.returncode, records), (0, PARTS), run.stderr)

    def test_a_formula_needs_a_result(self):
        run, records = self.imported("libreoffice", "formulas", "--keep-going")
        self.assertEqual(records, {"A": {"total": "7"}, "B": {"total": "xy"}, "C": {"total": ""}})
        self.assertIn("cell B5 contains the error #DIV/0!", run.stderr)
        run, records = self.imported("openpyxl", "formulas")
        self.assertEqual((run.returncode, records), (2, {}))
        self.assertIn("cell B2 contains a formula without a stored result", run.stderr)

    def test_a_number_that_lost_digits_is_rejected(self):
        for writer in WRITERS:
            run, records = self.imported(writer, "long")
            self.assertEqual(records, {})
            self.assertRegex(run.stderr, "cell B2 .* keep only 15 digits")

    def test_a_date_that_was_typed_as_text_stays_text(self):
        run, records = self.imported("openpyxl", "typed")
        self.assertEqual(records, {"A": {"due": "3.1.2025"}})
        self.assertEqual(run.stderr, "")

    def test_a_counted_quantity_is_posted_and_a_merged_count_is_refused(self):
        tool, file = self.node.cluster.run_tool, self.directory / "counts.xlsx"
        tool("collection", "declare", "moves", '{"kind":"ledger","ledger":{"dimensions":["at"],"scale":3}}')
        book_of([["id", "quantity", "from", "to", "time"], ["M1", 0.2, '{"at":"S"}', '{"at":"R"}', "3.1.2025"]]).save(file)
        self.assertIn("'time' is not imported", tool("import", "moves", file, check=False).stderr)
        self.assertIn('"0.200"', tool("export", "moves"))
        tool("collection", "declare", "stock_observations", "--standard")
        book = book_of([["observation", "item", "location", "quantity", "unit"],
                        ["C1", "A", "R1", 50, "C62"], ["C2", "A", "R2", None, "C62"]])
        book.active.merge_cells("D2:D3")
        book.save(file)
        self.assertIn("merged", tool("import", "stock_observations", file, "--key", "observation", "--restart", check=False).stderr)
        self.assertEqual("", tool("export", "stock_observations"))

    def test_a_quantity_is_never_rounded(self):
        tool, file, table = self.node.cluster.run_tool, self.directory / "weights.xlsx", self.directory / "weights.toml"
        table.write_text('key = ["id"]\ncolumns = {quantity = "quantity", "from.at" = "from.at", "to.at" = "to.at"}\n', encoding="ascii")
        rows = [[f"W{row}", quantity, "S", "R"] for row, quantity in enumerate((100.3 - 100.1, 2 / 3, 0.1 + 0.2, 1.125))]
        book = book_of([["id", "quantity", "from.at", "to.at"], *rows])
        for cell in book.active["B"][1:]:
            cell.number_format = "0.00"
        book.save(file)
        for ledger, more in (("weights", ()), ("mapped-weights", ("--column-table", table))):
            tool("collection", "declare", ledger, '{"kind":"ledger","ledger":{"dimensions":["at"],"scale":3}}')
            self.assertIn("2 refused", tool("import", ledger, file, "--keep-going", "--restart", *more, check=False).stdout)
            entries = [json.loads(line)["entry"] for line in tool("export", ledger).splitlines()]
            self.assertEqual([entry["quantity"] for entry in entries], ["0.300", "1.125"])

    def test_other_sheets_and_a_code_with_a_fraction_are_reported(self):
        book = book_of([["sku", "level"], [1.01, 3]])
        book.create_sheet("Resistors").append(["sku", "name"])
        book.create_sheet("Empty")
        book.save(self.directory / "openpyxl" / "dotted.xlsx")
        run, _ = self.imported("openpyxl", "dotted", "--as-json", "level")
        self.assertIn("and not 'Resistors'.", run.stderr)
        self.assertIn("is a number with a fraction", run.stderr)

    def test_only_a_hidden_time_is_reported(self):
        book = book_of([["sku", "lot", "weighed", "due"], ["A", 46000, 46000.5, 46000]])
        for cell in book.active[2][1:]:
            cell.number_format = "dd.mm.yyyy"
        book.save(self.directory / "openpyxl" / "weighed.xlsx")
        run, _ = self.imported("openpyxl", "weighed")
        self.assertRegex(run.stderr, "'weighed'.*time of day")
        self.assertNotRegex(run.stderr, "'due'|'lot'")

    def test_each_of_two_sheets_is_imported_on_request(self):
        for writer in WRITERS:
            self.assertIn("'Parts', 'More'. Choose the sheet with --sheet", self.imported(writer, "two")[0].stderr)
            self.assertEqual(set(self.imported(writer, "two", "--sheet", "more")[1]), {"00099", "00345"})
            self.assertEqual(set(self.imported(writer, "two", "--sheet", "1")[1]), {"00012", "00099", "00345"})

    def test_the_unpacked_size_is_limited(self):
        self.assertIn("exceeds the limit of 1024 bytes", self.imported("openpyxl", "clean", "--unpacked-max", "1KiB")[0].stderr)

    def test_map_test_shows_the_same_documents_as_for_csv(self):
        def documents(file, definition):
            run = self.node.cluster.run_tool("map", "test", self.node.adapters / "shop_order.json", file, "--definition", definition,
                                             check=False)
            return [line for line in run.stdout.splitlines() if line.startswith("document ")]
        (self.directory / "orders_1.csv").write_text(ORDERS_CSV, encoding="ascii")
        expected = documents(self.directory / "orders_1.csv", "config/examples/adapters/file/shop.toml")
        self.assertEqual(len(expected), 2)
        for writer in WRITERS:
            self.assertEqual(documents(self.directory / writer / "orders_1.xlsx", self.node.adapters / "shop.toml"), expected)

    def test_the_adapter_keeps_a_full_width_space(self):
        book_of([["Order No", "Date", "Customer", "SKU", "Qty", "Unit", "Price"],
                 [79, datetime.date(2025, 3, 4), "C-2", "NUT-8\u3000", 5, "Stk", 1]]).save(self.shop / "padded")
        (self.shop / "padded").rename(self.shop / "in" / "orders_2.xlsx")
        self.assertEqual(self.node.wait_record("orders/shop/79")["lines"][0]["item"], "NUT-8\u3000")

    def test_the_adapter_makes_orders_and_a_dead_letter_of_the_totals(self):
        shutil.copy(self.directory / "libreoffice" / "orders_1.xlsx", self.shop / "next")
        (self.shop / "next").rename(self.shop / "in" / "orders_1.xlsx")
        order = self.node.wait_record("orders/shop/77")
        self.assertEqual((order["ordered"], [str(line["quantity"]) for line in order["lines"]]), ("2025-03-03", ["100", "1.234"]))
        self.assertEqual(len(self.node.wait_record("orders/shop/78")["lines"]), 1)
        wait_until(lambda: any("line 6 contains totals" in reason for reason in self.node.story()), 30, self.node.story)
        wait_until(lambda: list((self.shop / "archive").glob("orders_1.*.xlsx")), 30, "the workbook in the archive")


if __name__ == "__main__":
    run_tests(OPTIONS)
