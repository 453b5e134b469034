// A test replica that applies entries from a shared log only on request, so that a test can make it
// lag.
#pragma once

#include <utility>
#include <vector>

#include "runtime/actor/in_memory.hpp"

namespace mainstay::actor {

// Each entry is a command with its time in milliseconds.
using Log = std::vector<std::pair<record::Command, std::uint64_t>>;

struct Replica final : MemoryRecords {
  explicit Replica(const Log& entries) : log{entries} {}
  void apply_up_to(std::size_t end) {
    for (; applied < end; ++applied) apply(log[applied].first, log[applied].second).value();
  }
  Result<void> catch_up() override {
    apply_up_to(log.size());
    return {};
  }
  const Log& log;
  std::size_t applied = 0;
};

}  // namespace mainstay::actor
