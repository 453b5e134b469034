// A fake cluster on a real store. A submitted command is appended to the log and applied
// immediately. A second node catches up when the test moves the service to it.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "runtime/cluster/cluster.hpp"
#include "runtime/sys/clock.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::services {

class StoreCluster final : public cluster::Cluster {
 public:
  explicit StoreCluster(const sys::Clock& clock) : clock_{clock} {
    node = formed_node(1);
    append(store::noop(1, 1));
  }

  store::ApplyResult append(const consensus::Entry& entry) {
    const consensus::Persist persist = store::appends({entry});
    EXPECT_TRUE(node->log().write({&persist}));
    auto applied = node->records().apply({&entry, 1});
    EXPECT_TRUE(applied) << (applied ? "" : to_string(applied.error()));
    entries_.push_back(entry);
    past.push_back({view().value()->counters(), clock_.wall()});
    return *std::move(applied);
  }
  record::Outcome run(record::Command command) {
    if (command.operation.empty()) command.operation = make_operation_id();
    const auto entry =
        store::batch_entry(node->log().last_index() + 1, term, {std::move(command)},
                           static_cast<std::uint64_t>(sys::millis_of(clock_.wall() - held_back)));
    return append(entry).outcomes.front().outcomes.front();
  }

  // Copies the log of `other` and starts a higher term, as a cloned host does when it starts.
  void become_copy_of(const StoreCluster& other) {
    for (std::size_t i = entries_.size(); i < other.entries_.size(); ++i) append(other.entries_[i]);
    term = other.term + 1;
    made_ = other.made_ + 1'000'000;
    append(store::noop(past.size() + 1, term));
  }

  // Brings the other node up to date, and makes `node` point to it.
  void switch_node() {
    if (!standby_) standby_ = formed_node(2);
    std::vector<consensus::Entry> missing;
    for (const consensus::Entry& entry : entries_)
      if (entry.index > standby_->log().last_index()) missing.push_back(entry);
    if (!missing.empty()) {
      const consensus::Persist persist = store::appends(missing);
      EXPECT_TRUE(standby_->log().write({&persist}));
      EXPECT_TRUE(standby_->records().apply(missing));
    }
    std::swap(node, standby_);
  }
  // Simulates the loss of both nodes. For each node, `restore` writes a data directory and returns
  // the index of the last entry that it took from the backup.
  void replace_by_restored(
      const std::function<consensus::Index(const store::StoreOptions&)>& restore) {
    node.reset();
    standby_.reset();
    entries_.clear();
    for (const std::uint64_t id : {2U, 1U}) {
      std::filesystem::remove_all(options_of(id).directory);
      past.resize(restore(options_of(id)));
      standby_ = std::exchange(node, store::NodeStore::open(options_of(id), random_).value());
    }
    past.push_back({view().value()->counters(), clock_.wall()});
    term = past.back().counters.applied_term + 1;
    append(store::noop(past.size() + 1, term));
  }
  // Sets the counter for idempotency keys. Clusters with a common history must not reuse each
  // other's keys.
  void number_operations_from(int first) { made_ = first; }
  ClusterId id() const { return node->identity().cluster; }

  void submit(record::Command command, MonotonicTime /*deadline*/,
              std::function<void(Result<record::Outcome>)> done) override {
    if (is_full) return done(fail(Errc::storage_full, "planted"));
    done(run(std::move(command)));
  }
  void read_barrier(cluster::ReadNeed /*need*/, MonotonicTime /*deadline*/,
                    std::function<void(Result<void>)> done) override {
    held.push_back(std::move(done));
    if (!is_slow) answer();
  }
  void answer() {
    for (const auto& done : std::exchange(held, {})) done({});
  }
  void wait_revision(record::Revision /*after*/, MonotonicTime /*deadline*/,
                     std::function<void(Result<record::Revision>)> done) override {
    done(revision());
  }
  Result<std::shared_ptr<const record::StateReader>> view() override {
    TRY_ASSIGN(std::shared_ptr<const store::ReadView> view, node->records().read());
    return std::shared_ptr<const record::StateReader>{view, &view->state()};
  }
  Result<record::Lookup> look_up(const std::string& collection, const std::string& key) override {
    return node->records().look_up(collection, key);
  }
  record::Revision revision() override { return view().value()->counters().revision; }
  cluster::Standing standing() override { return {}; }
  std::string make_operation_id() override { return "made-" + std::to_string(++made_); }

  // The record counters after one log entry, and the time at which that entry was acknowledged.
  struct Moment {
    record::Counters counters;
    WallTime at;
  };
  std::vector<Moment> past;

  const store::TemporaryDirectory directory;
  std::unique_ptr<store::NodeStore> node;
  consensus::Term term = 1;
  Millis held_back{};    // The amount by which the timestamps of appended entries lag the clock.
  bool is_slow = false;  // If set, read barriers complete only when the test calls answer().
  bool is_full = false;  // If set, submit() fails with `storage_full`.
  std::vector<std::function<void(Result<void>)>> held;

 private:
  store::StoreOptions options_of(std::uint64_t id) const {
    store::StoreOptions options =
        store::test_options(directory.path() / (id == 1 ? "node" : "standby"));
    options.node = NodeId{id};
    return options;
  }
  std::unique_ptr<store::NodeStore> formed_node(std::uint64_t id) {
    auto formed = store::NodeStore::open(options_of(id), random_).value();
    EXPECT_TRUE(formed->form(store::test_cluster, store::members({1, 2})));
    return formed;
  }

  std::unique_ptr<store::NodeStore> standby_;
  const sys::Clock& clock_;
  SeededRandom random_{7};
  int made_ = 0;
  std::vector<consensus::Entry> entries_;
};

}  // namespace mainstay::services
