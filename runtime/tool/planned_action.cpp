#include "runtime/tool/planned_action.hpp"

namespace mainstay::tool {

bool rejects_parameter(const Error& error, std::string_view name) {
  const std::string quoted = "parameter '" + std::string{name} + "'";
  return error.code == Errc::invalid_argument && error.message.find(quoted) != std::string::npos;
}

Result<void> fail_if_rejected(const Run& run, const Error& error) {
  if (http_status_of(error.code) < 500 && error.code != Errc::unauthorized &&
      error.code != Errc::forbidden)
    return Failure{error};
  print_notice(run, "the action would fail right now: " + error.message);
  return {};
}

Result<json::Value> post_json(Run& run, const std::string& target, const std::string& body) {
  http::Call call{http::Method::post, target};
  if (!body.empty()) {
    call.headers.emplace_back("Content-Type", "application/json");
    call.body = Bytes{body};
  }
  TRY_ASSIGN(const http::Reply reply, run.ask(call));
  return object_of(reply);
}

int print_planned_action(const Run& run, const json::Value& plan) {
  for (const json::Value& effect : items_at(plan, "effects"))
    if (flag_at(effect, "warning")) print_notice(run, text_of(effect, "text"));
  return print(run, plan, "would " + text_of(plan, "plan"));
}

Result<int> print_action_preview(Run& run, const std::string& target, const std::string& body,
                                 const std::string& fallback) {
  const auto plan = post_json(run, target + "?dry_run=true", body);
  if (plan) return print_planned_action(run, *plan);
  // A node that does not know the parameter `dry_run` cannot return a plan. That is not an error.
  if (!rejects_parameter(plan.error(), "dry_run")) TRY(fail_if_rejected(run, plan.error()));
  return print_plan(run, fallback);
}

Result<int> run_planned_action(Run& run, Write action) {
  if (!action.body.empty()) action.content_type = "application/json";
  if (run.plan) action.target += "?dry_run=true";
  TRY_ASSIGN(const http::Reply reply, send_write(run, std::move(action)));
  TRY_ASSIGN(const json::Value response, object_of(reply));
  if (const json::Value* refusal = json::find(response, "refusal", json::Type::object))
    return fail(errc_of(text_of(*refusal, "code")).value_or(Errc::conflict),
                text_of(*refusal, "detail"));
  if (run.plan) return print_planned_action(run, response);
  for (const json::Value& effect : items_at(response, "effects"))
    if (flag_at(effect, "warning")) print_notice(run, text_of(effect, "text"));
  return print(run, response, text_of(response, "result"));
}

}  // namespace mainstay::tool
