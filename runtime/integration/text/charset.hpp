// Looks up character encodings by name.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay::text {

// Describes a character encoding.
struct Charset {
  std::string name;  // The encoding's canonical name.
  // The iconv names for decoding (`reading`) and for encoding (`writing`). The decoding name may
  // denote a superset with more characters.
  std::string reading;
  std::string writing;
};
std::optional<Charset> charset_of(std::string_view name);
// Returns the error for an encoding that iconv cannot load on this host.
Failure missing_module(const std::string& iconv_name);

}  // namespace mainstay::text
