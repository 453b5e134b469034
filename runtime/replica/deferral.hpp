// Decides which work of a replica waits for the next tick, because no client waits for it. Each
// entry would otherwise wake three threads on every node (docs/decisions/0015-fewer-messages.md).
// To the core, a deferred message is only a slow network, so safety does not depend on this. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>

#include "runtime/base/limits.hpp"
#include "runtime/consensus/message.hpp"

namespace mainstay::replica {

struct DeferralOptions {
  // Work is deferred only after a tick that committed so many entries. Fewer would save nothing.
  std::size_t entries_min = 2;
  // For so long after a request, its node counts as having clients.
  std::uint32_t client_ticks = 10;
};

class Deferral {
 public:
  // In one of so many ticks, all followers get each entry at once, so that a faster one is found.
  static constexpr std::uint32_t race_every_ticks = 32;
  static constexpr std::size_t deferred_bytes_max = 64 * limits::kib;  // for each follower

  explicit Deferral(const DeferralOptions& options) : options_{options} {}

  // Nothing is deferred from a tick until the end of the driver's next run.
  void tick(std::uint32_t periods);
  void end_run() { is_due_ = false; }
  // Nothing is deferred until the next tick.
  void suspend() { is_active_ = false; }

  void count_committed(std::size_t entries) { committed_ += entries; }
  // A client waits at `node`, which may be this one.
  void note_client(NodeId node) { nodes_[node].clients_until = now_ + options_.client_ticks; }
  // Takes each message that the core receives or sends.
  void observe(const consensus::Message& message);

  // Whether all `messages` for this follower may wait.
  bool defers_sending(NodeId to, std::span<const consensus::Message> messages) const;
  bool defers_applying(NodeId self) const { return may_wait(self); }

 private:
  struct Node {
    std::uint64_t clients_until = 0;  // in ticks
    consensus::Index acknowledged = 0;
    bool is_in_quorum = true;  // It had acknowledged the last committed entry before the commit.
  };

  bool may_wait(NodeId node) const;

  DeferralOptions options_;
  std::map<NodeId, Node> nodes_;
  std::uint64_t now_ = 0;      // in ticks
  std::size_t committed_ = 0;  // entries since the last tick
  consensus::Index commit_ = 0;
  bool is_active_ = false;
  bool is_due_ = false;
};

}  // namespace mainstay::replica
