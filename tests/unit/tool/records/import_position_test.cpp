// Tests the saved position of an import. One that an earlier release saved must stay valid, for
// every kind of rejected line.
#include "runtime/tool/records/import_position.hpp"

#include <filesystem>

#include <fmt/format.h>

#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using namespace std::string_literals;
using testing::AllOf;
using testing::HasSubstr;

struct RecordedImport {
  std::string name, content;
  std::string last;  // The hash in the position file that release 0.5.1 wrote.
  std::vector<std::string> options = {};
};

struct ReleasedPositionTest : ToolTest {
  // Gives the saved position of the file the released format, with this hash.
  void make_released(const std::string& name, const std::string& last) {
    const std::string saved = name + ".import-position";
    const ImportPosition at = parse_position(read_file(path(saved)), "orders").value();
    write_file(saved,
               fmt::format(R"({{"collection":"orders","bytes":9,"lines":{},"items":{},"last":"{}",)"
                           R"("refused":{},"cluster":"{}","began":{},"ended":0}})",
                           at.lines, at.items, last, at.refused, at.cluster, at.began));
  }
};

TEST_F(ReleasedPositionTest, AnImportResumesAfterRejectedLines) {
  const RecordedImport imports[] = {
      {"open-quote", "key,n,m\nA,1,x\nB,2,\"x\n", "9934e85c1680171ee56c6bf99484cf42"},
      {"after-quote", "key,n,m\nA,1,x\nB,2,\"x\"y\nC,3,z\n", "e77ee265634e75b0a7824adbc879c378"},
      {"zero-byte", "key,n,m\nA,1,x\nB,2,some text with a zero byte \000 in it\n"s,
       "1ae7f4f289e8ebab2f6ea030e608df36"},
      {"one-field", "key,n,m\nA,1,x\nB\nC,3,z\nD,4,z\n", "555d7d6eeb85c7dbd09e305e51e8399d"},
      {"more-fields", "key,n,m\nA,1,x\nB,2,x,y\nC,3,z\nD,4,z\n",
       "04f400c9e9f26bc2aae65e5c947607e0"},
      {"decimal-mark",
       "key,n,m\nA,1,x\nB,many,x\n",
       "13b68a7634e5b4ca4ecc5cbec1ef37c6",
       {"--as-json", "n", "--decimal", "comma"}},
      {"ambiguous",
       "key,n,m\nA,1,x\nB,\"1,234\",x\n",
       "befb9bddf5f353462f6af875cc21b401",
       {"--as-json", "n"}},
      {"shortened-value",
       "key,n,m\nA,1,x\nB,1.23457E+11,x\n",
       "52cfdf402a0e6bf9920134a54a978039",
       {"--as-json", "n"}},
      {"not-json",
       "key,n,m\nA,1,x\nB,many,x\n",
       "ff26871a4c3f26b9d556c1e81776576a",
       {"--as-json", "n"}},
      {"shortened-key", "key,n,m\nA,1,x\n1.23457E+11,2,x\n", "f1c09dbd9e8ddb3b4bbd9749c055018a"},
      {"totals", "key,n,m\nA,1,x\nTotal,1,\n", "715b705c4858e86a983f5f304e8a9e7b"},
      {"large", R"({"key":"A","n":")" + std::string(5 << 20, 'x') + "\"}\n{\"key\":\"B\"}\n",
       "d3bbbd526ac3326bdabf51275ba0f771"},
  };
  for (const RecordedImport& one : imports) {
    std::vector<std::string> arguments{"import", "orders", write_file(one.name, one.content),
                                       "--keep-going"};
    arguments.insert(arguments.end(), one.options.begin(), one.options.end());
    EXPECT_EQ(tool(arguments).code, 4) << one.name;
    make_released(one.name, one.last);
    const bool is_json = one.content.starts_with('{');
    write_file(one.name, one.content + (is_json ? R"({"key":"Z"})" : "Z,1," + one.name));
    EXPECT_THAT(ok(arguments), HasSubstr("imported 1 into orders, 0 were there")) << one.name;
    // The next file may give the column another type.
    for (const char* key : {"A", "B", "C", "D", "Z"}) tool({"delete", "orders", key});
  }
}

// The hash is that of release 0.8.0 for these two lines.
TEST_F(ReleasedPositionTest, TheHashOfValidLinesIsTheReleasedOne) {
  const std::string file = write_file("a.csv", "key,n\nA,1\nB,2\n");
  ok({"import", "orders", file, "--as-json", "n"});
  make_released("a.csv", "bcd9d220ce643a7701cdcaa0a7dcdb2a");
  ok({"put", "orders", "A", R"({"n":5})"});
  write_file("a.csv", "key,n\nA,1\nB,3\nC,3\n");
  EXPECT_THAT(tool({"import", "orders", file, "--as-json", "n"}).err, HasSubstr("has changed"));
  write_file("a.csv", "key,n\nA,1\nB,2\nC,3\n");
  ok({"import", "orders", file, "--as-json", "n"});
  EXPECT_EQ(ok({"export", "orders", "--format", "csv"}), "key,n\nA,5\nB,2\nC,3\n");
}

TEST_F(ReleasedPositionTest, AnEditedRecordDoesNotStopAFileWithATotal) {
  const std::string rows = "key,name,n\nA,Bolt,1\nB,Nut,2\nTotal,,3\n";
  const std::string file = write_file("a.csv", rows);
  ok({"import", "orders", file});
  make_released("a.csv", "0");
  ok({"put", "orders", "A", R"({"n":5})"});
  write_file("a.csv", "key,name,n\nX,Bolt,1\nB,Nut,2\nTotal,,3\nC,Pin,4\n");
  EXPECT_THAT(tool({"import", "orders", file}).err, HasSubstr("has changed"));
  write_file("a.csv", rows + "C,Pin,4\n");
  EXPECT_THAT(ok({"import", "orders", file}), HasSubstr("imported 1"));
  EXPECT_EQ(ok({"get", "orders", "A"}), "{\"n\":5}\n");
}

TEST_F(ReleasedPositionTest, ALineThatWasRejectedMayHaveBecomeValid) {
  const std::string file = write_file("a.csv", "key,n\nA,1\nB,x\n");
  EXPECT_EQ(tool({"import", "orders", file, "--as-json", "n", "--keep-going"}).code, 4);
  make_released("a.csv", "0");
  write_file("a.csv", "key,n\nA,1\nB,.5\nC,3\n");
  const Ran ran = tool({"import", "orders", file, "--as-json", "n"});
  EXPECT_THAT(ran.out, HasSubstr("imported 1"));
  EXPECT_THAT(ran.err, HasSubstr("does not match line 3"));
}

TEST(ImportPosition, ComesBack) {
  ImportPosition position;
  position.lines = 3;
  position.items = 2;
  position.last = "ab";
  const auto read = parse_position(to_text(position, "c"), "c").value();
  EXPECT_EQ(read.lines, 3U);
  EXPECT_FALSE(read.has_old_hash);
  EXPECT_EQ(read.last, "ab");
  EXPECT_EQ(parse_position(to_text(position, "c"), "d").error().code, Errc::conflict);
  EXPECT_EQ(parse_position("junk", "c").error().code, Errc::corrupt);
}

using PositionTest = ToolTest;

TEST_F(PositionTest, EachCollectionHasItsOwnPosition) {
  const std::string file = write_file("a.csv", "key,name,price\nA,Bolt,2\n");
  ok({"collection", "declare", "prices"});
  ok({"import", "orders", file, "--columns", "name"});
  ok({"import", "prices", file, "--columns", "price"});
  EXPECT_EQ(ok({"get", "prices", "A"}), "{\"price\":\"2\"}\n");
  for (const std::string name : {"orders", "prices"}) {
    ok({"put", name, "A", "1"});
    EXPECT_THAT(tool({"import", name, file}).err, HasSubstr("changed afterwards"));
  }
}

TEST_F(PositionTest, DeletingTheFirstPositionRestartsTheImportIntoAnyCollection) {
  const std::string file = write_file("a.csv", "key,n\nA,1\n");
  ok({"collection", "declare", "rehearsal"});
  ok({"import", "rehearsal", file});
  ok({"import", "orders", file, "--restart"});
  write_file("a.csv", "key,n\nA,2\n");
  std::filesystem::remove(file + ".import-position");
  ok({"import", "orders", file});
  EXPECT_EQ(ok({"get", "orders", "A"}), "{\"n\":\"2\"}\n");
}

TEST_F(PositionTest, AnUnfinishedImportIsNotResumedInAnotherCollection) {
  const std::string file = write_file("a.csv", "key,n\nA,1\nB,2\n");
  write_file("a.csv.import-position", to_text(ImportPosition{.lines = 2, .items = 1}, "parts"));
  const Ran ran = tool({"import", "orders", file});
  EXPECT_EQ(ran.code, 4);
  EXPECT_THAT(ran.err, HasSubstr("cannot resume"));
}

TEST_F(PositionTest, ARepeatedImportWithOtherOptionsIsNoSuccess) {
  const std::string file = write_file("a.csv", "key,name,price\nA,Bolt,2\n");
  for (int run = 0; run < 2; ++run) ok({"import", "orders", file, "--columns", "name"});
  for (const Ran& ran :
       {tool({"import", "orders", file, "--dry-run"}), tool({"import", "orders", file})}) {
    EXPECT_EQ(ran.code, 4);
    EXPECT_THAT(ran.err, AllOf(HasSubstr("line 2"), HasSubstr("--restart")));
  }
  ok({"import", "orders", file, "--restart"});
  EXPECT_EQ(ok({"get", "orders", "A"}), "{\"name\":\"Bolt\",\"price\":\"2\"}\n");
}

}  // namespace
}  // namespace mainstay::tool
