// What is asked of adapters and of services alike, since the cluster places both on nodes
// (runtime/placement): pause, resume, move, and the query of their lists; internal to runtime/api.
#pragma once

#include <string>

#include "runtime/api/context.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/placement/rows.hpp"

namespace mainstay::api {

struct Write;

// The thing that the path names. Errors: invalid_argument.
Result<std::string> placed_name_of(const http::Request& request, const placement::Tables& tables);
// Errors: not_found: no node has it, nor files for it.
Result<void> check_placed(const record::StateReader& view, const placement::Tables& tables,
                          const std::string& name);

Result<ListRequest> placed_list_of(const Call& call, const placement::Tables& tables);

void set_paused(const CallPtr& call, const placement::Tables& tables, bool paused);
// Takes a removed adapter or service off its node, which tells the doctor that nobody misses it.
// Its row stays for the epoch, and its data stays in case the definition returns.
// Errors: conflict, not_found.
Result<Write> forget_write(const record::StateReader& view, const placement::Tables& tables,
                           const std::string& name);
void forget_placed(const CallPtr& call, const placement::Tables& tables);
// {"to": <node>}; 0: any.
void move_placed(const CallPtr& call, const placement::Tables& tables);

}  // namespace mainstay::api
