"""The generator and the text form of the lifetime test's sequences."""
import argparse
import pathlib
import unittest

from tests.system.lab.cases import run_tests

from .events import OFF
from .properties import CHECKS
from .sequence import CHOICES, KINDS, generate, parse, possible_pairs

PLANT = "plant two-regions sequence revisions shop-files depot-files mes-files tidy\n"


class SequenceTest(unittest.TestCase):
    def test_seeds_are_repeatable_and_reach_every_event_and_set_up(self):
        kinds = list(KINDS.values())
        sequences = [generate(seed, 100, kinds, True) for seed in range(20)]
        self.assertEqual(sequences[3], generate(3, 100, kinds, True))
        self.assertEqual(sequences, [parse(sequence.text()) for sequence in sequences])
        self.assertEqual(set(), KINDS.keys() - {name for sequence in sequences for name, _ in sequence.steps})
        self.assertEqual(set(), set().union(*CHOICES).difference(*(sequence.setup for sequence in sequences)))
        possible = possible_pairs(kinds, True)
        self.assertLessEqual(set().union(*(sequence.pairs() for sequence in sequences)), possible)
        self.assertNotIn(("take-over", "replace-node"), possible)

    def test_the_ending_closes_outages_in_a_possible_order(self):
        ending = parse(PLANT + "pause-shop\nlink-fails 7  # a remark\ntake-over\n").ending()
        self.assertEqual(["region-returns", "resume-shop", "repair", "audit"], [name for name, _ in ending])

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


if __name__ == "__main__":
    run_tests(argparse.Namespace(build="build/check"))
