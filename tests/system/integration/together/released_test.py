"""An untidy plant that runs the real 0.7.0 with its examples. The oracle must find that release's wrong figures. Upgrading, resyncing and
downgrading the resting plant must then send nothing, and add no dead letter or alert."""
import argparse
import pathlib
import unittest

from tests.compat.releases import CLUSTER_VERSION, build_of
from tests.system.flows.reports import noticeable
from tests.system.lab.cases import run_tests
from tests.system.lifetime.properties import LAB_FINDINGS
from tests.system.lifetime.world import release_of

from .month import month_of
from .oracle import judge
from .plant import Plant
from .story import Story

OPTIONS = argparse.Namespace(build="build/check")
OLD = "0.7.0"
TRAITS = ("boxes grams renumbered split shop back-dated production cancelled suppliers called-off reused-name",
          "boxes repeated earlier delivered undated ignored returned excess")


class ReleasedPlantTest(unittest.TestCase):
    def test_the_wms_owns_the_stock(self):
        self.check("wms", {"stock", "warehouse", "shipped", "progress", "recall", "picked", "told to a supplier", "unreported", "no gap"})

    def test_tryton_owns_the_stock(self):
        self.check("tryton", {"month end", "shipped", "progress", "recall", "told to a supplier"})

    def check(self, owner, wrong_kinds):
        build = pathlib.Path(OPTIONS.build).resolve()
        self.plant = plant = self.enterContext(Plant(owner, build, build_of(OLD)))
        plant.install()
        plant.cluster.daemon = build / "bin/mainstay-starter"
        plant.cluster.environment = {"MAINSTAY_RELEASES": str(plant.directory / "releases")}
        self.install(build_of(OLD))
        month = month_of(plant, [Story(seed, traits.split()) for seed, traits in enumerate(TRAITS)])
        month.play()
        self.assertEqual(set(), wrong_kinds - {finding.kind for finding in judge(month, OLD)})

        before = self.traces()
        self.install(build)
        for command, release in ((("upgrade", "run"), release_of(build)), (("downgrade",), OLD)):
            self.move(command, release)
            self.assertEqual(release == OLD, plant.hub.ask("/v1/cluster")["cluster_version"] == CLUSTER_VERSION[OLD])
            self.assertEqual(set(), self.traces() - before, f"after the move to {release}")
            if release != OLD:  # The ERP's copies now count once, although the old mappings do not mark them.
                self.assertEqual([], [one for one in judge(month, release)
                                      if one.kind in ("progress", "recall") and one.text.startswith(("WEB-", "TUE-", "PUMP-"))])
            self.plant.command("sweep", "erp", "shop", "alpha")
            self.assertEqual(set(), self.traces() - before, f"after a resync with {release}")

    def install(self, build):
        program = self.plant.directory / "releases" / release_of(build) / "mainstayd"
        program.parent.mkdir(parents=True)
        program.symlink_to(build / "bin/mainstayd")
        self.plant.cluster.tool = build / "bin/mainstay"

    def move(self, command, release):
        plant = self.plant
        for words, state in (((*command, "--to", release, "--accept-gap", "--watch", "1s"), "soaking"), (("upgrade", "finalize"), "ended")):
            plant.wait(lambda: self.is_accepted(*words, "--deadline", "50s"), f"{words} is accepted")
            plant.wait(lambda: plant.cluster.ready(1) and plant.hub.ask("/v1/upgrade")["upgrade"]["state"] in (state, "ended"), state)
            status = plant.hub.ask("/v1/upgrade")
            self.assertEqual([release], [node["release"] for node in status["nodes"]], status)

    def is_accepted(self, *words):
        run = self.plant.cluster.run_tool(*words, check=False)
        print(run.stderr, end="", flush=True)
        return run.returncode == 0

    def complaints(self):
        found = [one for one in self.plant.hub.ask("/v1/doctor")["findings"]
                 if one["severity"] != "note" and one["code"] not in LAB_FINDINGS]
        print(*(f"{one['code']}: {one['subject']}: {one['evidence']}" for one in found), sep="\n", flush=True)
        return found

    def traces(self):
        """Each release reconciles, so that its alerts do not depend on the schedule."""
        self.plant.rest()
        earlier = self.complaints()
        self.plant.command("reconcile", "erp", *["mes"] * bool(self.plant.warehouse))
        return noticeable(self.plant.hub, earlier + self.complaints())


if __name__ == "__main__":
    run_tests(OPTIONS)
