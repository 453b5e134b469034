// Decodes the percent-encoding and the query of a request target (RFC 3986).
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/percent.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::http {

// Fails with `invalid_argument` if a '%' is not followed by two hexadecimal digits.
Result<std::string> percent_decode(std::string_view text);
using mainstay::percent_encode;

using Query = std::vector<std::pair<std::string, std::string>>;
// Parses a query such as "a=1&b=x%20y". A '+' means a space, as in HTML forms. Fails with
// `invalid_argument`.
Result<Query> parse_query(std::string_view text);

}  // namespace mainstay::http
