// Derives the status of order lines, production orders and lots from facts, such as shipments and
// test results. Facts may arrive in any order, and the same facts always give the same state.
// Additional facts never move a status backwards. The only exception is a disposition, which is a
// signed decision about a test result and can lift the hold on a lot. All functions are pure.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/decimal.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::integration {

// --- Sales order lines ---

enum class LineStatus : std::uint8_t { open, partial, closed, exception };
std::string_view to_string(LineStatus status);

struct LineState {
  LineStatus status = LineStatus::open;  // `exception` means that more was shipped than ordered.
  Decimal shipped;
  Decimal open;  // The quantity that is neither shipped nor cancelled. It is never negative.
};
// Returns the state of an order line. `shipped` has one quantity per shipment. A cancelled quantity
// that is shipped anyway counts as shipped. Errors: invalid_argument (a sum has more than 38
// digits).
Result<LineState> line_state(const Decimal& ordered, const Decimal& cancelled,
                             const std::vector<Decimal>& shipped);

// --- Statuses that external systems report ---

// Returns whether the status `now` comes earlier than `before` in the collection's life cycle. This
// orders two versions of a record when nothing else does: the version with the more advanced status
// is the later one. Returns false for collections whose statuses have no order.
bool goes_back(std::string_view collection, std::string_view before, std::string_view now);

// Compares two sequence values, which a mapping supplies to order the versions of a record. They
// are compared as numbers if both are numbers, and otherwise as text. They count as equal if either
// is empty.
std::strong_ordering compare_sequences(const std::string& sequence, const std::string& stored);

// Returns true if goods at a location of this type do not count as the company's stock on hand.
inline bool is_outside(std::string_view type) {
  return type == "supplier" || type == "customer" || type == "production" || type == "loss" ||
         type == "transit";
}

// --- Production quantities ---

// One production report. A machine's cumulative counters belong to a session, and restart with the
// next session. A report without counters, such as a manual entry, uses its own ID as the session.
struct ProductionFact {
  std::string machine;
  std::string session;
  Decimal good;
  Decimal scrap;
  Decimal rework;
};
struct ProductionTotals {
  Decimal good;
  Decimal scrap;
  Decimal rework;
};
// Takes the highest counter values of each session, and sums them over the sessions. Errors:
// invalid_argument (a sum has more than 38 digits).
Result<ProductionTotals> production_totals(const std::vector<ProductionFact>& facts);

// --- Lots ---

enum class LotStatus : std::uint8_t { unknown, released, hold, rejected };
std::string_view to_string(LotStatus status);

struct QualityFact {
  enum class Verdict : std::uint8_t { passed, hold, failed };
  std::string result;  // The ID of the test result. A retest has a different ID.
  Verdict verdict = Verdict::passed;
};
// A signed decision about one test result, which closes that result. If two decisions contradict
// each other, the rejection wins.
struct DispositionFact {
  std::string result;
  bool released = false;  // False means that the lot is rejected.
};
// Returns the worst status among the dispositions and the undecided results. A passed retest does
// not lift a hold. Only a disposition does.
LotStatus lot_state(const std::vector<QualityFact>& results,
                    const std::vector<DispositionFact>& dispositions);

}  // namespace mainstay::integration
