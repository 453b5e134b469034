#include "runtime/integration/hub/letters/letter_counter.hpp"

#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/letters/letters.hpp"

namespace mainstay::integration {

LetterCounter::Adapter::Adapter(const std::string& name) : feed{name, {hub::letters}} {}

void LetterCounter::Adapter::take(std::string_view key, const json::Value& row) {
  const auto state = letter_state_of(row);
  // Only a dead letter that waits for an operator or for a retry is counted. In the state
  // `released`, its operation is already queued for delivery again.
  if (!state || !holds_up(*state)) {
    if (const auto known = letters.find(key); known != letters.end()) letters.erase(known);
    return;
  }
  Letter letter;
  letter.is_in = text_of(row, "direction") == "in";
  letter.is_tried = letter.is_in && (*state == LetterState::replay ||
                                     text_of(row, "class") == to_string(LetterClass::behind));
  letter.parked = text_of(row, "first");
  letter.missing = text_of(row, "missing");
  letters.insert_or_assign(std::string{key}, std::move(letter));
}

LetterCounter::Open LetterCounter::count(const record::StateReader& view,
                                         const std::string& adapter) {
  const std::lock_guard guard{mutex_};
  Adapter& known = adapters_.try_emplace(adapter, adapter).first->second;
  known.feed.keep_up(
      view, [&known] { known.letters.clear(); },
      [&known](std::string_view key, const json::Value& row) { known.take(key, row); });
  Open open;
  for (const auto& [key, letter] : known.letters) {
    if (!letter.is_tried) {
      ++(letter.is_in ? open.in : open.out);
      if (!letter.missing.empty()) ++open.missing[letter.missing];
      continue;
    }
    ++open.to_be_tried;
    std::string& oldest = open.oldest_to_be_tried;
    if (oldest.empty() || letter.parked < oldest) oldest = letter.parked;
  }
  return open;
}

}  // namespace mainstay::integration
