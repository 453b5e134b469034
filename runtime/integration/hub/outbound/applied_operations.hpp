// Optional adapter interfaces that help to determine whether an outbound operation (Effect) has
// been applied in the external system.
#pragma once

#include <functional>
#include <optional>

#include "runtime/integration/adapter.hpp"

namespace mainstay::integration {

// The name of a receipt field and of a notice kind. The value true means that the response does not
// prove that the operation was applied, and that a lookup has not found it yet. The hub then
// acknowledges the operation and stores a notice under its key. The adapter withdraws the notice
// when it finds the operation. The value false means that the lookup found it immediately. In both
// cases, the lookup counts towards the rate limit.
inline constexpr const char* unconfirmed_operation = "unconfirmed_operation";

// Returns another operation of the same type that the hub has acknowledged, if it finds one.
using FindApplied = std::function<Result<std::optional<Effect>>(const Effect&)>;

// An additional base class for an adapter that checks whether its lookups work, by looking up an
// operation that is known to have been applied.
class TestsLookups {
 public:
  virtual ~TestsLookups() = default;
  // The adapter may call `find` only during apply() and lookup().
  virtual void take_applied(const FindApplied& find) = 0;
};

// An additional base class for an adapter whose lookup() finds an operation only if its content is
// the same.
class FindsKeys {
 public:
  virtual ~FindsKeys() = default;
  // Whether the external system has an operation of this type and key, with any content.
  virtual Result<bool> has_key(const Effect& effect) = 0;
};

inline Result<bool> knows_key(Adapter& adapter, const Effect& effect) {
  if (auto* finder = dynamic_cast<FindsKeys*>(&adapter)) return finder->has_key(effect);
  TRY_ASSIGN(const auto found, adapter.lookup(effect));
  return found.has_value();
}

}  // namespace mainstay::integration
