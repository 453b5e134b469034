// The context and the request data that every handler of the HTTP API receives, including
// the handlers of an Application.
#pragma once

#include <memory>
#include <string>

#include "runtime/api/access.hpp"
#include "runtime/api/api.hpp"
#include "runtime/api/stranger_limits.hpp"

namespace mainstay::api {

// The dependencies and caches that all requests share.
struct Context {
  Backend& backend;
  const sys::Clock& clock;
  ApiOptions options;
  oidc::Provider* provider = nullptr;
  // The limits on the load that clients without a valid token can cause.
  std::shared_ptr<StrangerLimits> strangers = std::make_shared<StrangerLimits>();
  // The rate limit for log lines about rejected requests. It is separate from `strangers`, so that
  // these lines do not use up the allowance for audit entries.
  std::shared_ptr<StrangerLimits> rejections = std::make_shared<StrangerLimits>();

  const Application& application() const { return *options.application; }
};
using ContextPtr = std::shared_ptr<const Context>;

// An admitted request, with its client, its deadline and the responder that sends the response. It
// is immutable, and shared by all callbacks that handle the request.
struct Call {
  ContextPtr context;
  http::Request request;
  http::Responder responder;
  Principal principal;
  Role role = Role::open;  // The role that the route requires.
  MonotonicTime deadline;

  Backend& backend() const { return context->backend; }
  // Returns the request's path, for the field "instance" of a problem document (RFC 9457).
  std::string instance() const { return std::string{request.path()}; }
  void answer(http::Response response) const { responder.answer(std::move(response)); }
  // Responds with a problem document for `error`. `operation` is the idempotency key of a write.
  // `pointer` is the JSON pointer to the part of the request body that caused the error.
  void refuse(const Error& error, const std::string& operation = {},
              const std::string& pointer = {}) const;
};
using CallPtr = std::shared_ptr<const Call>;
using Handler = void (*)(const CallPtr& call);

// Checks that the token of a long-running call is still valid and has the required role. Errors:
// unauthorized, forbidden.
Result<void> still_admitted(const Call& call, const record::StateReader& view);

// Registers routes. Each handler is called only for requests that meet the route's requirements in
// access_table().
class Routes {
 public:
  Routes(http::Router& router, ContextPtr context)
      : router_{router}, context_{std::move(context)} {}

  // REQUIRES: access_table() contains the route.
  void add(http::Method method, std::string_view pattern, Handler handler);
  const Context& context() const { return *context_; }

 private:
  http::Router& router_;
  ContextPtr context_;
};

void add_collection_routes(Routes& routes);
void add_record_routes(Routes& routes);
void add_history_routes(Routes& routes);
void add_entry_routes(Routes& routes);
void add_balance_routes(Routes& routes);
void add_transaction_routes(Routes& routes);
void add_batch_routes(Routes& routes);
void add_actor_routes(Routes& routes);
void add_actor_deletion_routes(Routes& routes);
void add_change_routes(Routes& routes);
void add_operation_routes(Routes& routes);
void add_token_routes(Routes& routes);
void add_cluster_routes(Routes& routes);
void add_cluster_time_routes(Routes& routes);
void add_region_routes(Routes& routes);
void add_region_page_routes(Routes& routes);
void add_unsent_routes(Routes& routes);
void add_conflict_routes(Routes& routes);
void add_retention_routes(Routes& routes);
void add_service_routes(Routes& routes);
void add_backup_routes(Routes& routes);
void add_upgrade_routes(Routes& routes);
void add_health_routes(Routes& routes);

}  // namespace mainstay::api
