// The main loop of Intake, take(), is at the end of this file. It uses these types:
//
//   Plan         The writes of one message, and its `end`: accepted, duplicate or parked.
//   Group        The plans of one commit. `action_owner` maps each action to its plan.
//   OpenLetters  The cache of the adapter's open dead letters, by ordering key.
//   Remembered   The inbox's knowledge of a message: `is_same` for a duplicate, and
//                `is_other` for the same ID and version with other content.
//
// MUTANT(x) is false in production. Tests enable it to inject the bug named x.
#include "runtime/integration/hub/inbound/intake.hpp"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/canonical/violation.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/hub/inbound/intake_plan.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/integration/hub/inbound/later_changes.hpp"
#include "runtime/integration/hub/inbound/past_messages.hpp"
#include "runtime/integration/hub/inbound/rejections.hpp"
#include "runtime/integration/hub/inbound/update_doubts.hpp"
#include "runtime/integration/hub/inbound/vanished.hpp"
#include "runtime/integration/hub/letters/letter_replay.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

namespace {

using json::Value;
using record::Action;

constexpr std::size_t reason_bytes_max = 4 * limits::kib;
// Concurrent writes can get a commit rejected, so that its messages are planned again. The limit on
// such attempts is this number plus three per message.
constexpr std::size_t replans_max = 8;
// The limits on the dead letters that are retried in one batch.
constexpr std::size_t letters_tried_max = 200;
constexpr std::size_t letters_tried_bytes_max = 8 * limits::mib;

const std::string& subject_of(const RawMessage& message) {
  return message.subject.empty() ? message.id : message.subject;
}

// Returns a copy of `mapped` without its value. A merge that contains all lines of a document
// counts as a put, because it replaces that document.
MappedRecord without_value(const MappedRecord& mapped) {
  const bool is_whole = mapped.lists.empty() && mapped.value.find("lines") != nullptr;
  return {is_whole ? MappedRecord::Operation::put : mapped.operation, mapped.collection, mapped.key,
          Value{}, mapped.sequence};
}

// A local time at a clock change needs a declaration, unless one of the message's records has that
// time already. Otherwise, each later state of a document would be held for its time of creation.
std::optional<MissingFact> missing_offset(const record::StateReader& view, const Mapping& mapping,
                                          const Mapped& mapped) {
  if (mapped.records.empty()) return std::nullopt;
  for (const std::string& time : mapped.guesses) {
    const auto has_time = [&](const MappedRecord& one) {
      const auto stored = view.find_record(one.collection, one.key);
      return stored && stored->value.view().contains(time);
    };
    if (std::ranges::any_of(mapped.records, has_time)) continue;
    return MissingFact{
        mapping.name() + ".assume_old_offset",
        fmt::format(
            "the clocks changed around a local time in the message, so its UTC offset is "
            "unknown. To read it as '{}', add \"assume_old_offset\": true to the $date rule. "
            "For a column table, set it in the definition",
            time)};
  }
  return std::nullopt;
}

}  // namespace

Intake::Intake(const AdapterDefinition& definition, const AdapterEpoch& epoch,
               ExtendedAdapter& adapter, cluster::Port& port)
    : definition_{definition},
      epoch_{epoch},
      adapter_{adapter},
      port_{port},
      letters_{epoch.adapter, definition.source && definition.source->order == SubjectOrder::strict,
               [this](const LetterRow& letter) { return records_of(letter); }} {}

void Intake::follow(const record::StateReader& view) {
  letters_.follow(view);
}

std::vector<Incoming> Intake::due(const record::StateReader& view) const {
  std::vector<Incoming> due;
  std::size_t bytes = 0;
  for (const std::string& key : letters_.due(letters_tried_max)) {
    auto letter = integration::find_letter(view, key);
    if (!letter) continue;
    bytes += letter->body.size();
    if (!due.empty() && bytes > letters_tried_bytes_max) break;
    Incoming& one = due.emplace_back();
    one.message = {letter->id,      letter->version,      letter->type,
                   letter->subject, letter->content_type, std::move(letter->body)};
    one.letter = *std::move(letter);
    one.letter_key = key;
  }
  return due;
}

bool Intake::waits_behind(const Incoming& incoming) const {
  const auto* first = letters_.first_blocking(subject_of(incoming.message));
  if (first == nullptr || MUTANT(parked_subject_overtaken)) return false;
  if (is_resubmission_of(incoming, first->second.row)) return false;
  // A retried dead letter waits only for earlier dead letters.
  return !incoming.letter || first->first < std::pair{incoming.letter->first, incoming.letter_key};
}

const record::Declaration& Intake::declaration_of(const record::StateReader& view,
                                                  const std::string& collection) {
  const auto row = view.find_collection(collection);
  auto& known = declarations_[collection];
  if (!row) known = {};
  if (row && known.first != row->declared)
    if (const auto stored = view.find_record(record::system_collection::collections, collection))
      known = {row->declared,
               record::parse_declaration(stored->value.view()).value_or(record::Declaration{})};
  return known.second;
}

bool Intake::fits_schema(const Incoming& incoming, const record::Declaration& declaration,
                         const Value& value, Plan& plan) {
  if (!declaration.schema) return true;
  const auto why = explain_violation(*declaration.schema, value, declaration.ledger ? "/data" : "");
  if (why) reject(incoming, {Errc::invalid_argument, *why}, plan);
  return !why;
}

void Intake::reject(const Incoming& incoming, const Error& error, Plan& plan) {
  park(incoming, error.code == Errc::conflict ? LetterClass::conflict : LetterClass::refused,
       to_string(error), plan);
}

void Intake::hold(const Incoming& incoming, MissingFact fact, Plan& plan) {
  park(incoming, LetterClass::refused, std::move(fact.reason), plan, {}, std::move(fact.setting));
}

void Intake::park(const Incoming& incoming, LetterClass kind, std::string reason, Plan& plan,
                  std::string barrier, std::string missing) {
  const RawMessage& message = incoming.message;
  plan.end = Plan::End::parked;
  plan.actions.clear();
  plan.checks.clear();
  plan.letters.clear();
  plan.before.clear();
  plan.bytes = plan.records = plan.stale = 0;
  plan.inbox.records.clear();
  plan.inbox.remark.clear();
  plan.warns = false;
  plan.parts.clear();
  // Determine the trace ID and the records that the message would have written. With these, a later
  // message about the same records can resolve the dead letter.
  Mapped names = kind == LetterClass::unparsable && !definition_.capabilities.exchanges_files
                     ? Mapped{}
                     : names_of(message, plan.inbox.at);
  if (plan.inbox.trace.empty())
    plan.inbox.trace = beginning_of(names.trace, limits::record_key_bytes_max);
  for (const MappedRecord& one : names.records)
    plan.named.try_emplace({one.collection, one.key}, one);
  // The open letter of another message is never overwritten.
  if (const LetterRow* open = letters_.find(plan.letter_key);
      open != nullptr && !incoming.letter && !is_letter_of(*open, plan.inbox))
    plan.letter_key = distinct_letter_key(plan.inbox);
  const std::string now = time_text(port_.wall());
  LetterRow letter;
  if (incoming.letter) letter = *incoming.letter;
  letter.adapter = epoch_.adapter;
  letter.direction = "in";
  letter.id = message.id;
  letter.version = message.version;
  letter.type = message.type;
  letter.subject = subject_of(message);
  letter.trace = plan.inbox.trace.empty() ? letter.trace : plan.inbox.trace;
  letter.kind = to_string(kind);
  letter.reason = beginning_of(reason, reason_bytes_max);
  letter.barrier = std::move(barrier);
  letter.hold_for(std::move(missing), definition_.hash);
  letter.body = well_formed(beginning_of(message.body, limits::record_value_bytes_max));
  letter.body_bytes = 0;
  letter.body_hash.clear();
  letter.content_type = message.content_type;
  letter.mapping = plan.inbox.mapping;
  letter.attempts += 1;
  if (letter.first.empty()) {
    letter.first = now;
    // This time orders the retries, so it must differ from that of the dead letter in front.
    const auto& earlier = letters_.of(letter.subject);
    if (kind == LetterClass::behind && !earlier.empty())
      if (const auto in_front = time_of(earlier.rbegin()->first.first))
        letter.first = std::max(now, time_text(*in_front + Millis{1}));
  }
  letter.last = now;
  letter.state = LetterState::parked;
  Action put = put_action(hub::letters, plan.letter_key, to_value(letter));
  // A body that was stored completely is never truncated. An operator may have edited it, and there
  // is no other copy.
  const bool was_whole = incoming.letter && incoming.letter->has_whole_body();
  if (!was_whole && (letter.body != message.body || bytes_of(put) > commit_bytes_max)) {
    keep_beginning(message.body, letter);
    put = put_action(hub::letters, plan.letter_key, to_value(letter));
  }
  plan.add(std::move(put));
  plan.letters.emplace_back(plan.letter_key, std::move(letter));
}

// Attaches the message's existing dead letter to `incoming`, if that dead letter has only a
// truncated body.
void Intake::find_letter(const InboxRow& message, Incoming& incoming) const {
  for (const auto& [sort_key, letter] : letters_.of(subject_of(incoming.message))) {
    if (letter.row.body_hash != message.hash || !is_letter_of(letter.row, message)) continue;
    incoming.letter = letter.row;
    incoming.letter_key = sort_key.second;
  }
}

// Adds the dead letters and notices of an accepted message.
void Intake::complete(const record::StateReader& view, const Incoming& incoming, Plan& plan) {
  resolve_letters(view, incoming, plan);
  if (plan.dispute.empty())
    resolve_discarded(view, incoming, plan);
  else
    report_skipped(incoming, plan);
  add_notices(view, plan);
}

void Intake::add_notices(const record::StateReader& view, Plan& plan) const {
  for (Notice& notice : plan.notices)
    if (notice.document.empty())
      notice.document = plan.inbox.trace.empty() ? plan.inbox.id : plan.inbox.trace;
  for (Action& action : notice_changes(view, epoch_.adapter, plan.notices))
    plan.add_or_precede(std::move(action));
}

void Intake::plan_records(const record::StateReader& view, const Incoming& incoming, Plan& plan) {
  const RawMessage& message = incoming.message;
  const auto type = definition_.source->types.find(message.type);
  const bool is_mapped = type != definition_.source->types.end();
  if (is_mapped) plan.inbox.mapping = type->second->label();
  if (message.content_type == vanished_content) return plan_vanished(view, incoming, plan);
  if (auto fact = adapter_.missing_for(message)) return hold(incoming, *std::move(fact), plan);
  // The message is decoded even if it has no mapping, because a decoding error is the more useful
  // reason.
  auto documents = adapter_.decode(message);
  if (!documents) {
    std::string reason = to_string(documents.error());
    if (const auto rejected = rejected_operation(view, epoch_.adapter, message)) {
      plan.inbox.trace = rejected->trace;
      reason += ". The interchange contained the operation '" + rejected->key + "'";
    }
    return park(incoming, LetterClass::unparsable, std::move(reason), plan);
  }
  if (!is_mapped)
    return park(incoming, LetterClass::unparsable,
                "the adapter has no mapping for message type '" + message.type + "'", plan);
  const Mapping& mapping = *type->second;
  const MapContext context = context_of(epoch_.adapter, message, plan.inbox.at);
  const auto refuse = [&](const auto& why) { park(incoming, LetterClass::refused, why, plan); };
  RecordNames names;
  for (const Value& document : *documents) {
    auto mapped = mapping.apply(document, context);
    if (!mapped) return refuse(to_string(mapped.error()));
    if (plan.inbox.trace.empty())
      plan.inbox.trace = beginning_of(mapped->trace, limits::record_key_bytes_max);
    plan.unmapped = plan.unmapped || !mapped->unmapped.empty();
    if (definition_.capabilities.is_trading_partner && !incoming.is_of_past())
      std::ranges::move(notices_of_unmapped(message, *mapped), std::back_inserter(plan.notices));
    if (auto fact = missing_offset(view, mapping, *mapped))
      return hold(incoming, *std::move(fact), plan);
    for (MappedRecord& record : mapped->records) {
      if (!names.emplace(record.collection, record.key).second)
        return refuse(
            fmt::format("the message produces the record '{}' twice in the collection '{}'",
                        record.key, record.collection));
      const MappedRecord name = without_value(record);
      const std::size_t skipped = plan.stale;
      if (!plan_record(view, incoming, mapping, std::move(record), plan)) return;
      if (plan.stale == skipped) plan.named.try_emplace({name.collection, name.key}, name);
    }
  }
}

// Decides whether one message is a duplicate, is accepted or becomes a dead letter (is "parked"),
// and computes its writes:
//
//   1. Look the message up in the inbox, and then in the digests of expired inbox rows.
//   2. Drop a duplicate, and park a message that reuses an ID and version for other content.
//   3. Park it if the store has rejected it or it must wait. Otherwise plan its records.
//   4. Add its inbox row, even if it was parked, so that it counts as received.
Intake::Plan Intake::plan(const record::StateReader& view, Incoming& incoming) {
  const RawMessage& message = incoming.message;
  Plan plan;
  plan.inbox = identity_of(epoch_.adapter, message);
  plan.inbox.subject = subject_of(message);
  plan.inbox.at = time_text(port_.wall());
  plan.inbox.hash = hex_of(xxh3_128(message.body));
  Remembered known = remembered(view, plan.inbox, incoming.asked_for, *definition_.source);
  const std::string& key = known.unchanged.key;
  if (known.has_last_state) incoming.may_be_forgotten = false;
  // The inbox does not know the message, but its row may have expired. recall() searches the
  // digests that remain of expired rows.
  if (!known.is_same && !incoming.letter && (!known.is_other || incoming.is_of_past())) {
    const Recall past = recall(view, plan.inbox, incoming, *definition_.source);
    known.is_same = past == Recall::duplicate;
    plan.was_read = past == Recall::recurring;
  }
  // The adapter guarantees that this version implies equal content, even if the body differs.
  if (known.is_other && version_covers_content(message)) known.is_same = true;
  if (known.is_same && !known.is_other && may_try_again(view, incoming, plan.inbox))
    known.is_same = false;
  plan.records_of_other_topic = std::move(known.records_of_other_topic);
  // A retried dead letter skips the duplicate check, because it is always in the inbox.
  if (!incoming.letter && !incoming.goes_back && !MUTANT(inbox_not_asked)) {
    if (known.is_same && incoming.asked_for) find_letter(plan.inbox, incoming);
    // A message that is read to repair a record is applied again although it is a duplicate, unless
    // an operator has replaced its body.
    if (known.is_same && incoming.repairs && !known.is_other && !known.is_replaced) {
      plan.was_read = true;
    } else if (known.is_same && !incoming.letter) {
      plan.end = Plan::End::duplicate;
      if (!known.is_other && !known.is_replaced && !incoming.is_of_past())
        plan_repeated_decision(view, incoming, plan);
      return plan;
    }
    if (!known.is_same && known.is_other) {
      // The message has a known ID and version, but other content. It is applied only if it
      // is another state of the same records. Otherwise each distinct body gets one dead letter.
      plan.letter_key = conflict_letter_key(plan.inbox, key);
      if (find_value(view, hub::letters, plan.letter_key))
        plan.end = Plan::End::duplicate;
      else if (!restates_records(view, incoming, plan))
        park(incoming, LetterClass::conflict,
             "an earlier message had the same ID and version, but different content", plan);
      if (plan.end != Plan::End::accepted) return plan;
    }
  }
  if (known.first_hash != plan.inbox.hash) plan.inbox.first_hash = std::move(known.first_hash);
  plan.letter_key = incoming.letter ? incoming.letter_key : plain_letter_key(plan.inbox);
  const auto refused = refused_.empty() ? refused_.end() : refused_.find(identity_hash(plan.inbox));
  if (refused != refused_.end())
    reject(incoming, refused->second, plan);
  else if (incoming.goes_back)
    park(incoming, LetterClass::sequence, incoming.doubt, plan, skipped_barrier);
  else if (!incoming.doubt.empty())
    park(incoming, LetterClass::refused, incoming.doubt, plan);
  else if (waits_behind(incoming))
    park(incoming, LetterClass::behind,
         "an earlier message with the same ordering key is a dead letter. Resolve it first", plan);
  else
    plan_records(view, incoming, plan);
  if (plan.end == Plan::End::accepted)
    fit_into_commits(view, incoming, bytes_of(put_action(hub::inbox, key, to_value(plan.inbox))),
                     plan);
  if (plan.end == Plan::End::accepted) complete(view, incoming, plan);
  if (!incoming.letter && !MUTANT(inbox_not_asked)) plan.checks.push_back(known.unchanged);
  if (!incoming.letter && is_state_version(message.version)) plan.add(put_state(view, plan.inbox));
  Value row = to_value(plan.inbox);
  if (incoming.recovers || incoming.is_new)
    row.set(read_again_member, Value::boolean(incoming.recovers));
  // A replay rewrites the inbox row. If the old row marks the message as newer than the last
  // restore or take-over (`read_again_member` is false), that mark is kept.
  if (incoming.letter && was_recovered(view, key) == false)
    row.set(read_again_member, Value::boolean(false));
  plan.add(put_action(hub::inbox, key, row));
  return plan;
}

void Intake::count(const Group& group) {
  group_max_ = std::max(group_max_, 2 * group.plans.size());
  for (const Plan& plan : group.plans) {
    counts_.fetched += 1;
    counts_.records += plan.records;
    counts_.stale += plan.stale;
    if (plan.unmapped) ++counts_.unmapped;
    if (plan.end == Plan::End::duplicate) ++counts_.duplicates;
    if (plan.end == Plan::End::accepted) ++counts_.accepted;
    if (plan.end == Plan::End::parked) ++counts_.parked;
    for (const auto& [key, letter] : plan.letters) letters_.take(key, letter);
    if (!refused_.empty()) refused_.erase(identity_hash(plan.inbox));
  }
  // Of the remarks that are warnings, only the first is logged per commit, to keep the log
  // readable. `mainstay flow trace` shows every remark.
  const auto warns = [](const Plan& plan) { return plan.warns; };
  const auto first = std::find_if(group.plans.begin(), group.plans.end(), warns);
  if (first == group.plans.end()) return;
  const auto more = std::count_if(std::next(first), group.plans.end(), warns);
  log_warn("adapter", "{}: message '{}': {}{}. See `mainstay flow trace '{}'`", epoch_.adapter,
           first->inbox.id, first->inbox.remark,
           more == 0 ? "" : fmt::format(" (similar messages in this commit: {})", more),
           first->inbox.trace.empty() ? first->inbox.subject : first->inbox.trace);
}

// Handles a rejected commit. It shrinks the group until the offending message is alone, and then
// marks that message to become a dead letter.
Result<Step> Intake::settle(const Group& group, const record::Outcome& outcome) {
  if (is_over(outcome, group.command)) return Step::ended;
  TRY(check_not_deposed(port_, group.command, outcome));
  const bool by_action = outcome.part == record::Part::action;
  // A failed check means a concurrent write, or that an earlier attempt of this commit succeeded.
  // The messages are planned again against the current state.
  if (outcome.part == record::Part::check) return Step::worked;
  if (!by_action || outcome.position >= group.action_owner.size() ||
      group.action_owner[outcome.position] >= group.plans.size())
    return fail(Errc::internal, "cannot save the incoming messages: " + outcome.detail);
  // The rejected action need not be the cause. For example, a violated balance limit is attributed
  // to the last ledger entry that lowers the balance. The next group therefore ends before the
  // rejected message, and is at most half as large.
  group_max_ = std::clamp<std::size_t>(group.action_owner[outcome.position], 1,
                                       (group.plans.size() + 1) / 2);
  if (group.plans.size() > 1) return Step::worked;
  const Plan& owner = group.plans[group.action_owner[outcome.position]];
  if (refused_.contains(identity_hash(owner.inbox)))
    return fail(Errc::internal, "cannot save a failed message as a dead letter: " + outcome.detail);
  refused_.insert_or_assign(identity_hash(owner.inbox), Error{*outcome.refused, outcome.detail});
  return Step::worked;
}

// Plans messages from `at` on, as many as fit into one commit.
Result<void> Intake::plan_group(std::vector<Incoming>& messages, std::size_t& at, Group& group) {
  TRY_ASSIGN(const auto view, port_.view());
  group.command.checks.push_back(check_of(epoch_));
  awaits_peer_ = record::read_pairing(*view).awaits_return();
  for (; at < messages.size() && group.plans.size() < group_max_ && group.parts.empty(); ++at) {
    // This group writes a dead letter with the message's ordering key. The message waits for the
    // next group, because its plan depends on that dead letter.
    if (group.with_letters.contains(subject_of(messages[at].message))) break;
    Bytes author;
    if (const auto& letter = messages[at].letter; letter && letter->state == LetterState::replay)
      author = author_of_replay(view->find_record(hub::letters, messages[at].letter_key),
                                epoch_.adapter);
    // A commit has only one author, so a message with another author starts the next group.
    if (!group.plans.empty() && author != group.command.author) break;
    group.command.author = std::move(author);
    Plan one = plan(*view, messages[at]);
    const bool fits = group.plans.empty() || (group.has_room_for(one) && !group.touches(one));
    if (!fits) break;
    if (one.end == Plan::End::parked && MUTANT(parked_message_dropped)) continue;
    group.add(std::move(one));
  }
  return {};
}

// Plans and commits the messages in groups. Each round commits the messages from the index `next`
// up to `at`. After a rejection, `next` stays unchanged, so these messages are planned again.
Result<Step> Intake::take(std::vector<Incoming> messages, std::vector<Action> with) {
  // The ordering key is stored in rows and indexes. An overlong key is shortened, since it only has
  // to stay unique.
  for (Incoming& one : messages)
    if (one.message.subject.size() > limits::record_key_bytes_max)
      one.message.subject = key_part(one.message.subject);
  std::size_t next = 0;
  std::size_t replans = 0;
  for (;;) {
    Group group;
    std::size_t at = next;
    TRY(plan_group(messages, at, group));
    const bool last = at == messages.size();
    std::vector<Action> more;
    if (last || MUTANT(position_before_messages)) more.insert(more.end(), with.begin(), with.end());
    // Actions that do not fit beside the messages follow in separate commits. If the read position
    // is lost in such a commit, the messages are fetched again and dropped as duplicates.
    ActionGroups after;
    for (Action& action : more) {
      group.bytes += bytes_of(action);
      if (group.bytes > commit_bytes_max && !group.command.actions.empty()) {
        after.push_back({std::move(action)});
        continue;
      }
      group.action_owner.push_back(SIZE_MAX);
      group.command.actions.push_back(std::move(action));
    }
    // Commit order: the writes that must precede the messages, the messages, and then `after`.
    TRY_ASSIGN(const Step made_way, commit_groups(port_, epoch_, std::move(group.before)));
    if (made_way == Step::ended) return made_way;
    TRY_ASSIGN(const record::Outcome outcome, commit(group));
    if (outcome.refused) {
      if (++replans > replans_max + 3 * messages.size())
        return fail(Errc::busy, "cannot save the messages because of repeated write conflicts: " +
                                    outcome.detail);
      TRY_ASSIGN(const Step step, settle(group, outcome));
      if (step == Step::ended) return step;
      continue;
    }
    TRY_ASSIGN(const Step followed, commit_groups(port_, epoch_, std::move(after)));
    if (followed == Step::ended) return followed;
    count(group);
    next = at;
    if (last) return messages.empty() ? Step::idle : Step::worked;
  }
}

}  // namespace mainstay::integration
