// The author of a change, and its binary encoding in commands and records. The functions have no
// side effects.
//
//   author := u8 kind  text(name)  text(token)  text(note)  text(via)
//   text   := u8 length, then the bytes
//
// Empty texts at the end are omitted.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "runtime/base/bytes.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::record {

// The first cluster version that stores authors.
inline constexpr std::uint32_t authors_version = 4;

inline constexpr std::size_t author_text_bytes_max = 128;
// The maximum size of an encoded author. All replicas must agree on this limit. It leaves room for
// additional text fields.
inline constexpr std::size_t author_bytes_max = 1024;

enum class AuthorKind : std::uint8_t {
  token = 1,
  person = 2,     // A person who signed in through the identity provider.
  anonymous = 3,  // A client of a cluster that has authentication turned off.
  adapter = 4,
  service = 5,
  actor = 6,
};
std::string_view to_string(AuthorKind kind);

// An Author does not own its strings.
struct Author {
  AuthorKind kind = AuthorKind::token;
  std::string_view name;
  std::string_view token = {};  // The ID of the stored API token that was used.
  std::string_view note = {};   // A free-text note that the caller supplied.
  // The adapter that processed a message again (a replay) at this author's request.
  std::string_view via = {};

  // Returns true for a client of the API, and false for an adapter, service or actor.
  bool is_caller() const { return kind <= AuthorKind::anonymous; }
  bool operator==(const Author&) const = default;
};

// Errors: invalid_argument, unless the note is one line of UTF-8 of at most `author_text_bytes_max`
// bytes.
Result<void> check_note(std::string_view note);

// Truncates each text to `author_text_bytes_max` bytes, at a UTF-8 character boundary.
Bytes encode_author(const Author& author);
// Accepts arbitrary input. The result's strings point into `bytes`. Returns nullopt if `bytes` is
// empty or is not a valid author.
std::optional<Author> decode_author(std::string_view bytes);

}  // namespace mainstay::record
