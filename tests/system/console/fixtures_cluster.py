"""What the browser tests do to the nodes, and the proxy that they put in front of one."""
import socket

from tests.system.console import lab as console_lab
from tests.system.lab import process

NGINX = """daemon off;
master_process off;
pid nginx.pid;
events {{}}
http {{
  access_log off;
  client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
  server {{
    listen 127.0.0.1:{port};
    location /plant/mainstay/ {{
      proxy_pass https://{node}/;
      proxy_http_version 1.1;
    }}
    location / {{ return 404; }}
  }}
}}
"""


def tool(lab, *words):
    return lab.cluster.run_tool(*words, seconds=console_lab.PATIENCE_SECONDS)


def status_text(lab):
    """Returns the output of `mainstay status`, which exits with an error if a node is not ready."""
    return lab.cluster.run_tool("status", check=False).stdout


def leader(lab):
    return lab.cluster.leader(console_lab.PATIENCE_SECONDS)


def kill(lab, node):
    lab.cluster.kill(node)


def start(lab, *nodes):
    """Starts these nodes, and waits until all running nodes are ready."""
    for node in nodes:
        if not lab.cluster.processes[node].running():
            lab.cluster.start_node(node)
    for node in lab.cluster.ids:
        if lab.cluster.processes[node].running():
            process.wait_until(lambda: lab.cluster.ready(node), console_lab.PATIENCE_SECONDS, f"node {node} is ready")


def heal(lab):
    """Undoes what a failed test may have left, so that it does not fail the later tests too."""
    for node in lab.cluster.ids:
        lab.cluster.run_tool("drain", node, "--end", "--deadline", "2s", check=False)
    start(lab, *lab.cluster.ids)


def nginx(lab, node):
    """Starts nginx, and returns the address under which it serves the node."""
    [port] = process.free_ports(1)
    home = lab.directory / f"nginx-{port}"
    home.mkdir()
    (home / "nginx.conf").write_text(NGINX.format(port=port, node=lab.cluster.endpoint(node)), encoding="ascii")
    server = process.Process(["nginx", "-e", "stderr", "-p", home, "-c", home / "nginx.conf"], home / "log")
    lab.stack.callback(server.end)

    def listens():
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0
    process.wait_until(listens, console_lab.PATIENCE_SECONDS, server.log_tail)
    return f"http://127.0.0.1:{port}/plant/mainstay"
