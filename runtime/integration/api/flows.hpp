// Helpers for the routes that read and change the integration hub's rows
// (runtime/integration/hub/collections.hpp). The routes use only these replicated rows, so every
// node gives the same responses, regardless of which node runs an adapter.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "runtime/api/context.hpp"
#include "runtime/api/row_changes.hpp"
#include "runtime/base/json.hpp"
#include "runtime/integration/api/hub_application.hpp"
#include "runtime/integration/hub/letters/letter_counter.hpp"
#include "runtime/integration/hub/letters/letter_groups.hpp"
#include "runtime/integration/hub/purge/order_links.hpp"
#include "runtime/integration/hub/status/flow_picture.hpp"

namespace mainstay::api {

// The options and caches that all requests to the hub's routes share. The caches are thread-safe.
struct HubState {
  HubOptions options;
  // Caches about the dead letters ("letters").
  integration::LetterCounter letters;
  integration::LetterIndex letter_index;
  // A cache of the links between orders, which all pages of a purge share.
  integration::OrderLinks order_links;
};
// REQUIRES: the context's application comes from hub_application().
HubState& hub_state(const Context& context);

// Returns one page of the rows whose keys begin with `prefix`. `show` converts each row to a JSON
// object, or returns null to omit it. The cursors `page.after` and `next` are keys without the
// prefix.
http::Response row_page(
    const record::StateReader& view, std::string_view name, const char* collection,
    const std::string& prefix, const ListRequest& page,
    const std::function<json::Value(std::string_view key, json::Value row)>& show);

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

// hub_application() registers the first five groups of routes, and these register the others.
void add_answer_routes(Routes& routes);
void add_adapter_routes(Routes& routes);
void add_letter_routes(Routes& routes);
void add_reconciliation_routes(Routes& routes);
void add_trace_routes(Routes& routes);
void add_purge_routes(Routes& routes);
void add_position_routes(Routes& routes);
void add_remap_routes(Routes& routes);
void add_notice_routes(Routes& routes);
void add_flow_picture_routes(Routes& routes);
void add_item_factor_routes(Routes& routes);
void add_letter_group_routes(Routes& routes);

// Rewrites the JSON fields "since" and "until" to the time format of the hub's rows. Errors:
// invalid_argument.
Result<void> unify_times(json::Value& arguments);

}  // namespace mainstay::api
