// What Intake plans to commit, for one message and for one transaction. Private to Intake.
#pragma once

#include <algorithm>
#include <iterator>

#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/inbound/intake.hpp"
#include "runtime/integration/hub/status/notices.hpp"

namespace mainstay::integration {

// What one message comes to.
struct Intake::Plan {
  enum class End : std::uint8_t { accepted, duplicate, parked } end = End::accepted;
  InboxRow inbox;
  std::string letter_key;  // under which it parks
  std::vector<record::Action> actions;
  std::vector<record::RecordCheck> checks;
  std::vector<std::pair<std::string, LetterRow>> letters;  // written with it
  // Letters that it makes obsolete, and notes of what it removes, that have no room beside it:
  // written before it.
  ActionGroups before;
  std::size_t bytes = 0;
  std::size_t records = 0;
  std::size_t stale = 0;
  bool warns = false;     // the remark of its inbox row also belongs in the log
  bool approved = false;  // an operator replayed it to override the stored sequence
  bool was_read = false;  // it is known, and is processed again all the same
  std::set<std::pair<std::string, std::string>> records_of_other_topic;
  // A dead letter about a skipped update has the record as its ordering key, so that it holds up no
  // message. These are the keys whose letters the message outdates.
  std::set<std::string> outdated;
  std::string disputed_subject, dispute;  // The key and the reason of its own such letter.
  bool unmapped = false;
  bool grown = false;
  std::shared_ptr<const Fingerprint> learned;  // of the message's type; null: nothing
  // Without their values: the records that it has not skipped, or those that its letter is about.
  std::map<RecordName, MappedRecord> named;
  std::vector<record::Command> parts;  // Records that are committed before `actions`.
  std::vector<Notice> notices;         // Stored if it is accepted.

  void split(std::size_t last_bytes_max);
  ActionGroups commits() const;
  // Keeps the first notice of each kind. Without a document, it is about the message.
  void notice(Notice one) {
    if (std::ranges::count(notices, one.kind, &Notice::kind) == 0)
      notices.push_back(std::move(one));
  }
  void add(record::Action action) {
    bytes += bytes_of(action);
    actions.push_back(std::move(action));
  }
  // Keeps the first remark, unless only a later one is worth a warning.
  void remark(std::string text, bool warn) {
    if (inbox.remark.empty() || (warn && !warns)) inbox.remark = std::move(text);
    warns = warns || warn;
  }
  // Beside the message's records, for what can as well be written before them.
  bool has_room_for(std::size_t more) const {
    return actions.size() < commit_actions_max / 2 && bytes + more <= commit_bytes_max;
  }
};

// What one commit holds.
struct Intake::Group {
  record::Command command;
  std::vector<Plan> plans;
  // Of each action and check: which plan; the tenure's check belongs to none.
  std::vector<std::size_t> action_owner;
  std::vector<std::size_t> check_owner;
  std::set<std::pair<std::string, std::string>> touched;
  std::set<std::string> with_letters;  // subjects of which it writes letters
  ActionGroups before;
  std::vector<record::Command> parts;  // Of its only plan.
  Shapes shapes;
  std::size_t bytes = 0;

  bool has_room_for(const Plan& plan) const {
    return plan.parts.empty() &&
           command.actions.size() + plan.actions.size() <= commit_actions_max &&
           command.checks.size() + plan.checks.size() <= commit_actions_max &&
           bytes + plan.bytes <= commit_bytes_max;
  }
  // Also what one of them leaves as it was: it looked at the record before this commit.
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
    for (record::RecordCheck& check : plan.checks) {
      check_owner.push_back(plans.size());
      command.checks.push_back(std::move(check));
    }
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
