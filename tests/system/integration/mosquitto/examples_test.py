"""The example definition of the MES (config/examples/adapters/mqtt) on a real broker, through the hub: counters, births, reports and
quality results become records, a production order becomes a job that the MES answers."""
import argparse
import json
import unittest

from tests.system.examples.examples_test import SAMPLES, Node
from tests.system.integration.mosquitto.broker import Broker
from tests.system.integration.mosquitto.plant import Edge, Mes
from tests.system.lab import scratch
from tests.system.lab.cases import run_tests
from tests.system.lab.process import wait_until

OPTIONS = argparse.Namespace(build="build/check")


class ExampleTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.broker = Broker()
        cls.addClassCleanup(cls.broker.stop)
        cls.broker.start()
        cls.mes = Mes(cls.broker.port)
        cls.addClassCleanup(cls.mes.stop)
        wait_until(cls.mes.client.is_connected, 10, "the MES is connected")
        directory = scratch.make("examples")
        cls.addClassCleanup(scratch.remove, directory)
        cls.node = Node(directory, {"mes": cls.broker.in_example()}, OPTIONS.build, "mqtt")
        cls.addClassCleanup(cls.node.cluster.stop)
        wait_until(lambda: "mes" in cls.node.hub.placement(), 30, "the adapter placed")
        wait_until(lambda: any(path["path"] == "source" and path.get("sent") for path in cls.node.hub.ask("/v1/adapters/mes")["paths"]),
                   30, "the adapter has subscribed")

    def sample(self, name):
        return json.loads((SAMPLES / "mqtt" / f"mes_{name}.json").read_text(encoding="utf-8"))

    def test_counters_and_births_become_records(self):
        edge = Edge(self.broker.port)
        self.addCleanup(edge.stop)
        machine = self.node.wait_record("locations/mes/plant%2Fedge1%2Fpress")
        self.assertEqual((machine["type"], machine["extension"]["state"]), ("machine", "online"))
        for _ in range(10):
            edge.produce(good=3, scrap=1)
        wait_until(lambda: any((one["good"], one.get("scrap")) == ("30", "10")
                               for one in self.node.hub.records("production_reports").values()),
                   30, lambda: f"30 good, 10 scrap: {self.node.story()}")

    def test_pieces_count_once_across_an_order_change_and_a_reset_of_the_position(self):
        def wait_for(order, good):
            def counts():
                return [int(one["good"]) for one in self.node.hub.records("production_reports").values() if one["order"] == order]
            wait_until(lambda: sum(counts()) == good, 30, lambda: f"{good} for {order}: {counts()} {self.node.story()}")
        edge = Edge(self.broker.port, "edge2", "M-7")
        self.addCleanup(edge.stop)
        wait_until(lambda: edge.produce(0) or "mes/plant%2Fedge2%2Fpress" in self.node.hub.records("locations"), 30, "the birth")
        edge.produce(500, 7)
        wait_for("M-7", 500)
        edge.change_order("M-8")
        edge.produce(3)
        wait_for("M-8", 3)
        rebirths = edge.rebirths
        self.node.hub.client.request("POST", "/v1/adapters/mes/position", json.dumps({"reset": True}), deadline=30.0)
        wait_until(lambda: edge.produce(0) or edge.rebirths > rebirths, 30, "the adapter has started again")
        edge.produce(1)
        wait_for("M-8", 4)

    def test_reports_become_records_and_are_acknowledged(self):
        self.mes.say(self.sample("report"))
        self.mes.client.publish("mes/line1/quality", json.dumps(self.sample("quality")), 1)
        self.assertEqual(self.node.wait_record("production_reports/mes/R-1")["good"], "5")
        self.node.put("production_orders", "erp/M-2", {"order": "M-2", "item": "A", "quantity": "10", "unit": "EA", "status": "firm"})
        self.mes.client.publish("mes/line1/reports", json.dumps({**self.sample("report"), "id": "R-2", "order": "M-2"}), 1)
        wait_until(lambda: self.node.hub.records("production_orders")["erp/M-2"].get("good") == "5", 30,
                   lambda: f"what was made, with its order: {self.node.story()}")
        wait_until(lambda: "job/M-2/1" in self.mes.jobs and self.node.hub.open()["effects"] == 0, 30,
                   lambda: f"its job: {self.node.story()}")
        self.assertNotIn("job/M-2/2", self.mes.jobs, "what was made is no news to the MES")
        self.assertEqual(self.node.wait_record("quality_results/mes/Q-1")["verdict"], "passed")
        wait_until(lambda: not self.mes.unacknowledged, 30, "the report acknowledged")

    def test_a_later_verdict_counts_and_a_repeated_decision_is_shown(self):
        def say(**fields):
            result = {**self.sample("quality"), "id": "Q-2", "lot": "L2", **fields}
            self.mes.client.publish("mes/line1/quality", json.dumps(result), 1)

        def wait_for(field, value):
            wait_until(lambda: self.node.hub.records("quality_results").get("mes/Q-2", {}).get(field) == value, 30, self.node.story)
        say()
        later = {"verdict": "failed", "time": "2026-11-29T09:00:00Z"}
        say(**later)
        wait_for("verdict", "failed")
        for disposition in ("rework", "released", "rework"):
            say(**later, disposition=disposition)
        wait_until(lambda: any("repeats an earlier decision" in line for line in self.node.story()), 30, self.node.story)
        wait_for("disposition", "released")
        self.node.hub.client.request("POST", "/v1/adapters/mes/replay", "{}")
        wait_for("disposition", "rework")

    def test_a_retest_under_the_same_id_does_not_erase_a_failure(self):
        for verdict, time_of_day in (("failed", "09:00"), ("passed", "10:00")):
            result = {**self.sample("quality"), "id": "Q-3", "lot": "L3", "verdict": verdict, "time": f"2026-11-29T{time_of_day}:00Z"}
            self.mes.client.publish("mes/line1/quality", json.dumps(result), 1)
        wait_until(lambda: any("/extension/failed" in line for line in self.node.story()), 30, self.node.story)
        self.assertEqual("failed", self.node.wait_record("quality_results/mes/Q-3")["verdict"])

    def test_a_report_for_another_order_under_the_same_id_is_held(self):
        for name, line, order, version in (("R-3", 1, "M-3", 0), ("R-3", 1, "M-4", 1), ("R-4", 1, "M-3", 0), ("R-4", 2, "M-4", 1)):
            report = {**self.sample("report"), "id": name, "order": order, "version": version}
            self.mes.client.publish(f"mes/line{line}/reports", json.dumps(report), 1)
        self.mes.client.publish("mes/line1/reports", json.dumps({"id": "R-5", "order": "M-3", "state": "finished",
                                                                 "time": "2026-11-28T09:00:00Z"}), 1)
        self.assertEqual(self.node.wait_record("production_reports/mes/R-5")["good"], "0")
        held = [one["id"] for one in self.node.hub.letters().values() if "fixed field '/order'" in one["reason"]]
        self.assertEqual(sorted(held), ["R-3", "R-4"])
        for name in held:
            self.assertEqual(self.node.wait_record(f"production_reports/mes/{name}")["order"], "M-3")

    def test_a_production_order_becomes_a_job(self):
        order = self.sample("job")
        del order["_record"]
        self.node.put("production_orders", "erp/M-1", order)
        wait_until(lambda: "job/M-1/1" in self.mes.jobs, 30, lambda: f"the job: {self.node.story()}")
        self.assertEqual(self.mes.jobs["job/M-1/1"]["command"], "start")
        wait_until(lambda: self.node.hub.open() == {"letters": 0, "effects": 0}, 30, "answered")
        answer = self.node.hub.client.request("POST", "/v1/adapters/mes/reconcile", json.dumps({"name": "jobs"}))
        self.assertEqual(answer.status, 201, answer.body)
        wait_until(lambda: self.node.hub.records("hub-reconciliations").get("mes/jobs", {}).get("equal") == 1, 60,
                   lambda: f"the MES has the job: {self.node.story()}")


if __name__ == "__main__":
    run_tests(OPTIONS)
