#include "runtime/api/author.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/utf8.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/author_json.hpp"
#include "runtime/record/erasure.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

constexpr std::string_view note_header = "Mainstay-Note";

Failure bad_note(const std::string& why) {
  return fail(Errc::invalid_argument, "the header Mainstay-Note is not valid: " + why);
}

// Decodes and validates the header Mainstay-Note. The note is percent-encoded, because browsers and
// many libraries send only ASCII in a header.
Result<std::string> decoded_note(std::string_view field) {
  auto note = http::percent_decode(field);
  if (!note) return bad_note(note.error().message);
  TRY(record::check_note(*note));
  return note;
}

record::AuthorKind kind_of_caller(const Call& call) {
  if (!call.context->options.auth_enabled || call.role == Role::open)
    return record::AuthorKind::anonymous;
  return call.principal.is_person ? record::AuthorKind::person : record::AuthorKind::token;
}

// Returns the same JSON text with a \u escape for each character that an HTTP header cannot hold.
std::string json_in_ascii(std::string text) {
  const auto is_plain = [](char c) { return static_cast<unsigned char>(c) < 0x7f; };
  if (std::ranges::all_of(text, is_plain)) return text;
  text = well_formed(text);
  std::string escaped;
  for (std::size_t at = 0; at < text.size();) {
    const CodePoint point = code_point_at(text, at);
    if (is_plain(text[at]))
      escaped += text[at];
    else if (point.value < 0x10000)
      escaped += fmt::format("\\u{:04x}", point.value);
    else
      // A code point above U+FFFF is written as a UTF-16 surrogate pair.
      escaped += fmt::format("\\u{:04x}\\u{:04x}", 0xd800 + ((point.value - 0x10000) >> 10),
                             0xdc00 + (point.value & 0x3ff));
    at += point.bytes;
  }
  return escaped;
}

}  // namespace

Result<Bytes> author_of(const Call& call) {
  std::string note;
  if (const auto field = call.request.headers.find(note_header)) {
    if (call.request.headers.count(note_header) > 1) return bad_note("send the header only once");
    TRY_ASSIGN(note, decoded_note(*field));
  }
  return record::encode_author(
      {kind_of_caller(call), call.principal.name, call.principal.id, note});
}

Bytes stored_author(const Call& call, const Bytes& author) {
  if (!call.principal.is_person) return author;
  const auto found = call.backend().look_up(record::people_collection, call.principal.id);
  return found ? without_name(author, found->record) : author;
}

void list_person(const CallPtr& call, const std::function<void()>& then) {
  const auto write = [call](record::Command command, const std::function<void()>& next) {
    command.operation = call->backend().make_operation_id();
    call->backend().submit(
        std::move(command), call->deadline,
        [call, next](const Result<record::Outcome>&) { call->responder.post(next); });
  };
  const auto row = json::Value::object({{"name", json::Value::string(call->principal.name)}});
  // Declare the collection, then write the name, and then continue. Failures are ignored.
  write(
      record::declare_rows(record::people_collection, R"({"description":"The names of authors"})"),
      [write, then,
       put = record::single(record::put_action(record::people_collection, call->principal.id,
                                               row))] { write(put, then); });
}

void add_author_header(http::Response& response, const record::Record& version) {
  const auto author = record::decode_author(version.author.view());
  if (!author) return;
  std::string text;
  text.reserve(64 + version.author.size());
  record::append_author_object(text, *author);
  response.headers.emplace_back("Mainstay-Author", json_in_ascii(std::move(text)));
}

}  // namespace mainstay::api
