#include "runtime/integration/hub/remap/newest_messages.hpp"

#include <algorithm>
#include <array>

#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/inbound/beginning.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/integration/hub/inbound/past_messages.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

Hash128 hash_of_record_name(const std::string& collection, std::string_view key) {
  return xxh3_128(collection + "/" + std::string{key});
}

std::uint64_t hash_of_origin(const Value& stored) {
  return xxh3_128(json::canonical_text(origin_in(stored)))[0];
}

// A polled item keeps its identity when it changes between two readings.
std::uint64_t hash_of_message(const PastMessage& message) {
  const RawMessage& raw = message.raw;
  return xxh3_128(raw.type + "\n" + raw.id + "\n" + (message.is_polled ? "" : raw.version))[0];
}

bool states_events(const Contract* contract) {
  return contract != nullptr && contract->messages == Contract::Messages::events;
}

bool has_edited_letter(const record::StateReader& view, const InboxRow& message) {
  return std::ranges::any_of(std::array{plain_letter_key(message), distinct_letter_key(message)},
                             [&](const std::string& key) {
                               const auto letter = find_letter(view, key);
                               return letter && letter->edited &&
                                      is_same_channel(identity_of(*letter), message);
                             });
}

}  // namespace

bool PastMessage::has_written(const Value& stored) const {
  const Value origin = origin_in(stored);
  return text_of(origin, "id") == raw.id &&
         (is_polled || text_of(origin, "version") == source_version(raw.version));
}

std::optional<PastMessage> accepted_message(const record::StateReader& view,
                                            const AdapterDefinition& definition,
                                            const RawMessage& message) {
  InboxRow identity = identity_of(definition.name, message);
  identity.hash = hex_of(xxh3_128(message.body));
  if (has_unresolved_letter(view, identity) || has_edited_letter(view, identity))
    return std::nullopt;
  PastMessage past{message, &definition.source->contract_of(message.type)};
  past.is_polled = definition.capabilities.tracks_items(message.type) ||
                   definition.capabilities.message(message.type).reading == Reading::scans;
  const Remembered known = remembered_ever(view, definition, message);
  past.is_known = known.is_same;
  if (past.is_polled) past.replaced = known.state_revision;
  const auto row = view.find_record(hub::inbox, inbox_key_of(view, identity));
  if (row && !row->tombstone) {
    const Value value = json::parse(row->value.view()).value_or(Value{});
    past.arrival = row->revision;
    past.at = text_of(value, "at");
    past.is_known = past.is_known || (!past.is_polled && text_of(value, "hash") == identity.hash);
  }
  if (!past.is_known && (!past.is_polled || precedes_beginning(view, definition.name, message)))
    return std::nullopt;
  return past;
}

bool NewestMessages::replaces(const Contract* contract, const std::string& collection,
                              const Candidate& later, const Candidate& earlier) {
  if (later.was_applied || states_events(contract)) return later.was_applied;
  if (contract != nullptr && contract->newer == Contract::Newer::arrival) return true;
  const auto order = compare_sequences(later.sequence, earlier.sequence);
  return order != 0 ? order > 0 : !goes_back(collection, earlier.status, later.status);
}

void NewestMessages::offer(const PastMessage& message, const MappedRecord& mapped,
                           const Value& stored) {
  const bool is_writer = message.has_written(stored);
  // A ledger entry does not name its message. All accepted messages about it have agreed so far.
  const Contract* contract =
      mapped.operation == MappedRecord::Operation::post ? nullptr : message.contract;
  Candidate next{hash_of_message(message), message.arrival, mapped.sequence,
                 text_of(mapped.value, "status"),
                 is_writer && (states_events(contract) || mapped.sequence == sequence_of(stored))};
  // Messages without inbox rows arrived in the order in which the source returns them. A poll
  // returns its items by key instead, and only the writer is known to have come last.
  if (message.is_polled && is_writer) next.arrival = std::max<record::Revision>(next.arrival, 1);
  const auto [at, is_first] =
      records_.try_emplace(hash_of_record_name(mapped.collection, mapped.key));
  Known& known = at->second;
  if (is_writer) known.origin = hash_of_origin(stored);
  const bool wins = is_first || next.message == known.newest.message ||
                    (next.arrival >= known.newest.arrival
                         ? replaces(contract, mapped.collection, next, known.newest)
                         : !replaces(contract, mapped.collection, known.newest, next));
  if (wins) known.newest = std::move(next);
}

bool NewestMessages::is_newest(const PastMessage& message, const MappedRecord& mapped) const {
  const auto known = records_.find(hash_of_record_name(mapped.collection, mapped.key));
  return known != records_.end() && known->second.newest.message == hash_of_message(message);
}

bool NewestMessages::has_writer(const MappedRecord& mapped, const Value& stored) const {
  const auto known = records_.find(hash_of_record_name(mapped.collection, mapped.key));
  return known != records_.end() && known->second.origin == hash_of_origin(stored);
}

bool NewestMessages::contains(const std::string& collection, std::string_view key) const {
  return records_.contains(hash_of_record_name(collection, key));
}

}  // namespace mainstay::integration
