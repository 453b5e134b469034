// Which messages a dead letter can store completely, and how an adapter learns which ones its
// source must keep because their dead letters are truncated. Pure.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::integration {

// Of the body as a JSON string. The rest of one commit is left for the letter's other fields.
inline constexpr std::size_t letter_body_bytes_max = 750'000;

inline bool fits_in_letter(const std::string& body) {
  return body.size() <= letter_body_bytes_max && well_formed(body) == body &&
         json::to_text(json::Value::string(body)).size() <= letter_body_bytes_max;
}

// The messages whose open dead letters store only their beginning.
struct TruncatedMessages {
  std::set<std::string> names;        // ID@VERSION
  std::set<std::string> body_hashes;  // as in LetterRow

  bool contains(const std::string& id, const std::string& version) const {
    return !names.empty() && names.contains(id + "@" + version);
  }
};

// A second base class for an adapter whose acknowledge() makes the source give messages up. The hub
// calls it before each fetch() and acknowledge(), with the state of all that is committed.
class KeepsTruncated {
 public:
  virtual ~KeepsTruncated() = default;
  virtual void keep_truncated(const TruncatedMessages& messages) = 0;
};

inline constexpr std::string_view kept_in_parameter = "; kept-in=";

// Names the table in which the adapter leaves the message, for the reason of its dead letter.
inline void set_kept_in(RawMessage& message, std::string_view table) {
  message.content_type.append(kept_in_parameter).append(table);
}

// Returns "" if no table was named.
inline std::string kept_in(std::string_view content_type) {
  const std::size_t at = content_type.find(kept_in_parameter);
  if (at == std::string_view::npos) return {};
  content_type.remove_prefix(at + kept_in_parameter.size());
  return std::string{content_type.substr(0, content_type.find(';'))};
}

}  // namespace mainstay::integration
