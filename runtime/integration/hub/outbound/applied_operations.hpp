// An optional interface for an adapter that tests its lookup on an operation that was applied.
#pragma once

#include <functional>
#include <optional>

#include "runtime/integration/adapter.hpp"

namespace mainstay::integration {

// Returns another operation of the same type that the hub has acknowledged, if it finds one.
using FindApplied = std::function<Result<std::optional<Effect>>(const Effect&)>;

class TestsLookups {
 public:
  virtual ~TestsLookups() = default;
  // The adapter may call `find` only during apply() and lookup().
  virtual void take_applied(const FindApplied& find) = 0;
};

}  // namespace mainstay::integration
