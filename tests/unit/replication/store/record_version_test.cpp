// Tests raising and lowering the cluster version of the stored data, and which releases can open
// it.
#include "runtime/replication/store/record_version.hpp"

#include <gtest/gtest.h>

#include "runtime/replication/store/recompute.hpp"
#include "runtime/replication/store/record_store_open.hpp"
#include "runtime/replication/store/row_import.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "tests/next/form.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

using consensus::Entry;
using consensus::Index;

// Converting this many records takes three steps.
constexpr std::size_t many = 2 * limits::index_build_records + 10;

class RecordVersionTest : public StoreTest {
 protected:
  RecordVersionTest() {
    options_.apply.forms = next::forms;
    formed();
  }

  Index next_index() const { return node_->records().applied() + 1; }
  Entry change(record::ClusterVersion from, record::ClusterVersion to) const {
    Entry entry = noop(next_index(), 2);
    entry.kind = consensus::EntryKind::version;
    entry.payload = Bytes{wire::encode(record::VersionChange{from, to})};
    return entry;
  }
  Entry batch(record::ClusterVersion version, std::vector<record::Command> commands) const {
    record::Batch made;
    made.origin = NodeId{1};
    made.commands = std::move(commands);
    made.version = static_cast<std::uint16_t>(version);
    return opaque(next_index(), 2,
                  wire::encode_log_batch(1'700'000'000'000, {Bytes{wire::encode(made)}}));
  }
  void write_many(record::ClusterVersion version) {
    std::vector<record::Command> commands;
    for (std::size_t i = 0; i < many; ++i) {
      const std::string name = std::to_string(next_index()) + "-" + std::to_string(i);
      commands.push_back(put(name, "k" + std::to_string(i), "1"));
    }
    run({batch(version, std::move(commands))});
  }
  // Applies empty entries until all rows are converted. Returns their number, or 0 if 99 were too
  // few.
  int convert() {
    for (int entries = 1; entries < 100; ++entries)
      if (!run({check_entry(next_index(), 2)}).work_left) return entries;
    return 0;
  }
  std::uint32_t origin_of(const std::string& key) {
    return records().read().value()->state().find_record(orders, key)->origin_region;
  }
  std::vector<std::string> rows() { return rows_of(records().read().value()->state()); }
  Error refused_by_first_release() {
    options_.apply.forms = {};
    Error error = refused();
    options_.apply.forms = next::forms;
    return error;
  }
};

TEST_F(RecordVersionTest, ARaisedFormatKeepsEarlierReleasesOut) {
  run({batch(1, {put("op1", "A", "1")}), noop(2, 2)});
  EXPECT_EQ(records().version(), 1U);
  run({change(1, 2)});
  EXPECT_EQ(records().version(), 2U);
  const Error error = refused_by_first_release();
  EXPECT_EQ(error.code, Errc::wrong_version);
  EXPECT_NE(error.message.find("format version 3, but this program supports version 2"),
            std::string::npos)
      << error.message;
  open();
  EXPECT_EQ(records().version(), 2U);
  run({batch(2, {put("op2", "B", "2")})});
  EXPECT_EQ(origin_of("B"), 2U);
}

TEST_F(RecordVersionTest, AChangeFromAVersionThatIsNotInForceSaysNothing) {
  const auto before = rows();
  run({change(2, 1)});
  run({change(1, 2)});
  run({change(1, 2)});
  convert();
  EXPECT_EQ(records().version(), 2U);
  run({change(3, 2)});
  EXPECT_EQ(records().version(), 2U);
  EXPECT_EQ(rows().size(), before.size());
}

TEST_F(RecordVersionTest, AnUnknownVersionEndsTheNodeAndHarmsNothing) {
  run({batch(1, {put("op1", "A", "1")})});
  options_.apply.forms = {};
  reopen();
  const Entry entry = change(1, 2);
  ASSERT_TRUE(write(appends({entry})));
  const auto applied = records().apply({&entry, 1});
  ASSERT_FALSE(applied);
  EXPECT_EQ(applied.error().code, Errc::wrong_version);
  EXPECT_NE(applied.error().message.find("Start a newer release"), std::string::npos);
  options_.apply.forms = next::forms;
  reopen();
  EXPECT_EQ(value_of("A"), "1");
  ASSERT_TRUE(records().apply({&entry, 1}));
  EXPECT_EQ(records().version(), 2U);
}

TEST_F(RecordVersionTest, RowsAreConvertedPieceByPieceThroughARestart) {
  write_many(1);
  write_many(1);  // This turns the first values into old versions.
  EXPECT_TRUE(run({change(1, 2)}).work_left);
  run({check_entry(next_index(), 2)});
  EXPECT_EQ(origin_of("k0"), 1U);
  EXPECT_EQ(origin_of("k99"), 0U) << "the last of the keys";
  reopen();
  run({batch(2, {put("op1", "k99", "2")})});
  EXPECT_EQ(origin_of("k99"), 2U);
  EXPECT_GE(convert(), 4);
  EXPECT_EQ(origin_of("k98"), 1U);
  const auto view = records().read().value();
  view->state().scan_all_history([](auto, auto, const record::Record& record) {
    EXPECT_EQ(record.origin_region, 1U);
    return true;
  });
  EXPECT_TRUE(records().scrub()) << "the state hash followed";
}

TEST_F(RecordVersionTest, UpAndDownAgainIsAsIfNothingHadBeen) {
  // Apply the same entries once with and once without the version changes.
  const auto lived = [this](bool changes) {
    options_.directory = directory_.path() / (changes ? "changed" : "left");
    close();
    formed();
    write_many(1);
    run({changes ? change(1, 2) : noop(next_index(), 2)});
    for (int i = 0; i < 3; ++i) run({check_entry(next_index(), 2)});
    write_many(changes ? 2 : 1);
    for (int i = 0; i < 20; ++i) run({check_entry(next_index(), 2)});
    run({changes ? change(2, 1) : noop(next_index(), 2)});
    run({batch(1, {put("last", "k0", "last")})});
    if (changes) {
      EXPECT_EQ(records().version(), 1U) << "what is written is closed at once";
      EXPECT_EQ(records().newest_row_version(), 2U);
      EXPECT_EQ(refused_by_first_release().code, Errc::wrong_version);
      open();
    }
    for (int i = 0; i < 20; ++i) run({check_entry(next_index(), 2)});
    EXPECT_EQ(records().newest_row_version(), 1U);
    return rows();
  };
  const auto left = lived(false);
  EXPECT_EQ(lived(true), left);
  options_.apply.forms = {};
  reopen();
  EXPECT_EQ(value_of("k0"), "last");
}

TEST_F(RecordVersionTest, ALaterVersionIsNeededUntilTheWayDownHasLeftTheLog) {
  static constexpr std::array forms{record::same_form, next::forms[0]};
  options_.apply.forms = forms;
  reopen();
  run({change(1, 3)});
  write_many(3);
  run({change(3, 2)});
  convert();
  ASSERT_EQ(records().newest_row_version(), 2U);
  EXPECT_EQ(node_->needed_version(), 3U);
  ASSERT_TRUE(records().sync());
  ASSERT_TRUE(log().set_snapshot(records().make_snapshot(members({1, 2, 3})).value()));
  ASSERT_TRUE(log().compact(records().applied()));
  EXPECT_EQ(node_->needed_version(), 2U);
}

TEST_F(RecordVersionTest, RecordsAreNotComputedAnewFromASnapshotOfALaterVersion) {
  run({change(1, 2)});
  write_many(2);
  ASSERT_TRUE(log().set_snapshot(records().make_snapshot(members({1, 2, 3})).value()));
  run({change(2, 1)});
  convert();
  const Index trusted = records().applied();
  write_many(1);
  const auto before = rows();
  close();
  options_.apply.forms = {};
  const auto done = recompute_records(options_, trusted);
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, Errc::wrong_version);
  EXPECT_FALSE(std::filesystem::exists(options_.directory / anew_records_name));
  open();
  EXPECT_EQ(rows(), before);
}

TEST_F(RecordVersionTest, HalfWayItCanTurnRound) {
  write_many(1);
  run({change(1, 2)});
  run({check_entry(next_index(), 2)});
  run({change(2, 1)});
  run({check_entry(next_index(), 2)});
  run({change(1, 2)});
  convert();
  EXPECT_EQ(origin_of("k0"), 1U);
  EXPECT_EQ(origin_of("k99"), 1U);
  run({change(2, 1)});
  convert();
  EXPECT_EQ(origin_of("k0"), 0U);
  EXPECT_TRUE(records().scrub());
}

TEST_F(RecordVersionTest, ASnapshotIsTakenByWhoeverKnowsItsVersion) {
  run({batch(1, {put("op1", "A", "1")})});
  run({change(1, 2)});
  const auto made = records().make_snapshot(members({1, 2})).value();
  const std::string data = records().read_snapshot_chunk(made.id, 0, made.bytes).value();
  for (const bool knows : {false, true}) {
    StoreOptions options = test_options(directory_.path() / (knows ? "knows" : "old"));
    options.apply.forms = knows ? record::RecordForms{next::forms} : record::RecordForms{};
    const auto other = NodeStore::open(options, random_).value();
    ASSERT_TRUE(other->form(test_cluster, members({1, 2, 3})));
    ASSERT_TRUE(other->records().stage_chunk(made, 0, data));
    const auto staged = other->records().finish_staging(made);
    if (!knows) {
      ASSERT_FALSE(staged);
      EXPECT_EQ(staged.error().code, Errc::wrong_version);
      continue;
    }
    ASSERT_TRUE(staged) << to_string(staged.error());
    ASSERT_TRUE(other->records().install(made));
    EXPECT_EQ(other->records().version(), 2U);
  }
}

TEST_F(RecordVersionTest, ARestoredClusterHasTheVersionOfItsBackup) {
  run({batch(1, {put("op1", "A", "1")})});
  run({change(1, 2)});
  convert();
  run({batch(2, {put("op2", "B", "2")})});
  close();
  StoreOptions options = test_options(directory_.path() / "restored");
  options.apply.forms = next::forms;
  auto import = RowImport::begin(options, random_).value();
  EXPECT_EQ(RowExport::open(options_.directory).value()->data_format(), format_of(2));
  ASSERT_TRUE(import->end_rows({}, format_of(2)));
  const auto last = [](const record::StateReader&) {
    return std::vector<record::Action>{{record::ActionKind::put, orders, "last", Bytes{"1"}}};
  };
  consensus::Member self;
  self.id = NodeId{1};
  self.incarnation = import->incarnation();
  ASSERT_TRUE(import->finish(consensus::form_restored(self, {self}, random_), last));
  import.reset();
  options_ = options;
  open();
  EXPECT_EQ(records().version(), 2U);
  EXPECT_EQ(origin_of("last"), 1U);
}

}  // namespace
}  // namespace mainstay::store
