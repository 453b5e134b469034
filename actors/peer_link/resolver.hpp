// Resolves host names one at a time on a background thread. The thread is detached and never
// joined, because a DNS lookup can block for a long time. It keeps the Resolver alive until it
// exits.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "actors/peer_link/socket.hpp"

namespace mainstay::peer_link {

class Resolver : public std::enable_shared_from_this<Resolver> {
 public:
  using Done = std::function<void(Result<std::vector<SocketAddress>>)>;

  // For a numeric address, calls `done` immediately on the calling thread. For a host name, calls
  // `done` later on the resolver's thread. Do not call this after close().
  void look_up(const HostPort& where, Done done);
  // Waits for a running callback to return. No callback runs afterwards.
  void close();

 private:
  void run();

  std::mutex mutex_;
  std::mutex calling_;  // Held while a callback runs.
  std::condition_variable work_;
  std::deque<std::pair<HostPort, Done>> waiting_;  // Guarded by `mutex_`.
  bool started_ = false;                           // Guarded by `mutex_`.
  bool closed_ = false;                            // Guarded by `mutex_`.
};

}  // namespace mainstay::peer_link
