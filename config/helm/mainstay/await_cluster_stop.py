"""Succeeds when the whole cluster is stopping: it was uninstalled, or every pod is terminating or not ready."""
import socket
import time


def exists(name: str) -> bool:
    """Raises an error if DNS gives no definite answer."""
    try:
        return bool(socket.getaddrinfo(name + ".", None))
    except socket.gaierror as error:
        if error.errno in (socket.EAI_NONAME, socket.EAI_NODATA):
            return False
        raise


def is_stopping(pod: str) -> bool:
    _, service, domain = pod.split(".", 2)
    prefix, suffix = service.rsplit("-nodes", 1)
    nodes, ready, every = (f"{prefix}-{word}{suffix}.{domain}" for word in ("nodes", "ready", "all"))
    try:
        return not exists(ready) and (exists(every) or not exists(nodes))
    except OSError:
        return False


def main() -> None:
    pod, in_a_row = socket.getfqdn(), 0
    while in_a_row < 3:
        time.sleep(1)
        in_a_row = in_a_row + 1 if is_stopping(pod) else 0


if __name__ == "__main__":
    main()
