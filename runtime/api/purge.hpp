// The routes that remove old and personal data. Internal to runtime/api.
#pragma once

#include <string>
#include <vector>

#include "runtime/api/context.hpp"
#include "runtime/cluster/coded_text.hpp"

namespace mainstay::api {

void add_purge_routes(Routes& routes);
void add_actor_deletion_routes(Routes& routes);

// Commits the command, audits it and responds with `page`. A page is planned again when its request
// is repeated, so it takes no idempotency key.
void commit_page(const CallPtr& call, record::Command command, const json::Value& page,
                 const char* what, const std::string& target);

// Adds the risks of running `release` on the data that was purged or shrunk.
void warn_about_removed_data(const record::StateReader& view, const std::string& release,
                             std::vector<cluster::CodedText>& warnings);

}  // namespace mainstay::api
