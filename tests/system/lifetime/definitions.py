"""The definitions, mappings and programs of the customized plant. Each function returns texts by file name."""
import json
import pathlib
import re
import sys

from tests.compat.declarations import with_filters

HEARTBEAT = 'heartbeat = "3s"\n'
POLL = 'poll = "200ms"'
EFFECTS = '[effects]\nlanes = 1\nbackoff_min = "100ms"\nbackoff_max = "1s"\nbreaker_pause = "1s"\ncall_timeout = "5s"\nsettle = "1s"\n'
# A new export of bookings needs `since`, and the previous release does not accept "beginning".
ALL_EARLIER = 'since = "2000-01-01T00:00:00Z"\n'
IDENTITY = {"collection": "/_record/collection", "key": "/_record/key"}
FROM_ERP = {"value": "/origin/system", "equals": "erp"}
ROW = {"type": "document", "key": {"$format": "{/_record/collection}/{/_record/key}"}, "revisions": True, "document": IDENTITY}
FOLLOWS = {"order": '{collection = "payments", key = "/order", method = "pay"}', "packing": "",
           "tally": '{collection = "picks", key = "/bin", method = "picked", deleted = "withdrawn"}',
           "parcel": '{collection = "bookings", key = "/source_key", method = "booked"}'}


def source_of(build):
    cache = (build / "CMakeCache.txt").read_text(encoding="utf-8")
    return pathlib.Path(re.search(r"^CMAKE_HOME_DIRECTORY:INTERNAL=(.*)", cache, re.MULTILINE)[1])


def sample_plant(build, plant):
    """Uses the examples that came with the build, as somebody who installed that release would, with the upgrade's required lines."""
    examples = source_of(build) / "config/examples/plant"
    files = {str(path.relative_to(examples)): path.read_text(encoding="utf-8") for path in examples.rglob("*.*")}
    over_http = files.pop("http/mes.toml")
    if plant.options.mes == "http":
        # A webhook cannot be read again after a disaster, so the quality results are polled like the reports.
        reports = re.search(r"\[\[settings\.poll]].*?\n\n", over_http, re.DOTALL)[0]
        over_http = re.sub(r"\[settings\.webhook].*?\n\n", reports.replace("report", "quality"), over_http, flags=re.DOTALL)
        files["mes.toml"] = over_http.replace('"../', '"').replace(":8090", f":{plant.options.mes_port}").replace('t = "2s"', 't = "5s"')
    for name in ("erp.toml", "mes.toml", "wms.toml"):
        files[name] = HEARTBEAT + with_filters(files[name]).replace('"../plant', f'"{plant.directory}').replace('poll = "100ms"', POLL)
    reports = json.loads(files["in/mes-report.json"])
    reports["records"][0]["value"]["extension"]["parallel"] = True
    orders = json.loads(files["out/wms-order.json"])
    for effect in orders["effects"]:
        effect["when"] = {"all": [FROM_ERP, effect["when"]]}
    return {**files, "in/mes-report.json": json.dumps(reports), "out/wms-order.json": json.dumps(orders)}


def shop(flags, directory, version):
    line = {"line": "no", "item": {"$const": "SPARE"}, "quantity": {"$decimal": "qty"}, "unit": {"$lookup": "unit", "table": "units"}}
    record = {"collection": "orders", "key": {"$key": [{"$const": "shop"}, "/number"]},
              "value": {"order": "/number", "status": "/state", "revision": "/revision", "note": {"$const": f"Terms of sale {version}"},
                        "lines": {"$each": "/lines", "value": line}}}
    if "sequence" in flags:
        record["sequence"] = "/revision"
    newer, identity = ("sequence", "content") if "sequence" in flags else ("arrival", "content_and_time")
    form = 'format = "ndjson"\nsplit = "row"' if "shop-rows" in flags else 'format = "json"'
    if "tidy" in flags:
        form += '\nsubject = "/number"'
    return {"shop-order.json": json.dumps({"mapping": "shop-order", "version": version, "tables": {"units": {"pcs": "EA"}},
                                           "records": [record], "drop": ["/remark"], "trace": "/number"}),
            "shop.toml": f'kind = "file"\n{HEARTBEAT}[settings]\ndirectory = "{directory}"\narrival = "rename"\nidentity = "{identity}"\n'
                         f'[[settings.in]]\ntype = "order"\npattern = "order-*.json"\n{form}\n'
                         f'[source]\n{POLL}\n' + _states("order", "shop-order.json", newer)}


def depot(flags, receiver, exports):
    def effect(suffix, when, content):
        key = "order/{/_record/key}" + ("" if "revisions" in flags else suffix)
        return {"type": "document", "key": {"$format": key}, "revisions": "revisions" in flags, "subject": "/_record/key", "when": when,
                "document": {**IDENTITY, **content}}
    removed = {"value": "/_record/removed", "equals": True}
    content = {"status": "/status", "lines": {"$each": "/lines", "value": {"quantity": "quantity"}}}
    orders = [effect("/{/revision}", {"not": {"any": [FROM_ERP, removed]}}, content), effect("/removed", removed, {})]
    settings = _file_receiver(receiver.directory) if "depot-files" in flags else _http_receiver(receiver.port, "depot-idempotent" in flags)
    added = "".join(_export(name) + ALL_EARLIER for name in sorted(exports))
    return {"depot-order.json": json.dumps({"mapping": "depot-order", "version": 1, "effects": orders, "trace": "/order"}),
            "row.json": json.dumps({"mapping": "row", "version": 1, "effects": [ROW]}),
            "depot.toml": with_filters(settings + EFFECTS + _export("orders", "depot-order.json") + added)}


def report(name, directory):
    return {f"{name}.toml": _file_receiver(directory) + EFFECTS + _export("items")}


def portal(port, depots):
    record = {"collection": "call_offs", "key": "/id", "sequence": "/counter", "value": {"depot": "/depot", "quantity": "/quantity"}}
    effect = {"type": "document", "key": "/_record/key", "revisions": True, "document": {**IDENTITY, "quantity": "/quantity"}}
    return {"portal-call-off.json": json.dumps({"mapping": "portal-call-off", "version": 1, "records": [record], "trace": "/id"}),
            "depot-call-off.json": json.dumps({"mapping": "depot-call-off", "version": 1, "effects": [effect]}),
            "portal.toml": f'kind = "http"\n{HEARTBEAT}[settings]\nurl = "http://127.0.0.1:{port}"\n[[settings.poll]]\ntype = "call_off"\n'
                           'path = "/call-offs"\npaging = "link"\nsince = "since"\nsince_field = "/counter"\n'
                           f'[source]\n{POLL}\nlook_back = "5s"\n' + _states("call_off", "portal-call-off.json", "sequence"),
            **{f"{name}.toml": _file_receiver(depot.directory) + EFFECTS + _export("call_offs", "depot-call-off.json")
               + f'where = {{"/depot" = "{name}"}}\n' for name, depot in depots.items()}}


def carrier(port):
    return {**_mapping("booking", effects=[{**ROW, "revisions": False}]),
            "carrier.toml": _http_receiver(port, True) + EFFECTS + _export("dock_claims", "booking.json") + 'results = "bookings"\n'}


def supplier(directory, first_control):
    header = {"purpose": {"$const": "00"}, "type": {"$const": "SA"}, "number": "/_record/key", "date": {"$const": "20260303"}}
    line = {"line": {"$const": "1"}, "quantity": "/quantity", "unit": {"$const": "EA"},
            "ids": [{"qualifier": {"$const": "BP"}, "value": {"$const": "BOLT"}}]}
    effect = {"type": "order", "key": "/_record/key", "subject": "/_record/key", "document": {"header": header, "lines": [line]}}
    return {**_mapping("supply", effects=[effect]),
            "supplier.toml": f'kind = "edi"\n{HEARTBEAT}[settings]\ndirectory = "{directory}"\narrival = "rename"\n'
                             '[settings.envelope]\nstandard = "x12"\n'
                             'own_qualifier = "ZZ"\nown_id = "PLANT"\npartner_qualifier = "ZZ"\npartner_id = "SUPPLIER"\n'
                             f'first_control = {first_control}\n[[settings.out]]\ntype = "order"\nset = "850"\n'
                             + EFFECTS + _export("supplies", "supply.json")}


def yard(connection):
    name = {"$format": "MOVE-{/id}"}
    entry = {"quantity": {"$decimal": "/quantity"}, "item": name, "from": {"location": {"$const": "STORE"}},
             "to": {"location": {"$const": "YARD"}}}
    return {**_mapping("yard-move", records=[{"collection": "yard_stock", "operation": "post", "key": name, "value": entry}], trace=name),
            "yard.toml": f'kind = "odbc"\n{HEARTBEAT}[settings]\nconnection = "{connection}"\n[[settings.poll]]\ntype = "move"\n'
                         'table = "moves"\nkey = "id"\ncolumns = ["id", "quantity"]\nstatus_column = "status"\npending = "N"\ndone = "Y"\n'
                         '[[settings.write]]\ntype = "document"\ntable = "tasks"\ncolumns = {task = "/key"}\nmarker_table = "markers"\n'
                         f'[source]\n{POLL}\n' + _events("move", "yard-move.json") + EFFECTS + _export("yard_tasks")}


def press(build, port, suits_old_release):
    """The counts use the example's mapping, because it decides how corrections are stored."""
    example = json.loads((source_of(build) / "config/examples/adapters/mqtt/mes_production.json").read_text(encoding="utf-8"))
    record = {"collection": "output", "key": "/id", "value": {"order": "/order", "good": "/good"}}
    falls = 'session = "Count/Run"' if suits_old_release else 'falls = "correction"'
    return {**_mapping("press-count", records=[{**example["records"][0], "collection": "output"}], trace="/order"),
            **_mapping("press-report", records=[record], trace="/order"),
            "press.toml": f'kind = "mqtt"\n{HEARTBEAT}[settings]\nhost = "127.0.0.1"\nport = {port}\ngroups = ["plant"]\n'
                          '[[settings.counters]]\ntype = "count"\ncounters = {good = "Count/Good", scrap = "Count/Scrap"}\n'
                          f'context = {{order = "Order/Id"}}\nkind = "running"\n{falls}\n'
                          '[[settings.reports]]\ntype = "report"\ntopic = "mes/+/reports"\nsubject = "/order"\n'
                          'acknowledge_topic = "mes/report_acks"\n'
                          f'[source]\n{POLL}\n' + _states("count", "press-count.json", "sequence")
                          + _events("report", "press-report.json")}


def prices(price):
    return {"prices.py": f"BOLT = {price}\n"}


def programs(build, price):
    paths = [source_of(build) / "clients/actor/python/mainstay_actor.py", *pathlib.Path(__file__).parent.glob("programs/*.py")]
    return {**prices(price), **{path.name: path.read_text(encoding="utf-8") for path in paths}}


def kinds(*names):
    def definition(name):
        program = [sys.executable, "-B", "dispatch_actor.py" if name == "parcel" else "plant_actor.py"]
        return f'[settings]\nprogram = {json.dumps(program)}\nturn_within = "10s"\nfollow = [{FOLLOWS[name]}]\n'
    return {f"{name}.toml": definition(name) for name in names}


def _mapping(name, **parts):
    return {f"{name}.json": json.dumps({"mapping": name, "version": 1, **parts})}


def _export(collection, mapping="row.json"):
    return f'[[export]]\ncollection = "{collection}"\nmapping = "{mapping}"\n'


def _states(kind, mapping, newer):
    return f'[source.types.{kind}]\nmapping = "{mapping}"\nmessages = "states"\nnewer = "{newer}"\n'


def _events(kind, mapping):
    return f'[source.types.{kind}]\nmapping = "{mapping}"\nmessages = "events"\n'


def _file_receiver(directory):
    return (f'kind = "file"\n{HEARTBEAT}[settings]\ndirectory = "{directory}"\ndone_directory = "done"\n'
            '[[settings.out]]\ntype = "document"\nname = "{key}.json"\nformat = "json"\n')


def _http_receiver(port, idempotent):
    return (f'kind = "http"\n{HEARTBEAT}[settings]\nurl = "http://127.0.0.1:{port}"\nidempotent = {json.dumps(idempotent)}\n'
            'probe = "/health"\n[[settings.out]]\ntype = "document"\npath = "/documents?key={key}"\nform = "plain"\n'
            + ("" if idempotent else 'lookup = "/documents?key={key}"\nlookup_items = "/found"\n'))
