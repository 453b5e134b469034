"""A private Node-RED on loopback, without its editor, telemetry and palette catalogue. npm installs it into the build directory."""
import json
import os
import pathlib
import subprocess
import urllib.request

from tests.system.lab.process import Process, free_ports, wait_until

PACKAGES = ["node-red@5.0.12", "sparkplug-client@3.2.4"]
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))

ON_REQUEST = """
const request = msg.payload;
if (request.port) flow.set(request.name, flow.get("connect")(request));
const edge = flow.get(request.name);
if (request.count !== undefined) edge.count(request.count);
if (request.stop) edge.stop();
msg.payload = {rebirths: edge ? edge.rebirths : 0};
return msg;
"""


def install(build):
    """Returns the directory that holds node_modules."""
    folder = pathlib.Path(build).resolve() / "npm" / "node-red"
    stamp = folder / "installed"
    if not stamp.exists() or stamp.read_text(encoding="ascii").split() != PACKAGES:
        folder.mkdir(parents=True, exist_ok=True)
        subprocess.run(["npm", "install", "--prefix", ".", "--loglevel=error", "--no-audit", "--no-fund", "--ignore-scripts",
                        "--omit=optional", *PACKAGES], cwd=folder, check=True, timeout=400)
        stamp.write_text(" ".join(PACKAGES), encoding="ascii")
    return folder


def flows():
    start = (pathlib.Path(__file__).parent / "edge_node.js").read_text(encoding="utf-8")
    return [{"id": "tab", "type": "tab", "label": "Machines"},
            {"id": "request", "z": "tab", "type": "http in", "url": "/edge", "method": "post", "wires": [["edge"]]},
            {"id": "edge", "z": "tab", "type": "function", "initialize": start, "func": ON_REQUEST, "outputs": 1, "wires": [["response"]]},
            {"id": "response", "z": "tab", "type": "http response", "wires": []}]


class NodeRed:
    def __init__(self, directory, build):
        directory, modules = pathlib.Path(directory).resolve(), install(build) / "node_modules"
        directory.mkdir()
        self.port = free_ports(1)[0]
        settings = {"uiHost": "127.0.0.1", "uiPort": self.port, "httpAdminRoot": False, "flowFile": "flows.json", "credentialSecret": False,
                    "telemetry": {"enabled": False, "updateNotification": False}, "editorTheme": {"palette": {"catalogues": []}},
                    "externalModules": {"autoInstall": False, "palette": {"allowInstall": False}, "modules": {"allowInstall": False}}}
        (directory / "settings.js").write_text(
            f"module.exports = {json.dumps(settings)};\n"
            f"module.exports.functionGlobalContext = {{sparkplug: require({json.dumps(str(modules / 'sparkplug-client'))})}};\n",
            encoding="utf-8")
        (directory / "flows.json").write_text(json.dumps(flows()), encoding="utf-8")
        self.process = Process(["node", modules / "node-red" / "red.js", "--no-telemetry", "--userDir", directory,
                                "--settings", directory / "settings.js"], directory / "log",
                               env={"PATH": os.environ["PATH"], "HOME": str(directory)})

    def wait_ready(self):
        def answers():
            if not self.process.running():
                raise RuntimeError("Node-RED ended: " + self.process.log_tail())
            try:
                return self.edge("none")
            except OSError:
                return None
        wait_until(answers, 120, lambda: "Node-RED runs its flow: " + self.process.log_tail())

    def edge(self, name, **request):
        """Connects (port, good, template, algorithm), sets the counter (count) or stops (stop) an edge node. Returns its state."""
        call = urllib.request.Request(f"http://127.0.0.1:{self.port}/edge", json.dumps({"name": name, **request}).encode(),
                                      {"Content-Type": "application/json"})
        with DIRECT.open(call, timeout=30) as response:
            return json.load(response)

    def stop(self):
        self.process.end()
