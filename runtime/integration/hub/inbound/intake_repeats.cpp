// The part of Intake, the importer of inbound messages, that handles a message whose ID the hub
// already knows. An ID and a version do not prove that a message is a duplicate. These functions
// therefore also check the record's `origin`, which names the message that last wrote it.
#include <fmt/format.h>

#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/hub/inbound/intake_plan.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/integration/hub/inbound/past_messages.hpp"
#include "runtime/integration/hub/inbound/updated_record.hpp"

namespace mainstay::integration {

using json::Value;

Result<std::vector<MappedRecord>> Intake::records_in(const RawMessage& message,
                                                     const std::string& at) {
  std::vector<MappedRecord> records;
  const auto type = definition_.source->types.find(message.type);
  if (type == definition_.source->types.end()) return records;
  TRY_ASSIGN(const auto documents, adapter_.decode(message));
  for (const Value& document : documents) {
    TRY_ASSIGN(Mapped mapped,
               type->second->apply(document, context_of(epoch_.adapter, message, at)));
    std::ranges::move(mapped.records, std::back_inserter(records));
  }
  return records;
}

// Returns whether a message with a known ID and version but different content is another state of
// the records that the first one wrote. Their sequences must show which is newer.
bool Intake::restates_records(const record::StateReader& view, const Incoming& incoming,
                              const Plan& plan) {
  if (definition_.source->contract_of(incoming.message.type).newer != Contract::Newer::sequence)
    return false;
  const auto records = records_in(incoming.message, plan.inbox.at);
  if (!records || records->empty()) return false;
  return std::ranges::all_of(*records, [&](const MappedRecord& mapped) {
    const auto stored = find_value(view, mapped.collection, mapped.key);
    if (!stored || text_of(origin_in(*stored), "id") != incoming.message.id) return false;
    return compare_sequences(mapped.sequence, sequence_of(*stored)) != 0;
  });
}

// Handles a duplicate whose version is the disposition of its quality result. A late copy then
// cannot be told from a return to an earlier decision, as in "rework", "released", "rework". If
// another decision has replaced this one, a dead letter lets an operator apply it.
void Intake::plan_repeated_decision(const record::StateReader& view, const Incoming& incoming,
                                    Plan& plan) {
  const RawMessage& message = incoming.message;
  const auto type = definition_.source->types.find(message.type);
  if (type == definition_.source->types.end() || message.version.empty() ||
      std::ranges::count(type->second->collections(), "quality_results") == 0)
    return;
  const auto records = records_in(message, plan.inbox.at);
  if (!records) return;
  for (const MappedRecord& mapped : *records) {
    if (mapped.operation == MappedRecord::Operation::post ||
        text_of(mapped.value, "disposition") != message.version)
      continue;
    plan.inbox.records.emplace_back(mapped.collection, mapped.key);
    const Value stored = find_value(view, mapped.collection, mapped.key).value_or(Value{});
    const Value origin = origin_in(stored);
    const bool was_replaced = is_from_mapping(origin, *type->second) &&
                              text_of(origin, "version") != message.version &&
                              file_in(text_of(origin, "id")) == file_in(message.id);
    if (!was_replaced || is_stale(mapped, stored) || has_unresolved_letter(view, plan.inbox) ||
        has_same_data(mapped.collection, updated_record(view, mapped, stored), stored))
      continue;
    plan.dispute = fmt::format(
        "the message repeats an earlier decision about the result '{}', so the hub skipped it",
        mapped.key);
    plan.disputed_subject = ordering_key_of(mapped);
    plan.letter_key = distinct_letter_key(plan.inbox);
    plan.inbox.mapping = type->second->label();
    return report_skipped(incoming, plan);
  }
}

}  // namespace mainstay::integration
