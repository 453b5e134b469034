// Interprets the bounds of an index query, and finds those that do not fit the stored values.
// An index sorts values by type, and sorts strings as text. Users, however, expect strings that
// hold amounts or times to compare by value. For example, "9" sorts after "10", and one instant has
// a different text in each time zone.
//
// All rules are here, because only the node has both the bounds and the stored values. Internal to
// runtime/api. This code does no I/O.
#pragma once

#include <compare>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/time_parts.hpp"

namespace mainstay::api {

// A function that returns the first key of the index that is not less than its argument, or "".
using SeekIndex = std::function<std::string(const std::string&)>;

// One inclusive end of a range. A key is a value as record::index_key() encodes it.
class IndexBound {
 public:
  // `seek` is used only during the call, to see how the stored times near the bound are written.
  IndexBound(json::Value scalar, const SeekIndex& seek);

  // A time can be written in several ways, so a bound corresponds to a range of keys. All keys
  // before first_key() are below the bound, and all keys after last_key() are above it. Keys in
  // between must be compared with order_of(). For other values, both return the bound's own key.
  std::string first_key() const;
  std::string last_key() const;
  // The first and the last key of a range that has only this bound. Such a range stays within the
  // bound's type, and within the dates if the bound is one. It has no empty text below the bound.
  std::string first_key_of_kind() const;
  std::string last_key_of_kind() const;
  // Compares a stored value, given by its key, with the bound. If the key is truncated, `whole` is
  // called to get the complete value.
  std::strong_ordering order_of(std::string_view key,
                                const std::function<json::Value()>& whole) const;

  // The next three functions return why the bound cannot be compared with the stored values, or "".
  // They take a limited number of samples from the index.
  std::string mismatch_as_value(const SeekIndex& seek) const;
  std::string mismatch_in_range(const SeekIndex& seek, bool is_upper) const;
  // For a range whose bounds all have is_digits(). It also examines the keys in `more`.
  std::string digits_mismatch(const SeekIndex& seek, const std::vector<std::string>& more) const;
  // Returns true if the bound is a string that contains a number.
  bool is_digits() const;
  bool is_plain_text() const { return value_.is(json::Type::string) && !time_; }

 private:
  // Returns stored times that are near the bound, with their texts.
  std::vector<std::pair<TimeParts, std::string>> times_nearby(const SeekIndex& seek) const;
  std::string type_mismatch(const SeekIndex& seek) const;
  std::string time_mismatch(const SeekIndex& seek, bool is_upper) const;

  json::Value value_;
  // The bound's value as an index key.
  std::string key_;
  // The parsed value, if the bound is an ISO 8601 date or time.
  std::optional<TimeParts> time_;
  // True if times of other offsets or forms are stored near the bound, so that the keys of two days
  // must be compared with it.
  bool is_wide_ = false;
};

}  // namespace mainstay::api
