// Checks that each rule reports a sample that violates it, and accepts a similar valid sample.
#include "tests/tidy/rules.hpp"

#include <fstream>
#include <functional>
#include <ostream>
#include <sstream>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace mainstay::tidy {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

const Table layers = parse_table(R"(
# a comment
schemas      :
runtime/base :
runtime/sys  : runtime/base
runtime/sys/inner : runtime/base
runtime/replication/wire : runtime/base schemas
runtime/tool : runtime/sys/*
actors/kit   : runtime/base
actors/<x>   : runtime/base runtime/sys actors/kit
actors/node  : runtime/base actors/*
tests        : *
)");

const Table doors = parse_table(R"(
caf/       : actors/* runtime/daemon
lmdb.h     : runtime/replication/store
random     : runtime/sys
boost/asio : runtime/net/http
curl/      :
)");

struct Sample {
  std::string rule;  // The rule that must be reported, or empty if the sample is valid.
  std::string path;
  std::string text;
};

std::ostream& operator<<(std::ostream& out, const Sample& sample) {
  return out << sample.rule << " in " << sample.path << ": " << sample.text;
}

std::vector<std::string> rules_found(const Sample& sample) {
  const SourceFile file = make_source(sample.path, sample.text);
  std::vector<std::string> found;
  const auto take = [&](const Findings& findings) {
    for (const Finding& finding : findings) found.push_back(finding.rule);
  };
  take(check_layers(file, layers));
  take(check_doors(file, doors, layers));
  take(check_example_adapter(file, {"runtime/base/json.hpp"}));
  take(check_words(file));
  take(check_shape(file));
  take(check_catches(file));
  take(check_usings(file));
  return found;
}

class PlantedSample : public testing::TestWithParam<Sample> {};

TEST_P(PlantedSample, IsFoundAndNothingElse) {
  if (GetParam().rule.empty())
    EXPECT_THAT(rules_found(GetParam()), IsEmpty());
  else
    EXPECT_THAT(rules_found(GetParam()), ElementsAre(GetParam().rule));
}

INSTANTIATE_TEST_SUITE_P(
    Layers, PlantedSample,
    testing::Values(
        Sample{"layers", "runtime/base/a.cpp", "#include \"runtime/sys/clock.hpp\"\n"},
        Sample{"layers", "runtime/sys/a.cpp", "  #include \"schemas/log.capnp.h\"\n"},
        Sample{"layers", "runtime/base/a.cpp", "#include \"checksum.hpp\"\n"},
        Sample{"layers", "runtime/new/a.cpp", "#include \"runtime/base/log.hpp\"\n"},
        Sample{"layers", "runtime/sys/a.cpp", "#include \"actors/kit/kit.hpp\"\n"},
        Sample{"layers", "actors/kit/a.cpp", "#include \"actors/gateway/gateway_api.hpp\"\n"},
        Sample{"layers", "actors/gateway/a.cpp", "#include \"actors/replica/replica.hpp\"\n"},
        Sample{"layers", "actors/node/a.cpp", "#include \"runtime/sys/clock.hpp\"\n"},
        Sample{"layers", "runtime/sys/inner/a.cpp", "#include \"runtime/sys/clock.hpp\"\n"},
        Sample{"layers", "actors/gateway/a.cpp", "#include \"runtime/sys/inner/b.hpp\"\n"},
        Sample{"", "actors/gateway/a.cpp", "#include \"runtime/sys/no_row/b.hpp\"\n"},
        Sample{"", "runtime/tool/a.cpp", "#include \"runtime/sys/inner/b.hpp\"\n"},
        Sample{"", "actors/node/a.cpp", "#include \"actors/replica/effects.hpp\"\n"},
        Sample{"", "actors/gateway/a.cpp", "#include \"actors/replica/replica_api.hpp\"\n"},
        Sample{"", "actors/gateway/a.cpp", "#include \"actors/gateway/batch.hpp\"\n"},
        Sample{"", "runtime/sys/a.cpp", "#include \"runtime/base/log.hpp\"\n"},
        Sample{"", "runtime/base/a.cpp", "// #include \"runtime/sys/clock.hpp\"\n"},
        Sample{"", "tests/unit/base/a.cpp", "#include \"runtime/sys/clock.hpp\"\n"}));

INSTANTIATE_TEST_SUITE_P(
    Doors, PlantedSample,
    testing::Values(Sample{"doors", "runtime/base/a.cpp", "#include <caf/all.hpp>\n"},
                    Sample{"doors", "runtime/base/a.cpp", "#include <lmdb.h>\n"},
                    Sample{"doors", "actors/kit/a.cpp", "#include <random>\n"},
                    Sample{"doors", "actors/kit/a.cpp", "#include <boost/asio.hpp>\n"},
                    Sample{"doors", "actors/kit/a.cpp", "#include <boost/asio/ip/tcp.hpp>\n"},
                    Sample{"doors", "runtime/net/http/a.cpp", "#include <curl/curl.h>\n"},
                    Sample{"doors", "runtime/sys/inner/a.cpp", "#include <random>\n"},
                    Sample{"", "runtime/sys/no_row/a.cpp", "#include <random>\n"},
                    Sample{"", "runtime/net/http/a.cpp", "#include <boost/asio.hpp>\n"},
                    Sample{"", "actors/kit/a.cpp", "#include <caf/all.hpp>\n"},
                    Sample{"", "runtime/base/a.cpp", "#include <random_other.hpp>\n"},
                    Sample{"", "tests/unit/a.cpp", "#include <lmdb.h>\n"}));

INSTANTIATE_TEST_SUITE_P(
    ExampleAdapter, PlantedSample,
    testing::Values(
        Sample{"supported", "actors/adapters/tryton/a.cpp", "#include \"runtime/base/url.hpp\"\n"},
        Sample{"supported", "actors/adapters/tryton/a.cpp",
               "#include \"actors/adapters/http/b.hpp\"\n"},
        Sample{"", "actors/adapters/tryton/a.cpp", "#include \"runtime/base/json.hpp\"\n"},
        Sample{"", "actors/adapters/tryton/a.cpp", "#include \"actors/adapters/tryton/b.hpp\"\n"},
        Sample{"", "actors/adapters/tryton/a.cpp", "#include <string>\n"},
        Sample{"", "actors/adapters/http/a.cpp", "#include \"runtime/base/url.hpp\"\n"}));

INSTANTIATE_TEST_SUITE_P(
    Words, PlantedSample,
    testing::Values(
        Sample{"sleep", "tests/a.cpp", "std::this_thread::sleep_for(1s);\n"},
        Sample{"sleep", "actors/kit/a.cpp", "  usleep(10);\n"},
        Sample{"infinite", "actors/kit/a.cpp", "request(x, infinite, y);\n"},
        Sample{"captures", "actors/kit/a.cpp", "auto f = [=] { g(); };\n"},
        Sample{"captures", "actors/kit/a.cpp", "auto f = [&, x] { g(); };\n"},
        Sample{"clock", "actors/kit/a.cpp", "auto now = steady_clock::now();\n"},
        Sample{"clock", "runtime/net/http/a.cpp", "auto now = std::chrono::system_clock::now();\n"},
        Sample{"random", "runtime/base/a.cpp", "random_device source;\n"},
        Sample{"random", "tests/a.cpp", "int x = rand();\n"},
        Sample{"skipped", "tests/a.cpp", "  GTEST_SKIP();\n"},
        Sample{"unfinished", "runtime/base/a.cpp",
               "// TO"
               "DO write this\n"},
        Sample{"unfinished", "docs/a.md",
               "FIX"
               "ME\n"},
        Sample{"", "runtime/sys/a.cpp", "auto now = steady_clock::now();\n"},
        Sample{"", "runtime/sys/a.cpp", "std::random_device source;\n"},
        Sample{"", "runtime/base/a.cpp", "// never usleep( in here: [=] std::rand\n"},
        Sample{"", "runtime/base/a.cpp", "auto f = [=] { g(\"sleep_for\"); };\n"},
        Sample{"", "actors/kit/a.cpp", "auto f = [&x, y] { infinite_loops(); operand(); };\n"},
        Sample{"", "bench/a.cpp", "auto now = steady_clock::now();\n"}));

INSTANTIATE_TEST_SUITE_P(
    Shape, PlantedSample,
    testing::Values(Sample{"shape", "runtime/base/a.cpp", "int a;"},
                    Sample{"shape", "runtime/base/a.cpp", "\tint a;\n"},
                    Sample{"shape", "runtime/base/a.hpp", "// What it is.\nint a();\n"},
                    Sample{"shape", "runtime/base/a.cpp", std::string(141, 'a') + "\n"},
                    Sample{"shape", "tests/a.py",
                           [] {
                             std::string long_file;
                             for (int line = 0; line < 601; ++line) long_file += "x = 1\n";
                             return long_file;
                           }()},
                    Sample{"", "runtime/base/a.hpp", "// What it is.\n#pragma once\n"},
                    Sample{"", "runtime/base/a.cpp", "// " + std::string(130, 'a') + "\n"},
                    Sample{"", "docs/a.md",
                           "| a table |\twith a very long line" + std::string(200, ' ') + "|\n"}));

INSTANTIATE_TEST_SUITE_P(
    Catches, PlantedSample,
    testing::Values(
        Sample{"catches", "runtime/base/a.cpp", "try { f(); } catch (...) {\n}\n"},
        Sample{"catches", "tests/a.cpp",
               "try { f(); } catch (...) { if (x) { y(); } return false; /* throw */ }\n"},
        Sample{"", "runtime/base/a.cpp", "try { f(); } catch (...) { clean_up(); throw; }\n"},
        Sample{"", "runtime/base/a.cpp",
               "try { f(); } catch (...) { return fail(Errc::internal, \"x\"); }\n"},
        Sample{"", "runtime/base/a.cpp", "try { f(); } catch (const Error&) {\n}\n"},
        Sample{"using", "tests/a.cpp", "using record::Commit;\nCommits all;  // no Commit\n"},
        Sample{"", "tests/a.cpp", "using record::Commit;\nCommit one;\n"},
        Sample{"", "tests/a.hpp", "// What for.\n#pragma once\nusing record::Commit;\n"}));

TEST(Blanking, KeepsLinesAndColumnsAndTakesOnlyCommentsAndLiterals) {
  const SourceFile file =
      make_source("a.cpp",
                  "int a = 1'000; // one\nauto s = \"x\\\"y\"; /* two\nlines */ f('\\'');\n"
                  "auto r = R\"q(raw \" )\")q\"; g();\n");
  EXPECT_THAT(file.code,
              ElementsAre("int a = 1'000;       ", "auto s = \"    \";       ", "         f('  ');",
                          "auto r = " + std::string(15, ' ') + "; g();"));
}

// --- rules about the tree ---

Tree tree_of(std::vector<std::pair<std::string, std::string>> files) {
  Tree tree;
  for (auto& [path, text] : files) tree.push_back(make_source(path, text));
  std::sort(tree.begin(), tree.end(),
            [](const SourceFile& a, const SourceFile& b) { return a.path < b.path; });
  return tree;
}

std::vector<std::string> paths(const Findings& findings) {
  std::vector<std::string> result;
  for (const Finding& finding : findings) result.push_back(finding.path);
  return result;
}

TEST(LayerOrder, PermitsOnlyTheSameAndEarlierLayers) {
  const auto faults_of = [](const std::string& row) {
    return check_layer_order(parse_table("runtime/a :\nruntime/b :\n" + row +
                                         "\nruntime/c : runtime/b/*\nactors/kit :\ntests : *"))
        .size();
  };
  EXPECT_EQ(faults_of("runtime/b/x : runtime/a runtime/a/* runtime/b runtime/b/y"), 0u);
  for (const char* row : {"runtime/b/x : runtime/c", "runtime/b/x : runtime/a runtime/c/hub",
                          "runtime/b/x : runtime/*", "runtime/b/x : *", "runtime/b/x : actors/kit",
                          "runtime/a/x : runtime/b"})
    EXPECT_EQ(faults_of(row), 1u) << row;
}

// Returns whether the project's own layers.txt lets a file of `folder` include one of `target`.
bool project_permits(const std::string& folder, const std::string& target) {
  std::ostringstream table;
  table << std::ifstream{"tests/tidy/layers.txt"}.rdbuf();
  const SourceFile file = make_source(folder + "/a.cpp", "#include \"" + target + "/b.hpp\"\n");
  return check_layers(file, parse_table(table.str())).empty();
}

TEST(ProjectLayers, KeepTheHubOutOfTheRuntime) {
  for (const char* folder :
       {"runtime/api", "runtime/operations/backup", "runtime/operations/events", "actors/backup",
        "actors/gateway", "actors/service_host", "actors/upgrade"})
    for (const char* target :
         {"runtime/integration", "runtime/integration/hub", "runtime/integration/mapping"})
      EXPECT_FALSE(project_permits(folder, target)) << folder << " includes " << target;
  EXPECT_TRUE(project_permits("runtime/integration/api", "runtime/api"));
  EXPECT_TRUE(project_permits("actors/adapter_host", "runtime/integration/hub/inbound"));
}

TEST(ProjectLayers, KeepTheEngineOutOfAdapters) {
  EXPECT_FALSE(project_permits("actors/adapters/file", "runtime/integration/hub"));
  EXPECT_FALSE(project_permits("actors/adapters/odbc", "runtime/integration/hub/letters"));
  EXPECT_TRUE(project_permits("actors/adapters/odbc", "runtime/integration"));
  EXPECT_TRUE(project_permits("actors/adapters/file", "runtime/integration/text"));
}

Findings kind_names_in(const char* path, const char* text) {
  return check_kind_names(
      tree_of({{"runtime/daemon/kinds.cpp", "kinds.add(\"file\", a);\nkinds.add(\"http\", b);\n"},
               {"actors/adapters/erp/erp.cpp", "kinds.add(\n    \"erp\", c);\n"},
               {path, text}}));
}

TEST(KindNames, AreFoundInTheLiteralsOfTheHub) {
  const Findings findings =
      kind_names_in("runtime/integration/hub/a.hpp", "f(\"a\");\n\nbool a = name == \"erp\";\n");
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings[0].line, 3u);
  for (const char* path : {"runtime/integration/hub/inbound/a.cpp", "runtime/integration/api/a.cpp",
                           "actors/adapter_host/a.cpp"})
    for (const char* text : {"f(kind != \"file\");\n", "f(\"applies only to http\");\n",
                             "f(R\"({\"kind\":\"erp\"})\");\n"})
      EXPECT_EQ(kind_names_in(path, text).size(), 1u) << path << ": " << text;
}

TEST(KindNames, AreNotConfusedWithOtherWords) {
  for (const char* text : {"// kind = \"erp\"\n", "#include \"runtime/net/http/message.hpp\"\n",
                           "http::get(\"http://a\");\n", "text_of(receipt, \"file\");\n",
                           "f(kind, \"the file is empty\");\n", "f(\"interpret\", \"ftp\");\n"})
    EXPECT_THAT(kind_names_in("runtime/integration/hub/a.cpp", text), IsEmpty()) << text;
  EXPECT_THAT(kind_names_in("actors/adapters/erp/a.cpp", "f(kind == \"erp\");\n"), IsEmpty());
}

TEST(TopLevel, IsClosed) {
  const Tree tree = tree_of(
      {{"README.md", ""}, {"notes.txt", ""}, {"utils/x.cpp", ""}, {"runtime/base/a.hpp", ""}});
  EXPECT_THAT(paths(check_top_level(tree)), ElementsAre("notes.txt", "utils/x.cpp"));
}

TEST(SourceMap, NeedsARowForEachFolder) {
  const Tree tree =
      tree_of({{"docs/architecture.md", "| `docs` | Not `runtime/a`. |\n| `runtime/` | Logic. |\n"},
               {".github/workflows/a.yml", ""},
               {"runtime/a/b/c.cpp", ""},
               {"tests/unit/a/c_test.cpp", ""}});
  EXPECT_THAT(paths(check_source_map(tree)),
              ElementsAre(".github", "runtime/a", "runtime/a/b", "tests", "tests/unit"));
  EXPECT_THAT(paths(check_source_map(tree_of({{"docs/a.md", ""}}))), ElementsAre("docs"));
}

TEST(SourceMap, NamesOnlyWhatExists) {
  const auto fault_of = [](const std::string& line) {
    std::string messages;
    for (const Finding& finding :
         check_source_map(tree_of({{"docs/architecture.md", "| `docs` | Pages. |\n" + line}})))
      messages += finding.message;
    return messages;
  };
  EXPECT_EQ(fault_of("See `docs/`, `docs/architecture.md`, `/v1/doctor` and `main`."), "");
  EXPECT_EQ(fault_of("| `gone` | Nothing. |"), "gone is not a folder");
  EXPECT_EQ(fault_of("| `docs` | Again. |"), "docs has a second row");
  EXPECT_EQ(fault_of("See `docs/gone.md`."), "docs/gone.md does not exist");
}

TEST(DeadFiles, AreThoseThatNoListNames) {
  const Tree tree = tree_of({{"runtime/base/CMakeLists.txt", "SOURCES used.cpp deep/inner.cpp"},
                             {"runtime/base/used.cpp", ""},
                             {"runtime/base/deep/inner.cpp", ""},
                             {"runtime/base/forgotten.cpp", ""}});
  EXPECT_THAT(paths(check_dead_files(tree)), ElementsAre("runtime/base/forgotten.cpp"));
}

TEST(ConsoleBlocks, AreRunOrListed) {
  const Tree tree =
      tree_of({{"docs/a.md", "text\n   ```console\n$ ls\n```\n"}, {"docs/b.md", "```cpp\n```\n"}});
  EXPECT_THAT(paths(check_console_blocks(tree, {})), ElementsAre("docs/a.md"));
  EXPECT_THAT(check_console_blocks(tree, parse_table("docs/a.md: run by docs_commands")),
              IsEmpty());
  EXPECT_THAT(
      paths(check_console_blocks(tree, parse_table("docs/a.md: x\ndocs/b.md: x\ndocs/c.md: x"))),
      ElementsAre("docs/b.md", "docs/c.md"));
}

TEST(Links, LeadSomewhere) {
  const Tree tree = tree_of(
      {{"docs/a.md", "[b](b.md) [top](../README.md) [web](https://x.org/y)\n[d](decisions/)\n"},
       {"docs/b.md", "[gone](gone.md#part) ok [f](../runtime/)"},
       {"docs/decisions/1.md", ""},
       {"README.md", ""}});
  const Findings findings = check_links(tree);
  EXPECT_THAT(paths(findings), ElementsAre("docs/b.md", "docs/b.md"));
  EXPECT_EQ(findings.at(0).line, 1u);
}

std::vector<std::string> texts(const Findings& findings) {
  std::vector<std::string> all;
  for (const Finding& finding : findings) all.push_back(to_string(finding));
  return all;
}

TEST(Links, NameHeadingsThatExist) {
  const Tree tree =
      tree_of({{"a.md",
                "# Top\n[1](#top) [2](b.md#1-run-ab_c-now) [3](b.md#twice-1) [4](b.md#sap--金蝶)\n"
                "[5](b.md#see-a) `[code](gone.md)`\n```\n[code](gone.md)\n```\n"
                "[6](#gone) [7](b.md#comment) [8](b.md#twice-2)\n"},
               {"b.md",
                "## 1. Run `a.b_c` now!\n## Twice\n### Twice\n## SAP · 金蝶\n## See [a](a.md)\n"
                "  ```sh\n# comment\n  ```\n"}});
  EXPECT_THAT(texts(check_links(tree)),
              ElementsAre("a.md:7: [links] no such heading: #gone",
                          "a.md:7: [links] no such heading: b.md#comment",
                          "a.md:7: [links] no such heading: b.md#twice-2"));
}

TEST(Terms, AreFoundInProseAlsoOverALineBreak) {
  const SourceFile page = make_source("docs/a.md", "# Counterparts\n\n`x` The node goes\n  on.\n");
  EXPECT_THAT(texts(check_terms(page)),
              ElementsAre("docs/a.md:1: [terms] 'counterparts': write external system",
                          "docs/a.md:3: [terms] 'goes on': write continue, or resume"));
}

TEST(Terms, AreAllowedInCodeLinkTargetsAndLongerWords) {
  const std::string text =
      "We recommend `mend` and ``a ` spoilt``, [see](b.md#counterpart-differs).\n"
      "Nodes go online and fall behind the leader.\n<!-- test: wait grep spoilt -->\n"
      "1. Step\n   ```console\n   taken back\n   ```\n";
  EXPECT_THAT(check_terms(make_source("docs/a.md", text)), IsEmpty());
  EXPECT_THAT(check_terms(make_source("runtime/a.cpp", "// counterpart\n")), IsEmpty());
}

Findings old_releases_in(const char* path, const char* text) {
  return check_old_releases(tree_of({{"tests/compat/released/0.7.0/commit", ""},
                                     {"tests/compat/released/0.7.0/options.txt", ""},
                                     {"tests/compat/released/0.9.0", ""},
                                     {path, text}}));
}

TEST(OldReleases, AreFoundInTheProseOfGuides) {
  EXPECT_THAT(
      texts(old_releases_in("docs/a.md", "# A\n\nUse release 0.7.0.\n\nRelease\n0.7 fails.\n")),
      ElementsAre("docs/a.md:6: [old releases] '0.7': move this to docs/upgrade-notes.md",
                  "docs/a.md:3: [old releases] '0.7.0': move this to docs/upgrade-notes.md"));
  for (const char* path : {"README.md", "README.zh-CN.md", "docs/upgrade.md", "docs/zh-CN/a.md"})
    EXPECT_EQ(old_releases_in(path, "从 0.7.0 起。\n").size(), 1u) << path;
}

TEST(OldReleases, AreFoundByTheirShortNames) {
  for (const char* text :
       {"Since 0.7, it works.\n", "Nodes of 0.7.x fail.\n", "It needs 0.7.\n", "在 0.7 中。\n"})
    EXPECT_EQ(old_releases_in("docs/a.md", text).size(), 1u) << text;
  EXPECT_THAT(old_releases_in("docs/benchmarks.md", "It takes 0.7 s.\n"), IsEmpty());
  EXPECT_EQ(old_releases_in("docs/benchmarks.md", "Release 0.7 and 0.7.0 differ.\n").size(), 2u);
}

TEST(OldReleases, IncludeNumberedClusterVersions) {
  EXPECT_THAT(texts(old_releases_in("docs/a.md", "# A\n\n- It needs cluster\n  version 4.\n")),
              ElementsAre("docs/a.md:3: [old releases] a cluster version: move this to "
                          "docs/upgrade-notes.md"));
  for (const char* text :
       {"Before the cluster had version 5.\n", "Cluster versions below 3 fail.\n",
        "需要集群版本 3。\n", "集群版本低于 4 时。\n"})
    EXPECT_EQ(old_releases_in("docs/a.md", text).size(), 1u) << text;
  EXPECT_THAT(old_releases_in("docs/a.md",
                              "## Raise the cluster version\n\n1. The cluster version rises.\n"
                              "2. The cluster keeps the record at version 2.\n"
                              "3. 提升集群版本。共 3 步。\n"),
              IsEmpty());
}

TEST(OldReleases, AreNotConfusedWithCodeOrOtherNumbers) {
  EXPECT_THAT(
      old_releases_in("docs/a.md",
                      "Release 0.9.0 takes 0.70 s or 10.7 s at 10.0.7.0, 0.7.0.1 or 10.7.0.\n"
                      "Release 0.70 runs `--to 0.7.0`, [see](0.7.0.md).\n"
                      "```sh\napt remove mainstay-0.7.0\n```\n"),
      IsEmpty());
}

TEST(OldReleases, AreAllowedInPagesAboutHistory) {
  for (const char* path : {"CHANGELOG.md", "docs/upgrade-notes.md", "docs/zh-CN/upgrade-notes.md",
                           "docs/formats/a.md", "tests/compat/README.md"})
    EXPECT_THAT(old_releases_in(path, "Release 0.7.0 differs.\n"), IsEmpty()) << path;
}

TEST(Evidence, NamesTestsThatExist) {
  const Tree tree =
      tree_of({{"docs/testing.md",
                "`Suite.There` and `Suite.Gone`\n`README.md`, `file.hpp`, `Suite.AlsoThere`, "
                "`Faults.test_it`"},
               {"tests/a_test.cpp",
                "TEST_F(Suite, There) {\n// TEST(Suite, Gone) {\nTEST(Suite, AlsoThere) "
                "{\nTEST(README, md) {\n"},
               {"tests/b_test.py", "class Faults(Base):\n    def test_it(self):\n"}});
  const Findings findings = check_evidence(tree);
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(to_string(findings[0]), "docs/testing.md:1: [evidence] there is no test Suite.Gone");
}

TEST(OldVersions, StayWhereLogsAreReplayed) {
  const Tree tree =
      tree_of({{"runtime/record/a.hpp",
                "inline constexpr ClusterVersion version_floor = 5;\n"
                "inline constexpr ClusterVersion old_version = 5;\n"
                "inline constexpr ClusterVersion new_version = 6;\n"},
               {"runtime/replication/store/a.cpp", "bool a = v < old_version;\n"},
               {"tests/unit/a.cpp", "bool a = v < old_version;\n"},
               {"runtime/api/a.cpp",
                "bool a = v < version_floor || v < new_version || bold_version;  // old_version\n"
                "bool b = v < record::old_version;\n"},
               {"actors/a/a.cpp", "constexpr record::ClusterVersion own_version = 2;\n"}});
  std::vector<std::string> places;
  for (const Finding& finding : check_old_versions(tree))
    places.push_back(finding.path + ":" + std::to_string(finding.line));
  EXPECT_THAT(places, testing::UnorderedElementsAre("runtime/api/a.cpp:2", "actors/a/a.cpp:1"));
}

TEST(Exceptions, TakeOneRuleFromOneFileAndMustBeNeeded) {
  const std::vector<std::pair<std::string, std::string>> files{
      {"bench/CMakeLists.txt", "a.cpp\n"},
      {"bench/a.cpp",
       "// TO"
       "DO\n\tint a;\n"},
      {"tests/tidy/layers.txt", "bench : *\n"},
      {"docs/architecture.md", "| `bench` |\n| `docs` |\n| `tests` |\n| `tests/tidy` |\n"},
  };
  auto with = [&](const std::string& exceptions) {
    auto all = files;
    all.emplace_back("tests/tidy/exceptions.txt", exceptions);
    std::vector<std::string> rules;
    for (const Finding& finding : check_tree(tree_of(all))) rules.push_back(finding.rule);
    return rules;
  };
  EXPECT_THAT(with(""), ElementsAre("shape", "unfinished"));
  EXPECT_THAT(with("bench/a.cpp unfinished: a sample\n"), ElementsAre("shape"));
  EXPECT_THAT(with("bench/a.cpp sleep: not so\n"),
              ElementsAre("shape", "unfinished", "exceptions"));
}

}  // namespace
}  // namespace mainstay::tidy
