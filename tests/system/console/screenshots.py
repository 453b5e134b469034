"""Takes the screenshots of the README and the manual from `mainstay demo`.

    python3 -m tests.system.console.screenshots [--build DIR] [--output DIR] [--orders N]

Run it on an idle machine. Otherwise the Overview shows warnings about CPU time, and the command waits in vain for a healthy cluster.
"""
import argparse
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys

from tests.system.lab import scratch
from tests.system.lab.process import SLOWNESS, wait_until

from . import npm

SECONDS = 300 * SLOWNESS


def photograph(demo_directory, tool, options):
    environment = npm.install()

    def action(name):
        return json.loads(subprocess.run([tool, "demo", name, "--json"], env={**os.environ, "TMPDIR": demo_directory}, check=True,
                                         stdout=subprocess.PIPE, timeout=SECONDS).stdout)

    def take(**views):
        subprocess.run(["node", npm.HERE / "screenshots.mjs", console, demo_directory, json.dumps(views)], env=environment, check=True,
                       timeout=SECONDS)
        for name in views:
            subprocess.run(["pngquant", "--force", "--strip", "--nofs", "--output", options.output / f"console-{name}.png",
                            f"{demo_directory}/{name}.png"], check=True)

    console = action("status")["console"]
    wait_until(lambda: action("status")["orders_delivered"] >= options.orders, SECONDS + 3 * options.orders, "enough delivered orders")
    take(overview="#/overview", recall="#/recall?lot=L000001")
    order = action("faulty-order")["order"]
    take(integration="#/integration", trace=f"#/integration/trace/{order}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, default="build/check", help="build directory with the programs")
    parser.add_argument("--output", type=pathlib.Path, default=npm.TOP / "docs/images", help="default: docs/images")
    parser.add_argument("--orders", type=int, default=160, help="wait until the plant has delivered this many orders (default: 160)")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    npm.require("chromium-headless-shell")
    if shutil.which("pngquant") is None:
        sys.exit("The screenshots need pngquant. Run: sudo apt-get install pngquant")
    if shutil.which("fc-list") is None or not subprocess.check_output(["fc-list", ":lang=zh"]):
        sys.exit("The screenshots need a Chinese font. Run: sudo apt-get install fontconfig fonts-noto-cjk")
    options.output.mkdir(parents=True, exist_ok=True)
    tool = options.build.resolve() / "bin/mainstay"
    with scratch.directory("screenshots") as directory:
        with subprocess.Popen([tool, "demo", "--port", "0"], env={**os.environ, "TMPDIR": directory}, stdin=subprocess.DEVNULL,
                              stdout=subprocess.DEVNULL) as demo:
            try:
                wait_until(lambda: list(pathlib.Path(directory).glob("*/demo.json")) or demo.poll() is not None, SECONDS, "the demo")
                photograph(directory, tool, options)
            finally:
                demo.terminate()


if __name__ == "__main__":
    main()
