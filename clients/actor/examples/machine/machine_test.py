from __future__ import annotations

import unittest

from machine_actor import machine
from mainstay_sandbox import Sandbox


class MachineTest(unittest.TestCase):
    def setUp(self) -> None:
        self.sandbox = Sandbox(machine, settings={"period_seconds": 3600, "silence_seconds": 2700, "ideal_cycle_seconds": 1.5})
        self.sandbox.declare("machine_oee")

    def signal(self, status: str, good: int, scrap: int, minutes: int) -> None:
        self.sandbox.send("machine", "M1", "signal", {"status": status, "good": good, "scrap": scrap})
        self.sandbox.run(60 * minutes)

    def figures(self, hour: int) -> list[float | None]:
        period = self.sandbox.get("machine_oee", f"M1/2030-01-01T{hour:02}:00:00Z")
        return [period[name] and float(period[name]) for name in ("availability", "performance", "quality", "oee")]

    def test_a_planned_stop_is_no_loss(self) -> None:
        self.signal("running", 5000, 100, minutes=40)
        self.signal("stopped", 6080, 220, minutes=10)
        self.signal("planned_stop", 6080, 220, minutes=70)
        self.assertEqual(self.figures(0), [0.8, 0.75, 0.9, 0.54])
        self.assertEqual(self.figures(1), [None] * 4)

    def test_a_silent_machine_goes_offline(self) -> None:
        self.signal("running", 0, 0, minutes=60)
        self.assertEqual(self.sandbox.get("machine", "M1")["status"], "offline")
        self.assertEqual(self.figures(0), [0.75, 0, None, 0])

    def test_counters_start_again_after_a_reset(self) -> None:
        self.signal("running", 5000, 400, minutes=30)
        self.signal("running", 900, 300, minutes=30)
        self.assertEqual(self.figures(0), [1, 0.5, 0.75, 0.375])

    def test_a_reset_of_one_counter_leaves_the_other_alone(self) -> None:
        self.signal("running", 5000, 400, minutes=30)
        self.signal("running", 5900, 300, minutes=30)
        self.assertEqual(self.figures(0), [1, 0.5, 0.75, 0.375])

    def test_an_unknown_status_becomes_a_dead_letter(self) -> None:
        self.signal("asleep", 0, 0, minutes=1)
        self.assertEqual(len(self.sandbox.dead_letters), 1)
        self.assertIsNone(self.sandbox.get("machine", "M1"))


if __name__ == "__main__":
    unittest.main()
