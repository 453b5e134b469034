// The part of Intake, the importer of inbound messages, that handles a message whose ID the hub
// already knows. An ID and a version do not prove that a message is a duplicate. These functions
// therefore also check the record's `origin`, which names the message that last wrote it.
#include <fmt/format.h>

#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/hub/inbound/intake_plan.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/integration/hub/inbound/past_messages.hpp"
#include "runtime/integration/hub/inbound/update_doubts.hpp"
#include "runtime/integration/hub/inbound/updated_record.hpp"
#include "runtime/integration/hub/kind_facts.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

// Returns whether a message may replace the record that an earlier message with the same ID wrote.
// It applies only to undeclared types.
bool Intake::admits_reuse(const record::StateReader& view, const Incoming& incoming,
                          const MappedRecord& mapped, const Value& stored, Plan& plan) {
  const RawMessage& message = incoming.message;
  const Value origin = origin_in(stored);
  if (incoming.letter || text_of(origin, "id") != message.id || reads_files(definition_) ||
      is_state_version(message.version) || version_covers_content(message))
    return true;
  const Reuse reuse =
      reuse_of(view, plan.inbox, mapped, text_of(origin, "version"), *definition_.source);
  if (reuse == Reuse::none || (reuse == Reuse::version && is_later_result(mapped, stored)) ||
      plan.records_of_other_topic.contains({mapped.collection, mapped.key}))
    return true;
  const Value value = updated_record(view, mapped, stored);
  if (!value.is(Type::object) || has_same_data(mapped.collection, value, stored)) return true;
  const bool is_result = mapped.collection == "quality_results";
  const bool is_report = is_result || mapped.collection == "production_reports";
  const char* const owner = is_result ? "lot" : "order";
  const std::string before = text_of(stored, owner);
  // The record now belongs to another lot or order, which suggests a different document.
  const bool is_moved = !before.empty() && before != text_of(value, owner);
  if (reuse == Reuse::version && is_moved && (is_report || moved_field(mapped.collection))) {
    park(incoming, LetterClass::conflict,
         fmt::format("an earlier message with the same ID and version wrote the record '{}' for "
                     "'{}'. If the sender reuses its IDs, have this message sent with a new ID",
                     mapped.key, before),
         plan);
    return false;
  }
  // A changed topic alone gets no notice, because some senders use a separate topic for each step
  // of a document.
  if (reuse == Reuse::version || is_report || is_moved)
    plan.notice({"reused_id", mapped.collection + "/" + mapped.key,
                 fmt::format("on {}, a message reused the ID of this record with a known version "
                             "or on another topic. Unless it was a correction, one of the two "
                             "documents is lost. Have it sent again with a new ID",
                             plan.inbox.at.substr(0, plan.inbox.at.find('T')))});
  return true;
}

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
// the records that the first one wrote. With a contract, their sequences must show which is newer.
// Without one, this is assumed only for later quality results.
bool Intake::restates_records(const record::StateReader& view, const Incoming& incoming,
                              const Plan& plan) {
  const Contract* contract = definition_.source->contract_of(incoming.message.type);
  if (contract != nullptr && contract->newer != Contract::Newer::sequence) return false;
  const auto records = records_in(incoming.message, plan.inbox.at);
  if (!records || records->empty()) return false;
  return std::ranges::all_of(*records, [&](const MappedRecord& mapped) {
    const auto stored = find_value(view, mapped.collection, mapped.key);
    if (!stored || text_of(origin_in(*stored), "id") != incoming.message.id) return false;
    return contract != nullptr ? compare_sequences(mapped.sequence, sequence_of(*stored)) != 0
                               : is_later_result(mapped, *stored);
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
