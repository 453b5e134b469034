#include "runtime/integration/hub/inbound/letter_search.hpp"

#include <algorithm>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"

namespace mainstay::integration {

namespace {

bool awaits_replay(const record::StateReader& view, const std::string& key) {
  const auto row = find_value(view, hub::letters, key);
  return row && letter_state_of(*row) == LetterState::replay;
}

}  // namespace

std::deque<Range> LetterSearch::begin(const record::StateReader&) {
  wanted_ = parts_.intake.truncated_replays();
  // Sort the dead letters by the time of their first failure.
  std::multimap<std::string, const LetterRow*> by_age;
  for (const auto& [key, letter] : wanted_) by_age.emplace(letter.first, &letter);
  const Capabilities& capabilities = parts_.definition.capabilities;
  std::set<std::pair<std::string, std::string>> listed;
  std::deque<Range> ranges;
  for (const auto& [first, letter] : by_age) {
    // An adapter that cannot find a message by its ID reads the whole type.
    std::string bound;
    if (capabilities.backfills_by_id)
      bound = capabilities.exchanges_files ? file_in(letter->id) : letter->id;
    if (listed.emplace(letter->type, bound).second)
      ranges.push_back({letter->type, bound, bound.empty() ? "" : letter->id});
  }
  return ranges;
}

std::map<std::string, LetterRow>::iterator LetterSearch::letter_of(const RawMessage& message) {
  return std::ranges::find_if(wanted_, [&message](const auto& entry) {
    const LetterRow& letter = entry.second;
    return letter.id == message.id && letter.version == message.version &&
           letter.type == message.type && letter.body_hash == hex_of(xxh3_128(message.body));
  });
}

bool LetterSearch::holds(const record::StateReader&, const RawMessage& message) {
  return letter_of(message) != wanted_.end();
}

Result<Step> LetterSearch::settle(std::vector<RawMessage> held) {
  std::vector<Incoming> found;
  for (RawMessage& message : held) {
    const auto letter = letter_of(message);
    if (letter == wanted_.end()) continue;
    TRY_ASSIGN(const auto view, parts_.port.view());
    message.subject = letter->second.subject;
    if (awaits_replay(*view, letter->first))
      found.push_back(
          {.message = std::move(message), .letter = letter->second, .letter_key = letter->first});
    wanted_.erase(letter);
  }
  return parts_.intake.take(std::move(found), {});
}

Result<Step> LetterSearch::finish(const std::map<std::string, Error>& failures) {
  if (wanted_.empty()) return Step::idle;
  const auto missing = wanted_.extract(wanted_.begin());
  {
    TRY_ASSIGN(const auto view, parts_.port.view());
    if (!awaits_replay(*view, missing.key())) return Step::worked;
  }
  const LetterRow& letter = missing.mapped();
  // An earlier failed search may already have appended `lead` and its cause to the dead letter's
  // reason. That part is replaced, so that the reason does not grow with each attempt.
  const std::string lead = ". The replay could not read the complete message: ";
  const auto failure = failures.find(letter.type);
  json::Value patch = letter_patch(LetterState::parked, time_text(parts_.port.wall()));
  patch.set("attempts", json::Value::number(letter.attempts + 1));
  patch.set("reason", json::Value::string(letter.reason.substr(0, letter.reason.find(lead)) + lead +
                                          (failure == failures.end() ? "the source no longer has it"
                                                                     : failure->second.message)));
  return commit_actions(parts_.port, parts_.epoch,
                        {patch_action(hub::letters, missing.key(), patch)});
}

}  // namespace mainstay::integration
