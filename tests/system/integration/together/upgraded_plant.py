"""Runs and upgrades the plant of a real earlier release."""
import unittest

from tests.compat.releases import build_of
from tests.system.flows.reports import noticeable
from tests.system.lifetime.properties import LAB_FINDINGS
from tests.system.lifetime.world import release_of

from .month import month_of
from .plant import Plant
from .story import Story


class UpgradedPlantTest(unittest.TestCase):
    def play(self, owner, build, release, traits):
        """Plays one story for each text of traits, with the programs and examples of `release`. Returns the month."""
        self.plant = plant = self.enterContext(Plant(owner, build, release, release))
        plant.install()
        plant.cluster.daemon = build / "bin/mainstay-starter"
        plant.cluster.environment = {"MAINSTAY_RELEASES": str(plant.directory / "releases")}
        self.install(build_of(release))
        month = month_of(plant, [Story(seed, one.split()) for seed, one in enumerate(traits)])
        month.play()
        return month

    def install(self, build):
        program = self.plant.directory / "releases" / release_of(build) / "mainstayd"
        program.parent.mkdir(parents=True)
        program.symlink_to(build / "bin/mainstayd")
        self.plant.cluster.tool = build / "bin/mainstay"

    def move(self, words, state, release):
        plant = self.plant
        plant.wait(lambda: self.is_accepted("upgrade", *words, "--deadline", "50s"), f"{words} is accepted")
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
