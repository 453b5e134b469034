#include "runtime/replication/consensus/log_order.hpp"

#include <fmt/format.h>

namespace mainstay::consensus {

Result<void> check_order(Index before, Term term, std::span<const Entry> entries) {
  for (const Entry& entry : entries) {
    if (entry.index != before + 1 || entry.term < term)
      return fail(
          Errc::corrupt,
          fmt::format(
              "the log is out of order: entry {} of term {} does not follow entry {} of term {}",
              entry.index, entry.term, before, term));
    before = entry.index;
    term = entry.term;
  }
  return {};
}

}  // namespace mainstay::consensus
