"""The client for threads. Made from _async_discovery.py by make_sync.py: change that one."""
from __future__ import annotations

import contextlib
from typing import Mapping

from . import _calls, errors
from ._sync_transport import SyncTransport
from ._core import AttemptFailed, Nodes, Policy, Request, Response
from .model import Cluster, Level


class Discovery:
    """A load balancer in front of two regions leads to the primary, but the members' addresses lead
    to one fixed region. The members of a pair are therefore used only if a seed is one of them."""

    def __init__(self, nodes: Nodes, transport: SyncTransport, policy: Policy):
        self._nodes, self._transport, self._policy = nodes, transport, policy
        self._is_direct = False  # It stays set, because the seeds may leave the cluster.

    def look(self, node: str, headers: Mapping[str, str], found: Cluster | None = None) -> None:
        """Asks a node that has just responded. A failure changes nothing."""
        with contextlib.suppress(AttemptFailed, errors.MainstayError, KeyError, TypeError, ValueError):
            call = _calls.cluster()
            found = found or call.read(self._ask(node, call.request, headers))
            members = [member.api_address for member in found.members]
            self._is_direct = self._is_direct or self._has_seed_in(set(members))
            is_usable = self._is_direct or not self._is_paired(node, headers)
            self._nodes.learn(members if is_usable else self._nodes.seeds)

    def _has_seed_in(self, members: set[str]) -> bool:
        if members.intersection(self._nodes.seeds):
            return True
        for seed in self._nodes.seeds:
            host, _, port = seed.rpartition(":")
            for address in self._transport.resolve(host.strip("[]")):
                if members & {f"{address}:{port}", f"[{address}]:{port}"}:
                    return True
        return False

    def _is_paired(self, node: str, headers: Mapping[str, str]) -> bool:
        call = _calls.region(Level.LOCAL)
        response = self._ask(node, call.request, headers)
        return response.status == 200 and call.read(response) is not None

    def _ask(self, node: str, request: Request, headers: Mapping[str, str]) -> Response:
        seconds = self._policy.first_attempt
        response = self._transport.send(node, request, headers, seconds, min(seconds, self._policy.connect_timeout))
        if response.status >= 400:
            raise AttemptFailed(f"status {response.status}", sent=True)
        return response
