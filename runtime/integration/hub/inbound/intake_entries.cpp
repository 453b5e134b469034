// The part of Intake, the importer of inbound messages, that appends entries to a ledger such as
// `stock_moves`. Entries are immutable. A message that repeats a stored entry is therefore either a
// harmless duplicate or a conflict, which becomes a dead letter.
//
// An entry has a quantity, dimensions such as the item and location, and free-form `data`. The
// field `origin` in `data` names the system and the message that produced the entry.
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/inbound/intake_plan.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/record/entry_wording.hpp"
#include "runtime/record/ledger.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

// Returns whether any field other than `origin` exists in both values with different contents.
bool contradicts_data(const Value& stored, const Value& read) {
  if (stored.is(json::Type::null)) return false;
  if (!stored.is(json::Type::object)) return stored != read;
  return std::ranges::any_of(stored.members(), [&read](const json::Member& member) {
    const Value* other = read.find(member.first);
    return other != nullptr && member.first != origin_member &&
           contradicts_data(member.second, *other);
  });
}

}  // namespace

// Returns whether an entry is a duplicate of a stored entry from which it differs only in `data`.
// `stored` and `read` are the two `data` values. A changed mapping or definition can give the same
// message different `data`. The stored entry is kept in that case.
bool Intake::repeats_entry(const Incoming& incoming, const Value& stored, const Value& read,
                           const Plan& plan) const {
  if (without_origin(stored) == without_origin(read) &&
      text_of(origin_in(stored), "system") == text_of(origin_in(read), "system"))
    return true;                                     // Two files can contain the same entry.
  if (!plan.inbox.first_hash.empty()) return false;  // An operator has supplied another body.
  if (plan.was_read) return true;
  const Value origin = origin_in(stored);
  const std::string id = text_of(origin, "id");
  const RawMessage& message = incoming.message;
  if (id == message.id && text_of(origin, "version") == source_version(message.version))
    return true;
  // The stored entry's `origin` names another message ID or version. The message still describes
  // the same item in two cases:
  // - The ID matches, the source is not a file, and the message was polled or read again on
  //   request. Such a message also gets a new version when the definition selects other fields.
  // - The entry has no origin ID, and the message is read again on request.
  const bool is_same_item =
      id.empty() ? incoming.is_of_past()
                 : id == message.id && !definition_.capabilities.exchanges_files &&
                       (incoming.is_of_past() || definition_.capabilities.only_polls());
  return is_same_item && !contradicts_data(stored, read);
}

// Plans the write of one ledger entry. Returns false if the message has become a dead letter.
bool Intake::plan_entry(const record::StateReader& view, const Incoming& incoming,
                        const record::Declaration& declaration, const MappedRecord& mapped,
                        Plan& plan) {
  record::Action action = record::post_action(mapped.collection, mapped.key, mapped.value);
  auto entry = record::parse_entry(*declaration.ledger, mapped.key, action.value.view());
  if (!entry) {
    reject(incoming, {entry.error().code, record::worded_as_rule(entry.error().message)}, plan);
    return false;
  }
  // A stock move that may count goods twice becomes a dead letter of the class `conflict`.
  // Replaying that dead letter skips the check, because the operator has decided to post the move.
  if (mapped.collection == "stock_moves" && !incoming.is_of_past() &&
      !(incoming.letter && incoming.letter->kind == to_string(LetterClass::conflict)))
    if (auto why = moves_.objection(view, mapped.key, mapped.value, port_.wall()); !why.empty()) {
      park(incoming, LetterClass::conflict, std::move(why), plan);
      return false;
    }
  if (const auto before = view.find_record(mapped.collection, mapped.key);
      before && !before->tombstone) {
    const auto stored = record::parse_entry(*declaration.ledger, mapped.key, before->value.view());
    // Replace the entry's `data` with the stored one, so that the comparison below covers only the
    // other fields.
    const Value data = std::exchange(entry->data, stored ? stored->data : Value{});
    if (stored && *stored == *entry &&
        (data == stored->data || repeats_entry(incoming, stored->data, data, plan)))
      return true;
    reject(incoming, {Errc::conflict, "entry '" + mapped.key + "' exists with other content"},
           plan);
    return false;
  }
  if (!fits_schema(incoming, declaration, entry->data, plan)) return false;
  plan.add(std::move(action));
  ++plan.records;
  return true;
}

}  // namespace mainstay::integration
