// Optional interfaces through which the hub and an adapter ask about applied operations.
#pragma once

#include <functional>
#include <optional>

#include "runtime/integration/adapter.hpp"

namespace mainstay::integration {

// A field of a receipt, and a kind of notice. The response does not prove that the operation was
// applied, and a lookup has not found it yet. The hub acknowledges the operation and stores the
// notice under its key. The adapter withdraws the notice when it finds the operation. The field is
// false if the lookup has found it at once. In both cases, that lookup counts toward the rate.
inline constexpr const char* unconfirmed_operation = "unconfirmed_operation";

// Returns another operation of the same type that the hub has acknowledged, if it finds one.
using FindApplied = std::function<Result<std::optional<Effect>>(const Effect&)>;

class TestsLookups {
 public:
  virtual ~TestsLookups() = default;
  // The adapter may call `find` only during apply() and lookup().
  virtual void take_applied(const FindApplied& find) = 0;
};

// For an adapter whose lookup() finds an operation only if the content is the same.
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
