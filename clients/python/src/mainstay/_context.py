"""Which cluster, as whom: what the program says, then the environment, then the context file of the
tool `mainstay`, under the same names."""
from __future__ import annotations

import logging
import os
import pathlib
import re
import ssl
from dataclasses import dataclass
from typing import Iterable, Mapping

from . import _toml
from ._core import address_of, is_loopback

STANDARD_NODE = "127.0.0.1:7400"
MEMBERS = ("endpoints", "token", "token_file", "ca")
# The command-line tool reads these settings from the same file.
BACKUP_MEMBERS = ("repository", "identity", "sftp_key", "sftp_known_hosts", "s3_ca", "s3_credentials", "s3_endpoint",
                  "s3_region", "s3_profile", "s3_addressing", "s3_proxy")


def trust(authority: str | None) -> ssl.SSLContext:
    """What trusts the authority in this PEM file; None: those of the system."""
    if authority is not None:
        with open(authority, "rb"):  # else the error would not name it
            pass
    try:
        return ssl.create_default_context(cafile=authority)
    except ssl.SSLError as error:
        raise ValueError(f"{authority} contains no PEM certificate") from error


@dataclass(frozen=True)
class Context:
    nodes: list[str]            # "host:port"
    secure: bool                # over TLS
    token: str | None = None
    ca: str | None = None       # a PEM file; None: the system's authorities
    token_file: pathlib.Path | None = None  # where `token` was read
    loopback_only: bool = False  # the token would reach other hosts unencrypted, and no address has http://


def find_context(nodes: Iterable[str] | None, *, token: str | None = None, ca: str | None = None,
                 name: str | None = None, own_tls: bool = False,
                 environment: Mapping[str, str] = os.environ) -> Context:
    """`own_tls`: the program has a TLS context of its own. Raises ValueError, and OSError for a
    file that cannot be read."""
    section = name or environment.get("MAINSTAY_CONTEXT") or ""
    listed = environment.get("MAINSTAY_ENDPOINTS")
    of_file = bool(section) or nodes is None and not listed
    # Else the program or the environment says where the cluster is, and the file only adds to it.
    try:
        file = _section(environment, section)
    except (OSError, ValueError):
        if of_file:
            raise
        file = {}
    if name and nodes is None:
        environment = _without_other_cluster(environment, name, file)
        listed = environment.get("MAINSTAY_ENDPOINTS")
    said = ca or environment.get("MAINSTAY_CA")
    authority = said or file.get("ca")
    wants_tls = own_tls or bool(authority if of_file else said)
    if nodes is None:
        nodes = (listed or file.get("endpoints") or STANDARD_NODE).split(",")
    addresses = [address_of(node) for node in nodes if node.strip()]
    token, token_file = (token, None) if token is not None else _token(environment, file)
    schemes = {scheme for _, scheme in addresses}
    secure = _is_secure(schemes, wants_tls)
    loopback_only = bool(token or token_file) and not secure and "http" not in schemes
    for address, _ in addresses:
        if loopback_only and not is_loopback(address):
            raise ValueError(f"the token would reach {address} unencrypted. To use TLS, give the CA as `ca`, or write "
                             "https:// before each address. To send it anyway, write http://")
    return Context([address for address, _ in addresses], secure, token,
                   _at_home(authority, environment) if authority else None, token_file, loopback_only)


def _without_other_cluster(environment: Mapping[str, str], name: str, file: Mapping[str, str]) -> Mapping[str, str]:
    """Variables must not lead a named context to another cluster. Other addresses may be those of a tunnel
    or a balancer, so the CA must differ too. The other cluster's token must not be sent to this one."""
    def addresses(listed: str) -> set[str]:
        return {address_of(node)[0] for node in listed.split(",") if node.strip()}

    def certificates(path: str) -> set[bytes]:
        try:
            text = pathlib.Path(_at_home(path, environment)).read_bytes()
        except OSError:
            return set()
        return set(re.findall(rb"BEGINCERTIFICATE-----([^-]*)", b"".join(text.split())))

    listed = environment.get("MAINSTAY_ENDPOINTS")
    if not listed or not file.get("endpoints") or addresses(listed) & addresses(file["endpoints"]):
        return environment
    log = logging.getLogger("mainstay")
    given, own = certificates(environment.get("MAINSTAY_CA", "")), certificates(file.get("ca", ""))
    if not given or not own or given & own:
        log.warning("using MAINSTAY_ENDPOINTS (%s), which has no address of the context %s. If that is another cluster, "
                    "unset the variable", listed, name)
        return environment
    log.warning("MAINSTAY_ENDPOINTS, MAINSTAY_CA and the token variables are ignored, because the context %s has other "
                "addresses and another CA", name)
    ignored = ("MAINSTAY_ENDPOINTS", "MAINSTAY_CA", "MAINSTAY_TOKEN", "MAINSTAY_TOKEN_FILE")
    return {key: value for key, value in environment.items() if key not in ignored}


def _is_secure(schemes: set[str], wants_tls: bool) -> bool:
    """Addresses without a scheme follow the others, or `wants_tls`."""
    secure = "https" in schemes or "" in schemes and wants_tls
    if secure and "http" in schemes:
        raise ValueError("the addresses mix http:// and https://. Use one scheme for all nodes. "
                         "If a CA is set, an address without a scheme uses https://")
    return secure


def _at_home(path: str, environment: Mapping[str, str]) -> str:
    return environment.get("HOME", "") + path[1:] if path.startswith("~/") else path


def token_now_in(path: pathlib.Path | None) -> str:
    """The current content of a token file, or "" if it cannot be read again, as with a pipe."""
    try:
        return path.read_text(encoding="utf-8").strip() if path and path.is_file() else ""
    except (OSError, ValueError):
        return ""


def _token(environment: Mapping[str, str],
           file: Mapping[str, str]) -> tuple[str | None, pathlib.Path | None]:
    """The token of the first place that has one, and its file if it has one."""
    for text, path in ((environment.get("MAINSTAY_TOKEN"), environment.get("MAINSTAY_TOKEN_FILE")),
                       (file.get("token"), file.get("token_file"))):
        if text:
            return text, None
        if path:
            source = pathlib.Path(_at_home(path, environment)).absolute()
            token = source.read_text(encoding="utf-8").strip()
            if not token:
                raise ValueError(f"{path} contains no token")
            return token, source
    return None, None


def _file(environment: Mapping[str, str]) -> pathlib.Path | None:
    if named := environment.get("MAINSTAY_CONTEXT_FILE"):
        return pathlib.Path(named)
    home = environment.get("HOME")
    base = environment.get("XDG_CONFIG_HOME") or (home and home + "/.config")
    return pathlib.Path(base, "mainstay", "context.toml") if base else None


def _section(environment: Mapping[str, str], name: str) -> dict[str, str]:
    """The members of [name]; "" is the section at the top of the file."""
    path = _file(environment)
    try:
        content = _toml.loads(path.read_text(encoding="utf-8")) if path else {}
    except ValueError as error:
        raise ValueError(f"{path}: {error}") from error
    except FileNotFoundError:
        content = {}
    section = content.get(name) if name else \
        {member: value for member, value in content.items() if not isinstance(value, dict)}
    if not isinstance(section, dict):
        raise ValueError(f"there is no context [{name}] in {path}")
    unknown = sorted(section.keys() - set(MEMBERS) - set(BACKUP_MEMBERS))
    if unknown:
        raise ValueError(f"{path}: there is no '{unknown[0]}'. The valid settings are {', '.join(MEMBERS)}")
    return {member: ",".join(value) if isinstance(value, list) else str(value)
            for member, value in section.items()}
