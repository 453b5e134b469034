#include "runtime/integration/hub/letters/letter_counter.hpp"

namespace mainstay::integration {

LetterCounter::Open LetterCounter::count(const record::StateReader& view,
                                         const std::string& adapter) {
  Open open;
  for (const auto& letter : letters_.open_letters(view, adapter)) {
    // In the state `released`, the operation is already queued for delivery again.
    if (!holds_up(letter->state)) continue;
    if (!letter->is_inbound || (letter->state != LetterState::replay && !letter->is_behind)) {
      ++(letter->is_inbound ? open.in : open.out);
      if (!letter->missing.empty()) ++open.missing[letter->missing];
      continue;
    }
    ++open.to_be_tried;
    std::string& oldest = open.oldest_to_be_tried;
    if (oldest.empty() || letter->first < oldest) oldest = letter->first;
  }
  return open;
}

}  // namespace mainstay::integration
