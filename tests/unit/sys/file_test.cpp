#include "runtime/sys/file.hpp"

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <thread>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "runtime/sys/access.hpp"
#include "runtime/sys/links.hpp"
#include "runtime/sys/new_file.hpp"

namespace mainstay::sys {
namespace {

class FileTest : public ::testing::Test {
 protected:
  FileTest() {
    std::string pattern = (std::filesystem::temp_directory_path() / "mainstay-sys-XXXXXX").string();
    directory_ = ::mkdtemp(pattern.data());
  }
  ~FileTest() override { std::filesystem::remove_all(directory_); }

  Path directory_;
};

// Any other user follows the links, because they give it no rights that it lacks.
TEST_F(FileTest, RootFollowsNoLinkThatAnotherUserCanChange) {
  namespace fs = std::filesystem;
  const bool is_root = ::geteuid() == 0;
  const Path papers = directory_ / "papers", theirs = directory_ / "theirs";
  for (const Path& made : {papers, theirs}) ASSERT_TRUE(make_directory(made));
  ASSERT_TRUE(write_file_durably(papers / "contract", "keep me"));
  fs::create_directory_symlink("../papers", theirs / "link");
  fs::create_directory_symlink("papers", directory_ / "own");
  fs::create_directory_symlink("theirs/link", directory_ / "indirect");
  fs::create_directory_symlink("papers", directory_ / "planted");
  fs::create_symlink("../papers/contract", theirs / "draft.tmp");
  for (const Path& given : {theirs, directory_ / "planted"})
    ASSERT_TRUE(!is_root || ::lchown(given.c_str(), 54321, 54321) == 0);

  EXPECT_TRUE(read_file(directory_ / "own/../own/./contract", 100));
  EXPECT_TRUE(check_links(theirs / "missing/file"));
  EXPECT_EQ(!check_links_below(theirs), is_root);
  for (const Path& way : {theirs / "link", directory_ / "indirect", directory_ / "planted",
                          directory_ / "own/../theirs/link/"}) {
    for (const Result<void>& done :
         {make_directory(way / "folder"), write_new_file(way / "new", "", 0600),
          publish_new_file(way / "published", ""), rename_durably(way / "new", way / "published"),
          remove_durably(way / "published")})
      EXPECT_EQ(!done && done.error().code == Errc::forbidden, is_root) << way;
    EXPECT_EQ(!read_file(way / "contract", 100), is_root) << way;
  }
  EXPECT_EQ(!write_file_durably(theirs / "draft", "keep me"), is_root);
  EXPECT_TRUE(remove_durably(theirs / "link"));
  EXPECT_EQ(read_file(papers / "contract", 100).value(), "keep me");
}

// The directory "theirs" belongs to another user, who can exchange "way" with a link to "papers".
class ExchangedLinkTest : public FileTest {
 protected:
  ExchangedLinkTest() {
    std::filesystem::create_directories(way_);
    std::filesystem::create_directory(papers_);
    std::ofstream{papers_ / "contract"} << "keep me";
    std::filesystem::create_directory_symlink("../papers", theirs_ / "link");
    EXPECT_TRUE(!is_root_ || ::chown(theirs_.c_str(), 54321, 54321) == 0);
  }
  void exchange() const {
    const Path link = theirs_ / "link";
    EXPECT_EQ(::renameat2(AT_FDCWD, way_.c_str(), AT_FDCWD, link.c_str(), RENAME_EXCHANGE), 0);
  }
  bool are_papers_intact() const {
    return read_file(papers_ / "contract", 100).value_or("") == "keep me" &&
           std::distance(std::filesystem::directory_iterator{papers_}, {}) == 1;
  }

  const bool is_root_ = ::geteuid() == 0;
  const Path papers_ = directory_ / "papers", theirs_ = directory_ / "theirs";
  const Path way_ = theirs_ / "way";
};

TEST_F(ExchangedLinkTest, RootKeepsThePlaceThatItHasChecked) {
  const HeldPath output = HeldPath::of_output(way_ / "contract", 0600).value();
  const HeldPath name = HeldPath::of_name(way_ / "folder").value();
  exchange();
  std::ofstream{output.path()} << "overwritten";
  std::filesystem::create_directory(name.path());
  EXPECT_EQ(are_papers_intact(), is_root_);
  EXPECT_EQ(read_file(theirs_ / "link/contract", 100).value_or("") == "overwritten", is_root_);
}

// Only root is protected, so for other users the link is never put in place.
TEST_F(ExchangedLinkTest, NoOperationOfRootLosesARace) {
  std::jthread owner{[this](const std::stop_token& stop) {
    while (is_root_ && !stop.stop_requested()) exchange();
  }};
  for (int written = 0; written < 300;) {
    if (auto file = File::open(way_ / "contract", File::Mode::create))
      written += file->write_at(0, "new") ? 1 : 0;
    ASSERT_NE(read_file(way_ / "contract", 100).value_or(""), "keep me");
    std::error_code ignored;
    create_inheriting_directory(way_ / "folder", ignored);
    std::ignore = rename_durably(way_ / "contract", way_ / "moved");
    std::ignore = remove_durably(way_ / "contract");
    ASSERT_TRUE(are_papers_intact());
  }
}

TEST_F(ExchangedLinkTest, ALibraryOpensNamesOnlyWithTheRightsOfTheDirectorysOwner) {
  std::filesystem::create_symlink(papers_ / "contract", theirs_ / "lock");
  const HeldPath held = HeldPath::of(theirs_).value();
  {
    const DirectoryOwner owner{held};
    EXPECT_TRUE(std::ofstream{held.path() / "own"});
    std::ofstream{held.path() / "lock"} << "overwritten";
  }
  EXPECT_EQ(are_papers_intact(), is_root_);
  EXPECT_TRUE(write_file_durably(papers_ / "contract", "the rights are back"));
}

TEST_F(FileTest, AStreamReadsAPipeThroughItsLink) {
  int ends[2] = {};
  ASSERT_EQ(::pipe(ends), 0);
  ASSERT_EQ(::write(ends[1], "line\n", 5), 5);
  std::string line;
  std::getline(open_stream("/dev/fd/" + std::to_string(ends[0])).value(), line);
  EXPECT_EQ(line, "line");
  for (const int end : ends) ::close(end);
}

// An `io_error` would stop a node, although nothing was read or written.
TEST_F(FileTest, ALackOfDescriptorsIsTemporary) {
  EXPECT_EQ(system_error("open", directory_, EMFILE).code, Errc::unavailable);
  EXPECT_EQ(system_error("open", directory_, ENFILE).code, Errc::unavailable);
  EXPECT_EQ(system_error("open", directory_, EIO).code, Errc::io_error);
}

TEST_F(FileTest, ReadsBackWhatWasWrittenDurably) {
  const Path path = directory_ / "a";
  ASSERT_TRUE(write_file_durably(path, "first"));
  ASSERT_TRUE(write_file_durably(path, "second, longer"));
  EXPECT_EQ(read_file(path, 100).value(), "second, longer");
  EXPECT_FALSE(std::filesystem::exists(directory_ / "a.tmp"));
}

TEST_F(FileTest, AHalfWrittenReplacementLeavesTheOldContent) {
  const Path path = directory_ / "a";
  ASSERT_TRUE(write_file_durably(path, "whole"));
  std::ofstream{directory_ / "a.tmp"} << "ha";  // Simulates a crash before the rename.
  EXPECT_EQ(read_file(path, 100).value(), "whole");
  ASSERT_TRUE(write_file_durably(path, "next"));
  EXPECT_EQ(read_file(path, 100).value(), "next");
}

TEST_F(FileTest, NamesPathAndReasonOfAFailure) {
  const auto missing = read_file(directory_ / "nothing", 10);
  ASSERT_FALSE(missing);
  EXPECT_EQ(missing.error().code, Errc::not_found);
  EXPECT_NE(missing.error().message.find("nothing"), std::string::npos);
  EXPECT_NE(missing.error().message.find("No such file"), std::string::npos);
  const auto under_a_file = write_file_durably(directory_ / "no" / "such" / "place", "x");
  EXPECT_FALSE(under_a_file);
  auto full = File::open("/dev/full", File::Mode::write);
  ASSERT_TRUE(full);
  EXPECT_NE(full->write_at(0, "x").error().message.find("free some space on it"),
            std::string::npos);
}

TEST_F(FileTest, ReadFileStopsAtItsLimit) {
  const Path path = directory_ / "a";
  ASSERT_TRUE(write_file_durably(path, "12345"));
  EXPECT_EQ(read_file(path, 5).value(), "12345");
  EXPECT_EQ(read_file(path, 4).error().code, Errc::too_large);
}

TEST_F(FileTest, ReadsAndWritesAtOffsets) {
  auto file = File::open(directory_ / "a", File::Mode::write);
  ASSERT_TRUE(file);
  ASSERT_TRUE(file->write_at(4, "efgh"));
  ASSERT_TRUE(file->write_at(0, "abcd"));
  ASSERT_TRUE(file->sync());
  EXPECT_EQ(file->size().value(), 8U);
  EXPECT_EQ(file->read_at(2, 4).value(), "cdef");
  EXPECT_EQ(file->read_at(6, 10).value(), "gh");
  EXPECT_EQ(file->read_at(8, 10).value(), "");
}

TEST_F(FileTest, WhoOnlyReadsCanWriteBackWhatOthersWrote) {
  const Path path = directory_ / "a";
  ASSERT_TRUE(File::open(path, File::Mode::create)->write_at(0, std::string(10'000, 'x')));
  EXPECT_TRUE(File::open(path, File::Mode::read)->write_back(4096));
  EXPECT_FALSE(File{}.write_back(4096));
}

TEST_F(FileTest, CreateEmptiesAndWriteKeeps) {
  const Path path = directory_ / "a";
  ASSERT_TRUE(write_file_durably(path, "old"));
  EXPECT_EQ(File::open(path, File::Mode::write)->size().value(), 3U);
  EXPECT_EQ(File::open(path, File::Mode::create)->size().value(), 0U);
  EXPECT_EQ(File::open(directory_ / "b", File::Mode::read).error().code, Errc::not_found);
}

TEST_F(FileTest, MakesRenamesAndRemovesDirectories) {
  ASSERT_TRUE(make_directory(directory_ / "x" / "y" / "z"));
  ASSERT_TRUE(make_directory(directory_ / "x" / "y" / "z"));
  ASSERT_TRUE(write_file_durably(directory_ / "x" / "y" / "z" / "f", "content"));
  ASSERT_TRUE(rename_durably(directory_ / "x" / "y", directory_ / "moved"));
  EXPECT_EQ(read_file(directory_ / "moved" / "z" / "f", 100).value(), "content");
  ASSERT_TRUE(remove_durably(directory_ / "moved"));
  ASSERT_TRUE(remove_durably(directory_ / "moved"));
  EXPECT_FALSE(std::filesystem::exists(directory_ / "moved"));
  EXPECT_FALSE(rename_durably(directory_ / "moved", directory_ / "again"));
}

TEST_F(FileTest, KnowsTheFreeSpace) {
  const auto free = free_bytes(directory_);
  ASSERT_TRUE(free);
  EXPECT_GT(*free, 0U);
  EXPECT_FALSE(free_bytes(directory_ / "nothing"));
}

TEST_F(FileTest, ALockIsHeldOnceAndFreedWithItsOwner) {
  const Path path = directory_ / "lock";
  {
    auto held = LockFile::acquire(path);
    ASSERT_TRUE(held);
    const auto second = LockFile::acquire(path);
    ASSERT_FALSE(second);
    EXPECT_EQ(second.error().code, Errc::conflict);
    EXPECT_NE(second.error().message.find(std::to_string(::getpid())), std::string::npos);
  }
  EXPECT_TRUE(LockFile::acquire(path));
}

}  // namespace
}  // namespace mainstay::sys
