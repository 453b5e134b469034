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
    _, service, namespace, domain = pod.split(".", 3)
    prefix, suffix = service.rsplit("-nodes", 1)
    nodes, ready, every = (f"{prefix}-{word}{suffix}.{namespace}.{domain}" for word in ("nodes", "ready", "all"))
    try:
        return not exists(ready) and (exists(every) or (not exists(nodes) and exists(f"kubernetes.default.{domain}")))
    except OSError:
        return False


def main() -> None:
    pod, seconds_left = socket.getfqdn(), 3
    while seconds_left:
        time.sleep(1)
        # A pod that was ready may only have missed a few probes, and DNS often caches that for 30 seconds.
        seconds_left = seconds_left - 1 if is_stopping(pod) else 40


if __name__ == "__main__":
    main()
