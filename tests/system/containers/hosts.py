"""Hosts on a network that nobody else reaches: a namespace each, and a switch in that of this process."""
import ctypes
import ipaddress
import os
import pathlib
import subprocess

CLONE_NEWNS, CLONE_NEWNET = 0x00020000, 0x40000000
NETWORK = ipaddress.ip_network("10.77.0.0/24")


def run(*command: object) -> None:
    subprocess.run([str(word) for word in command], check=True, timeout=60)


def enter_own_network() -> None:
    """This process leaves the machine's network. What it mounts and the namespaces that it names are gone with it."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS | CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "no namespaces of its own: run this as root")
    run("mount", "--make-rprivate", "/")
    # Every Podman of root records its DNS server in /run/containers/networks, whatever its --runroot. If another Podman's server
    # were recorded there, none would start in this network, and containers could not resolve each other's names.
    for folder in ("/run/netns", "/run/containers/networks"):
        os.makedirs(folder, exist_ok=True)
        run("mount", "-t", "tmpfs", "none", folder)
    run("ip", "link", "set", "lo", "up")
    run("ip", "link", "add", "switch", "type", "bridge")
    run("ip", "address", "add", f"{NETWORK[254]}/{NETWORK.prefixlen}", "dev", "switch")
    run("ip", "link", "set", "switch", "up")


class Host:
    """Host 1, 2, … with the address of that number."""

    def __init__(self, number: int) -> None:
        self.name, self.address = f"host-{number}", str(NETWORK[number])
        run("ip", "netns", "add", self.name)
        run("ip", "link", "add", f"to-{self.name}", "type", "veth", "peer", "name", "eth0", "netns", self.name)
        run("ip", "link", "set", f"to-{self.name}", "master", "switch", "up")
        run("ip", "-n", self.name, "address", "add", f"{self.address}/{NETWORK.prefixlen}", "dev", "eth0")
        run("ip", "-n", self.name, "link", "set", "eth0", "up")
        run("ip", "-n", self.name, "link", "set", "lo", "up")


def name_hosts(names: dict[str, str], place: pathlib.Path) -> None:
    """Gives addresses these names, for this process and what it starts."""
    file = place / "hosts"
    file.write_text("127.0.0.1 localhost\n" + "".join(f"{address} {name}\n" for name, address in names.items()), encoding="ascii")
    run("mount", "--bind", file, "/etc/hosts")
