// The part of the Links actor (peer_link.hpp) that runs a zone drill, which cuts one zone off from
// the other zones to test that the cluster survives its loss. Only the nodes in that zone enforce
// the isolation, and each ends it with its own timer. A request for zero seconds ends this node's
// isolation early.
//
// `isolated_until_` is the end of this node's isolation, or zero if there is none. `links_` holds
// one Link per peer, whose `hello.zone` is the peer's zone. after() runs a function after a delay.
#include <algorithm>

#include <caf/all.hpp>

#include "actors/kit/deadline.hpp"
#include "actors/peer_link/peer_link.hpp"
#include "runtime/base/log.hpp"

namespace mainstay::peer_link {

namespace {

// For this long at the start of a drill, the links stay open but drop all frames, as in a power
// failure. The other zones must then detect the loss through timeouts. Closing the connections at
// once would trigger an election sooner than a real failure would.
constexpr Millis isolation_silent_for{1'000};

}  // namespace

// Handles an operator's request. It forwards the request to the connected nodes of the zone, and
// isolates this node too if it is in that zone.
void Links::on_isolate_zone(const IsolateZone& request) {
  // Zero seconds asks this node to end its isolation early. Such a request is not forwarded,
  // because release 0.6 would treat it as the start of a drill.
  if (request.seconds == 0) {
    // The isolation ends after `isolation_silent_for` instead of at once. The links have dropped
    // frames, so they must not resume before isolate()'s timer has closed their connections.
    if (options_.zone != request.zone || isolated_for() <= isolation_silent_for) return;
    isolated_until_ = kit::now_of(*this) + isolation_silent_for;
    return after(isolation_silent_for, [this] { end_isolation(); });
  }
  for (auto& [node, link] : links_)
    if (link->report.state == LinkState::up && link->hello.zone == request.zone)
      send_body(*link, first_group, Incarnation{}, wire::Isolate{request.seconds});
  if (options_.zone == request.zone) isolate(request.seconds);
}

// Isolates this node from the other zones for `seconds`, unless it is already isolated.
void Links::isolate(std::uint32_t seconds) {
  if (options_.zone.empty() || isolated_for() > Millis{0}) return;
  const std::chrono::seconds duration{std::min(seconds, limits::zone_isolation_seconds_max)};
  isolated_until_ = kit::now_of(*this) + duration;
  log_warn(component, "zone drill: this node drops its links to nodes outside zone {} for {} s",
           options_.zone, duration.count());
  after(std::min<Millis>(isolation_silent_for, duration), [this] {
    for (auto& [node, link] : links_)
      if (link->hello.zone != options_.zone) end_connection(*link, isolation_reason);
  });
  after(duration, [this] { end_isolation(); });
}

// Ends an isolation whose time is over, and redials the disconnected peers at once.
void Links::end_isolation() {
  // If a drill was ended early, its original timer still fires later and is ignored here.
  if (isolated_until_ == MonotonicTime{} || isolated_for() > Millis{0}) return;
  isolated_until_ = {};
  log_info(component, "zone drill: this node reconnects to the other zones");
  for (auto& [node, link] : links_) {
    if (!dials(node) || link->is_open()) continue;
    link->backoff.reset();
    schedule_dial(*link, Millis{0});
  }
}

// Returns the remaining time of this node's isolation, or zero.
Millis Links::isolated_for() {
  if (isolated_until_ == MonotonicTime{}) return Millis{0};
  return std::max(Millis{0}, std::chrono::ceil<Millis>(isolated_until_ - kit::now_of(*this)));
}

bool Links::is_isolated_from(const wire::Hello& peer) {
  return isolated_for() > Millis{0} && peer.zone != options_.zone;
}

}  // namespace mainstay::peer_link
