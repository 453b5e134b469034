// Applies the same seeded log to the record store and to an in-memory state machine. Every view,
// every kind of copy and every crash recovery must equal the in-memory state at the same log index.
#include <atomic>
#include <deque>
#include <future>
#include <map>

#include "runtime/record/memory_state.hpp"
#include "runtime/replication/store/change_tracker.hpp"
#include "runtime/replication/store/live_rows.hpp"
#include "runtime/replication/store/record_store_impl.hpp"
#include "runtime/replication/store/row_import.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "tests/unit/replication/store/random_commands.hpp"

namespace mainstay::store {
namespace {

using consensus::Entry;
using consensus::Index;

// Returns all rows as text, plus the results of searches that start in the middle of a table.
std::vector<std::string> answers_of(const record::StateReader& state) {
  std::vector<std::string> lines = rows_of(state);
  std::sort(lines.begin(), lines.end());  // The model keeps history in another order.
  const record::Counters counters = state.counters();
  const record::Revision middle = (counters.floor + counters.revision) / 2;
  for (int number = 0; number <= 20; ++number) {
    const std::string key = "k" + std::to_string(number);
    std::string& line = lines.emplace_back(key);
    const auto add = [&line](record::Revision revision) {
      line += " " + std::to_string(revision);
      return true;
    };
    add(state.find_record("docs", key).value_or(record::Record{}).revision);
    add(state.oldest_version("docs", key, 0).revision);
    for (const record::Revision until : {middle, counters.revision})
      state.scan_history("docs", key, until, [&](const auto& old) { return add(old.revision); });
    state.scan_records("docs", "k1", key, [&](auto, const auto& row) { return add(row.revision); });
    state.scan_commits(middle + number, [&](const auto& commit) { return !add(commit.revision); });
    line += state.find_operation("op" + std::to_string(number)) ? " known" : " unknown";
  }
  return lines;
}

class RecordModelTest : public StoreTest {
 protected:
  using StoredRows = std::map<std::pair<std::uint8_t, std::string>, std::string>;

  // Odd seeds stay at cluster version 1, which stores all old record versions in key order.
  void start(std::uint64_t seed, Index entries) {
    close();
    random_ = SeededRandom{seed};
    options_.directory = new_directory();
    options_.memory_table_bytes = 8 * limits::kib << seed % 3 * 2;
    options_.scrub_piece_bytes = 2000;
    options_.apply.window_ms = 15'000;
    formed();
    make_log(seed, entries, seed % 2 == 1 ? 1 : record::newest_version());
  }

  void make_log(std::uint64_t seed, Index entries, record::ClusterVersion version) {
    RandomCommands commands{seed};
    record::MemoryState model;
    record::Declarations declarations;
    record::ApplyOptions rules = options_.apply;
    rules.version = 1;
    expected_ = {answers_of(model)};
    entries_ = {noop(1, 1)};
    entries_[0].kind = consensus::EntryKind::version;
    entries_[0].payload = Bytes{wire::encode(record::VersionChange{1, version})};
    record::apply_nothing(model, declarations, 1, 1, rules);
    expected_.push_back(answers_of(model));
    rules.version = version;
    for (Index index = 2; index <= entries; ++index) {
      record::Batch batch;
      batch.origin = NodeId{1};
      batch.version = static_cast<std::uint16_t>(version);
      if (index == 2)
        batch.commands = {command_of("d1", {RandomCommands::declare("docs", "{}")}),
                          command_of("d2", {RandomCommands::ledger()})};
      for (std::uint64_t i = random_.between(1, 5); i > 0; --i)
        batch.commands.push_back(commands.next(index * 10 + i));
      const std::uint64_t wall = 1'700'000'000'000 + 1000 * index;
      const Entry& entry = entries_.emplace_back(
          opaque(index, 1, wire::encode_log_batch(wall, {Bytes{wire::encode(batch)}})));
      record::apply(model, declarations, index, 1, wire::decode_log_batch(entry.payload).value(),
                    rules);
      expected_.push_back(answers_of(model));
    }
    ASSERT_GT(model.counters().floor, 0U) << "rows expire";
    ASSERT_GT(model.counters().history, 0U);
  }

  // Applies the next one to three entries. Returns false at the end of the log.
  bool apply_some() {
    const auto rest = std::span{entries_}.subspan(records().applied());
    if (rest.empty()) return false;
    const auto some = rest.first(std::min<std::size_t>(rest.size(), random_.between(1, 3)));
    EXPECT_TRUE(write(appends({some.begin(), some.end()})));
    return records().apply(some, Flush::later).value().applied != 0;
  }

  void expect_model(const record::StateReader& state, Index at_least) const {
    const Index index = state.counters().applied_index;
    EXPECT_GE(index, at_least);
    EXPECT_TRUE(answers_of(state) == expected_.at(index)) << "at entry " << index;
  }

  void check_view() {
    const Index applied = records().applied();
    const auto view = records().read().value();
    expect_model(view->state(), applied);
    const std::string key = "k" + std::to_string(applied % 21);
    for (const auto& found : {records().look_up("docs", key), records().glance("docs", key)}) {
      const record::Revision revision = view->state().counters().revision;
      EXPECT_GE(found.value().revision, revision);
      if (records().read().value()->state().counters() != view->state().counters()) continue;
      EXPECT_EQ(found->revision, revision);
      EXPECT_EQ(found->record, view->state().find_record("docs", key));
    }
  }

  void check_snapshot() {
    const Index applied = records().applied();
    const auto made = records().copy_snapshot().value();
    const auto copy_directory = new_directory();
    write_whole(copy_directory / "data.mdb",
                read_whole(options_.directory / snapshots_name / (made.id + ".snap")));
    CopiedRecords copy;
    ASSERT_TRUE(copy.open(copy_directory, options_.record_map_bytes));
    EXPECT_LT(copy.env.usage({}).map_bytes, options_.record_map_bytes) << "it maps only its file";
    expect_model(TableReader{*copy.txn, copy.tables, options_.fatal}, applied);
  }

  // Takes a full backup and restores it. `meanwhile` is called for each row of the backup.
  StoredRows check_backup(const GoOn& meanwhile) {
    const Index applied = records().applied();
    const auto live = LiveRows::open(*node_, meanwhile).value();
    SeededRandom random{1};
    const auto restored = RowImport::begin(test_options(new_directory()), random).value();
    StoredRows rows;
    EXPECT_TRUE(live->read([&](const StoredRow& row) {
      rows[{row.table, std::string{row.key}}] = row.value;
      return restored->add(row);
    }));
    EXPECT_TRUE(restored->end_rows(live->counters(), live->data_format()));
    expect_model(*restored->view().value(), applied);
    return rows;
  }

  void check_differential_backup(const GoOn& meanwhile) {
    ChangeTracker tracker{records(), new_directory() / "notes", limits::mib};
    const Index from = records().applied();
    StoredRows rows = check_backup(meanwhile);
    apply_some();
    const auto live = LiveRows::open(*node_, always).value();
    const ChangedRows changed = tracker.between(from, records().applied()).value();
    for (const ChangedRow& row : changed.rows) {
      const std::pair name{row.table, std::string{row.key}};
      EXPECT_EQ(row.old_bytes, rows[name].size());
      rows[name] = live->get(row.table, row.key).value().value_or("");
      if (rows[name].empty()) rows.erase(name);
    }
    EXPECT_TRUE(rows == check_backup(always));
  }

  // Simulates a crash by opening a copy of the open files, which is what a killed process leaves.
  void check_crash() {
    StoreOptions options = options_;
    options.directory = new_directory();
    std::filesystem::copy(options_.directory, options.directory,
                          std::filesystem::copy_options::recursive);
    const auto node = NodeStore::open(options, random_).value();
    RecordStore& recovered = node->records();
    EXPECT_EQ(recovered.applied(), records().durable_applied());
    expect_model(recovered.read().value()->state(), 0);
    ASSERT_TRUE(recovered.apply(std::span{entries_}.first(records().applied()), Flush::later));
    expect_model(recovered.read().value()->state(), records().applied());
  }

  // An export applies any unapplied log entries with the default retention window instead of the
  // test's. All entries must therefore be applied before this call.
  void check_export() {
    close();
    expect_model(RowExport::open(options_.directory).value()->stopped_state(), entries_.size());
  }

  void check_something() {
    const GoOn meanwhile = [this] {
      if (random_.between(0, 50) == 0) apply_some();
      return true;
    };
    const std::uint64_t choice = random_.between(0, 24);
    if (choice == 0) check_snapshot();
    if (choice == 1) check_differential_backup(meanwhile);
    if (choice == 2 || choice == 3) check_crash();
    EXPECT_TRUE(choice != 4 || records().scrub(meanwhile));
    EXPECT_TRUE(choice != 5 || records().sync_in_background());
  }

  std::filesystem::path new_directory() {
    auto path = directory_.path() / std::to_string(++directories_);
    std::filesystem::create_directory(path);
    return path;
  }

  std::vector<Entry> entries_;
  std::vector<std::vector<std::string>> expected_;  // Indexed by the applied log index.
  std::atomic<int> directories_{0};
};

// Without a background thread, a memory table can stay partly flushed between two calls.
TEST_F(RecordModelTest, ViewsCopiesAndRecoveriesEqualTheStateInMemory) {
  options_.background = false;
  for (std::uint64_t seed = 1; seed <= 6 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    start(seed, 120);
    std::deque<std::unique_ptr<ReadView>> slow_views;
    while (apply_some() && !HasFailure()) {
      check_view();
      check_something();
      if (random_.between(0, 4) == 0) slow_views.push_back(records().read().value());
      if (slow_views.empty() || random_.between(0, 2) != 0) continue;
      expect_model(slow_views.front()->state(), 0);
      slow_views.pop_front();
    }
    slow_views.clear();
    check_export();
  }
}

TEST_F(RecordModelTest, SoDoTheyBesideTheApplierAndTheFlushingThread) {
  start(4, 300);
  apply_some();
  std::atomic<bool> is_over{false};
  const auto repeat = [&is_over](std::function<void()> check) {
    return std::async(std::launch::async, [&is_over, check = std::move(check)] {
      do check();
      while (!is_over);
    });
  };
  std::vector<std::future<void>> readers;
  readers.push_back(repeat([this] { check_view(); }));
  readers.push_back(repeat([this] { EXPECT_TRUE(records().scrub()); }));
  readers.push_back(repeat([this] {
    check_snapshot();
    check_backup(always);
  }));
  while (apply_some()) {
    check_view();
    EXPECT_TRUE(random_.between(0, 9) != 0 || records().sync_in_background());
  }
  is_over = true;
  for (auto& reader : readers) reader.get();
  check_export();
}

}  // namespace
}  // namespace mainstay::store
