"""The example config/examples/chinese-plant with real MariaDB and Mosquitto servers. Only the ports of its files are changed."""
import argparse
import contextlib
import json
import pathlib
import re
import shutil
import subprocess
import unittest
from decimal import Decimal

from tests.system.docs_commands import docs_commands
from tests.system.flows.hub_view import HubView
from tests.system.integration.chinese_plant.systems import OUTSIDE, UNITS, Erp, Warehouse
from tests.system.integration.mosquitto.broker import Broker
from tests.system.integration.odbc.servers import MariaDb
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.cluster import Cluster
from tests.system.lab.process import SLOWNESS, Process, free_ports, wait_until

OPTIONS = argparse.Namespace(build="build/check")
EXAMPLE = pathlib.Path("config/examples/chinese-plant")
ADAPTERS = ("erp", "mes", "planning", "wms")


def instruction(order, revision, action, customer, *lines):
    return order, revision, action, customer, [(line, item, Decimal(quantity), UNITS[item]) for line, item, quantity in lines]


class SizeTest(unittest.TestCase):
    def test_a_user_writes_at_most_10_files_and_150_lines(self):
        files = [*EXAMPLE.glob("adapters/*"), *EXAMPLE.glob("import/*")]
        lines = [line for path in files for line in path.read_text(encoding="utf-8").splitlines()]
        self.assertLessEqual({*EXAMPLE.rglob("*.toml")}, {*files})
        self.assertLessEqual(len(files), 10)
        self.assertLessEqual(len(lines), 150)
        self.assertLessEqual(max(map(len, lines)), 140)


class PlantTest(unittest.TestCase):
    def set_up_plant(self, nodes):
        """Follows the README's first part, and returns the rest of its text."""
        self.home = pathlib.Path(scratch.make("chinese-plant")).resolve()
        self.addCleanup(scratch.remove, self.home)
        self.database, self.broker, self.api_port = MariaDb("Asia/Shanghai"), Broker(), free_ports(1)[0]
        for server in (self.database, self.broker):
            self.addCleanup(server.stop)
            server.start()
        shutil.copytree(EXAMPLE, self.home, dirs_exist_ok=True)
        for name, usual, here in (("erp", "3306", str(self.database.port)), ("planning", "8090", str(self.api_port)),
                                  ("mes", "[settings]", f"[settings]\nport = {self.broker.port}")):
            definition = self.home / f"adapters/{name}.toml"
            definition.write_text(definition.read_text(encoding="utf-8").replace(usual, here), encoding="utf-8")
        (self.home / "running").mkdir()
        self.cluster = Cluster(self.home / "cluster", nodes, OPTIONS.build, {"adapters.directory": str(self.home / "running")})
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.hub = HubView(self.cluster.endpoints)
        setup, rest = (EXAMPLE / "README.md").read_text(encoding="utf-8").split("## Watch it work")
        self.follow(setup)
        return rest

    def follow(self, text):
        client = f"mariadb --no-defaults -uroot --default-character-set=utf8mb4 --socket={self.database.directory}/socket"
        for command, expected in docs_commands.commands(text):
            for there, here in (("sudo mariadb", client), ("mosquitto_pub", f"mosquitto_pub -h 127.0.0.1 -p {self.broker.port}"),
                                ("planning_api.py 8090", f"planning_api.py {self.api_port}")):
                command = command.replace(there, here)
            if background := re.fullmatch(r"(.*) > (\w+\.log) 2>&1 &", command):
                process = Process(["bash", "-c", f"cd '{self.home}' && exec {background[1]}"], self.home / background[2])
                self.addCleanup(process.end)
            elif wrong := docs_commands.run(command, expected, self.cluster, self.home):
                self.fail(f"{command}\n{wrong}\n{self.alarms()}")

    def alarms(self):
        """All dead letters, including resolved ones, and all notices."""
        notices = [(self.hub.ask(f"/v1/adapters/{name}/notices") or {}).get("notices", []) for name in ADAPTERS]
        return [*self.hub.records("hub-letters").values(), *(notice for some in notices for notice in some)]

    def becomes(self, expected, read, pause=0.1):
        wait_until(lambda: read() == expected, 45 * SLOWNESS, lambda: f"{expected}, but got {read()}. Alarms: {self.alarms()}", pause)

    def stock(self):
        return {(row["item"], "" if row["lot"] == "-" else row["lot"], row["location"]): Decimal(row["quantity"])
                for row in self.hub.balances() if row["location"] not in OUTSIDE}

    def orders(self):
        """The progress of each order with the shipped and open quantity of each line, or the gaps of that answer."""
        answer = self.hub.ask("/v1/orders")
        return answer["gaps"] or {row["order"]: (row["progress"], *(f"{line['shipped']}+{line['open']}" for line in row["lines"]))
                                  for row in answer["rows"]}

    def plan(self, *jobs):
        """Gives the planning system these work orders, and waits until the hub has all pages."""
        (self.home / "upload.tmp").write_text(json.dumps(
            [{"no": number, "sku": "PCB-01", "qty": quantity, "uom": "PCS", "state": state} for number, quantity, state in jobs]))
        (self.home / "upload.tmp").rename(self.home / "samples/work-orders.json")
        self.becomes({f"planning/{number}": ("PCB-01", quantity, "C62", {1: "firm", 2: "completed"}[state])
                      for number, quantity, state in jobs},
                     lambda: {key: (job["item"], Decimal(job["quantity"]), job["unit"], job["status"])
                              for key, job in self.hub.records("production_orders").items()})

    def report(self, number, job, time, good, scrap):
        """A line repeats its report until the hub has it."""
        message = json.dumps({"id": number, "no": job, "line": "SMT-1", "time": time, "ok": good, "ng": scrap, "lot": "L2602"})

        def publish():
            subprocess.run(["mosquitto_pub", "-h", "127.0.0.1", "-p", str(self.broker.port), "-q", "1", "-t", "lines/SMT-1/reports",
                            "-m", message], check=True, timeout=30)
            return f"mes/{number}" in self.hub.records("production_reports")
        self.becomes(True, publish, pause=0.5)

    def expect(self, *instructions):
        """The warehouse gets these files, and no others."""
        self.expected += instructions
        self.becomes(sorted(self.expected), self.wms.collect)
        self.becomes([], self.erp.unread)

    def settle_books(self):
        self.becomes(self.wms.stock, self.stock)
        self.becomes(sorted(self.wms.shipment_rows), self.erp.shipment_rows)
        self.erp.book_shipments()
        self.becomes([], self.erp.unread)

    def reconcile(self, rows, cutoff_in_utc):
        def run():
            self.cluster.run_tool("flow", "reconcile", "wms", check=False)
            row = self.hub.records("hub-reconciliations").get("wms/stock", {})
            return row.get("passed"), row.get("equal"), (row.get("verified_through") or "")[:16]
        self.wms.upload("stock", "库存", rows)
        self.becomes((True, len(rows) - 1, cutoff_in_utc), run, pause=0.5)

    def crash_node_of(self, adapter, work):
        """Kills the adapter's node while `work` is on its way, and starts the node again after the adapter has moved."""
        def has_moved():
            with contextlib.suppress(RuntimeError, TimeoutError):  # The cluster may be electing a leader.
                return self.hub.placement()[adapter][1] > epoch
            return False
        node, epoch = wait_until(lambda: (place := self.hub.placement()[adapter])[0] and place, 30, f"{adapter} has a node")
        work()
        self.cluster.kill(node)
        self.becomes(True, has_moved)
        self.cluster.start_node(node)
        self.cluster.wait_ready()

    def test_the_readme_works(self):
        self.follow(self.set_up_plant(nodes=1))

    def test_two_days_match_the_books(self):
        self.set_up_plant(nodes=3)
        connection = self.database.connect("erp")
        self.addCleanup(connection.close)
        self.erp, self.wms = Erp(connection), Warehouse(self.home / "exchange", EXAMPLE / "samples/stock.csv")
        self.expected = []
        self.assertEqual(self.wms.stock, self.stock())
        self.assertEqual({"erp/PCB-01": ("控制板", "C62"), "erp/00815": ("连接线", "C62"), "erp/GLUE-7": ("导热胶", "KGM")},
                         {key: (item["description"], item["unit"]) for key, item in self.hub.records("items").items()})
        self.first_day()
        self.second_day()
        self.becomes([], lambda: self.hub.ask("/v1/stock")["gaps"])
        self.becomes(0, lambda: self.hub.open()["effects"])
        self.assertEqual(sorted(self.expected), self.wms.collect())
        self.assertEqual(sorted(self.wms.shipment_rows), self.erp.shipment_rows())
        self.assertEqual(self.wms.stock, self.stock())
        self.assertEqual([], self.alarms())

    def first_day(self):
        erp, wms = self.erp, self.wms
        erp.enter("SO-1", "KH01", ("PCB-01", 100, 0), ("GLUE-7", "2.5", 0))
        erp.enter("SO-2", "KH02", ("00815", 1000, 400))  # This order has begun before the go-live.
        erp.enter("SO-3", "KH01", ("PCB-01", 300, 0), ("00815", 20, 0))
        erp.enter("SO-4", "KH03", ("GLUE-7", 5, 0))
        self.expect(instruction("SO-1", 1, "新增", "KH01", (10, "PCB-01", 100), (20, "GLUE-7", "2.5")),
                    instruction("SO-2", 1, "新增", "KH02", (10, "00815", 600)),
                    instruction("SO-3", 1, "新增", "KH01", (10, "PCB-01", 300), (20, "00815", 20)),
                    instruction("SO-4", 1, "新增", "KH03", (10, "GLUE-7", 5)))

        self.plan(("MO-1", 200, 1), ("MO-2", 50, 1), ("MO-3", 70, 1))
        self.report("R-1", "MO-1", "2026-01-09 06:30:00", 120, 3)
        wms.move("生产入库", "2026/01/09 06:45", "PCB-01", "L2602", 120, "车间", "A-01", job="MO-1")
        wms.ship("FH-1", "2026/01/09 07:05", "SO-1", (10, "PCB-01", "L2601", "A-01", 60), (20, "GLUE-7", "G77", "B-01", "2.5"))
        wms.ship("FH-2", "2026/01/09 14:30", "SO-2", (10, "00815", "", "A-02", 250))
        wms.move("移库", "2026/01/09 16:10", "PCB-01", "L2601", 40, "A-01", "A-02")
        stock_list = wms.stock_list("2026/01/09 18:00")
        wms.move("移库", "2026/01/09 18:30", "PCB-01", "L2601", 15, "A-01", "A-02")  # The list arrives after this later move.
        wms.report_moves()
        self.settle_books()
        self.reconcile(stock_list, "2026-01-09T10:00")
        self.becomes({"SO-1": ("partial", "60+40", "2.5+0"), "SO-2": ("partial", "650+350"),
                      "SO-3": ("unshipped", "0+300", "0+20"), "SO-4": ("unshipped", "0+5")}, self.orders)

    def second_day(self):
        erp, wms = self.erp, self.wms

        def change_orders():
            erp.amend("SO-2", 10, 900)
            erp.amend("SO-3", 20, None)
            erp.set_status("SO-4", "已作废")

        def ship():
            wms.ship("FH-3", "2026/01/10 09:15", "SO-1", (10, "PCB-01", "L2601", "A-02", 40))
            wms.ship("FH-4", "2026/01/10 10:20", "SO-3", (10, "PCB-01", "L2601", "A-01", 150), (10, "PCB-01", "L2602", "A-01", 100))
            wms.ship("FH-5", "2026/01/10 11:40", "SO-2", (10, "00815", "", "A-02", 250))
            wms.report_moves()

        self.crash_node_of("wms", change_orders)
        self.expect(instruction("SO-2", 2, "变更", "KH02", (10, "00815", 500)),
                    instruction("SO-3", 2, "变更", "KH01", (10, "PCB-01", 300)),
                    instruction("SO-4", 2, "取消", "KH03"))
        self.crash_node_of("erp", ship)

        self.report("R-2", "MO-1", "2026-01-10 13:00:00", 80, 0)
        self.plan(("MO-1", 200, 2), ("MO-2", 50, 1), ("MO-3", 90, 1), ("MO-4", 10, 1), ("MO-5", 30, 1))
        wms.move("生产入库", "2026/01/10 13:20", "PCB-01", "L2602", 80, "车间", "A-01", job="MO-1")
        wms.move("销售退货", "2026/01/10 15:00", "PCB-01", "L2601", 5, "客户", "B-01", shipment="FH-1")  # It is credited.
        wms.report_moves()
        self.settle_books()
        erp.set_status("SO-1", "已关闭")
        self.reconcile(wms.stock_list("2026/01/10 18:00"), "2026-01-10T10:00")
        self.becomes({"SO-1": ("closed", "100+0", "2.5+0"), "SO-2": ("shipped", "900+0"),
                      "SO-3": ("partial", "250+50"), "SO-4": ("cancelled", "0+0")}, self.orders)
        self.assertEqual([("MO-1", 120, 3, "2026-01-08T22:30:00"), ("MO-1", 80, 0, "2026-01-10T05:00:00")],
                         [(one["order"], Decimal(one["good"]), Decimal(one["scrap"]), one["time"][:19])
                          for one in self.hub.records("production_reports").values()])


if __name__ == "__main__":
    run_tests(OPTIONS)
