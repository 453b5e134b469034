"""Runs a seeded, untidy plant through the guides' examples, and lets a real Tryton judge the hub. See docs/testing.md."""
import argparse
import sys

from .judge import Finding, Judge
from .month import month_of
from .plant import Plant
from .story import EPISODES, HABITS, MISHAPS, Story, traits_of

# Each planted bug, the trait that meets it, and the kind of finding that must result.
MUTANTS = {
    "rule_units_not_converted": ("boxes", "warehouse"),
    "rule_line_matched_by_number": ("renumbered", "shipped"),
    "rule_delivered_has_not_left": ("delivered", "picked"),
    "rule_route_ignored": ("suppliers", "told to a supplier"),
    "rule_cancellation_unreported": ("cancelled", "unreported"),
    "rule_copy_counted": ("shop", "recall"),
    "rule_letter_closed_by_position": ("reused-name", "unreported"),
    "rule_lot_not_balanced": ("production", "no gap"),
    "rule_letters_leave_no_gap": ("garbled", "no gap"),
}


def judge(month, moment):
    verdict = Judge(month)
    findings = verdict.findings()
    print(f"{moment}: {len(verdict.figures)} figures, {len(month.faults)} faulty documents, {len(findings)} findings", flush=True)
    for finding in findings:
        print(f"  {finding.kind}: {finding.text}", flush=True)
    return findings


def judge_purges(month):
    """A purge must change no open order, and may change a recall only if that answer says so."""
    plant, findings = month.plant, []
    recalls = [f"/v1/recall?lot={lot}" for item in month.all("items") for lot in item.lots]
    before = {path: plant.hub.ask(path)["rows"] for path in ("/v1/orders?open=true", *recalls)}
    for collection in ("production_orders", "orders"):
        purge = plant.cluster.run_tool("purge", collection, "--before", "0s", "--archive", plant.cluster.directory / "archive", check=False)
        assert purge.returncode in (0, 4), purge.stderr  # Records with a known discrepancy stay.
        print(purge.stdout, end="", flush=True)
        for path, rows in before.items():
            answer = plant.hub.ask(path)
            if answer["rows"] != rows and not (path in recalls and any(gap["code"] == "purged" for gap in answer["gaps"])):
                findings.append(Finding("purge", f"purging {collection} has changed {path}"))
                print(f"  purge: {findings[-1].text}", flush=True)
    return findings


def run(plant, stories, mutant=None):
    for story in stories:
        print(f"seed {story.seed}: {' '.join(sorted(story.traits))}", flush=True)
    with plant:
        plant.install()
        if mutant:
            plant.cluster.daemon = plant.cluster.build / "tests/system/integration/together/mainstayd-mutants"
            plant.cluster.environment = {"LAB_MUTANT": mutant}
        month = month_of(plant, stories)
        month.play()
        if findings := judge(month, "before the repair"):
            return findings
        month.repair()
        return judge(month, "after the repair") or judge_purges(month)


def survives(mutant, build):
    trait, kind = MUTANTS[mutant]
    is_caught = any(finding.kind == kind for finding in run(Plant("wms", build), [Story(0, {trait})], mutant))
    print(f"{mutant}: {'caught' if is_caught else 'SURVIVED'}", flush=True)
    return not is_caught


def main():
    parser = argparse.ArgumentParser(prog="/usr/bin/python3 -m tests.system.integration.together.oracle", description=__doc__)
    add = parser.add_argument
    add("--build", default="build/check", help="Test the programs in this build directory.")
    add("--owner", choices=("wms", "tryton"), default="wms", help="Let this system own the stock.")
    add("--seed", type=int, default=0, help="Start with this seed.")
    add("--seeds", type=int, default=20, help="Play this many seeds in one plant.")
    add("--traits", nargs="*", choices=HABITS + EPISODES + MISHAPS, metavar="TRAIT", help="Use these traits instead of those of the seeds.")
    add("--examples", metavar="RELEASE", help="Use the examples of this release.")
    add("--programs", metavar="RELEASE", help="Use the programs of this release, from build/released.")
    add("--mutants", nargs="*", choices=MUTANTS, metavar="NAME", help="Check that these planted bugs are caught. The default is all.")
    options = parser.parse_args()
    if options.seeds < 1:
        parser.error("--seeds must be at least 1")
    if options.mutants is not None:
        return any([survives(mutant, options.build) for mutant in options.mutants or MUTANTS])
    stories = [Story(seed, traits_of(seed) if options.traits is None else options.traits)
               for seed in range(options.seed, options.seed + options.seeds)]
    return bool(run(Plant(options.owner, options.build, options.examples, options.programs), stories))


if __name__ == "__main__":
    sys.exit(main())
