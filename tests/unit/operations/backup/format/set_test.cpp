#include "runtime/operations/backup/format/set.hpp"

#include <map>

#include "tests/unit/operations/backup/backup_fixture.hpp"
#include "tests/unit/operations/backup/manifest_fixture.hpp"

namespace mainstay::backup {
namespace {

using Rows = std::map<std::pair<std::uint8_t, std::string>, std::string>;

class SetTest : public BackupTest {
 protected:
  Manifest write(const Rows& rows, const Manifest& about = some_manifest()) {
    auto writer = SetWriter::create(storage_, about, {key_.recipient()});
    EXPECT_TRUE(writer) << writer.error().message;
    for (const auto& [key, value] : rows)
      EXPECT_TRUE((*writer)->add({key.first, key.second, value}));
    return (*writer)->finish().value();
  }

  Result<Rows> read() {
    TRY_ASSIGN(SetReader reader, SetReader::open(storage_, name_, {key_}));
    Rows rows;
    while (true) {
      TRY_ASSIGN(const auto row, reader.next());
      if (!row) return rows;
      rows[{row->table, std::string{row->key}}] = row->value;
    }
  }

  // Writes a backup that is large enough to need two data files.
  void write_two_files() {
    Rows rows;
    for (int i = 100; i < 170; ++i) rows[{0, std::to_string(i)}] = std::string(limits::mib, 'x');
    ASSERT_EQ(write(rows).files.size(), 2U);
    ASSERT_EQ(read().value(), rows);
  }

  const SetName name_ = SetName::of(some_manifest());
  const sys::Path folder_ = directory_.path() / name_.folder();
};

TEST_F(SetTest, HoldsEveryRow) {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    SeededRandom random{seed};
    Rows rows;
    for (std::uint64_t i = random.between(0, 300); i > 0; --i)
      rows[{static_cast<std::uint8_t>(random.between(0, 7)),
            noise(random, random.between(1, 511))}] = noise(random, random.between(0, 2000));
    const Manifest written = write(rows);
    std::uint64_t count = 0;
    for (const std::uint64_t of_table : written.rows) count += of_table;
    ASSERT_EQ(count, rows.size());
    ASSERT_EQ(read().value(), rows);
    const auto reader = SetReader::open(storage_, name_, {key_});
    ASSERT_EQ(reader.value().manifest(), written);
    std::filesystem::remove_all(folder_);
  }
}

TEST_F(SetTest, IsNeverOverwritten) {
  write({{{0, "key"}, "value"}});
  EXPECT_EQ(SetWriter::create(storage_, some_manifest(), {key_.recipient()}).error().code,
            Errc::already_exists);
  EXPECT_EQ(read().value().size(), 1U);
}

TEST_F(SetTest, LeavesNothingUnlessItIsFinished) {
  {
    auto writer = SetWriter::create(storage_, some_manifest(), {key_.recipient()});
    ASSERT_TRUE(writer && (*writer)->add({1, "b", ""}));
    EXPECT_EQ((*writer)->add({1, "b", ""}).error().code, Errc::corrupt);
    EXPECT_EQ((*writer)->add({0, "c", ""}).error().code, Errc::corrupt);
    EXPECT_EQ((*writer)->add({8, "c", ""}).error().code, Errc::corrupt);
    EXPECT_TRUE(list_sets(storage_).value().empty());
  }
  EXPECT_FALSE(std::filesystem::exists(folder_));
  EXPECT_EQ(SetWriter::create(storage_, some_manifest(), {}).error().code, Errc::invalid_argument);
  EXPECT_FALSE(std::filesystem::exists(folder_));
}

// Backup storage that stores every file, but reports a timeout for files of one kind.
class SlowStorage final : public Storage {
 public:
  explicit SlowStorage(Storage& storage) : storage_{storage} {}
  std::string text() const override { return storage_.text(); }
  Result<void> make() override { return storage_.make(); }
  Result<std::vector<StorageEntry>> list(const std::string& folder) override {
    return storage_.list(folder);
  }
  Result<std::string> get(const std::string& name, std::size_t bytes_max) override {
    return storage_.get(name, bytes_max);
  }
  Result<void> put(const std::string& name, std::string_view content) override {
    TRY(storage_.put(name, content));
    if (name.ends_with(silent_for)) return fail(Errc::deadline_exceeded, "no answer");
    return {};
  }
  Result<void> remove(const std::string& name) override {
    if (is_away) return fail(Errc::unavailable, "away");
    is_away = away_after_one;
    return storage_.remove(name);
  }
  std::string silent_for{manifest_file};
  bool away_after_one = false;
  bool is_away = false;

 private:
  Storage& storage_;
};

TEST_F(SetTest, WhatNobodyConfirmedIsTakenBackAndNeverHalfOfIt) {
  SlowStorage slow{storage_};
  for (slow.away_after_one = false;; slow.away_after_one = true) {
    {
      auto writer = SetWriter::create(slow, some_manifest(), {key_.recipient()});
      ASSERT_TRUE(writer && (*writer)->add({1, "b", ""}));
      EXPECT_EQ((*writer)->finish().error().code, Errc::deadline_exceeded);
      EXPECT_EQ(list_sets(storage_).value().size(), 1U);
    }
    EXPECT_TRUE(list_sets(storage_).value().empty());
    EXPECT_EQ(std::filesystem::exists(folder_), slow.away_after_one);
    if (slow.away_after_one) break;
  }
}

TEST_F(SetTest, RowsThatNobodyConfirmedAreTakenBack) {
  SlowStorage slow{storage_};
  slow.silent_for = rows_file_name(0);
  auto writer = SetWriter::create(slow, some_manifest(), {key_.recipient()});
  ASSERT_TRUE(writer && (*writer)->add({1, "b", ""}));
  EXPECT_EQ((*writer)->finish().error().code, Errc::deadline_exceeded);
  writer->reset();
  EXPECT_FALSE(std::filesystem::exists(folder_));
}

TEST_F(SetTest, AnExchangedFileIsRefusedBeforeItsRows) {
  write_two_files();
  std::filesystem::rename(folder_ / "rows-0001.age", folder_ / "other");
  EXPECT_EQ(read().error().code, Errc::not_found);
  std::filesystem::rename(folder_ / "rows-0002.age", folder_ / "rows-0001.age");
  std::filesystem::rename(folder_ / "other", folder_ / "rows-0002.age");
  auto reader = SetReader::open(storage_, name_, {key_});
  ASSERT_TRUE(reader);
  EXPECT_EQ(reader->next().error().code, Errc::corrupt);
}

TEST_F(SetTest, OfAnotherPlaceOrKeyIsRefused) {
  write({{{0, "key"}, "value"}});
  EXPECT_EQ(SetReader::open(storage_, name_, {SecretKey::generate()}).error().code,
            Errc::unauthorized);
  SetName other = name_;
  other.entry += 1;
  EXPECT_EQ(SetReader::open(storage_, other, {key_}).error().code, Errc::not_found);
  std::filesystem::rename(folder_, directory_.path() / other.folder());
  EXPECT_EQ(SetReader::open(storage_, other, {key_}).error().code, Errc::corrupt);
}

// Anyone who has the public key can encrypt arbitrary content, so the reader must validate it.
TEST_F(SetTest, WhatIsNoRowIsRefused) {
  const auto error_of = [&](const std::string& content, std::uint64_t rows) {
    std::filesystem::remove_all(folder_);
    std::filesystem::create_directories(folder_);
    const auto put = [&](const std::string& name, const std::string& text) {
      auto sealer = Sealer::begin({key_.recipient()});
      sealer->write(text);
      const std::string file = sealer->finish();
      write_whole(folder_ / name, file);
      return FileEntry::of(file);
    };
    Manifest manifest = some_manifest();
    manifest.rows[0] = rows;
    manifest.files = {put("rows-0001.age", content)};
    put("manifest.age", manifest.to_text());
    const auto read = this->read();
    return read ? std::nullopt : std::optional{read.error().code};
  };
  const std::string row{"\0\x01\0k\x02\0\0\0vw", 10};
  EXPECT_EQ(error_of(row, 1), std::nullopt);
  EXPECT_EQ(error_of(row, 2), Errc::corrupt);
  EXPECT_EQ(error_of("\x08" + row.substr(1), 1), Errc::corrupt);
  for (std::size_t bytes = 1; bytes < row.size(); ++bytes)
    EXPECT_EQ(error_of(row + row.substr(0, bytes), 1), Errc::corrupt) << bytes;
}

}  // namespace
}  // namespace mainstay::backup
