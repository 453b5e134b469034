// decide_reread(), at the end of this file, selects the rule by the way in which the message came:
//
//   decide_replayed()   An operator has replayed its dead letter.
//   decide_forgotten()  An earlier release may have read it and kept no trace.
//   decide_recovered()  It may have been read in the period that a restore or take-over lost.
//
// Each rule returns `apply`, `skip` or `park` (create a dead letter). The rules walk back through
// the record's history with version_at() and version_before(). author_of() determines who wrote a
// version: a client, the hub's calculation of derived fields, or a message. A `recovered_message`
// had already been read before the loss, and a `new_message` had not. RegionRole describes this
// region, its pairing with another region, and the last take-over.
//
// For example, a restore loses the import of an order with the quantity 10. A client then enters
// the order with the quantity 12. The resync reads the message again, which would undo the client's
// write, so the message becomes a dead letter.
#include "runtime/integration/hub/inbound/rereading.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/hub/inbound/later_changes.hpp"
#include "runtime/integration/hub/purge/shrink.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/version_ranges.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

using RereadOutcome = LateDecision::Outcome;

LateDecision apply_reread() {
  return {RereadOutcome::apply, ""};
}

LateDecision skip_reread(const RereadUpdate& update) {
  return {RereadOutcome::skip,
          fmt::format("the record '{}' in '{}' has changed since this message was first read, so "
                      "the hub skipped this update",
                      update.mapped.key, update.mapped.collection)};
}

LateDecision park_reread(const RereadUpdate& update) {
  return {RereadOutcome::park,
          fmt::format("this message may have been read before, and it could undo a later change to "
                      "the record '{}' in '{}'. To apply the message, replay the dead letter. To "
                      "keep the record as it is, discard the dead letter",
                      update.mapped.key, update.mapped.collection)};
}

LateDecision decide_replayed(const record::StateReader& view, const RereadUpdate& update) {
  if (!overwrites_later_change(view, update)) return apply_reread();
  return {RereadOutcome::park,
          fmt::format("the replay would overwrite a later change to the record '{}' in '{}'. To "
                      "confirm that, replay this dead letter by its name. To keep the record as it "
                      "is, discard the dead letter",
                      update.mapped.key, update.mapped.collection)};
}

Value member_or_null(const Value& object, std::string_view name) {
  const Value* member = object.find(name);
  return member == nullptr ? Value{} : *member;
}

// Returns the revision at which the lost period began. After a take-over, this is the revision of
// the last source position that had been replicated to this region. A local write after that
// revision may be newer than a lost message.
record::Revision start_of_loss(const record::StateReader& view, const placement::RegionRole& role,
                               const std::string& adapter) {
  const record::Revision restored = restored_at(view, role);
  if (!role.take_over || role.take_over->revision <= restored) return restored;
  const auto read = version_at(view, hub::positions, adapter + "/source", role.take_over->revision);
  return std::max(role.paired_at, read ? read->record.revision : 0);
}

// Returns whether the lost region had received this write before it made the commits that were
// lost. The write is then older than every lost message.
bool precedes_lost_commits(const record::StateReader& view, const placement::RegionRole& role,
                           const record::Record& write) {
  if (!role.take_over || role.take_over->region != role.number) return false;
  const auto then = record::pairing_at(view, role.take_over->revision);
  return then && write.revision <= then->acknowledged && write.stamp.millis < then->position_millis;
}

// Returns whether the update would replace a record that was recovered from another table. Such a
// source recovers its tables one at a time, so the order of reading does not show which of the two
// rows is newer.
bool replaces_other_table(const RereadUpdate& update, const Value& stored) {
  const Value origin = origin_in(stored);
  return update.incoming.recovers && update.mapped.operation == MappedRecord::Operation::put &&
         text_of(origin, "mapping") != update.message.mapping && update.has_own_table;
}

// Decides on a message that may be from the lost period. It examines the record's versions since
// the loss, newest first, and ignores those that cannot be newer than the message. If a fresh
// message has replaced the record through the same mapping, the update is skipped. If the update
// would undo any other of these versions, it becomes a dead letter.
LateDecision decide_recovered(const record::StateReader& view, const RereadUpdate& update,
                              std::optional<RecordVersion> version) {
  const placement::RegionRole role = placement::region_role(view);
  const record::Revision since = start_of_loss(view, role, update.message.adapter);
  for (std::optional<RecordVersion> before; version && version->record.revision > since;
       version = before) {
    before = version_before(view, *version);
    if (role.is_paired() && version->record.origin_region != role.number) continue;
    if (precedes_lost_commits(view, role, version->record)) break;
    const Author author = author_of(view, *version);
    if (author == Author::derivation) continue;
    if (author == Author::recovered_message && !replaces_other_table(update, version->value()))
      continue;
    // A message that is not known to be from the lost period may overwrite a version that another
    // message wrote, as usual.
    if (!update.incoming.recovers && author != Author::client) continue;
    const Value value = version->value();
    if (author != Author::client && has_higher_sequence(update, value)) continue;
    if (author == Author::new_message && update.mapped.operation == MappedRecord::Operation::put &&
        text_of(origin_in(value), "mapping") == update.message.mapping)
      return skip_reread(update);
    if (undoes(update.result, before ? before->value() : Value{}, value))
      return park_reread(update);
  }
  return apply_reread();
}

// Returns whether an outbound operation was ever created for the record. Operations outlive the
// record's tombstone, so this shows that a missing record once existed.
bool was_exported(const record::StateReader& view, const RereadUpdate& update) {
  bool found = false;
  for (const char* index : {"trace", "subject"})
    for (const std::string& name : {update.message.trace, update.mapped.key})
      scan_by(view, hub::effects, index, name, "",
              [&](std::string_view, const Value& row, const record::Record&) {
                const Value source = member_or_null(row, "source");
                found = found || (text_of(source, "key") == update.mapped.key &&
                                  text_of(source, is_shrunk(row) ? "in" : "collection") ==
                                      update.mapped.collection);
                return !found;
              });
  return found;
}

// Decides on a message that may have been read and forgotten. It compares the message with the
// record's `origin`, which names the message that last wrote the record.
LateDecision decide_forgotten(const record::StateReader& view, const RereadUpdate& update,
                              const std::optional<RecordVersion>& current) {
  const Incoming& incoming = update.incoming;
  // `is_suspect` means that the message is being read from the past, so an earlier reading is
  // likely.
  const bool is_suspect = incoming.is_of_past() || incoming.is_of_read_file;
  if (!current)
    return incoming.is_of_read_file || (is_suspect && was_exported(view, update))
               ? park_reread(update)
               : apply_reread();
  const auto last = current->record.tombstone ? version_before(view, *current) : current;
  const Value stored = last ? last->value() : Value{};
  if (has_higher_sequence(update, stored)) return apply_reread();
  const Value origin = origin_in(stored);
  // `order` is negative if this message is older than the message that wrote the record, and zero
  // if it is that message. The versions of different IDs are unordered.
  const auto order = text_of(origin, "id") == update.message.id
                         ? compare_versions(update.message.version, text_of(origin, "version"))
                         : std::partial_ordering::unordered;
  // After a restore, a record's version number jumps by a multiple of `version_range_step`. The
  // version modulo that step is therefore the number of writes to the record.
  const bool is_first_write = current->record.version % record::version_range_step == 1;
  // The message comes from an ordinary fetch. It becomes a dead letter only if the record's
  // `origin` already names this message, and the record has been written more than once.
  if (!is_suspect) return order == 0 && !is_first_write ? park_reread(update) : apply_reread();
  if (order < 0 || (order == 0 && incoming.is_of_past())) return skip_reread(update);
  // `is_untouched` means that another message created the record, and nothing has written it since.
  // If the hub had read this message before, the record would have a second version.
  const bool is_untouched = is_first_write && !origin.is(json::Type::null);
  // `follows_lost` means that the resync after a restore or take-over reads this message, and that
  // a message from the lost period wrote the record. The resync keeps the original order, so this
  // message is from that period too. It is then too recent for an earlier release to have forgotten
  // it.
  const bool follows_lost =
      incoming.recovers && author_of(view, *current) == Author::recovered_message;
  return order > 0 || is_untouched || follows_lost ? apply_reread() : park_reread(update);
}

// Returns whether the record was last written by a message with the same name but other content.
// The rows of a file, whose IDs are "<name>#<number>", count as having the same name.
bool follows_other_content(const record::StateReader& view, const InboxRow& message,
                           const RecordVersion& current) {
  const Value origin = origin_in(current.value());
  return file_in(text_of(origin, "id")) == file_in(message.id) &&
         (text_of(origin, "version") != message.version ||
          author_of(view, current) == Author::message);
}

// Returns whether at least one message, and no client, has written the record since `time`.
bool has_only_messages_since(const record::StateReader& view, std::optional<RecordVersion> version,
                             WallTime time) {
  bool has_message = false;
  for (; version && !version->record.tombstone &&
         WallTime{Millis{version->record.stamp.millis}} >= time;
       version = version_before(view, *version)) {
    const Author author = author_of(view, *version);
    if (author == Author::client) return false;
    has_message = has_message || author != Author::derivation;
  }
  return has_message;
}

}  // namespace

bool has_higher_sequence(const RereadUpdate& update, const Value& stored) {
  return !sequence_of(stored).empty() && moves_on(update.mapped, stored);
}

bool undoes(const Value& result, const Value& before, const Value& after) {
  if (before == after || result == after) return false;
  if (!result.is(json::Type::object) || !after.is(json::Type::object)) return true;
  const auto is_undone = [&](const json::Member& member) {
    const std::string& name = member.first;
    return name != origin_member &&
           undoes(member_or_null(result, name), member_or_null(before, name),
                  member_or_null(after, name));
  };
  return std::any_of(after.members().begin(), after.members().end(), is_undone) ||
         std::any_of(result.members().begin(), result.members().end(), is_undone);
}

LateDecision decide_reread(const record::StateReader& view, const RereadUpdate& update) {
  const Incoming& incoming = update.incoming;
  if (incoming.letter) return decide_replayed(view, update);
  const bool may_be_known =
      update.was_read || incoming.may_be_forgotten || incoming.is_of_read_file;
  // While the resync after a restore or take-over is running, ordinary fetches from the restored
  // position also return messages whose import was lost, mixed with fresh ones.
  const bool may_be_lost =
      incoming.recovers || (!incoming.is_new && is_recovering(view, update.message.adapter));
  if (!may_be_known && !may_be_lost) return apply_reread();
  const auto current = version_at(view, update.mapped.collection, update.mapped.key);
  // A repair reads messages again to recreate missing records. Several of these messages may write
  // the same record. The update is therefore also applied to an existing record, if only messages
  // have written that record since the repair was requested.
  if (incoming.repairs) {
    if (!current || current->record.tombstone ||
        has_only_messages_since(view, current, incoming.asked_at))
      return apply_reread();
    if (update.was_read) return skip_reread(update);
  }
  // Known content that is delivered again may be a stray copy or an intended repeat, so an operator
  // decides. There are two exceptions: a message whose ID is only its content hash, and a return to
  // earlier content under the same name.
  if (update.was_read && update.message.id != update.message.hash &&
      !(current && follows_other_content(view, update.message, *current)))
    return park_reread(update);
  if (may_be_known)
    if (auto decision = decide_forgotten(view, update, current);
        decision.outcome != RereadOutcome::apply)
      return decision;
  return may_be_lost ? decide_recovered(view, update, current) : apply_reread();
}

}  // namespace mainstay::integration
