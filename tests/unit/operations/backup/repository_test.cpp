#include "runtime/operations/backup/repository.hpp"

#include "tests/unit/operations/backup/backup_fixture.hpp"
#include "tests/unit/operations/backup/manifest_fixture.hpp"

namespace mainstay::backup {
namespace {

class RepositoryTest : public BackupTest {
 protected:
  void make(const std::string& folder, bool finished) {
    std::filesystem::create_directories(directory_.path() / folder);
    if (finished) write_whole(directory_.path() / folder / manifest_file, "");
  }
};

TEST_F(RepositoryTest, ASetIsNamedByWhatItHolds) {
  const SetName name = SetName::of(some_manifest());
  EXPECT_EQ(name.text(), "full-000000000000c0de-0000000000000007-20261221T002500Z-1f2e3d4c");
  EXPECT_EQ(name.folder(), "0123456789abcdeffedcba9876543210/" + name.text());
  EXPECT_EQ(SetName::parse(name.cluster, name.text()), name);
}

TEST_F(RepositoryTest, AnIncrementNamesTheEntryOfItsFullSet) {
  Manifest manifest = some_manifest();
  manifest.full = SetName::of(manifest);
  manifest.full->entry = 0xbeef;
  const SetName name = SetName::of(manifest);
  EXPECT_EQ(name.text(),
            "part-000000000000c0de-0000000000000007-20261221T002500Z-1f2e3d4c-000000000000beef");
  EXPECT_EQ(SetName::parse(name.cluster, name.text()), name);
  EXPECT_EQ(SetName::parse({}, "full" + name.text().substr(4)), std::nullopt);
  EXPECT_EQ(SetName::parse({}, name.text().substr(0, 64)), std::nullopt);
}

TEST_F(RepositoryTest, OtherNamesAreNone) {
  const std::string good = SetName::of(some_manifest()).text();
  for (std::size_t i = 0; i < good.size(); ++i)
    for (const char other : {'x', '-', 'F', ' '}) {
      std::string bad = good;
      bad[i] = other;
      EXPECT_TRUE(bad == good || !SetName::parse({}, bad)) << bad;
      EXPECT_EQ(SetName::parse({}, good.substr(0, i)), std::nullopt);
    }
  EXPECT_EQ(SetName::parse({}, "full-000000000000c0de-0000000000000007-20261321T002500Z-1f2e3d4c"),
            std::nullopt);
}

TEST_F(RepositoryTest, ListsFinishedSetsNewestFirst) {
  SetName old = SetName::of(some_manifest());
  SetName newer = old;
  newer.taken_at += std::chrono::hours{1};
  newer.entry = 1;
  newer.cluster = ClusterId{{1, 1}};
  SetName unfinished = newer;
  unfinished.entry = 2;
  make(old.folder(), true);
  make(newer.folder(), true);
  make(unfinished.folder(), false);
  make("lost+found", true);
  make(to_string(old.cluster) + "/notes", true);
  write_whole(file("README"), "somebody's");
  SetName increment = old;
  increment.taken_at += std::chrono::hours{2};
  increment.full_entry = old.entry;
  SetName orphan = increment;
  orphan.full_entry = old.entry + 1;
  make(increment.folder(), true);
  make(orphan.folder(), true);
  EXPECT_EQ(list_sets(storage_).value(), (std::vector{increment, newer, old}));
}

}  // namespace
}  // namespace mainstay::backup
