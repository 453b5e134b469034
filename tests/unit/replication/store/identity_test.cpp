#include "runtime/replication/store/identity.hpp"

#include <gtest/gtest.h>

#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

IdentityFile some_file() {
  return IdentityFile{Identity{test_cluster, NodeId{3}, Incarnation{0xfedcba9876543210}},
                      Phase::starting_over, "why \"quoted\"\nand\ttabbed"};
}

TEST(IdentityFile, ReadsBackWhatItWrote) {
  const TemporaryDirectory directory;
  EXPECT_FALSE(read_identity(directory.path()).value());
  const IdentityFile file = some_file();
  ASSERT_TRUE(write_identity(directory.path(), file));
  const auto found = read_identity(directory.path()).value();
  ASSERT_TRUE(found);
  EXPECT_EQ(found->identity, file.identity);
  EXPECT_EQ(found->phase, file.phase);
  EXPECT_EQ(found->reason, file.reason);
}

TEST(IdentityFile, OneOfTheTwoIsEnough) {
  const TemporaryDirectory directory;
  const IdentityFile file = some_file();
  IdentityFile other = file;
  other.identity.node = NodeId{4};
  for (const char* name : {"identity.json", "identity-copy.json"}) {
    for (const std::string& instead :
         {std::string{}, std::string{"{\"format\": 1}"}, format_identity(other)}) {
      ASSERT_TRUE(write_identity(directory.path(), file));
      EXPECT_TRUE(is_written(directory.path(), file));
      write_whole(directory.path() / name, instead);
      EXPECT_FALSE(is_written(directory.path(), file));
      EXPECT_EQ(read_identity(directory.path(), NodeId{3}).value()->identity, file.identity);
    }
    std::filesystem::remove(directory.path() / name);
    EXPECT_EQ(read_identity(directory.path(), NodeId{3}).value()->identity, file.identity);
  }
  for (const char* name : {"identity.json", "identity-copy.json"})
    write_whole(directory.path() / name, "{}");
  EXPECT_EQ(read_identity(directory.path()).error().code, Errc::corrupt);
}

TEST(IdentityFile, WhatANewerReleaseWroteIsNotOverruledByAnOlderCopy) {
  const TemporaryDirectory directory;
  ASSERT_TRUE(write_identity(directory.path(), some_file()));
  std::string newer = format_identity(some_file());
  newer.replace(newer.find("\"format\": 1"), 11, "\"format\": 2");
  write_whole(directory.path() / "identity.json", newer);
  EXPECT_EQ(read_identity(directory.path()).error().code, Errc::wrong_version);
}

TEST(IdentityFile, AnyChangedValueIsSeen) {
  const std::string text = format_identity(some_file());
  std::size_t refused = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    std::string damaged = text;
    damaged[at] = static_cast<char>(damaged[at] ^ 0x01);
    const auto found = parse_identity(damaged);
    // Every flipped bit must be rejected, even in whitespace. A flipped space becomes '!' and a
    // flipped newline becomes another control character, and both make the JSON invalid.
    if (!found) ++refused;
  }
  EXPECT_EQ(refused, text.size());
}

TEST(IdentityFile, AnyCutIsSeen) {
  const std::string text = format_identity(some_file());
  for (std::size_t size = 0; size + 2 < text.size(); ++size)
    EXPECT_FALSE(parse_identity(text.substr(0, size))) << size;
}

TEST(IdentityFile, ANewerFormatSaysSo) {
  std::string text = format_identity(some_file());
  text.replace(text.find("\"format\": 1"), 11, "\"format\": 2");
  const auto found = parse_identity(text);
  ASSERT_FALSE(found);
  EXPECT_EQ(found.error().code, Errc::wrong_version);
  EXPECT_NE(found.error().message.find("Run the release that wrote the directory"),
            std::string::npos);
}

}  // namespace
}  // namespace mainstay::store
