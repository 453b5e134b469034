#include "runtime/net/client/leader_route.hpp"

#include <algorithm>

#include "runtime/base/backoff.hpp"

namespace mainstay::client {

std::optional<std::size_t> LeaderRoute::pick(std::size_t usual, MonotonicTime now) {
  const std::lock_guard lock{mutex_};
  if (leader_.empty() || endpoints_[usual].node == leader_) return std::nullopt;
  const bool is_known = std::ranges::count(endpoints_, leader_, &Endpoint::node) != 0;
  for (std::size_t i = 0; i < endpoints_.size(); ++i) {
    Endpoint& endpoint = endpoints_[i];
    if (i == usual || now < endpoint.avoid_until) continue;
    if (endpoint.node == leader_) return i;
    // An endpoint with an unknown node ID is tried only while the leader's endpoint is not known.
    if (is_known || !endpoint.node.empty()) continue;
    // Avoiding this endpoint for a while keeps concurrent writes from all probing it.
    endpoint.avoid_until = now + avoid_first;
    return i;
  }
  return std::nullopt;
}

void LeaderRoute::identified(std::size_t endpoint, std::string_view node, std::string_view leader) {
  const std::lock_guard lock{mutex_};
  endpoints_[endpoint] = Endpoint{std::string{node}, {}, avoid_first};
  leader_ = leader;
}

void LeaderRoute::anonymous(std::size_t endpoint, MonotonicTime now) {
  const std::lock_guard lock{mutex_};
  endpoints_[endpoint].node.clear();
  avoid(endpoints_[endpoint], now);
}

void LeaderRoute::failed(std::size_t endpoint, MonotonicTime now) {
  const std::lock_guard lock{mutex_};
  avoid(endpoints_[endpoint], now);
}

void LeaderRoute::avoid(Endpoint& endpoint, MonotonicTime now) {
  endpoint.avoid_until = now + endpoint.avoid_next;
  endpoint.avoid_next = next_backoff(endpoint.avoid_next, avoid_first, avoid_max);
}

}  // namespace mainstay::client
