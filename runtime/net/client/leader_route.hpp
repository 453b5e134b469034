// Tracks which of a client's configured endpoints is the leader. A response to a write gives only
// the IDs of the responding node and of the leader, so a server can never direct the client to
// another address. The client therefore learns each endpoint's node ID by sending a write to it. An
// endpoint is identified by its index in the client's list. The class is thread-safe.
#pragma once

#include <cstddef>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/time.hpp"

namespace mainstay::client {

class LeaderRoute {
 public:
  // An endpoint that failed is avoided for this long. The time doubles with each further failure.
  static constexpr Millis avoid_first{1'000}, avoid_max{300'000};

  explicit LeaderRoute(std::size_t endpoints) : endpoints_(endpoints) {}

  // Returns the endpoint that should get a write instead of `usual`. This is the leader, or an
  // endpoint whose node ID is not known yet. Returns nullopt if the write should go to `usual`.
  std::optional<std::size_t> pick(std::size_t usual, MonotonicTime now);

  // Records the Mainstay-Node and Mainstay-Leader headers of a response to a write.
  void identified(std::size_t endpoint, std::string_view node, std::string_view leader);
  // Records that a successful response lacked the Mainstay-Node and Mainstay-Leader headers, as in
  // release 0.5. The endpoint is then avoided for a while.
  void anonymous(std::size_t endpoint, MonotonicTime now);
  void failed(std::size_t endpoint, MonotonicTime now);

 private:
  struct Endpoint {
    std::string node;  // empty while unknown
    MonotonicTime avoid_until;
    Millis avoid_next = avoid_first;
  };

  static void avoid(Endpoint& endpoint, MonotonicTime now);

  std::mutex mutex_;
  std::vector<Endpoint> endpoints_;
  std::string leader_;  // empty while unknown
};

}  // namespace mainstay::client
