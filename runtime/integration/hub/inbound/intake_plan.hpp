// Intake imports inbound messages. This private header defines the writes that it plans for one
// message (Plan) and for one commit (Group). "Letter" means dead letter, "parked" means stored as a
// dead letter, and "subject" means ordering key.
#pragma once

#include <algorithm>
#include <iterator>

#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/inbound/contract_decision.hpp"
#include "runtime/integration/hub/inbound/intake.hpp"
#include "runtime/integration/hub/status/notices.hpp"

namespace mainstay::integration {

// One mapped record of a message, with the record that it meets.
struct Intake::Update {
  const Incoming& incoming;
  const Mapping& mapping;
  const Contract& contract;
  const MappedRecord& mapped;
  std::optional<json::Value> stored = {};  // Empty if the record is missing or deleted.
  WallTime stored_at = {};
  record::RecordCheck unchanged = {};  // It fails if another writer changes the record.
  json::Value result = {};             // The record as it would be afterwards.
  bool is_news = false;                // Whether the message is read for the first time.
  bool is_late = false;                // Whether it appears older than the record or its deletion.
  ContractDecision decision = {};

  bool needs_write() const;
};

// The outcome and the planned writes of one message.
struct Intake::Plan {
  enum class End : std::uint8_t { accepted, duplicate, parked } end = End::accepted;
  InboxRow inbox;
  std::string letter_key;  // The key of its dead letter, should it fail.
  std::vector<record::Action> actions;
  std::vector<record::RecordCheck> checks;
  // The dead letters that it writes or resolves.
  std::vector<std::pair<std::string, LetterRow>> letters;
  // Writes that do not fit into the message's commit, and are committed before it. They update dead
  // letters or notices, or store the sequence values of deleted records.
  ActionGroups before;
  std::size_t bytes = 0;
  // The numbers of records that the message changes, and of updates that it skips as outdated.
  std::size_t records = 0;
  std::size_t stale = 0;
  bool warns = false;  // Whether the inbox row's remark is also logged.
  // Whether an operator has replayed the message so that it is applied although it appears older
  // than the stored record.
  bool approved = false;
  bool was_read = false;  // Whether it is a known message that is processed again anyway.
  // The records that a message with the same ID and version wrote from another topic.
  std::set<std::pair<std::string, std::string>> records_of_other_topic;
  // The ordering keys whose dead letters about skipped updates this message makes obsolete. Such a
  // dead letter has "<collection>:<key>" as its ordering key, so that it blocks no message.
  std::set<std::string> outdated;
  // These two are set if the message has skipped an update that might be current after all. A dead
  // letter then reports the skip. `disputed_subject` is its ordering key, and `dispute` is its
  // reason.
  std::string disputed_subject, dispute;
  // Whether the message has fields that no mapping rule covers.
  bool unmapped = false;
  // The records that the message writes or leaves unchanged, without the skipped ones. For a failed
  // message, the records that it would have written. Their values are omitted.
  std::map<RecordName, MappedRecord> named;
  std::vector<record::Command> parts;  // Records that are committed before `actions`.
  std::vector<Notice> notices;         // They are stored if the message is accepted.

  // Moves actions into `parts` until the rest fits into the last commit.
  void split(std::size_t last_bytes_max);
  // Returns the actions of all commits in order: the parts, and then `actions`.
  ActionGroups commits() const;
  // Adds a notice unless the plan has one of the same kind. A notice with an empty `document`
  // refers to the message.
  void notice(Notice one) {
    if (std::ranges::count(notices, one.kind, &Notice::kind) == 0)
      notices.push_back(std::move(one));
  }
  void add(record::Action action) {
    bytes += bytes_of(action);
    actions.push_back(std::move(action));
  }
  // Keeps the first remark, except that the first warning replaces an ordinary remark.
  void remark(std::string text, bool warn) {
    if (inbox.remark.empty() || (warn && !warns)) inbox.remark = std::move(text);
    warns = warns || warn;
  }
  // Adds a write that need not be atomic with the message's records.
  void add_or_precede(record::Action action) {
    if (has_room_for(bytes_of(action)))
      add(std::move(action));
    else
      before.push_back({std::move(action)});
  }
  // Returns whether an extra write of `more` bytes fits into the message's commit. If not, the
  // caller adds it to `before`.
  bool has_room_for(std::size_t more) const {
    return actions.size() < commit_actions_max / 2 && bytes + more <= commit_bytes_max;
  }
};

// The messages that are written in one commit.
struct Intake::Group {
  record::Command command;
  std::vector<Plan> plans;
  // For each action, the index of its plan. The value is SIZE_MAX if there is none.
  std::vector<std::size_t> action_owner;
  // The collection and key of every record that the plans write or depend on.
  std::set<std::pair<std::string, std::string>> touched;
  std::set<std::string> with_letters;  // The ordering keys for which the group writes dead letters.
  ActionGroups before;
  // The leading commits. If there are any, the group has only one plan.
  std::vector<record::Command> parts;
  std::size_t bytes = 0;

  bool has_room_for(const Plan& plan) const {
    return plan.parts.empty() &&
           command.actions.size() + plan.actions.size() <= commit_actions_max &&
           command.checks.size() + plan.checks.size() <= commit_actions_max &&
           bytes + plan.bytes <= commit_bytes_max;
  }
  // Returns whether the plan involves a record that the group already involves. Unchanged records
  // count too, because each plan is based on the state before this commit.
  bool touches(const Plan& plan) const {
    const auto is_touched = [this](const auto& name) { return touched.contains(name); };
    return std::any_of(plan.inbox.records.begin(), plan.inbox.records.end(), is_touched) ||
           std::any_of(plan.named.begin(), plan.named.end(),
                       [&](const auto& one) { return is_touched(one.first); }) ||
           std::any_of(plan.actions.begin(), plan.actions.end(), [&](const record::Action& action) {
             return is_touched(std::pair{action.collection, action.key});
           });
  }
  void add(Plan plan) {
    for (record::Action& action : plan.actions) {
      touched.emplace(action.collection, action.key);
      action_owner.push_back(plans.size());
      command.actions.push_back(std::move(action));
    }
    for (record::RecordCheck& check : plan.checks) command.checks.push_back(std::move(check));
    touched.insert(plan.inbox.records.begin(), plan.inbox.records.end());
    for (const auto& [name, mapped] : plan.named) touched.insert(name);
    parts = std::move(plan.parts);
    bytes += plan.bytes;
    std::move(plan.before.begin(), plan.before.end(), std::back_inserter(before));
    if (!plan.letters.empty()) with_letters.insert(plan.inbox.subject);
    plans.push_back(std::move(plan));
  }
};

}  // namespace mainstay::integration
