// An import position that release 0.5.1 saved must stay valid, for every kind of rejected line.
#include "runtime/tool/records/import_wording.hpp"

#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using namespace std::string_literals;

struct RecordedImport {
  std::string name, content;
  std::string last;  // The hash in the position file that release 0.5.1 wrote.
  std::vector<std::string> options = {};
};

using ImportWordingTest = ToolTest;

TEST_F(ImportWordingTest, PositionsHaveTheHashOfTheReleasedTool) {
  const RecordedImport imports[] = {
      {"encoding", "key,n,m\nA,1,x\nB,2,Gr\366\337e\nC,3,Gr\366\337e\n",
       "d27a38906f8276f721643a0f0482af35"},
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
    const std::string file = write_file(one.name, one.content);
    std::vector<std::string> arguments{"import", "orders", file, "--keep-going"};
    arguments.insert(arguments.end(), one.options.begin(), one.options.end());
    const Ran ran = tool(arguments);
    EXPECT_EQ(ran.code, 4) << one.name;
    EXPECT_THAT(read_file(file + ".import-position"), testing::HasSubstr(one.last))
        << "if this message was reworded, update import_wording.cpp: " << ran.err;
  }
}

}  // namespace
}  // namespace mainstay::tool
