// The part of Intake, the importer of inbound messages, that decides what a message does to one
// record. plan_record() at the end of the file runs these checks, each of which can skip the update
// or turn the message into a dead letter ("park" it):
//
//   meets_purge()        The record was purged, that is, archived and removed.
//   admits_reuse()       The sender has reused the message's ID for another document.
//   admits_late()        The update appears older than the stored record.
//   review_of()          The update is implausible for the stored record.
//   meets_other_topic()  A message with the same ID from another topic wrote the record.
//   admits_reread()      The message may have been read before, and could undo a later change.
//
// `Incoming` is the message with the circumstances of its reading. Its `letter` is set if a dead
// letter is being retried. `MappedRecord` is one update that the mapping has produced: a put, a
// merge, a remove, or a post to a ledger. If its `lists` is not empty, it changes only single lines
// of a document. `Plan` collects the message's writes. decide_late() and decide_reread(), from
// other files, make the decisions that admits_late() and admits_reread() carry out.
//
// A record's field `origin` names the message that last wrote it, its mapping and its sequence. The
// sequence is the sender's counter or timestamp that orders the record's versions. An update is
// "disputed" if it is skipped although it might be current. The message is then accepted, but an
// extra dead letter lets an operator apply the update.
#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/hub/inbound/intake_plan.hpp"
#include "runtime/integration/hub/inbound/lost_changes.hpp"
#include "runtime/integration/hub/inbound/past_messages.hpp"
#include "runtime/integration/hub/inbound/removals.hpp"
#include "runtime/integration/hub/inbound/rereading.hpp"
#include "runtime/integration/hub/inbound/tagged_version.hpp"
#include "runtime/integration/hub/inbound/update_doubts.hpp"
#include "runtime/integration/hub/kind_facts.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/mapping/list_merge.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;
using record::Action;
using record::ActionKind;

namespace {

// Returns the ordering key of a dead letter about a skipped update to this record.
std::string ordering_key_of(const MappedRecord& mapped) {
  return mapped.collection + ":" + key_part(mapped.key);
}

bool is_from_mapping(const Value& origin, const Mapping& mapping) {
  return text_of(origin, "mapping").starts_with(mapping.name() + "@");
}

// Returns whether a poll has just read the message as the current state of the same item that
// produced the stored record.
bool is_current_state(const AdapterDefinition& definition, const Incoming& incoming,
                      const Mapping& mapping, const Value& stored) {
  const Value* origin = stored.find(origin_member);
  const bool is_polled = is_state_version(incoming.message.version) ||
                         (only_polls(definition) && definition.settings.find("webhook") == nullptr);
  return is_polled && !incoming.letter && origin != nullptr &&
         text_of(*origin, "id") == incoming.message.id && is_from_mapping(*origin, mapping);
}

// Returns whether the message may carry current data. Backfills and replays are expected to bring
// old data, unless they recover lost messages or were only waiting for an earlier dead letter.
bool may_be_news(const Incoming& incoming) {
  if (incoming.letter) return incoming.letter->kind == to_string(LetterClass::behind);
  return !incoming.is_of_past() || incoming.recovers;
}

// Returns the numbers of the deleted lines. An order change deletes a line by cancelling it with
// the quantity 0. A later nonzero quantity restores the line.
std::set<std::string> deleted_lines(const Value& stored, const Value& change) {
  std::set<std::string> names;
  for (const Value* order : {&stored, &change})
    for (const Value& line : json::items_at(*order, "lines"))
      if (text_of(line, "status") == "cancelled" && text_of(line, "quantity") == "0")
        names.insert(text_of(line, "line"));
  return names;
}

void revive_lines(const std::set<std::string>& deleted, Value& merged) {
  if (deleted.empty() || json::items_at(merged, "lines").empty()) return;
  for (Value& line : merged.find("lines")->items())
    if (deleted.contains(text_of(line, "line")) && text_of(line, "status") == "cancelled" &&
        text_of(line, "quantity") != "0")
      line.erase("status");
}

// Keeps the stored address if a change repeats the ID of the order's destination without its
// address.
void keep_address(const Value& stored, Value& change) {
  const Value* address = json::find(change, "/extension/ship_to");
  const std::string ship_to = text_of(change, "ship_to");
  if (address != nullptr && address->is(Type::null) && !ship_to.empty() &&
      ship_to == text_of(stored, "ship_to"))
    change.find("extension")->erase("ship_to");
}

// Returns the stored record with a merge update applied. A missing record starts as
// `mapped.initial`.
Value merged_record(const std::optional<Value>& stored, MappedRecord& mapped) {
  Value value = stored.value_or(mapped.initial.is(Type::object) ? mapped.initial : Value::object());
  const bool amends_order = !mapped.lists.empty() && mapped.collection == "orders";
  if (amends_order) keep_address(value, mapped.value);
  const auto deleted = amends_order ? deleted_lines(value, mapped.value) : std::set<std::string>{};
  merge_lists(value, mapped);
  json::merge(value, mapped.value);
  revive_lines(deleted, value);
  return value;
}

// Returns the record as it would be after the update, or null for a deletion.
Value updated_record(const record::StateReader& view, MappedRecord mapped, const Value& stored) {
  if (mapped.operation == MappedRecord::Operation::remove) return {};
  Value value = mapped.operation == MappedRecord::Operation::merge ? merged_record(stored, mapped)
                                                                   : std::move(mapped.value);
  fill_if_kept(view, mapped.collection, mapped.key, value);
  return value;
}

bool has_same_data(const std::string& collection, const Value& one, const Value& other) {
  return one.is(Type::object) && other.is(Type::object) &&
         without_origin(without_derived(collection, one)) ==
             without_origin(without_derived(collection, other));
}

struct UpdateReview {
  std::string doubt;  // The reason for a dead letter.
  std::vector<Notice> notices;
  std::optional<Value> kept;  // An edited record to keep instead of the mapped value.
};

// Runs the plausibility checks of update_doubts.hpp. Replaying a dead letter of the class
// `conflict` overrides them, and yields only the notices.
UpdateReview review_of(const RecordUpdate& update, const Incoming& incoming,
                       const Mapping& mapping) {
  UpdateReview review{"", notices_of_update(update), {}};
  if (incoming.letter && incoming.letter->kind == to_string(LetterClass::conflict)) return review;
  std::string doubt = doubt_of_identity(update);
  if (doubt.empty()) doubt = doubt_of_lines(update);
  if (doubt.empty()) doubt = doubt_of_original(update, mapping.name());
  if (!doubt.empty())
    review.doubt = fmt::format("{}. To apply the message, replay the dead letter", doubt);
  if (!incoming.letter && reads_files(update.definition))
    review.kept = edited_since_same_content(update);
  if (review.kept)
    review.notices = {Notice{"kept_edit", update.mapped.key,
                             "a file repeats this document unchanged, so the hub has kept the "
                             "later edits of the record"}};
  return review;
}

}  // namespace

// Adds the dead letter that reports a disputed update, for a message that is otherwise accepted.
void Intake::report_skipped(const Incoming& incoming, Plan& plan) {
  const std::string reason =
      plan.dispute +
      ". The record may now differ from the external system. If this message is current, replay "
      "the dead letter. If it is old, discard it";
  Incoming skipped{incoming.message};
  skipped.message.subject = plan.disputed_subject;
  Plan report;
  report.inbox = plan.inbox;
  if (report.inbox.trace.empty()) report.inbox.trace = plan.inbox.subject;
  report.letter_key = incoming.letter ? distinct_letter_key(plan.inbox) : plan.letter_key;
  park(skipped, LetterClass::sequence, reason, report, skipped_barrier);
  // The same update may have been reported before, and the plan may be about to resolve that dead
  // letter. Remove that write, because the dead letter must stay open.
  std::erase_if(plan.actions, [&report](const Action& action) {
    return action.collection == hub::letters && action.key == report.letter_key;
  });
  if (plan.has_room_for(report.bytes))
    plan.add(std::move(report.actions.front()));
  else
    plan.before.push_back(std::move(report.actions));
  plan.letters.push_back(std::move(report.letters.front()));
}

// Returns whether an update that appears older than the stored record is applied anyway.
bool Intake::admits_late(const record::StateReader& view, const LateUpdate& update, Plan& plan) {
  using Outcome = LateDecision::Outcome;
  if (plan.approved) return true;
  LateDecision decision = decide_late(view, update);
  if (decision.outcome == Outcome::park) {
    park(update.incoming, LetterClass::sequence, std::move(decision.reason), plan,
         barrier_code(update));
    return false;
  }
  // A resync usually brings old data. For a polled table, however, it reads the rows as they are at
  // present. Row content that the hub has never received may therefore be current even in a resync.
  const bool is_new_state =
      update.is_current && !plan.was_read && is_state_version(update.incoming.message.version);
  // Report the skip only if the message may be current and a replay would really apply the update.
  if (decision.is_disputed && plan.dispute.empty() &&
      (is_new_state || may_be_news(update.incoming)) &&
      decide_reread(
          view, {update.incoming, plan.inbox, update.mapped, update.mapped.value, plan.was_read})
              .outcome == Outcome::apply) {
    plan.dispute = decision.reason;
    plan.disputed_subject = ordering_key_of(update.mapped);
    if (update.mapped.lists.empty()) plan.outdated.insert(plan.disputed_subject);
  }
  plan.remark(std::move(decision.reason), decision.warns);
  if (decision.note) plan.add(*std::move(decision.note));
  plan.approved = decision.outcome == Outcome::approved;
  if (decision.outcome == Outcome::skip) ++plan.stale;
  return decision.outcome != Outcome::skip;
}

// Returns whether an update is applied although its message may have been read before. `result` is
// the record as it would be afterwards. If a replay would overwrite a later change, the message
// stays a dead letter, which stores the current revision. A second replay then confirms that
// changes up to that revision may be overwritten.
bool Intake::admits_reread(const record::StateReader& view, const Incoming& incoming,
                           const MappedRecord& mapped, const Value& result, Plan& plan) {
  LateDecision decision =
      decide_reread(view, {incoming, plan.inbox, mapped, result, plan.was_read});
  if (decision.outcome == LateDecision::Outcome::apply) return true;
  if (decision.outcome == LateDecision::Outcome::park) {
    park(incoming, LetterClass::conflict, std::move(decision.reason), plan,
         incoming.letter ? fmt::format("{}{}", confirm_barrier, view.counters().revision) : "");
  } else {
    plan.remark(std::move(decision.reason), false);
    ++plan.stale;
  }
  return false;
}

// Returns whether a message with the same ID from another topic has written the record. If the
// update `changes` the record, the message becomes a dead letter. Otherwise it is only a copy of
// that message, and gets a remark.
bool Intake::meets_other_topic(const Incoming& incoming, const MappedRecord& mapped, bool changes,
                               Plan& plan) {
  if (incoming.letter || !plan.records_of_other_topic.contains({mapped.collection, mapped.key}))
    return false;
  std::string reason = fmt::format(
      "a message with the same ID from a topic other than '{}' has already written the record "
      "'{}' in '{}'. If IDs are unique only within a topic, add {{\"$context\": \"topic\"}} to "
      "the record's key in the mapping",
      plan.inbox.topic, mapped.key, mapped.collection);
  if (changes)
    park(incoming, LetterClass::conflict, std::move(reason), plan);
  else
    plan.remark(std::move(reason), true);
  return true;
}

// An ID and a version do not prove whether a message is a duplicate. The functions below therefore
// also check the record's `origin`, which names the message that last wrote it.

// Returns whether a message may replace the record that an earlier message with the same ID wrote.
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

// Returns whether a message with a known ID and version but different content only carries later
// states of its quality results.
bool Intake::corrects_results(const record::StateReader& view, const Incoming& incoming,
                              const Plan& plan) {
  const auto records = records_in(incoming.message, plan.inbox.at);
  if (!records || records->empty()) return false;
  return std::ranges::all_of(*records, [&](const MappedRecord& mapped) {
    const auto stored = find_value(view, mapped.collection, mapped.key);
    return stored && text_of(origin_in(*stored), "id") == incoming.message.id &&
           is_later_result(mapped, *stored);
  });
}

// Handles a duplicate whose version is only derived from its content: either a hash, or the
// disposition of a quality result. A late copy then cannot be distinguished from a return to an
// earlier state, as in A, B, A. The message is still dropped, but the operator is notified if
// another message has replaced its record in the meantime.
void Intake::plan_repeated(const record::StateReader& view, const Incoming& incoming, Plan& plan) {
  const RawMessage& message = incoming.message;
  const auto type = definition_.source->types.find(message.type);
  if (type == definition_.source->types.end() || message.version.empty()) return;
  // The message has no ID of its own, so the adapter has used the content hash as its ID.
  const bool has_no_id = (message.version == message.id && has_hash_version(plan.inbox)) ||
                         message.version == "=" + message.id;
  const bool is_hash = has_no_id || has_hash_version(plan.inbox);
  if (!is_hash && std::ranges::count(type->second->collections(), "quality_results") == 0) return;
  const auto records = records_in(message, plan.inbox.at);
  if (!records) return;
  for (const MappedRecord& mapped : *records) {
    if (mapped.operation == MappedRecord::Operation::post ||
        !(is_hash || text_of(mapped.value, "disposition") == message.version))
      continue;
    plan.inbox.records.emplace_back(mapped.collection, mapped.key);
    const Value stored = find_value(view, mapped.collection, mapped.key).value_or(Value{});
    const Value origin = origin_in(stored);
    // The duplicate is reported only if another version of the same object has written the record
    // through the same mapping, and this message would change the record. There is no report for a
    // message that is provably older, or that already has a dead letter.
    if (!is_from_mapping(origin, *type->second) || text_of(origin, "version") == message.version ||
        !(has_no_id || file_in(text_of(origin, "id")) == file_in(message.id)) ||
        is_stale(mapped, stored) || has_unresolved_letter(view, plan.inbox) ||
        has_same_data(mapped.collection, updated_record(view, mapped, stored), stored))
      continue;
    if (!is_hash) {
      plan.dispute = fmt::format(
          "the message repeats an earlier decision about the result '{}', so the hub skipped it",
          mapped.key);
      plan.disputed_subject = ordering_key_of(mapped);
      plan.letter_key = distinct_letter_key(plan.inbox);
      plan.inbox.mapping = type->second->label();
      return report_skipped(incoming, plan);
    }
    plan.notice(
        {"returned_state",
         reads_files(definition_) ? file_in(message.id) : mapped.collection + "/" + mapped.key,
         "content came again that another message had replaced, and the hub dropped it as a "
         "duplicate. If it is current, correct the record. To prevent this, give each message an "
         "ID and a time, and set the mapping's 'sequence'"});
  }
}

// Returns whether the update is skipped because its record was purged. An update with different
// content also gets a dead letter, and only a replay of that dead letter recreates the record.
bool Intake::meets_purge(const record::StateReader& view, const Incoming& incoming,
                         const MappedRecord& mapped, Plan& plan) {
  const auto mark = purge_mark(view, mapped.collection, mapped.key);
  if (!mark) return false;
  const bool may_be_known = plan.was_read || incoming.is_of_read_file ||
                            (incoming.may_be_forgotten && !may_be_news(incoming));
  const bool is_news = mapped.operation != MappedRecord::Operation::remove &&
                       !repeats_purged(*mark, mapped, may_be_known);
  if (is_news && incoming.letter && incoming.letter->barrier == skipped_barrier) return false;
  std::string reason =
      fmt::format("the record '{}' in '{}' was purged, so the hub skipped this update", mapped.key,
                  mapped.collection);
  if (is_news && plan.dispute.empty()) {
    plan.dispute = reason;
    if (const std::string_view facts = facts_of(mapped.collection); !facts.empty())
      plan.dispute += fmt::format(". Before a replay, import its {} from the archive", facts);
    plan.disputed_subject = ordering_key_of(mapped);
  }
  plan.remark(std::move(reason), false);
  ++plan.stale;
  return true;
}

// Plans the write of one mapped record. Returns false if the message has become a dead letter, and
// true if the update was planned, skipped or unnecessary. A failed admits_*() call can mean either
// a skip or a dead letter, so `plan.end` is consulted after it. The steps are:
//
//   1. Read the stored record, and prepare a check that it is unchanged at the commit.
//   2. Stop if the message reuses an ID, or is older than the record.
//   3. Handle a deletion.
//   4. Compute the updated value, and check its plausibility.
//   5. Stop if nothing changes, or if the write would undo a later change.
//   6. Set the origin, check the schema and add the write.
bool Intake::plan_record(const record::StateReader& view, const Incoming& incoming,
                         const Mapping& mapping, MappedRecord mapped, Plan& plan) {
  using Operation = MappedRecord::Operation;
  plan.inbox.records.emplace_back(mapped.collection, mapped.key);
  Action action;
  action.collection = mapped.collection;
  action.key = mapped.key;
  const record::Declaration& declaration = declaration_of(view, mapped.collection);
  if (mapped.operation == Operation::post && declaration.ledger)
    return plan_entry(view, incoming, declaration, mapped, plan);
  // Step 1: the stored record. It is `live` if it exists and is not deleted.
  const auto before = view.find_record(mapped.collection, mapped.key);
  const bool live = before && !before->tombstone;
  if (!live && meets_purge(view, incoming, mapped, plan)) return true;
  std::optional<Value> stored;
  if (live) {
    if (auto value = json::parse(before->value.view())) stored = *std::move(value);
  }
  record::RecordCheck check{mapped.collection, mapped.key, {}};
  if (live)
    check.condition.version_is = before->version;
  else
    check.condition.must_be_absent = true;
  // An update is late if it is older than the stored record, or than the deletion of that record.
  const bool is_late = mapped.operation != Operation::post &&
                       (live ? stored && is_stale(mapped, *stored) && !MUTANT(stale_message_applied)
                             : !incoming.repairs && is_older_than_removal(view, mapped) &&
                                   !MUTANT(removed_record_comes_back));
  const WallTime stored_at{Millis{live ? static_cast<Millis::rep>(before->stamp.millis) : 0}};
  const Value none;
  if (stored) respell_lines(*stored, mapped);
  const RecordUpdate update{view, definition_, incoming.message.id, mapped,
                            stored ? *stored : none};
  // Step 2: reused IDs and late updates. `is_news` means that the message is read for the first
  // time.
  const bool is_news = may_be_news(incoming) && !plan.was_read && !incoming.is_of_read_file;
  if (is_news && stored && mapped.operation != Operation::post &&
      !admits_reuse(view, incoming, mapped, *stored, plan))
    return false;
  if (const auto notice = is_late && is_news ? notice_of_skipped_count(update) : std::nullopt)
    plan.notice(*notice);
  if (is_late && !admits_late(view,
                              {epoch_.adapter, incoming, mapped, stored, stored_at, port_.wall(),
                               stored && is_current_state(definition_, incoming, mapping, *stored)},
                              plan))
    return plan.end != Plan::End::parked;
  // A current update makes an earlier dead letter about a skipped update of this record obsolete.
  if (live && may_be_news(incoming) &&
      (mapped.operation != Operation::merge || mapped.value.find("status") != nullptr))
    if (std::string key = ordering_key_of(mapped); !letters_.of(key).empty())
      plan.outdated.insert(std::move(key));
  // Step 3: a deletion. note_removal() stores its sequence, so that a late update cannot recreate
  // the record.
  if (mapped.operation == Operation::remove) {
    if (live && !admits_reread(view, incoming, mapped, {}, plan))
      return plan.end != Plan::End::parked;
    if (auto note = note_removal(epoch_.adapter, mapped, stored, plan.inbox.at)) {
      if (plan.has_room_for(bytes_of(*note)))
        plan.add(*std::move(note));
      else
        plan.before.push_back({*std::move(note)});
    }
    if (!live) return true;
    action.kind = ActionKind::remove;
    plan.checks.push_back(std::move(check));
    plan.add(std::move(action));
    ++plan.records;
    return true;
  }
  // Step 4: the updated value. fill_if_kept() adds the fields that the hub derives.
  UpdateReview review =
      is_news || incoming.letter ? review_of(update, incoming, mapping) : UpdateReview{};
  Value value;
  if (mapped.operation == Operation::merge) {
    if (!stored && !mapped.lists.empty() && !mapped.initial.is(Type::object)) {
      park(incoming, LetterClass::refused,
           "the message changes the record '" + mapped.key + "' in '" + mapped.collection +
               "', which does not exist. Replay the message after the record has been created",
           plan);
      return false;
    }
    value = merged_record(stored, mapped);
  } else {
    value = std::move(mapped.value);
  }
  if (!review.doubt.empty()) {
    park(incoming, LetterClass::conflict, std::move(review.doubt), plan);
    return false;
  }
  if (mapped.operation != Operation::post) fill_if_kept(view, mapped.collection, mapped.key, value);
  // Step 5: whether to write. Even with equal content, a write is needed to store a changed
  // sequence.
  const bool changes = !stored || is_late || without_origin(value) != without_origin(*stored) ||
                       moves_on(mapped, *stored);
  // Stop if nothing changes, and return true. Also stop if a message with the same ID from another
  // topic wrote the record and this update would change it. The message has then become a dead
  // letter, so the result is false.
  if (meets_other_topic(incoming, mapped, changes, plan) || !changes) return !changes;
  if (!admits_reread(view, incoming, mapped, value, plan)) return plan.end != Plan::End::parked;
  if (mapped.operation == Operation::post && stored) {
    park(incoming, LetterClass::conflict,
         "cannot post the entry '" + mapped.key + "', because the ledger '" + mapped.collection +
             "' already has an entry with the same key and different content",
         plan);
    return false;
  }
  // Step 6: the write.
  for (Notice& notice : review.notices) plan.notice(std::move(notice));
  if (review.kept && review.kept == stored) return true;
  if (review.kept) value = *std::move(review.kept);
  set_origin(value, {epoch_.adapter, incoming.message.id, source_version(incoming.message.version),
                     mapped.sequence, mapping.label()});
  if (!declaration.ledger && !fits_schema(incoming, declaration, value, plan)) return false;
  action.kind = ActionKind::put;
  // After a take-over, and until the lost region returns, a space is appended to the JSON text. If
  // that region has imported the same message, the two texts then differ, and replication records a
  // conflict. lost_changes.hpp needs that conflict to restore the region's later edits.
  action.value = Bytes{json::to_text(value).append(awaits_peer_ ? 1 : 0, unshared_write_mark)};
  plan.checks.push_back(std::move(check));
  plan.add(std::move(action));
  ++plan.records;
  return true;
}

}  // namespace mainstay::integration
