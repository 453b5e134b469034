// Interprets the bounds of an index query, and warns if they may not select what the user intends.
// An index sorts values by type, and sorts strings as text. Users, however, expect strings that
// hold amounts or times to compare by value. For example, "9" sorts after "10", and one instant has
// a different text in each time zone.
//
// All rules are here, because only the node has both the bounds and the stored values. The
// command-line tool and the client libraries only display the warning. Internal to runtime/api.
// This code does no I/O.
#pragma once

#include <compare>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/base/time_parts.hpp"

namespace mainstay::api {

inline constexpr const char* warning_header = "Mainstay-Warning";

// A function that returns the first key of the index that is not less than its argument, or "".
using SeekIndex = std::function<std::string(const std::string&)>;

// One inclusive end of a range. A key is a value as record::index_key() encodes it.
class IndexBound {
 public:
  explicit IndexBound(json::Value scalar);

  // A time can be written in several ways, so a bound corresponds to a range of keys. All keys
  // before first_key() are below the bound, and all keys after last_key() are above it. Keys in
  // between must be compared with order_of(). For other values, both return the bound's own key.
  std::string first_key() const;
  std::string last_key() const;
  // Compares a stored value, given by its key, with the bound. If the key is truncated, `whole` is
  // called to get the complete value.
  std::strong_ordering order_of(std::string_view key,
                                const std::function<json::Value()>& whole) const;

  // Returns a warning in ASCII, based on a limited number of samples from the index, or "". The
  // form "mismatch: TEXT" means that the stored values need a bound of another form. The form
  // "doubt: TEXT" means that some values may be compared wrongly. `is_equality` is set if the query
  // asks for exactly this value, and `is_upper` if this is its upper bound.
  std::string warning(const SeekIndex& seek, bool is_equality, bool is_upper) const;
  // Returns true if the bound is a string that contains a number.
  bool is_digits() const;
  // Returns a "doubt:" warning if the bound and the key compare differently as text than as
  // numbers, and otherwise "".
  std::string order_warning(std::string_view key) const;
  // Returns a warning if the range includes empty or null values. Call it for the upper bound of a
  // range without a lower bound.
  std::string blank_warning(const SeekIndex& seek) const;

 private:
  // The three checks of warning(): for stored values of another JSON type, for numbers that are
  // stored as text, and for times in another format or zone. Each returns a warning or "".
  std::string type_warning(const SeekIndex& seek, bool is_equality) const;
  std::string digits_warning(const SeekIndex& seek) const;
  std::string time_warning(const SeekIndex& seek, bool is_upper) const;

  json::Value value_;
  // The bound's value as an index key.
  std::string key_;
  // The parsed value, if the bound is an ISO 8601 date or time.
  std::optional<TimeParts> time_;
};

}  // namespace mainstay::api
