// Erases personal data. It searches all collections for a text, such as a phone number, and removes
// it from the hub's finished operations, closed dead letters and resolved discrepancies, and from
// the receipts of actors. If the text is a person's complete account name, that person is also
// erased as an author. The functions only read the view and return commands.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/record/state.hpp"

namespace mainstay::integration {

struct ErasePage {
  struct Match {
    std::string collection, key;
    bool is_erased = false;  // Whether the command removes the text from the record.
    // Whether the text occurs only in old versions that outlast the retention window.
    bool is_in_history = false;
  };
  std::vector<Match> matches;
  record::Command command;
  std::string next;  // The cursor for the next page, or "" after the last one.
};

// A search text shorter than this matches only whole words, and erases only the account with that
// name.
inline constexpr std::size_t erased_text_bytes_min = 4;

// Whether a person with this account has signed in.
bool is_account(const record::StateReader& view, std::string_view text);
// Returns the full names of the people who have used this account. The list is empty unless there
// are several.
std::vector<std::string> holders_of_account(const record::StateReader& view, std::string_view text);
// Returns the other names under which the person with this account has signed in earlier.
std::vector<std::string> former_names(const record::StateReader& view, std::string_view text);
// Returns the names and IDs of the tokens that the person with this account has created.
std::vector<std::string> tokens_made_by(const record::StateReader& view, std::string_view text);
// Returns whether the author is an API caller whose name or note contains the text.
bool author_mentions(const Bytes& author, std::string_view text);

// Plans one page of an erasure, starting after the cursor `after`. `text` must be UTF-8. The search
// ignores letter case and JSON escapes. If `ends_history` is set, the old versions of matching
// records expire after the retention window.
ErasePage plan_erase(const record::StateReader& view, std::string_view text, std::string_view after,
                     bool ends_history = false);

}  // namespace mainstay::integration
