#include "runtime/replication/store/flusher.hpp"

#include <future>

#include "runtime/replication/store/live_rows.hpp"
#include "runtime/replication/store/record_store_impl.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

class FlusherTest : public StoreTest {
 protected:
  static constexpr std::size_t table_bytes = 2 * limits::mib;
  static constexpr std::size_t large_bytes = table_bytes / 32;

  void start(bool background) {
    options_.background = background;
    options_.memory_table_bytes = table_bytes;
    options_.apply.window_ms = 1000;
    options_.free_bytes = [this](const auto&) { return Result<std::uint64_t>{free_}; };
    formed();
  }
  // Applies one entry that writes new records.
  Result<ApplyResult> add(int count, std::size_t bytes = 1) {
    std::vector<record::Command> commands;
    for (int i = 0; i < count; ++i) {
      const std::string name = std::to_string(++names_);
      commands.push_back(put(name, name, std::string(bytes, '1')));
    }
    const consensus::Entry entry = batch_entry(records().applied() + 1, 1, commands, millis_);
    append_to_log(entry);
    return records().apply({&entry, 1}, Flush::later);
  }
  // This is a separate function so that .ci/tsan.suppressions can refer to it by name.
  void append_to_log(const consensus::Entry& entry) { EXPECT_TRUE(write(appends({entry}))); }
  lmdb::Txn begin(lmdb::Txn::Kind kind = lmdb::Txn::Kind::read) {
    return lmdb::Txn::begin(records().impl().env.env(), kind).value();
  }
  MemoryRows in_memory() { return records().impl().flusher.rows_over(begin()).value(); }
  static bool eventually(const std::function<bool()>& holds) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{30};
    while (!holds() && std::chrono::steady_clock::now() < deadline) std::this_thread::yield();
    return holds();
  }

  std::uint64_t free_ = 1ULL << 40;
  std::uint64_t millis_ = 1'700'000'000'000;
  int names_ = 0;
};

TEST_F(FlusherTest, ReadersSeeEverythingAndForceNoCommit) {
  start(true);
  const std::size_t commit = mdb_txn_id(begin().get());
  for (int i = 1; i <= 20; ++i) {
    ASSERT_TRUE(add(1));
    EXPECT_EQ(value_of(std::to_string(i)), "1");
  }
  EXPECT_EQ(mdb_txn_id(begin().get()), commit);
}

TEST_F(FlusherTest, AReaderThatAFlushOvertakesStillSeesItsRows) {
  start(false);
  ASSERT_TRUE(add(1));
  View view{records().impl(), records().impl().begin_read().value(), options_.fatal, false};
  ASSERT_TRUE(records().flush());
  ASSERT_TRUE(view.add_memory_rows());
  EXPECT_TRUE(view.state().find_record(orders, "1"));
}

// LMDB allows one writer at a time, so an open write transaction stalls the flush like a hung disk.
TEST_F(FlusherTest, AStalledFlushStopsTheApplierOnlyAtItsLimitAndNeverAReader) {
  options_.view_wait_ms = 200;
  start(true);
  lmdb::Txn stall = begin(lmdb::Txn::Kind::write);
  auto applier = std::async(std::launch::async, [this] {
    for (int i = 0; i < 100; ++i) EXPECT_TRUE(add(1, large_bytes));
    EXPECT_TRUE(log().settle());
  });
  EXPECT_TRUE(eventually([this] { return records().applied() >= 40; })) << "more than one table";
  EXPECT_EQ(LiveRows::open(*node_, always).error().code, Errc::busy);
  EXPECT_LE(records().applied(), 48U);
  EXPECT_TRUE(value_of("1") && value_of("40"));
  stall.abort();
  applier.get();
  EXPECT_TRUE(value_of("100"));
}

TEST_F(FlusherTest, ALongStallAlsoStopsAnApplierWithFewWrites) {
  start(true);
  ASSERT_TRUE(add(1));
  lmdb::Txn stall = begin(lmdb::Txn::Kind::write);
  for (int tick = 0; tick < 3; ++tick) ASSERT_TRUE(records().sync_in_background());
  auto applier = std::async(std::launch::async, [this] {
    return records().apply(std::vector{noop(2, 1)}, Flush::later);
  });
  EXPECT_EQ(applier.wait_for(Millis{100}), std::future_status::timeout);
  stall.abort();
  EXPECT_TRUE(applier.get());
}

TEST_F(FlusherTest, AnotherNodeEndsOnlyItsFirstTableEarlier) {
  options_.node = NodeId{3};
  start(false);
  for (const std::size_t expected : {table_bytes / 4, table_bytes}) {
    do ASSERT_TRUE(add(1, large_bytes));
    while (in_memory().active.table);
    EXPECT_NEAR(in_memory().frozen.table->bytes(), expected, 2 * large_bytes);
    ASSERT_TRUE(records().flush());
  }
}

TEST_F(FlusherTest, SlowViewsPinBoundedMemoryAndKeepTheirMoments) {
  start(false);
  std::vector<std::unique_ptr<ReadView>> views;
  std::set<std::weak_ptr<const MemoryTable>, std::owner_less<>> tables;
  for (int i = 0; i < 250; ++i) {
    ASSERT_TRUE(add(1, large_bytes));
    tables.insert(in_memory().active.table);
    views.push_back(records().read().value());
  }
  std::size_t alive = 0;
  for (const auto& table : tables) alive += table.expired() ? 0 : table.lock()->bytes();
  EXPECT_LE(alive, table_bytes / 8 * 33);
  for (std::size_t i = 0; i < views.size(); ++i) {
    EXPECT_TRUE(views[i]->state().find_record(orders, std::to_string(i + 1)));
    EXPECT_FALSE(views[i]->state().find_record(orders, std::to_string(i + 2)));
  }
  views.clear();
  ASSERT_TRUE(add(1) && records().read());
  EXPECT_TRUE(in_memory().active.table) << "readers force no flush any more";
}

TEST_F(FlusherTest, ABusyTableWaitsForFiveTicksUnlessTheDiskIsShort) {
  start(true);
  const auto ticks_until_frozen = [this](int writes_per_tick) {
    int ticks = 0;
    do EXPECT_TRUE(add(writes_per_tick) && records().sync_in_background());
    while (++ticks < 10 && in_memory().active.table);
    EXPECT_TRUE(eventually([this] { return records().durable_applied() == records().applied(); }));
    return ticks;
  };
  EXPECT_EQ(ticks_until_frozen(1), 1);
  EXPECT_EQ(ticks_until_frozen(60), 5);
  free_ = 32 * limits::mib;
  EXPECT_EQ(ticks_until_frozen(60), 1);
}

TEST_F(FlusherTest, TablesAreSmallWhileTheDiskIsShort) {
  free_ = 0;
  start(false);
  while (!in_memory().frozen.table) ASSERT_TRUE(add(1, large_bytes));
  EXPECT_LE(records().applied(), limits::mib / large_bytes);
}

TEST_F(FlusherTest, ExpiryPassesErasedRowsOnceAndRepeatedScansEndTheTable) {
  start(false);
  ASSERT_TRUE(add(500));
  millis_ += 10'000;
  ASSERT_TRUE(add(1));
  const auto view = records().read().value();
  ASSERT_EQ(view->state().counters().floor, 500U);
  EXPECT_LE(in_memory().active.table->erased_passed(), 500U);
  for (int i = 0; i < 500; ++i) view->state().scan_commits(0, [](const auto&) { return false; });
  ASSERT_TRUE(add(1));
  EXPECT_TRUE(in_memory().frozen.table);
}

TEST_F(FlusherTest, AFailedFlushReachesTheApplierAndNoCheckpoint) {
  options_.record_map_bytes = 768 * limits::kib;
  start(true);
  ASSERT_TRUE(add(1) && records().sync());
  ASSERT_TRUE(add(14, large_bytes));
  ASSERT_TRUE(eventually([this] { return !records().sync_in_background(); }));
  EXPECT_EQ(add(1).error().code, Errc::storage_full);
  EXPECT_TRUE(value_of("15"));
  EXPECT_EQ(records().scrub().error().code, Errc::busy) << "half a flush is no corruption";
  reopen();
  EXPECT_EQ(records().applied(), 1U);
  EXPECT_FALSE(value_of("10"));
  EXPECT_TRUE(records().scrub());
}

// The log is compacted up to durable_applied(), so the records must have that index after a crash.
TEST_F(FlusherTest, ACheckpointDoesNotCountRowsThatAreStillInMemory) {
  start(true);
  lmdb::Txn stall = begin(lmdb::Txn::Kind::write);
  ASSERT_TRUE(add(1) && records().sync_in_background() && add(1));
  stall.abort();
  ASSERT_TRUE(eventually([this] { return records().durable_applied() != 0; }));
  EXPECT_EQ(records().durable_applied(), 1U);
  records().impl().failed = true;  // As in a crash, no final checkpoint is taken.
  reopen();
  EXPECT_EQ(records().applied(), 1U);
}

// LMDB's map fills up partway through the flush. If a checkpoint of the half-flushed table were
// taken, no later checkpoint could replace it, and the test would see it after reopening.
TEST_F(FlusherTest, ACheckpointThatIsDueDoesNotBeginInsideAFlush) {
  options_.record_map_bytes = 768 * limits::kib;
  options_.view_wait_ms = 20;
  start(true);
  ASSERT_TRUE(add(1) && records().sync() && add(1) && records().flush());
  lmdb::Txn stall = begin(lmdb::Txn::Kind::write);
  while (!in_memory().frozen.table) ASSERT_TRUE(add(1, large_bytes));
  const auto nothing = [] { return Result<void>{}; };
  ASSERT_TRUE(eventually([&] { return !records().impl().flusher.between_flushes(nothing); }));
  ASSERT_TRUE(records().sync_in_background());
  const std::size_t commit = mdb_txn_id(begin().get());
  stall.abort();
  ASSERT_FALSE(records().flush());
  ASSERT_GT(mdb_txn_id(begin().get()), commit) << "a part of the table was committed";
  reopen();
  EXPECT_EQ(records().applied(), 1U);
  EXPECT_TRUE(records().scrub());
}

// The test corrupts the stored key "1" into "2", which is also the key of a row in memory, and then
// into "3", which sorts after that row.
TEST_F(FlusherTest, ARowInMemoryDoesNotHideADamagedKey) {
  start(false);
  ASSERT_TRUE(add(1) && records().flush() && add(1));
  const auto path = options_.directory / records_name / "data.mdb";
  const std::string prefix = std::string{orders} + '\0';
  const auto offsets = find_all(read_whole(path), prefix + "1");
  auto file = sys::File::open(path, sys::File::Mode::write).value();
  const auto first_only = [](const auto&...) { return false; };
  for (const char* key : {"2", "3"}) {
    for (const std::size_t offset : offsets) ASSERT_TRUE(file.write_at(offset, prefix + key));
    EXPECT_THROW(records().read().value()->state().scan_all_records(first_only), Stopped);
  }
}

}  // namespace
}  // namespace mainstay::store
