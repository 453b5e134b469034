// Extracts parts of a large JSON text without parsing all of it into a json::Value, which takes
// many times the memory of the text. A caller can thus parse the items of a long array one at a
// time.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay::json {

// The limit on the number of values in one document from an external system. Each parsed value
// takes a hundred bytes or more.
inline constexpr std::size_t document_values_max = 1'000'000;

// Checks that parse() would accept the text, except that duplicate field names are not detected. It
// needs almost no memory. Fails with the errors of parse(), or with `too_large` if the text has
// more than `values_max` values.
Result<void> check(std::string_view text, std::size_t values_max = std::size_t(-1));

// Returns the text of the value at the JSON pointer, or nullopt if there is none. Fails with
// `invalid_argument` if a field on the pointer's path occurs twice in its object.
// REQUIRES: check(text) succeeded.
Result<std::optional<std::string_view>> part(std::string_view text, std::string_view pointer);

// Iterates over a JSON array, and returns each item as unparsed text.
class Items {
 public:
  // `from` is 0 to start at the first item. To resume, pass the at() of another Items for the same
  // text.
  // REQUIRES: check(array) succeeded, and the text is an array.
  explicit Items(std::string_view array, std::size_t from = 0)
      : array_{array}, at_{from == 0 ? array.find('[') + 1 : from} {}

  std::optional<std::string_view> next();
  std::size_t at() const { return at_; }

 private:
  std::string_view array_;
  std::size_t at_;
};

}  // namespace mainstay::json
