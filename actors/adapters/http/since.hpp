// Compares and adjusts "since" values. Such a value records how far an external system's changes
// have been read. It is a time, a counter or an opaque token, in that system's own format.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::adapters {

// Checks that a "since" value can be sorted. Errors: invalid_argument for a time in a format that
// cannot be sorted, such as 31.12.2026. Any other text is accepted as a sortable token.
Result<void> check_since(const std::string& since);

// Returns true if `a` is later than `b`. Times are compared as instants, numbers by value, and all
// other values as text.
bool is_later(const std::string& a, const std::string& b);

// Subtracts `by` from a time and keeps its format. Supported formats are ISO 8601 with or without a
// zone, 20261231, 20261231235900, and Unix times in seconds, milliseconds, microseconds or
// nanoseconds. A token is returned unchanged.
std::string earlier(const std::string& since, Millis by);

// If `since` has no zone and is near a daylight saving change, returns the start and end of the
// period that must be read again. Both have the format of `since`.
std::optional<std::pair<std::string, std::string>> period_to_repeat(const std::string& since,
                                                                    Millis overlap);

// Converts OData 2's /Date(1740988800000)/ to ISO 8601, which its filters expect. The result ends
// in "Z" if `example` has a time zone. Without an example, it does so if the value has a zone.
// Other texts are returned unchanged.
std::string sortable_since(const std::string& since, const std::string& example);

// Tracks the greatest "since" value, ignoring values that lie in the future. If such a value became
// the read position, no change would be read until that time.
class HighWater {
 public:
  // `now` is the server's time. `offset` is the UTC offset of its times without a zone. If it is
  // unknown, any offset is assumed possible. `known` is an earlier value, which shows whether
  // numbers are Unix times.
  HighWater(WallTime now, std::optional<std::chrono::seconds> offset, const std::string& known);

  void add(const std::string& since);
  std::string value() const;
  // Returns the greatest value that value() ignores for being in the future. Returns "" unless that
  // value is at least `margin` ahead of the server's time.
  std::string future(Millis margin) const;

 private:
  // Returns how far the value lies in the future, or nullopt if it is not a time.
  std::optional<Millis> ahead(const std::string& since) const;
  // Returns true if the greatest ignored value is really a large counter instead of a future time.
  bool left_out_is_counter() const;

  std::int64_t now_millis_;
  std::chrono::seconds offset_;
  // True if some added value was a number that is plausible as a past Unix time. Only then are
  // larger numbers taken for future times instead of counters.
  bool has_unix_times_ = false;
  // The greatest value that is not in the future, and the greatest value that is.
  std::string past_;
  std::string left_out_;
};

// Parses a Unix time in seconds or milliseconds, or ISO 8601 with a zone. Returns nullopt for any
// other text.
std::optional<std::int64_t> millis_since_1970(const std::string& text);

}  // namespace mainstay::adapters
