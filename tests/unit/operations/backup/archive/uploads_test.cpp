#include "runtime/operations/backup/archive/uploads.hpp"

#include <atomic>

#include "tests/unit/operations/backup/backup_fixture.hpp"

namespace mainstay::backup {
namespace {

// Uploads block until the test sets `gate_`.
class UploadsTest : public BackupTest {
 protected:
  Spool spool(std::size_t memory_bytes = 100) {
    const auto go_on = [this] {
      is_open_.wait();
      return ++uploads_ <= uploads_max_;
    };
    return {go_on, memory_bytes};
  }
  void add_five(Uploads& uploads) {
    EXPECT_TRUE(uploads.begin());
    for (int i = 0; i < 5; ++i) EXPECT_TRUE(uploads.add("file " + std::to_string(i)));
  }

  std::promise<void> gate_;
  const std::shared_future<void> is_open_ = gate_.get_future();
  std::atomic<int> uploads_{0};
  int uploads_max_ = 5;
};

TEST_F(UploadsTest, TheReaderWaitsForARepositoryThatHangsOnceTheSpoolIsFull) {
  Uploads uploads{storage_, "set", spool(1)};
  const auto reader = std::async(std::launch::async, [this, &uploads] { add_five(uploads); });
  EXPECT_EQ(reader.wait_for(Millis{50}), std::future_status::timeout);
  gate_.set_value();
  reader.wait();
  ASSERT_TRUE(uploads.finish());
  for (std::size_t i = 0; i < 5; ++i)
    EXPECT_EQ(read_whole(file("set") / rows_file_name(i)), "file " + std::to_string(i));
}

TEST_F(UploadsTest, NothingIsLeftOfAnUploadThatWasStopped) {
  uploads_max_ = 2;
  {
    Uploads uploads{storage_, "set", spool()};
    add_five(uploads);
    gate_.set_value();
    EXPECT_EQ(uploads.finish().error().code, Errc::busy);
    EXPECT_EQ(storage_.list("set").value().size(), 2U);
    uploads.discard();
  }
  EXPECT_TRUE(std::filesystem::is_empty(directory_.path()));
}

TEST_F(UploadsTest, TheFilesOfAnotherBackupStay) {
  ASSERT_TRUE(storage_.put("set/" + rows_file_name(0), "another's"));
  gate_.set_value();
  Uploads uploads{storage_, "set", spool()};
  ASSERT_TRUE(uploads.begin());
  EXPECT_EQ(uploads.finish().error().code, Errc::already_exists);
  EXPECT_FALSE(uploads.add("ours"));
  uploads.discard();
  EXPECT_EQ(read_whole(file("set") / rows_file_name(0)), "another's");
}

}  // namespace
}  // namespace mainstay::backup
