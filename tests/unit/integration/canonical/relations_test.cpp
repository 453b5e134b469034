#include "runtime/integration/canonical/relations.hpp"

#include <gmock/gmock.h>

#include "runtime/integration/hub/collections.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(Relations, LeadFromRecordsToWhatTheyArePartOf) {
  std::size_t shipments = 0;
  for (const Relation& relation : canonical_relations()) {
    EXPECT_FALSE(relation.to.index.empty())
        << relation.to.collection << relation.to.pointer << " is looked for: it needs an index";
    if (relation.from.collection != "shipments") continue;
    ++shipments;
    const bool lot = relation.from.pointer == "/lines/*/lot";
    EXPECT_EQ(relation.uses, lot);
    EXPECT_EQ(relation.to, (lot ? NameField{"production_orders", "/lot", "lot"}
                                : NameField{"orders", "/order", "order"}));
  }
  EXPECT_EQ(shipments, 3U);
}

TEST(Relations, TextsAreFoundInEveryItem) {
  const auto value =
      json::parse(R"({"a":"1","n":7,"l":[{"x":"2"},{"x":"3"},{"x":"2"},{"y":""},5]})").value();
  EXPECT_THAT(texts_at(value, "/a"), ElementsAre("1"));
  EXPECT_THAT(texts_at(value, "/l/*/x"), ElementsAre("2", "3"));
  EXPECT_THAT(texts_at(value, "/l/*/y"), IsEmpty());
  EXPECT_THAT(texts_at(value, "/n"), IsEmpty());
  EXPECT_THAT(texts_at(value, "/a/*/x"), IsEmpty());
  EXPECT_THAT(texts_at(value, "/none/*"), IsEmpty());
}

}  // namespace
}  // namespace mainstay::integration
