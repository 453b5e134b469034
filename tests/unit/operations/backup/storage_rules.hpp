// A conformance test that every implementation of backup storage (`Storage`) must pass. The storage
// must be empty at the start, and is empty again at the end.
#pragma once

#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::backup {

inline std::vector<std::string> names_in(Storage& storage, const std::string& folder) {
  const auto found = storage.list(folder);
  if (!found) return {to_string(found.error())};
  std::vector<std::string> names;
  for (const StorageEntry& each : *found)
    names.push_back(each.name + (each.is_folder ? "/" : ":" + std::to_string(each.bytes)));
  return names;
}

// Returns the error code, or nullopt on success.
template <class Value>
std::optional<Errc> code_of(const Result<Value>& result) {
  return result ? std::nullopt : std::optional{result.error().code};
}

// `has_conditions` means that the server supports conditional writes, so it can refuse to replace a
// file.
inline void expect_the_rules(Storage& storage, bool has_conditions = true) {
  using ::testing::ElementsAre;
  using ::testing::IsEmpty;
  const std::string large(3'000'000, 'x');
  ASSERT_EQ(code_of(storage.make()), std::nullopt) << storage.text();
  EXPECT_THAT(names_in(storage, ""), IsEmpty());
  ASSERT_EQ(code_of(storage.put("b/c/two", "22")), std::nullopt);
  ASSERT_EQ(code_of(storage.put("b/one.age", large)), std::nullopt);
  ASSERT_EQ(code_of(storage.put("a", "")), std::nullopt);
  EXPECT_THAT(names_in(storage, ""), ElementsAre("a:0", "b/"));
  EXPECT_THAT(names_in(storage, "b"), ElementsAre("c/", "one.age:3000000"));
  EXPECT_THAT(names_in(storage, "b/c"), ElementsAre("two:2"));
  EXPECT_THAT(names_in(storage, "none/none"), IsEmpty());

  EXPECT_EQ(storage.get("b/c/two", 2).value(), "22");
  EXPECT_EQ(storage.get("b/one.age", large.size()).value(), large);
  EXPECT_EQ(storage.get("a", 0).value(), "");
  EXPECT_EQ(code_of(storage.get("b/c/two", 1)), Errc::too_large);
  EXPECT_EQ(code_of(storage.get("b/c/none", 2)), Errc::not_found);
  EXPECT_EQ(code_of(storage.get("none/none", 2)), Errc::not_found);

  for (const std::size_t bytes : {1U, 2U, 3U})
    EXPECT_EQ(storage.has_size("b/c/two", bytes).value(), bytes == 2) << bytes;
  EXPECT_EQ(code_of(storage.has_size("b/c/none", 2)), Errc::not_found);

  if (has_conditions) {
    EXPECT_EQ(code_of(storage.put("b/c/two", "other")), Errc::already_exists);
    EXPECT_EQ(storage.get("b/c/two", 100).value(), "22");
    EXPECT_THAT(names_in(storage, "b/c"), ElementsAre("two:2")) << "no part is left";
  }

  EXPECT_EQ(code_of(storage.remove("b/c/two")), std::nullopt);
  EXPECT_EQ(code_of(storage.remove("b/c/two")), std::nullopt) << "it has gone";
  EXPECT_THAT(names_in(storage, "b"), ElementsAre("one.age:3000000"))
      << "nor has its folder any use";
  ASSERT_EQ(code_of(storage.put("b/c/two", "again")), std::nullopt);
  for (const char* name : {"b/c/two", "b/one.age", "a"})
    EXPECT_EQ(code_of(storage.remove(name)), std::nullopt) << name;
  EXPECT_THAT(names_in(storage, ""), IsEmpty());
}

}  // namespace mainstay::backup
