// Helpers for the routes that read and change the integration hub's rows
// (runtime/integration/hub/collections.hpp). Internal to runtime/api. The routes use only these
// replicated rows, so every node gives the same responses, regardless of which node runs an
// adapter.
#pragma once

#include <functional>
#include <initializer_list>
#include <string>
#include <string_view>

#include "runtime/api/context.hpp"
#include "runtime/api/planned_change.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/api/writing.hpp"
#include "runtime/base/json.hpp"
#include "runtime/integration/hub/status/flow_picture.hpp"

namespace mainstay::api {

// Checks that the token may access each of the hub's collections in `rows`. Errors: forbidden.
Result<void> need_flows(const Principal& principal, std::initializer_list<const char*> rows);

// Returns one page of the rows whose keys begin with `prefix`. `show` converts each row to a JSON
// object, or returns null to omit it. The cursors `page.after` and `next` are keys without the
// prefix.
http::Response row_page(
    const record::StateReader& view, std::string_view name, const char* collection,
    const std::string& prefix, const ListRequest& page,
    const std::function<json::Value(std::string_view key, json::Value row)>& show);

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
Result<ReadNeed> level_of_flow_read(const Call& call, std::initializer_list<const char*> rows);
// read_adapter() handles a GET request for the adapter in the path, and responds with the JSON that
// `show` returns for it.
using ShowAdapter =
    std::function<json::Value(const record::StateReader& view, const std::string& adapter)>;
void read_adapter(const CallPtr& call, ShowAdapter show);
// Returns the renderer for the response to a request that has queued a command for the adapter.
Render command_accepted(std::string adapter);

// Returns this node's adapter definitions. The result is never null.
integration::DefinitionsPtr adapter_definitions(const Context& context);
// Returns the health of all adapters, by name.
std::map<std::string, integration::AdapterHealth> adapter_health_in(
    const Context& context, const record::StateReader& view);
// Bundles the inputs from which the hub's status is computed. The result refers to the arguments,
// which must outlive it.
integration::HubSnapshot hub_snapshot(const Context& context, const record::StateReader& view,
                                      const integration::Definitions& definitions);

// Route groups and a handler that other files register, as part of add_adapter_routes(),
// add_letter_routes() and add_backup_routes().
void add_position_routes(Routes& routes);
void add_remap_routes(Routes& routes);
void add_notice_routes(Routes& routes);
void add_flow_picture_routes(Routes& routes);
void add_item_factor_routes(Routes& routes);
void add_letter_group_routes(Routes& routes);
void show_recovery(const CallPtr& call);

// Rewrites the JSON fields "since" and "until" to the time format of the hub's rows. Errors:
// invalid_argument.
Result<void> unify_times(json::Value& arguments);

}  // namespace mainstay::api
