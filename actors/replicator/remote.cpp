#include "actors/replicator/remote.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/definition_table.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::services {

namespace {

constexpr std::size_t token_file_bytes_max = 4096;
constexpr Millis response_quiet_max{5'000};
// The error code for an untrusted server certificate. The HTTP client uses it for no other failure.
constexpr Errc distrusted_code = Errc::unauthorized;

RemoteSettings take_remote_settings(DefinitionTable& table) {
  RemoteSettings settings;
  settings.table = table.where();
  for (const std::string& text : table.texts("endpoints")) {
    if (auto endpoint = config::parse_endpoint(text))
      settings.endpoints.push_back(*std::move(endpoint));
    else
      table.problem("endpoints", endpoint.error().message);
  }
  if (settings.endpoints.empty())
    table.problem("endpoints", "is required. List API addresses, such as [\"10.1.0.1:7400\"]");
  settings.ca = table.text("ca", "");
  settings.token_file = table.text("token_file", "");
  settings.tls = table.boolean("tls", true);
  if (!settings.tls && !settings.ca.empty()) table.problem("ca", "has no effect with tls = false");
  return settings;
}

// Reads the token, ignoring the byte order mark and the line break that editors may add.
Result<std::string> read_link_token(const std::string& file) {
  TRY_ASSIGN(const std::string text, sys::read_text_file(file, token_file_bytes_max));
  // A token is one run of printable ASCII characters without spaces.
  const auto is_visible = [](char c) { return c > ' ' && c < '\x7f'; };
  const auto first = std::ranges::find_if(text, is_visible);
  const auto last = std::find_if_not(first, text.end(), is_visible);
  if (first == last || std::any_of(last, text.end(), is_visible))
    return fail(Errc::invalid_argument, file + " must contain one token and nothing else");
  return std::string{first, last};
}

// Converts an error response to an Error. A Mainstay node names the error in the field `type`, as
// in "/errors/not_found". For any other response, the HTTP status decides.
Error error_of_reply(const http::Reply& reply, const std::string& address) {
  constexpr std::string_view prefix = "/errors/";
  const json::Value problem = json::parse(reply.body).value_or(json::Value{});
  const std::string type = text_of(problem, "type");
  if (const auto code =
          type.starts_with(prefix) ? errc_of(type.substr(prefix.size())) : std::nullopt)
    return {*code, text_of(problem, "detail")};
  return {reply.status >= 500 ? Errc::unavailable : Errc::corrupt,
          fmt::format("{} responded with HTTP status {}", address, reply.status)};
}

RemoteResult remote_result_of(Result<http::Reply> reply, const std::string& address) {
  RemoteResult result;
  if (reply && reply->status < 300)
    result.reply = *std::move(reply);
  else if (reply)
    result.error = error_of_reply(*reply, address);
  else if (reply.error().code == distrusted_code)
    result.fault = {region::Cause::certificate_rejected, reply.error().message};
  else
    result.error = Error{Errc::unavailable, reply.error().message};
  return result;
}

}  // namespace

Result<RegionSettings> parse_region_settings(const json::Value& settings) {
  RegionSettings parsed;
  DefinitionTable table{"settings", settings};
  parsed.peer = take_remote_settings(table);
  const json::Value* arbiter = table.find("arbiter");
  TRY(table.finish());
  if (arbiter == nullptr) return parsed;
  DefinitionTable inner{"settings.arbiter", *arbiter};
  parsed.arbiter = take_remote_settings(inner);
  parsed.arbiter_collection = inner.text("collection", "region-arbiter");
  if (const auto valid = record::check_collection_name(parsed.arbiter_collection); !valid)
    inner.problem("collection", valid.error().message);
  for (const config::Endpoint& endpoint : parsed.arbiter->endpoints)
    if (std::ranges::count(parsed.peer.endpoints, endpoint) != 0)
      inner.problem("endpoints", "the arbiter must be at a third site, but " + to_string(endpoint) +
                                     " is a node of the other region");
  TRY(inner.finish());
  return parsed;
}

std::optional<region::Fault> Remote::load_files() {
  if (!client_) {
    http::ClientOptions options{.body_bytes_max = limits::batch_bytes_max,
                                .distrusted = distrusted_code};
    if (settings_.tls) {
      auto trusted = tls::ClientContext::load(settings_.ca, settings_.table + ".ca");
      if (!trusted)
        return region::Fault{region::Cause::certificate_rejected, trusted.error().message};
      options.tls = *std::move(trusted);
    }
    client_ = std::make_unique<http::Client>(options);
  }
  if (!token_ && !settings_.token_file.empty()) {
    auto token = read_link_token(settings_.token_file);
    if (!token) return region::Fault{region::Cause::token_unreadable, token.error().message};
    token_ = *std::move(token);
  }
  return std::nullopt;
}

void Remote::send(std::size_t endpoint, http::Call call, Millis within,
                  std::function<void(RemoteResult)> done) {
  if (auto fault = load_files()) return done({{}, std::nullopt, std::move(fault)});
  if (token_) call.headers.emplace_back("Authorization", "Bearer " + *token_);
  const config::Endpoint& to = settings_.endpoints.at(endpoint);
  const auto body = std::make_shared<std::string>();
  http::Taking taking;
  taking.take = [body](std::string_view piece) {
    body->append(piece);
    return body->size() <= limits::batch_bytes_max;
  };
  taking.quiet_max = response_quiet_max;
  client_->send(to, std::move(call), sys::monotonic_now() + within, std::move(taking),
                [body, address = to_string(to), done = std::move(done)](Result<http::Reply> reply) {
                  if (reply && reply->status < 300) reply->body = std::move(*body);
                  done(remote_result_of(std::move(reply), address));
                });
}

void Remote::note(const RemoteResult& result) {
  if (result.error || result.fault) token_.reset();
  if (result.fault && result.fault->cause == region::Cause::certificate_rejected) client_.reset();
}

}  // namespace mainstay::services
