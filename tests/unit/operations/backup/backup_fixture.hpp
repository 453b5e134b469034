// Helpers for the backup tests. They generate content, read and write files, and run external tools
// such as age to cross-check the file formats.
#pragma once

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include <gtest/gtest.h>

#include "runtime/base/random.hpp"
#include "runtime/operations/backup/format/keys.hpp"
#include "runtime/operations/backup/storage/directory_storage.hpp"
#include "tests/unit/net/tls/temporary_directory.hpp"

namespace mainstay::backup {

inline std::string read_whole(const std::filesystem::path& path) {
  std::ostringstream content;
  content << std::ifstream{path, std::ios::binary}.rdbuf();
  return content.str();
}

inline void write_whole(const std::filesystem::path& path, const std::string& content) {
  std::ofstream{path, std::ios::binary} << content;
}

// Returns random, practically incompressible bytes.
inline std::string noise(Random& random, std::size_t bytes) {
  std::string content;
  for (; content.size() < bytes; content += std::to_string(random.next()))
    for (int i = 0; i < 64; ++i) content += static_cast<char>(random.next() & 0xff);
  content.resize(bytes);
  return content;
}

// Runs a shell command, expects it to succeed, and returns its standard output.
inline std::string output_of(const std::string& command) {
  std::string output;
  // NOLINTNEXTLINE(bugprone-command-processor): The test writes the command.
  std::FILE* pipe = ::popen(("set -e; " + command).c_str(), "r");
  if (pipe == nullptr) return "no shell";
  for (int c = std::fgetc(pipe); c != EOF; c = std::fgetc(pipe)) output += static_cast<char>(c);
  EXPECT_EQ(::pclose(pipe), 0) << command;
  return output;
}

class BackupTest : public ::testing::Test {
 protected:
  std::filesystem::path file(const std::string& name) const { return directory_.path() / name; }

  fixtures::TemporaryDirectory directory_;
  DirectoryStorage storage_{directory_.path()};
  const SecretKey key_ = SecretKey::generate();
};

}  // namespace mainstay::backup
