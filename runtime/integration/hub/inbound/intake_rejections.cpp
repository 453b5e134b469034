// The part of Intake, the importer of inbound messages, that serves a sender who learns of its dead
// letters (MessageCapabilities::takes_rejections). Such a sender corrects a rejected message and
// submits it again. The new submission takes the place of the rejected one. It is checked like any
// fresh message, so it approves nothing that only an operator's replay may approve.
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/hub/inbound/intake_plan.hpp"

namespace mainstay::integration {

namespace {

// Returns the key and the row of the message's dead letter, in any state. If it has two, an
// unresolved one is preferred.
std::optional<std::pair<std::string, LetterRow>> letter_about_message(
    const record::StateReader& view, const InboxRow& message) {
  std::optional<std::pair<std::string, LetterRow>> found;
  for (const std::string& key : {plain_letter_key(message), distinct_letter_key(message)}) {
    auto letter = find_letter(view, key);
    if (!letter || !is_letter_of(*letter, message)) continue;
    found.emplace(key, *std::move(letter));
    if (found->second.state != LetterState::resolved) break;
  }
  return found;
}

}  // namespace

std::optional<Rejection> rejection_of(const record::StateReader& view, const std::string& adapter,
                                      const RawMessage& message) {
  const auto found = letter_about_message(view, identity_of(adapter, message));
  if (!found) return std::nullopt;
  return Rejection{found->second.reason, found->second.state == LetterState::resolved};
}

bool Intake::is_submission(const Incoming& incoming) const {
  return !incoming.letter && !incoming.is_of_past() &&
         definition_.capabilities.message(incoming.message.type).takes_rejections;
}

bool Intake::is_resubmission_of(const Incoming& incoming, const LetterRow& letter) const {
  return is_submission(incoming) && letter.id == incoming.message.id &&
         letter.type == incoming.message.type;
}

// The cause may have been outside the message, such as a missing item. A dead letter with a barrier
// needs an operator's decision instead, and an edited one holds an operator's work.
bool Intake::may_try_again(const record::StateReader& view, const Incoming& incoming,
                           const InboxRow& message) const {
  const auto found = is_submission(incoming) ? letter_about_message(view, message) : std::nullopt;
  if (!found) return false;
  const LetterRow& letter = found->second;
  return (letter.state == LetterState::parked || letter.state == LetterState::discarded) &&
         letter.barrier.empty() && !letter.edited && letter.has_whole_body();
}

// A discarded dead letter would otherwise still tell the sender that the message is rejected.
void Intake::resolve_discarded(const record::StateReader& view, const Incoming& incoming,
                               Plan& plan) const {
  const auto found =
      is_submission(incoming) ? letter_about_message(view, plan.inbox) : std::nullopt;
  if (!found || found->second.state != LetterState::discarded) return;
  json::Value row = find_value(view, hub::letters, found->first).value_or(json::Value{});
  json::merge(row, letter_patch(LetterState::resolved, plan.inbox.at));
  plan.add_or_precede(put_action(hub::letters, found->first, row));
}

}  // namespace mainstay::integration
