// The routes that declare, patch, show, list and remove collections. A collection's "declaration"
// is the JSON document with its settings, such as its schema and its indexes. It is stored as a
// record in a system collection, under the collection's name.
#include <fmt/format.h>

#include "runtime/api/admission.hpp"
#include "runtime/api/audit.hpp"
#include "runtime/api/body.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/writing.hpp"
#include "runtime/record/declaration_change.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::api {

namespace {

using http::Method;
using http::Request;
using http::Response;

constexpr std::string_view collection_path = "/v1/collections/{collection}";

// Sets the action's value from the request body. Returns the normalized text that is hashed to
// recognize a retry.
Result<std::string> take_declaration(const Request& request, record::Action& action) {
  const bool is_patch = request.method == Method::patch;
  TRY(is_patch ? check_value(request, merge_patch_type) : check_value(request));
  TRY_ASSIGN(const json::Value body, json::parse(request.body.view()));
  if (is_patch) {
    action.value = Bytes{record::declaration_patch(body)};
    return json::to_text(body);
  }
  // The field `patch` would turn the action into a patch, so it is rejected as an unknown field.
  if (body.find("patch") != nullptr) TRY(record::parse_declaration(request.body.view()));
  TRY(record::changed_declaration(std::nullopt, request.body.view()));
  action.value = Bytes{json::to_text(body)};
  // A declaration that removes settings with null has no normal form.
  const auto plain = record::parse_declaration(request.body.view());
  return plain ? record::to_json(*plain) : json::to_text(body);
}

Result<Write> write_of(const Call& call) {
  const Request& request = call.request;
  TRY(check_query(request, {}));
  record::Action action;
  action.kind = request.method == Method::remove ? record::ActionKind::undeclare
                                                 : record::ActionKind::declare;
  action.collection = record::system_collection::collections;
  action.key = request.captures.at(0);
  TRY(record::check_collection_name(action.key));
  TRY(check_writable(action.key));
  TRY_ASSIGN(record::Condition condition, condition_of(request));
  std::string content;
  if (action.kind == record::ActionKind::declare) {
    TRY_ASSIGN(content, take_declaration(request, action));
  } else {
    TRY(check_no_body(request));
  }
  const Hash128 hash = request_hash(
      {"collection", to_string(request.method), action.key, content, text_of(condition)});
  Write write;
  write.command = record::single(std::move(action), std::move(condition));
  write.command.request_hash = hash;
  TRY_ASSIGN(write.command.operation, operation_for(call));
  return write;
}

// Adapts the command to a cluster whose version is too old to keep the settings that a declaration
// omits. The function merges the request with the stored declaration on this node, and puts the
// complete result into the command. It also adds a condition, so that the write fails if the stored
// declaration changes before the commit.
Result<void> resolve_declaration(Backend& backend, record::Command& command) {
  if (backend.cluster().cluster_version >= record::kept_settings_version) return {};
  record::Action& action = command.actions.front();
  TRY_ASSIGN(const record::Lookup stored, backend.look_up(action.collection, action.key));
  TRY_ASSIGN(const auto result, record::changed_declaration(stored.record, action.value.view()));
  if (stored.record && !stored.record->tombstone) {
    record::Condition unchanged;
    unchanged.version_is = stored.record->version;
    command.checks.push_back({action.collection, action.key, std::move(unchanged)});
  }
  action.value = Bytes{record::to_json(result)};
  return {};
}

// Handles a declaration from a client with only the role writer, which may only repeat the stored
// declaration. The version condition keeps that write from undoing an operator's concurrent change.
void repeat_declaration(const CallPtr& call, Result<Write> write, Error denial) {
  denial.message += ". A writer can only repeat the stored declaration";
  if (!write) return deny(call, denial);
  when_shown(
      call, {ReadLevel::linearizable, 0}, [call, denial, write = *std::move(write)]() mutable {
        record::Action& action = write.command.actions.front();
        const auto stored = call->backend().look_up(action.collection, action.key);
        if (!stored) return call->refuse(stored.error());
        if (!stored->record || stored->record->tombstone) return deny(call, denial);
        const auto result = record::changed_declaration(stored->record, action.value.view());
        if (!result || record::to_json(*result) != stored->record->value.view())
          return deny(call, denial);
        action.value = stored->record->value;
        record::Condition unchanged;
        unchanged.version_is = stored->record->version;
        write.command.checks.push_back({action.collection, action.key, std::move(unchanged)});
        submit(call, std::move(write), written_response);
      });
}

void write_collection(const CallPtr& call) {
  auto write = write_of(*call);
  if (const auto may_change = call->principal.need(Role::operating); !may_change)
    return repeat_declaration(call, std::move(write), may_change.error());
  if (!write) return call->refuse(write.error());
  if (call->request.method == Method::remove)
    return submit(call, std::move(*write), written_response,
                  audited(call, "remove collection", call->request.captures.at(0)));
  // The node must be up to date, because resolve_declaration() and the cost check on submission
  // both read the stored declaration that a patch changes.
  when_shown(call, {ReadLevel::linearizable, 0}, [call, write = *std::move(write)]() mutable {
    if (const auto resolved = resolve_declaration(call->backend(), write.command); !resolved)
      return call->refuse(resolved.error(), write.command.operation);
    submit(call, std::move(write), written_response,
           audited(call, "declare collection", call->request.captures.at(0)));
  });
}

void append_collection(std::string& out, std::string_view name, const record::Collection& row,
                       const record::Record& declared) {
  out += "{\"name\":" + json_string(name);
  out += fmt::format(",\"version\":{},\"revision\":{},\"declaration\":", declared.version,
                     declared.revision);
  out += declared.value.view();
  out += fmt::format(",\"records\":{},\"tombstones\":{},\"bytes\":{},\"indexes\":[", row.live,
                     row.tombstones, row.bytes);
  for (const record::IndexState& index : row.indexes) {
    if (out.back() != '[') out += ',';
    out += "{\"name\":" + json_string(index.name) +
           ",\"ready\":" + (index.ready ? "true" : "false") + "}";
  }
  // A collection is "managed" if clients may not write to it directly.
  out += fmt::format("],\"managed\":{}}}", !check_writable(std::string{name}));
}

Result<Response> collection_response(const Context& context, const record::StateReader& view,
                                     const std::string& name) {
  TRY_ASSIGN(const auto row, collection_in(context, view, name));
  const auto declared = view.find_record(record::system_collection::collections, name);
  if (!row || !declared || declared->tombstone)
    return fail(Errc::not_found,
                "collection '" + name +
                    "' is a system collection. It is built in, so there is no declaration to show");
  std::string body;
  append_collection(body, name, *row, *declared);
  Response response = http::json_response(200, std::move(body));
  response.headers.emplace_back("ETag", etag_of(declared->version));
  return response;
}

void read_collection(const CallPtr& call) {
  const auto need = [&]() -> Result<ReadNeed> {
    TRY(check_query(call->request, {"level"}));
    TRY(record::check_collection_name(call->request.captures.at(0)));
    return need_of(call->request);
  }();
  if (!need) return call->refuse(need.error());
  read(call, *need, [call](const record::StateReader& view) {
    return collection_response(*call->context, view, call->request.captures.at(0));
  });
}

Response collections_response(const record::StateReader& view, const ListRequest& list,
                              const Principal& principal) {
  Page page{"collections", list.limit};
  std::string last;
  view.scan_collections([&](std::string_view name, const record::Collection& row) {
    // The names of system collections begin with '_', and these are not listed.
    if (name <= list.after || name.starts_with('_') || !principal.may_see(name)) return true;
    const auto declared = view.find_record(record::system_collection::collections, name);
    if (!declared || declared->tombstone) return true;
    if (!page.take_row()) return false;
    last = name;
    append_collection(page.begin_item(), name, row, *declared);
    return true;
  });
  return std::move(page).finish(json_string(last));
}

void list_collections(const CallPtr& call) {
  read_asked(call, plain_list_of(call->request),
             [call](const record::StateReader& view, const ListRequest& list) {
               return collections_response(view, list, call->principal);
             });
}

}  // namespace

void add_collection_routes(Routes& routes) {
  routes.add(Method::get, "/v1/collections", list_collections);
  routes.add(Method::put, collection_path, write_collection);
  routes.add(Method::patch, collection_path, write_collection);
  routes.add(Method::get, collection_path, read_collection);
  routes.add(Method::remove, collection_path, write_collection);
}

}  // namespace mainstay::api
