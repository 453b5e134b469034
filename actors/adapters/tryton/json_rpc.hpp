// A JSON-RPC client for a Tryton server. Each call is a POST to /<database>/ with the body {"id",
// "method", "params"}. The client logs in on first use, and again when the server has ended the
// session. It is not thread-safe. A call blocks for up to the call timeout, and a together() group
// for up to twice that.
//
// The error code gives the outcome of a call. The word in parentheses is the result of
// verdict_of(), by which the hub decides whether to retry an outbound operation.
//
//   unavailable       The call did not happen, and a retry may succeed (transient).
//   outcome_unknown   A write got no response and may have happened (unknown).
//   conflict          A concurrent change came first (conflict).
//   unauthorized      The login or the access rights are wrong (refused).
//   forbidden, not_found, invalid_argument
//                     The ERP rejected the call (refused).
//   corrupt           The response is malformed (unparsable).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/tryton/values.hpp"
#include "actors/adapters/web/transport.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/net/http/call.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapters::tryton {

struct RpcOptions {
  config::Endpoint endpoint;
  std::string database;
  std::string user;
  std::string password;
  std::string language = "en";
  Millis timeout{10'000};
  // If true, the client confirms the warnings that Tryton would show to a user, and repeats the
  // call.
  bool acknowledge_warnings = false;
  bool tls = false;
  TransportOptions transport = {};
};

// The parts of a URL such as "https://erp.example.org:8000/production/". parse_url() fails with
// invalid_argument if the URL has another form.
struct Url {
  bool tls = false;
  config::Endpoint endpoint;
  std::string database;
};
Result<Url> parse_url(std::string_view url);

integration::Verdict verdict_of(Errc code);

class JsonRpc {
 public:
  // `clock` must outlive this.
  JsonRpc(RpcOptions options, const sys::Clock& clock);

  // Calls a method of a Tryton model (a record type, such as "sale.sale") and returns the result as
  // plain JSON. Each call carries a context, which holds the user's preferences, such as the
  // company. The entries of `context` override them.
  Result<json::Value> call(std::string_view model, std::string_view method, json::Array params,
                           const json::Object& context = {});

  // Runs `calls` under one shared deadline of one timeout from the start. After the deadline,
  // further requests fail with unavailable and are not sent. A request that starts before the
  // deadline still gets its full timeout, because otherwise an operation might never finish on a
  // slow server.
  template <class Calls>
  auto together(const Calls& calls) {
    until_ = clock_.monotonic() + options_.timeout;
    auto result = calls();
    until_.reset();
    return result;
  }

  // --- methods that every model has ---

  // Returns the rows that match `domain` (a Tryton search filter), sorted by ID. Each row includes
  // "id". A `limit` of 0 means no limit.
  Result<json::Array> search_read(std::string_view model, json::Value domain,
                                  const std::vector<std::string>& fields, std::size_t limit = 0,
                                  const json::Object& context = {});
  Result<Ids> search(std::string_view model, json::Value domain, std::size_t limit = 0);
  Result<json::Array> read(std::string_view model, const Ids& which,
                           const std::vector<std::string>& fields,
                           const json::Object& context = {});
  Result<Id> create(std::string_view model, json::Value values);
  Result<void> write(std::string_view model, const Ids& which, json::Value values,
                     const json::Object& context = {});
  // Performs a workflow transition on the records, like a user who presses the button `button`,
  // such as "confirm". This is safe to repeat, because Tryton skips records that are already in the
  // target state.
  Result<json::Value> press(std::string_view model, std::string_view button, const Ids& which);

  // Connects without logging in, because Tryton stores each session and counts failed logins.
  Result<void> test_connection() const {
    return transport_->test_connection(options_.tls, options_.endpoint, options_.timeout);
  }
  Result<void> ensure_session() { return session_.empty() ? login() : Result<void>{}; }
  // Returns the time in the Date header of the last response, or nothing before the first response.
  std::optional<WallTime> server_time() const { return server_time_; }

  // Returns the ID of the user's current company.
  Result<Id> company();
  Id user() const { return user_id_; }  // Returns 0 before the first login.
  // Returns a text that summarizes the user's companies and groups and the ERP's access rules.
  // These determine which rows the user can see, so comparing two such texts detects a change of
  // access.
  Result<std::string> rights();

 private:
  Result<void> login();
  // post() sends one HTTP request, and attempt() also decodes its JSON-RPC response. `reading`
  // means that the method changes nothing, so a lost response is harmless.
  Result<json::Value> attempt(std::string_view method, const json::Array& params, bool reading);
  Result<http::Reply> post(std::string_view method, const json::Array& params, bool reading);
  Result<json::Value> retry_after_warnings(std::string_view method, const json::Array& params,
                                           bool reading, Error error);

  const RpcOptions options_;
  const sys::Clock& clock_;
  std::unique_ptr<HttpTransport> transport_;
  std::optional<WallTime> server_time_;
  std::string session_;  // The value of the Authorization header. Empty if there is no session.
  Id user_id_ = 0;
  // The user's preferences, as the server returned them at login.
  json::Value context_ = json::Value::object();
  std::string warning_;  // The name of the warning in the last error response, or empty.
  // The JSON-RPC ID of the last request.
  std::uint64_t number_ = 0;
  std::optional<MonotonicTime> until_;  // Inside together(), the deadline for starting a request.
};

}  // namespace mainstay::adapters::tryton
