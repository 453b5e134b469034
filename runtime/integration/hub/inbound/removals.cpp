#include "runtime/integration/hub/inbound/removals.hpp"

#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

std::string removal_key(const MappedRecord& mapped) {
  return mapped.collection + "/" + key_part(mapped.key);
}

}  // namespace

bool is_older_than_removal(const record::StateReader& view, const MappedRecord& mapped) {
  if (mapped.sequence.empty()) return false;
  const auto is_older = [&mapped](const Value& known) {
    return compare_sequences(mapped.sequence, sequence_of(known)) < 0;
  };
  if (const auto noted = find_value(view, hub::removals, removal_key(mapped));
      noted && is_older(*noted))
    return true;
  const auto gone = version_at(view, mapped.collection, mapped.key);
  const auto last = gone && gone->record.tombstone ? version_before(view, *gone) : std::nullopt;
  return last && !last->record.tombstone && is_older(last->value());
}

std::optional<record::Action> note_removal(const std::string& adapter, const MappedRecord& mapped,
                                           const std::optional<Value>& stored,
                                           const std::string& now) {
  std::string sequence = stored ? sequence_of(*stored) : "";
  if (sequence.empty() || compare_sequences(mapped.sequence, sequence) > 0)
    sequence = mapped.sequence;
  if (sequence.empty()) return std::nullopt;
  // The sequence is stored under `origin`, as in records, so that sequence_of() can read it.
  return put_action(
      hub::removals, removal_key(mapped),
      Value::object({{"adapter", Value::string(adapter)},
                     {"at", Value::string(now)},
                     {origin_member, Value::object({{"sequence", Value::string(sequence)}})}}));
}

}  // namespace mainstay::integration
