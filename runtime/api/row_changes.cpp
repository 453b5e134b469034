#include "runtime/api/row_changes.hpp"

#include <optional>
#include <utility>

#include "runtime/api/audit.hpp"
#include "runtime/api/render.hpp"
#include "runtime/record/dry_run.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::api {

namespace {

// Checks the write against the view without committing it. Returns the rejection that it would get,
// or else the description of the change.
http::Response dry_run_response(const Call& call, const record::StateReader& view,
                                const Write& write, const DescribeChange& describe) {
  const record::Outcome outcome =
      record::dry_run(view, write.command, call.backend().cluster().cluster_version);
  if (outcome.refused) return refusal_response(outcome, {}, call.instance(), {});
  const auto plan = describe(view);
  return plan ? plan->response() : failure_response(plan.error(), {}, call.instance());
}

}  // namespace

Result<void> need_collections(const Principal& principal, std::initializer_list<const char*> rows) {
  for (const char* collection : rows) TRY(principal.need_collection(collection));
  return {};
}

void change_rows(const CallPtr& call, std::string what, std::string target, PlanChange plan,
                 Render render, DescribeChange describe) {
  const auto is_plan = asks_for_plan(call->request);
  if (!is_plan) return call->refuse(is_plan.error());
  if (*is_plan && !describe)
    return call->refuse({Errc::invalid_argument, "this request does not support 'dry_run'"});
  // For a record, If-Match names a version, which the route itself checks.
  const auto shown = call->request.path().starts_with("/v1/collections/")
                         ? std::nullopt
                         : call->request.headers.find("If-Match");
  if (shown && !shown->starts_with('"'))
    return call->refuse({Errc::invalid_argument,
                         "If-Match must be the field 'etag' of a response, with its quotes"});
  auto operation = operation_for(*call);
  if (!operation) return call->refuse(operation.error());
  const auto go_on = [call, what = std::move(what), target = std::move(target),
                      plan = std::move(plan), render = std::move(render),
                      describe = std::move(describe), operation = *operation, is_dry_run = *is_plan,
                      is_shown = shown.has_value()]() {
    const auto view = call->backend().view();
    if (!view) return call->refuse(view.error());
    auto write = plan(**view, operation);
    if (!write) return call->refuse(write.error(), operation);
    if (is_dry_run) return call->answer(dry_run_response(*call, **view, *write, describe));
    // A retry gets the first outcome, although the first attempt has changed the plan.
    if (describe && is_shown && !record::find_outcome(**view, operation)) {
      const auto current = describe(**view);
      if (!current) return call->refuse(current.error(), operation);
      const auto unchanged = check_as_shown(call->request, current->etag());
      if (!unchanged) return call->refuse(unchanged.error(), operation);
    }
    write->command.operation = operation;
    // The hash covers only the request, so that a retry matches even if the rows have changed.
    write->command.request_hash =
        request_hash({"flow", what, call->request.target, call->request.body.view()});
    submit(call, std::move(*write), render ? render : written_response,
           audited(call, what, target));
  };
  call->backend().read_barrier({ReadLevel::linearizable, 0}, call->deadline,
                               [call, go_on](const Result<void>& ready) {
                                 if (!ready) return call->refuse(ready.error());
                                 call->responder.post(go_on);
                               });
}

Result<ReadNeed> level_of_row_read(const Call& call, std::initializer_list<const char*> rows) {
  TRY(check_query(call.request, {"level"}));
  TRY(need_collections(call.principal, rows));
  return need_of(call.request);
}

void commit_page(const CallPtr& call, record::Command command, const json::Value& page,
                 const char* what, const std::string& target) {
  const std::string body = json::to_text(page);
  if (command.actions.empty()) return call->answer(http::json_response(200, body));
  Write write;
  write.command = std::move(command);
  write.command.operation = call->backend().make_operation_id();
  submit(
      call, std::move(write),
      [body](const record::Outcome&, const std::string&) { return http::json_response(200, body); },
      audited(call, what, target));
}

}  // namespace mainstay::api
