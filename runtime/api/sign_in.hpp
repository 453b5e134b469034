// The routes for single sign-on. A successful sign-in gives the person an ordinary token with an
// expiry time.
#pragma once

#include "runtime/api/context.hpp"
#include "runtime/api/oidc/provider.hpp"

namespace mainstay::api {

// Like add_routes() in api.hpp, but with single sign-on unless `provider` is null. The provider
// must outlive the router.
void add_routes(http::Router& router, Backend& backend, const sys::Clock& clock,
                const ApiOptions& options, oidc::Provider* provider);

// Adds only the routes for signing in and out. add_routes() calls it.
void add_sign_in_routes(http::Router& router, const ContextPtr& context, oidc::Provider* provider);

}  // namespace mainstay::api
