// Counts the open dead letters of an adapter, for callers that poll frequently. The bodies can be
// large, so each dead letter is parsed once, and again only after it has changed. LetterCounter is
// thread-safe.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/integration/hub/letters/letter_groups.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

class LetterCounter {
 public:
  struct Open {
    // The inbound and outbound dead letters that wait for an operator.
    std::size_t in = 0, out = 0;
    std::size_t to_be_tried = 0;     // The inbound dead letters that wait for a retry.
    std::string oldest_to_be_tried;  // When the oldest of these first failed, or "".
    // How many of the dead letters in `in` and `out` wait for each missing setting (MissingFact).
    std::map<std::string, std::size_t> missing;
  };
  Open count(const record::StateReader& view, const std::string& adapter);

 private:
  LetterIndex letters_;
};

}  // namespace mainstay::integration
