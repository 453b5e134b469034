// The rows of the integration hub (runtime/integration/hub/collections.hpp) as the API shows and
// changes them; internal to runtime/api. Everything is read from and written to those rows, so that
// every node gives the same answers, whichever of them runs an adapter.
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

// Whether the token may see flows: it is limited to collections, or has these. Errors: forbidden.
Result<void> need_flows(const Principal& principal, std::initializer_list<const char*> rows);

// One page of the rows whose keys begin with `prefix` and that `show` turns into an object; null:
// not shown. `page.after` and `next` are keys without the prefix.
http::Response row_page(
    const record::StateReader& view, std::string_view name, const char* collection,
    const std::string& prefix, const ListRequest& page,
    const std::function<json::Value(std::string_view key, json::Value row)>& show);

// A change that depends on what is there: read, planned, submitted, audited.
using PlanChange =
    std::function<Result<Write>(const record::StateReader& view, const std::string& operation)>;
// With ?dry_run=true, the change is only checked, and `describe` gives the answer. Only routes that
// pass `describe` may accept that parameter.
using DescribeChange = std::function<Result<PlannedChange>(const record::StateReader& view)>;
void change_rows(const CallPtr& call, std::string what, std::string target, PlanChange plan,
                 Render render = {}, DescribeChange describe = {});

// Checks a read whose only parameter is ?level=, and the grants for these rows.
Result<ReadNeed> level_of_flow_read(const Call& call, std::initializer_list<const char*> rows);
// Answers GET for the adapter that the path names, with what `show` makes of it.
using ShowAdapter =
    std::function<json::Value(const record::StateReader& view, const std::string& adapter)>;
void read_adapter(const CallPtr& call, ShowAdapter show);
// The answer to a request that has queued a command for the adapter.
Render command_accepted(std::string adapter);

// Never null.
integration::DefinitionsPtr adapter_definitions(const Context& context);
std::map<std::string, integration::AdapterHealth> adapter_health_in(
    const Context& context, const record::StateReader& view);
integration::HubSnapshot hub_snapshot(const Context& context, const record::StateReader& view,
                                      const integration::Definitions& definitions);

// Parts of add_adapter_routes(), add_letter_routes() and add_backup_routes().
void add_position_routes(Routes& routes);
void add_notice_routes(Routes& routes);
void add_flow_picture_routes(Routes& routes);
void add_item_factor_routes(Routes& routes);
void add_letter_group_routes(Routes& routes);
void show_recovery(const CallPtr& call);

// Members "since" and "until" as the hub's rows have times. Errors: invalid_argument.
Result<void> unify_times(json::Value& arguments);

}  // namespace mainstay::api
