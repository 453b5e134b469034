"""The entry point. `mainstay demo` (runtime/tool/lab/demo.cpp) documents the options and passes them on."""
import argparse
import contextlib
import pathlib
import shlex
import shutil
import signal
import sqlite3

from .actions import Actions, help_lines
from .errors import DemoError
from .output import Output
from .prompt import Prompt
from .region_tour import RegionTour
from .remote import find_demo, listen, run_remotely
from .session import Session
from .shop import Shop
from .tour import Tour

DEFAULT_PORT = 7400
TOUR_ORDERS = 60
OPENING_ORDERS = 12  # The console has something to show from the start.


class Interrupted(BaseException):
    """A signal asked the demo to stop."""


def handle_signals(interrupt: bool) -> None:
    """The first signal raises Interrupted. Later ones are ignored, so that the cleanup finishes."""
    def on_signal(*_: object) -> None:
        handle_signals(False)
        raise Interrupted

    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGQUIT, signal.SIGHUP):
        if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:  # Respect nohup.
            signal.signal(number, on_signal if interrupt else signal.SIG_IGN)
    signal.signal(signal.SIGTTIN, signal.SIG_IGN)


def parse() -> argparse.Namespace:
    def path(text: str) -> pathlib.Path:
        return pathlib.Path(text).expanduser().resolve()

    parser = argparse.ArgumentParser(prog="mainstay demo")
    parser.add_argument("action", nargs="?", default="start")
    parser.add_argument("node", nargs="?")
    parser.add_argument("--tool", type=path, required=True)
    parser.add_argument("--daemon", type=path)
    parser.add_argument("--directory", type=path)
    parser.add_argument("--port", type=int)
    parser.add_argument("--orders", type=int)
    parser.add_argument("--exit", action="store_true")
    parser.add_argument("--regions", action="store_true")
    parser.add_argument("--json", action="store_true")
    return parser.parse_intermixed_args()


def check_usage(options: argparse.Namespace) -> None:
    if options.node is not None and options.action not in ("kill", "restart"):
        raise DemoError("only the actions `kill` and `restart` take a node", "invalid_argument")
    if options.action != "start" and (options.exit or options.orders is not None):
        raise DemoError("--exit and --orders apply only when you start the demo", "invalid_argument")
    if options.action != "start" and options.regions:
        raise DemoError("--regions applies only when you start the demo", "invalid_argument")


def new_session(options: argparse.Namespace, output: Output, cleanup: contextlib.ExitStack) -> Session:
    port = DEFAULT_PORT if options.port is None else options.port
    session = Session(options.tool, options.daemon or options.tool.with_name("mainstayd"), port, options.directory, cleanup,
                      options.regions)
    nodes = "region north" if options.regions else "three local nodes"
    output.step(f"Starting {nodes} and a sample plant with an ERP, an MES and a WMS")
    taken = session.cluster.endpoints[0].rpartition(":")[2]
    if port not in (0, int(taken)):
        output.line(f"Port {port} is not available, so node 1 uses port {taken}.")
    return session


def welcome(session: Session, output: Output) -> None:
    output.result(Actions(session, output.line).status())
    tool = session.cluster.tool
    on_path = (found := shutil.which("mainstay")) is not None and pathlib.Path(found).resolve() == tool
    path = "" if on_path else f'PATH={shlex.quote(str(tool.parent))}:"$PATH" '
    output.line(f"The nodes' logs, the backups and the plant's files are in {session.directory}")
    output.step("To use the `mainstay` tool with the demo, run this command in a second terminal:")
    output.line(f"export {path}MAINSTAY_ENDPOINTS={','.join(session.cluster.endpoints)}")
    output.step("Type an action here, or run `mainstay demo ACTION` in the second terminal:")
    for line in help_lines():
        output.line(line)
    output.step(f"The demo is running. Open the console at {session.cluster.node(1).url}")


def run_interactively(session: Session, orders: int | None, output: Output, farewell: contextlib.ExitStack) -> None:
    with listen(session) as listener:  # Actions that arrive during the start wait in the socket's queue.
        session.sell(OPENING_ORDERS if orders is None else orders)
        session.start()
        session.plant.selling = orders is None
        session.backups.schedule_drills()
        session.cluster.define_service("service-levels", 'placement = "each"')
        Shop(session.cluster).open()
        welcome(session, output)
        Prompt(session, listener, output).serve(farewell)
    output.step("Stopping")


def run_tour(tour: Tour, orders: int | None) -> bool:
    session, output = tour.session, tour.output
    session.start()
    for node in session.cluster.nodes:
        output.line(f"node {node.id}: {node.url}")
    passed = tour.run(TOUR_ORDERS if orders is None else orders)
    output.step("All checks passed. No data was lost or duplicated, and all systems agree." if passed
                else "THE DEMONSTRATION FAILED. The lines above show which check failed.")
    output.result({"passed": passed})
    return passed


def run_demo(options: argparse.Namespace, output: Output) -> int:
    with contextlib.ExitStack() as farewell, contextlib.ExitStack() as cleanup:
        try:
            handle_signals(True)
            session = new_session(options, output, cleanup)
            if options.exit or options.regions:
                return 0 if run_tour((RegionTour if options.regions else Tour)(session, output), options.orders) else 1
            run_interactively(session, options.orders, output, farewell)
        except Interrupted:
            output.step("Stopping")
        finally:
            handle_signals(False)
    return 1 if options.exit or options.regions else 0


def main() -> int:
    options = parse()
    output = Output(options.json)
    try:
        check_usage(options)
        if options.action == "start":
            return run_demo(options, output)
        signal.signal(signal.SIGINT, signal.SIG_DFL)
        words = [options.action] if options.node is None else [options.action, options.node]
        return run_remotely(find_demo(options.directory, options.port), words, output)
    except DemoError as error:
        return output.error(error)
    except (OSError, sqlite3.Error) as error:
        return output.error(DemoError(f"the demo failed: {error}", "io_error"))
