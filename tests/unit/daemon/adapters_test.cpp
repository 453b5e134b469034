#include "runtime/daemon/adapters.hpp"

#include <cstring>
#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::daemon {
namespace {

using testing::HasSubstr;

class DaemonAdaptersTest : public testing::Test {
 protected:
  DaemonAdaptersTest() {
    std::string name = testing::TempDir() + "adapters-XXXXXX";
    directory = mkdtemp(name.data());
    write("m.json", R"({"mapping":"m","version":1,
      "records":[{"collection":"c","key":"/text","value":{"text":"/text"}}]})");
  }
  ~DaemonAdaptersTest() override { std::filesystem::remove_all(directory); }

  void write(const std::string& name, const std::string& text) {
    std::ofstream{directory + "/" + name} << text;
  }
  // Loads the directory, which has one definition, and returns its configuration error. Returns
  // "loaded" if there is none.
  std::string refusal() {
    const auto files = AdapterFiles::open(directory, clock);
    if (!files) return files.error().message;
    const auto& mistakes = (*files)->poll()->mistakes;
    return mistakes.empty() ? "loaded" : mistakes.begin()->second;
  }
  std::string line_printer(const std::string& settings = "in = \"i\"\nout = \"o\"\n") {
    return "kind = \"line-printer\"\nlibrary = \"" LINE_PRINTER "\"\n[settings]\n" + settings +
           "[source]\ntypes = {line = {mapping = \"m.json\", messages = \"events\"}}\n";
  }

  api::ManualClock clock;
  std::string directory;
};

// Simulates a running node that has already loaded two adapter definitions.
class AdapterFilesTest : public DaemonAdaptersTest {
 protected:
  AdapterFilesTest() {
    write("shop.toml", line_printer());
    write("wms.toml", line_printer());
    files = AdapterFiles::open(directory, clock).value();
  }
  integration::DefinitionsPtr poll(int times = 1) {
    integration::DefinitionsPtr now;
    for (int i = 0; i < times; ++i) {
      clock.passed += Millis{1'000};
      now = files->poll();
    }
    return now;
  }

  std::unique_ptr<AdapterFiles> files;
};

TEST_F(DaemonAdaptersTest, NoDirectoryGivesNone) {
  const auto files = AdapterFiles::open("", clock);
  ASSERT_TRUE(files);
  EXPECT_TRUE((*files)->poll()->usable.empty());
}

TEST_F(DaemonAdaptersTest, ADefinitionWithALibraryIsLoaded) {
  write("printer.toml", line_printer());
  const auto files = AdapterFiles::open(directory, clock);
  ASSERT_TRUE(files) << files.error().message;
  const auto loaded = (*files)->poll();
  ASSERT_EQ(loaded->usable.size(), 1u);
  EXPECT_EQ(loaded->usable[0]->name, "printer");
  EXPECT_TRUE(loaded->usable[0]->capabilities.message("line").can_be_sampled);
  const OneAdapter one = read_adapter(directory + "/printer.toml").value();
  EXPECT_TRUE(one.definition.capabilities.message("line").can_be_sampled);
  integration::AdapterContext context;
  context.settings = loaded->usable[0]->settings;
  EXPECT_TRUE(loaded->kinds->make("line-printer", context));
}

TEST_F(DaemonAdaptersTest, MistakesAreNamedWithTheFile) {
  write("printer.toml", "kind = ");
  EXPECT_THAT(refusal(), HasSubstr("printer.toml:1"));
  write("printer.toml",
        "kind = \"none\"\n[source]\ntypes = {line = {mapping = \"m.json\", messages = "
        "\"events\"}}\n");
  EXPECT_THAT(refusal(), HasSubstr("unknown adapter kind 'none'. Available kinds:"));
  write("printer.toml", line_printer(""));
  EXPECT_THAT(refusal(), HasSubstr("settings.in and settings.out"));
  write("printer.toml",
        "kind = \"x\"\nlibrary = \"/none.so\"\n[source]\ntypes = {l = {mapping = \"m.json\", "
        "messages = \"events\"}}\n");
  EXPECT_THAT(refusal(), HasSubstr("'/none.so' cannot be loaded"));
  write("printer.toml", "kind = \"x\"\nlibrary = \"/none.so\"\n");
  EXPECT_THAT(refusal(), testing::ContainsRegex("nothing to do.*'/none.so' cannot be loaded"));
  EXPECT_THAT(AdapterFiles::open(directory + "/none", clock).error().message,
              HasSubstr("cannot be read"));
}

TEST_F(DaemonAdaptersTest, ALibraryThatIsNoAdapterIsRefused) {
  write("x.toml", "kind = \"x\"\nlibrary = \"" NO_ADAPTER
                  "\"\n[source]\ntypes = {l = {mapping = \"m.json\", messages = \"events\"}}\n");
  EXPECT_THAT(refusal(), HasSubstr("is not an adapter library"));
}

TEST_F(AdapterFilesTest, WhatHasChangedIsTakenWhenItStaysAsItIs) {
  const auto before = poll();
  ASSERT_EQ(before->usable.size(), 2u);
  EXPECT_EQ(poll(), before);
  write("shop.toml", line_printer("in = \"other\"\nout = \"o\"\n"));
  EXPECT_EQ(poll(), before) << "it may be half written";
  const auto after = poll();
  EXPECT_NE(after->usable[0]->hash, before->usable[0]->hash);
  EXPECT_EQ(after->usable[1], before->usable[1]) << "what is as it was goes on";
  write("m.json", R"({"mapping":"m","version":22,
      "records":[{"collection":"c","key":"/text","value":{"text":"/text"}}]})");
  EXPECT_EQ(poll(2)->usable[1]->source->types.at("line")->label(), "m@22");
  std::filesystem::remove(directory + "/shop.toml");
  write("new.toml", line_printer());
  const auto last = poll(2);
  ASSERT_EQ(last->usable.size(), 2u);
  EXPECT_EQ(last->usable[0]->name + " " + last->usable[1]->name, "new wms");
}

TEST_F(AdapterFilesTest, AMistakeConcernsItsAdapterAloneWhichGoesOnAsItWas) {
  const auto before = poll();
  write("shop.toml", "kind = ");
  write("new.toml",
        "kind = \"none\"\n[source]\ntypes = {line = {mapping = \"m.json\", messages = "
        "\"events\"}}\n");
  const auto after = poll(2);
  EXPECT_EQ(after->usable, before->usable);
  EXPECT_THAT(after->mistakes.at("shop"), HasSubstr("shop.toml:1"));
  EXPECT_THAT(after->mistakes.at("new"), HasSubstr("unknown adapter kind 'none'"));
  write("shop.toml", line_printer());
  write("new.toml", line_printer());
  const auto last = poll(2);
  EXPECT_TRUE(last->mistakes.empty());
  EXPECT_EQ(last->usable.size(), 3u);
}

TEST_F(AdapterFilesTest, WhatADefinitionNamesMayComeLater) {
  write("new.toml",
        "kind = \"line-printer\"\nlibrary = \"late.so\"\n"
        "[settings]\nin = \"i\"\nout = \"o\"\n"
        "[source]\ntypes = {line = {mapping = \"late.json\", messages = \"events\"}}\n");
  EXPECT_THAT(poll(2)->mistakes.at("new"), HasSubstr("late.json"));
  std::filesystem::copy_file(directory + "/m.json", directory + "/late.json");
  EXPECT_THAT(poll(2)->mistakes.at("new"), HasSubstr("late.so"));
  std::filesystem::copy_file(LINE_PRINTER, directory + "/late.so");
  EXPECT_TRUE(poll(11)->mistakes.empty());
}

TEST_F(AdapterFilesTest, ARebuiltLibraryReplacesOnlyItsOwnAdapters) {
  const std::string code = sys::read_file(LINE_PRINTER, 1U << 29).value();
  std::string definition = line_printer();
  definition.replace(definition.find(LINE_PRINTER), std::strlen(LINE_PRINTER), "own.so");
  write("shop.toml", definition);
  write("own.so", code);
  const Libraries keeps_copies{directory + "/data", "1.0.0", true};
  files = AdapterFiles::open(directory, clock, nullptr, keeps_copies).value();
  const auto before = poll();
  write("own.so", code + "rebuilt");
  const auto after = poll(3);
  EXPECT_NE(after->usable.at(0)->content_hash, before->usable.at(0)->content_hash);
  EXPECT_EQ(after->usable.at(1), before->usable.at(1));
}

TEST_F(AdapterFilesTest, WithoutTheirDirectoryAdaptersGoOn) {
  const auto before = poll();
  std::filesystem::rename(directory, directory + ".away");
  EXPECT_EQ(poll(3), before);
  std::filesystem::rename(directory + ".away", directory);
  EXPECT_EQ(poll(3)->usable, before->usable);
}

}  // namespace
}  // namespace mainstay::daemon
