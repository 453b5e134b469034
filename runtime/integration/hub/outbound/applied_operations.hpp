// Optional adapter interfaces that help to determine whether an outbound operation (Effect) has
// been applied in the external system.
#pragma once

#include <functional>
#include <optional>

#include "runtime/integration/adapter.hpp"

namespace mainstay::integration {

// An adapter sets this field in a receipt if the external system's response does not prove that the
// operation was applied, so that the adapter has to look the operation up:
//
//   false  The lookup found the operation immediately.
//   true   The lookup has not found it yet, and the result's `detail` quotes the response. The hub
//          repeats the lookup for as long as the call can take effect. Then the operation becomes
//          a dead letter, and is not sent again.
//
// In both cases, the lookup counts towards the rate limit.
inline constexpr const char* unconfirmed_operation = "unconfirmed_operation";

// An adapter sets this field of a receipt to the size of a response that it could not keep.
inline constexpr const char* dropped_response_member = "body_bytes";

// Returns another operation of the same type that the hub has acknowledged, if it finds one.
using FindApplied = std::function<Result<std::optional<Effect>>(const Effect&)>;

// An additional base class for an adapter that checks whether its lookups work, by looking up an
// operation that is known to have been applied.
class TestsLookups {
 public:
  virtual ~TestsLookups() = default;
  // Gives the adapter the function that finds such an operation. The adapter may call `find` only
  // during apply() and lookup().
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

// An additional base class for an adapter that can repeat a call while an earlier one is still
// running. Such an adapter does not need the setting `settle`.
class LocksKeys {
 public:
  virtual ~LocksKeys() = default;
  // Whether apply() waits for any earlier call with the same key, and then checks its outcome.
  virtual bool locks_keys() const = 0;
};

inline bool has_key_locks(const Adapter& adapter) {
  const auto* locker = dynamic_cast<const LocksKeys*>(&adapter);
  return locker != nullptr && locker->locks_keys();
}

// Returns whether the external system has an operation with this key. It uses lookup() unless the
// adapter implements FindsKeys.
inline Result<bool> knows_key(Adapter& adapter, const Effect& effect) {
  if (auto* finder = dynamic_cast<FindsKeys*>(&adapter)) return finder->has_key(effect);
  TRY_ASSIGN(const auto found, adapter.lookup(effect));
  return found.has_value();
}

}  // namespace mainstay::integration
