// Defines the ways in which an adapter can report a problem to the hub without failing the call.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/time.hpp"

namespace mainstay::integration {

// The name of a field that an adapter may add to a receipt, which is the external system's
// confirmation of an outbound operation. The field explains why the operation may have had no
// effect. The hub still treats the operation as delivered, but creates a dead letter for an
// operator to review. That dead letter does not block later operations.
inline constexpr std::string_view receipt_warning = "mainstay_warning";

// An additional base class for an adapter whose fetch() skips the parts of its source that it
// cannot read.
class SkipsUnreadable {
 public:
  virtual ~SkipsUnreadable() = default;
  // Returns why a part of the source cannot be read, or "".
  virtual std::string unreadable() const = 0;
};

// An additional base class for an adapter whose observe() may return an outdated state, for example
// from a periodic export file.
class ObservesPast {
 public:
  virtual ~ObservesPast() = default;
  // Returns the time of the state that observe() last returned, or nothing if that state is
  // current.
  virtual std::optional<WallTime> observed_at() const = 0;
};

}  // namespace mainstay::integration
