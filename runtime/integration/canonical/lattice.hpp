// States that follow from facts: order lines, production, lots. Facts come in any order; the same
// ones always give the same state, and more of them never take a status back (a lot's hold is
// lifted by a signed fact of its own). Pure functions.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/decimal.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::integration {

// --- a line of a sales order ---

enum class LineStatus : std::uint8_t { open, partial, closed, exception };
std::string_view to_string(LineStatus status);

struct LineState {
  LineStatus status = LineStatus::open;  // exception: more shipped than ordered
  Decimal shipped;
  Decimal open;  // neither shipped nor cancelled; 0 if more is than was ordered
};
// `shipped`: of each shipment. What was cancelled and is shipped all the same counts as shipped.
// Errors: invalid_argument (a sum of more than 38 digits).
Result<LineState> line_state(const Decimal& ordered, const Decimal& cancelled,
                             const std::vector<Decimal>& shipped);

// --- what a counterpart says of a record's status ---

// Whether a status stands behind the one before it: of two states of a record that nothing else
// puts in order, the further one is the later one. Never in collections whose states have no order.
bool goes_back(std::string_view collection, std::string_view before, std::string_view now);

// Of what a mapping names as a record's sequence: as numbers when both are, else as text; equal
// where one is not there.
std::strong_ordering compare_sequences(const std::string& sequence, const std::string& stored);

// Whether goods at a location of this type are not on hand.
inline bool is_outside(std::string_view type) {
  return type == "supplier" || type == "customer" || type == "production" || type == "loss" ||
         type == "transit";
}

// --- production quantities ---

// Cumulative counters of a machine belong to a session, and start again with the next one. A report
// without counters (somebody's sheet) is its own session: its id.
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
// The most of each session, summed over the sessions. Errors: invalid_argument (more than 38
// digits).
Result<ProductionTotals> production_totals(const std::vector<ProductionFact>& facts);

// --- a lot ---

enum class LotStatus : std::uint8_t { unknown, released, hold, rejected };
std::string_view to_string(LotStatus status);

struct QualityFact {
  enum class Verdict : std::uint8_t { passed, hold, failed };
  std::string result;  // its id; a retest is another one
  Verdict verdict = Verdict::passed;
};
// Decides about one result, signed: it is open no longer. Of two that contradict, the rejection
// counts.
struct DispositionFact {
  std::string result;
  bool released = false;  // else rejected
};
// By the worst verdict that is open: a retest that passes does not lift a hold, a disposition does.
LotStatus lot_state(const std::vector<QualityFact>& results,
                    const std::vector<DispositionFact>& dispositions);

}  // namespace mainstay::integration
