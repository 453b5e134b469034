// The routes that list and dismiss an adapter's notices. A notice flags a document that may be
// wrong and needs a person's attention.
#include "runtime/integration/hub/status/notices.hpp"

#include "runtime/api/body.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/integration/api/flows.hpp"
#include "runtime/integration/hub/commit.hpp"

namespace mainstay::api {

namespace {

void list_notices(const CallPtr& call) {
  if (const auto allowed = need_collections(call->principal, {integration::hub::letters}); !allowed)
    return call->refuse(allowed.error());
  const auto list = placed_list_of(*call, placement::adapters);
  if (!list) return call->refuse(list.error());
  const auto adapter = placed_name_of(call->request, placement::adapters);
  if (!adapter) return call->refuse(adapter.error());
  read(call, list->need,
       [list = *list,
        adapter = *adapter](const record::StateReader& view) -> Result<http::Response> {
         TRY(check_placed(view, placement::adapters, adapter));
         Page page{"notices", list.limit};
         std::string last;
         integration::scan_notices(view, adapter, list.after,
                                   [&](std::string_view id, const integration::Notice& notice) {
                                     if (!page.take_row()) return false;
                                     last = id;
                                     json::append_text(page.begin_item(), to_value(notice));
                                     return true;
                                   });
         return std::move(page).finish(json_string(last));
       });
}

// Selects the notices to dismiss. An unset `kind` or `document` matches every notice.
struct Dismissal {
  std::string adapter;
  std::optional<std::string> kind, document;
};

Result<Dismissal> dismissal_of(const Call& call, std::string& wrong_at) {
  TRY(check_query(call.request, {}));
  TRY(need_collections(call.principal, {integration::hub::adapters, integration::hub::letters}));
  Dismissal dismissal;
  TRY_ASSIGN(dismissal.adapter, placed_name_of(call.request, placement::adapters));
  TRY_ASSIGN(const json::Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(dismissal.kind, members.optional_text("kind"));
  TRY_ASSIGN(dismissal.document, members.optional_text("document"));
  TRY(members.finish());
  return dismissal;
}

// Returns the write that dismisses the matching notices, up to the limit of one commit.
Result<Write> dismissal_write(const record::StateReader& view, const Dismissal& wanted) {
  Write write;
  std::vector<record::Action>& actions = write.command.actions;
  integration::scan_notices(view, wanted.adapter, "",
                            [&](std::string_view id, const integration::Notice& notice) {
                              if (wanted.kind.value_or(notice.kind) == notice.kind &&
                                  wanted.document.value_or(notice.document) == notice.document)
                                actions.push_back(dismiss_notice(wanted.adapter, id, notice));
                              return actions.size() < integration::commit_actions_max;
                            });
  if (!actions.empty()) return write;
  return fail(Errc::not_found, "adapter '" + wanted.adapter + "' has no such notice");
}

void dismiss_notices(const CallPtr& call) {
  std::string wrong_at;
  const auto wanted = dismissal_of(*call, wrong_at);
  if (!wanted) return call->refuse(wanted.error(), {}, wrong_at);
  change_rows(
      call, "dismiss notices",
      wanted->adapter + "/" + wanted->kind.value_or("*") + "/" + wanted->document.value_or("*"),
      [wanted = *wanted](const record::StateReader& view, const std::string&) {
        return dismissal_write(view, wanted);
      });
}

}  // namespace

void add_notice_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/adapters/{adapter}/notices", list_notices);
  routes.add(http::Method::post, "/v1/adapters/{adapter}/notices/dismiss", dismiss_notices);
}

}  // namespace mainstay::api
