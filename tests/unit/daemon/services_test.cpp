#include "runtime/daemon/services.hpp"

#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::daemon {
namespace {

using ::testing::HasSubstr;

class ServiceFilesTest : public ::testing::Test {
 protected:
  ServiceFilesTest() {
    std::string name = ::testing::TempDir() + "services-XXXXXX";
    directory = mkdtemp(name.data());
  }
  ~ServiceFilesTest() override { std::filesystem::remove_all(directory); }

  void write(const std::string& name, const std::string& text) {
    std::ofstream{directory + "/" + name} << text;
  }
  std::string mistake() {
    const auto files = ServiceFiles::open(directory, clock);
    if (!files) return files.error().message;
    const auto& mistakes = (*files)->poll()->mistakes;
    return mistakes.empty() ? "none" : mistakes.begin()->second;
  }

  api::ManualClock clock;
  std::string directory;
};

TEST_F(ServiceFilesTest, ABuiltInKindNeedsNoLibrary) {
  write("buy.toml", "kind = \"low-stock\"\n[settings]\nledger = \"stock\"\n");
  const auto files = ServiceFiles::open(directory, clock).value();
  const auto known = files->poll();
  ASSERT_EQ(known->usable.size(), 1u);
  EXPECT_EQ(known->usable[0]->name, "buy");
  EXPECT_TRUE(known->usable[0]->made_by.make);
  // A running node reloads a changed file once the file has stayed the same for two consecutive
  // checks.
  write("buy.toml", "kind = \"low-stock\"\nplacement = \"each\"\n");
  for (int i = 0; i < 3; ++i) {
    clock.passed += Millis{1'000};
    files->poll();
  }
  EXPECT_TRUE(files->poll()->usable.at(0)->everywhere);
  write("buy.toml", "kind = 1\n");
  for (int i = 0; i < 3; ++i) {
    clock.passed += Millis{1'000};
    files->poll();
  }
  EXPECT_TRUE(files->poll()->usable.at(0)->everywhere) << "it goes on as it was when it was right";
  EXPECT_EQ(files->poll()->mistakes.size(), 1u);
}

TEST_F(ServiceFilesTest, MistakesNameFileAndCause) {
  write("a.toml", "kind = \"nothing\"\n");
  EXPECT_THAT(
      mistake(),
      HasSubstr("a.toml: unknown service kind 'nothing'. Available kinds: actor, backup, "));
  write("a.toml", "kind = \"low-stock\"\n[settings]\nledgre = \"x\"\n");
  EXPECT_THAT(mistake(), HasSubstr("ledgre"));
  write("a.toml", "kind = \"x\"\nlibrary = \"missing.so\"\n");
  EXPECT_THAT(mistake(), HasSubstr("missing.so' cannot be loaded"));
  write("a.toml", "kind = \"x\"\nlibrary = \"" NO_ADAPTER "\"\n");
  EXPECT_THAT(mistake(), HasSubstr("with the macro MAINSTAY_SERVICES"));
  EXPECT_THAT(ServiceFiles::open("/nonexistent", clock).error().message,
              HasSubstr("services.directory '/nonexistent' cannot be read"));
}

// The parameter is appended to each build. A library that names $ORIGIN is not loaded from a copy.
class RebuiltServiceTest : public ServiceFilesTest,
                           public ::testing::WithParamInterface<const char*> {
 protected:
  RebuiltServiceTest() {
    install("edition-1");
    write("a.toml", "kind = \"edition\"\nlibrary = \"liba.so\"\n");
    files =
        ServiceFiles::open(directory, clock, nullptr, {directory + "/data", "1.0.0", true}).value();
  }
  // Replaces the file as a linker does.
  void install(const std::string& edition) {
    std::string code = sys::read_file(EDITION_SERVICE, 1U << 29).value();
    for (std::size_t at = 0; (at = code.find("edition-1", at)) != std::string::npos; ++at)
      code.replace(at, edition.size(), edition);
    std::filesystem::remove(directory + "/liba.so");
    write("liba.so", code + GetParam());
  }
  std::shared_ptr<const service_host::Definition> loaded() {
    for (int i = 0; i < 3; ++i) {
      clock.passed += Millis{1'000};
      files->poll();
    }
    return files->poll()->usable.at(0);
  }
  std::string edition() {
    return loaded()->made_by.check(json::Value::object({{"reveal", {}}})).error().message;
  }

  std::unique_ptr<ServiceFiles> files;
};

TEST_P(RebuiltServiceTest, EachBuildUnderTheSameNameTakesEffect) {
  EXPECT_EQ(edition(), "edition-1");
  for (const char* next : {"edition-2", "edition-3", "edition-1"}) {
    install(next);
    EXPECT_EQ(edition(), next);
  }
}

TEST_P(RebuiltServiceTest, TheServiceKeepsRunningUnlessAnotherBuildCanBeLoaded) {
  const auto first = loaded();
  install("edition-1");
  EXPECT_EQ(loaded(), first);
  std::filesystem::remove(directory + "/liba.so");
  EXPECT_EQ(loaded(), first);
  EXPECT_TRUE(files->poll()->mistakes.empty());
  write("liba.so", "not a library");
  EXPECT_EQ(loaded(), first);
  EXPECT_THAT(files->poll()->mistakes.at("a"), HasSubstr("cannot be loaded"));
  write("liba.so", sys::read_file(EDITION_SERVICE, 1U << 29).value().substr(0, 4'096));
  EXPECT_EQ(loaded(), first);
  EXPECT_THAT(files->poll()->mistakes.at("a"), HasSubstr("the file is incomplete"));
  install("edition-2");
  EXPECT_EQ(edition(), "edition-2");
  EXPECT_TRUE(files->poll()->mistakes.empty());
}

INSTANTIATE_TEST_SUITE_P(CopyOrOriginal, RebuiltServiceTest, ::testing::Values("", "$ORIGIN"));

// `interface_release` must be raised together with the project's version.
TEST_F(ServiceFilesTest, TheInterfaceIsOfThisRelease) {
  EXPECT_STREQ(service::interface_release, MAINSTAY_RELEASE);
}

TEST_F(ServiceFilesTest, ActorsHaveASubdirectoryAndShareTheNamesOfServices) {
  write("order.toml", "kind = \"actor\"\n");
  EXPECT_THAT(mistake(), HasSubstr("move this file to the subdirectory 'actors'"));
  write("order.toml", "kind = \"low-stock\"\n");
  std::filesystem::create_directory(directory + "/actors");
  write("actors/order.toml", "shards = 7\n");
  EXPECT_THAT(mistake(), HasSubstr("has the same name"));
  std::filesystem::remove(directory + "/order.toml");
  EXPECT_THAT(mistake(), HasSubstr("shards"));
}

TEST(SettingsChecksTest, ACheckThatHangsRunsOnceAndCountsWhenItEnds) {
  SettingsChecks checks;
  std::promise<Result<void>> end;
  const auto hangs = [ended = end.get_future().share()] { return ended.get(); };
  const auto passes = [] { return Result<void>{}; };
  EXPECT_EQ(checks.run("a", hangs, Millis{1}).error().code, Errc::deadline_exceeded);
  EXPECT_FALSE(checks.run("a", passes));
  EXPECT_TRUE(checks.run("b", passes));
  end.set_value(fail(Errc::invalid_argument, "late"));
  Errc code = Errc::deadline_exceeded;
  while (code == Errc::deadline_exceeded) code = checks.run("a", passes).error().code;
  EXPECT_EQ(code, Errc::invalid_argument);
}

}  // namespace
}  // namespace mainstay::daemon
