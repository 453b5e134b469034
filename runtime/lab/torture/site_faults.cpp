// The part of Nemesis that injects faults into a whole zone, a whole region, or a link between
// them. A "site" is a zone or a region. `struck` is the record of the fault that is being injected.
//
// A "home" is a region's right to write to certain collections, and the "primary" is the region
// that holds the homes. They move to the other region in a planned "hand-over", or in a "take-over"
// after the primary has failed.
//
// `lab_` runs the nodes and their simulated network, and `options_.regions` is the clients' access
// to both regions. insist() repeats a `mainstay` command until it succeeds or times out.
// evidence_.wrong() reports a violation.
#include <algorithm>

#include <fmt/format.h>

#include "runtime/lab/torture/nemesis.hpp"
#include "runtime/lab/torture/region_pair.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::torture {

namespace {

// The time limits of the checks on zones and regions. They only need to detect a site that is
// stuck, so they leave room for a busy machine.
constexpr Millis zones_serve_within{20'000};
constexpr Millis preferred_within{120'000};
constexpr Millis primary_within{60'000};
constexpr Millis site_poll_interval{250};
// In a take-over, the primary is first cut off from its peer, and is killed after this time. It
// meanwhile acknowledges writes that it cannot replicate.
constexpr Millis unsent_for{2000};
// The pause between killing the primary and the take-over. The failed region's lease, which is its
// time-limited permission to use its homes, must have expired by then.
constexpr Millis stopped_for{8000};

constexpr Link cut_link{.cut = true};

double seconds_since(MonotonicTime began) {
  return std::chrono::duration<double>(sys::monotonic_now() - began).count();
}

}  // namespace

void Nemesis::act_on_site(InjectedFault& struck) {
  const Fault& fault = struck.fault;
  const std::uint32_t site = lab_.sites().site_of(struck.node);
  struck.site = lab_.sites().name_of(site);
  switch (fault.kind) {
    case FaultKind::zone_kill:
    case FaultKind::region_kill:
      kill_site(site);
      break;
    case FaultKind::zone_partition:
    case FaultKind::link_cut:
      cut_site(site, true, true);
      break;
    case FaultKind::zone_one_way:
    case FaultKind::link_one_way:
      // A "deaf" site receives no packets, but can still send. Otherwise, only its sending fails.
      cut_site(site, fault.deaf, !fault.deaf);
      break;
    case FaultKind::link_firewall:
      link_sites(site, peer_of(site), {.closed_port = lab_.endpoint(struck.node).port});
      break;
    case FaultKind::zone_link:
      return cut_zone_link(struck, site);
    case FaultKind::hand_over:
      return hand_over(struck);
    default:
      return take_over(struck);
  }
  idle(fault.lasts);
}

// Applies the network faults in `link` to all packets from one site to another.
void Nemesis::link_sites(std::uint32_t from, std::uint32_t to, const Link& link) {
  for (const std::uint32_t sender : lab_.sites().nodes_of(from))
    for (const std::uint32_t receiver : lab_.sites().nodes_of(to))
      lab_.network()->set_link(sender - 1, receiver - 1, link);
}

// Drops the packets from the other sites to `site` if `in` is true, and those from `site` to the
// other sites if `out` is true.
void Nemesis::cut_site(std::uint32_t site, bool in, bool out) {
  for (std::uint32_t other = 0; other < lab_.sites().count(); ++other) {
    if (other == site) continue;
    if (in) link_sites(other, site, cut_link);
    if (out) link_sites(site, other, cut_link);
  }
}

void Nemesis::kill_site(std::uint32_t site) {
  if (options_.regions != nullptr) options_.regions->set_down(site, true);
  for (const std::uint32_t node : lab_.sites().nodes_of(site)) lab_.kill(node);
}

// --- Zones ---

// Cuts the link between `zone` and the next zone. Both still reach the third zone, so every node
// must accept writes again while the link is cut.
void Nemesis::cut_zone_link(InjectedFault& struck, std::uint32_t zone) {
  const Sites sites = lab_.sites();
  const std::uint32_t other = (zone + 1) % sites.count();
  struck.site += fmt::format(" and {}", sites.name_of(other));
  link_sites(zone, other, cut_link);
  link_sites(other, zone, cut_link);
  const MonotonicTime began = sys::monotonic_now();
  const Ask write{http::Method::put, "/v1/collections/torture-sprint/records/zone-link", "1"};
  std::vector<std::uint32_t> waiting = sites.cluster_of(1);
  const bool served = wait_until(zones_serve_within, [&] {
    std::erase_if(waiting, [&](std::uint32_t node) {
      return courier_.ask_node(node, write, Millis{500}).good();
    });
    return waiting.empty() || interrupted_;
  });
  evidence_.count_examined(check::zones_serve);
  if (served)
    struck.note = fmt::format("all nodes accepted writes after {:.1f} s", seconds_since(began));
  else
    evidence_.wrong(
        check::zones_serve,
        fmt::format("node {} accepted no write for {} s during this fault: {}", waiting.front(),
                    zones_serve_within.count() / 1000, to_string(struck.fault)));
  idle_until(struck.from + struck.fault.lasts);
}

void Nemesis::check_preferred_leader() {
  std::uint32_t leading = 0;
  const bool preferred = wait_until(preferred_within, [&] {
    leading = leader(site_poll_interval);
    if (leading != 0 && lab_.sites().site_of(leading) == preferred_zone) return true;
    idle(site_poll_interval);
    return interrupted_.load();
  });
  evidence_.count_examined(check::preferred);
  if (!preferred)
    evidence_.wrong(
        check::preferred,
        fmt::format("no node in zone {} led within {} s after the last fault",
                    lab_.sites().name_of(preferred_zone), preferred_within.count() / 1000));
}

// --- Regions ---

std::vector<std::uint32_t> Nemesis::leading_cluster() const {
  return lab_.sites().cluster_of(lab_.sites().nodes_of(primary_).front());
}

void Nemesis::hand_over(InjectedFault& struck) {
  struck.site = region_name(primary_);
  std::vector<std::string> words{"region", "hand-over"};
  if (primary_ == south) words.emplace_back("--back");
  if (const auto done = insist(primary_, words); !done)
    return evidence_.wrong(check::moves, done.error().message);
  await_primary(struck, peer_of(primary_));
}

void Nemesis::take_over(InjectedFault& struck) {
  const std::uint32_t lost = primary_;
  struck.site = region_name(lost);
  if (lab_.network() != nullptr) {
    cut_site(lost, true, true);
    idle(unsent_for);
  }
  kill_site(lost);
  options_.regions->history().lose(lost);
  idle(stopped_for);
  if (const auto done = insist(peer_of(lost), {"region", "take-over", "--peer-is-stopped"}); !done)
    return evidence_.wrong(check::moves, done.error().message);
  await_primary(struck, peer_of(lost));
  idle_until(struck.from + struck.fault.lasts);
}

// Records `region` as the primary, and waits until it accepts a write to a collection that only the
// primary may write (a "home").
void Nemesis::await_primary(InjectedFault& struck, std::uint32_t region) {
  primary_ = region;
  const bool moved = wait_until(primary_within, [&] {
    if (options_.regions->writes_to_home(region)) return true;
    idle(site_poll_interval);
    return interrupted_.load();
  });
  evidence_.count_examined(check::moves);
  const Millis took = timeline_.since_begin(sys::monotonic_now()) - struck.from;
  if (moved)
    struck.note =
        fmt::format("{} wrote to the homes after {} ms", region_name(region), took.count());
  else
    evidence_.wrong(
        check::moves,
        fmt::format("{} accepted no write to a home for {} s after this fault: {}",
                    region_name(region), primary_within.count() / 1000, to_string(struck.fault)));
}

// Checks after a fault that both regions catch up, and that the primary accepts writes to the
// collections that only it may write (its homes).
void Nemesis::await_regions(const InjectedFault& struck) {
  RegionPair& regions = *options_.regions;
  for (const std::uint32_t region : {north, south}) regions.set_down(region, false);
  evidence_.count_examined(check::converges);
  Result<void> well = regions.catch_up(interrupted_);
  const auto writes = [&] {
    if (regions.writes_to_home(primary_)) return true;
    idle(site_poll_interval);
    return interrupted_.load();
  };
  if (well && !wait_until(primary_within, writes))
    well = fail(Errc::unavailable,
                fmt::format("{} accepts no write to its homes", region_name(primary_)));
  if (!well && !interrupted_)
    evidence_.wrong(check::converges, fmt::format("{} after this fault: {}", well.error().message,
                                                  to_string(struck.fault)));
}

}  // namespace mainstay::torture
