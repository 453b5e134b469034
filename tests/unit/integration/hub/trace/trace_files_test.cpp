#include "runtime/integration/hub/trace/trace_files.hpp"

#include "runtime/integration/extended_adapter.hpp"
#include "tests/unit/integration/hub/lane_lab.hpp"

namespace mainstay::integration {
namespace {

struct TraceFilesTest : LaneTest {
  TraceFilesTest() {
    counterpart.answer = [](const Effect&) {
      return EffectResult::done(json::parse(R"({"file":"out/a"})").value());
    };
    order("A");
    run();
  }
  void leave(std::string_view path, LeftFiles files) {
    PathRow row = path_of(cluster.state, definition, path, cluster.wall());
    row.files = std::move(files);
    cluster.run(record::single(put_path(row)));
  }
  TraceSummary trace(const std::string& key) {
    const Definitions definitions{{std::make_shared<AdapterDefinition>(definition)}, {}, {}};
    LetterIndex letters;
    return summarize_trace(
        {cluster.state, definitions, letters, cluster.wall(), {{"erp", {}}}},
        [](std::string_view) { return true; }, key);
  }
};

TEST_F(TraceFilesTest, AnUnknownNumberMayBeInAnUnreadFile) {
  EXPECT_TRUE(trace("B").complete);
  leave(source_path, {1, 0, {"in/b"}, ""});
  EXPECT_FALSE(trace("B").complete);
  EXPECT_EQ(trace("B").verdict.reason.code, "file_unread");
  EXPECT_EQ(trace("A").verdict.status, "done");
}

TEST_F(TraceFilesTest, AnUnknownNumberMayBeInAQuarantinedFile) {
  LetterRow letter;
  letter.adapter = "erp", letter.direction = "in", letter.id = "b.csv";
  letter.content_type = unreadable_content, letter.body = "b.csv: open quote";
  cluster.put(hub::letters, "erp/in/b.csv", json::to_text(to_value(letter)));
  EXPECT_EQ(trace("B").verdict.reason.code, "letter_unsearched");
}

TEST_F(TraceFilesTest, AnOverdueFileIsNotDelivered) {
  const std::pair<LeftFiles, const char*> cases[] = {{{1, 0, {"out/a"}, ""}, "done"},
                                                     {{1, 1, {"out/a"}, ""}, "blocked"},
                                                     {{1, 1, {"out/b"}, ""}, "done"},
                                                     {{2, 2, {"out/b"}, ""}, "unknown"}};
  for (const auto& [files, status] : cases) {
    leave(lane_path(0), files);
    EXPECT_EQ(trace("A").verdict.status, status);
  }
}

}  // namespace
}  // namespace mainstay::integration
