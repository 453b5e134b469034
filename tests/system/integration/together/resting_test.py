"""A plant that runs the previous release with its examples comes to rest. It gets the required settings, upgrades, rolls back, upgrades
again and gets today's examples. Neither these steps nor a resync or a remap may send anything, or add a dead letter, notice or alert. A
remap must then apply corrected mappings of Tryton and of an outbox."""
import argparse
import json
import pathlib

from tests.compat.declarations import upgrade_directory
from tests.compat.releases import PREVIOUS
from tests.system.lab.cases import run_tests
from tests.system.lifetime.world import release_of

from .plant import PATIENCE
from .upgraded_plant import UpgradedPlantTest

OPTIONS = argparse.Namespace(build="build/check")
OLD = PREVIOUS
TRAITS = ("boxes grams renumbered split shop production cancelled suppliers called-off", "repeated delivered ignored partial")
ADAPTERS = ("erp", "wms", "shop", "alpha")


class RestingPlantTest(UpgradedPlantTest):
    def test_nothing_is_sent_until_a_mapping_is_corrected(self):
        build = pathlib.Path(OPTIONS.build).resolve()
        self.play("wms", build, OLD, TRAITS)
        self.before = self.traces()
        self.edit_files(lambda: upgrade_directory(self.plant.adapters))
        self.check_rest("adding the required settings")

        self.install(build)
        new = release_of(build)
        upgrade = ("run", "--to", new, "--accept-gap", "--watch", "1s")
        for words, state, release in ((upgrade, "soaking", new), (("rollback",), "ended", OLD), (upgrade, "soaking", new),
                                      (("finalize",), "ended", new)):
            self.move(words, state, release)
            self.check_rest(f"upgrade {words[0]}")

        self.edit_files(self.plant.update_examples)
        self.check_rest("the new examples")
        self.assertEqual([], [one for adapter in ADAPTERS for one in self.remap(adapter, "changed")])
        self.assertEqual(set(), self.traces() - self.before, "after a remap without a correction")
        self.check_corrections()

    def edit_files(self, edit):
        self.plant.cluster.terminate(1)
        edit()
        self.plant.cluster.start()

    def traces(self):
        found = super().traces()
        return found | {("notice", one["adapter"], one["kind"], one["document"]) for one in self.plant.notices()}

    def check_rest(self, event):
        self.assertEqual(set(), self.traces() - self.before, f"after {event}")
        self.plant.command("sweep", "erp", "shop", "alpha")
        self.assertEqual(set(), self.traces() - self.before, f"after {event} and a resync")

    def remap(self, adapter, outcome, *words):
        """Returns the keys of the records with this outcome."""
        output = self.plant.cluster.run_tool("flow", "remap", adapter, "--all", "--json", "--directory", self.plant.directory, *words,
                                             seconds=PATIENCE)
        print(output, flush=True)
        return [one["key"] for one in json.loads(output)["findings"] if one["outcome"] == outcome]

    def correct(self, name, old, new):
        path, draft = self.plant.adapters / name, self.plant.directory / "draft"
        text = path.read_text(encoding="utf-8")
        self.assertIn(old, text)
        draft.write_text(text.replace(old, new), encoding="utf-8")
        draft.rename(path)

    def check_corrections(self):
        hub = self.plant.hub
        self.correct("erp_item.json", '"description": "/name"', '"description": "/code"')
        self.correct("wms_receipt.json", '"delivery_note": "/delivery_note"', '"delivery_note": "/receipt"')
        self.assertTrue(self.remap("erp", "changed", "--type", "item"))
        self.assertEqual([], [key for key, item in hub.records("items").items() if item["description"] != item["item"]])
        self.assertTrue(self.remap("wms", "changed", "--type", "receipt"))
        self.assertNotIn("DN-1", [one["delivery_note"] for key, one in hub.records("receipts").items() if key.startswith("wms/")])
        self.plant.rest()
        self.assertEqual([], self.remap("erp", "changed") + self.remap("wms", "changed"))
        self.assertEqual(set(), {one for one in self.traces() - self.before if one[0] != "operation" or "item" not in one[1]})


if __name__ == "__main__":
    run_tests(OPTIONS)
