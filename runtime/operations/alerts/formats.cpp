#include "runtime/operations/alerts/formats.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/base64.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/percent.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::alerts {

namespace {

constexpr std::size_t mail_text_bytes_max = 100'000;
constexpr std::size_t wecom_text_bytes_max = 2'048;
// DingTalk and Feishu accept a request of 20,000 bytes, and JSON escapes can double a text.
constexpr std::size_t chat_text_bytes_max = 9'000;

// Encodes the title for the Subject header. A title that is not plain ASCII is split into encoded
// words. RFC 2047 limits a line with an encoded word to 76 characters, and forbids splitting a
// character between words.
std::string subject_field(std::string_view title) {
  // 39 bytes give 52 base64 characters. With the 12 delimiter characters and "Subject: ", the line
  // has 73.
  constexpr std::size_t word_bytes_max = 39;
  if (title.find("=?") == std::string_view::npos &&
      std::ranges::all_of(title, [](unsigned char c) { return c < 0x80; }))
    return std::string{title};
  std::string field;
  while (!title.empty()) {
    const std::string word = beginning_of(title, word_bytes_max);
    field += fmt::format("{}=?UTF-8?B?{}?=", field.empty() ? "" : "\r\n ", base64(word));
    title.remove_prefix(word.size());
  }
  return field;
}

// Returns the text with CRLF line ends, in base64. 57 bytes give a line of 76 characters.
std::string mail_body(std::string_view text) {
  constexpr std::size_t line_bytes = 57;
  std::string canonical, body;
  // This turns each line feed into CRLF, and copies all other characters unchanged.
  for (const char c : text) (canonical += c == '\n' ? "\r" : "") += c;
  for (std::size_t at = 0; at < canonical.size(); at += line_bytes)
    body += base64(canonical.substr(at, line_bytes)) + "\r\n";
  return body;
}

std::string hmac_base64(std::string_view key, std::string_view text) {
  return base64(tls::hmac_sha256(key, text));
}

json::Value webhook_body(const Message& message) {
  // The names are in the order of the values of Notice::status.
  constexpr std::array statuses{"firing", "reminder", "resolved"};
  json::Array items;
  for (const Notice& notice : message.notices) {
    const doctor::Problem& problem = notice.problem;
    items.push_back(
        to_json(doctor::Params{{"id", notice.id},
                               {"status", statuses.at(static_cast<std::size_t>(notice.status))},
                               {"code", problem.code},
                               {"severity", to_string(problem.severity)},
                               {"subject", problem.subject},
                               {"summary", notice.summary},
                               {"params", problem.params},
                               {"runbook", runbook_link(message, problem)}}));
  }
  return to_json(doctor::Params{{"cluster", message.cluster},
                                {"node", message.node},
                                {"time", time_text(message.time)},
                                {"test", message.notices.empty()},
                                {"title", title_of(message)},
                                {"text", chat_text(message, chat_text_bytes_max)},
                                {"alerts", json::Value::array(std::move(items))}});
}

// Returns the request body for a DingTalk or WeCom chat robot. Both use the same format.
json::Value robot_body(const Message& message, std::size_t bytes_max) {
  const doctor::Params text{{"content", chat_text(message, bytes_max)}};
  return to_json(doctor::Params{{"msgtype", "text"}, {"text", to_json(text)}});
}

// Returns the signed URL. DingTalk expects a signature of the Unix time in milliseconds as a query
// parameter.
std::string dingtalk_url(const Channel& channel, WallTime time) {
  if (channel.secret.empty()) return channel.url;
  const std::string stamp = std::to_string(sys::millis_of(time));
  return fmt::format("{}{}timestamp={}&sign={}", channel.url,
                     channel.url.find('?') == std::string::npos ? '?' : '&', stamp,
                     percent_encode(hmac_base64(channel.secret, stamp + "\n" + channel.secret)));
}

// Returns the request body for Feishu. Its signature is the HMAC of an empty text, with the Unix
// time in seconds and the secret as the key.
json::Value feishu_body(const Channel& channel, const Message& message) {
  const doctor::Params text{{"text", chat_text(message, chat_text_bytes_max)}};
  doctor::Params body{{"msg_type", "text"}, {"content", to_json(text)}};
  if (!channel.secret.empty()) {
    const std::string stamp = std::to_string(sys::millis_of(message.time) / 1'000);
    body.emplace_back("timestamp", stamp);
    body.emplace_back("sign", hmac_base64(stamp + "\n" + channel.secret, ""));
  }
  return to_json(body);
}

bool is_chat(const Channel& channel) {
  return channel.kind != ChannelKind::webhook && channel.kind != ChannelKind::heartbeat;
}

}  // namespace

std::string mail_of(const Channel& channel, const Message& message) {
  const std::string body = mail_body(mail_text(message, mail_text_bytes_max) + "\n");
  const std::uint64_t millis = sys::millis_of(message.time);
  // The arguments are the date, the sender, the recipients, the subject, the three parts of the
  // Message-ID, and the body. The Message-ID is <MILLIS.HASH@DOMAIN>, with 16 hex digits of a hash
  // and the sender's domain.
  return fmt::format(
      "Date: {} +0000\r\n"
      "From: Mainstay <{}>\r\n"
      "To: {}\r\n"
      "Subject: {}\r\n"
      "Message-ID: <{}.{:.16}{}>\r\n"
      "Auto-Submitted: auto-generated\r\n"
      "MIME-Version: 1.0\r\n"
      "Content-Type: text/plain; charset=UTF-8\r\n"
      "Content-Transfer-Encoding: base64\r\n\r\n{}",
      utc_text(message.time, "%a, %d %b %Y %H:%M:%S"), channel.from,
      fmt::join(channel.to, ",\r\n "), subject_field(title_of(message)), millis,
      tls::sha256_hex(channel.name + body), channel.from.substr(channel.from.find('@')), body);
}

WebRequest request_of(const Channel& channel, const Message& message) {
  WebRequest request{channel.url, {}, {}};
  if (!is_chat(channel) && !channel.secret.empty())
    request.headers.push_back("Authorization: Bearer " + channel.secret);
  json::Value body;
  switch (channel.kind) {
    case ChannelKind::email:
    case ChannelKind::heartbeat:
      return request;
    case ChannelKind::webhook:
      body = webhook_body(message);
      break;
    case ChannelKind::dingtalk:
      request.url = dingtalk_url(channel, message.time);
      body = robot_body(message, chat_text_bytes_max);
      break;
    case ChannelKind::wecom:
      body = robot_body(message, wecom_text_bytes_max);
      break;
    case ChannelKind::feishu:
      body = feishu_body(channel, message);
      break;
  }
  request.headers.emplace_back("Content-Type: application/json; charset=utf-8");
  request.body = well_formed(json::to_text(body));
  return request;
}

// Error pages often repeat the URL, which contains the secret key. Only the chat service's own
// error message is therefore quoted, and never the whole body.
std::string rejection_in(const Channel& channel, long status, const std::string& body) {
  const bool feishu = channel.kind == ChannelKind::feishu;
  // A chat service returns a JSON result code, in which 0 means success. Feishu calls it `code` or
  // `StatusCode`, and DingTalk and WeCom call it `errcode`.
  const json::Value reply = json::parse(is_chat(channel) ? body : "").value_or(json::Value{});
  const json::Value* code = reply.find(feishu ? "code" : "errcode");
  if (code == nullptr && feishu) code = reply.find("StatusCode");
  const std::string number{code == nullptr ? "" : trimmed(json::to_text(*code), "\"")};
  if (code != nullptr && number != "0")
    return fmt::format("the service rejected the message with error {}: {}", number,
                       text_of(reply, feishu ? "msg" : "errmsg"));
  if (status / 100 != 2) return fmt::format("the server responded with HTTP status {}", status);
  if (is_chat(channel) && code == nullptr)
    return "the response has no result code of this chat service. Check the kind, URL and proxy";
  return {};
}

}  // namespace mainstay::alerts
