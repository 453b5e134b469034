// Evaluates the `where[POINTER]=VALUE` conditions that filter a list of records. It does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::api {

class RecordFilter {
 public:
  // Adds a condition. `pointer` is a JSON pointer, in which the step '*' matches any item of an
  // array. The value 10 matches both the number and the string, and "10" in quotes matches only the
  // string. Errors: invalid_argument.
  Result<void> add(std::string pointer, std::string value);
  bool empty() const { return conditions_.empty(); }

  // Rejects a condition on a field that the schema in the collection's `declaration` does not
  // allow. Otherwise, a misspelled field name would give an empty list that looks like a valid
  // result. Errors: invalid_argument.
  Result<void> check(const json::Value& declaration) const;
  bool matches(std::string_view stored) const;
  // `doubtful` means that a stored string equals the wanted number only numerically. For example,
  // the string "1.10" is the amount 1.1, but as a code it differs from "1.1".
  enum class Match : std::uint8_t { no, doubtful, yes };
  Match match(std::string_view stored) const;

  struct Condition {
    std::string pointer, text;
    json::Value value;
  };

 private:
  std::vector<Condition> conditions_;
};

}  // namespace mainstay::api
