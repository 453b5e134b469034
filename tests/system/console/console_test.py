"""Runs the browser tests in specs/ in Chromium, against three real nodes with TLS and tokens.

    python3 -m tests.system.console.console_test --build DIR [--demo] [-k TEXT] [SPEC...]

With --demo, it runs the tests in demo/ against `mainstay demo` instead.
A failed test leaves a screenshot in build/console-failures.
"""
import argparse
import functools
import json
import os
import pathlib
import signal
import subprocess
import sys

from tests.system.lab import scratch

from . import lab, npm
from .demo_lab import DemoLab


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("specs", nargs="*", metavar="SPEC", help="name of a file in specs/, such as nodes, or a path (default: all)")
    parser.add_argument("--build", default="build/check", help="build directory with the programs")
    parser.add_argument("--demo", action="store_true", help="run the tests in demo/ against `mainstay demo`")
    parser.add_argument("--orders", type=int, help="with --demo, sell only this many orders")
    parser.add_argument("-k", dest="pattern", default="", metavar="TEXT", help="run only the tests whose name contains this text")
    parser.add_argument("--sources", action="store_true", help="bundle clients/console now and test that, without building the node")
    parser.add_argument("--serve", type=pathlib.Path, metavar="FILE", help="only run the cluster, and write its addresses to this file")
    parser.add_argument("--attach", type=pathlib.Path, metavar="FILE", help="use the cluster that --serve runs")
    return parser.parse_args()


def run_browser(options, description, directory, serve):
    npm.require("chromium-headless-shell", "esbuild", "nginx")
    settings = {**description, "specs": options.specs, "pattern": options.pattern, "failures": str(npm.TOP / "build" / "console-failures")}
    if options.sources:
        settings["bundle"] = f"{directory}/bundle"
        subprocess.run([npm.TOP / "clients" / "console" / "build.sh", settings["bundle"]], check=True)
    environment = {**npm.install(), "MAINSTAY_CONSOLE_LAB": json.dumps(settings)}
    browser = subprocess.Popen(["node", npm.HERE / "run.mjs"], env=environment, stdin=subprocess.DEVNULL)
    try:
        while serve and browser.poll() is None:
            serve()
        return browser.wait()
    finally:
        browser.terminate()


def main():
    options = parse_options()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    os.environ["PATH"] += f":/usr/sbin:{npm.TOP}/build/tools"
    with scratch.directory("console") as directory:
        if options.attach:
            return run_browser(options, json.loads(options.attach.read_text(encoding="utf-8")), directory, None)
        kind = functools.partial(DemoLab, orders=options.orders) if options.demo else lab.Lab
        with lab.running(kind, directory, options.build) as server:
            if options.serve:
                options.serve.touch(mode=0o600)
                options.serve.write_text(json.dumps(server.lab.description(), indent=2), encoding="utf-8")
                server.serve_forever()
            return run_browser(options, server.lab.description(), directory, server.handle_request)


if __name__ == "__main__":
    sys.exit(main())
