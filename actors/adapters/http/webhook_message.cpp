#include "actors/adapters/http/webhook_message.hpp"

#include <algorithm>

#include "actors/adapters/folder/names.hpp"
#include "actors/adapters/http/answers.hpp"
#include "actors/adapters/http/body_text.hpp"
#include "actors/adapters/http/signature.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/net/http/gzip.hpp"
#include "runtime/net/http/target.hpp"

namespace mainstay::adapters {

namespace {

using integration::RawMessage;
using json::Type;
using json::Value;

bool is_form(const http::Request& request) {
  return lower(header_of(request, "Content-Type")).starts_with("application/x-www-form-urlencoded");
}

// Decodes a CloudEvents attribute from its header value (HTTP binding 1.0, 3.1.3.2).
Result<std::string> attribute(std::string_view text) {
  std::string plain;
  bool quoted = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (quoted && text[at] == '\\' && at + 1 < text.size())
      plain += text[++at];
    else if (text[at] == '"')
      quoted = !quoted;
    else
      plain += text[at];
  }
  // If percent-decoding fails, the '%' characters are taken literally.
  std::string value = http::percent_decode(plain).value_or(plain);
  if (well_formed(value) != value)
    return fail(Errc::invalid_argument,
                "a CloudEvents header (ce-*) is not valid UTF-8 after percent-decoding");
  return value;
}

// Converts a CloudEvent from binary mode (attributes in headers) to structured mode.
Result<Value> structured(const http::Request& request, Value data) {
  Value event = Value::object();
  for (std::size_t i = 0; i < request.headers.size(); ++i) {
    const auto [name, text] = request.headers.at(i);
    const std::string member = lower(name);
    if (!member.starts_with("ce-")) continue;
    TRY_ASSIGN(std::string value, attribute(text));
    event.set(member.substr(3), Value::string(std::move(value)));
  }
  event.set("data", std::move(data));
  return event;
}

// Converts a form to JSON. If it has a field `payload`, that field is the JSON text. Otherwise, all
// fields form an object.
std::string json_of_form(const std::string& body) {
  const auto fields = http::parse_query(body);
  if (!fields) return body;
  Value all = Value::object();
  for (const auto& [name, value] : *fields) {
    if (name == "payload") return value;
    all.set(name, Value::string(value));
  }
  return json::to_text(all);
}

// Detects the ping that WooCommerce sends when a webhook is saved. Its body is like "webhook_id=3".
bool is_saved_webhook(const http::Request& request) {
  constexpr std::string_view saved = "webhook_id=";
  const std::string_view body = request.body.view();
  return is_form(request) && body.starts_with(saved) && body.size() > saved.size() &&
         body.size() < 64 &&
         body.find_first_not_of("0123456789", saved.size()) == std::string_view::npos;
}

}  // namespace

std::optional<http::Response> answer_to_ping(const http::Request& request) {
  constexpr std::size_t bytes_max = 4'096;  // A larger request is not a ping.
  const std::string_view body = request.body.view();
  if (header_of(request, "X-GitHub-Event") == "ping" || is_saved_webhook(request))
    return http::Response{.status = 200};
  if (request.target.size() + body.size() > bytes_max) return std::nullopt;
  const std::size_t query = std::min(request.target.find('?'), request.target.size() - 1) + 1;
  const auto parameters = http::parse_query(request.target.substr(query));
  for (const auto& [name, token] : parameters.value_or(http::Query{}))
    if (name == "validationToken" || name == "hub.challenge")
      return http::Response{.content_type = "text/plain",
                            .headers = {{"X-Content-Type-Options", "nosniff"}},
                            .body = Bytes{token}};
  if (body.find("url_verification") == std::string_view::npos) return std::nullopt;
  const auto asked = json::parse(body);
  if (!asked || text_at(*asked, "/type") != "url_verification") return std::nullopt;
  return http::json_response(
      200,
      json::to_text(Value::object({{"challenge", Value::string(text_at(*asked, "/challenge"))}})));
}

Result<RawMessage> message_of(const http::Request& request, const WebhookOptions& options) {
  RawMessage message;
  message.body = std::string{request.body.view()};
  if (http::is_packed(request.headers)) {
    TRY_ASSIGN(message.body, http::unpack(message.body, options.body_bytes_max));
  }
  message.body = utf8_body(std::move(message.body), request.headers);
  if (is_form(request)) message.body = json_of_form(message.body);
  message.version = content_hash(message.body);
  auto body = json::parse(message.body);  // A body that is not JSON later becomes a dead letter.
  message.type = options.type.empty() ? header_of(request, options.type_header) : options.type;
  if (options.type.starts_with('/')) message.type = body ? text_at(*body, options.type) : "";
  if (body && request.headers.find("ce-id")) {
    TRY_ASSIGN(*body, structured(request, std::move(*body)));
    message.body = json::to_text(*body);
  }
  const bool event = body && body->is(Type::object) && body->find("specversion") != nullptr;
  if (event) {
    message.id = text_at(*body, "/source") + "/" + text_at(*body, "/id");
    message.version.clear();  // CloudEvents 1.0 guarantees that source and ID are unique.
    if (message.type.empty()) message.type = text_at(*body, "/type");
    message.subject = text_at(*body, "/subject");
  }
  // The hub drops a message whose ID and version it has already seen. The delivery ID is part of
  // the version, so a retry is dropped, but an object that returns to an earlier state is not. The
  // content hash is included too, because some senders derive delivery IDs from the time in
  // seconds, and may repeat them.
  const std::string delivery = header_of(request, options.delivery_header);
  if (!delivery.empty())
    message.version = delivery + "/" + content_hash(message.body).substr(0, 16);
  if (const std::string id = header_of(request, options.id_header); !id.empty()) message.id = id;
  if (body && !text_at(*body, options.id).empty()) message.id = text_at(*body, options.id);
  // Without its declared identity, the request would be dropped as a duplicate of an equal one.
  if (message.id.empty() && delivery.empty() &&
      !(options.id + options.id_header + options.delivery_header).empty() && body)
    return fail(Errc::invalid_argument,
                "the request lacks the ID that 'id', 'id_header' or 'delivery_header' names");
  if (message.id.empty()) message.id = delivery.empty() ? content_hash(message.body) : delivery;
  if (body && !options.subject.empty()) message.subject = text_at(*body, options.subject);
  if (message.type.empty()) message.type = "webhook";
  return message;
}

}  // namespace mainstay::adapters
