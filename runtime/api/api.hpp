// The entry point of a node's HTTP API, which only translates between HTTP requests and
// api::Backend. The API is documented in docs/api.md and schemas/openapi.yaml. Tests compare the
// OpenAPI document with the routes, and its schemas with the responses.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "runtime/api/application.hpp"
#include "runtime/api/backend.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/net/http/router.hpp"
#include "runtime/replication/wire/actor_frames.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::events {
class EventLog;
}
namespace mainstay::metrics {
class History;
}

namespace mainstay::api {

// Passes a call for a durable actor to the node's router (see router::RouteCall). It must be
// thread-safe.
using CallActor = std::function<void(wire::ActorCall, MonotonicTime deadline, bool is_patient,
                                     std::function<void(wire::ActorReply)> done)>;

struct ApiOptions {
  // The application whose routes are served with those of the runtime. It must not be null.
  std::shared_ptr<const Application> application = std::make_shared<const Application>();
  Millis deadline_default{limits::request_ms_default};  // The deadline of a request that sets none.
  bool metrics = true;                                  // Whether /metrics is served.
  bool auth_enabled = true;          // If false, every client has the role admin.
  std::string bootstrap_token_hash;  // The hash ("sha256:…") of a token with the role admin, or "".
  bool metrics_open = false;         // Whether /metrics is readable without a token.
  // The node's recent metric values and events. If either is null, its route returns no items.
  std::shared_ptr<const metrics::History> history = {};
  std::shared_ptr<const events::EventLog> events = {};
  WallTime started = {};  // When the node began to record its metric values and events.
  // Sends a test alert, and passes the result to its argument on any thread. It may be empty.
  std::function<void(const std::function<void(Result<json::Value>)>&)> test_alerts = {};
  CallActor call_actor = {};
};

// Adds all routes to the router. `backend` and `clock` must outlive the router. Handlers run on
// HTTP threads, read the store there, and do not block. The handler of a brief request (see
// is_brief()) may start on another thread.
void add_routes(http::Router& router, Backend& backend, const sys::Clock& clock,
                const ApiOptions& options = {});

// Returns true if the request concerns a single record or actor. The handler of such a brief
// request does little work, and blocks at most to read a page from the disk. It posts all other
// work to an HTTP thread (see http::BorrowedLoop).
bool is_brief(const http::Request& head);

// Returns the OpenAPI document as JSON.
std::string_view openapi_document();

// Returns the text of docs/errors.md, which is generated from the table of errors.
std::string errors_document();

}  // namespace mainstay::api
