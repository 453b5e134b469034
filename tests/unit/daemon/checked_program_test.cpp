#include "runtime/actor/checked_program.hpp"

#include <cstdlib>
#include <fstream>

#include <gmock/gmock.h>

namespace mainstay::actor {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class CheckedProgramTest : public testing::Test {
 protected:
  CheckedProgramTest() {
    std::string name = testing::TempDir() + "program-XXXXXX";
    root = mkdtemp(name.data());
    define("main.sh");
    write("main.sh", greeting);
    restart();
    first = settle();
  }
  ~CheckedProgramTest() override { std::filesystem::remove_all(root); }

  void write(const std::string& name, const std::string& text) const {
    const sys::Path file = root / "actors" / name;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream{root / "next"} << text;
    std::filesystem::rename(root / "next", file);
  }
  void define(const std::string& script) {
    definition = R"({"settings":{"program":["sh",")" + script + R"("]}})";
    write("kind.toml", definition);
  }
  void restart() {
    const auto read = [this] {
      return CheckedProgram::Definition{json::parse(definition).value(), definition};
    };
    program.emplace(CheckedProgram::Options{root / "actors/kind.toml", root / "kept", read});
  }
  CheckedProgram::Current settle() {
    for (int round = 0; round < 8; ++round) program->refresh();
    return *program->current();
  }

  const std::string greeting = R"(echo '{"protocol":1,"methods":["a"]}' >&3; read line <&3)";
  sys::Path root;
  std::string definition;
  std::optional<CheckedProgram> program;
  CheckedProgram::Current first;
};

TEST_F(CheckedProgramTest, ABrokenUpdateLeavesTheCopyRunningAlsoAfterARestart) {
  define("other.sh");
  write("other.sh", "echo planted; exit 1");
  std::filesystem::remove(root / "actors/main.sh");
  for (int starts = 0; starts < 2; ++starts, restart()) {
    const auto now = settle();
    EXPECT_EQ(now.definition, first.definition);
    EXPECT_EQ(now.content.hash, first.content.hash);
    EXPECT_NE(now.content.installed, first.content.hash);
    EXPECT_THAT(now.content.problem, HasSubstr("planted"));
    EXPECT_THAT(now.launch.command, ElementsAre("sh", HasSubstr("/kept/")));
  }
  std::filesystem::remove_all(root / "kept");
  restart();
  EXPECT_TRUE(settle().content.cannot_start);
}

TEST_F(CheckedProgramTest, ARollbackGivesTheEarlierHash) {
  write("main.sh", "exit 1");
  EXPECT_EQ(settle().launch.serial, first.launch.serial);
  write("main.sh", greeting);
  EXPECT_EQ(settle().content, first.content);
  EXPECT_THAT(settle().launch.command, ElementsAre("sh", "main.sh"));
}

TEST_F(CheckedProgramTest, NothingSwitchesDuringADeployment) {
  write(".deploying", "");
  write("vendor/rates.py", "VAT = 13\n");
  EXPECT_EQ(settle().launch.serial, first.launch.serial);
  EXPECT_THAT(settle().launch.command, ElementsAre("sh", HasSubstr("/kept/")));
  restart();
  EXPECT_EQ(settle().content.hash, first.content.hash);
  const std::uint64_t serial = settle().launch.serial;
  std::filesystem::remove(root / "actors/.deploying");
  const auto next = settle();
  EXPECT_NE(next.launch.serial, serial);
  EXPECT_NE(next.content.hash, first.content.hash);
  write("vendor/rates.py", "VAT = 13\r\n");
  EXPECT_EQ(settle().content, next.content);
}

TEST_F(CheckedProgramTest, FilesOfWorkersAreNeitherHashedNorCopied) {
  write("main.sh", "echo $$ >>started.log; echo $$ >>generated.py; " + greeting);
  const auto before = settle();
  EXPECT_NE(before.content.hash, first.content.hash);
  write("labels/1.json", "{}");
  EXPECT_EQ(settle().launch.serial, before.launch.serial);
  restart();
  EXPECT_EQ(settle().content, before.content);
  std::set<std::string> kept;
  for (const auto& entry : std::filesystem::recursive_directory_iterator{root / "kept"})
    if (entry.is_regular_file() && !entry.is_symlink()) kept.insert(entry.path().filename());
  EXPECT_THAT(kept, ElementsAre("checked", "main.sh", "passed"));
}

TEST_F(CheckedProgramTest, AFileAmongTheArgumentsReloadsButStaysInPlace) {
  define(R"(main.sh","cache.db)");
  const auto before = settle();
  write("cache.db", "1");
  EXPECT_NE(settle().launch.serial, before.launch.serial);
  EXPECT_EQ(settle().content, before.content);
  write("main.sh", "exit 1");
  EXPECT_THAT(settle().launch.command, ElementsAre("sh", HasSubstr("/kept/"), "cache.db"));
}

TEST_F(CheckedProgramTest, TheCopyFindsDataBesideItselfAndInTheWorkingDirectory) {
  write("data/rates.json", "{}");
  write("main.sh",
        R"sh(cat data/rates.json "$(dirname "$0")/data/rates.json" || exit; )sh" + greeting);
  const std::string hash = settle().content.installed;
  write("main.sh", "exit 1");
  EXPECT_EQ(settle().content.hash, hash);
}

TEST_F(CheckedProgramTest, TheNameOfAModuleIsNoPath) {
  write("../copy/app/__main__.py", "");
  EXPECT_EQ(prepare_copy(root / "actors", {}, root / "copy", {"python3", "-m", "app"}).back(),
            "app");
}

TEST_F(CheckedProgramTest, TheModulesOfAScriptElsewhereAreWatched) {
  write("../app/main.py", greeting);
  define((root / "app/main.py").string());
  const auto before = settle();
  write("../app/rates.py", "");
  EXPECT_NE(settle().launch.serial, before.launch.serial);
}

TEST_F(CheckedProgramTest, TheCopyIsTheWorkingDirectoryOnceItsDataIsReplaced) {
  const sys::Path copy = root / "copy";
  for (const char* name : {"../copy/limits.json", "limits.json"}) write(name, "80000");
  EXPECT_THAT(prepare_copy(root / "actors", {}, copy, {"run"}), ElementsAre("run"));
  write("limits.json", "80");
  EXPECT_THAT(prepare_copy(root / "actors", {}, copy, {"run"}),
              ElementsAre("env", "-C", copy.string(), "run"));
}

TEST_F(CheckedProgramTest, TheProgramHasTheTimeZoneOfTheNode) {
  const bool had_zone = std::getenv("TZ") != nullptr;
  setenv("TZ", "UTC0", 0);
  write("main.sh", R"([ "${TZ+set}" ] || exit; )" + greeting);
  EXPECT_EQ(settle().content.problem, "");
  if (!had_zone) unsetenv("TZ");
}

TEST_F(CheckedProgramTest, DataThatTheProgramReadsAtItsStartReloadsItUnlessItIsBroken) {
  write("cutoff", "16");
  write("main.sh", R"(grep -q 1 cutoff || exit
      echo '{"protocol":1,"methods":["a"],"data":["cutoff"]}' >&3; read line <&3)");
  const std::uint64_t serial = settle().launch.serial;
  write("cutoff", "noon");
  EXPECT_NE(settle().content.problem, "");
  EXPECT_EQ(settle().launch.serial, serial);
  write("cutoff", "12");
  EXPECT_EQ(settle().launch.serial, serial + 1);
}

TEST_F(CheckedProgramTest, TheNodeObservesWhatAnyProgramOnlyReadsAtItsStart) {
  for (const char* name : {"tables/rates", "unread", "counter"}) write(name, "80");
  write("main.sh", "grep -q 0 tables/rates counter || exit; echo 0 >>counter; " + greeting);
  const std::uint64_t serial = settle().launch.serial;
  for (const char* name : {"unread", "counter"}) write(name, "90");
  EXPECT_EQ(settle().launch.serial, serial);
  write("tables/rates", "90");
  EXPECT_EQ(settle().launch.serial, serial + 1);
}

TEST_F(CheckedProgramTest, ADeployedProgramIsNoPartOfOtherKindsAndNeedsNoCopy) {
  write("other.program/1/main.sh", "exit 1");
  EXPECT_EQ(settle().content, first.content);
  const auto deploy = [this](const std::string& version, const std::string& script) {
    write("kind.program/" + version + "/main.sh", script);
    definition =
        R"({"settings":{"program":["env","-C","kind.program/)" + version + R"(","sh","main.sh"]}})";
    write("kind.toml", definition);
    return settle();
  };
  const auto good = deploy("1", greeting);
  write("helper.py", "");
  EXPECT_EQ(settle().content, good.content);
  const auto rejected = deploy("2", "exit 1");
  EXPECT_NE(rejected.content.problem, "");
  EXPECT_EQ(rejected.launch.command, good.launch.command);
  EXPECT_EQ(rejected.launch.serial, good.launch.serial);
}

TEST_F(CheckedProgramTest, ANewFileInAListedDirectoryIsCheckedAndABrokenOneSurvivesARestart) {
  write("soak/a", "60");
  write("main.sh", R"(grep -q , soak/* && exit
      echo '{"protocol":1,"methods":["a"],"data":["soak","soak/a"]}' >&3; read line <&3)");
  settle();
  for (const char* name : {"soak/b", "soak/a"}) {
    write(name, "60,5");
    EXPECT_NE(settle().content.problem, "");
    restart();
    EXPECT_FALSE(settle().content.cannot_start);
  }
  for (const char* name : {"soak/b", "soak/a"}) write(name, "60.5");
  EXPECT_EQ(settle().content.problem, "");
}

}  // namespace
}  // namespace mainstay::actor
