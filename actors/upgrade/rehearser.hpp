// Has another release apply a copy of what this node has applied (runtime/store/rehearsal.hpp), in
// a thread and a process of their own, and compares the outcome. Gives up when it is destroyed.
#pragma once

#include <future>
#include <optional>
#include <string>
#include <thread>

#include "actors/storage/storage_api.hpp"
#include "runtime/store/node_store.hpp"
#include "runtime/upgrade/installation.hpp"

namespace mainstay::upgrader {

class Rehearser {
 public:
  // All three outlive it.
  Rehearser(store::NodeStore& store, storage::SharedState& storage,
            const upgrade::Installation& installation, std::string release);

  // How many entries the release applied as this node did, or what is wrong. Nothing: not yet.
  std::optional<Result<std::uint64_t>> outcome() const;

 private:
  std::promise<Result<std::uint64_t>> promise_;
  const std::shared_future<Result<std::uint64_t>> outcome_ = promise_.get_future().share();
  std::jthread thread_;
};

}  // namespace mainstay::upgrader
