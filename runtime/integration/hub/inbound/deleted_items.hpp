// An optional interface for an adapter whose polls select items by their status. An item that such
// a poll no longer lists may have been deleted, or may only have another status.
#pragma once

#include <set>
#include <string>

#include "runtime/base/result.hpp"

namespace mainstay::integration {

class FindsDeleted {
 public:
  virtual ~FindsDeleted() = default;
  // Returns the IDs in `ids` whose items no longer exist in any status. The errors are those of
  // Adapter::backfill().
  virtual Result<std::set<std::string>> deleted_among(const std::string& type,
                                                      std::set<std::string> ids) = 0;
};

}  // namespace mainstay::integration
