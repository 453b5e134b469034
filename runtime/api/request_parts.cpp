#include "runtime/api/request_parts.hpp"

#include <algorithm>
#include <charconv>

#include "runtime/base/ascii.hpp"
#include "runtime/base/hex.hpp"
#include "runtime/base/limits.hpp"

namespace mainstay::api {

namespace {

constexpr std::string_view blanks = " \t";

Result<std::uint64_t> number_of(std::string_view text, std::string_view what, std::uint64_t low,
                                std::uint64_t high) {
  std::uint64_t number = 0;
  const char* end = text.data() + text.size();
  auto [rest, error] = std::from_chars(text.data(), end, number);
  if (error != std::errc{} || rest != end || number < low || number > high)
    return fail(Errc::invalid_argument, std::string{what} + " must be a whole number from " +
                                            std::to_string(low) + " to " + std::to_string(high));
  return number;
}

// Returns the value of a header that may occur at most once.
Result<std::optional<std::string_view>> single(const http::Request& request,
                                               std::string_view name) {
  if (request.headers.count(name) > 1)
    return fail(Errc::invalid_argument, std::string{name} + " is given more than once");
  return request.headers.find(name);
}

// A record's ETag. A proxy that changes a response's bytes, for example to compress it, turns the
// tag into a weak one.
struct EntityTag {
  record::Version version = 0;
  bool weak = false;
};

Result<EntityTag> entity_tag_of(std::string_view text, std::string_view field) {
  EntityTag tag;
  std::string_view quoted = text;
  tag.weak = quoted.starts_with("W/");
  if (tag.weak) quoted.remove_prefix(2);
  if (quoted.size() > 2 && quoted.front() == '"' && quoted.back() == '"') {
    const char* end = quoted.data() + quoted.size() - 1;
    auto [rest, error] = std::from_chars(quoted.data() + 1, end, tag.version);
    if (error != std::errc{} || rest != end) tag.version = 0;
  }
  if (tag.version == 0)
    return fail(Errc::invalid_argument,
                std::string{field} + ": '" + std::string{text} +
                    "' is not a valid ETag. Use a version in quotes, such as \"3\", or *");
  return tag;
}

Result<std::vector<EntityTag>> entity_tags_of(std::string_view list, std::string_view field) {
  std::vector<EntityTag> tags;
  while (true) {
    const auto comma = list.find(',');
    TRY_ASSIGN(const EntityTag tag, entity_tag_of(trimmed(list.substr(0, comma), blanks), field));
    tags.push_back(tag);
    if (comma == std::string_view::npos) return tags;
    list.remove_prefix(comma + 1);
  }
}

// Returns the version that the header If-Match requires. If-Match uses the strong comparison (RFC
// 9110, 13.1.1), so a weak tag never matches.
Result<record::Version> version_to_match(std::string_view list) {
  TRY_ASSIGN(std::vector<EntityTag> tags, entity_tags_of(list, "If-Match"));
  tags.erase(std::remove_if(tags.begin(), tags.end(), [](const auto& tag) { return tag.weak; }),
             tags.end());
  if (tags.empty())
    return fail(Errc::precondition_failed,
                "If-Match: a weak ETag (one that starts with W/) never matches. Send only the "
                "record's version in quotes, such as \"3\". A proxy may have added the W/ prefix");
  if (tags.size() > 1)
    return fail(Errc::invalid_argument, "If-Match: specify one version, not a list");
  return tags.front().version;
}

// Appends the part after its length (8 bytes, little-endian), so that the parts "ab", "c" and "a",
// "bc" give different hashes.
void append_part(std::string& whole, std::string_view part) {
  const std::uint64_t size = part.size();
  for (int shift = 0; shift < 64; shift += 8) whole += static_cast<char>(size >> shift & 0xff);
  whole += part;
}

}  // namespace

Result<void> check_query(const http::Request& request,
                         std::initializer_list<std::string_view> known) {
  for (auto at = request.query.begin(); at != request.query.end(); ++at) {
    if (std::find(known.begin(), known.end(), at->first) == known.end()) {
      std::string names;
      for (const std::string_view name : known)
        names += (names.empty() ? "" : ", ") + std::string{name};
      return fail(Errc::invalid_argument,
                  "unknown query parameter '" + at->first + "'" +
                      (names.empty() ? "" : ". The valid parameters are: " + names));
    }
    const bool again = std::any_of(request.query.begin(), at,
                                   [&](const auto& earlier) { return earlier.first == at->first; });
    if (again)
      return fail(Errc::invalid_argument,
                  "query parameter '" + at->first + "' is given more than once");
  }
  return {};
}

Result<Millis> deadline_of(const http::Request& request, Millis standard) {
  TRY_ASSIGN(const auto text, single(request, deadline_header));
  if (!text) return standard;
  TRY_ASSIGN(const std::uint64_t millis,
             number_of(*text, deadline_header, 1, limits::request_ms_max));
  return Millis{static_cast<std::int64_t>(millis)};
}

Result<void> check_operation_name(std::string_view operation) {
  if (!operation.starts_with(audit_operation_prefix)) return {};
  return fail(Errc::forbidden, "idempotency keys that start with '" +
                                   std::string{audit_operation_prefix} +
                                   "' are reserved for Mainstay");
}

Result<std::optional<std::string>> operation_of(const http::Request& request) {
  TRY_ASSIGN(const auto text, single(request, "Idempotency-Key"));
  if (!text) return std::optional<std::string>{};
  std::string_view key = trimmed(*text, blanks);
  if (key.size() >= 2 && key.front() == '"' && key.back() == '"')
    key = key.substr(1, key.size() - 2);
  if (key.empty()) return fail(Errc::invalid_argument, "Idempotency-Key is empty");
  TRY(check_operation_name(key));
  return std::optional<std::string>{key};
}

Result<record::Condition> condition_of(const http::Request& request) {
  record::Condition condition;
  TRY_ASSIGN(const auto match, single(request, "If-Match"));
  TRY_ASSIGN(const auto none_match, single(request, "If-None-Match"));
  if (match && trimmed(*match, blanks) == "*") {
    condition.must_exist = true;
  } else if (match) {
    TRY_ASSIGN(condition.version_is, version_to_match(*match));
  }
  if (none_match && trimmed(*none_match, blanks) == "*") {
    condition.must_be_absent = true;
  } else if (none_match) {
    TRY_ASSIGN(const auto tags, entity_tags_of(*none_match, "If-None-Match"));
    for (const EntityTag& tag : tags) condition.version_is_not.push_back(tag.version);
    if (condition.version_is_not.size() > limits::condition_versions_max)
      return fail(Errc::invalid_argument, "If-None-Match: at most " +
                                              std::to_string(limits::condition_versions_max) +
                                              " versions are allowed");
  }
  return condition;
}

Result<ReadNeed> need_of(const http::Request& request) {
  const std::string* level = request.parameter("level");
  TRY_ASSIGN(const auto session, single(request, session_header));
  if (level == nullptr || *level == "linearizable") return ReadNeed{ReadLevel::linearizable, 0};
  if (*level == "local") return ReadNeed{ReadLevel::local, 0};
  if (*level != "session")
    return fail(Errc::invalid_argument,
                "the parameter 'level' must be linearizable, session or local");
  if (!session)
    return fail(Errc::invalid_argument,
                "level=session requires the Mainstay-Session header from an earlier response");
  ReadNeed need{ReadLevel::session, 0};
  const char* end = session->data() + session->size();
  // A session token is 'r' followed by a revision, such as r17.
  bool formed = session->size() > 1 && session->front() == 'r';
  if (formed) {
    auto [rest, error] = std::from_chars(session->data() + 1, end, need.at_least);
    formed = error == std::errc{} && rest == end;
  }
  if (!formed)
    return fail(Errc::invalid_argument,
                "Mainstay-Session: '" + std::string{*session} +
                    "' is not a valid session value. Copy the Mainstay-Session header from an "
                    "earlier response of this cluster");
  return need;
}

Result<std::optional<std::uint64_t>> number_parameter(const http::Request& request,
                                                      std::string_view name, std::uint64_t low,
                                                      std::uint64_t high) {
  const std::string* text = request.parameter(name);
  if (text == nullptr) return std::optional<std::uint64_t>{};
  TRY_ASSIGN(const std::uint64_t number, number_of(*text, name, low, high));
  return std::optional{number};
}

Result<std::size_t> limit_of(const http::Request& request, std::size_t standard) {
  TRY_ASSIGN(const auto limit, number_parameter(request, "limit", 1, limits::list_records_max));
  return static_cast<std::size_t>(limit.value_or(standard));
}

Result<std::string> key_parameter(const http::Request& request, std::string_view name) {
  const std::string* value = request.parameter(name);
  if (value == nullptr) return std::string{};
  if (value->size() > limits::record_key_bytes_max)
    return fail(Errc::invalid_argument,
                std::string{name} + " is longer than the maximum key length of " +
                    std::to_string(limits::record_key_bytes_max) + " bytes");
  return *value;
}

Result<ListRequest> list_request_of(const http::Request& request) {
  ListRequest list;
  TRY_ASSIGN(list.after, key_parameter(request, "after"));
  TRY_ASSIGN(list.limit, limit_of(request));
  TRY_ASSIGN(list.need, need_of(request));
  return list;
}

Result<ListRequest> plain_list_of(const http::Request& request) {
  TRY(check_query(request, {"after", "limit", "level"}));
  return list_request_of(request);
}

Result<void> check_media(const http::Request& request, std::string_view also) {
  TRY_ASSIGN(const auto type, single(request, "Content-Type"));
  if (type) {
    const std::string_view media = trimmed(type->substr(0, type->find(';')), blanks);
    const std::string lowercase_media = lower(media);
    // curl's default type, x-www-form-urlencoded, is accepted too. The body must still be JSON.
    const bool json = lowercase_media == "application/json" || lowercase_media == also ||
                      lowercase_media == "application/x-www-form-urlencoded";
    if (!json)
      return fail(Errc::unsupported, "Content-Type '" + std::string{media} +
                                         "' is not supported for this request. Send " +
                                         std::string{also.empty() ? "application/json" : also});
  }
  if (request.headers.find("Content-Encoding"))
    return fail(Errc::unsupported, "Content-Encoding is not supported. Send uncompressed JSON");
  return {};
}

Result<void> check_value(const http::Request& request, std::string_view also) {
  TRY(check_media(request, also));
  if (request.body.empty())
    return fail(Errc::invalid_argument, "the request body is empty. Send a JSON value");
  if (request.body.size() > limits::record_value_bytes_max)
    return fail(Errc::too_large, "the value is " + std::to_string(request.body.size()) +
                                     " bytes long, but at most " +
                                     std::to_string(limits::record_value_bytes_max) +
                                     " are allowed");
  return {};
}

Result<void> check_no_body(const http::Request& request) {
  if (request.body.empty()) return {};
  return fail(Errc::invalid_argument, std::string{to_string(request.method)} +
                                          " requests to this path must not have a body");
}

std::string token_of_position(std::string_view bytes) {
  return hex(bytes);
}

Result<std::string> position_of_token(std::string_view token) {
  auto bytes = bytes_of_hex(token);
  if (!bytes || token.size() > 4 * limits::lmdb_key_bytes_max || lower(token) != token)
    return fail(Errc::invalid_argument,
                "the parameter 'after' must be copied from the field 'next' of the previous page "
                "of results");
  return *std::move(bytes);
}

std::string etag_of(record::Version version) {
  return "\"" + std::to_string(version) + "\"";
}

std::string session_of(record::Revision revision) {
  return "r" + std::to_string(revision);
}

std::string text_of(const record::Condition& condition) {
  std::string text = condition.version_is ? "is " + std::to_string(*condition.version_is) : "";
  for (const record::Version version : condition.version_is_not)
    text += " not " + std::to_string(version);
  if (condition.must_exist) text += " exists";
  if (condition.must_be_absent) text += " absent";
  return text;
}

Hash128 request_hash(std::initializer_list<std::string_view> parts) {
  std::string whole;
  std::size_t size = 0;
  for (const std::string_view part : parts) size += part.size() + 8;
  whole.reserve(size);
  for (const std::string_view part : parts) append_part(whole, part);
  return xxh3_128(whole);
}

}  // namespace mainstay::api
