#include "runtime/integration/canonical/lattice.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "runtime/base/json.hpp"

namespace mainstay::integration {

namespace {

template <class Enum, std::size_t n>
std::string_view name_of(Enum value, const std::array<std::string_view, n>& names) {
  return names[static_cast<std::size_t>(value)];
}

// The statuses of a collection in life-cycle order. A record can move only to a status that is
// listed later. Thus "cancelled" follows the statuses that can be cancelled, and precedes those in
// which the goods are gone. "exception" is not last, because an exception is resolved later.
struct StatusOrder {
  std::string_view collection;
  std::array<std::string_view, 7> statuses;
};
constexpr StatusOrder status_orders[] = {
    {"orders", {"draft", "confirmed", "released", "partial", "exception", "cancelled", "closed"}},
    {"purchase_orders",
     {"draft", "confirmed", "released", "partial", "exception", "cancelled", "closed"}},
    {"shipments",
     {"requested", "assigned", "picked", "packed", "cancelled", "shipped", "delivered"}},
    {"receipts", {"expected", "received", "cancelled", "put_away"}},
    {"production_orders",
     {"planned", "firm", "dispatched", "running", "aborted", "completed", "closed"}},
    {"stock_observations", {"observed", "proposed", "approved", "rejected"}},
};

// Strips the 'Z' from a UTC timestamp, so that a whole second sorts before its fractions.
std::string_view sortable(std::string_view sequence) {
  const bool is_time = sequence.size() >= 20 && sequence[10] == 'T' && sequence.back() == 'Z';
  return is_time ? sequence.substr(0, sequence.size() - 1) : sequence;
}

}  // namespace

Result<LineState> line_state(const Decimal& ordered, const Decimal& cancelled,
                             const std::vector<Decimal>& shipped) {
  LineState state;
  for (const Decimal& quantity : shipped) {
    TRY_ASSIGN(state.shipped, state.shipped.plus(quantity));
  }
  TRY_ASSIGN(const Decimal rest, ordered.minus(state.shipped));
  TRY_ASSIGN(const Decimal open, rest.minus(cancelled));
  if (!open.is_negative()) state.open = open;
  const bool nothing = state.shipped.is_zero() && cancelled.is_zero();
  state.status = rest.is_negative()     ? LineStatus::exception
                 : state.open.is_zero() ? LineStatus::closed
                 : nothing              ? LineStatus::open
                                        : LineStatus::partial;
  return state;
}

bool goes_back(std::string_view collection, std::string_view before, std::string_view now) {
  if (before.empty() || now.empty()) return false;
  for (const StatusOrder& order : status_orders) {
    const auto end = order.statuses.end();
    const auto was = std::find(order.statuses.begin(), end, before);
    if (order.collection == collection)
      // The status goes back if `now` is listed earlier than `before`.
      return was != end && std::find(order.statuses.begin(), was, now) != was;
  }
  return false;
}

std::strong_ordering compare_sequences(const std::string& sequence, const std::string& stored) {
  if (sequence.empty() || stored.empty()) return std::strong_ordering::equal;
  if (json::is_number(sequence) && json::is_number(stored))
    return json::number_of(sequence) <=> json::number_of(stored);
  return sortable(sequence) <=> sortable(stored);
}

Result<ProductionTotals> production_totals(const std::vector<ProductionFact>& facts) {
  std::map<std::pair<std::string_view, std::string_view>, ProductionTotals> sessions;
  for (const ProductionFact& fact : facts) {
    ProductionTotals& most = sessions[{fact.machine, fact.session}];
    most.good = std::max(most.good, fact.good);
    most.scrap = std::max(most.scrap, fact.scrap);
    most.rework = std::max(most.rework, fact.rework);
  }
  ProductionTotals totals;
  for (const auto& [session, most] : sessions) {
    TRY_ASSIGN(totals.good, totals.good.plus(most.good));
    TRY_ASSIGN(totals.scrap, totals.scrap.plus(most.scrap));
    TRY_ASSIGN(totals.rework, totals.rework.plus(most.rework));
  }
  return totals;
}

LotStatus lot_state(const std::vector<QualityFact>& results,
                    const std::vector<DispositionFact>& dispositions) {
  // For each result, whether all of its dispositions release the lot.
  std::map<std::string_view, bool> decided;
  for (const DispositionFact& fact : dispositions) {
    const auto [at, fresh] = decided.emplace(fact.result, fact.released);
    if (!fresh) at->second = at->second && fact.released;
  }
  LotStatus status = LotStatus::unknown;
  const auto at_least = [&status](LotStatus other) { status = std::max(status, other); };
  for (const auto& [result, released] : decided)
    at_least(released ? LotStatus::released : LotStatus::rejected);
  for (const QualityFact& fact : results) {
    if (decided.count(fact.result) != 0) continue;
    if (fact.verdict == QualityFact::Verdict::passed) at_least(LotStatus::released);
    if (fact.verdict == QualityFact::Verdict::hold) at_least(LotStatus::hold);
    if (fact.verdict == QualityFact::Verdict::failed) at_least(LotStatus::rejected);
  }
  return status;
}

std::string_view to_string(LineStatus status) {
  return name_of(status, std::array<std::string_view, 4>{"open", "partial", "closed", "exception"});
}

std::string_view to_string(LotStatus status) {
  return name_of(status,
                 std::array<std::string_view, 4>{"unknown", "released", "hold", "rejected"});
}

}  // namespace mainstay::integration
