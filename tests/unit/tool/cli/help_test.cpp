// Tests the help text and its examples, the aliases, and the errors for invalid command lines.
#include "runtime/tool/cli/help.hpp"

#include <set>

#include "runtime/tool/cli/examples.hpp"
#include "tests/unit/api/hub_rows.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using Arguments = std::vector<std::string>;

// Splits a line as a shell does, up to a redirection.
Arguments arguments_in(const std::string& line) {
  Arguments words(1);
  char quote = 0;
  for (const char c : line.substr(0, line.find(" >"))) {
    if (c == quote || (quote == 0 && (c == '\'' || c == '"')))
      quote = quote == 0 ? c : '\0';
    else if (c == ' ' && quote == 0)
      words.emplace_back();
    else
      words.back() += c;
  }
  return words;
}

// Parses the line, and returns the name of its command or the error message.
std::string parsed_as(const std::string& line) {
  std::stringstream unused;
  SeededRandom random{1};
  const World world{unused, unused, unused, {}, sys::system_clock(), random};
  const auto command = parse_command(arguments_in(line), world);
  return command ? *command : "error: " + command.error().message;
}

// Returns every runnable command, extracted from the bash completion script.
std::set<std::string> all_commands() {
  std::set<std::string> commands;
  std::istringstream script{run_tool({"completion", "bash"}).out};
  for (std::string line; std::getline(script, line);) {
    const std::size_t end = line.find("') words='--help");
    if (end == std::string::npos) continue;
    std::string path = line.substr(0, end).substr(line.find('/') + 1);
    std::replace(path.begin(), path.end(), '/', ' ');
    // Skip aliases. Their usage line shows the command's standard name instead.
    if (run_tool(arguments_in("help " + path)).out.starts_with("Usage: mainstay " + path))
      commands.insert(path);
  }
  return commands;
}

TEST(Help, EachCommandHasAnExampleThatParses) {
  const auto commands = all_commands();
  EXPECT_GT(commands.size(), 90U);
  for (const std::string& command : commands) {
    const std::string help = run_tool(arguments_in(command + " --help")).out;
    EXPECT_FALSE(examples_of(command).empty()) << command << ": add one to examples.cpp";
    for (const std::string& example : examples_of(command)) {
      EXPECT_EQ(parsed_as(example.substr(example.find(' ') + 1)), command) << example;
      EXPECT_THAT(help, HasSubstr("\n  " + example + "\n"));
    }
  }
  EXPECT_THAT(parsed_as("backup prune /mnt/backups"), HasSubstr("error: --keep is required"));
}

TEST(Help, EachCommandIsListedUnderATask) {
  const std::string overview = run_tool({"help", "--all"}).out,
                    reference = run_tool({"reference"}).out;
  EXPECT_THAT(overview, HasSubstr("\nBack up and restore:\n  backup "));
  for (const std::string& command : all_commands()) {
    EXPECT_THAT(overview, HasSubstr("\n  " + arguments_in(command).front() + " "))
        << "add it to the tasks in help.cpp";
    EXPECT_THAT(reference, HasSubstr("\n### mainstay " + command + "\n"));
  }
}

TEST(Help, TheOverviewListsOnlyTheEverydayCommands) {
  const std::string overview = run_tool({"--help"}).out;
  std::set<std::string> listed;
  for (const std::string& command : all_commands())
    if (const std::string name = arguments_in(command).front();
        overview.find("\n  " + name + " ") != std::string::npos)
      listed.insert(name);
  EXPECT_THAT(listed, testing::IsSupersetOf({"status", "doctor", "deploy", "backup", "upgrade"}));
  EXPECT_LE(listed.size(), 22U);
  EXPECT_THAT(overview, HasSubstr("`mainstay help --all`"));
}

TEST(Help, ValuesHaveNamesAndRangesInWords) {
  EXPECT_THAT(run_tool({"reference"}).out,
              AllOf(Not(HasSubstr("UINT")), Not(HasSubstr(" TEXT")), Not(HasSubstr("18446744")),
                    Not(HasSubstr("92233720"))));
  EXPECT_THAT(
      run_tool({"help", "list"}).out,
      AllOf(HasSubstr("Usage: mainstay list COLLECTION [OPTIONS]\n"), HasSubstr("--limit N "),
            HasSubstr("Minimum: 1. Default: `100`."), HasSubstr("--from VALUE ")));
  EXPECT_THAT(run_tool({"help", "import"}).out, HasSubstr("Range: 1 to 1000."));
  EXPECT_THAT(run_tool({"help", "restore", "cluster"}).out,
              AllOf(HasSubstr("Usage: mainstay restore cluster [OPTIONS]\n"),
                    HasSubstr("Number of the last log entry to restore.")));
}

TEST(Help, HelpAndVersionAreCommandsToo) {
  for (const std::string path : {"", "backup ", "backup run ", "upgrade back "}) {
    const Ran ran = run_tool(arguments_in(("help " + path).substr(0, path.size() + 4)));
    EXPECT_EQ(ran.code, 0) << ran.err;
    EXPECT_EQ(ran.out, run_tool(arguments_in(path + "--help")).out);
  }
  EXPECT_EQ(run_tool({"version"}).out, "1.2.3\n");
  EXPECT_EQ(run_tool({"version", "--json"}).out, "{\"version\":\"1.2.3\"}\n");
  for (const char* line : {"watch help version", "put c k version", "export help version"})
    EXPECT_EQ(parsed_as(line), arguments_in(line).front()) << "they are still valid arguments";
}

TEST(Help, ReleasedNamesAreAliases) {
  const std::pair<const char*, const char*> names[] = {
      {"upgrade back", "upgrade rollback"},
      {"token delete abc", "token revoke"},
      {"drill moment --from r --identity k", "drill pitr"},
      {"restore take-over", "restore resume"},
      {"flow trust wms", "flow end-verification"},
      {"delete c k --plan", "delete"},
      {"backup run --increment", "backup run"},
      {"backup verify r --identity k --set full-1", "backup verify"},
      {"backup verify r --identity k --backup full-1", "backup verify"}};
  for (const auto& [line, command] : names) EXPECT_EQ(parsed_as(line), command) << line;
  EXPECT_THAT(run_tool({"help", "token", "revoke"}).out,
              AllOf(HasSubstr("Alias: `mainstay token delete`."), HasSubstr("--plan")));
}

using AliasTest = ToolTest;

TEST_F(AliasTest, ADryRunChangesNothing) {
  EXPECT_EQ(ok({"put", "orders", "A-1", "1", "--dry-run"}), "would create orders/A-1\n");
  EXPECT_EQ(tool({"get", "orders", "A-1"}).code, 3);
  api::fill_services(node_.backend);
  EXPECT_THAT(ok({"backup", "run", "backup", "--differential", "--dry-run"}),
              HasSubstr("a differential backup"));
}

// `upgrade rollback` is an alias of `upgrade back`, and the API has only the path /v1/upgrade/back.
TEST_F(AliasTest, RollbackReachesTheApi) {
  const Ran rollback = tool({"upgrade", "rollback"});
  EXPECT_THAT(rollback.err, AllOf(HasSubstr("upgrade"), Not(HasSubstr("/v1/"))));
  EXPECT_EQ(rollback.err, tool({"upgrade", "back"}).err);
}

TEST(UsageError, SaysWhatIsWrongAndWhereTheHelpIs) {
  const std::pair<const char*, const char*> cases[] = {
      {"backup", "a command is required. Run `mainstay backup --help` for usage"},
      {"get orders", "the argument KEY is required. Run `mainstay get --help` for usage"},
      {"get orders k more", "unexpected argument: more"},
      {"list orders --limit 0", "--limit: 0 is not a whole number of 1 or more"},
      {"bench load --keys 0", "--keys: 0 is not a whole number of 1 or more"},
      {"list orders --limit", "--limit needs a value"},
      {"import c f --batch 1001", "--batch: 1001 is not a number from 1 to 1000"},
      {"torture --minutes 0", "--minutes: 0 is not a number from 0.1 to 100000. Run"},
      {"get c k --level best", "--level: best is not one of {linearizable,local}"},
      {"backup run --full --differential", "--full cannot be used with --differential"}};
  for (const auto& [line, message] : cases) {
    const Ran ran = run_tool(arguments_in(line));
    EXPECT_EQ(ran.code, 2) << line;
    EXPECT_THAT(ran.err, HasSubstr(message));
  }
}

}  // namespace
}  // namespace mainstay::tool
