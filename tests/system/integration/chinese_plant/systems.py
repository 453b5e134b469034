"""The ERP and the warehouse of the Chinese plant. Each keeps its own books, and learns of the other only through the hub."""
import collections
import csv
import io
import pathlib
from decimal import Decimal

from tests.system.integration.odbc.servers import run

UNITS = {"PCB-01": "个", "00815": "个", "GLUE-7": "千克"}
ORDER_HEADER = ["操作", "版本", "订单号", "客户编码", "行号", "物料编码", "数量", "单位"]
MOVE_HEADER = ["流水号", "类型", "时间", "物料编码", "批号", "数量", "单位", "来源库位", "目标库位", "发货单号", "工单号"]
SHIPMENT_HEADER = ["发货单号", "发货时间", "订单号", "订单行号", "物料编码", "批号", "数量", "单位"]
STOCK_HEADER = ["物料编码", "批号", "库位", "数量", "单位", "截止时间"]
OUTSIDE = ("供应商", "客户", "车间")


class Erp:
    def __init__(self, connection):
        self.connection = connection

    def sql(self, text, *values):
        return run(self.connection, text, *values)

    def enter(self, order, customer, *lines):
        """Each line has an item, the ordered quantity and the quantity that was delivered before the go-live."""
        self.sql("begin")
        self.sql("insert into 销售订单 (订单号, 客户编码, 状态) values (%s, %s, '已审核')", order, customer)
        for number, (item, quantity, delivered) in enumerate(lines, 1):
            self.sql("insert into 销售订单明细 values (%s, %s, %s, %s, %s, %s)", order, 10 * number, item, quantity, UNITS[item], delivered)
        self.sql("commit")

    def amend(self, order, line, quantity):
        """A quantity of None removes the line."""
        self.sql("begin")
        if quantity is None:
            self.sql("delete from 销售订单明细 where 订单号 = %s and 行号 = %s", order, line)
        else:
            self.sql("update 销售订单明细 set 数量 = %s where 订单号 = %s and 行号 = %s", quantity, order, line)
        self.sql("update 销售订单 set 同步标志 = 0 where 订单号 = %s", order)
        self.sql("commit")

    def set_status(self, order, status):
        self.sql("update 销售订单 set 状态 = %s, 同步标志 = 0 where 订单号 = %s", status, order)

    def book_shipments(self):
        """Raises the delivered quantities, which makes their orders pending again."""
        self.sql("begin")
        for row, order, line, quantity in self.sql("select id, 订单号, 订单行号, 数量 from 发货回传 where 同步标志 = 0"):
            self.sql("update 销售订单明细 set 已发数量 = 已发数量 + %s where 订单号 = %s and 行号 = %s", quantity, order, line)
            self.sql("update 销售订单 set 同步标志 = 0 where 订单号 = %s", order)
            self.sql("update 发货回传 set 同步标志 = 1 where id = %s", row)
        self.sql("commit")

    def unread(self):
        return self.sql("select 订单号, 同步标志, 错误信息 from 销售订单 where 同步标志 <> 1 or 错误信息 <> ''")

    def shipment_rows(self):
        rows = self.sql("select 发货单号, 发货时间, 订单号, 订单行号, 物料编码, 批号, 数量, 单位 from 发货回传")
        return sorted([number, f"{time:%Y/%m/%d %H:%M}", order, line, item, lot or "", quantity, unit]
                      for number, time, order, line, item, lot, quantity, unit in rows)


class Warehouse:
    def __init__(self, exchange: pathlib.Path, opening: pathlib.Path):
        self.exchange = exchange
        self.stock = collections.defaultdict(Decimal)
        for item, lot, location, quantity, _, _ in list(csv.reader(opening.read_text(encoding="utf-8").splitlines()))[1:]:
            self.stock[item, lot, location] = Decimal(quantity)
        self.instructions = []  # The order, revision, action and lines of each collected file.
        self.shipment_rows, self.moves, self.files = [], [], 0

    def upload(self, folder, name, rows):
        text = io.StringIO()
        csv.writer(text).writerows(rows)
        self.files += 1
        (self.exchange / "upload.tmp").write_bytes(text.getvalue().encode("gbk"))
        (self.exchange / "upload.tmp").rename(self.exchange / folder / f"{name}_{self.files}.csv")

    def collect(self):
        """Takes the new order files, and returns all instructions so far."""
        for path in sorted(self.exchange.glob("out/*.csv")):
            header, *rows = csv.reader(path.read_text(encoding="gbk").splitlines())
            assert header == ORDER_HEADER, header
            (action, revision, order, customer), = {tuple(row[:4]) for row in rows}
            lines = [] if action == "取消" else [(int(line), item, Decimal(quantity), unit) for *_, line, item, quantity, unit in rows]
            self.instructions.append((order, int(revision), action, customer, lines))
            path.rename(self.exchange / "done" / path.name)
        return sorted(self.instructions)

    def move(self, kind, time, item, lot, quantity, source, target, shipment="", job=""):
        for location, sign in ((source, -1), (target, 1)):
            if location not in OUTSIDE:
                self.stock[item, lot, location] += sign * Decimal(quantity)
        self.moves.append([len(self.moves) + 1, kind, time, item, lot, quantity, UNITS[item], source, target, shipment, job])

    def ship(self, shipment, time, order, *picks):
        """Each pick has the order's line, an item, a lot, a bin and a quantity."""
        rows = [[shipment, time, order, line, item, lot, Decimal(quantity), UNITS[item]] for line, item, lot, _, quantity in picks]
        self.shipment_rows += rows
        self.upload("in", "发货", [SHIPMENT_HEADER, *rows])
        for _, item, lot, location, quantity in picks:
            self.move("销售出库", time, item, lot, quantity, location, "客户", shipment)

    def report_moves(self):
        """Like many warehouses, this one exports all of its moves each time."""
        self.upload("in", "流水", [MOVE_HEADER, *self.moves])

    def stock_list(self, cutoff):
        return [STOCK_HEADER, *([item, lot, location, quantity, UNITS[item], cutoff]
                                for (item, lot, location), quantity in self.stock.items())]
