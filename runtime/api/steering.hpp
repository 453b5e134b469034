// Request handling that adapters and services share, because the cluster assigns both to nodes in
// the same way (runtime/cluster/placement). It covers pausing, resuming, moving, forgetting and
// listing. `tables` selects adapters or services.
//
// The "placement" of an adapter or service is the row that assigns it to a node. Its "epoch" is a
// fencing token that grows with each assignment. A function with "placed" in its name works for
// both adapters and services.
//
// placement::Tables names two collections: `placed` holds the placements, and `nodes` holds one row
// per node with the definitions that the node has. Its `one` and `many` are the words for messages,
// such as "service" and "services".
#pragma once

#include <string>

#include "runtime/api/context.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/cluster/placement/rows.hpp"

namespace mainstay::api {

struct PlannedChange;
struct Write;

// Returns the name of the adapter or service in the request's path. Errors: invalid_argument.
Result<std::string> placed_name_of(const http::Request& request, const placement::Tables& tables);
// Checks that the adapter or service exists. Errors: not_found, if it has no placement and no node
// has a definition file for it.
Result<void> check_placed(const record::StateReader& view, const placement::Tables& tables,
                          const std::string& name);

// Parses a request to list the adapters or services, and checks the caller's access.
Result<ListRequest> placed_list_of(const Call& call, const placement::Tables& tables);

// Handles a pause request, or a resume request if `paused` is false. `add_warnings` may extend the
// response to a dry run.
using AddWarnings = void (*)(const record::StateReader& view, const std::string& name,
                             PlannedChange& plan);
void set_paused(const CallPtr& call, const placement::Tables& tables, bool paused,
                AddWarnings add_warnings = nullptr);
// Returns the write that unassigns a removed adapter or service from its node, so that the doctor
// no longer reports it as missing. Its placement row is kept to preserve the epoch. Its data is
// kept in case the definition is added again. Errors: conflict, not_found.
Result<Write> forget_write(const record::StateReader& view, const placement::Tables& tables,
                           const std::string& name);
// Handles a request to forget a removed adapter or service, with forget_write().
void forget_placed(const CallPtr& call, const placement::Tables& tables);
// Handles a move request with the body {"to": <node>}, where 0 means any node.
void move_placed(const CallPtr& call, const placement::Tables& tables);

}  // namespace mainstay::api
