"""Three containers of the image form a cluster with TLS and tokens, with a root that they cannot write to, and go to another release."""
import hashlib
import os
import pathlib
import shutil
import subprocess

from mainstay import Client

from tests.system.containers.hosts import Host
from tests.system.containers.life import Writer, live
from tests.system.containers.podman import Container, Podman
from tests.system.lab.process import wait_until

TOKEN = "mst_" + 8 * "a" + "_" + 43 * "b"
USER = 7400


def make_certificates(tool: pathlib.Path, place: pathlib.Path, names: dict[int, list[str]]) -> None:
    """Into `place`, for nodes that are reached by these names; the API's pair is for all of them."""
    def certs(*words: object) -> None:
        subprocess.run([tool, "certs", *map(str, words), "--directory", place], check=True, stdout=subprocess.DEVNULL, timeout=30)
    certs("init-ca")
    for node, hosts in names.items():
        certs("node", node, *(f"--host={host}" for host in hosts))
    certs("api", "api", *(f"--host={host}" for hosts in names.values() for host in hosts))
    (place / "ca.key").unlink()
    for file in (place, *place.iterdir()):
        os.chown(file, 0, USER)
        file.chmod(0o750 if file.is_dir() else 0o640)


def volume(podman: Podman, name: str) -> pathlib.Path:
    """A folder that containers may write to."""
    folder = podman.place / name
    folder.mkdir()
    os.chown(folder, USER, USER)
    return folder


def release_of(program: pathlib.Path) -> str:
    return subprocess.run([program, "--version"], capture_output=True, text=True, check=True, timeout=30).stdout.strip()


def upgrade(nodes: list[Container], tool: pathlib.Path, ca: str, release: str) -> None:
    """While a client writes. The daemon is process 1 of its container, which must not end."""
    addresses = [f"{node.host.address}:7400" for node in nodes]
    environment = {**os.environ, "MAINSTAY_ENDPOINTS": ",".join(addresses), "MAINSTAY_CA": ca, "MAINSTAY_TOKEN": TOKEN}

    def ask(*words: str, check: bool = True) -> bool:
        return subprocess.run([tool, "upgrade", *words], env=environment, check=check, timeout=300).returncode == 0
    wait_until(lambda: ask("check", "--to", release, check=False), 60, "nodes that have the release")
    with Client(addresses, ca=ca, token=TOKEN) as client:
        writer = Writer(client)
        writer.start()
        client.call("counter", "A", "add", {"amount": 1}, timeout=60)
        ask("run", "--to", release, "--watch", "2s", "--wait")
        ask("finalize")
        if (reply := client.call("counter", "A", "add", {"amount": 1}, timeout=60)) != {"total": 2}:
            raise RuntimeError(f"the actor has counted its two calls as {reply}")
        print(f"{writer.stop()} records written while the containers went to {release}")


def check(podman: Podman, tool: pathlib.Path, hosts: list[Host], next_daemon: pathlib.Path) -> None:
    made = podman.inspect(podman.image)
    release, next_release = release_of(tool), release_of(next_daemon)
    if made["Config"]["Labels"]["org.opencontainers.image.version"] != release or made["User"] != f"{USER}:{USER}":
        raise RuntimeError(f"an image of {release} says: {made['Config']}")
    certificates = podman.place / "image-certificates"
    make_certificates(tool, certificates, {node: [host.address] for node, host in enumerate(hosts, 1)})
    services = volume(podman, "image-services")
    subprocess.run([tool, "actor", "new", "counter", "--directory", services / "actors"], check=True, timeout=30)
    (services / "actors").chmod(0o755)
    common = {
        "SERVICES_DIRECTORY": "/services",
        "CLUSTER_PEERS": ",".join(f"{node}@{host.address}:7401/api={host.address}:7400" for node, host in enumerate(hosts, 1)),
        "TLS_CA": "/etc/mainstay/ca.pem", "API_TLS_CERTIFICATE": "/etc/mainstay/api.pem", "API_TLS_KEY": "/etc/mainstay/api.key",
        "AUTH_BOOTSTRAP_TOKEN_HASH": "sha256:" + hashlib.sha256(TOKEN.encode()).hexdigest(),
    }
    nodes, next_folder = [], volume(podman, "next-release")
    for node, host in enumerate(hosts, 1):
        own = f"/etc/mainstay/node-{node}"
        options = {**common, "NODE_ID": node, "TLS_CERTIFICATE": f"{own}.pem", "TLS_KEY": f"{own}.key"}
        nodes.append(Container(podman, host, [
            "--read-only", "--cap-drop", "all", f"--volume={certificates}:/etc/mainstay:ro", f"--volume={services}:/services:ro",
            f"--volume={volume(podman, f'image-data-{node}')}:/var/lib/mainstay",
            f"--volume={next_folder}:/usr/lib/mainstay/releases/{next_release}:ro",
            *(f"--env=MAINSTAY_{name}={value}" for name, value in options.items())]))
    live(nodes, {"ca": str(certificates / "ca.pem"), "token": TOKEN}, stop_seconds=60)
    shutil.copy(next_daemon, next_folder)
    (next_folder / "lib").symlink_to("../../runtime")  # The image's own C++ runtime is too old for it.
    upgrade(nodes, tool, str(certificates / "ca.pem"), next_release)
    podman("rm", "--all", "--force")
