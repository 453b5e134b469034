// Tests the storage of superseded record versions. Their order on disk (by age or by key) changes
// as the cluster version is raised and lowered. The results are compared with an in-memory state
// that is independent of this order.
#include <gtest/gtest.h>

#include "runtime/record/memory_state.hpp"
#include "runtime/replication/store/table_keys.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

using record::Revision;

class HistoryOrderTest : public StoreTest {
 protected:
  static constexpr std::uint64_t window_ms = 200;
  static constexpr std::array<const char*, 3> keys{"a", "ab", "b"};

  HistoryOrderTest() {
    options_.apply.window_ms = window_ms;
    // The budget is small, so that some expired rows must wait for later entries.
    options_.apply.expire_rows_min = 3;
    options_.apply.version = 1;  // The model keeps the layout of version 1.
    formed();
  }

  consensus::Index next_index() { return records().applied() + 1; }
  void run_empty(const consensus::Entry& entry) {
    record::apply_nothing(model_, declarations_, entry.index, entry.term, options_.apply);
    run({entry});
  }
  void go_to(record::ClusterVersion to) {
    consensus::Entry entry = noop(next_index(), 2);
    entry.kind = consensus::EntryKind::version;
    entry.payload = Bytes{wire::encode(record::VersionChange{records().version(), to})};
    run_empty(entry);
  }
  void commit(std::vector<record::Action> actions) {
    const consensus::Index index = next_index();
    record::Batch batch;
    batch.origin = NodeId{1};
    batch.commands = {command_of(std::to_string(index), std::move(actions))};
    record::apply(model_, declarations_, index, 2, {now_, {batch}}, options_.apply);
    batch.version = static_cast<std::uint16_t>(records().version());
    run({opaque(index, 2, wire::encode_log_batch(now_, {Bytes{wire::encode(batch)}}))});
  }
  void write_some() {
    std::vector<record::Action> actions;
    for (const char* key : keys) {
      const std::uint64_t dice = random_.between(0, 9);
      if (dice < 5) actions.push_back({record::ActionKind::put, orders, key, Bytes{"1"}});
      if (dice == 5) actions.push_back({record::ActionKind::remove, orders, key, {}});
    }
    if (!actions.empty()) commit(std::move(actions));
  }
  static std::vector<Revision> history(const record::StateReader& state, const char* key,
                                       Revision at_most) {
    std::vector<Revision> found;
    state.scan_history(orders, key, at_most, [&found](const record::Record& version) {
      found.push_back(version.revision);
      return true;
    });
    return found;
  }
  record::OldVersion oldest(const char* key) {
    return records().read().value()->state().oldest_version(orders, key, 0);
  }

  std::uint64_t now_ = 1'000'000;
  record::MemoryState model_;
  record::Declarations declarations_;
};

TEST_F(HistoryOrderTest, EveryVersionIsFoundAndForgottenWhereverItIsKept) {
  int in_order = 0;
  for (int step = 0; step < 1500 && !HasFailure(); ++step) {
    SCOPED_TRACE(step);
    now_ += random_.between(0, 100) == 0 ? window_ms : random_.between(0, 6);
    if (random_.between(0, 80) == 0) go_to(3 - records().version());
    if (random_.between(0, 20) == 0) run_empty(check_entry(next_index(), 2));
    write_some();
    const auto view = records().read().value();
    const record::StateReader& state = view->state();
    EXPECT_EQ(state.counters().hash, model_.counters().hash);
    const Revision newest = model_.counters().revision;
    const Revision some = newest - std::min(newest, random_.between(0, 80));
    for (const char* key : keys) {
      for (const Revision at_most : {some, newest, Revision{UINT64_MAX}})
        EXPECT_EQ(history(state, key, at_most), history(model_, key, at_most)) << key;
      EXPECT_EQ(oldest(key).revision, model_.oldest_version(orders, key, 0).revision) << key;
      in_order += oldest(key).superseded_by != 0 ? 1 : 0;
    }
  }
  EXPECT_GT(in_order, 500);
  EXPECT_TRUE(records().scrub());
}

TEST_F(HistoryOrderTest, BackAtTheFirstVersionAllAreKeptByKey) {
  go_to(record::history_in_order_version);
  for (int i = 0; i < 400; ++i) write_some();
  ASSERT_NE(oldest("a").superseded_by, 0U);
  go_to(1);
  for (int i = 0; i < 10; ++i) write_some();
  EXPECT_NE(oldest("a").superseded_by, 0U) << "the entries of clients convert nothing";
  for (int i = 0; i < 10; ++i) run_empty(check_entry(next_index(), 2));
  EXPECT_EQ(records().newest_row_version(), 1U);
  EXPECT_EQ(rows_of(records().read().value()->state()), rows_of(model_)) << "also in their order";
}

TEST_F(HistoryOrderTest, OnTheWayUpThereIsNothingToConvert) {
  for (int i = 0; i < 20; ++i) write_some();
  go_to(record::history_in_order_version);
  EXPECT_FALSE(run({noop(next_index(), 2)}).work_left);
}

TEST_F(HistoryOrderTest, VersionsInOrderFillTheirPages) {
  go_to(record::history_in_order_version);
  const Bytes value{'"' + std::string(1022, 'x') + '"'};
  const auto write_all = [&] {
    for (int first = 1000; first < 2000; first += 50) {
      std::vector<record::Action> actions;
      for (int key = first; key < first + 50; ++key)
        actions.push_back({record::ActionKind::put, orders, std::to_string(key), value});
      commit(std::move(actions));
    }
    return records().bytes_used();
  };
  const std::uint64_t before = write_all();
  EXPECT_LT((write_all() - before) / 1000, 1700U) << "half-full pages take 2048 bytes a version";
}

TEST(HistoryKeys, AreAsTheyWereReleased) {
  using namespace std::string_view_literals;
  EXPECT_EQ(superseded_key(0x0102, "c", "k").view(), "\xff\0\0\0\0\0\0\1\2c\0k"sv);
  EXPECT_EQ(history_key("c", "k", 0x0102).view(), "c\0k\0\0\0\0\0\0\0\1\2"sv);
}

}  // namespace
}  // namespace mainstay::store
