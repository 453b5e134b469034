#include "runtime/integration/hub/name_clashes.hpp"

#include <gmock/gmock.h>

#include "runtime/integration/canonical/collections.hpp"
#include "tests/unit/record/commands.hpp"

namespace mainstay::integration {
namespace {

class NameClashTest : public ::testing::Test {
 protected:
  // Each adapter is named after the collection that it writes to.
  NameClashTest() {
    const auto file =
        json::parse(R"({"kind":"file","source":{"types":{"one":"one.json"}}})").value();
    for (const std::string name : {"notes", "orders", "stock_moves"}) {
      const auto read = [&name](const std::string&) -> Result<std::string> {
        return R"({"mapping":"one","version":1,"records":[{"collection":")" + name +
               R"(","key":"/id","value":{"id":"/id"}}]})";
      };
      given_->usable.push_back(std::make_shared<AdapterDefinition>(
          parse_definition(name.substr(0, name.find('_')), file, read, {}).value()));
    }
  }
  DefinitionsPtr after(const std::string& name, const std::string& declaration) {
    EXPECT_FALSE(
        replica_->one(1, record::declaration(std::to_string(++declared_), name, declaration))
            .refused);
    return provider_();
  }

  int declared_ = 0;
  std::shared_ptr<record::Replica> replica_ = std::make_shared<record::Replica>();
  std::shared_ptr<Definitions> given_ = std::make_shared<Definitions>();
  DefinitionsProvider provider_ = with_name_clashes(
      [this] { return given_; },
      [this] {
        return std::shared_ptr<const record::StateReader>{replica_, &replica_->state};
      });
};

TEST_F(NameClashTest, StandardAndCustomizedCollectionsDoNotClash) {
  for (const DeclaredCollection& one : canonical_collections())
    EXPECT_EQ(after(one.name, one.declaration), given_);
  for (const char* declaration :
       {"{}", R"({"schema":true})", R"({"schema":{"required":["customer"]}})",
        R"({"schema":{"$id":"urn:mainstay:record:orders","required":["route"]}})"})
    EXPECT_EQ(after("orders", declaration), given_) << declaration;
}

TEST_F(NameClashTest, OnlyTheAdapterThatWritesThereStopsAndOnlyWhileTheClashLasts) {
  const DefinitionsPtr checked = after("orders", R"({"schema":{"required":["item"]}})");
  EXPECT_THAT(checked->mistakes.at("orders"), ::testing::HasSubstr("requires the field 'item'"));
  EXPECT_THAT(checked->usable, ::testing::ElementsAre(given_->usable[0], given_->usable[2]));
  EXPECT_EQ(provider_(), checked);
  EXPECT_THAT(
      after("orders", R"({"schema":{"additionalProperties":false}})")->mistakes.at("orders"),
      ::testing::HasSubstr("forbids the field 'order'"));
  EXPECT_EQ(after("orders", "{}"), given_);
}

TEST_F(NameClashTest, ALedgerNeedsItsKindAndDimensions) {
  for (const char* declaration : {"{}", R"({"kind":"ledger","ledger":{"dimensions":["item"]}})"})
    EXPECT_TRUE(after("stock_moves", declaration)->mistakes.contains("stock")) << declaration;
}

}  // namespace
}  // namespace mainstay::integration
