#include "runtime/integration/hub/remap/record_remap.hpp"

#include <utility>

#include <fmt/format.h>

#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/canonical/violation.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/inbound/content_hash.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/integration/hub/inbound/lost_changes.hpp"
#include "runtime/integration/hub/inbound/updated_record.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/remap/edits.hpp"
#include "runtime/integration/hub/remap/export_scan.hpp"
#include "runtime/record/draft.hpp"
#include "runtime/record/ledger.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

// The correction of the ledger entry "K" has the key "K~remap-1", and its own correction
// "K~remap-2". Each comes with a reversal, such as "K~remap-1-reversal".
constexpr std::string_view correction_mark = "~remap-";

RecordCorrection left_as_it_is(const RemappedRecord& remap, const char* outcome,
                               std::string reason) {
  return {{outcome, remap.mapped.collection, remap.mapped.key, std::move(reason)}};
}

// --- Ledger entries ---

std::optional<record::LedgerEntry> stored_entry(const RemappedRecord& remap,
                                                const std::string& key) {
  const auto stored = remap.view.find_record(remap.mapped.collection, key);
  if (!stored || stored->tombstone) return std::nullopt;
  auto entry = record::parse_entry(*remap.declaration.ledger, key, stored->value.view());
  return entry ? std::optional{*std::move(entry)} : std::nullopt;
}

// Returns the key of the entry that reverses the entry `key`, or "".
std::string reversal_of_entry(const RemappedRecord& remap, const std::string& key) {
  const std::string wanted = record::reversal_value(key);
  std::string found;
  remap.view.scan_index(remap.view.find_collection(remap.mapped.collection).value().id,
                        record::reversal_index, wanted, "",
                        [&](std::string_view value, std::string_view reversal) {
                          if (value == wanted) found = reversal;
                          return false;
                        });
  return found;
}

Value import_line(const record::LedgerEntry& entry) {
  return Value::object(
      {{"id", Value::string(entry.id)}, {"entry", json::parse(record::to_json(entry)).value()}});
}

Value content_of_entry(record::LedgerEntry entry) {
  if (entry.data.is(json::Type::object)) entry.data.erase(origin_member);
  return json::parse(record::to_json(entry)).value();
}

std::optional<RecordCorrection> correction_of_entry(const RemappedRecord& remap,
                                                    record::LedgerEntry current) {
  const MappedRecord& mapped = remap.mapped;
  auto right =
      record::parse_entry(*remap.declaration.ledger, mapped.key, json::to_text(mapped.value));
  if (!right) return left_as_it_is(remap, "held", right.error().message);
  // The last correction that was imported has taken the entry's place.
  for (std::size_t number = 1;; ++number) {
    right->id = fmt::format("{}{}{}", mapped.key, correction_mark, number);
    auto imported = stored_entry(remap, right->id);
    if (!imported) break;
    current = *std::move(imported);
  }
  RemapFinding finding{"ledger", mapped.collection,         mapped.key,
                       "",       content_of_entry(current), content_of_entry(*right)};
  if (finding.before == finding.after) return std::nullopt;
  const record::LedgerEntry reversal{right->id + "-reversal",
                                     current.quantity,
                                     current.to,
                                     current.from,
                                     current.id,
                                     current.data};
  // If the reversal is this one, an import of the corrections was interrupted.
  if (const auto key = reversal_of_entry(remap, current.id); !key.empty() && key != reversal.id)
    return left_as_it_is(remap, "edited", fmt::format("the entry '{}' has reversed it", key));
  if (current.reverses || right->reverses)
    return left_as_it_is(remap, "held", "it is a reversal, which cannot be reversed");
  if (remap.declaration.schema)
    if (auto why = explain_violation(*remap.declaration.schema, right->data, "/data"))
      return left_as_it_is(remap, "held", *std::move(why));
  finding.entries = {import_line(reversal), import_line(*right)};
  return RecordCorrection{std::move(finding)};
}

// --- Other records ---

// Returns whether the message is the one that the record's `origin` names, or a later one.
bool is_not_older(const RemappedRecord& remap, const Value& stored) {
  const PastMessage& message = remap.message;
  const Value origin = origin_in(stored);
  const std::string version = text_of(origin, "version");
  const auto order = compare_sequences(remap.mapped.sequence, sequence_of(stored));
  // A polled item has an older state after a restore of the external system.
  if (message.is_polled && message.has_written(stored))
    return order >= 0 || message.is_known || version == source_version(message.raw.version);
  if (remap.has_writer) return true;
  if (order != 0) return order > 0;
  const auto row = remap.view.find_record(
      hub::inbox, inbox_key(remap.definition.name, text_of(origin, "id"), version));
  return message.arrival > (row && !row->tombstone ? row->revision : 0);
}

// Returns why the corrected value must not replace the record although nobody has edited it, or "".
std::string obstacle_to_remap(const RemappedRecord& remap, const Value& stored,
                              const Value& value) {
  const std::string system = text_of(origin_in(stored), "system");
  const bool is_own_system =
      system == remap.definition.name || system == text_of(origin_in(value), "system");
  const bool is_own_mapping =
      remap.mappings.contains(mapping_name_in(stored)) || remap.message.has_written(stored);
  if (!is_own_system || !is_own_mapping)
    return fmt::format("the mapping '{}' of '{}' has written it last", mapping_name_in(stored),
                       system);
  if (!is_not_older(remap, stored))
    return "the source has only older messages than the one that wrote it";
  if (is_partial_merge(remap.view, remap.mapped, stored))
    return "its newest message is merged, and states only a part";
  if (!remap.declaration.schema) return "";
  return explain_violation(*remap.declaration.schema, value).value_or("");
}

// Returns the record as the source worker would write it.
Value remapped_value(const RemappedRecord& remap, const Value& stored) {
  const MappedRecord& mapped = remap.mapped;
  const RawMessage& message = remap.message.raw;
  const Mapping& mapping = *remap.definition.source->types.at(message.type);
  Value value = updated_record(remap.view, mapped, stored);
  set_origin(value, {remap.definition.name, message.id, source_version(message.version),
                     mapped.sequence, mapping.label()});
  set_content_hash(mapped, value);
  return value;
}

// Returns the fields that a remap corrects. The sequence is one of them, because it decides about
// later messages.
Value remapped_content(Value value) {
  if (!value.is(json::Type::object)) return value;
  const std::string sequence = sequence_of(value);
  value.erase(origin_member);
  if (!sequence.empty())
    value.set(origin_member, Value::object({{"sequence", Value::string(sequence)}}));
  return value;
}

std::optional<RecordCorrection> correction_of_version(const RemappedRecord& remap,
                                                      const RecordVersion& version) {
  const MappedRecord& mapped = remap.mapped;
  const Value stored = version.value();
  const Value value = remapped_value(remap, stored);
  RecordCorrection correction{{"changed", mapped.collection, mapped.key, "",
                               remapped_content(stored), remapped_content(value)}};
  RemapFinding& finding = correction.finding;
  const bool is_partial = is_partial_merge(remap.view, mapped, stored);
  if (finding.before == finding.after && !is_partial) return std::nullopt;
  const Edits edits = edits_of(remap.view, remap.definition.name, version);
  if (edits == Edits::edited || mapping_name_in(stored).empty()) {
    // The hash shows that the correction does not concern this record.
    if (repeats_statement(mapped, stored)) return std::nullopt;
    finding.outcome = "edited";
    return correction;
  }
  finding.reason = edits == Edits::unknown
                       ? "its history has expired, so the hub cannot tell whether it was edited"
                       : obstacle_to_remap(remap, stored, value);
  if (!finding.reason.empty()) {
    finding.outcome = "held";
    return correction;
  }
  correction.write = record::guarded_put(remap.view, mapped.collection, mapped.key, value);
  RecordVersion corrected = version;
  corrected.record.value = correction.write.actions.front().value;
  correction.stays_finished = stays_finished(remap.view, version, corrected);
  if (record::read_pairing(remap.view).awaits_return())
    correction.write.actions.front().value = Bytes{json::to_text(value) + unshared_write_mark};
  return correction;
}

}  // namespace

std::optional<RecordCorrection> correction_of(const RemappedRecord& remap) {
  using Operation = MappedRecord::Operation;
  const MappedRecord& mapped = remap.mapped;
  const auto version = version_at(remap.view, mapped.collection, mapped.key);
  if (!version || version->record.tombstone) {
    if (mapped.operation == Operation::remove ||
        purge_mark(remap.view, mapped.collection, mapped.key))
      return std::nullopt;
    return left_as_it_is(remap, "missing", "");
  }
  if (mapped.operation == Operation::remove)
    return left_as_it_is(remap, "held", "the mapping deletes it, which a remap never does");
  if (remap.declaration.ledger)
    if (auto entry = stored_entry(remap, mapped.key))
      return correction_of_entry(remap, *std::move(entry));
  return correction_of_version(remap, *version);
}

bool is_partial_merge(const record::StateReader& view, const MappedRecord& mapped,
                      const Value& stored) {
  if (mapped.operation != MappedRecord::Operation::merge) return false;
  return !mapped.lists.empty() ||
         !has_same_data(mapped.collection, updated_record(view, mapped, stored),
                        updated_record(view, mapped, std::nullopt));
}

std::string mapping_name_in(const Value& stored) {
  const std::string label = text_of(origin_in(stored), "mapping");
  return label.substr(0, label.rfind('@'));
}

bool is_correcting_entry(std::string_view key) {
  return key.find(correction_mark) != std::string_view::npos;
}

}  // namespace mainstay::integration
