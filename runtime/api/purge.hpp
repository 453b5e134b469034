// The routes that remove old and personal data. Internal to runtime/api.
#pragma once

#include <string>
#include <vector>

#include "runtime/api/context.hpp"
#include "runtime/cluster/coded_text.hpp"

namespace mainstay::api {

void add_purge_routes(Routes& routes);
void add_actor_deletion_routes(Routes& routes);

// Commits `command`, which deletes or erases one page of records, and responds with the JSON
// `page`. `what` and `target` describe the action in the audit log. The client's idempotency key is
// not used, because a retry computes the page again from the current data.
void commit_page(const CallPtr& call, record::Command command, const json::Value& page,
                 const char* what, const std::string& target);

// Adds warnings for a change to `release`, if that release does not know about purged data and the
// cluster may have some. That means purged records, and outbound operations whose document was
// removed ("shrunk").
void warn_about_removed_data(const record::StateReader& view, const std::string& release,
                             std::vector<cluster::CodedText>& warnings);

}  // namespace mainstay::api
