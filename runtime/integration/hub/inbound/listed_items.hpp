// An optional interface for an adapter that can read single items of a poll by their message IDs.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "runtime/integration/adapter.hpp"

namespace mainstay::integration {

class ReadsListedItems {
 public:
  virtual ~ReadsListedItems() = default;
  // Returns the current state of those items that the poll still selects. The errors are those of
  // Adapter::backfill().
  virtual Result<std::vector<RawMessage>> read_items(const std::string& type,
                                                     const std::set<std::string>& ids) = 0;
};

}  // namespace mainstay::integration
