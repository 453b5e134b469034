// The part of the class Nemesis (nemesis.hpp) that injects network faults between nodes, such as
// partitions, packet loss and delays. lab_.network() is the simulated network, and a Link holds the
// faults of one direction between two of its hosts. Nodes are numbered from 1, and the hosts from
// 0.
//
// `struck` is the record of the fault that is being injected, and `struck.node` is its target.
// idle() waits, and meanwhile restarts any node that exits.
#include "runtime/lab/torture/nemesis.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::torture {

namespace {

constexpr Millis flap_every{250};

}  // namespace

void Nemesis::link_pair(std::uint32_t a, std::uint32_t b, const Link& link) {
  lab_.network()->set_link(a - 1, b - 1, link);
  lab_.network()->set_link(b - 1, a - 1, link);
}

// Applies `link` between all nodes. With two regions, it affects only the links between the
// regions.
void Nemesis::link_all(const Link& link) {
  const Sites sites = lab_.sites();
  for (std::uint32_t a = 1; a <= lab_.nodes(); ++a)
    for (std::uint32_t b = a + 1; b <= lab_.nodes(); ++b)
      if (sites.layout != Layout::regions || sites.site_of(a) != sites.site_of(b))
        link_pair(a, b, link);
}

// Drops the packets from the other nodes to `node` if `in` is true, and those from `node` to the
// other nodes if `out` is true.
void Nemesis::cut_from_others(std::uint32_t node, bool in, bool out) {
  Link cut;
  cut.cut = true;
  for (std::uint32_t other = 1; other <= lab_.nodes(); ++other) {
    if (other == node) continue;
    if (in) lab_.network()->set_link(other - 1, node - 1, cut);
    if (out) lab_.network()->set_link(node - 1, other - 1, cut);
  }
}

// Alternately cuts the node off from the other nodes and reconnects it, until the fault ends.
void Nemesis::flap(InjectedFault& struck) {
  const auto until = sys::monotonic_now() + struck.fault.lasts;
  for (bool apart = true; sys::monotonic_now() < until && !interrupted_; apart = !apart) {
    if (apart)
      cut_from_others(struck.node, true, true);
    else
      lab_.network()->heal();
    idle(flap_every);
  }
}

// Sets up the fault and waits for its duration. The caller repairs the network afterwards. Setting
// `struck.node` to 0 records that the fault affects all nodes.
void Nemesis::act_on_network(InjectedFault& struck) {
  const Fault& fault = struck.fault;
  const auto amount = fault.amount;
  Link link;
  switch (fault.kind) {
    case FaultKind::flapping:
      return flap(struck);
    case FaultKind::isolate: {
      cut_from_others(struck.node, true, true);
      Link cut;
      cut.cut = true;
      // The host after the last node is that of the clients.
      link_pair(struck.node, lab_.nodes() + 1, cut);
      break;
    }
    case FaultKind::partition:
      cut_from_others(struck.node, true, true);
      break;
    case FaultKind::one_way:
      // A "deaf" node receives no packets, but can still send. Otherwise, only its sending fails.
      cut_from_others(struck.node, fault.deaf, !fault.deaf);
      break;
    case FaultKind::bridge: {
      // Splits the other nodes into two halves that cannot reach each other. The chosen node still
      // reaches both.
      link.cut = true;
      std::vector<std::uint32_t> left, right;
      for (std::uint32_t node = 1; node <= lab_.nodes(); ++node)
        if (node != struck.node) (left.size() <= right.size() ? left : right).push_back(node);
      for (const std::uint32_t a : left)
        for (const std::uint32_t b : right) link_pair(a, b, link);
      break;
    }
    case FaultKind::loss:
      struck.node = 0;
      link.loss_per_mille = static_cast<std::uint32_t>(amount);
      link_all(link);
      break;
    case FaultKind::delay:
      struck.node = 0;
      link.delay = Millis{amount / 2};
      link.jitter = Millis{amount};
      link_all(link);
      break;
    default:
      // The remaining kind is FaultKind::reset, which resets all TCP connections between the nodes.
      struck.node = 0;
      link.reset = true;
      link_all(link);
      break;
  }
  idle(fault.lasts);
}

}  // namespace mainstay::torture
