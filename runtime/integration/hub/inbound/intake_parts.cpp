// The part of Intake, the importer of inbound messages, that stores a message with more records
// than one commit can hold. The records are spread over leading commits, called parts. The inbox
// row, which marks the message as received, is committed last. After a crash, the message is
// therefore read again, and writing its already stored records again changes nothing.
#include <fmt/format.h>

#include "runtime/integration/hub/inbound/intake_plan.hpp"
#include "runtime/record/dry_run.hpp"

namespace mainstay::integration {

using record::Action;

namespace {

// A message with up to this many records is stored atomically.
constexpr std::size_t atomic_records_max = 200;
// `message_bytes_max` limits the writes of one message in a commit, and `last_part_actions_max`
// limits the last commit of a split message. Both leave room for the message's inbox row, dead
// letter and notices.
constexpr std::size_t message_bytes_max = limits::record_value_bytes_max - 16 * limits::kib;
constexpr std::size_t last_part_actions_max = 100;

}  // namespace

void Intake::Plan::split(std::size_t last_bytes_max) {
  // Ledger entries go into the early commits. Other records stay in the last commit if possible,
  // because the hub recognizes a write by a message from the inbox row in the same commit.
  std::stable_partition(actions.begin(), actions.end(), [](const Action& action) {
    return action.kind == record::ActionKind::post;
  });
  ActionGroups leading;
  auto first_remaining = actions.begin();
  for (; first_remaining != actions.end() &&
         (actions.size() - leading.size() > last_part_actions_max || bytes > last_bytes_max);
       ++first_remaining) {
    bytes -= bytes_of(*first_remaining);
    leading.push_back({std::move(*first_remaining)});
  }
  actions.erase(actions.begin(), first_remaining);
  std::map<RecordName, std::size_t> part_of;
  for (std::vector<Action>& part : packed(std::move(leading))) {
    for (const Action& action : part) part_of[{action.collection, action.key}] = parts.size();
    parts.emplace_back().actions = std::move(part);
  }
  // Move each record's version check to the commit that writes the record.
  for (record::RecordCheck& check : std::exchange(checks, {})) {
    const auto part = part_of.find({check.collection, check.key});
    (part == part_of.end() ? checks : parts[part->second].checks).push_back(std::move(check));
  }
}

ActionGroups Intake::Plan::commits() const {
  ActionGroups all;
  for (const record::Command& part : parts) all.push_back(part.actions);
  all.push_back(actions);
  return all;
}

// Splits the plan of a long message into parts. The message becomes a dead letter if it is too
// large, or if a dry run rejects one of its writes.
void Intake::fit_into_commits(const record::StateReader& view, const Incoming& incoming,
                              std::size_t inbox_bytes, Plan& plan) {
  const bool is_long = plan.inbox.records.size() > atomic_records_max;
  std::size_t bytes = plan.bytes + inbox_bytes;
  // A long message is split, so only its largest single write must fit into a commit.
  if (is_long) {
    bytes = inbox_bytes;
    for (const Action& action : plan.actions) bytes = std::max(bytes, bytes_of(action));
  }
  if (bytes > message_bytes_max)
    return park(incoming, LetterClass::refused,
                fmt::format("the message produces {} bytes of records, but the limit for one "
                            "commit is {}. Split it into smaller messages",
                            bytes, message_bytes_max),
                plan);
  if (!is_long) return;
  // The size of the inbox row is subtracted, because the last commit must also hold that row.
  plan.split(commit_bytes_max - std::min(inbox_bytes, commit_bytes_max));
  // A dry run tests all commits first, so that no records are written if a later commit would be
  // rejected.
  if (const record::Outcome outcome = record::dry_run_in_turn(view, plan.commits());
      outcome.refused)
    reject(incoming, {*outcome.refused, outcome.detail}, plan);
}

// Commits the group's leading parts and then its main command. If a part is rejected, it is stored
// as `group.command`, because the caller looks up the rejected action there.
Result<record::Outcome> Intake::commit(Group& group) {
  if (group.command.actions.empty()) return record::Outcome{};
  bool is_begun = false;
  const auto run = [&](const record::Command& command) {
    auto outcome = port_.commit(command);
    if (outcome && outcome->refused && is_begun)
      outcome->detail += ". Some records of the message are stored. A replay stores the rest";
    is_begun = true;
    return outcome;
  };
  for (record::Command& part : group.parts) {
    part.author = group.command.author;
    part.checks.push_back(check_of(epoch_));
    TRY_ASSIGN(record::Outcome outcome, run(part));
    if (!outcome.refused) continue;
    group.action_owner.assign(part.actions.size(), 0);
    group.command = std::move(part);
    return outcome;
  }
  return run(group.command);
}

}  // namespace mainstay::integration
