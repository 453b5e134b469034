"""An untidy plant that runs the real 0.7.0 with its examples. The oracle must find that release's wrong figures. Upgrading, resyncing and
downgrading the resting plant must then send nothing, and add no dead letter or alert."""
import argparse
import pathlib

from tests.compat.releases import CLUSTER_VERSION
from tests.system.lab.cases import run_tests
from tests.system.lifetime.world import release_of

from .oracle import judge
from .upgraded_plant import UpgradedPlantTest

OPTIONS = argparse.Namespace(build="build/check")
OLD = "0.7.0"
TRAITS = ("boxes grams renumbered split shop back-dated production cancelled suppliers called-off reused-name",
          "boxes repeated earlier delivered undated ignored returned excess")


class ReleasedPlantTest(UpgradedPlantTest):
    def test_the_wms_owns_the_stock(self):
        self.check("wms", {"stock", "warehouse", "shipped", "progress", "recall", "picked", "told to a supplier", "unreported", "no gap"})

    def test_tryton_owns_the_stock(self):
        self.check("tryton", {"month end", "shipped", "progress", "recall", "told to a supplier"})

    def check(self, owner, wrong_kinds):
        build = pathlib.Path(OPTIONS.build).resolve()
        month = self.play(owner, build, OLD, TRAITS)
        plant = self.plant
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


if __name__ == "__main__":
    run_tests(OPTIONS)
