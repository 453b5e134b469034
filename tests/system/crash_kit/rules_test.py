"""The crash kit finds an adapter that breaks a rule. The adapter, its external system and the hub are a model in memory.

    python3 -m tests.system.crash_kit.rules_test [-k name]"""
import argparse
import unittest

from tests.system.lab.cases import run_tests

from .books import Books
from .kinds.http_counterpart import Counterpart
from .rules import ALL_METHODS, METHODS, OPTIONAL_METHODS, Rules

OPTIONS = argparse.Namespace(build="build/check")


class Model:
    """Plays the simulator and the hub. Every input is processed at once, correctly except for the one `fault`."""

    def __init__(self, fault=None):
        self.fault, self.counterpart, self.books = fault, self, Books(self, None)
        self.records, self.done, self.states, self.warnings, self.waiting = {}, [], {}, set(), []
        self.deaf, self.trouble, self.mode, self.lookup_count = False, [], None, 0

    def feed(self, number):
        name = str(number)
        if self.trouble:
            self.waiting.append(name)
        elif not self.deaf:
            self.process(name)
        return {"record": f"things/{name}", "effect": name}

    def process(self, name):
        self.records[f"things/{name}"] = 1
        self.done += [name] * {None: 1, "performed": 2 if self.fault == "resends" else 1, "lost": 0}[self.mode]
        self.states[name] = "acknowledged" if self.mode is None or self.fault == "believes" else "unknown"
        self.lookup_count += 2 if self.mode else 0

    def effects(self):
        return self.done

    def consumed(self):
        return [*self.records, *(["things/unread"] if self.fault == "deletes" else [])]

    def feed_twins(self, number):
        first = self.feed(f"{number}a")
        return [first, {"record": "things/twin"} if self.fault == "confuses" else self.feed(f"{number}b")]

    def feed_unusable(self, number):
        if self.fault != "silent":
            self.warnings.add(f"cannot read input {number}")
        return f"input {number}"

    def shift_clock(self, seconds):
        if self.fault in ("drops", "reports"):
            self.deaf = seconds > 0
            self.warnings.add(f"a time is {seconds} s in the future" if self.fault == "reports" else f"no response for {seconds} s")
        if seconds == 0 and self.fault == "sticks":
            self.deaf = True

    def replace_history(self):
        self.deaf = self.fault == "skips"
        self.trouble = [] if self.deaf else ["invalid_argument: the folder was replaced"]
        if self.fault == "retries":
            self.trouble = ["unavailable: cannot read at this position"]

    def obscure(self, mode):
        self.mode = mode
        for name in [name for name, state in self.states.items() if state == "unknown"]:
            self.done += [] if name in self.done else [name]
            self.states[name] = "acknowledged"

    def lookups(self):
        return self.lookup_count

    def versions(self):
        return self.records

    def troubles(self):
        return self.trouble

    def traces(self):
        return set(self.warnings)

    def effect_states(self):
        return self.states

    def reset_position(self):
        self.trouble = []
        for name in self.waiting:
            self.process(name)


class FullModel(Model):
    """Also has the methods that released simulators lack."""
    rejected, latest, status, dropping = 0, "", None, False

    def lose_route(self, on):
        if on and self.fault == "gateway":
            self.fault = "resends"

    def limit_rate(self, on):
        self.rejected += on
        self.deaf = on and self.fault == "limit"

    def limited(self):
        return self.rejected

    def feed_at(self, number, moment):
        self.latest = max(self.latest, f"{moment:%H:%M}")
        return {"record": "things/missed"} if self.fault == "hour" and f"{moment:%H:%M}" < self.latest else self.feed(number)

    def drop_work(self, on):
        self.dropping = on

    def process(self, name):
        if self.dropping:
            self.states[name] = "acknowledged" if self.fault == "proof" else "parked"
        else:
            super().process(name)

    def feed_status(self, number, status):
        self.status = self.status or status
        return f"orders/{number}"

    def status_of(self, _):
        return self.status

    def has_letter_about(self, _):
        return self.fault != "skip"


class RulesTest(unittest.TestCase):
    def test_optional_rules_find_their_faults(self):
        self.assertEqual((True, [f"rule {rule}: passed" for rule in ALL_METHODS]), Rules(FullModel()).check(0))
        for rule in ALL_METHODS.keys() - METHODS.keys():
            lines = Rules(FullModel(rule)).check(0)[1]
            self.assertTrue(next(line for line in lines if "BROKEN" in line).startswith(f"rule {rule}:"), lines)

    def test_the_http_simulator_has_every_optional_method(self):
        """The kit leaves out an optional rule without saying so if one of its methods is missing."""
        self.assertEqual([], [name for names in OPTIONAL_METHODS.values() for name in names if not hasattr(Counterpart, name)])

    def test_a_correct_adapter_passes_every_rule(self):
        self.assertEqual((True, [f"rule {rule}: passed" for rule in METHODS]), Rules(Model()).check(0, all_rules=True))

    def test_each_fault_breaks_its_rule(self):
        for fault, rule in (("deletes", "consume"), ("skips", "history"), ("sticks", "clock"), ("believes", "lookup"),
                            ("resends", "lookup"), ("confuses", "identity"), ("silent", "trace"), ("drops", "clock"),
                            ("retries", "history")):
            with self.subTest(fault=fault):
                kept, lines = Rules(Model(fault)).check(0)
                self.assertFalse(kept)
                self.assertTrue(next(line for line in lines if "BROKEN" in line).startswith(f"rule {rule}:"), lines)

    def test_an_input_from_the_future_may_be_reported_instead_of_read(self):
        self.assertIn("rule clock: passed", Rules(Model("reports")).check(0)[1])

    def test_a_rule_that_is_not_checked_fails_only_on_request(self):
        def check(all_rules, **not_applicable):
            model = Model()
            model.shift_clock, model.not_applicable = None, not_applicable
            return Rules(model).check(0, all_rules)
        kept, lines = check(False)
        self.assertTrue(kept)
        self.assertIn("rule clock: not checked, because the simulator lacks shift_clock()", lines)
        self.assertFalse(check(True)[0])
        self.assertTrue(check(True, clock="the source has no clock")[0])

    def test_a_misspelled_rule_is_rejected(self):
        model = Model()
        model.not_applicable = {"clocks": "none"}
        self.assertRaisesRegex(ValueError, "clocks", Rules, model)


if __name__ == "__main__":
    run_tests(OPTIONS)
