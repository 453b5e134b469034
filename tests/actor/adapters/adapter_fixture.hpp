// Fixtures for the adapter tests. FolderTest gives each test a temporary directory. Inbox imitates
// the part of the integration hub that commits messages with their read position.
#pragma once

#include <chrono>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <toml++/toml.h>
#include <unistd.h>

#include "runtime/base/json.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters {

inline json::Value json_of(std::string_view text) {
  auto value = json::parse(text);
  EXPECT_TRUE(value) << text;
  return value ? *value : json::Value{};
}

// Returns the table `settings` of config/examples/adapters/<file> as JSON.
inline json::Value example_settings(const std::string& file) {
  std::ostringstream text;
  const toml::table table = toml::parse_file("config/examples/adapters/" + file);
  text << toml::json_formatter{*table["settings"].as_table()};
  return json_of(text.str());
}

class FolderTest : public ::testing::Test {
 protected:
  FolderTest() {
    std::string name = (std::filesystem::temp_directory_path() / "adapter-XXXXXX").string();
    EXPECT_NE(::mkdtemp(name.data()), nullptr);
    root_ = name;
    std::filesystem::create_directories(root_ / "in");
  }
  ~FolderTest() override { std::filesystem::remove_all(root_); }

  void write(const std::string& path, std::string_view content) const {
    std::filesystem::create_directories((root_ / path).parent_path());
    std::ofstream{root_ / path, std::ios::binary} << content;
  }
  // Writes a file whose modification time is `hours` before a fixed point in time.
  void write_aged(const std::string& path, std::string_view content, int hours) const {
    static const auto moment = std::filesystem::file_time_type::clock::now();
    write(path, content);
    std::filesystem::last_write_time(root_ / path, moment - std::chrono::hours{hours});
  }
  std::string read(const std::string& path) const {
    std::ostringstream text;
    text << std::ifstream{root_ / path, std::ios::binary}.rdbuf();
    return text.str();
  }
  std::vector<std::string> names(const std::string& directory) const {
    std::set<std::string> all;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator{root_ / directory, error})
      all.insert(entry.path().filename().string());
    return {all.begin(), all.end()};
  }
  integration::AdapterContext context(std::string_view settings) const {
    integration::AdapterContext context;
    context.name = "test";
    context.settings = json_of(settings);
    context.settings.set("directory", json::Value::string(root_.string()));
    return context;
  }

  std::filesystem::path root_;
};

// Commits pages as the hub does. The messages and the read position are stored together, and each
// pair of ID and version is accepted only once.
struct Inbox {
  std::string position;
  std::map<std::string, std::string> taken;  // Maps "<id> <version>" to the message's body.
  std::vector<std::string> order;            // The IDs in the order in which they were accepted.
  std::size_t duplicates = 0;

  void commit(const integration::Page& page) {
    for (const auto& message : page.messages) {
      if (taken.emplace(message.id + " " + message.version, message.body).second)
        order.push_back(message.id);
      else
        ++duplicates;
    }
    position = page.position;
  }
  // Fetches, commits and acknowledges pages until the adapter has no more messages.
  void drain(integration::Adapter& adapter, std::size_t messages_max = 100) {
    for (;;) {
      const auto page = adapter.fetch(position, messages_max);
      ASSERT_TRUE(page) << to_string(page.error());
      commit(*page);
      const auto done = adapter.acknowledge(position);
      ASSERT_TRUE(done) << to_string(done.error());
      if (page->messages.empty() && !page->more) return;
    }
  }
};

}  // namespace mainstay::adapters
