#include "runtime/operations/backup/format/manifest.hpp"

#include <gmock/gmock.h>

#include "runtime/base/json.hpp"
#include "tests/unit/operations/backup/manifest_fixture.hpp"

namespace mainstay::backup {
namespace {

TEST(Manifest, KeepsEverything) {
  Manifest manifest = some_manifest();
  manifest.rows = {1, 2, 3, 4, 5, 6, 7, UINT64_MAX};
  manifest.files = {{10, {1, 2}}, {UINT64_MAX, {UINT64_MAX, 0}}};
  manifest.row_bytes = 7;
  manifest.written = 8;
  manifest.removed = 9;
  manifest.full = SetName::of(manifest);
  const auto read = Manifest::parse(manifest.to_text());
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(*read, manifest);
}

TEST(Manifest, IsRefusedWhereAnythingIsMissingOrWrong) {
  const json::Value whole = json::parse(some_manifest().to_text()).value();
  for (const auto& [name, value] : whole.members()) {
    json::Value changed = whole;
    changed.erase(name);
    const auto missing = Manifest::parse(json::to_text(changed));
    ASSERT_FALSE(missing) << name;
    EXPECT_THAT(missing.error().message, ::testing::HasSubstr("'" + name + "'"));
    changed.set(name, json::Value{});
    EXPECT_EQ(Manifest::parse(json::to_text(changed)).error().code, Errc::corrupt) << name;
  }
  EXPECT_EQ(Manifest::parse("").error().code, Errc::corrupt);
  EXPECT_EQ(Manifest::parse("[]").error().code, Errc::corrupt);
}

TEST(Manifest, OfALaterFormatIsRefusedByName) {
  const Error error = Manifest::parse(R"({"format":2,"anything":"else"})").error();
  EXPECT_EQ(error.code, Errc::wrong_version);
  EXPECT_THAT(error.message, ::testing::HasSubstr("format 2"));
}

}  // namespace
}  // namespace mainstay::backup
