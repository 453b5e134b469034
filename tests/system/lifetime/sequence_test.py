"""The generator and the text form of the lifetime test's sequences, and its journal of lost work."""
import argparse
import pathlib
import unittest

from tests.system.lab.cases import run_tests

from .events import OFF
from .journal import Journal, Work
from .properties import CHECKS
from .sequence import CHOICES, KINDS, generate, parse, possible_pairs

PLANT = "plant two-regions sequence revisions shop-files depot-files mes-files tidy\n"


class SequenceTest(unittest.TestCase):
    def test_seeds_are_repeatable_and_reach_every_event_and_set_up(self):
        kinds = list(KINDS.values())
        sequences = [generate(seed, 100, kinds, True) for seed in range(30)]
        self.assertEqual(sequences[3], generate(3, 100, kinds, True))
        self.assertEqual(sequences, [parse(sequence.text()) for sequence in sequences])
        self.assertEqual(set(), KINDS.keys() - {name for sequence in sequences for name, _ in sequence.steps})
        self.assertEqual(set(), set().union(*CHOICES).difference(*(sequence.setup for sequence in sequences)))
        possible = possible_pairs(kinds, True)
        self.assertLessEqual(set().union(*(sequence.pairs() for sequence in sequences)), possible)
        self.assertNotIn(("take-over", "replace-node"), possible)

    def test_the_ending_closes_outages_in_a_possible_order(self):
        ending = parse(PLANT + "pause-shop\nlink-fails 7  # a remark\ntake-over\n").ending()
        self.assertEqual(["resume-shop", "region-returns", "repair", "audit"], [name for name, _ in ending])

    def test_every_event_can_fall_into_the_time_that_a_disaster_loses(self):
        self.assertEqual(["note-moment"], [name for name, kind in KINDS.items() if "!moment" in kind.needs])

    def test_an_impossible_list_is_rejected(self):
        for text, reason in (("", "first line"), ("plant one-node", "first line"), (PLANT + "explode", "no event 'explode'"),
                             (PLANT + "sell\nlink-returns", "event 2: link-returns needs")):
            with self.subTest(text), self.assertRaisesRegex(ValueError, reason):
                parse(text)

    def test_stored_lists_and_conditions_name_only_what_exists(self):
        self.assertTrue([parse(path.read_text(encoding="utf-8")) for path in pathlib.Path(__file__).parent.glob("sequences/*.txt")])
        self.assertLessEqual(OFF.keys(), KINDS.keys())
        flags = set().union(*CHOICES, *(kind.sets.split() for kind in KINDS.values()))
        for condition in [f"{kind.needs} {kind.clears}" for kind in KINDS.values()] + [needs for _, needs, _, _ in CHECKS]:
            self.assertEqual(set(), set(condition.replace("!", "").replace("|", " ").split()) - flags)


class JournalTest(unittest.TestCase):
    def setUp(self):
        self.journal = Journal()

    def note(self, subject, is_safe):
        self.journal.note(Work("topic", [subject], print), is_safe)

    def test_a_disaster_excuses_only_the_work_of_the_current_outage(self):
        self.note("earlier outage", False)
        self.journal.all_is_safe()
        self.note("replicated", True)
        self.note("unsent", False)
        self.assertEqual(set(), self.journal.missing())
        self.journal.disaster()
        self.assertEqual({"unsent"}, self.journal.missing())
        self.journal.note(self.journal.lost[0], True)
        self.assertEqual(set(), self.journal.missing())

    def test_a_returning_region_does_not_bring_what_a_restore_has_lost(self):
        self.note("before", True)
        self.journal.note_moment()
        self.note("after", True)
        self.journal.go_back()
        self.journal.disaster()
        self.journal.all_is_safe()
        self.note("unsent", False)
        self.journal.disaster()
        self.assertEqual({"after", "unsent"}, self.journal.missing())
        self.journal.lost_writes_return()
        self.assertEqual({"after"}, self.journal.missing())


if __name__ == "__main__":
    run_tests(argparse.Namespace(build="build/check"))
