#include "runtime/replication/store/row_import.hpp"

#include <gtest/gtest.h>

#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "tests/unit/replication/store/random_commands.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

namespace fs = std::filesystem;

struct OwnedRow {
  std::uint8_t table;
  std::string key, value;
};

std::vector<record::Action> no_actions(const record::StateReader&) {
  return {};
}
std::vector<record::Action> one_more(const record::StateReader&) {
  return {{record::ActionKind::put, orders, "last", Bytes{"\"action\""}}};
}

// Returns `count` log entries with random commands of all kinds, mixed with other kinds of entries.
std::vector<consensus::Entry> random_entries(consensus::Index first, std::size_t count) {
  RandomCommands commands{3};
  std::vector<consensus::Entry> entries{
      batch_entry(first, 3, {command_of("ledger", {RandomCommands::ledger()})})};
  while (entries.size() < count) {
    const consensus::Index index = first + entries.size();
    std::vector<record::Command> batch;
    batch.reserve(5);
    for (std::uint64_t i = 0; i < 5; ++i) batch.push_back(commands.next(5 * index + i));
    entries.push_back(index % 9 == 0    ? check_entry(index, 4)
                      : index % 31 == 0 ? membership_entry(index, 4, members({1, 2}))
                                        : batch_entry(index, 4, batch));
  }
  return entries;
}

// Provides the exported rows of a stopped node, and an empty directory to import them into.
class RowImportTest : public StoreTest {
 protected:
  RowImportTest() {
    formed();
    run({noop(1, 1), batch_entry(2, 3, {put("op1", "A", "1"), put("op2", "B", "2")}),
         batch_entry(3, 3, {remove("op3", "B"), put("op4", "A", "[1]")})});
    before_ = rows_of(records().read().value()->state());
    close();
    const auto rows = RowExport::open(options_.directory).value();
    counters_ = rows->counters();
    EXPECT_TRUE(rows->read([this](const StoredRow& row) -> Result<void> {
      rows_.push_back({row.table, std::string{row.key}, std::string{row.value}});
      return {};
    }));
    options_.directory = directory_.path() / "restored";
  }

  // Imports all rows except the one at index `left_out`.
  Result<std::unique_ptr<RowImport>> import_rows(std::size_t left_out = SIZE_MAX) {
    TRY_ASSIGN(auto import, RowImport::begin(options_, random_));
    for (std::size_t i = 0; i < rows_.size(); ++i)
      if (i != left_out) TRY(import->add({rows_[i].table, rows_[i].key, rows_[i].value}));
    TRY(import->end_rows(counters_, oldest_data_format));
    return import;
  }
  Result<record::Counters> finish(RowImport& import, const RowImport::LastActions& last) {
    formed_ = consensus::form_restored(member(1, import.incarnation()),
                                       {member(3, {}), member(1, {}), member(2, {})}, random_);
    return import.finish(formed_, last);
  }
  Result<record::Counters> restore(const RowImport::LastActions& last = no_actions,
                                   std::size_t left_out = SIZE_MAX) {
    TRY_ASSIGN(const auto import, import_rows(left_out));
    return finish(*import, last);
  }
  static consensus::Member member(std::uint64_t id, Incarnation incarnation) {
    consensus::Member member;
    member.id = NodeId{id};
    member.incarnation = incarnation;
    member.peer_address = "127.0.0.1:" + std::to_string(id);
    return member;
  }

  std::vector<std::string> before_;
  std::vector<OwnedRow> rows_;
  record::Counters counters_;
  consensus::Formed formed_;
};

TEST_F(RowImportTest, ManyDeclarationsStayInOneEntry) {
  consensus::Index before = 0;
  const auto last = restore([&before](const record::StateReader& view) {
    before = view.counters().applied_index;
    std::vector<record::Action> actions;
    actions.reserve(20);
    for (int i = 0; i < 20; ++i)
      actions.push_back({record::ActionKind::declare, record::system_collection::collections,
                         "rows" + std::to_string(i), Bytes{"{}"}});
    return actions;
  });
  ASSERT_TRUE(last);
  EXPECT_EQ(last->applied_index, before + 1);
}

// In these tests, the log pairs the cluster with another region. It then requests a cluster version
// that does not support regions, and this request has no effect.
class PairedImportTest : public RowImportTest {
 protected:
  static consensus::Entry version_entry(consensus::Index index, record::VersionChange change) {
    consensus::Entry entry = noop(index, 3);
    entry.kind = consensus::EntryKind::version;
    entry.payload = Bytes{wire::encode(change)};
    return entry;
  }
  std::unique_ptr<RowImport> paired_import() {
    record::Batch batch;
    batch.version = record::regions_version;
    batch.commands.emplace_back(record::pair_regions("north", "south")).operation = "pair";
    const std::vector entries{
        version_entry(4, {1, record::regions_version}),
        opaque(5, 3, wire::encode_log_batch(1'700'000'000'000, {Bytes{wire::encode(batch)}})),
        version_entry(6, {record::regions_version, 2})};
    auto import = import_rows().value();
    paired_at_ = import->apply(entries).value().revision;
    return import;
  }

  record::Revision paired_at_ = 0;
};

TEST_F(PairedImportTest, APlainRestoreGivesAnUnpairedCluster) {
  ASSERT_TRUE(finish(*paired_import(), one_more));
  open();
  const auto view = records().read().value();
  EXPECT_FALSE(record::read_pairing(view->state()).is_paired());
  EXPECT_EQ(record::read_pairing(view->state()).paired_at, paired_at_);
  EXPECT_EQ(view->state().find_record(orders, "last")->origin_region, 0U);
  EXPECT_TRUE(records().scrub());
}

TEST_F(PairedImportTest, ARegionThatJoinsContinuesWhereTheBackupEnds) {
  {
    const auto import = paired_import();
    EXPECT_EQ(import->join_as("west", test_cluster).error().code, Errc::conflict);
    ASSERT_TRUE(import->join_as("south", test_cluster));
    ASSERT_TRUE(finish(*import, no_actions));
  }
  open();
  const auto view = records().read().value();
  const record::Pairing pairing = record::read_pairing(view->state());
  EXPECT_EQ(pairing.self_name, "south");
  EXPECT_EQ(pairing.peer_cluster, to_string(test_cluster));
  EXPECT_EQ(pairing.position, paired_at_);
  EXPECT_EQ(record::make_page(view->state(), {}, {}).value().end, record::restored_revisions + 1);
  EXPECT_FALSE(record::is_primary(view->state()));
}

TEST_F(RowImportTest, ANodeStartsWithTheRowsInAClusterOfItsOwn) {
  const auto counters = restore();
  ASSERT_TRUE(counters) << to_string(counters.error());
  EXPECT_EQ(counters->hash, counters_.hash);
  EXPECT_EQ(counters->revision, record::restored_revisions);
  open();
  EXPECT_EQ(node_->identity().cluster, formed_.cluster);
  EXPECT_NE(node_->identity().cluster, test_cluster);
  const consensus::InitialState initial = node_->initial_state();
  EXPECT_EQ(initial.membership, formed_.initial);
  EXPECT_EQ(initial.applied, 3U);
  EXPECT_EQ(initial.hard_state, (consensus::HardState{3, {}}));
  EXPECT_EQ(log().first_index(), 4U);
  EXPECT_EQ(log().last_index(), 3U);
  EXPECT_EQ(log().term(3), 3U);
  EXPECT_TRUE(records().scrub());
  std::vector<std::string> after = rows_of(records().read().value()->state());
  after.pop_back();  // The last line holds the counters, which may differ.
  before_.pop_back();
  EXPECT_EQ(after, before_);
  run({batch_entry(4, 4, {put("op5", "C", "3"), put("op1", "A", "1")})});
  EXPECT_EQ(value_of("C"), "3");
  EXPECT_EQ(value_of("A"), "[1]") << "what was done before is not done again";
  reopen();
  EXPECT_EQ(records().applied(), 4U);
}

TEST_F(RowImportTest, LastActionsAreTheSameInEveryRestore) {
  const auto first = restore(one_more);
  ASSERT_TRUE(first) << to_string(first.error());
  EXPECT_EQ(first->applied_index, 4U);
  EXPECT_EQ(first->revision, record::restored_revisions + 1);
  open();
  EXPECT_EQ(value_of("last"), "\"action\"");
  EXPECT_EQ(log().first_index(), 5U);
  close();
  const ClusterId cluster = formed_.cluster;
  options_.directory = directory_.path() / "again";
  const auto second = restore(one_more);
  ASSERT_TRUE(second) << to_string(second.error());
  EXPECT_EQ(second->hash, first->hash);
  EXPECT_NE(formed_.cluster, cluster);
}

// The fixture's node represents the original cluster, and provides the expected results.
TEST_F(RowImportTest, ReplayedEntriesLeadToTheRecordsOfTheNodeThatAppliedThem) {
  const fs::path restored = std::exchange(options_.directory, directory_.path() / "node");
  const std::vector<consensus::Entry> entries = random_entries(4, 400);
  constexpr std::size_t piece = 40;
  std::vector<record::Counters> expected;
  open();
  for (auto at = entries.begin(); at != entries.end(); at += piece) {
    run({at, at + piece});
    expected.push_back(records().read().value()->state().counters());
  }
  std::vector<std::string> before = rows_of(records().read().value()->state());
  close();

  options_.directory = restored;
  auto import = import_rows().value();
  for (std::size_t i = 0; i < expected.size(); ++i) {
    // Each later piece overlaps with three entries that are already applied.
    const std::size_t from = i == 0 ? 0 : i * piece - 3;
    const auto counters = import->apply(std::span{entries}.subspan(from, (i + 1) * piece - from));
    ASSERT_TRUE(counters) << to_string(counters.error());
    EXPECT_EQ(*counters, expected[i]) << i;
  }
  const auto last = finish(*import, no_actions);
  ASSERT_TRUE(last) << to_string(last.error());
  EXPECT_EQ(last->hash, expected.back().hash);
  import.reset();
  open();
  EXPECT_TRUE(records().scrub());
  EXPECT_EQ(log().first_index(), 404U);
  std::vector<std::string> after = rows_of(records().read().value()->state());
  after.pop_back();  // Drop the counters, because a restore makes the revision jump.
  before.pop_back();
  EXPECT_EQ(after, before);
}

TEST_F(RowImportTest, ReplaysNoEntryThatDoesNotFollow) {
  for (const consensus::Entry& wrong : {noop(5, 3), noop(4, 2)}) {
    const auto import = import_rows().value();
    const auto applied = import->apply({{wrong}});
    ASSERT_FALSE(applied);
    EXPECT_EQ(applied.error().code, Errc::corrupt);
  }
  const auto import = import_rows().value();
  EXPECT_FALSE(import->apply({{noop(4, 3), noop(6, 3)}})) << "one is missing between";
}

TEST_F(RowImportTest, WhatIsNotWholeLeavesNothingBehind) {
  for (std::size_t left_out = 0; left_out < rows_.size(); ++left_out) {
    // Rows of these tables are derived from the others, and are not part of the state hash.
    if (rows_[left_out].table == 4 || rows_[left_out].table > 5) continue;
    const auto counters = restore(no_actions, left_out);
    ASSERT_FALSE(counters) << left_out;
    EXPECT_EQ(counters.error().code, Errc::corrupt);
    EXPECT_TRUE(RowImport::check_empty(options_.directory));
    EXPECT_FALSE(fs::exists(options_.directory / "log"));
  }
  std::swap(rows_[0], rows_[1]);
  EXPECT_EQ(restore().error().code, Errc::corrupt);
  std::swap(rows_[0], rows_[1]);
  EXPECT_TRUE(restore());
}

TEST_F(RowImportTest, ADirectoryOfANodeIsRefusedAndAnInterruptedRestoreRepeated) {
  options_.directory = directory_.path() / "node";
  EXPECT_EQ(RowImport::check_empty(options_.directory).error().code, Errc::conflict);
  EXPECT_EQ(restore().error().code, Errc::conflict);
  open();
  EXPECT_EQ(restore().error().code, Errc::conflict) << "in use";
  EXPECT_EQ(value_of("A"), "[1]");
  close();

  options_.directory = directory_.path() / "interrupted";
  fs::create_directories(options_.directory / "records");
  write_whole(options_.directory / "restoring", "");
  write_whole(options_.directory / "records" / "data.mdb", "half");
  EXPECT_NE(refused().message.find("Run the restore again"), std::string::npos);
  EXPECT_TRUE(restore());
  open();
  EXPECT_EQ(value_of("A"), "[1]");
}

}  // namespace
}  // namespace mainstay::store
