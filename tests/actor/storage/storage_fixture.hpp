// A test fixture for the storage actors. They use a real store in a temporary directory, and run on
// the deterministic scheduler.
#pragma once

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "actors/storage/applier.hpp"
#include "actors/storage/log_writer.hpp"
#include "actors/storage/snapshots.hpp"
#include "runtime/replication/store/node_store.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "tests/actor/kit/actor_fixture.hpp"

namespace mainstay::storage {

inline consensus::Membership one_member() {
  consensus::Member member;
  member.id = NodeId{1};
  member.incarnation = Incarnation{11};
  return {{member}};
}

// The store of one node in a temporary directory. The constructor initializes it as a single-node
// cluster, and the destructor removes it.
class TestStore {
 public:
  explicit TestStore(std::uint64_t node, std::uint64_t view_wait_ms = limits::view_wait_ms_max)
      : random_{node} {
    std::string pattern = std::filesystem::temp_directory_path() / "mainstay-storage-XXXXXX";
    directory_ = ::mkdtemp(pattern.data());
    store::StoreOptions options;
    options.directory = directory_;
    options.node = NodeId{node};
    options.log_map_bytes = options.record_map_bytes = 256ULL << 20;
    options.journal_bytes = 1 << 20;
    options.background = false;
    options.view_wait_ms = view_wait_ms;
    options.free_bytes = [this](const std::filesystem::path&) -> Result<std::uint64_t> {
      return disk_bytes + options_.free_bytes_min - std::min(disk_bytes, snapshot_bytes());
    };
    options_ = options;
    node_ = std::move(*store::NodeStore::open(options, random_));
    const auto formed = node_->form(ClusterId{{1, 2}}, one_member());
    EXPECT_TRUE(formed);
  }
  ~TestStore() {
    node_.reset();
    std::filesystem::remove_all(directory_);
  }
  const std::filesystem::path& path() const { return directory_; }
  // Returns the paths of the snapshot files that this store has made.
  std::vector<std::filesystem::path> snapshots() const {
    std::vector<std::filesystem::path> found;
    std::error_code none_yet;
    for (const auto& file : std::filesystem::directory_iterator{directory_ / "snapshots", none_yet})
      if (file.path().extension() == ".snap") found.push_back(file.path());
    return found;
  }
  std::uint64_t snapshot_bytes() const {
    std::uint64_t bytes = 0;
    for (const std::filesystem::path& file : snapshots()) bytes += std::filesystem::file_size(file);
    return bytes;
  }
  // The size of the simulated disk, excluding the reserved free space. Only snapshots use up this
  // space.
  std::uint64_t disk_bytes = 1ULL << 40;

  store::NodeStore& operator*() { return *node_; }
  store::NodeStore* operator->() { return node_.get(); }

 private:
  SeededRandom random_;
  std::filesystem::path directory_;
  store::StoreOptions options_;
  std::unique_ptr<store::NodeStore> node_;
};

// Returns a log entry that writes one record. Its batch comes from `origin`, and has the entry's
// index as its sequence number.
inline consensus::Entry put_entry(consensus::Index index, NodeId origin, BootId boot) {
  record::Batch batch;
  batch.origin = origin;
  batch.origin_boot = boot;
  batch.sequence = index;
  // The audit collection is used because it needs no declaration.
  record::Command command =
      record::single({record::ActionKind::put, record::system_collection::audit,
                      "k" + std::to_string(index), Bytes{std::string(200, '7')}});
  command.operation = "op-" + std::to_string(index);
  batch.commands.push_back(std::move(command));
  consensus::Entry entry;
  entry.index = index;
  entry.term = 1;
  entry.kind = consensus::EntryKind::batch;
  entry.payload = Bytes{wire::encode_log_batch(1000 + index, {Bytes{wire::encode(batch)}})};
  return entry;
}

inline WritePersist persist_of(std::uint64_t sequence, std::vector<consensus::Entry> entries) {
  WritePersist request;
  request.persist.mark = {sequence, 1, entries.back().index};
  request.persist.entries = std::move(entries);
  return request;
}

class StorageTest : public fixtures::ActorTest {
 protected:
  StorageTest() {
    listeners->persisted = [this](PersistDone event) { persisted.push_back(event.sequence); };
    listeners->applied = [this](AppliedUpTo event) { applied.push_back(std::move(event)); };
    listeners->outcomes = [this](OwnOutcomes event) { outcomes.push_back(std::move(event)); };
    listeners->copied = [this](SnapshotCopied event) { send_to(applier, std::move(event)); };
    listeners->lost = [this](SnapshotLost event) { send_to(applier, std::move(event)); };
    listeners->check = [this](CheckSnapshot request) { checks.push_back(std::move(request.id)); };
    listeners->scrubbed = [this](Scrubbed event) { scrubs.push_back(event.whole); };
    listeners->pulled = [this](SnapshotPulled event) { pulled.push_back(std::move(event)); };
  }

  store::FatalHandler fatal() {
    return [this](const Error& error) { failures.push_back(to_string(error)); };
  }

  TestStore store{1, 50};
  metrics::NodeMetrics metrics{"test"};
  std::shared_ptr<SharedState> shared = std::make_shared<SharedState>();
  std::shared_ptr<Listeners> listeners = std::make_shared<Listeners>();
  caf::actor applier;  // The receiver of SnapshotCopied and SnapshotLost events.
  std::vector<std::uint64_t> persisted;
  std::vector<AppliedUpTo> applied;
  std::vector<OwnOutcomes> outcomes;
  std::vector<SnapshotPulled> pulled;
  // The ID in each CheckSnapshot request. An empty ID refers to the installed records.
  std::vector<std::string> checks;
  std::vector<bool> scrubs;  // For each scrub, whether the data was intact.
  std::vector<std::string> failures;
};

}  // namespace mainstay::storage
