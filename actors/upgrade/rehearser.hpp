// Runs the rehearsal of an upgrade (runtime/replication/store/rehearsal.hpp). The target release
// replays a copy of this node's log in a separate process, and a background thread compares the
// resulting state with this node's. Destroying the Rehearser cancels the rehearsal.
#pragma once

#include <atomic>
#include <future>
#include <optional>
#include <string>
#include <thread>

#include "actors/storage/storage_api.hpp"
#include "runtime/operations/upgrade/installation.hpp"
#include "runtime/replication/store/node_store.hpp"

namespace mainstay::upgrader {

class Rehearser {
 public:
  // `store`, `storage` and `installation` must outlive the Rehearser. If there are only a few
  // entries to replay, it first waits up to `patience` for more writes.
  Rehearser(store::NodeStore& store, storage::SharedState& storage,
            const upgrade::Installation& installation, std::string release, Millis patience = {});

  // Returns the number of entries that the release replayed with the same result as this node, or
  // the error. Returns nothing while the rehearsal is running.
  std::optional<Result<std::uint64_t>> outcome() const;
  // Returns a note for the upgrade's status if the rehearsal is waiting for writes, or has passed
  // with only a few entries. Otherwise it returns "".
  std::string note() const;

 private:
  std::atomic<bool> waiting_{false};
  // True if the rehearsal replayed the log from its first entry.
  std::atomic<bool> whole_log_{false};
  std::promise<Result<std::uint64_t>> promise_;
  const std::shared_future<Result<std::uint64_t>> outcome_ = promise_.get_future().share();
  std::jthread thread_;
};

}  // namespace mainstay::upgrader
