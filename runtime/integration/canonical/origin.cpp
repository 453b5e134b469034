#include "runtime/integration/canonical/origin.hpp"

#include <utility>

#include "runtime/base/decimal.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/line_amounts.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

// Returns `extension.corrected` of a cumulative production report, and 0 for any other record.
Decimal corrections_of_count(const Value& report) {
  if (!json::flag_at(report, "cumulative")) return {};
  return quantity_at(report, "/extension/corrected").value_or(Decimal{});
}

// Orders an incoming record against the stored one. Normally, their sequence values decide.
//
// A cumulative production report is a special case, because its sequence is the machine's count. A
// correction lowers that count, so the newer report would appear older. However, a correction also
// raises `extension.corrected`, by more than it lowers the count. The sum of the count and
// `extension.corrected` therefore always grows, and gives the order.
//
// The sum itself is not stored as the sequence, because release 0.7.0 compares the stored sequence
// with plain counts.
std::strong_ordering compare_with_stored(const MappedRecord& mapped, const Value& stored) {
  const Decimal corrected = corrections_of_count(mapped.value);
  Decimal known = corrections_of_count(stored);
  // `corrected` and `known` are the total corrections (`extension.corrected`) of the incoming and
  // the stored report. That total restarts from zero after an older release or mapping has run. A
  // later report with a lower total shows such a restart, so the stored total is then ignored.
  if (corrected < known && time_of(text_of(mapped.value, "time")).value_or(WallTime{}) >
                               time_of(text_of(stored, "time")).value_or(WallTime{}))
    known = {};
  if (corrected == known) return compare_sequences(mapped.sequence, sequence_of(stored));
  const auto plus = [](const std::string& sequence, const Decimal& more) {
    const auto count = Decimal::parse(sequence);
    return count ? count->plus(more).value_or(*count).to_string() : sequence;
  };
  return compare_sequences(plus(mapped.sequence, corrected), plus(sequence_of(stored), known));
}

}  // namespace

std::string sequence_of(const Value& stored) {
  const Value* known = stored.is(Type::object) ? stored.find(origin_member) : nullptr;
  return known != nullptr ? text_of(*known, "sequence") : std::string{};
}

void set_origin(Value& record, const Origin& origin) {
  if (!record.is(Type::object)) return;
  const Value* existing = record.find(origin_member);
  Value from = existing != nullptr && existing->is(Type::object) ? *existing : Value::object();
  if (from.find("system") == nullptr) from.set("system", Value::string(origin.system));
  from.set("id", Value::string(origin.id));
  if (!origin.version.empty()) from.set("version", Value::string(origin.version));
  if (!origin.sequence.empty()) from.set("sequence", Value::string(origin.sequence));
  from.set("mapping", Value::string(origin.mapping));
  record.set(origin_member, std::move(from));
}

std::string without_origin(Value value) {
  if (value.is(Type::object)) value.erase(origin_member);
  return json::canonical_text(value);
}

bool is_stale(const MappedRecord& mapped, const Value& stored) {
  const auto order = compare_with_stored(mapped, stored);
  if (order != 0) return order < 0;
  return goes_back(mapped.collection, text_of(stored, "status"), text_of(mapped.value, "status"));
}

bool moves_on(const MappedRecord& mapped, const Value& stored) {
  if (mapped.operation == MappedRecord::Operation::post) return false;
  return sequence_of(stored).empty() ? !mapped.sequence.empty()
                                     : compare_with_stored(mapped, stored) > 0;
}

}  // namespace mainstay::integration
