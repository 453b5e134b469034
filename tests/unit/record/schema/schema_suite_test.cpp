// Runs the official JSON Schema test suite (Debian's package json-schema-test-suite). The package
// only goes up to draft 7, while Mainstay implements draft 2020-12. The supported keywords mean the
// same in both drafts, except for the cases listed below.
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include <gtest/gtest.h>

#include "runtime/record/schema/schema.hpp"

namespace mainstay::record {
namespace {

const std::filesystem::path suite = "/usr/share/json-schema-test-suite/tests/draft7";

// These files test keywords that were renamed in 2020-12, or references to external documents.
const std::set<std::string> excluded_files = {
    "additionalItems.json",  // In 2020-12, this is `items` after `prefixItems`.
    "definitions.json",      // Refers to the standard's meta-schema on the web.
    "dependencies.json",     // In 2020-12, dependentRequired and dependentSchemas.
    "refRemote.json",        // Refers to documents on the web.
};

// These test groups in the remaining files use unsupported features, so their schemas must be
// rejected. The comment on each line names the feature.
const std::set<std::string> refused_groups = {
    "items.json: an array of schemas for items",       // array form of `items`
    "items.json: items with boolean schemas",          // array form of `items`
    "ref.json: relative pointer ref to array",         // array form of `items`
    "ref.json: escaped pointer ref",                   // $ref into unknown keywords
    "ref.json: nested refs",                           // `definitions`
    "ref.json: ref overrides any sibling keywords",    // `definitions`; draft 7 rule
    "ref.json: remote ref, containing refs itself",    // $ref to the web
    "ref.json: $ref to boolean schema true",           // `definitions`
    "ref.json: $ref to boolean schema false",          // `definitions`
    "ref.json: Recursive references between schemas",  // $id in a subschema
};

json::Value read(const std::filesystem::path& path) {
  std::ifstream file{path};
  std::stringstream text;
  text << file.rdbuf();
  auto value = json::parse(text.str());
  EXPECT_TRUE(value) << path;
  return value ? *std::move(value) : json::Value{};
}

struct Counts {
  int groups = 0;
  int refused = 0;
  int tests = 0;
};

void run_group(const std::string& name, const json::Value& group, Counts& counts) {
  const auto schema = Schema::compile(*group.find("schema"));
  if (refused_groups.count(name) != 0) {
    EXPECT_FALSE(schema) << name;
    ++counts.refused;
    return;
  }
  ASSERT_TRUE(schema) << name << ": " << schema.error().message;
  ++counts.groups;
  for (const json::Value& test : group.find("tests")->items()) {
    ++counts.tests;
    const auto violation = (*schema)->check(*test.find("data"));
    EXPECT_EQ(!violation, test.find("valid")->as_boolean())
        << name << ": " << test.find("description")->text() << "\n"
        << (violation ? violation->message : "");
  }
}

TEST(SchemaSuite, AgreesOnEveryKeywordWeKnow) {
  ASSERT_TRUE(std::filesystem::is_directory(suite))
      << "the package json-schema-test-suite is missing";
  Counts counts;
  for (const auto& file : std::filesystem::directory_iterator{suite}) {
    const std::string name = file.path().filename();
    if (!file.is_regular_file() || excluded_files.count(name) != 0) continue;
    const json::Value groups = read(file.path());
    ASSERT_TRUE(groups.is(json::Type::array));
    for (const json::Value& group : groups.items())
      run_group(name + ": " + group.find("description")->text(), group, counts);
  }
  EXPECT_EQ(counts.refused, static_cast<int>(refused_groups.size()));
  EXPECT_GT(counts.groups, 80);
  EXPECT_GT(counts.tests, 340);
}

}  // namespace
}  // namespace mainstay::record
