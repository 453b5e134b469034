#include "runtime/tool/cli/spelling.hpp"

#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(Spelling, NamesTheNearCommandOrOption) {
  const std::vector<std::pair<std::vector<std::string>, std::string>> cases{
      {{"stauts"}, "unknown command 'stauts'. Did you mean 'status'?"},
      {{"--json", "coll", "list"}, "unknown command 'coll'. Did you mean 'collection'?"},
      {{"--endpoint", "a:1", "membr", "list"}, "Did you mean 'member'?"},
      {{"collection", "lst"}, "unknown command 'collection lst'. Did you mean 'collection list'?"},
      {{"list", "orders", "--limti", "5"}, "unknown option '--limti'. Did you mean '--limit'?"},
      {{"flow", "status", "--endpont=a:1"}, "Did you mean '--endpoint'?"},
      {{"rollback"}, "unknown command 'rollback'. Did you mean 'upgrade rollback'?"},
      {{"show"},
       "Did you mean 'collection show' or 'certs show' or 'retention show' or 'conflict show' or "
       "'actor show'?"},
      {{"upgrade", "rolback"}, "Did you mean 'upgrade rollback'?"},
      {{"upgrade", "back", "--dryrun"}, "Did you mean '--dry-run'?"},
      {{"help", "backup", "lst"}, "Did you mean 'backup list'?"},
      {{"xyzzy"}, "unknown command 'xyzzy'. Run `mainstay help --all` to list the commands"}};
  for (const auto& [arguments, expected] : cases) {
    const Ran ran = run_tool(arguments);
    EXPECT_EQ(ran.code, 2);
    EXPECT_THAT(ran.err, HasSubstr(expected)) << testing::PrintToString(arguments);
  }
}

TEST(Spelling, OtherMistakesAreToldAsTheyAre) {
  EXPECT_THAT(run_tool({"get", "orders"}).err,
              testing::AllOf(HasSubstr("KEY"), Not(HasSubstr("unknown"))));
  EXPECT_THAT(run_tool({"put", "orders", "--", "--weird"}).err, Not(HasSubstr("unknown option")));
}

}  // namespace
}  // namespace mainstay::tool
