// Implements an operator's actions on one dead letter: replay, edit and discard. Each function
// returns a command that succeeds only if the dead letter is still in the state `parked`. The
// functions only read the view.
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
  std::string letter;  // The key without the adapter, such as "in/order-17".

  std::string key() const { return adapter + "/" + letter; }
};

// Returns the dead letter's row. Errors: not_found.
Result<json::Value> letter_named(const record::StateReader& view, const LetterName& name);

// Returns the command that marks the dead letter for a retry. Errors: not_found, and
// precondition_failed if it is outbound and its stored body is truncated.
Result<record::Command> replay_letter(const record::StateReader& view, const LetterName& name);

// Returns the command that discards the dead letter. For an outbound one, it also discards the
// operation. Errors: not_found.
Result<record::Command> discard_letter(const record::StateReader& view, const LetterName& name,
                                       const std::string& who, const std::string& now);

struct LetterEdit {
  std::string body;
  std::optional<std::string> content_type;
};
// Returns the command that replaces the dead letter's body. Of two concurrent edits, the second is
// rejected. Errors: not_found, invalid_argument, too_large, and precondition_failed if the stored
// body is truncated.
Result<record::Command> edit_letter(const record::StateReader& view, const LetterName& name,
                                    const LetterEdit& edit);

}  // namespace mainstay::integration
