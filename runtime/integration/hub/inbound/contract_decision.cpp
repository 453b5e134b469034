#include "runtime/integration/hub/inbound/contract_decision.hpp"

#include <map>
#include <optional>
#include <span>

#include <fmt/format.h>

#include "runtime/base/decimal.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/hub/inbound/content_hash.hpp"
#include "runtime/integration/mapping/rule.hpp"

namespace mainstay::integration {

namespace {

using json::Value;

struct AlteredField {
  std::string pointer;
  Value before, after;
};

bool is_event(const ContractUpdate& update) {
  return update.contract.messages == Contract::Messages::events ||
         update.mapped.operation == MappedRecord::Operation::post;
}

bool has_equal_sequence(const ContractUpdate& update) {
  return compare_sequences(update.mapped.sequence, sequence_of(update.stored)) == 0;
}

bool is_outdated_state(const ContractUpdate& update) {
  if (update.contract.messages != Contract::Messages::states || is_event(update) ||
      update.recency == Recency::newer)
    return false;
  if (update.contract.newer == Contract::Newer::arrival)
    return update.recency == Recency::past &&
           goes_back(update.mapped.collection, text_of(update.stored, "status"),
                     text_of(update.mapped.value, "status"));
  // A poll reads the present, so it needs no status order to break a tie.
  if (update.recency == Recency::polled && has_equal_sequence(update)) return false;
  return is_stale(update.mapped, update.stored);
}

// Quantities are text, in which "60" and "60.0" are equal. Codes such as "007" have no fraction.
bool is_same_fixed_value(const Value& before, const Value& after) {
  if (before == after) return true;
  const auto is_scalar = [](const Value& one) {
    return one.is(json::Type::string) || one.is(json::Type::number);
  };
  if (!is_scalar(before) || !is_scalar(after)) return false;
  if ((before.text() + after.text()).find('.') == std::string::npos) return false;
  const auto first = Decimal::parse(before.text()), second = Decimal::parse(after.text());
  return first && second && *first == *second;
}

// Identifies each item of a list by its field `line`, and by its place among the items that have
// the same or no such field. A document may thus list its lines in any order.
using ItemName = std::pair<std::string, std::size_t>;
std::map<ItemName, std::size_t> item_positions(const Value& list) {
  std::map<ItemName, std::size_t> positions;
  if (!list.is(json::Type::array)) return positions;
  std::map<std::string, std::size_t> seen;
  for (const Value& item : list.items()) {
    const std::string line = text_of(item, "line");
    positions.emplace(ItemName{line, seen[line]++}, positions.size());
  }
  return positions;
}

const Value& part_at(const Value& value, const std::string& step) {
  static const Value nothing;
  const Value* part =
      value.is(json::Type::array) ? json::find(value, "/" + step) : value.find(step);
  return part == nullptr ? nothing : *part;
}

// Returns the first field at `steps` that has a value in `before`, and another or none in `after`.
// `pointer` is the path that has led to these two values.
std::optional<AlteredField> altered_field(const Value& before, const Value& after,
                                          std::span<const std::string> steps,
                                          const std::string& pointer) {
  if (before.is(json::Type::null)) return std::nullopt;
  if (steps.empty()) {
    if (is_same_fixed_value(before, after)) return std::nullopt;
    return AlteredField{pointer, before, after};
  }
  const auto rest = steps.subspan(1);
  if (steps[0] != "*")
    return altered_field(part_at(before, steps[0]), part_at(after, steps[0]), rest,
                         pointer + "/" + steps[0]);
  const Value nothing;
  const auto later = item_positions(after);
  for (const auto& [name, position] : item_positions(before)) {
    const auto match = later.find(name);
    const Value& item = match == later.end() ? nothing : after.items()[match->second];
    if (auto altered = altered_field(before.items()[position], item, rest,
                                     fmt::format("{}/{}", pointer, position)))
      return altered;
  }
  return std::nullopt;
}

std::string shown_fixed_value(const Value& value) {
  constexpr std::size_t shown_bytes_max = 200;
  return beginning_of(json::to_text(value), shown_bytes_max);
}

std::string objection_to_order(const ContractUpdate& update) {
  const MappedRecord& mapped = update.mapped;
  if (update.contract.newer != Contract::Newer::sequence || update.recency == Recency::newer)
    return "";
  // A merge keeps the stored sequence, so a mapping may leave it out for some changes.
  if (mapped.sequence.empty() && mapped.operation != MappedRecord::Operation::merge &&
      update.recency != Recency::polled)
    return fmt::format(
        "the message has no sequence, so it may be older than the record '{}' in '{}'", mapped.key,
        mapped.collection);
  if (update.contract.messages == Contract::Messages::changes &&
      compare_sequences(mapped.sequence, sequence_of(update.stored)) < 0)
    return fmt::format("the change has the sequence '{}', but the record '{}' in '{}' is at '{}'",
                       mapped.sequence, mapped.key, mapped.collection, sequence_of(update.stored));
  return "";
}

// Returns why the contract does not let the message change the record, or "".
std::string objection_of(const ContractUpdate& update) {
  const MappedRecord& mapped = update.mapped;
  if (is_event(update))
    return fmt::format("the event '{}' in '{}' is already stored with other content", mapped.key,
                       mapped.collection);
  if (std::string objection = objection_to_order(update); !objection.empty()) return objection;
  for (const std::string& pointer : update.contract.fixed)
    if (const auto field =
            altered_field(update.stored, update.result, rules::steps_of(pointer), ""))
      return fmt::format(
          "the message would change the fixed field '{}' of the record '{}' in '{}' from {} to {}",
          field->pointer, mapped.key, mapped.collection, shown_fixed_value(field->before),
          shown_fixed_value(field->after));
  return "";
}

// A change with a higher sequence is a new change, even if it has the words of the last one.
bool is_repetition_of_last(const ContractUpdate& update) {
  const bool is_next_change = update.contract.messages == Contract::Messages::changes &&
                              update.contract.newer == Contract::Newer::sequence &&
                              moves_on(update.mapped, update.stored);
  return !is_next_change && repeats_statement(update.mapped, update.stored);
}

}  // namespace

ContractDecision decide_by_contract(const ContractUpdate& update) {
  using Outcome = ContractDecision::Outcome;
  if (is_outdated_state(update)) return {Outcome::outdated};
  std::string objection = objection_of(update);
  // A message that changes no content is harmless. If it is in order, its origin may be stored.
  if (without_origin(update.result) == without_origin(update.stored))
    return {objection.empty() ? Outcome::apply : Outcome::duplicate};
  if (is_repetition_of_last(update)) return {Outcome::duplicate};
  if (objection.empty()) return {Outcome::apply};
  return {Outcome::hold, std::move(objection)};
}

}  // namespace mainstay::integration
