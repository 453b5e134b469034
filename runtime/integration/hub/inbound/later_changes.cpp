#include "runtime/integration/hub/inbound/later_changes.hpp"

#include <algorithm>
#include <charconv>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/hub/lost_time.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

// The tolerated clock skew. A commit is stamped by the leader, but a dead letter by the adapter's
// node.
constexpr Millis arrival_skew_max{60'000};

// A message's arrival time and revision. The time is compared first, because the revisions of rows
// that were copied from another region do not reflect their original order.
using Arrival = std::pair<std::string, record::Revision>;

// Returns when a message first arrived. For a replayed message, this is when its dead letter was
// created.
std::optional<Arrival> arrival_of(const record::StateReader& view, const std::string& adapter,
                                  const Value& message) {
  InboxRow name = inbox_row(message);
  name.adapter = adapter;
  std::optional<Arrival> arrival;
  const auto examine = [&](std::string_view, const record::Record& stored) {
    const Value row = json::parse(stored.value.view()).value_or(Value{});
    if (!stored.tombstone &&
        source_version(text_of(row, "version")) == source_version(name.version))
      arrival = {text_of(row, row.find("first") != nullptr ? "first" : "at"),
                 stored.created_revision};
    return !arrival;
  };
  if (const auto letter = view.find_record(hub::letters, plain_letter_key(name)))
    examine("", *letter);
  if (!arrival)
    // Look for a dead letter whose version is a content hash. Its key contains "<id>@=", because
    // such a version begins with "=".
    view.scan_records(hub::letters, letter_key(adapter, "in", name.id + "@="), "", examine);
  if (const auto row = view.find_record(hub::inbox, inbox_key(adapter, name.id, name.version));
      row && !arrival)
    examine("", *row);
  return arrival;
}

// Searches for changes to one record that are newer than the dead letter being replayed. `parked`
// is the revision at which that dead letter was created.
class LaterChanges {
 public:
  LaterChanges(const record::StateReader& view, const RereadUpdate& update, record::Revision parked)
      : view_{view}, update_{update}, own_{update.incoming.letter->first, parked}, seen_{parked} {
    const LetterRow& letter = *update.incoming.letter;
    // A dead letter that asks for confirmation has the barrier "confirm:<revision>". Replaying it
    // confirms all changes up to that revision. A retry by a backfill is not such a confirmation.
    if (letter.needs_confirmation() && !update.incoming.asked_for)
      std::from_chars(letter.barrier.data() + confirm_barrier.size(),
                      letter.barrier.data() + letter.barrier.size(), seen_);
  }

  // Returns whether the replay would undo a change that is newer than the dead letter. The search
  // walks back through the record's history, starting at `version`.
  bool are_in_history(std::optional<RecordVersion> version) const {
    const WallTime since = time_of(own_.first).value_or(WallTime{}) - arrival_skew_max;
    while (version && version->record.revision > seen_ &&
           WallTime{Millis{version->record.stamp.millis}} >= since) {
      auto before = version_before(view_, *version);
      if (is_undone(*version, before ? before->value() : Value{})) return true;
      version = std::move(before);
    }
    return false;
  }

  // Returns whether the inbox has a later message that names the same record. The history alone is
  // not enough, because a later message that repeats the stored content adds no version to it.
  bool are_in_inbox() const {
    const InboxRow& message = update_.message;
    const Value name = Value::object({{"collection", Value::string(update_.mapped.collection)},
                                      {"key", Value::string(update_.mapped.key)}});
    const bool has_trace = !message.trace.empty();
    bool found = false;
    scan_by(view_, hub::inbox, has_trace ? "trace" : "subject",
            has_trace ? message.trace : message.subject, message.adapter + "/",
            [&](std::string_view, const Value& row, const record::Record& stored) {
              found = stored.revision > seen_ && text_of(row, "adapter") == message.adapter &&
                      text_of(row, "type") == message.type && row.find("remark") == nullptr &&
                      std::ranges::count(json::items_at(row, "records"), name) != 0 &&
                      is_later(row);
              return !found;
            });
    return found;
  }

 private:
  // Returns whether `message`, which is an inbox row or a record's origin, arrived after the
  // replayed message. A message that was recovered after a restore is older than any fresh message.
  bool is_later(const Value& message) const {
    const InboxRow& own = update_.message;
    const auto is_lost = was_recovered(view_, inbox_key(own.adapter, own.id, own.version));
    const auto is_other_lost = was_recovered(
        view_, inbox_key(own.adapter, text_of(message, "id"), text_of(message, "version")));
    if (is_lost && is_other_lost && *is_lost != *is_other_lost) return *is_lost;
    const auto arrival = arrival_of(view_, update_.message.adapter, message);
    return !arrival || *arrival > own_;
  }

  // Returns whether the replay would revert the change from `before` to `version`.
  bool is_undone(const RecordVersion& version, const Value& before) const {
    const MappedRecord& mapped = update_.mapped;
    // A change to individual lines needs the record to exist. The version that created the record
    // therefore never conflicts with such a change.
    if (!mapped.lists.empty() && version.record.revision == version.record.created_revision)
      return false;
    const Value after = version.value();
    // A changed origin means that another message wrote this version. The replay may overwrite it
    // if the replayed message has a higher sequence or arrived later.
    if (const Value origin = origin_in(after);
        !origin.is(json::Type::null) && origin != origin_in(before)) {
      if (has_higher_sequence(update_, after) || !is_later(origin)) return false;
      if (mapped.operation == MappedRecord::Operation::put) return true;
    }
    return undoes(without_derived(mapped.collection, update_.result),
                  without_derived(mapped.collection, before),
                  without_derived(mapped.collection, after));
  }

  const record::StateReader& view_;
  const RereadUpdate& update_;
  // The arrival of the replayed message.
  const Arrival own_;
  record::Revision seen_;  // Changes up to this revision precede the dead letter, or are confirmed.
};

}  // namespace

std::optional<bool> was_recovered(const record::StateReader& view, const std::string& key) {
  const auto stored = view.find_record(hub::inbox, key);
  if (!stored || stored->tombstone) return std::nullopt;
  const Value row = json::parse(stored->value.view()).value_or(Value{});
  if (row.find(read_again_member) == nullptr || precedes_loss(view, *stored)) return std::nullopt;
  return json::flag_at(row, read_again_member);
}

bool overwrites_later_change(const record::StateReader& view, const RereadUpdate& update) {
  using Operation = MappedRecord::Operation;
  // Three cases need no confirmation from the operator:
  // - A dead letter of the class `behind` only waited for an earlier one, so it is still in order,
  //   unless the resync after a restore or take-over has read its message again.
  // - With the class `sequence`, the operator already knows that the message appears older.
  // - A ledger entry (post) overwrites nothing.
  const std::string& kind = update.incoming.letter->kind;
  const InboxRow& own = update.message;
  const bool is_lost =
      was_recovered(view, inbox_key(own.adapter, own.id, own.version)).value_or(false);
  if ((kind == to_string(LetterClass::behind) && !is_lost) ||
      kind == to_string(LetterClass::sequence) || update.mapped.operation == Operation::post)
    return false;
  const auto letter = view.find_record(hub::letters, update.incoming.letter_key);
  const auto current = version_at(view, update.mapped.collection, update.mapped.key);
  if (!letter || !current) return false;
  const LaterChanges later{view, update, letter->created_revision};
  return later.are_in_history(current) ||
         (update.mapped.lists.empty() && !has_higher_sequence(update, current->value()) &&
          later.are_in_inbox());
}

}  // namespace mainstay::integration
