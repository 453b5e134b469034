// Tests files whose documents may be missing, incomplete or delivered twice.
#include <gmock/gmock.h>

#include "actors/adapters/file/csv.hpp"
#include "actors/adapters/file/file_adapter.hpp"
#include "actors/adapters/folder/local_folder.hpp"
#include "runtime/integration/hub/outbound/lane.hpp"
#include "tests/actor/adapters/adapter_fixture.hpp"
#include "tests/actor/adapters/file/test_clock.hpp"
#include "tests/actor/adapters/notice_board.hpp"
#include "tests/unit/integration/hub/lane_lab.hpp"

namespace mainstay::adapters {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class DoubtfulFilesTest : public FolderTest {
 protected:
  DoubtfulFilesTest() { restart(); }
  void restart(std::size_t file_bytes_max = 20, bool final_line_break = true) {
    FileAdapterOptions options;
    options.in.push_back({"order", "*.csv", "", {}});
    options.in[0].form.format = FileFormat::csv;
    options.in[0].final_line_break = final_line_break;
    options.observe.push_back({"stock", "levels", "*.csv", "", true, options.in[0].form});
    options.observe[0].form.whole = false;
    options.source.file_bytes_max = file_bytes_max;
    adapter_.emplace(std::make_unique<LocalFolder>(root_), clock_, std::move(options));
    board_.connect(*adapter_);
  }
  std::size_t messages_after(int seconds) {
    inbox_.drain(*adapter_);
    clock_.now += std::chrono::seconds{seconds};
    inbox_.drain(*adapter_);
    return inbox_.order.size();
  }
  // Delivers a file, and returns its only message.
  integration::RawMessage message_of(const std::string& content) {
    write("in/a.csv", content);
    inbox_.drain(*adapter_);
    clock_.now += std::chrono::seconds{2};
    const integration::Page page = adapter_->fetch(inbox_.position, 10).value();
    inbox_.commit(page);
    EXPECT_TRUE(adapter_->acknowledge(page.position));
    return page.messages.at(0);
  }

  TestClock clock_;
  NoticeBoard board_;
  std::optional<FileAdapter> adapter_;
  Inbox inbox_;
};

TEST_F(DoubtfulFilesTest, AFileWithoutAFinalLineBreakIsHeldUntilThatFormIsDeclared) {
  const integration::RawMessage broken = message_of("qty\n12");
  EXPECT_EQ(adapter_->missing_for(broken).value().setting, "settings.in.final_line_break");
  const integration::RawMessage complete = message_of("qty\n1250\r\n\x1a");
  EXPECT_FALSE(adapter_->missing_for(complete));
  EXPECT_NE(broken.subject, complete.id) << "the complete file must not wait behind it";
  restart(20, false);
  EXPECT_FALSE(adapter_->missing_for(broken));
  EXPECT_TRUE(adapter_->decode(broken));
  EXPECT_FALSE(adapter_->missing_for(message_of("qty\n7")));
  EXPECT_THAT(board_.all, IsEmpty());
}

TEST_F(DoubtfulFilesTest, AnEmptyFileIsOnlyADeadLetter) {
  adapter_.reset();
  const auto adapter = make_file_adapter(context(
      R"({"arrival":"rename","in":[{"type":"a","pattern":"*","format":"json","split":"row"}]})"));
  board_.connect(dynamic_cast<integration::ExtendedAdapter&>(**adapter));
  write("in/a.json", "");
  inbox_.drain(**adapter);
  EXPECT_THAT(inbox_.order, ElementsAre("a.json"));
  EXPECT_EQ(names("quarantine").size(), 2u) << "the file and its reason";
  EXPECT_THAT(board_.all, IsEmpty());
}

TEST_F(DoubtfulFilesTest, AQuotedCellWithSeveralLinesIsOneValue) {
  restart(100);
  write_aged("in/b.csv", "order,items,qty\nS2,\"A,6\nB,8\",3\n", 60);
  EXPECT_EQ(messages_after(2), 1u);
  EXPECT_THAT(board_.all, IsEmpty());
}

TEST_F(DoubtfulFilesTest, ANewlyQuarantinedFileIsReportedUntilItLeaves) {
  write("quarantine/old.0123456789abcdef.csv", "");
  write("in/a.csv", std::string(30, '\n'));
  messages_after(2);
  write("in/a.csv", "qty\n1\n");
  restart();
  EXPECT_EQ(messages_after(9), 2u);
  const std::string file = "quarantine/" + names("quarantine").at(0);
  EXPECT_THAT(board_.all, ElementsAre("quarantined " + file));
  std::filesystem::remove(root_ / file);
  messages_after(9);
  EXPECT_THAT(board_.all, IsEmpty());
}

TEST_F(DoubtfulFilesTest, ALinkIsReportedUntilItIsRemoved) {
  write("export.csv", "qty\n1\n");
  messages_after(0);
  std::filesystem::create_symlink(root_ / "export.csv", root_ / "in/a.csv");
  EXPECT_EQ(messages_after(2), 0u);
  EXPECT_THAT(board_.all, ElementsAre("not_a_file in/a.csv"));
  std::filesystem::remove(root_ / "in/a.csv");
  restart();
  messages_after(0);
  EXPECT_THAT(board_.all, IsEmpty());
}

TEST_F(DoubtfulFilesTest, WaitingFilesAreCounted) {
  for (const char* name : {"in/a.csv", "in/b.csv", "in/c.csv"}) write(name, "qty\n1\n");
  messages_after(0);
  clock_.now += Millis{2'000};
  ASSERT_TRUE(adapter_->fetch("", 1));
  EXPECT_EQ(adapter_->exchange_files()->waiting(), 2u);
  messages_after(0);
  EXPECT_EQ(adapter_->exchange_files()->waiting(), 0u);
}

TEST_F(DoubtfulFilesTest, AFileThatMayHaveBeenCollectedBeforeIsHeld) {
  struct Hub : integration::LaneTest {
    void TestBody() override {}
  };
  for (const std::string done : {"", "done"}) {
    std::filesystem::remove_all(root_ / "out");
    Hub hub;
    hub.definition.kind = "file";
    hub.definition.settings = json::Value::object({{"done_directory", json::Value::string(done)}});
    hub.definition.capabilities = describe_file_adapter(hub.definition.settings);
    hub.definition.effects.lanes = 1;
    hub.order("A");
    hub.order("B");
    hub.export_all();
    hub.leave_sent("ship/A/1");
    FileAdapterOptions options;
    options.out.push_back({hub.effect("ship/A/1", "/type"), "{key}", {"out", done}, {}});
    FileAdapter adapter{std::make_unique<LocalFolder>(root_), clock_, std::move(options)};
    integration::Lane lane{hub.definition, hub.epoch, 0, adapter, hub.cluster, hub.random};
    for (int i = 0; i < 10; ++i) ASSERT_TRUE(lane.step());
    EXPECT_EQ(names("out").size(), done.empty() ? 1U : 2U);
    EXPECT_EQ(hub.effect("ship/A/1", "/state"), done.empty() ? "parked" : "acknowledged");
  }
}

}  // namespace
}  // namespace mainstay::adapters
