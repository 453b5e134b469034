from __future__ import annotations

import unittest

from credit_check_actor import credit_check
from mainstay_sandbox import Sandbox


class CreditCheckTest(unittest.TestCase):
    def setUp(self) -> None:
        self.sandbox = Sandbox(credit_check, settings={"default_limit": 1000})
        self.sandbox.declare("released_orders")

    def order(self, number: str, total: str, revision: int = 1, status: str = "confirmed") -> None:
        self.sandbox.call("credit_check", "C-1", "check", {"order": number, "revision": revision, "status": status, "total": total})

    def is_released(self, *keys: str) -> list[bool]:
        return [self.sandbox.get("released_orders", key) is not None for key in keys]

    def test_an_order_above_the_limit_waits_with_its_changes_for_a_shipment(self) -> None:
        self.order("A", "600.00")
        self.order("B", "400.01")
        self.order("B", "500.00", revision=2)
        self.assertEqual([True, False, False], self.is_released("A/1", "B/1", "B/2"))
        self.sandbox.call("credit_check", "C-1", "settle", {"order": "A"})
        self.assertEqual([True, True], self.is_released("B/1", "B/2"))

    def test_a_cancellation_passes_and_frees_the_credit(self) -> None:
        self.order("A", "1000.00")
        self.order("B", "1.00")
        self.order("A", "1000.00", revision=2, status="cancelled")
        self.assertEqual([True, True], self.is_released("A/2", "B/1"))

    def test_an_increase_needs_credit_and_a_decrease_frees_it(self) -> None:
        self.order("A", "600.00")
        self.order("B", "400.00")
        self.order("A", "700.00", revision=2)
        self.assertEqual([True, False], self.is_released("A/1", "A/2"))
        self.order("B", "300.00", revision=2)
        self.assertEqual([True, True], self.is_released("B/2", "A/2"))

    def test_an_order_that_has_begun_to_ship_does_not_count_again(self) -> None:
        self.order("A", "600.00")
        self.order("A", "1200.00", revision=2)
        self.sandbox.call("credit_check", "C-1", "settle", {"order": "A"})
        self.order("A", "900.00", revision=3)
        self.order("B", "1000.00")
        self.assertEqual([True, True, True], self.is_released("A/2", "A/3", "B/1"))

    def test_a_higher_limit_releases_a_held_order(self) -> None:
        self.order("A", "1500.00")
        self.assertEqual(["A"], self.sandbox.call("credit_check", "C-1", "set_limit", {"amount": 1499})["held"])
        self.assertEqual([], self.sandbox.call("credit_check", "C-1", "set_limit", {"amount": 1500})["held"])
        self.assertEqual([True], self.is_released("A/1"))


if __name__ == "__main__":
    unittest.main()
