// Helpers for administrative routes, which read the rows of internal collections, and compute a
// change from the current state.
#pragma once

#include <functional>
#include <initializer_list>
#include <string>

#include "runtime/api/context.hpp"
#include "runtime/api/planned_change.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/api/writing.hpp"
#include "runtime/base/json.hpp"

namespace mainstay::api {

// Checks that the token may access each of the collections in `rows`. Errors: forbidden.
Result<void> need_collections(const Principal& principal, std::initializer_list<const char*> rows);

// Computes a write from the current state. `operation` is the request's idempotency key.
using PlanChange =
    std::function<Result<Write>(const record::StateReader& view, const std::string& operation)>;
// Describes a change for a dry run.
using DescribeChange = std::function<Result<PlannedChange>(const record::StateReader& view)>;
// Runs a change that depends on the current state. After a linearizable read barrier, it calls
// `plan`, submits the write, and records `what` and `target` in the audit log. With ?dry_run=true,
// the write is only checked, and `describe` supplies the response. Only routes that pass `describe`
// may accept that parameter.
void change_rows(const CallPtr& call, std::string what, std::string target, PlanChange plan,
                 Render render = {}, DescribeChange describe = {});

// Parses a read request whose only parameter is ?level=, and checks the token's access to the
// collections in `rows`.
Result<ReadNeed> level_of_row_read(const Call& call, std::initializer_list<const char*> rows);

// Commits `command`, which deletes or erases one page of records, and responds with the JSON
// `page`. `what` and `target` describe the action in the audit log. The client's idempotency key is
// not used, because a retry computes the page again from the current data.
void commit_page(const CallPtr& call, record::Command command, const json::Value& page,
                 const char* what, const std::string& target);

}  // namespace mainstay::api
