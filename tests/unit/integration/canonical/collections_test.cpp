#include "runtime/integration/canonical/collections.hpp"

#include <fstream>
#include <set>
#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/record/declaration.hpp"
#include "runtime/record/ledger.hpp"

namespace mainstay::integration {
namespace {

std::string read_file(const std::string& path) {
  std::ifstream file{path};
  EXPECT_TRUE(file.good()) << path;
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

using Operation = MappedRecord::Operation;

std::string violation(Operation operation, const char* collection, std::string_view value) {
  const auto found =
      canonical_violation({operation, collection, "k", json::parse(value).value(), ""});
  return found ? *found : "fine";
}

TEST(Canonical, RecordsAreCheckedAsTheirCollectionWould) {
  EXPECT_EQ(violation(Operation::put, "orders", R"({"order":"1","status":"draft"})"), "fine");
  EXPECT_EQ(violation(Operation::put, "orders", R"({"order":"1","status":"draft","x":1})"),
            "at '': has a member 'x', which is not allowed");
  EXPECT_EQ(violation(Operation::merge, "orders", R"({"note":"x"})"), "fine");
  EXPECT_EQ(violation(Operation::remove, "orders", "null"), "fine");
  EXPECT_EQ(violation(Operation::put, "my-own", "1"), "fine");
}

TEST(Canonical, EntriesAreCheckedAsTheirLedgerWould) {
  const char* good = R"({"quantity":"1","item":"A","lot":"-","unit":"EA","from":{"location":"R1"},
    "to":{"location":"R2"},"data":{"reason":"transfer"}})";
  EXPECT_EQ(violation(Operation::post, "stock_moves", good), "fine");
  EXPECT_EQ(violation(Operation::put, "stock_moves", good),
            "stock_moves is a ledger, so the mapping must use the operation \"post\"");
  EXPECT_NE(violation(Operation::post, "stock_moves",
                      R"({"quantity":"0.0000001","item":"A","lot":"-","unit":"EA",
                      "from":{"location":"R1"},"to":{"location":"R2"}})"),
            "fine")
      << "more digits than the ledger has";
  EXPECT_EQ(violation(Operation::post, "stock_moves",
                      R"({"quantity":"1","item":"A","lot":"-","unit":"EA",
                      "from":{"location":"R1"},"to":{"location":"R2"},"data":{"time":"now"}})")
                .substr(0, 16),
            "at '/data/time':");
}

TEST(CanonicalCollections, CanBeDeclaredAndEachIsItsFile) {
  std::set<std::string> names;
  for (const DeclaredCollection& one : canonical_collections()) {
    const auto declaration = record::parse_declaration(one.declaration);
    ASSERT_TRUE(declaration) << one.name << ": " << declaration.error().message;
    EXPECT_NE(declaration->schema, nullptr) << one.name;
    EXPECT_FALSE(declaration->description.empty()) << one.name;
    names.insert(one.name);
    auto file = json::parse(read_file("schemas/records/" + one.name + ".json")).value();
    EXPECT_TRUE(file.erase("name"));
    file.erase("relations");  // Relations are not part of a collection's declaration.
    EXPECT_EQ(file, json::parse(one.declaration).value()) << one.name;
  }
  for (const char* name : {"items", "parties", "locations", "orders", "purchase_orders",
                           "shipments", "receipts", "production_orders", "production_reports",
                           "quality_results", "lot_status", "stock_observations", "stock_moves"})
    EXPECT_EQ(names.count(name), 1U) << name;
}

// Validates the examples in config/examples/records/<collection>.json, which have this format:
//
//   {"valid": {key: value}, "invalid": [{"why", "value"}]}
TEST(CanonicalCollections, ExamplesAreJudgedAsTheySay) {
  for (const DeclaredCollection& one : canonical_collections()) {
    const auto declaration = record::parse_declaration(one.declaration).value();
    const auto examples =
        json::parse(read_file("config/examples/records/" + one.name + ".json")).value();
    ASSERT_NE(examples.find("valid"), nullptr) << one.name;
    const auto verdict = [&](const std::string& key, const json::Value& value) -> std::string {
      const json::Value* checked = &value;
      if (declaration.ledger) {
        const auto entry = record::parse_entry(*declaration.ledger, key, json::to_text(value));
        if (!entry) return entry.error().message;
        checked = value.find("data");
        if (checked == nullptr) return "";
      }
      const auto violation = declaration.schema->check(*checked);
      return violation ? "at '" + violation->pointer + "': " + violation->message : "";
    };
    EXPECT_FALSE(examples.find("valid")->members().empty()) << one.name;
    for (const auto& [key, value] : examples.find("valid")->members())
      EXPECT_EQ(verdict(key, value), "") << one.name << "/" << key;
    EXPECT_FALSE(examples.find("invalid")->items().empty()) << one.name;
    for (const json::Value& item : examples.find("invalid")->items())
      EXPECT_THAT(verdict("x", *item.find("value")), testing::HasSubstr(item.find("why")->text()))
          << one.name;
  }
}

}  // namespace
}  // namespace mainstay::integration
