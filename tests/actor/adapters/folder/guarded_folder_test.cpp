#include "actors/adapters/folder/guarded_folder.hpp"

#include <gmock/gmock.h>

#include "actors/adapters/folder/folder_sink.hpp"
#include "actors/adapters/folder/local_folder.hpp"
#include "actors/adapters/folder/mounts.hpp"
#include "tests/actor/adapters/adapter_fixture.hpp"

namespace mainstay::adapters {
namespace {

using integration::Verdict;
using testing::HasSubstr;
using testing::IsEmpty;

struct BegunSeries final : integration::Numbers {
  Result<void> begin(const std::string& series) override {
    begun.insert(series);
    return {};
  }
  Result<std::optional<std::uint64_t>> number_of(const std::string&, const std::string&) override {
    return std::optional<std::uint64_t>{};
  }
  Result<bool> has_begun(const std::string& series) override { return begun.contains(series); }
  std::set<std::string> begun;
};

class GuardedFolderTest : public FolderTest {
 protected:
  // Creates the folder as an adapter's worker would on any node.
  std::unique_ptr<GuardedFolder> make() {
    auto folder = std::make_unique<GuardedFolder>(
        std::make_unique<LocalFolder>(root_ / "share"), std::vector<std::string>{"in", "out", ""},
        std::make_shared<MountWatch>(root_ / "fstab", root_ / "mounts"));
    folder->remember_in(cluster_);
    return folder;
  }
  std::string share_line() const {
    return "server:/x " + std::filesystem::canonical(root_).string() + "/share nfs4 rw 0 0\n";
  }
  void leave_bare_mount_point() const {
    std::filesystem::rename(root_ / "share", root_ / "away");
    std::filesystem::create_directory(root_ / "share");
  }

  BegunSeries cluster_;
  FolderSink sink_;
};

TEST_F(GuardedFolderTest, TheAccessTestTellsANewFolderFromALostShare) {
  EXPECT_FALSE(make()->test_access({"out"})) << "the folder does not exist";
  std::filesystem::create_directory(root_ / "share");
  EXPECT_TRUE(make()->test_access({"out"}));
  EXPECT_THAT(names("share"), IsEmpty());
  ASSERT_TRUE(make()->make_directory("out"));
  EXPECT_TRUE(make()->test_access({"out"}));
  leave_bare_mount_point();
  EXPECT_THAT(make()->test_access({"out"}).error().message, HasSubstr("not mounted"));
}

TEST_F(GuardedFolderTest, NothingIsWrittenToABareMountPointEvenAfterARestart) {
  const auto running = make();
  ASSERT_TRUE(running->make_directory("out")) << "a new folder is set up";
  ASSERT_EQ(sink_.put(*running, "1", "x").verdict, Verdict::done);
  leave_bare_mount_point();
  const auto restarted = make();
  for (Folder* folder : {running.get(), restarted.get()}) {
    EXPECT_THAT(folder->make_directory("in").error().message, HasSubstr("not mounted"));
    EXPECT_FALSE(folder->make_directory("out"));
    EXPECT_FALSE(sink_.find(*folder, "1")) << "it is unknown whether the file was written";
    EXPECT_EQ(sink_.put(*folder, "2", "x").verdict, Verdict::transient);
  }
  EXPECT_THAT(names("share"), IsEmpty());
  std::filesystem::rename(root_ / "away", root_ / "share");
  EXPECT_EQ(sink_.put(*restarted, "2", "x").verdict, Verdict::done);
}

TEST_F(GuardedFolderTest, ADirectoryThatThePartnerRemovedIsCreatedAgain) {
  const auto folder = make();
  ASSERT_TRUE(folder->make_directory("in"));
  ASSERT_TRUE(folder->make_directory("out"));
  std::filesystem::remove(root_ / "share/out");
  EXPECT_TRUE(folder->make_directory("out"));
}

// Earlier releases left their directories on the bare mount point.
TEST_F(GuardedFolderTest, AConfiguredShareMustBeMounted) {
  write("share/out/old", "");
  write("fstab", share_line());
  write("mounts", "/dev/a / ext4 rw 0 0\n");
  const auto folder = make();
  EXPECT_THAT(sink_.put(*folder, "1", "x").detail, HasSubstr("nothing is mounted on"));
  EXPECT_FALSE(folder->list("out"));
  write("mounts", share_line());
  EXPECT_EQ(sink_.put(*folder, "1", "x").verdict, Verdict::done);
}

TEST_F(GuardedFolderTest, AShareThatWasMountedMustStayMounted) {
  write("mounts", share_line());
  MountWatch watch{root_ / "fstab", root_ / "mounts"};
  EXPECT_FALSE(watch.missing_for(root_ / "share/out"));
  write("mounts", "");
  EXPECT_TRUE(watch.missing_for(root_ / "share/out"));
  EXPECT_FALSE(watch.missing_for(root_ / "share2/out"));
}

}  // namespace
}  // namespace mainstay::adapters
