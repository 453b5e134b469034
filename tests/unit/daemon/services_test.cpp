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
