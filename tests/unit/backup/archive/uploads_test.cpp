#include "runtime/backup/archive/uploads.hpp"

#include <atomic>

#include "tests/unit/backup/backup_fixture.hpp"

namespace mainstay::backup {
namespace {

// No upload begins before the gate is opened.
class UploadsTest : public BackupTest {
 protected:
  Spool spool() {
    const auto go_on = [this] {
      is_open_.wait();
      return ++uploads_ <= uploads_max_;
    };
    const auto check_room = [this](std::uint64_t) -> Result<void> {
      if (has_room_) return {};
      return fail(Errc::storage_full, "planted");
    };
    return {file("spool"), go_on, check_room, 1};
  }
  void add_five(Uploads& uploads) {
    EXPECT_TRUE(uploads.begin());
    for (int i = 0; i < 5; ++i) EXPECT_TRUE(uploads.add("file " + std::to_string(i)));
  }

  std::promise<void> gate_;
  const std::shared_future<void> is_open_ = gate_.get_future();
  std::atomic<int> uploads_{0};
  int uploads_max_ = 5;
  bool has_room_ = true;
};

TEST_F(UploadsTest, ARepositoryThatHangsDoesNotHoldUpTheReader) {
  {
    Uploads uploads{place_, "set", spool()};
    add_five(uploads);
    EXPECT_TRUE(std::filesystem::exists(file("spool") / rows_file_name(4)));
    has_room_ = false;
    std::size_t refused = 0;
    // One more file may fit into memory.
    for (int i = 5; i < 7; ++i) refused += uploads.add("file 5") ? 0 : 1;
    EXPECT_GE(refused, 1U);
    uploads_max_ = 6;
    gate_.set_value();
    ASSERT_TRUE(uploads.finish());
    EXPECT_TRUE(std::filesystem::is_empty(file("spool")));
  }
  for (std::size_t i = 0; i < 5; ++i)
    EXPECT_EQ(read_whole(file("set") / rows_file_name(i)), "file " + std::to_string(i));
  EXPECT_FALSE(std::filesystem::exists(file("spool")));
}

TEST_F(UploadsTest, NothingIsLeftOfAnUploadThatWasStopped) {
  uploads_max_ = 2;
  {
    Uploads uploads{place_, "set", spool()};
    add_five(uploads);
    gate_.set_value();
    EXPECT_EQ(uploads.finish().error().code, Errc::busy);
    EXPECT_EQ(place_.list("set").value().size(), 2U);
    uploads.discard();
  }
  EXPECT_TRUE(std::filesystem::is_empty(directory_.path()));
}

TEST_F(UploadsTest, TheFilesOfAnotherBackupStay) {
  ASSERT_TRUE(place_.put("set/" + rows_file_name(0), "another's"));
  gate_.set_value();
  Uploads uploads{place_, "set", spool()};
  ASSERT_TRUE(uploads.begin());
  EXPECT_EQ(uploads.finish().error().code, Errc::already_exists);
  EXPECT_FALSE(uploads.add("ours"));
  uploads.discard();
  EXPECT_EQ(read_whole(file("set") / rows_file_name(0)), "another's");
}

}  // namespace
}  // namespace mainstay::backup
