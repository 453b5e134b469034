// Request handling that adapters and services share, because the cluster assigns both to nodes in
// the same way (runtime/placement). It covers pausing, resuming, moving, forgetting and listing.
// `tables` selects adapters or services. Internal to runtime/api.
#pragma once

#include <string>

#include "runtime/api/context.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/placement/rows.hpp"

namespace mainstay::api {

struct Write;

// Returns the name of the adapter or service in the request's path. Errors: invalid_argument.
Result<std::string> placed_name_of(const http::Request& request, const placement::Tables& tables);
// Checks that the adapter or service exists. Errors: not_found, if it has no placement and no node
// has a definition file for it.
Result<void> check_placed(const record::StateReader& view, const placement::Tables& tables,
                          const std::string& name);

Result<ListRequest> placed_list_of(const Call& call, const placement::Tables& tables);

void set_paused(const CallPtr& call, const placement::Tables& tables, bool paused);
// Returns the write that unassigns a removed adapter or service from its node, so that the doctor
// no longer reports it as missing. Its placement row is kept to preserve the epoch. Its data is
// kept in case the definition is added again. Errors: conflict, not_found.
Result<Write> forget_write(const record::StateReader& view, const placement::Tables& tables,
                           const std::string& name);
void forget_placed(const CallPtr& call, const placement::Tables& tables);
// Handles a move request with the body {"to": <node>}, where 0 means any node.
void move_placed(const CallPtr& call, const placement::Tables& tables);

}  // namespace mainstay::api
