// Parses the parts of a request that many routes share, such as the deadline, the idempotency key,
// conditions, the consistency level and the body. Unless stated otherwise, an error is
// invalid_argument, with a message that describes the expected value. These functions do no I/O.
#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/api/backend.hpp"
#include "runtime/net/http/message.hpp"

namespace mainstay::api {

// Mainstay's own HTTP headers.
inline constexpr std::string_view deadline_header = "Mainstay-Deadline-Ms";
inline constexpr const char* operation_header = "Mainstay-Operation";
inline constexpr const char* revision_header = "Mainstay-Revision";
inline constexpr const char* replayed_header = "Mainstay-Replayed";
inline constexpr const char* session_header = "Mainstay-Session";
inline constexpr std::string_view merge_patch_type = "application/merge-patch+json";

// Checks that the request has only the query parameters in `known`, each at most once.
Result<void> check_query(const http::Request& request,
                         std::initializer_list<std::string_view> known);

// Returns the header Mainstay-Deadline-Ms, which must be from 1 to limits::request_ms_max. The
// default is `standard`.
Result<Millis> deadline_of(const http::Request& request, Millis standard);

// The prefix of the idempotency keys under which the node writes audit entries. It is reserved,
// because a client could otherwise suppress an entry by using its key first.
inline constexpr std::string_view audit_operation_prefix = "~audit-";
// Checks that a client's idempotency key does not have the reserved prefix. Errors: forbidden.
Result<void> check_operation_name(std::string_view operation);

// Returns the header Idempotency-Key without the quotes that some clients add, or nullopt if it is
// absent.
Result<std::optional<std::string>> operation_of(const http::Request& request);

// Parses the headers If-Match and If-None-Match.
Result<record::Condition> condition_of(const http::Request& request);

// Parses ?level=linearizable|session|local. The level `session` also reads the header
// Mainstay-Session.
Result<ReadNeed> need_of(const http::Request& request);

// Parses a query parameter that must be an integer from `low` to `high`. Returns nullopt if it is
// absent.
Result<std::optional<std::uint64_t>> number_parameter(const http::Request& request,
                                                      std::string_view name, std::uint64_t low,
                                                      std::uint64_t high);

// Parses ?limit=, which must be from 1 to limits::list_records_max. The default is `standard`.
Result<std::size_t> limit_of(const http::Request& request, std::size_t standard = 100);

// Returns a query parameter that holds a key, such as ?prefix= or ?after=, or "" if it is absent.
// Only its length is checked.
Result<std::string> key_parameter(const http::Request& request, std::string_view name);

// The parameters that every list accepts, which are ?after=, ?limit= and ?level=.
struct ListRequest {
  std::string after;
  std::size_t limit = 0;
  ReadNeed need;
};
Result<ListRequest> list_request_of(const http::Request& request);
// Like list_request_of(), but also rejects all other query parameters.
Result<ListRequest> plain_list_of(const http::Request& request);

// Checks that the body has no Content-Encoding, and that its media type is JSON or `also`.
// Otherwise, it fails with unsupported.
Result<void> check_media(const http::Request& request, std::string_view also = {});

// Checks the body's media type, and that its size is valid for a record. The JSON syntax is checked
// later by record::validate(). Additional errors: unsupported (wrong media type), too_large.
Result<void> check_value(const http::Request& request, std::string_view also = {});

Result<void> check_no_body(const http::Request& request);

// These functions convert between a position in a list (any bytes) and an opaque cursor that needs
// no URL encoding. Decoding fails with invalid_argument for a malformed cursor.
std::string token_of_position(std::string_view bytes);
Result<std::string> position_of_token(std::string_view token);

std::string etag_of(record::Version version);  // Returns the version in quotes, such as "7".

std::string session_of(record::Revision revision);  // Returns a session token, such as r17.

// Returns the condition from If-Match and If-None-Match as text, for use in request_hash().
std::string text_of(const record::Condition& condition);

// Returns the hash that distinguishes a retry from a different request with the same idempotency
// key. Each part is hashed together with its length. The deadline must not be one of the parts,
// because a retry may use a longer one.
Hash128 request_hash(std::initializer_list<std::string_view> parts);

}  // namespace mainstay::api
