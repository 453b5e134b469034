// The part of Intake, the importer of inbound messages, that decides which dead letters (letters)
// an accepted message resolves. A retried message resolves its own dead letter. With the order
// `latest`, a message also supersedes older dead letters about the same object.
//
// For most sources, the same object means the same message ID. File names are reused, so a dead
// letter from a file is superseded only if the message replaces every record that the failed
// message would have written. "Subject" means ordering key.
#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/hub/inbound/intake_plan.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/integration/mapping/reads.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

// Returns whether the message originally arrived after the dead letter's message. After a restore,
// a resync reads old files again in their original order, and sets `incoming.recovers`. Fresh files
// arrive in between. A message from that resync is therefore later only if the dead letter is not
// from a fresh file.
bool arrived_after(const record::StateReader& view, const Incoming& incoming,
                   const LetterRow& letter) {
  const RawMessage& message = incoming.message;
  if (file_in(message.id) == file_in(letter.id) && message.version == letter.version) return false;
  if (!incoming.recovers) return !incoming.is_of_past();
  const auto row = find_value(view, hub::inbox, inbox_key_of(view, identity_of(letter)));
  return !row || json::flag_at(*row, read_again_member, true);
}

// Returns whether the update `later` makes the dead letter's update `parked` obsolete. A parked
// change to individual lines (`lists`) is never obsolete, because it may have failed only for lack
// of the record that `later` creates.
bool replaces_record(const MappedRecord& later, const MappedRecord& parked) {
  return later.operation != MappedRecord::Operation::merge && parked.lists.empty() &&
         compare_sequences(later.sequence, parked.sequence) >= 0;
}

}  // namespace

// Returns the keys of the records that a message would write, even if the message is invalid. The
// list is empty if some document yields no keys.
Mapped Intake::names_of(const RawMessage& message, const std::string& at) {
  const auto type = definition_.source->types.find(message.type);
  if (type == definition_.source->types.end()) return {};
  Mapped all;
  bool is_readable = true;
  for (const Value& document : adapter_.decode_leniently(message).value_or(std::vector<Value>{})) {
    MapContext context = context_of(epoch_.adapter, message, at);
    Mapped one = names_in(*type->second, document, context);
    // The rows of a file have the IDs "<file>#<row>". Mapping the document again as row 0 shows
    // whether its keys depend on the row number. Such keys do not identify a document, and are
    // dropped.
    if (const std::string file = file_in(message.id); file != message.id) {
      context.message_id = file + "#0";
      if (!std::ranges::equal(one.records, names_in(*type->second, document, context).records, {},
                              &MappedRecord::key, &MappedRecord::key))
        one.records.clear();
    }
    if (all.trace.empty()) all.trace = std::move(one.trace);
    is_readable = is_readable && !one.records.empty();
    std::ranges::move(one.records, std::back_inserter(all.records));
  }
  if (!is_readable) all.records.clear();
  return all;
}

// Returns the records that a dead letter's message would write. They are needed only for a dead
// letter that a later file can supersede, so the list is empty for any other.
std::vector<MappedRecord> Intake::records_of(const LetterRow& letter) {
  if (!definition_.capabilities.exchanges_files ||
      definition_.source->order != SubjectOrder::latest || !letter.has_whole_body() ||
      letter.barrier == skipped_barrier)
    return {};
  return names_of({letter.id, letter.version, letter.type, letter.subject, letter.content_type,
                   letter.body},
                  letter.first)
      .records;
}

bool Intake::is_superseded(const record::StateReader& view, const Incoming& incoming,
                           const Plan& plan, const OpenLetters::Letter& letter) const {
  const LetterRow& row = letter.row;
  // A dead letter with `skipped_barrier` reports one skipped update of an otherwise accepted
  // message.
  if (row.barrier == skipped_barrier) return plan.outdated.contains(row.subject);
  if (is_resubmission_of(incoming, row)) return true;
  // A held message may be a second document, and a change is not part of the next change.
  const Contract& contract = definition_.source->contract_of(row.type);
  if (row.barrier == contract_barrier ||
      (contract.messages == Contract::Messages::changes && row.content_type != unreadable_content))
    return false;
  // A retried message supersedes nothing, and neither does a message whose updates were all
  // outdated.
  if (incoming.letter || definition_.source->order != SubjectOrder::latest ||
      (plan.stale != 0 && plan.records == 0))
    return false;
  const std::string& id = incoming.message.id;
  // The dead letter stands for a whole file that could not be read.
  if (row.content_type == unreadable_content)
    return (row.id == id || row.id == file_in(id)) && supersedes(plan.inbox, row);
  if (!definition_.capabilities.exchanges_files || MUTANT(rule_letter_closed_by_position))
    return row.id == id && supersedes(plan.inbox, row);
  const auto is_replaced = [&](const MappedRecord& parked) {
    const auto later = plan.named.find({parked.collection, parked.key});
    return later != plan.named.end() && replaces_record(later->second, parked);
  };
  return row.type == plan.inbox.type && !plan.was_read && !letter.records.empty() &&
         std::ranges::all_of(letter.records, is_replaced) && arrived_after(view, incoming, row);
}

// Resolves the message's own dead letter, and the dead letters that the message supersedes.
void Intake::resolve_letters(const record::StateReader& view, const Incoming& incoming,
                             Plan& plan) {
  // Collect the ordering keys under which such dead letters can be stored. The dead letter of an
  // unreadable message has its ID or file name as the ordering key.
  std::set<std::string> subjects = plan.outdated;
  subjects.insert({plan.inbox.subject, plan.inbox.id, file_in(plan.inbox.id)});
  for (const auto& [name, mapped] : plan.named) letters_.add_subjects_about(name, subjects);
  for (const std::string& subject : subjects) {
    for (const auto& [sort_key, letter] : letters_.of(subject)) {
      const bool own = incoming.letter && sort_key.second == incoming.letter_key;
      if (!own && !is_superseded(view, incoming, plan, letter)) continue;
      LetterRow resolved = letter.row;
      resolved.state = LetterState::resolved;
      resolved.last = time_text(port_.wall());
      if (!own) resolved.reason += ". Superseded by version " + incoming.message.version;
      Value patch = letter_patch(resolved.state, resolved.last);
      patch.set("reason", Value::string(resolved.reason));
      if (own || plan.has_room_for(letter.body_bytes)) {
        // A patch avoids writing the dead letter's body again in the same commit as the message's
        // records, which may be just as large. The body still counts towards the size limit,
        // because the patch has to read it.
        plan.bytes += letter.body_bytes;
        plan.add(patch_action(hub::letters, sort_key.second, patch));
      } else if (auto row = find_value(view, hub::letters, sort_key.second)) {
        json::merge(*row, patch);
        plan.before.push_back({put_action(hub::letters, sort_key.second, *row)});
      }
      plan.letters.emplace_back(sort_key.second, std::move(resolved));
    }
  }
}

}  // namespace mainstay::integration
