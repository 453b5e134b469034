#include "actors/adapters/folder/folder_source.hpp"

#include <gmock/gmock.h>

#include "actors/adapters/folder/local_folder.hpp"
#include "actors/adapters/folder/names.hpp"
#include "tests/actor/adapters/adapter_fixture.hpp"

namespace mainstay::adapters {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

// Imitates an SFTP server. Files of the same size have the same stamp, and a rename does not check
// whether the file has changed.
struct CoarseFolder final : LocalFolder {
  using LocalFolder::LocalFolder;
  Result<std::vector<FolderEntry>> list(const std::string& directory) override {
    TRY_ASSIGN(auto entries, LocalFolder::list(directory));
    for (FolderEntry& entry : entries) entry.stamp = std::to_string(entry.size);
    return entries;
  }
  Result<std::string> move(const std::string& from, const std::string&,
                           const std::string& to) override {
    if (before_move) std::exchange(before_move, nullptr)();
    TRY_ASSIGN(const std::string stamp, stamp_at(from));
    auto moved = LocalFolder::move(from, stamp, to);
    if (std::exchange(loses_answer, false)) return fail(Errc::unavailable, "connection lost");
    return moved;
  }
  std::optional<std::filesystem::path> local_path(const std::string&) const override {
    return std::nullopt;
  }
  Result<std::int64_t> there_since(const std::string& path) override {
    ++times_asked;
    return LocalFolder::there_since(path);
  }
  Result<std::int64_t> written_at(const std::string& path) override {
    ++times_asked;
    return LocalFolder::written_at(path);
  }
  int times_asked = 0;
  std::function<void()> before_move;
  bool loses_answer = false;
};

class FolderSourceTest : public FolderTest {
 protected:
  void restart() {
    options_.by_rename = true;
    source_.emplace(
        folder_, sys::system_clock(), options_, [](std::string_view) { return "file"; },
        [](const std::string& name, std::string content, const std::string& version) {
          return FileMessages{std::vector<integration::RawMessage>{
              {name, version, "file", "", "text/plain", std::move(content)}}};
        });
    is_acknowledged_ = false;
  }
  // Fetches and commits one page. Like the hub, it acknowledges a position only if it has changed.
  void step(bool acknowledges = true) {
    if (!source_) restart();
    if (!is_acknowledged_) is_acknowledged_ = source_->acknowledge(position_).has_value();
    const auto page = source_->fetch(position_, 10).value();
    for (const auto& message : page.messages)
      if (known_.insert(message.id + message.version).second) bodies_.push_back(message.body);
    if (std::exchange(position_, page.position) != page.position && acknowledges)
      is_acknowledged_ = source_->acknowledge(position_).has_value();
  }
  void settle() {
    for (int i = 0; i < 4; ++i) step();
    EXPECT_THAT(names("in"), IsEmpty());
  }
  std::vector<std::string> backfilled(const std::string& from = "") {
    std::vector<std::string> bodies;
    for (integration::Page page{{}, from, true}; page.more;) {
      page = source_->backfill({}, page.position, 1).value();
      for (const auto& message : page.messages) bodies.push_back(message.body);
    }
    return bodies;
  }

  CoarseFolder folder_{root_};
  FolderSourceOptions options_;
  std::optional<FolderSource> source_;
  std::string position_;
  bool is_acknowledged_ = false;
  std::set<std::string> known_;
  std::vector<std::string> bodies_;
};

TEST_F(FolderSourceTest, AFileWhoseMessagesEndWithAFailureIsReadAgain) {
  bool fails = true;
  const auto split = [&fails](const std::string& name, std::string, const std::string& version) {
    const auto failure = std::make_shared<std::optional<Error>>();
    auto next = [&fails, failure, name, version,
                 count = 0]() mutable -> std::optional<integration::RawMessage> {
      if (++count == 2 && fails) *failure = Error{Errc::io_error, "the disk failed"};
      if (count > 2 || *failure) return std::nullopt;
      return integration::RawMessage{name + std::to_string(count), version, "file", "", "", "row"};
    };
    return FileMessages{std::move(next), failure};
  };
  options_.by_rename = true;
  source_.emplace(
      folder_, sys::system_clock(), options_, [](std::string_view) { return "file"; }, split);
  write("in/a", "1");
  EXPECT_EQ(source_->fetch("", 10).error().code, Errc::unavailable);
  fails = false;
  settle();
  EXPECT_EQ(bodies_.size(), 2u);
}

TEST_F(FolderSourceTest, TheNextFileWithTheSameNameAndStampIsRead) {
  for (const bool restarts : {false, true}) {
    write("in/a", restarts ? "3" : "1");
    step();
    write("in/a", restarts ? "4" : "2");
    if (restarts) restart();
    settle();
  }
  EXPECT_THAT(bodies_, ElementsAre("1", "2", "3", "4"));
  EXPECT_THAT(names("archive"), SizeIs(4));
}

TEST_F(FolderSourceTest, AFileThatIsReplacedBeforeTheAcknowledgementIsRead) {
  write("in/a", "1");
  step(false);
  write("in/a", "2");
  restart();
  settle();
  EXPECT_THAT(bodies_, ElementsAre("1", "2"));
}

TEST_F(FolderSourceTest, AFileThatIsReplacedDuringTheRenameComesBack) {
  for (const bool loses_answer : {false, true}) {
    write("in/a", loses_answer ? "3" : "1");
    folder_.before_move = [&] { write("in/a", loses_answer ? "4" : "2"); };
    folder_.loses_answer = loses_answer;
    settle();
  }
  EXPECT_THAT(bodies_, ElementsAre("1", "2", "3", "4"));
}

TEST_F(FolderSourceTest, AnEqualFileIsADuplicateButIsArchived) {
  write("in/a", "1");
  step();
  write("in/a", "1");
  settle();
  EXPECT_THAT(bodies_, ElementsAre("1"));
}

TEST_F(FolderSourceTest, EachEqualDeliveryCountsIfTheTimeIsPartOfTheIdentity) {
  options_.stamp_in_version = true;
  write("in/a", "1");
  step();
  write("in/a", "1");
  restart();
  settle();
  EXPECT_THAT(bodies_, ElementsAre("1", "1"));
  const auto page = source_->backfill({}, "", 10).value();
  ASSERT_THAT(page.messages, SizeIs(2));
  for (const auto& message : page.messages)
    EXPECT_EQ(known_.erase(message.id + message.version), 1u);
}

TEST_F(FolderSourceTest, ArchivedFilesKeepTheirIdentityWhenTheTimeBecomesPartOfIt) {
  for (const char* content : {"1", "2"}) {
    write("in/a", content);
    settle();
  }
  options_.stamp_in_version = true;
  restart();
  const auto page = source_->backfill({}, "", 10).value();
  ASSERT_THAT(page.messages, SizeIs(2));
  for (const auto& message : page.messages)
    EXPECT_EQ(known_.erase(message.id + message.version), 1u);
}

TEST_F(FolderSourceTest, ABacklogAndABackfillAreReadOldestFirst) {
  write_aged("in/31012026", "January", 3);
  write_aged("in/01022026", "February", 2);
  write_aged("in/01032026", "March", 1);
  settle();
  EXPECT_THAT(bodies_, ElementsAre("January", "February", "March"));
  EXPECT_EQ(backfilled(), bodies_);
  EXPECT_EQ(backfilled("1:" + names("archive")[1]), bodies_) << "an earlier release read by name";
  options_.by_name = true;
  restart();
  EXPECT_THAT(backfilled(), ElementsAre("February", "March", "January"));
}

TEST_F(FolderSourceTest, ABackfillAsksAServerForAFewTimesPerPageAndForEachOnlyOnce) {
  constexpr int files = 450;
  for (int i = 0; i < files; ++i) {
    const std::string content = std::to_string(i);
    write("archive/" + archive_name("orders.csv", content_hash(content)), content);
  }
  restart();
  std::size_t messages = 0;
  for (integration::Page page{{}, "", true}; page.more;) {
    const int before = folder_.times_asked;
    page = source_->backfill({}, page.position, 100).value();
    EXPECT_LE(folder_.times_asked - before, 400);
    messages += page.messages.size();
  }
  EXPECT_EQ(messages, std::size_t{files});
  EXPECT_EQ(folder_.times_asked, 2 * files);
}

}  // namespace
}  // namespace mainstay::adapters
