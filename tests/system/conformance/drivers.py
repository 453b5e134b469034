"""Gives the three clients one interface: driver(command, key, value, **options) returns plain data or raises Failed.

Each driver has its own collection, which has the driver's name. Threads may share a driver, and then share its client.
"""
import concurrent.futures
import itertools
import subprocess
import sys
import threading

from .build import DRIVERS, JAVA_8, TOP, class_path

sys.path.insert(0, str(TOP / "clients/python/src"))
import mainstay  # noqa: E402
from mainstay import _json  # noqa: E402


class Failed(Exception):
    """`data` is the pointer of a refusal, the key of an unknown outcome, or the position after an expired one."""

    def __init__(self, kind, message, data=None):
        super().__init__(f"{kind}: {message}")
        self.kind, self.data = kind, data


class ProcessDriver:
    """Exchanges lines of JSON with Driver.java or Driver.cs."""

    def __init__(self, name, *command):
        self.name, self._ids, self._waiting = name, itertools.count(), {}
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        threading.Thread(target=self._read, daemon=True).start()

    def __call__(self, command, key=None, value=None, **options):
        number = next(self._ids)
        future = self._waiting[number] = concurrent.futures.Future()
        self._process.stdin.write(_json.dumps({"id": number, "do": command, "name": self.name, "key": key, "value": value, **options})
                                  + b"\n")
        self._process.stdin.flush()
        reply = future.result(150)
        if "error" in reply:
            raise Failed(*reply["error"])
        return reply["result"]

    def _read(self):
        for number, reply in map(_json.loads, self._process.stdout):
            self._waiting.pop(number).set_result(reply)
        for future in list(self._waiting.values()):
            future.set_exception(RuntimeError(f"the {self.name} driver has exited"))

    def close(self):
        self._process.kill()
        self._process.wait()


def _written(result):
    return [result.version, result.created]


def _document(found):
    return found and [found.key, found.version, found.value]


def _page(page):
    return [[_document(change) for change in page.changes], [page.next, page.history]]


class PythonDriver:
    name = "python"
    _client = None

    def __call__(self, command, key=None, value=None, **options):
        try:
            return self._connect(**options) if command == "connect" else self._run(command, key, value, options)
        except mainstay.Compacted as error:
            raise Failed("expired", error, [error.snapshot_revision, error.history]) from error
        except mainstay.Refused as error:
            raise Failed(f"refused {error.kind}", error, error.pointer) from error
        except mainstay.TryAgain as error:
            raise Failed("try again", error) from error
        except mainstay.OutcomeUnknown as error:
            raise Failed("unknown", error, error.operation) from error
        except ValueError as error:
            raise Failed("invalid", error) from error

    def _connect(self, nodes, token, ca):
        self.close()
        self._client = mainstay.Client(nodes, token=token, ca=ca, timeout=120, shuffle=False)

    def _run(self, command, key, value, options):
        client, name = self._client, self.name
        records, stock = client.collection(name), client.ledger("stock")
        return {
            "put": lambda: _written(records.put(key, value, **options)),
            "patch": lambda: _written(records.patch(key, value, **options)),
            "delete": lambda: _written(records.delete(key, **options)),
            "find": lambda: _document(records.find(key, **options)),
            "list": lambda: [_document(found) for found in records.list(prefix=key)],
            "range": lambda: [found.key for found in records.list(index=key, low=value)],
            "receive": lambda: _written(client.commit(mainstay.Transaction().require(name, key, exists=False).put(name, key, value).post(
                "stock", mainstay.Entry(name + key, value, {"item": name}, {"level": "供应商"}, {"level": "库 1"}))).results[0]),
            "reverse": lambda: stock.post(stock.find(name + key).reversal("undo" + name + key)).results[0].created,
            "balance": lambda: stock.balance({"item": name, "level": "库 1"}),
            "call": lambda: client.call("counter", key, "add", value, **options),
            "send": lambda: client.send("counter", key, "add", value),
            "result": lambda: client.call_result("counter", key, options["operation"]).get("reply"),
            "outcome": lambda: (found := client.operation(**options)) and found.committed,
            "fence": lambda: client.fence(**options).state,
            "end": lambda: _page(client.changes_page("now", name))[1],
            "poll": lambda: _page(client.changes_page(value[0], name, history=value[1], **options)),
        }[command]()

    def close(self):
        if self._client:
            self._client.close()


def start_drivers():
    # Turkish has a decimal comma and a dotless i. GBK is the default encoding of Java 8 on Chinese Windows.
    return [ProcessDriver("java", JAVA_8 / "java", "-XX:TieredStopAtLevel=1", "-Duser.language=tr", "-Duser.country=TR",
                          "-Dfile.encoding=GBK", "-cp", class_path(DRIVERS), "Driver"),
            ProcessDriver("dotnet", "dotnet", DRIVERS / "bin/Driver.dll"),
            PythonDriver()]
