// Tests the statuses and quantities that are derived from facts such as shipments. The results must
// not depend on the order of the facts or on duplicates.
#include "runtime/integration/canonical/lattice.hpp"

#include <algorithm>

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include "runtime/base/json.hpp"
#include "runtime/integration/hub/collections.hpp"

namespace mainstay::integration {
namespace {

Decimal d(std::string_view text) {
  return Decimal::parse(text).value();
}

// Returns an order line's status, shipped quantity and open quantity, such as "partial 3 1".
std::string line(const std::string& ordered, const std::string& cancelled,
                 const std::vector<Decimal>& shipped) {
  const LineState state = line_state(d(ordered), d(cancelled), shipped).value();
  return std::string{to_string(state.status)} + " " + state.shipped.to_string() + " " +
         state.open.to_string();
}

TEST(OrderLine, FollowsFromWhatWasShippedAndCancelled) {
  EXPECT_EQ(line("5", "0", {}), "open 0 5");
  EXPECT_EQ(line("5", "0", {d("3")}), "partial 3 2");
  EXPECT_EQ(line("5", "1", {}), "partial 0 4");
  EXPECT_EQ(line("5", "4", {d("3")}), "closed 3 0") << "goods that left win over a cancellation";
  EXPECT_EQ(line("5", "0", {d("3"), d("2")}), "closed 5 0");
  EXPECT_EQ(line("5", "5", {d("3"), d("2.5")}), "exception 5.5 0");
  EXPECT_EQ(line("0", "0", {}), "closed 0 0");
  const auto sum = line_state(d("1"), d("0"), {d(std::string(38, '9')), d("1")});
  EXPECT_EQ(sum.error().code, Errc::invalid_argument);
}

TEST(Status, GoesForwardInItsOrderOnly) {
  EXPECT_TRUE(goes_back("shipments", "shipped", "picked"));
  EXPECT_TRUE(goes_back("shipments", "shipped", "cancelled")) << "goods that left win";
  EXPECT_TRUE(goes_back("shipments", "cancelled", "picked"));
  EXPECT_FALSE(goes_back("shipments", "packed", "cancelled")) << "what is packed can be cancelled";
  EXPECT_FALSE(goes_back("receipts", "received", "cancelled"));
  EXPECT_FALSE(goes_back("orders", "exception", "closed")) << "an exception gets settled";
  EXPECT_FALSE(goes_back("purchase_orders", "exception", "cancelled"));
  EXPECT_FALSE(goes_back("shipments", "shipped", "shipped"));
  EXPECT_FALSE(goes_back("shipments", "", "requested"));
  EXPECT_FALSE(goes_back("locations", "blocked", "active"));
}

TEST(Status, EveryStateOfTheCanonicalRecordsHasItsPlace) {
  std::size_t ordered = 0;
  for (const DeclaredCollection& one : canonical_collections()) {
    const auto declaration = json::parse(one.declaration).value();
    const json::Value* states = json::find(declaration, "/schema/properties/status/enum");
    if (states == nullptr) continue;
    std::size_t pairs = 0;
    for (const json::Value& state : states->items())
      for (const json::Value& other : states->items())
        pairs += goes_back(one.name, state.text(), other.text()) ? 1 : 0;
    const std::size_t count = states->items().size();
    EXPECT_TRUE(pairs == 0 || pairs == count * (count - 1) / 2) << one.name;
    ordered += pairs == 0 ? 0 : 1;
  }
  EXPECT_EQ(ordered, 6u);
}

TEST(Production, CountersAreTheMostOfEachSession) {
  const auto totals = production_totals({{"P1", "1", d("10"), d("1"), d("0")},
                                         {"P1", "1", d("8"), d("2"), d("0")},
                                         {"P1", "2", d("3"), d("0"), d("1")},
                                         {"P2", "1", d("0.5"), d("0"), d("0")}})
                          .value();
  EXPECT_EQ(totals.good.to_string(), "13.5");
  EXPECT_EQ(totals.scrap, d("2"));
  EXPECT_EQ(totals.rework, d("1"));
}

TEST(Lot, IsAsItsWorstOpenVerdict) {
  using V = QualityFact::Verdict;
  EXPECT_EQ(lot_state({}, {}), LotStatus::unknown);
  EXPECT_EQ(lot_state({{"1", V::passed}}, {}), LotStatus::released);
  EXPECT_EQ(lot_state({{"1", V::passed}, {"2", V::hold}}, {}), LotStatus::hold);
  EXPECT_EQ(lot_state({{"1", V::hold}, {"2", V::passed}}, {}), LotStatus::hold)
      << "a retest does not lift it";
  EXPECT_EQ(lot_state({{"1", V::hold}, {"2", V::passed}}, {{"1", true}}), LotStatus::released);
  EXPECT_EQ(lot_state({{"1", V::hold}, {"2", V::failed}}, {{"1", true}}), LotStatus::rejected);
  EXPECT_EQ(lot_state({{"1", V::hold}}, {{"1", true}, {"1", false}}), LotStatus::rejected);
  EXPECT_EQ(to_string(LotStatus::hold), "hold");
}

// --- properties ---

template <class T>
std::vector<T> shuffled_with_repetitions(const std::vector<T>& facts) {
  std::vector<T> all = facts;
  if (!facts.empty())
    for (int i = *rc::gen::inRange(0, 5); i > 0; --i) all.push_back(*rc::gen::elementOf(facts));
  for (std::size_t i = all.size(); i > 1; --i)
    std::swap(all[i - 1], all[*rc::gen::inRange<std::size_t>(0, i)]);
  return all;
}

TEST(OrderLineProperties, AnyOrderGivesTheSameAndMoreNeverTakesItBack) {
  EXPECT_TRUE(rc::check([] {
    const auto any = [] { return Decimal{*rc::gen::inRange(0, 60), 1}; };
    const Decimal ordered = any(), cancelled = any();
    std::vector<Decimal> shipped;
    LineStatus last = LineStatus::open;
    for (int i = *rc::gen::inRange(0, 6); i > 0; --i) {
      shipped.push_back(any());
      const LineState state = line_state(ordered, cancelled, shipped).value();
      RC_ASSERT(!(state.status < last));
      last = state.status;
      const LineState again =
          line_state(ordered, cancelled, {shipped.rbegin(), shipped.rend()}).value();
      const bool equal = state.status == again.status && state.open == again.open;
      RC_ASSERT(equal);
    }
  }));
}

TEST(ProductionProperties, AnyOrderGivesTheSameAndMoreNeverTakesItBack) {
  EXPECT_TRUE(rc::check([] {
    std::vector<ProductionFact> counters;
    Decimal last;
    for (int i = *rc::gen::inRange(0, 12); i > 0; --i) {
      counters.push_back({std::to_string(*rc::gen::inRange(0, 2)),
                          std::to_string(*rc::gen::inRange(0, 3)),
                          Decimal{*rc::gen::inRange(0, 100), 1}, Decimal{}, Decimal{}});
      const Decimal good = production_totals(counters)->good;
      RC_ASSERT(!(good < last));
      const bool equal = good == production_totals(shuffled_with_repetitions(counters))->good;
      RC_ASSERT(equal);
      last = good;
    }
  }));
}

TEST(LotProperties, AnyOrderGivesTheSameAndOnlyADispositionLifts) {
  EXPECT_TRUE(rc::check([] {
    std::vector<QualityFact> results;
    std::vector<DispositionFact> dispositions;
    LotStatus last = LotStatus::unknown;
    for (int i = *rc::gen::inRange(0, 12); i > 0; --i) {
      const std::string result = std::to_string(*rc::gen::inRange(0, 4));
      const bool decides = *rc::gen::inRange(0, 4) == 0;
      if (decides)
        dispositions.push_back({result, *rc::gen::arbitrary<bool>()});
      else
        results.push_back({result, static_cast<QualityFact::Verdict>(*rc::gen::inRange(0, 3))});
      const LotStatus now = lot_state(results, dispositions);
      RC_ASSERT(decides || now >= last);
      RC_ASSERT(now == lot_state(shuffled_with_repetitions(results),
                                 shuffled_with_repetitions(dispositions)));
      last = now;
    }
  }));
}

}  // namespace
}  // namespace mainstay::integration
