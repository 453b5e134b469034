// The part of Intake, the importer of inbound messages, that decides what a message does to one
// record. plan_record() at the end of the file runs these checks, each of which can skip the update
// or turn the message into a dead letter ("park" it):
//
//   meets_purge()        The record was purged, that is, archived and removed.
//   meets_poll()         A poll has already read the state that a webhook's sequence names.
//   admits_late()        The update appears older than the stored record.
//   review_of()          The update is implausible for the stored record.
//   meets_other_topic()  A message with the same ID from another topic wrote the record.
//   admits_reread()      The message may have been read before, and could undo a later change.
//   admits_contract()    The contract of its type holds the message.
//
// `Incoming` is the message with the circumstances of its reading. Its `letter` is set if a dead
// letter is being retried. `MappedRecord` is one update that the mapping has produced: a put, a
// merge, a remove, or a post to a ledger. If its `lists` is not empty, it changes only single lines
// of a document. `Plan` collects the message's writes. decide_by_contract(), decide_late() and
// decide_reread(), from other files, make the decisions that this file carries out.
//
// A record's field `origin` names the message that last wrote it, its mapping and its sequence. The
// sequence is the sender's counter or timestamp that orders the record's versions. An update is
// "disputed" if it is skipped although it might be current. The message is then accepted, but an
// extra dead letter lets an operator apply the update.
#include <fmt/format.h>

#include "runtime/base/mutant.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/inbound/content_hash.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/hub/inbound/intake_plan.hpp"
#include "runtime/integration/hub/inbound/lost_changes.hpp"
#include "runtime/integration/hub/inbound/removals.hpp"
#include "runtime/integration/hub/inbound/rereading.hpp"
#include "runtime/integration/hub/inbound/update_doubts.hpp"
#include "runtime/integration/hub/inbound/updated_record.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/mapping/list_merge.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;
using record::Action;
using record::ActionKind;

namespace {

// Returns whether a poll has just read the message as the current state of the same item that
// produced the stored record.
bool is_current_state(const AdapterDefinition& definition, const Incoming& incoming,
                      const Mapping& mapping, const Value& stored) {
  const Value origin = origin_in(stored);
  const bool is_polled =
      is_state_version(incoming.message.version) ||
      (definition.capabilities.only_polls() && !definition.capabilities.receives_pushes);
  return is_polled && !incoming.letter && text_of(origin, "id") == incoming.message.id &&
         is_from_mapping(origin, mapping);
}

// Returns whether the message may carry current data. Backfills and replays are expected to bring
// old data, unless they recover lost messages or were only waiting.
bool may_be_news(const Incoming& incoming) {
  if (incoming.letter)
    return incoming.letter->kind == to_string(LetterClass::behind) || incoming.letter->is_held();
  return !incoming.is_of_past() || incoming.recovers;
}

// Replaying a dead letter of the class `conflict` is an operator's decision to apply the message.
bool is_confirmed(const Incoming& incoming) {
  return incoming.letter && incoming.letter->kind == to_string(LetterClass::conflict);
}

std::string with_replay_advice(const std::string& reason) {
  return fmt::format("{}. To apply the message, replay the dead letter", reason);
}

struct UpdateReview {
  std::string doubt;  // The reason for a dead letter.
  std::vector<Notice> notices;
  std::optional<Value> kept;  // An edited record to keep instead of the mapped value.
};

// Runs the checks of update_doubts.hpp. A confirmed message gets only their notices.
UpdateReview review_of(const RecordUpdate& update, const Incoming& incoming, const Mapping& mapping,
                       const Contract& contract) {
  UpdateReview review{"", notices_of_update(update), {}};
  if (is_confirmed(incoming)) return review;
  std::string doubt = doubt_of_status(update, contract);
  if (doubt.empty()) doubt = doubt_of_lines(update);
  if (doubt.empty()) doubt = doubt_of_original(update, mapping.name());
  if (!doubt.empty()) review.doubt = with_replay_advice(doubt);
  // A record that is older than its contract has no hash, so only its history can show an edit.
  if (!incoming.letter && !is_edited(update.mapped.collection, update.stored).has_value())
    review.kept = edited_since_same_content(update);
  return review;
}

Recency recency_of(const Incoming& incoming, bool is_current) {
  if (is_current) return Recency::polled;
  return incoming.is_of_past() && !incoming.recovers ? Recency::past : Recency::delivered;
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
      decide_reread(view, {update.incoming, plan.inbox, update.mapped, update.mapped.value,
                           plan.was_read, definition_.capabilities.reads_types_apart})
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
  LateDecision decision = decide_reread(view, {incoming, plan.inbox, mapped, result, plan.was_read,
                                               definition_.capabilities.reads_types_apart});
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

// An adapter with a webhook and a poll receives each state twice, and several states can share a
// sequence, such as a time in whole seconds. A poll reads the present, whereas a webhook may be
// hours late. The hub therefore remembers the sequence that a poll has read, and skips a webhook
// with that sequence unless it advances the status. If the webhook was newer, the next poll brings
// its change.
bool Intake::meets_poll(const record::StateReader& view, const Update& update, Plan& plan) const {
  const RawMessage& message = update.incoming.message;
  const MappedRecord& mapped = update.mapped;
  const Capabilities& capabilities = definition_.capabilities;
  if (!capabilities.receives_pushes || update.contract.messages != Contract::Messages::states ||
      update.contract.newer != Contract::Newer::sequence || mapped.sequence.empty() ||
      mapped.operation == MappedRecord::Operation::remove)
    return false;
  const std::string key =
      fmt::format("{}/%polled/{}/{}", epoch_.adapter, key_part(update.mapping.name()),
                  key_part(mapped.collection + "/" + mapped.key));
  const std::string polled =
      text_of(find_value(view, hub::states, key).value_or(Value{}), "sequence");
  const bool is_polled =
      capabilities.tracks_items(message.type) &&
      (is_state_version(message.version) || !capabilities.message(message.type).is_also_pushed);
  if (is_polled) {
    if (polled.empty() || compare_sequences(mapped.sequence, polled) > 0)
      plan.add_or_precede(
          put_action(hub::states, key,
                     Value::object({{"adapter", Value::string(epoch_.adapter)},
                                    {"at", Value::string(plan.inbox.at)},
                                    {"sequence", Value::string(mapped.sequence)}})));
    return false;
  }
  if (!update.stored || !may_be_news(update.incoming) || polled.empty() ||
      compare_sequences(mapped.sequence, polled) != 0 ||
      has_same_data(mapped.collection, update.result, *update.stored) ||
      goes_back(mapped.collection, text_of(mapped.value, "status"),
                text_of(*update.stored, "status")))
    return false;
  plan.remark(fmt::format("a poll has already read the record '{}' in '{}' with this sequence, so "
                          "the hub skipped this update",
                          mapped.key, mapped.collection),
              false);
  ++plan.stale;
  return true;
}

// Returns whether the update is in order, or is applied although it appears older than the stored
// record or than its deletion. It also sets the contract's decision.
bool Intake::admits_order(const record::StateReader& view, Update& update, Plan& plan) {
  const Incoming& incoming = update.incoming;
  const MappedRecord& mapped = update.mapped;
  const std::optional<Value>& stored = update.stored;
  const bool is_current =
      stored && is_current_state(definition_, incoming, update.mapping, *stored);
  const auto decide = [&](Recency recency) {
    if (stored)
      update.decision =
          decide_by_contract({update.contract, mapped, *stored, update.result, recency});
  };
  decide(recency_of(incoming, is_current));
  if (mapped.operation == MappedRecord::Operation::post) return true;
  if (!stored)
    update.is_late = update.contract.newer == Contract::Newer::sequence && !incoming.repairs &&
                     is_older_than_removal(view, mapped) && !MUTANT(removed_record_comes_back);
  else
    update.is_late = update.decision.outcome == ContractDecision::Outcome::outdated &&
                     !MUTANT(stale_message_applied);
  if (!update.is_late) return true;
  const LateUpdate late{epoch_.adapter,   incoming,     mapped,    stored,
                        update.stored_at, port_.wall(), is_current};
  if (!admits_late(view, late, plan)) return false;
  decide(Recency::newer);
  return true;
}

// Returns false, and parks the message, if its contract holds it.
bool Intake::admits_contract(const Update& update, Plan& plan) {
  if (update.decision.outcome != ContractDecision::Outcome::hold || is_confirmed(update.incoming))
    return true;
  park(update.incoming, LetterClass::conflict, with_replay_advice(update.decision.reason), plan,
       contract_barrier);
  return false;
}

// note_removal() stores the deletion's sequence, so that a late update cannot recreate the record.
void Intake::plan_removal(const record::StateReader& view, const Update& update, Plan& plan) {
  const MappedRecord& mapped = update.mapped;
  if (update.stored &&
      !(admits_reread(view, update.incoming, mapped, {}, plan) && admits_contract(update, plan)))
    return;
  if (auto note = note_removal(epoch_.adapter, mapped, update.stored, plan.inbox.at))
    plan.add_or_precede(*std::move(note));
  if (!update.stored) return;
  plan.checks.push_back(update.unchanged);
  plan.add(record::remove_action(mapped.collection, mapped.key));
  ++plan.records;
}

// Plans the write of `value`, with the message as its origin.
void Intake::plan_put(const record::StateReader& view, const Update& update, Value value,
                      bool keeps_content, Plan& plan) {
  const MappedRecord& mapped = update.mapped;
  const RawMessage& message = update.incoming.message;
  set_origin(value, {epoch_.adapter, message.id, source_version(message.version), mapped.sequence,
                     update.mapping.label()});
  if (!keeps_content) set_content_hash(mapped, value);
  const record::Declaration& declaration = declaration_of(view, mapped.collection);
  if (!declaration.ledger && !fits_schema(update.incoming, declaration, value, plan)) return;
  Action action{ActionKind::put, mapped.collection, mapped.key, {}};
  // After a take-over, and until the lost region returns, a space is appended to the JSON text. If
  // that region has imported the same message, the two texts then differ, and replication records a
  // conflict. lost_changes.hpp needs that conflict to restore the region's later edits.
  action.value = Bytes{json::to_text(value).append(awaits_peer_ ? 1 : 0, unshared_write_mark)};
  plan.checks.push_back(update.unchanged);
  plan.add(std::move(action));
  ++plan.records;
}

// Returns whether the update needs a write. Even with equal content, one is needed to store a
// changed sequence, or to remember that the sender has adopted a person's edit.
bool Intake::Update::needs_write() const {
  if (!stored || is_late || without_origin(result) != without_origin(*stored)) return true;
  if (moves_on(mapped, *stored)) return true;
  return is_edited(mapped.collection, *stored).value_or(false) &&
         !repeats_statement(mapped, *stored);
}

// Plans a put, a merge or a post, unless it is implausible, changes nothing, would undo a later
// change or breaks its contract.
void Intake::plan_write(const record::StateReader& view, Update& update, Plan& plan) {
  const Incoming& incoming = update.incoming;
  const MappedRecord& mapped = update.mapped;
  const std::optional<Value>& stored = update.stored;
  if (mapped.operation == MappedRecord::Operation::merge && !stored && !mapped.lists.empty() &&
      !mapped.initial.is(Type::object))
    return park(incoming, LetterClass::refused,
                "the message changes the record '" + mapped.key + "' in '" + mapped.collection +
                    "', which does not exist. Replay the message after the record has been created",
                plan);
  const Value none;
  const RecordUpdate checked{view, definition_, incoming.message.id, mapped,
                             stored ? *stored : none};
  UpdateReview review;
  if (update.is_news || incoming.letter)
    review = review_of(checked, incoming, update.mapping, update.contract);
  if (!review.doubt.empty())
    return park(incoming, LetterClass::conflict, std::move(review.doubt), plan);
  const bool changes = update.needs_write();
  if (meets_other_topic(incoming, mapped, changes, plan) || !changes) return;
  if (!admits_reread(view, incoming, mapped, update.result, plan)) return;
  if (mapped.operation == MappedRecord::Operation::post && stored)
    return park(incoming, LetterClass::conflict,
                "cannot post the entry '" + mapped.key + "', because the ledger '" +
                    mapped.collection +
                    "' already has an entry with the same key and different content",
                plan);
  if (!review.kept && !admits_contract(update, plan)) return;
  for (Notice& notice : review.notices) plan.notice(std::move(notice));
  if (review.kept) {
    if (review.kept != stored) plan_put(view, update, *std::move(review.kept), true, plan);
    return;
  }
  plan_put(view, update, std::move(update.result), false, plan);
}

// A repeated statement leaves the content alone. Its sequence is still stored, because an older
// state may yet arrive.
void Intake::plan_duplicate(const record::StateReader& view, const Update& update, Plan& plan) {
  const bool has_later_sequence = update.contract.newer == Contract::Newer::sequence &&
                                  (update.is_late || moves_on(update.mapped, *update.stored));
  if (has_later_sequence) plan_put(view, update, *update.stored, true, plan);
}

// Plans the write of one mapped record. Returns false if the message has become a dead letter, and
// true if the update was planned, skipped or unnecessary.
bool Intake::plan_record(const record::StateReader& view, const Incoming& incoming,
                         const Mapping& mapping, MappedRecord mapped, Plan& plan) {
  using Operation = MappedRecord::Operation;
  plan.inbox.records.emplace_back(mapped.collection, mapped.key);
  const record::Declaration& declaration = declaration_of(view, mapped.collection);
  if (mapped.operation == Operation::post && declaration.ledger)
    return plan_entry(view, incoming, declaration, mapped, plan);
  Update update{incoming, mapping, definition_.source->contract_of(incoming.message.type), mapped};
  update.unchanged = {mapped.collection, mapped.key, {}};
  if (const auto before = view.find_record(mapped.collection, mapped.key);
      before && !before->tombstone) {
    update.stored = json::parse(before->value.view()).value_or(Value{});
    update.stored_at = WallTime{Millis{static_cast<Millis::rep>(before->stamp.millis)}};
    update.unchanged.condition.version_is = before->version;
    respell_lines(*update.stored, mapped);
  } else {
    if (meets_purge(view, incoming, mapped, plan)) return true;
    update.unchanged.condition.must_be_absent = true;
  }
  update.result = updated_record(view, mapped, update.stored);
  update.is_news = may_be_news(incoming) && !plan.was_read && !incoming.is_of_read_file;
  if (meets_poll(view, update, plan)) return true;
  if (!admits_order(view, update, plan)) return plan.end != Plan::End::parked;
  // A current update makes an earlier dead letter about a skipped update of this record obsolete.
  if (update.stored && may_be_news(incoming) &&
      (mapped.operation != Operation::merge || mapped.value.find("status") != nullptr))
    if (std::string key = ordering_key_of(mapped); !letters_.of(key).empty())
      plan.outdated.insert(std::move(key));
  if (update.decision.outcome == ContractDecision::Outcome::duplicate)
    plan_duplicate(view, update, plan);
  else if (mapped.operation == Operation::remove)
    plan_removal(view, update, plan);
  else
    plan_write(view, update, plan);
  return plan.end != Plan::End::parked;
}

}  // namespace mainstay::integration
