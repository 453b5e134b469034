#include "runtime/tool/scratch.hpp"

#include <chrono>

#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

namespace fs = std::filesystem;

class ScratchTest : public ToolTest {
 protected:
  // Creates a scratch directory as a process would leave it if it was killed `ago` minutes ago.
  fs::path left_behind(const char* name, std::chrono::minutes ago) const {
    fs::path path = fs::path{directory_} / name;
    fs::create_directories(path / "data");
    std::ofstream{path / "in-use"} << "1\n";
    fs::last_write_time(path / "in-use", fs::file_time_type::clock::now() - ago);
    return path;
  }
};

TEST_F(ScratchTest, GoesWithItsOwnerAndIsNobodyElses) {
  const auto made = make_own_directory(path("new"));
  ASSERT_TRUE(made) << made.error().message;
  EXPECT_EQ(fs::status(*made).permissions(), fs::perms::owner_all);
  {
    const Scratch scratch{*made};
    EXPECT_EQ(scratch.path(), *made);
  }
  EXPECT_TRUE(fs::is_empty(path("new")));
}

TEST_F(ScratchTest, WhatAKilledCommandLeftIsRemoved) {
  using std::chrono::minutes;
  const fs::path old = left_behind("mainstay-restore-1", minutes{2});
  const fs::path young = left_behind("mainstay-restore-2", minutes{0});
  const fs::path other = left_behind("mainstay-other", minutes{2});
  const fs::path used = left_behind("mainstay-restore-3", minutes{2});
  const auto lock = sys::LockFile::acquire(used / "in-use");
  fs::last_write_time(used / "in-use", fs::file_time_type::clock::now() - minutes{2});
  ASSERT_TRUE(make_own_directory(directory_));
  EXPECT_FALSE(fs::exists(old));
  for (const fs::path& path : {young, other, used}) EXPECT_TRUE(fs::exists(path)) << path;
}

}  // namespace
}  // namespace mainstay::tool
