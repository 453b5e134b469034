// The wording of a gap's effect, which the node's CSV files and the tool share.
#pragma once

#include <string_view>

namespace mainstay::answers {

// Returns the sentence for the field `effect` of a gap.
inline const char* effect_sentence(std::string_view effect) {
  return effect == "excess" ? "The answer may be too large." : "Goods or documents may be missing.";
}

}  // namespace mainstay::answers
