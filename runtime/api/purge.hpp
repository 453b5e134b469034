// The routes that remove old and personal data. Internal to runtime/api.
#pragma once

#include <string>

#include "runtime/api/context.hpp"

namespace mainstay::api {

void add_purge_routes(Routes& routes);
void add_actor_deletion_routes(Routes& routes);

// Commits `command`, which deletes or erases one page of records, and responds with the JSON
// `page`. `what` and `target` describe the action in the audit log. The client's idempotency key is
// not used, because a retry computes the page again from the current data.
void commit_page(const CallPtr& call, record::Command command, const json::Value& page,
                 const char* what, const std::string& target);

}  // namespace mainstay::api
