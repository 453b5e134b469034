#include "actors/adapters/tryton/json_rpc.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"

namespace mainstay::adapters::tryton {

using integration::Verdict;
using json::Type;
using json::Value;

namespace {

constexpr std::size_t warnings_max = 5;  // The most warnings that are confirmed for one call.
constexpr std::size_t detail_bytes_max = 500;

bool only_reads(std::string_view method) {
  constexpr std::array reading{"search", "search_read", "search_count", "read",
                               "today",  "fields_get",  "on_change",    "get_preferences",
                               "login",  "default_get"};
  const auto dot = method.rfind('.');
  return std::find(reading.begin(), reading.end(), method.substr(dot + 1)) != reading.end();
}

// Returns readable text for a value in an error response, truncated to `detail_bytes_max`.
std::string words_of(const Value& value) {
  if (value.is(Type::string)) return value.text().substr(0, detail_bytes_max);
  if (!value.is(Type::array)) return json::to_text(value).substr(0, detail_bytes_max);
  std::string words;
  for (const Value& item : value.items()) {
    if (!item.is(Type::string) || item.text().empty()) continue;
    words += (words.empty() ? "" : ": ") + item.text();
  }
  return words.substr(0, detail_bytes_max);
}

bool mentions(std::string_view text, std::initializer_list<std::string_view> any) {
  return std::ranges::any_of(
      any, [text](std::string_view word) { return text.find(word) != std::string_view::npos; });
}

// Maps a Tryton exception to an error code. Tryton has rolled back any call that it fails with an
// exception, so the outcome is always known. The message in `words` is in the database's language,
// so the Python exception class in the traceback `trace` is checked too.
Errc code_of_exception(std::string_view name, std::string_view words, std::string_view trace) {
  if (name == "UserError" || name == "UserWarning") return Errc::forbidden;
  if (name == "ConcurrencyException") return Errc::conflict;
  if (name == "LoginException") return Errc::unauthorized;
  if (name == "RateLimitException") return Errc::unavailable;
  if (mentions(words, {"duplicate key value", "UNIQUE constraint failed"}) ||
      mentions(trace, {"psycopg2.errors.UniqueViolation"}))
    return Errc::conflict;
  if (mentions(words, {"could not serialize", "deadlock detected", "could not obtain lock",
                       "database is locked", "statement timeout", "lock timeout",
                       "terminating connection", "connection already closed",
                       "server closed the connection", "could not connect"}) ||
      mentions(trace, {"psycopg2.errors.SerializationFailure", "psycopg2.errors.DeadlockDetected",
                       "psycopg2.errors.LockNotAvailable", "psycopg2.errors.QueryCanceled",
                       "psycopg2.errors.AdminShutdown", "psycopg2.errors.CrashShutdown",
                       "psycopg2.errors.CannotConnectNow", "psycopg2.errors.TooManyConnections",
                       "psycopg2.errors.DiskFull", "psycopg2.errors.OutOfMemory",
                       "psycopg2.errors.IdleInTransactionSessionTimeout",
                       "psycopg2.OperationalError", "psycopg2.InterfaceError"}))
    return Errc::unavailable;
  return Errc::invalid_argument;
}

// Converts the "error" field of a response. Tryton's own exceptions arrive as [name, arguments].
// Any other exception arrives as [message, traceback].
Error error_of(const Value& error) {
  if (!error.is(Type::array) || error.items().empty() || !error.items()[0].is(Type::string))
    return {Errc::corrupt, "the ERP returned an error in an unknown format: " + words_of(error)};
  const std::string& name = error.items()[0].text();
  const bool known = name == "UserError" || name == "UserWarning" ||
                     name == "ConcurrencyException" || name == "LoginException";
  std::string words;
  if (!known) words = name.substr(0, detail_bytes_max);
  for (std::size_t i = 1; known && i < error.items().size(); ++i)
    words += (words.empty() ? "" : ": ") + words_of(error.items()[i]);
  return {code_of_exception(name, words, known ? "" : text_at(error, "/1")), words};
}

// Converts an HTTP response that is not JSON-RPC to an error. The response may come from a gateway.
// After status 401 the call was not executed, so it is safe to send it again.
Error error_of_status(const http::Reply& reply, bool reading) {
  const std::string summary = "the ERP responded with " + status_text(reply);
  switch (reply.status) {
    case 401:
      return {Errc::unauthorized,
              summary + ": the session has expired, or the user name or password is wrong"};
    case 403:
      return {Errc::forbidden, summary + ": the user does not have permission for this call"};
    case 404:
      return {reading ? Errc::unavailable : Errc::outcome_unknown,
              summary + ": the database does not exist, or a gateway has no route to the ERP"};
    case 429:
      return {Errc::unavailable, summary + ": too many requests or failed logins"};
    case 400:
      return {Errc::invalid_argument, summary};
    default:
      return {reading ? Errc::unavailable : Errc::outcome_unknown,
              summary + " instead of a result"};
  }
}

}  // namespace

Result<Url> parse_url(std::string_view url) {
  const auto server = adapters::parse_url(url);
  // The path must consist of exactly one segment.
  if (!server || server->path.rfind('/') != 0)
    return fail(Errc::invalid_argument,
                "expected http://host:port/database/ or https://host:port/database/");
  return Url{server->tls, server->endpoint, server->path.substr(1)};
}

Verdict verdict_of(Errc code) {
  switch (code) {
    case Errc::unavailable:
    case Errc::busy:
    case Errc::deadline_exceeded:
      return Verdict::transient;
    case Errc::outcome_unknown:
      return Verdict::unknown;
    case Errc::conflict:
      return Verdict::conflict;
    case Errc::corrupt:
      return Verdict::unparsable;
    default:
      return Verdict::refused;
  }
}

JsonRpc::JsonRpc(RpcOptions options, const sys::Clock& clock)
    : options_{std::move(options)},
      clock_{clock},
      transport_{std::make_unique<HttpTransport>(options_.transport)} {}

Result<http::Reply> JsonRpc::post(std::string_view method, const json::Array& params,
                                  bool reading) {
  const MonotonicTime now = clock_.monotonic();
  if (until_ && now >= *until_)
    return fail(Errc::unavailable,
                "the operation needs several calls to the ERP, and they did not finish within "
                "'call_timeout'");
  Value body = object({{"id", integer(static_cast<std::int64_t>(++number_))},
                       {"method", text(method)},
                       {"params", Value::array(params)}});
  http::Call call{.method = http::Method::post,
                  .target = "/" + options_.database + "/",
                  .headers = {{"Content-Type", "application/json"}},
                  .body = Bytes{json::to_text(body)},
                  .repeatable = reading};
  if (!session_.empty()) call.headers.emplace_back("Authorization", session_);
  auto reply = transport_->send(options_.tls, options_.endpoint, call, options_.timeout);
  if (reply) {
    server_time_ = date_of(*reply);
    return reply;
  }
  Error error = std::move(reply).error();
  // The transport returns unavailable only if the request was not sent.
  const bool sent = error.code != Errc::unavailable;
  error.code = sent && !reading ? Errc::outcome_unknown : Errc::unavailable;
  return Failure{std::move(error)};
}

Result<Value> JsonRpc::attempt(std::string_view method, const json::Array& params, bool reading) {
  TRY_ASSIGN(http::Reply reply, post(method, params, reading));
  if (reply.status != 200 || is_page(reply.body)) return Failure{error_of_status(reply, reading)};
  const auto body = json::parse(reply.body);
  const Value* error = body && body->is(Type::object) ? body->find("error") : nullptr;
  if (error != nullptr && !error->is(Type::null)) {
    // A warning has the form ["UserWarning", [name, ...]]. Its name is needed to confirm it.
    const bool warning = text_at(*error, "/0") == "UserWarning";
    warning_ = warning ? text_at(*error, "/1/0") : "";
    return Failure{error_of(*error)};
  }
  const Value* result = body && body->is(Type::object) ? body->find("result") : nullptr;
  if (result != nullptr) return decode(*result);
  return fail(
      Errc::corrupt,
      "the ERP's response is not valid JSON-RPC, because it has no 'result' or 'error' field: " +
          reply.body.substr(0, 200));
}

Result<void> JsonRpc::login() {
  session_.clear();
  const json::Array params{text(options_.user), object({{"password", text(options_.password)}}),
                           text(options_.language)};
  TRY_ASSIGN(const Value session, attempt("common.db.login", params, true));
  // The response is [user ID, session key].
  const std::string key = text_at(session, "/1");
  const std::string user_id = text_at(session, "/0");
  if (key.empty() || user_id.empty())
    return fail(Errc::corrupt,
                "cannot log in, because the ERP's login response contains no session ID");
  if (std::from_chars(user_id.data(), user_id.data() + user_id.size(), user_id_).ec != std::errc{})
    return fail(Errc::corrupt,
                "cannot log in, because the ERP's login response contains no valid user ID");
  session_ = authorization("Session", options_.user + ":" + user_id + ":" + key);
  TRY_ASSIGN(context_, attempt("model.res.user.get_preferences",
                               {Value::boolean(true), Value::object()}, true));
  if (!context_.is(Type::object))
    return fail(Errc::corrupt, "the ERP did not return the user's preferences");
  return {};
}

// Confirms the pending Tryton warning and repeats the call, once for each warning that the call
// raises.
Result<Value> JsonRpc::retry_after_warnings(std::string_view method, const json::Array& params,
                                            bool reading, Error error) {
  for (std::size_t i = 0; i < warnings_max && !warning_.empty(); ++i) {
    const Value yes = object(
        {{"user", integer(user_id_)}, {"name", text(warning_)}, {"always", Value::boolean(false)}});
    auto confirmed = attempt("model.res.user.warning.create", {list({yes}), context_}, false);
    if (!confirmed) return confirmed;
    auto result = attempt(method, params, reading);
    if (result) return result;
    error = std::move(result).error();
  }
  return Failure{std::move(error)};
}

Result<Value> JsonRpc::call(std::string_view model, std::string_view method, json::Array params,
                            const json::Object& context) {
  const std::string full = "model." + std::string{model} + "." + std::string{method};
  const bool reading = only_reads(full);
  const bool needs_login = session_.empty();
  if (needs_login) TRY(login());
  params.push_back(context_);
  for (const auto& [name, value] : context) params.back().set(name, value);
  auto result = attempt(full, params, reading);
  // The existing session may have expired, so the client logs in again once.
  if (!result && result.error().code == Errc::unauthorized && !needs_login) {
    TRY(login());
    result = attempt(full, params, reading);
  }
  if (!result && !warning_.empty() && options_.acknowledge_warnings)
    result = retry_after_warnings(full, params, reading, std::move(result).error());
  warning_.clear();
  if (result) return result;
  Error error = std::move(result).error();
  error.message = full + ": " + error.message;
  if (error.code == Errc::unauthorized) session_.clear();
  return Failure{std::move(error)};
}

Result<json::Array> JsonRpc::search_read(std::string_view model, Value domain,
                                         const std::vector<std::string>& fields, std::size_t limit,
                                         const json::Object& context) {
  // The parameters are the filter, the offset, the limit, the sort order and the fields.
  TRY_ASSIGN(Value rows, call(model, "search_read",
                              {std::move(domain), integer(0),
                               limit == 0 ? Value{} : integer(static_cast<std::int64_t>(limit)),
                               list({list({text("id"), text("ASC")})}), texts(fields)},
                              context));
  if (!rows.is(Type::array))
    return fail(Errc::corrupt, "the ERP's response to a 'search_read' call is not a list of rows");
  return std::move(rows.items());
}

Result<Ids> JsonRpc::search(std::string_view model, Value domain, std::size_t limit) {
  TRY_ASSIGN(const Value found,
             call(model, "search",
                  {std::move(domain), integer(0),
                   limit == 0 ? Value{} : integer(static_cast<std::int64_t>(limit)),
                   list({list({text("id"), text("ASC")})})}));
  return ids_at(object({{"ids", found}}), "ids");
}

Result<json::Array> JsonRpc::read(std::string_view model, const Ids& which,
                                  const std::vector<std::string>& fields,
                                  const json::Object& context) {
  if (which.empty()) return json::Array{};
  TRY_ASSIGN(Value rows, call(model, "read", {ids(which), texts(fields)}, context));
  if (!rows.is(Type::array))
    return fail(Errc::corrupt, "the ERP's response to a 'read' call is not a list of rows");
  return std::move(rows.items());
}

Result<Id> JsonRpc::create(std::string_view model, Value values) {
  TRY_ASSIGN(const Value made, call(model, "create", {list({std::move(values)})}));
  const Ids all = ids_at(object({{"ids", made}}), "ids");
  if (all.size() != 1)
    return fail(Errc::corrupt,
                "the ERP's response to a 'create' call does not contain exactly one ID");
  return all[0];
}

Result<void> JsonRpc::write(std::string_view model, const Ids& which, Value values,
                            const json::Object& context) {
  TRY(call(model, "write", {ids(which), std::move(values)}, context));
  return {};
}

Result<Value> JsonRpc::press(std::string_view model, std::string_view button, const Ids& which) {
  if (which.empty()) return Value{};
  return call(model, button, {ids(which)});
}

Result<std::string> JsonRpc::rights() {
  TRY_ASSIGN(const Value user, call("res.user", "get_preferences", {Value::boolean(true)}));
  Value granted = Value::object();
  for (const char* name : {"company", "companies", "company_filter", "employee", "groups"})
    if (const Value* value = user.is(Type::object) ? user.find(name) : nullptr; value != nullptr)
      granted.set(name, *value);
  // The access rules are summarized by a checksum of their IDs and modification times. They are
  // left out if the user may not read them.
  for (const char* model : {"ir.rule.group", "ir.rule"}) {
    const auto rules = search_read(model, Value::array(), {"_timestamp"}, 0);
    if (!rules && rules.error().code != Errc::forbidden) return Failure{rules.error()};
    if (rules)
      granted.set(model, text(fmt::format("{:08x}", crc32c(json::to_text(Value::array(*rules))))));
  }
  return json::to_text(granted);
}

Result<Id> JsonRpc::company() {
  if (session_.empty()) TRY(login());
  const Id company = id_at(context_, "company");
  if (company == 0)
    return fail(Errc::invalid_argument,
                "the adapter's ERP user does not belong to a company. Assign a company to the user "
                "in the ERP");
  return company;
}

}  // namespace mainstay::adapters::tryton
