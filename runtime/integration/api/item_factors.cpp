// The routes that show the history of an item's unit conversion factors, and delete a factor that
// was entered wrongly. An item is a record in the collection "items". A factor gives the size of
// one of its units. For example, BX=120 says that the unit BX holds a quantity of 120.
#include "runtime/integration/canonical/item_factors.hpp"

#include "runtime/base/utf8.hpp"
#include "runtime/integration/api/flows.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

Result<std::string> item_key_of(const Call& call) {
  TRY(call.principal.need_collection("items"));
  std::string key{call.request.captures.at(0)};
  if (key.empty() || key.size() > limits::record_key_bytes_max || well_formed(key) != key)
    return fail(Errc::invalid_argument, "the key of an item has 1 to 400 bytes of UTF-8 text");
  return key;
}

void show_item_factors(const CallPtr& call) {
  const auto key = item_key_of(*call);
  if (!key) return call->refuse(key.error());
  const auto need = level_of_row_read(*call, {});
  if (!need) return call->refuse(need.error());
  read(call, *need, [key = *key](const record::StateReader& view) -> Result<http::Response> {
    const integration::ItemFactors factors = integration::read_factors(view, key);
    if (factors.current.empty())
      return fail(Errc::not_found, "collection 'items' has no record '" + key + "'");
    json::Value body = to_value(factors);
    // The field "through" is internal. It holds the time of the newest item version that was read.
    body.erase("through");
    return http::json_response(200, json::to_text(body));
  });
}

void drop_item_factor(const CallPtr& call) {
  const auto key = item_key_of(*call);
  if (!key) return call->refuse(key.error());
  if (const auto known = check_query(call->request, {}); !known) return call->refuse(known.error());
  const std::string factor = well_formed(call->request.captures.at(1));
  const std::size_t equals = factor.find('=');
  if (equals == std::string::npos || !Decimal::parse(factor.substr(equals + 1)))
    return call->refuse({Errc::invalid_argument, "a factor has the form BX=120"});
  change_rows(call, "drop factor", *key + " " + factor,
              [key = *key, factor, equals](const record::StateReader& view,
                                           const std::string&) -> Result<Write> {
                Write write;
                TRY_ASSIGN(write.command,
                           integration::drop_factor(
                               view, key, {factor.substr(0, equals), factor.substr(equals + 1)}));
                return write;
              });
}

// Calls drop_item_factor(), but first declares the hub's collection that stores the factors if it
// is missing. That can happen in a cluster without adapters. The declaration needs a command of its
// own.
void provide_rows_and_drop_factor(const CallPtr& call) {
  const bool lacks_rows = [&call] {
    const auto view = call->backend().view();
    return view && !(*view)->find_collection(integration::hub::states);
  }();
  // A request that drop_item_factor() will reject anyway must not declare the collection.
  if (!lacks_rows || !item_key_of(*call) || !call->request.query.empty())
    return drop_item_factor(call);
  record::Command command;
  for (const integration::DeclaredCollection& one : integration::hub_collections())
    if (std::string_view{one.name} == integration::hub::states)
      command = record::declare_rows(one.name, one.declaration);
  command.operation = call->backend().make_operation_id();
  call->backend().submit(std::move(command), call->deadline,
                         [call](Result<record::Outcome> outcome) {
                           if (!outcome) return call->refuse(outcome.error());
                           if (outcome->refused)
                             return call->refuse({*outcome->refused, outcome->detail});
                           call->responder.post([call] { drop_item_factor(call); });
                         });
}

}  // namespace

void add_item_factor_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/items/{item}/factors", show_item_factors);
  routes.add(http::Method::remove, "/v1/items/{item}/factors/{factor}",
             provide_rows_and_drop_factor);
}

}  // namespace mainstay::api
