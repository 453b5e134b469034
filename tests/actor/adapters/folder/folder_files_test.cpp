#include "actors/adapters/folder/folder_files.hpp"

#include <gmock/gmock.h>

#include "actors/adapters/folder/local_folder.hpp"
#include "tests/actor/adapters/adapter_fixture.hpp"

namespace mainstay::adapters {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class FolderFilesTest : public FolderTest {
 protected:
  LocalFolder folder_{root_};
  FolderSource source_{folder_,
                       sys::system_clock(),
                       {.by_rename = true, .file_bytes_max = 10},
                       [](std::string_view name) {
                         return name.ends_with(".csv") ? std::optional<std::string>{"file"}
                                                       : std::nullopt;
                       },
                       [](const std::string& name, std::string content,
                          const std::string& version) -> Result<FileMessages> {
                         if (content == "cut")
                           return fail(Errc::invalid_argument, "the file is incomplete");
                         return FileMessages{std::vector<integration::RawMessage>{
                             {name, version, "file", "", "text/plain", std::move(content)}}};
                       }};
  FolderFiles files_{
      folder_, sys::system_clock(), source_, {{"out", "done"}, {"reports", ""}, {"unused", ""}}};
};

TEST_F(FolderFilesTest, MisnamedFilesAndAbandonedUploadsAreUnread) {
  write_aged("in/a.txt", "", 2);
  write_aged("in/b.csv.part", "", 3);
  write_aged("in/.keep", "", 4);
  write("in/c.csv.part", "");
  write("in/d.csv", "");
  ASSERT_TRUE(source_.fetch("", 10));
  EXPECT_THAT(files_.unread().value().names, ElementsAre("in/b.csv.part", "in/a.txt"));
  EXPECT_EQ(files_.unread().value().overdue, 2u);
}

TEST_F(FolderFilesTest, AnOutboundFileIsOverdueOnlyWhereFilesAreMovedAway) {
  write("out/new", "");
  write_aged("out/old", "", 2);
  write_aged("reports/older", "", 3);
  const integration::LeftFiles left = files_.uncollected().value();
  EXPECT_THAT(left.names, ElementsAre("out/old", "reports/older", "out/new"));
  EXPECT_EQ(left.overdue, 1u);
}

TEST_F(FolderFilesTest, AFileHasOneNameAndIsAsOldAsItsStayInTheArchive) {
  write_aged("in/a.csv", "a", 100);
  ASSERT_TRUE(source_.acknowledge(source_.fetch("", 10).value().position));
  const std::vector<std::string> archived = names("archive");
  ASSERT_EQ(archived.size(), 1u);
  EXPECT_EQ(files_.files_of_page(), archived);
  EXPECT_THAT(files_.archived(std::chrono::hours{1}).value(), IsEmpty());
  EXPECT_EQ(files_.archived(Millis{0}).value(), archived);
  EXPECT_EQ(files_.archived(std::nullopt).value(), archived);
  ASSERT_TRUE(source_.backfill({}, "", 10));
  EXPECT_EQ(files_.files_of_page(), archived);
}

TEST_F(FolderFilesTest, AQuarantinedFileRepeatsItsMessageUntilALaterDeliveryIsRead) {
  std::string position;
  const auto deliver = [&](const std::string& content) {
    write("in/a.csv", content);
    // The file system's clock is coarse, and each delivery needs a later time.
    const std::int64_t written = folder_.there_since("in/a.csv").value();
    while (folder_.there_since("in/a.csv").value() == written) write("in/a.csv", content);
    const integration::Page page = source_.fetch(position, 10).value();
    position = page.position;
    EXPECT_TRUE(source_.acknowledge(position));
    return page.messages.at(0);
  };
  deliver("whole");
  for (const char* content : {"cut", "more than ten bytes"}) {
    const integration::RawMessage first = deliver(content);
    const auto again = files_.quarantined().value();
    ASSERT_EQ(again.size(), 1u);
    EXPECT_EQ(std::tie(again[0].id, again[0].version, again[0].type, again[0].body),
              std::tie(first.id, first.version, first.type, first.body));
    deliver("whole");
    EXPECT_THAT(files_.quarantined().value(), IsEmpty());
  }
}

}  // namespace
}  // namespace mainstay::adapters
