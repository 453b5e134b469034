#include "runtime/operations/backup/archive/tracked_changes.hpp"

#include <map>

#include "runtime/operations/backup/storage/directory_storage.hpp"
#include "tests/unit/replication/store/random_commands.hpp"

namespace mainstay::backup {
namespace {

class TrackedChangesTest : public store::StoreTest {
 protected:
  using Rows = std::map<std::pair<std::uint8_t, std::string>, std::string>;

  void SetUp() override {
    formed();
    ASSERT_TRUE(storage_.make());
    run({store::batch_entry(++last_, 1, {store::command_of("l", {commands_.ledger()})})});
    write(200);
    tracker_.emplace(records(), directory_.path() / "notes", 16 * limits::mib);
    const auto rows = open_rows();
    const auto set = SetWriter::create(storage_, about(*rows), {key_.recipient()}, digest_).value();
    ASSERT_TRUE(rows->read([&set](const store::StoredRow& row) {
      return set->add({row.table, row.key, row.value});
    }));
    full_ = set->finish().value();
  }
  // Applies `count` entries. Their times are twenty minutes apart, so that rows expire.
  void write(int count) {
    std::vector<consensus::Entry> entries;
    for (int i = 0; i < count; ++i) {
      ++last_;
      entries.push_back(store::batch_entry(last_, 1, {commands_.next(last_)},
                                           1'700'000'000'000 + last_ * 1'200'000));
    }
    run(entries);
  }
  std::unique_ptr<store::LiveRows> open_rows() {
    return store::LiveRows::open(*node_, store::always).value();
  }
  static Manifest about(const store::LiveRows& rows) {
    Manifest manifest;
    manifest.cluster = store::test_cluster;
    manifest.data_format = rows.data_format();
    manifest.counters = rows.counters();
    manifest.membership = rows.membership();
    return manifest;
  }
  std::unique_ptr<SetWriter> differential(const store::LiveRows& rows) {
    SetWriter::Options options{digest_, SetWriter::find_full(storage_, digest_).value(), {}};
    return SetWriter::begin(storage_, about(rows), {key_.recipient()}, std::move(options)).value();
  }
  Result<Rows> restored(const Manifest& manifest) {
    TRY_ASSIGN(SetReader reader, SetReader::open(storage_, SetName::of(manifest), {key_}));
    for (Rows rows;;) {
      TRY_ASSIGN(const auto row, reader.next());
      if (!row) return rows;
      rows[{row->table, std::string{row->key}}] = row->value;
    }
  }

  DirectoryStorage storage_{directory_.path() / "repository"};
  const sys::Path digest_ = directory_.path() / "digest";
  const SecretKey key_ = SecretKey::generate();
  store::RandomCommands commands_{5};
  consensus::Index last_ = 0;
  std::optional<store::ChangeTracker> tracker_;
  Manifest full_;
};

TEST_F(TrackedChangesTest, ADifferentialRestoresEveryRowOfEveryTable) {
  std::uint64_t removed = 0;
  for (const int writes : {0, 1, 2, 5, 20, 60, 200}) {
    write(writes);
    const auto rows = open_rows();
    const auto set = differential(*rows);
    ASSERT_TRUE(add_tracked_changes(*set, full_, *tracker_, *rows).value()) << writes;
    const Manifest made = set->finish().value();
    Rows expected;
    std::uint64_t bytes = 0;
    ASSERT_TRUE(rows->read([&expected, &bytes](const store::StoredRow& row) {
      expected[{row.table, std::string{row.key}}] = row.value;
      bytes += bytes_of({row.table, row.key, row.value});
      return Result<void>{};
    }));
    const auto read = restored(made);
    ASSERT_TRUE(read) << to_string(read.error());
    EXPECT_TRUE(*read == expected) << writes;
    EXPECT_EQ(made.row_bytes, bytes);
    EXPECT_TRUE(writes > 1 || made.written < expected.size() / 4) << made.written;
    removed += made.removed;
  }
  EXPECT_GT(removed, 100U);
}

TEST_F(TrackedChangesTest, ChangesThatDoNotExplainTheStateAreNotUsed) {
  write(5);
  const auto rows = open_rows();
  Manifest other_hash = full_, other_count = full_;
  other_hash.counters.hash[0] ^= 1;
  ++other_count.rows[6];
  for (const Manifest& full : {other_hash, other_count}) {
    const auto set = differential(*rows);
    EXPECT_FALSE(add_tracked_changes(*set, full, *tracker_, *rows).value());
    EXPECT_EQ(set->manifest().written, 0U);
  }
}

}  // namespace
}  // namespace mainstay::backup
