import unittest

from mainstay_sandbox import Refused, Sandbox
from my_kind_actor import kind


class ActorTest(unittest.TestCase):
    def setUp(self) -> None:
        self.sandbox = Sandbox(kind)
        self.sandbox.call("my-kind", "A", "add", {"amount": 2})

    def test_amounts_add_up(self) -> None:
        self.assertEqual(self.sandbox.call("my-kind", "A", "add", {"amount": 3}), {"total": 5})

    def test_a_refusal_changes_nothing(self) -> None:
        with self.assertRaises(Refused):
            self.sandbox.call("my-kind", "A", "add", {"amount": -3})
        self.assertEqual(self.sandbox.get("my-kind", "A"), {"total": 2})

    def test_the_total_expires(self) -> None:
        self.sandbox.run(3600)
        self.assertIsNone(self.sandbox.get("my-kind", "A"))


if __name__ == "__main__":
    unittest.main()
