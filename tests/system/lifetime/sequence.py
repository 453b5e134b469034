"""Kinds of events, and sequences of them: their text form, their generator, and the pairs that they cover. Nothing here runs a process.

A situation is a set of flags. It starts as the plant's set-up, and events set and clear further flags."""
import collections
import dataclasses
import functools
import itertools
import random
from collections.abc import Callable

LAYOUTS = ("one-node", "three-nodes", "two-regions")
LAYOUTS_BY_SEED = (*LAYOUTS, "one-node", "two-regions")
# A set-up has one flag of each row.
CHOICES = (LAYOUTS, ("sequence", "no-sequence"), ("revisions", "no-revisions"), ("shop-files", "shop-rows"),
           ("depot-files", "depot-idempotent", "depot-lookup"), ("mes-files", "mes-http"), ("tidy", "untidy"))
FROM_RELEASE = frozenset({"old-release", "old-version"})
# The seeds of one block complement each other's pairs.
SEEDS_PER_BLOCK = 30


def holds(condition, flags, optional=()):
    """The condition "a !b c|d" means a, and not b, and c or d. An optional flag counts as both set and clear."""
    for terms in _clauses(condition):
        for flag, wanted in terms:
            if flag in optional or (flag in flags) == wanted:
                break
        else:
            return False
    return True


@functools.cache
def _clauses(condition):
    return [[(term.lstrip("!"), not term.startswith("!")) for term in terms.split("|")] for terms in condition.split()]


@dataclasses.dataclass(frozen=True)
class Kind:
    name: str
    action: Callable
    needs: str
    sets: str
    clears: str
    ends: str
    weight: float

    def is_possible(self, flags):
        return holds(self.needs, flags)

    def after(self, flags):
        return flags.difference(self.clears.split(), self.ends.split()).union(self.sets.split())


KINDS = {}


def event(needs="", sets="", clears="", ends="", weight=1):
    """Registers `action(world, dice)` as a kind of event. The action may return a remark for the log.

    `needs` is a condition on the flags. `ends` names an outage, which the event needs and clears."""
    def register(action):
        name = action.__name__.replace("_", "-")
        if name in KINDS:
            raise ValueError(f"two events have the name {name}")
        KINDS[name] = Kind(name, action, f"{needs} {ends}".strip(), sets, clears, ends, weight)
        return action
    return register


def outages(flags):
    return flags & {kind.ends for kind in KINDS.values()}


@dataclasses.dataclass
class Sequence:
    setup: frozenset
    steps: list  # Each step is the name of a kind, and the seed of its dice.

    def text(self):
        return "".join([f"plant {' '.join(sorted(self.setup))}\n", *(f"{name} {seed}\n" for name, seed in self.steps)])

    def pairs(self):
        return set(itertools.combinations((name for name, _ in self.steps), 2))

    def ending(self):
        """Returns the steps that end all outages and check the plant for the last time. Raises ValueError for an impossible step."""
        flags, names = self.setup, []
        for number, (name, _) in enumerate(self.steps, 1):
            if name not in KINDS:
                raise ValueError(f"event {number}: there is no event '{name}'")
            if not KINDS[name].is_possible(flags):
                raise ValueError(f"event {number}: {name} needs '{KINDS[name].needs}', but the flags are {sorted(flags)}")
            flags = KINDS[name].after(flags)
        while outages(flags):
            kind = next(kind for kind in KINDS.values() if kind.ends and kind.is_possible(flags))
            flags = kind.after(flags)
            names.append(kind.name)
        return [(name, 0) for name in (*names, "repair", "audit")]


def parse(text):
    first, *rows = [words for line in text.splitlines() if (words := line.partition("#")[0].split())] or [[""]]
    setup = frozenset(first[1:])
    if first[0] != "plant" or any(len(setup.intersection(row)) != 1 for row in CHOICES) or setup.difference(FROM_RELEASE, *CHOICES):
        raise ValueError(f"the first line must be 'plant {' '.join('|'.join(row) for row in CHOICES)} [old-release old-version]'")
    sequence = Sequence(setup, [(name, int(" ".join(seed) or 0)) for name, *seed in rows])
    sequence.ending()
    return sequence


def generate(seed, length, kinds, with_release):
    covered = collections.defaultdict(set)
    for earlier in range(seed - seed % SEEDS_PER_BLOCK, seed + 1):
        dice = random.Random(earlier)
        setup = frozenset({LAYOUTS_BY_SEED[earlier % len(LAYOUTS_BY_SEED)], *map(dice.choice, CHOICES[1:])})
        sequence = _draw(dice, setup | FROM_RELEASE if with_release and earlier % 4 == 3 else setup, length, kinds, covered)
    return sequence


def _draw(dice, setup, length, kinds, covered):
    """Prefers the events that add pairs to `covered`, which has the kinds that have preceded each kind.

    A kind that the block has not drawn yet comes first, because some kinds are possible only during a few steps of a few seeds."""
    flags, steps, seen = setup, [], set()
    for _ in range(length):
        possible = [kind for kind in kinds if kind.is_possible(flags)]
        possible = [kind for kind in possible if not covered[kind.name]] or possible
        weights = [kind.weight * (1 + 2 * len(seen - covered[kind.name]) / max(1, len(seen))) for kind in possible]
        kind = dice.choices(possible, weights)[0]
        covered[kind.name] |= seen
        seen.add(kind.name)
        flags = kind.after(flags)
        steps.append((kind.name, dice.randrange(1000)))
    return Sequence(setup, steps)


def possible_pairs(kinds, with_release):
    """Returns the ordered pairs of kinds that some set-up allows together. This is an upper bound, because it ignores their order."""
    pairs = set()
    for chosen in itertools.product(*CHOICES):
        reachable, found = set(FROM_RELEASE if with_release else ()), set()
        while more := {kind for kind in kinds if kind not in found and holds(kind.needs, chosen, reachable)}:
            found |= more
            reachable.update(*(kind.sets.split() for kind in more))
        pairs.update(itertools.product([kind.name for kind in found], repeat=2))
    return pairs
