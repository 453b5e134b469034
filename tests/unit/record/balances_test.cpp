#include "runtime/record/balances.hpp"

#include <stdexcept>

#include <gtest/gtest.h>

#include "runtime/record/memory_state.hpp"

namespace mainstay::record {
namespace {

TEST(BalancesTest, PositionsWithTheseValuesAddUp) {
  MemoryState state;
  Record declaration;
  declaration.value = Bytes{std::string{
      R"({"kind":"ledger","ledger":{"dimensions":["item","lot","location"],"scale":1}})"}};
  declaration.version = 1;
  state.put_record(system_collection::collections, "stock", declaration);
  const auto put = [&state](const std::string& item, const std::string& lot,
                            const std::string& location, int units) {
    state.put_balance("stock", item + '\0' + lot + '\0' + location + '\0', {Decimal{units, 1}, 1});
  };
  put("A", "1", "R1", 15);
  put("A", "2", "R1", 25);
  put("A", "2", "R2", 100);
  put("AB", "1", "R1", 1000);
  EXPECT_EQ(balance_of(state, "stock", {{"item", "A"}, {"location", "R1"}}).to_string(), "4.0");
  EXPECT_EQ(balance_of(state, "stock", {{"location", "R1"}}).to_string(), "104.0");
  EXPECT_TRUE(balance_of(state, "stock", {{"item", "C"}}).is_zero());
  EXPECT_TRUE(balance_of(state, "none", {{"item", "A"}}).is_zero());
  const Decimal largest = Decimal::parse(std::string(37, '9') + ".9").value();
  state.put_balance("stock", std::string{"A"} + '\0' + "3" + '\0' + "R3" + '\0', {largest, 1});
  EXPECT_EQ(balance_of(state, "stock", {{"location", "R3"}}), largest);
  EXPECT_THROW(balance_of(state, "stock", {{"item", "A"}}), std::overflow_error);
}

}  // namespace
}  // namespace mainstay::record
