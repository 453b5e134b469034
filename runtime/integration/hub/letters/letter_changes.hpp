// What people do with one dead letter: try it again, correct it, give it up. Each function makes
// the command that does it if the letter still is as the view shows it. Pure.
#pragma once

#include <optional>
#include <string>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::integration {

struct LetterName {
  std::string adapter;
  std::string letter;  // in/order-17

  std::string key() const { return adapter + "/" + letter; }
};

// The letter's record. Errors: not_found.
Result<json::Value> letter_named(const record::StateReader& view, const LetterName& name);

// Errors of all: not_found; precondition_failed (only the beginning of its body is kept, so that it
// cannot be edited, and only an inbound one can be replayed).
Result<record::Command> replay_letter(const record::StateReader& view, const LetterName& name);

// Of an effect, the effect is refused with its letter.
Result<record::Command> discard_letter(const record::StateReader& view, const LetterName& name,
                                       const std::string& who, const std::string& now);

struct LetterEdit {
  std::string body;
  std::optional<std::string> content_type;
};
// Errors also: invalid_argument, too_large. Of two people who edit at the same time, the second
// one's command is refused.
Result<record::Command> edit_letter(const record::StateReader& view, const LetterName& name,
                                    const LetterEdit& edit);

}  // namespace mainstay::integration
