// Defines which message bodies a dead letter can store completely. A body that is too large or is
// not valid UTF-8 is truncated. The external system must then keep the message, so the hub passes
// the list of such messages to the adapter.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::integration {

// The limit on the body, encoded as a JSON string. It leaves room in one commit for the dead
// letter's other fields.
inline constexpr std::size_t letter_body_bytes_max = 750'000;

inline bool fits_in_letter(const std::string& body) {
  return body.size() <= letter_body_bytes_max && well_formed(body) == body &&
         json::to_text(json::Value::string(body)).size() <= letter_body_bytes_max;
}

// The messages whose open dead letters have a truncated body.
struct TruncatedMessages {
  std::set<std::string> names;        // In the form "<id>@<version>".
  std::set<std::string> body_hashes;  // The values of LetterRow::body_hash.

  bool contains(const std::string& id, const std::string& version) const {
    return !names.empty() && names.contains(id + "@" + version);
  }
};

// An additional base class for an adapter whose acknowledge() lets the external system delete
// messages. Before each fetch() and acknowledge(), the hub calls keep_truncated() with the messages
// that must not be deleted, according to the committed dead letters.
class KeepsTruncated {
 public:
  virtual ~KeepsTruncated() = default;
  virtual void keep_truncated(const TruncatedMessages& messages) = 0;
};

inline constexpr std::string_view kept_in_parameter = "; kept-in=";

// Records the database table in which the adapter leaves the message, so that the dead letter's
// reason can name it. The name is appended to the content type as a parameter.
inline void set_kept_in(RawMessage& message, std::string_view table) {
  message.content_type.append(kept_in_parameter).append(table);
}

// Returns the table that set_kept_in() has recorded, or "".
inline std::string kept_in(std::string_view content_type) {
  const std::size_t at = content_type.find(kept_in_parameter);
  if (at == std::string_view::npos) return {};
  content_type.remove_prefix(at + kept_in_parameter.size());
  return std::string{content_type.substr(0, content_type.find(';'))};
}

}  // namespace mainstay::integration
