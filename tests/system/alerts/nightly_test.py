"""A pair of regions ships files to a partner that collects them once a night. The nodes' clocks jump through one week.

    python3 -m tests.system.alerts.nightly_test --build DIR
"""
import argparse
import contextlib
import json
import os
import pathlib
import time
import unittest

from tests.system.lab import scratch
from tests.system.lab.backups import time_of
from tests.system.lab.cases import run_tests
from tests.system.lab.process import SLOWNESS, wait_until
from tests.system.lab.regions import Regions
from tests.system.lifetime.clock import DAY, Clock

from .receivers import WebServer

OPTIONS = argparse.Namespace(build="build/check")
PATIENCE = 90 * SLOWNESS
# After a jump, the last writes look a day old until the other region acknowledges them. The alerts wait longer than that.
DELAY_SECONDS = 10
MAPPING = {"mapping": "out", "version": 1, "effects": [{"type": "parcel", "key": "/id", "subject": "/id", "document": {"id": "/id"}}]}
ADAPTER = """kind = "file"
heartbeat = "500ms"
[settings]
directory = "{directory}"
done_directory = "done"
collect_within = "26h"
[[settings.out]]
type = "parcel"
name = "{{key}}.json"
format = "json"
[[export]]
collection = "parcels"
mapping = "out.json"
"""
# These findings describe the test's machine and the jumps of its clocks, or ask for a backup in the standby and for drills.
IGNORED = ["slow-disk", "starved-host", "disk-filling", "disk-forecast", "disk-full-soon", "clocks-jumped", "backup-none", "drill-none"]


class NightlyTest(unittest.TestCase):
    def setUp(self):
        directory = pathlib.Path(scratch.make("nightly"))
        self.addCleanup(scratch.remove, directory)
        self.share, adapters = directory / "share", directory / "adapters"
        for folder in (self.share / "out", self.share / "done", adapters):
            folder.mkdir(parents=True)
        self.clock = Clock(directory, pathlib.Path(OPTIONS.build).resolve())
        self.pair = Regions(directory, OPTIONS.build, options={"adapters.directory": str(adapters)}, short_times=False)
        self.addCleanup(self.pair.stop)
        self.north, self.regions = self.pair.north, (self.pair.north, self.pair.south)
        for region in self.regions:
            region.environment = self.clock.environment
        self.pair.start()
        self.north.declare("parcels")
        (adapters / "out.json").write_text(json.dumps(MAPPING), encoding="utf-8")
        (adapters / "carrier.toml").write_text(ADAPTER.format(directory=self.share), encoding="utf-8")
        wait_until(self.lane, PATIENCE, "the adapter runs")
        self.pager = self.enterContext(contextlib.closing(WebServer()))
        for region in self.regions:
            (region.services / "alerts.conf").write_text(f'delay = "{DELAY_SECONDS}s"\nignore = {json.dumps(IGNORED)}\n[channels.pager]\n'
                                                         f'kind = "webhook"\nurl = "{self.pager.url("pager")}"\n', encoding="utf-8")

    def lane(self):
        paths = (self.north.read("/v1/adapters/carrier") or {}).get("paths", [])
        return next((path for path in paths if path["path"] == "lane-0" and path.get("sent")), None)

    def alerts(self):
        return [(alert["code"], alert["subject"]) for body in list(self.pager.accepted["pager"]) for alert in body["alerts"]]

    def pass_day(self, day):
        """The plant ships in the morning, so that the file waits for the whole day."""
        wait_until(lambda: self.north.put("parcels", f"P{day}", {"id": f"P{day}"}).status < 300, PATIENCE, "a write")
        file = self.share / f"out/P{day}.json"
        wait_until(file.exists, PATIENCE, "the parcel's file")
        os.utime(file, (self.clock.now(),) * 2)
        self.clock.advance(DAY)
        evening = self.clock.now()
        wait_until(lambda: (lane := self.lane()) and time_of(lane["sent"]) > evening and lane.get("files"), PATIENCE,
                   "the adapter has seen the waiting file")
        time.sleep(1.5 * DELAY_SECONDS)

    def test_a_week_is_silent_and_a_missed_night_is_not(self):
        for day in range(7):
            self.pass_day(day)
            (self.share / f"out/P{day}.json").rename(self.share / f"done/P{day}.json")
        self.assertEqual(set(), set(self.alerts()))
        for day in (7, 8):
            self.pass_day(day)
        wait_until(self.alerts, PATIENCE, "an alert")
        self.assertEqual([("files-uncollected", "adapter carrier")], self.alerts())


if __name__ == "__main__":
    run_tests(OPTIONS)
