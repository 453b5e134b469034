#include "runtime/integration/hub/collections.hpp"

#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/declaration.hpp"
#include "runtime/record/internal_collections.hpp"

namespace mainstay::integration {
namespace {

std::vector<std::string> index_names(const record::Declaration& declaration) {
  std::vector<std::string> names;
  names.reserve(declaration.indexes.size());
  for (const record::IndexDeclaration& index : declaration.indexes) names.push_back(index.name);
  return names;
}

TEST(HubCollections, CanBeDeclared) {
  std::set<std::string> names;
  for (const DeclaredCollection& one : hub_collections()) {
    const auto declaration = record::parse_declaration(one.declaration);
    ASSERT_TRUE(declaration) << one.name << ": " << declaration.error().message;
    EXPECT_EQ(one.name.substr(0, record::hub_prefix.size()), record::hub_prefix);
    EXPECT_TRUE(names.insert(one.name).second) << one.name;
    if (one.name == hub::inbox) {
      EXPECT_THAT(index_names(*declaration), testing::ElementsAre("subject", "trace"));
    }
    if (one.name == hub::effects) {
      EXPECT_THAT(index_names(*declaration),
                  testing::ElementsAre("open", "subject", "trace", "state", "source"));
    }
  }
  EXPECT_EQ(names.size(), 15U);
}

}  // namespace
}  // namespace mainstay::integration
