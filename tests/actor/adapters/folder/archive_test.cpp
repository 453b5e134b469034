#include "actors/adapters/folder/archive.hpp"

#include <gmock/gmock.h>

#include "actors/adapters/folder/local_folder.hpp"
#include "actors/adapters/folder/names.hpp"
#include "tests/actor/adapters/adapter_fixture.hpp"

namespace mainstay::adapters {
namespace {

using testing::ElementsAre;

struct ArchiveClock final : sys::Clock {
  MonotonicTime now;
  MonotonicTime monotonic() const override { return now; }
  WallTime wall() const override { return {}; }
};

class ArchiveTest : public FolderTest {
 protected:
  ArchiveTest() {
    write("archive/none", "");
    write("quarantine/none", "");
  }
  FolderEntry entry(const std::string& name) {
    return {name, 0, folder_.stamp_at("in/" + name).value()};
  }
  // Delivers a file and moves it to the archive. Returns the file's version.
  std::string take(Archive& archive, const std::string& name, const std::string& content) {
    write("in/" + name, content);
    const FolderEntry file = entry(name);
    std::string version = archive.version_of(file, content).value();
    EXPECT_TRUE(archive.put(name, file.stamp, version, ""));
    return version;
  }
  // Like take(), but ensures that the archived file gets a later timestamp than the previous one,
  // although the file system's clock is coarse. Returns the file's name in the archive.
  std::string take_later(const std::string& name, const std::string& content) {
    std::string archived = archive_name(name, take(archive_, name, content));
    const std::string path = "archive/" + archived;
    while (folder_.there_since(path).value() <= latest_)
      std::filesystem::permissions(root_ / path, std::filesystem::perms::owner_all);
    latest_ = folder_.there_since(path).value();
    return archived;
  }

  std::int64_t latest_ = 0;
  LocalFolder folder_{root_};
  ArchiveClock clock_;
  FolderSourceOptions options_;
  Archive archive_{folder_, clock_, options_};
};

TEST_F(ArchiveTest, ContentThatComesBackAfterOtherContentIsNews) {
  const std::string free = take(archive_, "lots.csv", "free");
  EXPECT_EQ(free, content_hash("free"));
  const std::string blocked = take(archive_, "lots.csv", "blocked");
  const std::string again = take(archive_, "lots.csv", "free");
  EXPECT_NE(again, free);
  EXPECT_NE(take(archive_, "lots.csv", "blocked"), blocked);
  EXPECT_NE(take(archive_, "lots.csv", "free"), again);
}

TEST_F(ArchiveTest, WhatWasTakenLastAndComesOnceMoreIsARepetition) {
  take(archive_, "lots.csv", "free");
  take(archive_, "lots.csv", "blocked");
  const std::string again = take(archive_, "lots.csv", "free");
  EXPECT_EQ(take(archive_, "lots.csv", "free"), again);
  EXPECT_EQ(take(archive_, "other.csv", "free"), content_hash("free"));
}

// Each additional Archive object acts as another node that takes over without any state in memory.
TEST_F(ArchiveTest, TheArchiveAloneTellsWhatWasLast) {
  take_later("lots.csv", "free");
  take_later("lots.csv", "blocked");
  const std::string last = take_later("lots.csv", "free");
  Archive elsewhere{folder_, clock_, options_};
  EXPECT_EQ(archive_name("lots.csv", take(elsewhere, "lots.csv", "free")), last);
  Archive third{folder_, clock_, options_};
  EXPECT_NE(take(third, "lots.csv", "blocked"), content_hash("blocked"));
}

TEST_F(ArchiveTest, FilesOfOneNameAreInTheOrderInWhichTheyWereTaken) {
  std::vector<std::string> taken;
  for (const char* content : {"1", "2", "3", "4", "5"})
    taken.push_back(take_later("b.csv", content));
  taken.insert(taken.begin(), take_later("a.csv", "1"));
  take_later("c.csv", "1");
  const auto files = archive_.in_order([](std::string_view name) { return name != "c.csv"; });
  std::vector<std::string> found;
  for (const auto& file : files.value()) found.push_back(file.entry.name);
  EXPECT_EQ(found, taken);
}

TEST_F(ArchiveTest, AFileThatIsWrittenToInTheArchiveGoesBack) {
  std::ofstream upload{root_ / "in/a.csv"};
  upload << "half" << std::flush;
  const FolderEntry file = entry("a.csv");
  ASSERT_TRUE(archive_.put("a.csv", file.stamp, content_hash("half"), ""));
  take(archive_, "b.csv", "whole");
  clock_.now += std::chrono::minutes{50};
  archive_.return_what_grew();
  EXPECT_THAT(names("in"), ElementsAre());
  upload << " and the rest" << std::flush;
  clock_.now += std::chrono::minutes{15};
  archive_.return_what_grew();
  EXPECT_THAT(names("in"), ElementsAre("a.csv"));
  EXPECT_EQ(read("in/a.csv"), "half and the rest");
}

// Imitates an SFTP folder, whose listings do not have the stamps that `stamp_at()` returns. The
// archive must therefore read a file to check it. Reads time out while `is_away` is set.
struct FarFolder final : LocalFolder {
  using LocalFolder::LocalFolder;
  std::optional<std::filesystem::path> local_path(const std::string&) const override {
    return std::nullopt;
  }
  Result<std::string> read(const std::string& path, std::size_t bytes_max) override {
    if (is_away) return fail(Errc::deadline_exceeded, "no answer");
    return LocalFolder::read(path, bytes_max);
  }
  bool is_away = false;
};

TEST_F(ArchiveTest, WhatAnotherProcessPutAwayElsewhereGoesBackIfItWentOn) {
  write("archive/" + archive_name("grown", content_hash("half")), "half and the rest");
  write("archive/" + archive_name("whole", content_hash("half")), "half");
  write("quarantine/" + archive_name("large", content_hash("far stamp")), "0123456789 and more");
  options_.file_bytes_max = 18;
  FarFolder far{root_};
  Archive archive{far, clock_, options_};
  for (const char* name : {"grown", "whole"})
    archive.watch(name, "far stamp", content_hash("half"), "");
  archive.watch("large", "far stamp", content_hash("far stamp"), "too large");
  far.is_away = true;
  clock_.now += std::chrono::minutes{1};
  archive.return_what_grew();
  EXPECT_THAT(names("in"), ElementsAre()) << "nobody can tell yet";
  far.is_away = false;
  clock_.now += std::chrono::minutes{10};
  archive.return_what_grew();
  EXPECT_THAT(names("in"), ElementsAre("grown"));
}

TEST_F(ArchiveTest, AFileThatGoesBackWaitsUntilItsNameIsFree) {
  std::ofstream upload{root_ / "in/a.csv"};
  upload << "half" << std::flush;
  ASSERT_TRUE(archive_.put("a.csv", entry("a.csv").stamp, content_hash("half"), "cut off"));
  upload << " and the rest" << std::flush;
  write("in/a.csv", "another");
  clock_.now += Millis{500};
  archive_.return_what_grew();
  EXPECT_EQ(read("in/a.csv"), "another");
  std::filesystem::remove(root_ / "in/a.csv");
  clock_.now += Millis{500};
  archive_.return_what_grew();
  EXPECT_EQ(read("in/a.csv"), "half and the rest");
}

}  // namespace
}  // namespace mainstay::adapters
